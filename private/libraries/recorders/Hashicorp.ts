/** Tests the recorder for hashicorp/raft with a fixed sequence of faults. Requires Go. */
import { join } from 'node:path'
import {
  endings,
  recorded,
  type RecorderSuite,
} from '../../../test/integrations/recorders/suites/RecorderSuite.ts'
import { compileGo, withRecorder } from '../../../test/integrations/recorders/suites/Tools.ts'
import { SOURCES } from '../runner/Tools.ts'
import { forgetting } from './forgetting.ts'

export const hashicorpRecorder: RecorderSuite = {
  name: 'hashicorp',
  prepare: async () => {
    const module = join(SOURCES, 'hashicorp')
    const directory = await withRecorder(module, 'hashicorp', '--recorder=hashicorp')
    const program = await compileGo(directory, 'tests', '.')
    // TestFaults depends on thread timing, so `npm run verify -- libraries hashicorp` runs it instead.
    // TestKills, TestEnding and TestUses run as the scenarios below, each with its own trace.
    const args = (seed: number) => [program, '-test.skip=Faults|Kills|Ending|Uses', `-seed=${seed}`]
    const goTest = {
      args: () => args(1),
      flags: ['-check', '-forgetful'],
      passes: false,
      expectedOutput: 'violates TermMonotonicity',
    }
    const kills = [program, '-test.run=Kills']
    const scenarios = {
      kills: { args: kills },
      uses: { args: [program, '-test.run=Uses'] },
      ...endings((ending) => [program, '-test.run=Ending', `-ending=${ending}`]),
      ...forgetting((what) => [...kills, `-forget=${what}`]),
    }
    return [{ name: 'hashicorp-recorder', log: recorded(args), scenarios, goTest }]
  },
}
