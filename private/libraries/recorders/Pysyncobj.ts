/** Tests the recorder for PySyncObj. Requires Python with pip. */
import {
  endings,
  recorded,
  type RecorderSuite,
} from '../../../test/integrations/recorders/suites/RecorderSuite.ts'
import { python } from '../runner/Tools.ts'
import { forgetting } from './forgetting.ts'

export const pySyncObjRecorder: RecorderSuite = {
  name: 'pysyncobj',
  prepare: async () => {
    const main = await python('pysyncobj', '0.3.17', 'recorded.py')
    const kills = await python('pysyncobj', '0.3.17', 'kills.py')
    const scenarios = {
      kills: { args: kills },
      'kill-in-compaction': { args: [...kills, 'compaction'], violates: 'AcknowledgedEntriesKept' },
      ...endings((ending) => [...kills, ending]),
      ...forgetting((what) => [...kills, what]),
    }
    return [
      { name: 'pysyncobj-recorder', log: recorded((seed) => [...main, String(seed)]), scenarios },
    ]
  },
}
