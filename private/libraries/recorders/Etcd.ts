/** Tests the recorder for etcd-io/raft with kills and replayed logs. Requires Go. */
import { join } from 'node:path'
import {
  endings,
  type RecorderSuite,
  runRecorded,
} from '../../../test/integrations/recorders/suites/RecorderSuite.ts'
import { compileGo, withRecorder } from '../../../test/integrations/recorders/suites/Tools.ts'
import { SOURCES } from '../runner/Tools.ts'
import { forgetting } from './forgetting.ts'

/** The driver's options for each run on a random schedule. */
const OPTIONS = [
  'Bootstrap,SingleServerChanges,Learners,Reapply',
  'StartFromSnapshot,PreVote,CheckQuorum,Compaction',
  'JointConsensus,Compaction,LeadershipTransfer',
  'Rejects,Drops,Bootstrap,SingleServerChanges,Learners,Reapply',
  'Rejects,Bootstrap,JointConsensus,Compaction',
] as const

export const etcdRecorder: RecorderSuite = {
  name: 'etcd',
  prepare: async () => {
    const directory = await withRecorder(join(SOURCES, 'etcd'), 'etcd-recorder', '--recorder=etcd')
    const program = await compileGo(directory, 'program', 'simulation')
    const scenario = (name: string, options = '') => [
      program,
      '-servers=5',
      `-scenario=${name}`,
      `-options=${options}`,
    ]
    return [
      {
        name: 'etcd-recorder',
        scenarios: {
          ...Object.fromEntries(
            OPTIONS.map((options, k) => [
              `kills-${k + 1}`,
              { args: [program, '-steps=400', `-options=Kills,${options}`] },
            ]),
          ),
          'overwritten-entry': { args: scenario('overwritten-entry', 'StartFromSnapshot') },
          'replayed-change': {
            args: scenario('replayed-change', 'Bootstrap,SingleServerChanges,Reapply'),
          },
          'retried-change': {
            args: scenario('retried-change', 'Bootstrap,SingleServerChanges,Rejects'),
          },
          'partial-rejection': {
            args: scenario('replacement', 'Bootstrap,JointConsensus,RejectsPartly'),
            inconclusive: /rejects in part/,
          },
          ...endings((ending) => [program, `-scenario=${ending}`]),
          ...forgetting((what) => scenario(`forgotten-${what}`)),
        },
        features: { 'a rejected change': /"rejectedChanges"/ },
      },
      {
        name: 'etcd-recorder-lone-rejection',
        log: (directory) =>
          runRecorded(
            directory,
            scenario('retried-change', 'Bootstrap,SingleServerChanges,RejectsAlone'),
          ),
        bug: {
          what: 'only one server rejects a change',
          pattern: /configuration-different/,
          seed: 1,
        },
      },
    ]
  },
}
