/** The scenarios of membership changes (§6, dissertation §4.1), including those with snapshots. */
import type { OptionName } from '../../../src/raft/Constants.ts'
import {
  acknowledge,
  change,
  command,
  commit,
  elect,
  FIRST_COMMIT,
  install,
  receive,
  replicate,
  restart,
  TAKEOVER,
  takeSnapshot,
  type SituationTraces,
} from './Goals.ts'

/** Returns the traces that exist for both kinds of membership change. */
const membershipTraces = (
  kind: string,
  option: OptionName,
  [removeS3, addS3]: readonly [string, string],
): SituationTraces => ({
  [`membership/${kind}-change-truncated`]: {
    shows:
      'A change is overwritten. The server that had it restarts, and wins with the vote of the server that it would have removed.',
    options: [option],
    goals: [
      FIRST_COMMIT,
      removeS3,
      TAKEOVER,
      replicate('s2', 's1'),
      restart('s1'),
      elect('s1', 's3'),
    ],
  },
  [`compaction/snapshot-during-${kind}-change`]: {
    shows:
      'A snapshot omits an uncommitted change, which survives a restart and is then overwritten (§7).',
    options: ['Compaction', option],
    goals: [
      FIRST_COMMIT,
      removeS3,
      takeSnapshot('s1'),
      restart('s1'),
      TAKEOVER,
      replicate('s2', 's1'),
      elect('s1', 's3'),
    ],
  },
  [`compaction/snapshot-after-${kind}-change`]: {
    shows: 'A new server learns its configuration from a snapshot, restarts, and is elected (§7).',
    cluster: '--servers 3 --voters 2',
    options: ['Compaction', option],
    goals: [
      FIRST_COMMIT,
      addS3,
      commit('s1', 's2'),
      option === 'JointConsensus' ? ['AppendNewConfiguration("s1")', ...commit('s1', 's2')] : [],
      takeSnapshot('s1'),
      install('s1', 's3'),
      restart('s1'),
      restart('s3'),
      elect('s3', 's1'),
    ],
  },
})

export const MEMBERSHIP_TRACES: SituationTraces = {
  ...membershipTraces('single', 'SingleServerChanges', [
    'RemoveServer("s1", "s3")',
    'AddServer("s1", "s3")',
  ]),
  ...membershipTraces('joint', 'JointConsensus', [
    change('s1', 's1', 's2'),
    change('s1', 's1', 's2', 's3'),
  ]),
  'membership/leader-replaced': {
    shows:
      'A leader adds a server, and removes itself. Each change needs a majority of the new voters (dissertation §4.2.2).',
    cluster: '--servers 4 --voters 3',
    options: ['SingleServerChanges'],
    goals: [
      FIRST_COMMIT,
      'AddServer("s1", "s4")',
      commit('s1', 's2', 's3'),
      'RemoveServer("s1", "s1")',
      commit('s1', 's2', 's3'),
      'StepDown("s1")',
      elect('s2', 's4'),
    ],
  },
  'membership/changes-must-wait': {
    shows:
      'The trace ends with two leaders that may not begin a change: one has an uncommitted change, and one is new (dissertation §4.1).',
    cluster: '--servers 5 --voters 4',
    options: ['SingleServerChanges'],
    goals: [
      elect('s1', 's2', 's3'),
      command('s1', 'x'),
      commit('s1', 's2', 's3'),
      'RemoveServer("s1", "s4")',
      elect('s2', 's3', 's4'),
    ],
  },
  'membership/new-server-elected': {
    shows:
      'A new server needs the vote of a follower that has not heard of it (dissertation §4.1).',
    cluster: '--servers 3 --voters 2',
    options: ['SingleServerChanges'],
    goals: [FIRST_COMMIT, 'AddServer("s1", "s3")', commit('s1', 's3'), elect('s3', 's2')],
  },
  'membership/sole-voter': {
    shows:
      'A leader removes its only peer, whose last response arrives afterward. It then wins and commits alone.',
    cluster: '--servers 2',
    options: ['SingleServerChanges'],
    goals: [
      FIRST_COMMIT,
      command('s1', 'y'),
      replicate('s1', 's2'),
      'RemoveServer("s1", "s2")',
      commit('s1'),
      receive('s2', 'AppendEntriesResponse', 's1'),
      restart('s1'),
      elect('s1'),
      command('s1', 'x'),
      commit('s1'),
    ],
  },
  'membership/removed-server-campaigns': {
    shows:
      'A new server takes over from a sole voter, removes itself, and must campaign after a restart to finish that change.',
    cluster: '--servers 2 --voters 1',
    options: ['SingleServerChanges'],
    goals: [
      elect('s1'),
      command('s1', 'x'),
      commit('s1'),
      'AddServer("s1", "s2")',
      commit('s1', 's2'),
      elect('s2', 's1'),
      command('s2', 'y'),
      commit('s2', 's1'),
      'RemoveServer("s2", "s2")',
      restart('s2'),
      elect('s2', 's1'),
    ],
  },
  'membership/learner': {
    shows:
      'A learner’s acknowledgment commits nothing. The learner restarts and is promoted, and must vote before it knows of that (dissertation §4.2.1).',
    cluster: '--servers 3 --voters 2',
    options: ['SingleServerChanges'],
    goals: [
      FIRST_COMMIT,
      'AddLearner("s1", "s3")',
      commit('s1', 's2'),
      command('s1', 'y'),
      acknowledge('s1', 's3'),
      commit('s1', 's2'),
      'lastApplied["s3"] = commitIndex["s3"]',
      restart('s3'),
      'AddServer("s1", "s3")',
      commit('s1', 's2'),
      // Once both voters know of the promotion, the recovery can take one down, and needs the learner's vote.
      replicate('s1', 's2'),
      restart('s1'),
      elect('s1', 's3'),
    ],
  },
  'membership/joint-needs-new-majority': {
    shows:
      'A majority of the old voters can neither commit nor elect. Two servers vote before they know of the change (§6).',
    cluster: '--servers 5 --voters 3',
    options: ['JointConsensus'],
    goals: [
      FIRST_COMMIT,
      change('s1', 's4', 's5'),
      acknowledge('s1', 's3'),
      acknowledge('s1', 's4'),
      elect('s4', 's1', 's2', 's5'),
    ],
  },
  'membership/joint-needs-old-majority': {
    shows:
      'The new voters alone can neither commit nor elect. In a later term, the leader appends its own removal, and is still reelected (§6).',
    options: ['JointConsensus'],
    cluster: '--servers 3 --voters 2',
    goals: [
      FIRST_COMMIT,
      change('s1', 's3'),
      acknowledge('s1', 's3'),
      replicate('s1', 's2'),
      restart('s1'),
      elect('s1', 's3', 's2'),
      command('s1', 'y'),
      acknowledge('s1', 's2'),
      acknowledge('s1', 's3'),
      'AppendNewConfiguration("s1")',
      restart('s1'),
      elect('s1', 's3'),
    ],
  },
  'membership/joint-applied': {
    shows:
      'A leader applies a joint configuration, restarts, and campaigns. If changes take effect when they are applied, it now needs the old voters too.',
    cluster: '--servers 3 --voters 2',
    options: ['JointConsensus'],
    goals: [
      FIRST_COMMIT,
      change('s1', 's1', 's2', 's3'),
      commit('s1', 's2'),
      'AppendNewConfiguration("s1")',
      restart('s1'),
      elect('s1', 's3', 's2'),
    ],
  },
}
