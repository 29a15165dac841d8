/** Tests the reader of etcd's own trace format against the released library. Requires Go. */
import { join } from 'node:path'
import {
  endings,
  recorded,
  type RecorderSuite,
} from '../../../test/integrations/recorders/suites/RecorderSuite.ts'
import { compileGo, withRecorder } from '../../../test/integrations/recorders/suites/Tools.ts'
import { SOURCES } from '../runner/Tools.ts'

/** The driver's options for each run. Successive seeds cycle through this list. */
const OPTIONS = [
  'Bootstrap,PreVote,CheckQuorum,LeadershipTransfer,Compaction,Reapply',
  'Bootstrap,SingleServerChanges,Learners,Compaction,Reapply',
  'StartFromSnapshot,JointConsensus,Learners,Compaction,PreVote',
  'FilePerServer,Bootstrap,Compaction,PreVote',
  'JointConsensus,LeadershipTransfer',
  'Bootstrap,JointConsensus',
  'StartFromSnapshot,SingleServerChanges,Compaction,PreVote,CheckQuorum,Reapply',
  'SingleServerChanges,Learners,CheckQuorum,LeadershipTransfer',
  'FilePerServer,Bootstrap,JointConsensus,Learners,Compaction,CheckQuorum,Reapply',
  'FilePerServer,StartFromSnapshot,SingleServerChanges,Learners,Compaction,PreVote,CheckQuorum',
] as const

/** The driver's options for applications that reject membership changes or have proposals dropped. */
const APPLICATIONS = {
  rejections: 'Rejects,Drops,Bootstrap,SingleServerChanges,Compaction',
  'rejections-per-server': 'Rejects,FilePerServer,Bootstrap,SingleServerChanges',
  'joint-rejections': 'Rejects,Drops,Bootstrap,JointConsensus',
}

/** The driver's scenario and options for runs in which only another server's log shows the fate of a change. */
const RETRIES = [
  ['retried-by-others', 'Bootstrap,JointConsensus'],
  ['retried-without-proposer', 'Bootstrap,JointConsensus'],
  ['retried-without-proposer', 'Bootstrap,SingleServerChanges'],
  // From this snapshot, the first attempt is at an index at which the servers accept it.
  ['retried-without-proposer', 'StartFromSnapshot,SingleServerChanges'],
] as const

const injected = (fault: string): RegExp => new RegExp(`"fault":"${fault}"`)

const FEATURES = {
  'a restart': /"InitState","nid":"(\d)"[^]*"InitState","nid":"\1"/,
  'a crash before Ready': injected('crash before Ready'),
  'a crash before a Ready is persisted': injected('crash before write'),
  'a crash before a Ready is applied': injected('crash before apply'),
  'a restored snapshot': /"ReceiveAppendEntriesRequest".*"MsgSnap".*\n.*"ApplyConfChange"/,
  PreVote: /"StatePreCandidate"/,
  'an added voter': /"changes":\[\{"nid":"\d","action":"AddNewServer"\}\]/,
  'a removed server': /"changes":\[\{"nid":"\d","action":"RemoveServer"\}\]/,
  'a learner': /"action":"AddLearner"/,
  'a change of several servers': /"changes":\[\{[^}]*\},/,
  'the end of a joint configuration': /"ApplyConfChange".*"conf":\[\[[^\]]*\],\["/,
  Bootstrap: /"ApplyConfChange".*"term":1,.*"conf":\[\[\],\[\]\].*"newconf":\["1"\]/,
  'a start from a snapshot': /^.*\n.*"InitState".*"log":10,/,
  'a file per server': /^.*\n.*"InitState","nid":"2"/,
  'a first line that is not JSON': /^INFO/,
  'message loss': injected('loss'),
  'message duplication': injected('duplication'),
  'message reordering': injected('reordering'),
  'a partition': injected('partition'),
}

export const etcdTraceLog: RecorderSuite = {
  name: 'etcd-trace-log',
  prepare: async () => {
    const directory = await withRecorder(join(SOURCES, 'etcd'), 'etcd-trace-log', '--recorder=etcd')
    const program = await compileGo(directory, 'program', 'simulation', '-tags=with_tla')
    return [
      {
        name: 'etcd-3.7.0-trace-log',
        log: recorded((seed, steps) => [
          program,
          '-trace-log',
          `-servers=${Math.floor(seed / OPTIONS.length) % 2 === 0 ? 5 : 3}`,
          `-options=${OPTIONS[seed % OPTIONS.length] ?? ''}`,
          `-seed=${seed}`,
          `-steps=${steps}`,
        ]),
        scenarios: {
          ...endings((ending) => [
            program,
            '-trace-log',
            '-options=FilePerServer,Bootstrap',
            `-scenario=${ending}`,
          ]),
          'partial-rejection': {
            args: [
              program,
              '-trace-log',
              '-servers=5',
              '-scenario=replacement',
              '-options=RejectsPartly,FilePerServer,Bootstrap,JointConsensus',
            ],
            inconclusive: /rejects in part/,
          },
          ...Object.fromEntries(
            RETRIES.map(([name, options], k) => [
              `retry-${k + 1}`,
              {
                args: [
                  program,
                  '-trace-log',
                  '-servers=5',
                  `-scenario=${name}`,
                  `-options=Rejects,FilePerServer,${options}`,
                ],
              },
            ]),
          ),
          ...Object.fromEntries(
            Object.entries(APPLICATIONS).map(([name, options]) => [
              name,
              {
                args: [
                  program,
                  '-trace-log',
                  '-servers=5',
                  '-seed=2',
                  '-steps=700',
                  `-options=${options}`,
                ],
              },
            ]),
          ),
        },
        features: FEATURES,
        minSeeds: 2 * OPTIONS.length,
      },
    ]
  },
}
