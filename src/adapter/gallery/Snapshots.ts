/** Known bugs of log compaction. */
import type { Index, ServerId } from '../../raft/Server.ts'
import type { Envelope } from '../../trace/Adapter.ts'
import type { Bug } from './Bug.ts'
import {
  act,
  type GalleryCluster,
  committed,
  configuration,
  covered,
  deliver,
  demand,
  field,
  giveUp,
  handle,
  isOf,
  last,
  lastTerm,
  matched,
  shown,
  sure,
  term,
  withhold,
} from './Cluster.ts'
import { change, isJoint, votes } from './Membership.ts'
import {
  acknowledging,
  beat,
  carrying,
  challenged,
  diverged,
  elect,
  isGrant,
  poll,
  propose,
  replicate,
  settled,
  spread,
  until,
} from './Moves.ts'

const under = [['Compaction']] as const
const withChanges = [
  ['Compaction', 'SingleServerChanges'],
  ['Compaction', 'JointConsensus'],
] as const

/** The server takes a snapshot of all that it has committed. Gives its last index. */
const compact = async (c: GalleryCluster, s: ServerId): Promise<Index> => {
  await act(c, s, 'TakeSnapshot')
  sure(covered(c, s) === committed(c, s), `the snapshot of ${s} does not end at its commitIndex`)
  withhold(c)
  return covered(c, s)
}

/** s1 commits and discards an entry that s3 lacks. Gives its index. */
const outrun = async (c: GalleryCluster): Promise<Index> => {
  await spread(c, 's1', 's2')
  return compact(c, 's1')
}

const isChunk = (one: Envelope): boolean => isOf('InstallSnapshotRequest', one)

const firstChunk = (c: GalleryCluster, leader: ServerId, peer: ServerId) =>
  until(
    c,
    [leader, peer],
    'snapshot in several chunks',
    (one) => isChunk(one) && one.message.done === false,
  )

const lastChunk = (c: GalleryCluster, leader: ServerId, peer: ServerId) =>
  until(c, [leader, peer], 'snapshot', (one) => isChunk(one) && one.message.done !== false)

/** The peer gets the whole snapshot. Gives its answers to the last chunk. */
const install = async (c: GalleryCluster, leader: ServerId, peer: ServerId) =>
  handle(c, await lastChunk(c, leader, peer))

/** Whether s1 still has entries of its own after a snapshot that ends among them. */
const keepsConflict = async (c: GalleryCluster): Promise<boolean> => {
  await diverged(c)
  await compact(c, 's2')
  await install(c, 's2', 's1')
  return lastTerm(c, 's1') < term(c, 's2')
}

/** Late requests bring s3 more than the snapshot that it is being sent. Gives the last chunk of that. */
const overtaken = async (c: GalleryCluster): Promise<Envelope> => {
  await settled(c)
  const answer = await acknowledging(c, 's1', 's2', await propose(c, 's1'))
  const index = await propose(c, 's1')
  await beat(c, 's1', 's3')
  const late = withhold(c, ({ message }) => message.dest === 's3')
  await handle(c, answer)
  await compact(c, 's1')
  const chunk = await lastChunk(c, 's1', 's3')
  for (const request of late) await deliver(c, request)
  sure(last(c, 's3') === index, 's3 does not take the late requests')
  return chunk
}

