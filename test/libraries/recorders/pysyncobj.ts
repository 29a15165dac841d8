/** Tests the recorder for PySyncObj with one process per server. Requires Python with pip. */
import { python } from '../runner/tools.ts'
import { recorded, type RecorderSuite } from './RecorderSuite.ts'

export const pySyncObjRecorder: RecorderSuite = {
  name: 'pysyncobj',
  prepare: async () => {
    const main = await python('pysyncobj', '0.3.17', 'recorded.py')
    return [{ name: 'pysyncobj-recorder', log: recorded((seed) => [...main, String(seed)]) }]
  },
}
