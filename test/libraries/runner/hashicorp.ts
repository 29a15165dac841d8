/** hashicorp/raft, which needs Go. */
import { join } from 'node:path'
import { compiled, withRecorder } from './go.ts'
import type { Library, Peer } from './Peer.ts'
import { recorded } from './tools.ts'

const built = async (name: string): Promise<string> =>
  compiled(
    await withRecorder(join('test', 'libraries', 'hashicorp'), name, '--recorder=hashicorp'),
    'tests',
    '.',
  )

const library: Library = {
  name: 'hashicorp/raft',
  version: '1.8.0',
  language: 'Go',
  noAdapter:
    'it has no adapter: the goroutines and random timers of the library take steps that nobody asks for',
}

/** A script of faults, whose verdict does not depend on chance. */
export const hashicorp: Peer = {
  name: 'hashicorp',
  prepare: async () => {
    const program = await built('hashicorp')
    // That test is the peer below.
    const args = (seed: number) => [program, '-test.skip=Faults', `-seed=${seed}`]
    const goTest = {
      args: () => args(1),
      flags: ['-check', '-forgetful'],
      passes: false,
      says: 'breaks TermNeverFalls',
    }
    return [{ name: 'hashicorp-1.8.0', log: recorded(args), goTest }]
  },
}

/** Random faults. No seed repeats a run of this library. */
export const hashicorpFaults: Peer = {
  name: 'hashicorp-faults',
  prepare: async () => {
    const program = await built('hashicorp-faults')
    const log = recorded((seed, steps) => [
      program,
      '-test.run=Faults',
      `-seed=${seed}`,
      `-steps=${steps}`,
    ])
    return [{ name: 'hashicorp-1.8.0-faults', library, log }]
  },
}
