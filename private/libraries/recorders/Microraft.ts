/** Tests the recorder for MicroRaft with a fixed sequence of kills. Requires Java and Maven. */
import type { RecorderSuite } from '../../../test/integrations/recorders/suites/RecorderSuite.ts'
import { buildRecorded } from '../microraft/Build.ts'
import { forgetting } from './forgetting.ts'

export const microRaftRecorder: RecorderSuite = {
  name: 'microraft',
  prepare: async () => {
    const kills = await buildRecorded('Kills')
    const scenarios = { kills: { args: kills }, ...forgetting((what) => [...kills, what]) }
    return [{ name: 'microraft-recorder', scenarios }]
  },
}
