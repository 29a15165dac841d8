/** `npm run verify -- library-recorders [NAME...] [--seeds N] [--steps N]` */
import { runSuites } from '../../../test/integrations/recorders/suites/runSuites.ts'
import { etcdRecorder } from './Etcd.ts'
import { etcdTraceLog } from './etcdTraceLog.ts'
import { hashicorpRecorder } from './Hashicorp.ts'
import { microRaftRecorder } from './Microraft.ts'
import { pySyncObjRecorder } from './Pysyncobj.ts'
import { raftRsRecorder } from './RaftRs.ts'

const SUITES = [
  etcdTraceLog,
  etcdRecorder,
  hashicorpRecorder,
  raftRsRecorder,
  microRaftRecorder,
  pySyncObjRecorder,
]

export const main = (args: readonly string[]): Promise<number> => runSuites(SUITES, args)