export const snapshotBugs: readonly Bug[] = [
  {
    name: 'VoteByAnEmptyLog',
    section: '7',
    seenIn: 'NuRaft 668',
    symptom:
      'a server whose log is all in its snapshot votes for a candidate that lacks some of it',
    under,
    hiddenBy: ['VoteWithoutLogCheck'],
    shows: async (c) => {
      const request = await challenged(c)
      await spread(c, 's1', 's2')
      await compact(c, 's2')
      return (await poll(c, request)).some(isGrant)
    },
  },
  {
    name: 'NoTermBeforeTheLog',
    section: '7',
    seenIn: 'etcd-io/raft 76f1249',
    symptom: 'prevLogTerm is 0 for the last entry of the snapshot',
    under,
    shows: async (c) => {
      await settled(c)
      await compact(c, 's1')
      return field(await carrying(c, 's1', 's2', await propose(c, 's1')), 'prevLogTerm') === 0
    },
  },
  {
    name: 'AppendsAgainFromTheStart',
    section: '7',
    seenIn: 'willemt/raft 118',
    symptom: 'the first entries are appended again behind a snapshot',
    under,
    shows: async (c) => {
      await elect(c, 's1', 's2')
      await propose(c, 's1')
      const first = await carrying(c, 's1', 's2', 1)
      await handle(c, first)
      await replicate(c, 's1', 's2')
      const index = await compact(c, 's2')
      await deliver(c, first)
      return last(c, 's2') > index
    },
  },
  {
    name: 'SnapshotLowersTheTerm',
    section: '7',
    seenIn: 'willemt/raft 118',
    symptom: 'installing a snapshot lowers currentTerm',
    under,
    shows: async (c) => {
      await settled(c)
      await spread(c, 's1', 's2')
      await compact(c, 's2')
      await elect(c, 's2', 's3')
      await install(c, 's2', 's3')
      return term(c, 's3') < term(c, 's2')
    },
  },
  {
    name: 'ConflictingEntryKept',
    section: '7',
    seenIn: 'hashicorp/raft 704',
    symptom: 'an entry that conflicts with the last one of a snapshot stays',
    under,
    shows: async (c) => (await keepsConflict(c)) && covered(c, 's1') < covered(c, 's2'),
  },
  {
    name: 'ConflictingSuffixKept',
    section: '7',
    seenIn: 'hashicorp/raft 697',
    symptom: 'entries of an old leader stay behind a snapshot that conflicts with them',
    under,
    shows: async (c) => (await keepsConflict(c)) && covered(c, 's1') === covered(c, 's2'),
  },
  {
    name: 'SuffixDropped',
    section: '7',
    seenIn: 'camunda 6092',
    symptom: 'a snapshot removes the acknowledged entries behind it',
    under,
    shows: async (c) => {
      await deliver(c, await overtaken(c))
      return last(c, 's3') < last(c, 's1')
    },
  },
  {
    name: 'StaleSnapshotInstalled',
    section: '7',
    seenIn: 'the SandTable study of Raft systems, PySyncObj 0.3.17',
    symptom: 'a late snapshot takes back what is committed',
    under,
    shows: async (c) => {
      await overtaken(c)
      await replicate(c, 's1', 's3')
      const index = committed(c, 's3')
      for (const chunk of c.network.everSent().filter(isChunk)) await deliver(c, chunk)
      return Math.min(committed(c, 's3'), last(c, 's3')) < index
    },
  },
  {
    name: 'ChunkCommits',
    section: '7',
    seenIn: 'PySyncObj 0.3.17',
    symptom: 'the first chunk of a snapshot makes a follower commit entries of its own',
    under,
    shows: async (c) => {
      const shared = await diverged(c)
      await compact(c, 's2')
      await handle(c, await firstChunk(c, 's2', 's1'))
      return committed(c, 's1') > shared
    },
  },
  {
    name: 'ChunksOutOfOrder',
    section: '7',
    seenIn: 'textbook',
    symptom: 'a chunk that comes twice is taken twice',
    under,
    shows: async (c) => {
      await settled(c)
      await outrun(c)
      const chunk = await firstChunk(c, 's1', 's3')
      const [first = giveUp('s3 does not answer a chunk')] = await handle(c, chunk)
      return (await deliver(c, chunk)).some((one) => field(one, 'offset') > field(first, 'offset'))
    },
  },
  {
    name: 'ChunksOfTwoSnapshots',
    section: '7',
    seenIn: 'textbook',
    symptom: 'the last chunk of one snapshot completes the first chunks of another',
    under,
    hiddenBy: ['ChunksOutOfOrder'],
    shows: async (c) => {
      await settled(c)
      const index = await outrun(c)
      const old = await lastChunk(c, 's1', 's3')
      sure(field(old, 'offset') > 0, 'a snapshot is one chunk')
      await outrun(c)
      await lastChunk(c, 's1', 's3')
      await deliver(c, old)
      return covered(c, 's3') >= index
    },
  },
  {
    name: 'ProgressByEquality',
    section: '7',
    seenIn: 'etcd-io/raft 124',
    symptom: 'an installed snapshot does not count, since the leader has taken another',
    under,
    shows: async (c) => {
      await settled(c)
      const index = await outrun(c)
      const [answer = giveUp('s3 does not answer a snapshot')] = await install(c, 's1', 's3')
      await outrun(c)
      await handle(c, answer)
      return matched(c, 's1', 's3') < index && (shown(c, 's1', 'nextIndex')['s3'] ?? 0) <= index
    },
  },
  {
    name: 'CrashInCompactionLosesTheLog',
    section: '7',
    seenIn: 'PySyncObj 0.3.17',
    symptom: 'a crash while the log is compacted loses acknowledged entries',
    under,
    needs: 'crash',
    hiddenBy: ['WipedServerRejoins'],
    shows: async (c, crash) => {
      await settled(c)
      const index = await propose(c, 's1')
      await acknowledging(c, 's1', 's2', index)
      await demand(c, { server: 's2', action: 'TakeSnapshot', crash })
      return last(c, 's2') < index
    },
  },
  {
    name: 'LatestConfigurationCovered',
    section: '7',
    seenIn: 'PySyncObj 0.3.17',
    symptom: 'a snapshot has a configuration that comes behind its last entry',
    under: withChanges,
    shows: async (c) => {
      await settled(c)
      await change(c, 'RemoveServer', 's3')
      await compact(c, 's1')
      const { configuration: kept = {} } = shown(c, 's1', 'snapshot')
      return isJoint(kept) || !votes(kept, 's3')
    },
  },
  {
    name: 'StaleConfigurationKept',
    section: '7',
    seenIn: 'openraft 1808',
    symptom: 'a server goes by its old configuration after it has installed a snapshot',
    under: withChanges,
    servers: 5,
    shows: async (c) => {
      await settled(c)
      await change(c, 'RemoveServer', 's5')
      await replicate(c, 's1', 's2', 's4')
      await compact(c, 's1')
      sure(!votes(configuration(c, 's1'), 's5'), 's1 does not complete the change')
      await install(c, 's1', 's3')
      return votes(configuration(c, 's3'), 's5')
    },
  },
]
