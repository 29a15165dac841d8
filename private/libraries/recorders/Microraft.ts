/** Tests the recorder for MicroRaft with a fixed sequence of kills. Requires Java and Maven. */
import { buildRecorded } from '../microraft/Build.ts'
import { forgetting, type RecorderSuite } from './RecorderSuite.ts'

export const microRaftRecorder: RecorderSuite = {
  name: 'microraft',
  prepare: async () => {
    const kills = await buildRecorded('Kills')
    const scenarios = { kills: { args: kills }, ...forgetting((what) => [...kills, what]) }
    return [{ name: 'microraft-recorder', scenarios }]
  },
}
