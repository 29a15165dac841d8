/** Tests the recorder for etcd-io/raft with kills and replayed logs. Requires Go. */
import { join } from 'node:path'
import {
  endings,
  type RecorderSuite,
} from '../../../test/integrations/recorders/suites/RecorderSuite.ts'
import { compileGo, withRecorder } from '../../../test/integrations/recorders/suites/Tools.ts'
import { SOURCES } from '../runner/Tools.ts'
import { forgetting } from './forgetting.ts'

/** The driver's options for each run on a random schedule. */
const OPTIONS = [
  'Bootstrap,SingleServerChanges,Learners,Reapply',
  'StartFromSnapshot,PreVote,CheckQuorum,Compaction',
  'JointConsensus,Compaction,LeadershipTransfer',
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
          ...endings((ending) => [program, `-scenario=${ending}`]),
          ...forgetting((what) => scenario(`forgotten-${what}`)),
        },
      },
    ]
  },
}
