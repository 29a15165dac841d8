/** The scenarios of linearizable reads with ReadIndex (§8, dissertation §6.4). */
import type { ServerId } from '../../../src/raft/Scalars.ts'
import {
  acknowledge,
  change,
  command,
  commit,
  elect,
  FIRST_COMMIT,
  receive,
  restart,
  send,
  TAKEOVER,
  timeout,
  type SituationTraces,
} from './Goals.ts'

const beginRead = (leader: ServerId): string => `BeginReadRound("${leader}")`
const serveRead = (leader: ServerId): string => `ServeRead("${leader}")`

/** Has `j` respond to a request without entries. The response stays in flight. */
const heartbeat = (leader: ServerId, j: ServerId): readonly string[] => [
  `AppendEntries("${leader}", "${j}", 0)`,
  receive(leader, 'AppendEntriesRequest', j, `m.readRound = readRound["${leader}"]`),
]

/** Delivers a response from `j` to a request that the leader sent after its latest read began. */
const confirm = (leader: ServerId, j: ServerId): readonly string[] => [
  ...heartbeat(leader, j),
  receive(j, 'AppendEntriesResponse', leader, `m.readRound = readRound["${leader}"]`),
]

export const READ_TRACES: SituationTraces = {
  'reads/deposed-leader-read': {
    shows:
      'A leader that has been replaced does not serve a read, although it has the responses for an earlier one (§8).',
    options: ['ReadIndex'],
    goals: [
      FIRST_COMMIT,
      acknowledge('s1', 's3'),
      beginRead('s1'),
      heartbeat('s1', 's3'),
      confirm('s1', 's2'),
      serveRead('s1'),
      command('s1', 'x'),
      TAKEOVER,
      acknowledge('s2', 's3'),
      // s2 applies nothing, so that its own read must wait for the state machine.
      'AdvanceCommitIndex("s2", LastIndex("s2"))',
      beginRead('s1'),
      receive('s3', 'AppendEntriesResponse', 's1'),
      beginRead('s2'),
      heartbeat('s2', 's1'),
    ],
  },
  'reads/reelected-leader-read': {
    shows:
      'Neither a response from an earlier term nor the rejection of a request from that term confirms a read.',
    options: ['ReadIndex'],
    goals: [
      FIRST_COMMIT,
      beginRead('s1'),
      heartbeat('s1', 's2'),
      send('s1', 's2'),
      restart('s1'),
      elect('s1', 's2'),
      command('s1', 'y'),
      commit('s1', 's2'),
      receive('s1', 'AppendEntriesRequest', 's2', 'm.term = 1'),
      beginRead('s1'),
      receive('s2', 'AppendEntriesResponse', 's1', 'm.term = 1'),
      receive('s2', 'AppendEntriesResponse', 's1', '~m.success'),
      confirm('s1', 's2'),
      serveRead('s1'),
    ],
  },
  'reads/rejected-heartbeat-read': {
    shows:
      'The rejection of a heartbeat from an earlier term does not confirm a read. No message overtakes another on its link.',
    options: ['ReadIndex'],
    goals: [
      FIRST_COMMIT,
      acknowledge('s1', 's3'),
      beginRead('s1'),
      'AppendEntries("s1", "s3", 0)',
      timeout('s3'),
      receive('s1', 'AppendEntriesRequest', 's3', 'm.readRound = 1'),
      restart('s1'),
      elect('s1', 's2'),
      command('s1', 'y'),
      commit('s1', 's2'),
      beginRead('s1'),
      receive('s3', 'AppendEntriesResponse', 's1', '~m.success'),
      confirm('s1', 's2'),
      serveRead('s1'),
    ],
  },
  'reads/overlapping-reads': {
    shows:
      'A response that confirms one read does not confirm a second read that began while it was in flight.',
    options: ['ReadIndex'],
    goals: [
      FIRST_COMMIT,
      beginRead('s1'),
      heartbeat('s1', 's2'),
      beginRead('s1'),
      receive('s2', 'AppendEntriesResponse', 's1', 'm.readRound = 1'),
      confirm('s1', 's2'),
      serveRead('s1'),
    ],
  },
  'reads/read-among-five': {
    shows:
      'Among five servers, a read needs two followers. One that responds twice counts once, and not at all for the next read.',
    cluster: '--servers 5',
    options: ['ReadIndex'],
    goals: [
      elect('s1', 's2', 's3'),
      command('s1', 'x'),
      commit('s1', 's2', 's3'),
      beginRead('s1'),
      confirm('s1', 's2'),
      confirm('s1', 's2'),
      beginRead('s1'),
      confirm('s1', 's3'),
      confirm('s1', 's2'),
      serveRead('s1'),
    ],
  },
  'reads/read-during-joint-change': {
    shows: 'Neither the old voters nor the new voters alone can confirm a read (§6).',
    cluster: '--servers 4 --voters 3',
    options: ['ReadIndex', 'JointConsensus'],
    goals: [
      FIRST_COMMIT,
      change('s1', 's1', 's2', 's4'),
      beginRead('s1'),
      confirm('s1', 's3'),
      beginRead('s1'),
      confirm('s1', 's4'),
      commit('s1', 's2'),
      // A Raft whose changes take effect when they are applied enters the joint configuration only now.
      beginRead('s1'),
      confirm('s1', 's4'),
    ],
  },
  'reads/read-with-learner': {
    shows:
      'A learner does not confirm a read, although it and the leader are a majority of the members. It is then removed (dissertation §4.2.1).',
    cluster: '--servers 3 --voters 2',
    options: ['ReadIndex', 'SingleServerChanges'],
    goals: [
      FIRST_COMMIT,
      'AddLearner("s1", "s3")',
      commit('s1', 's2'),
      beginRead('s1'),
      confirm('s1', 's3'),
      confirm('s1', 's2'),
      serveRead('s1'),
      'RemoveLearner("s1", "s3")',
      commit('s1', 's2'),
    ],
  },
}
