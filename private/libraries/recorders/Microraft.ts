/** Tests the recorder for MicroRaft with a fixed sequence of kills. Requires Java and Maven. */
import {
  endings,
  type RecorderSuite,
} from '../../../test/integrations/recorders/suites/RecorderSuite.ts'
import { buildRecorded } from '../microraft/Build.ts'
import { forgetting } from './forgetting.ts'

export const microRaftRecorder: RecorderSuite = {
  name: 'microraft',
  prepare: async () => {
    const kills = await buildRecorded('Kills')
    const program = await buildRecorded('Ending')
    const scenarios = {
      kills: { args: kills },
      'sole-voter': { args: await buildRecorded('SoleVoter') },
      ...forgetting((what) => [...kills, what]),
      ...endings((ending) => [...program, ending]),
    }
    return [{ name: 'microraft-recorder', scenarios }]
  },
}
