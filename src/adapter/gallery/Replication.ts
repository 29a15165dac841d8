/** Known bugs of replication and commitment. */
import type { Index, ServerId } from '../../raft/Server.ts'
import type { Envelope } from '../../trace/Adapter.ts'
import type { Bug } from './Bug.ts'
import {
  type GalleryCluster,
  committed,
  deliver,
  field,
  giveUp,
  handle,
  last,
  lastTerm,
  leads,
  matched,
  shown,
  sure,
  term,
  withhold,
} from './Cluster.ts'
import {
  acknowledging,
  canvass,
  carrying,
  diverged,
  elect,
  isRequest,
  isSuccess,
  previous,
  propose,
  reelected,
  replicate,
  settled,
  shortened,
  spread,
  stand,
  succeeded,
  until,
} from './Moves.ts'

/** The peer gets a request that ends at an index, though more is committed. Gives its answers. */
export const toldOfMore = async (
  c: GalleryCluster,
  pair: readonly [ServerId, ServerId],
  index: Index,
) => {
  const request = await until(
    c,
    pair,
    `request from entry ${index} with a greater leaderCommit`,
    (one) => isRequest(one) && previous(one) === index && field(one, 'leaderCommit') > index,
  )
  return handle(c, shortened(c, request, index))
}

/** s2 has been elected with an entry that s3 lacks. Gives a request that begins behind that entry. */
const tooFarAhead = async (c: GalleryCluster): Promise<Envelope> => {
  await spread(c, 's1', 's2')
  await elect(c, 's2', 's3')
  return until(
    c,
    ['s2', 's3'],
    'request beyond the log',
    (one) => isRequest(one) && previous(one) > last(c, 's3'),
  )
}

const refusalOf = async (c: GalleryCluster, request: Envelope): Promise<Envelope> =>
  (await handle(c, request)).find(({ message }) => message.success === false) ??
  giveUp('s3 sends no refusal')

const sendsWhatIsMatched = (c: GalleryCluster, leader: ServerId): boolean =>
  (shown(c, leader, 'nextIndex')['s3'] ?? Infinity) <= matched(c, leader, 's3')

/** s1 leads again, with an entry of its term before that nobody else has. Gives its index. */
const inherited = async (c: GalleryCluster): Promise<Index> => {
  await settled(c)
  const index = await propose(c, 's1')
  await stand(c, 's3', 's2')
  await canvass(c, 's3', 's1')
  sure(!leads(c, 's1') && last(c, 's1') === index, 's1 does not step down with its log')
  await elect(c, 's1', 's2')
  return index
}

export const replicationBugs: readonly Bug[] = [
  {
    name: 'HeartbeatUnchecked',
    section: '5.3',
    seenIn: 'the Students’ Guide to Raft',
    symptom: 'a heartbeat from beyond the end of the log succeeds',
    shows: async (c) => {
      await settled(c)
      const request = await tooFarAhead(c)
      return (await deliver(c, shortened(c, request, previous(request)))).some(isSuccess)
    },
  },
  {
    name: 'ConflictStays',
    section: '5.3',
    seenIn: 'textbook',
    symptom: 'a follower accepts entries and keeps those that conflict with them',
    shows: async (c) => {
      const shared = await diverged(c)
      const answers = await handle(c, await carrying(c, 's2', 's1', shared + 1))
      sure(answers.some(isSuccess), 's1 does not accept the entries')
      return lastTerm(c, 's1') < term(c, 's2')
    },
  },
  {
    name: 'CutsWhatMatches',
    section: '5.3',
    seenIn: 'raftos 26, PySyncObj 0.3.17',
    symptom: 'a request that comes again removes the acknowledged entries behind it',
    shows: async (c) => {
      await settled(c)
      const request = await carrying(c, 's1', 's2', await propose(c, 's1'))
      await handle(c, request)
      const index = await propose(c, 's1')
      await acknowledging(c, 's1', 's2', index)
      await deliver(c, request)
      return last(c, 's2') < index
    },
  },
  {
    name: 'AcknowledgesItsLastIndex',
    section: '5.3',
    seenIn: 'CCF 6016',
    symptom: 'a follower acknowledges entries of its own that the leader does not have',
    shows: async (c) => {
      const shared = await diverged(c)
      const answers = await toldOfMore(c, ['s2', 's1'], shared)
      return answers.some((one) => isSuccess(one) && field(one, 'matchIndex') > shared)
    },
  },
  {
    name: 'CommitsWhatTheLeaderHas',
    section: '5.3',
    seenIn: 'etcd-io/raft 515',
    symptom: 'a follower commits beyond the end of its log',
    shows: async (c) => {
      const shared = await settled(c)
      await spread(c, 's1', 's2')
      c.slow.add('s3')
      await toldOfMore(c, ['s1', 's3'], shared)
      return committed(c, 's3') > last(c, 's3')
    },
  },
  {
    name: 'CommitsWhatItHolds',
    section: '5.3',
    seenIn: 'CCF 8172, scylladb 9965, copycat 265',
    symptom: 'a follower commits entries of its own that the leader does not have',
    hiddenBy: ['CommitsWhatTheLeaderHas'],
    shows: async (c) => {
      const shared = await diverged(c)
      await toldOfMore(c, ['s2', 's1'], shared)
      return committed(c, 's1') > shared
    },
  },
  {
    name: 'CommitIndexGoesBack',
    section: '5.3',
    seenIn: 'PySyncObj 166',
    symptom: 'a new leader that knows less lowers the commitIndex of a follower',
    shows: async (c) => {
      const index = await succeeded(c)
      sure(committed(c, 's1') === index, 's1 does not commit with s2')
      await acknowledging(c, 's2', 's1', index)
      return committed(c, 's1') < index
    },
  },
  {
    name: 'CommitIndexFallsToTheRequest',
    section: '5.3',
    seenIn: 'MicroRaft 0.7',
    symptom: 'a short request with a greater leaderCommit lowers commitIndex',
    hiddenBy: ['CommitIndexGoesBack'],
    shows: async (c) => {
      const shared = await settled(c)
      const index = await spread(c, 's1', 's2')
      await acknowledging(c, 's1', 's3', index)
      sure(committed(c, 's3') === index, 's3 does not commit what it is sent')
      await spread(c, 's1', 's2')
      await toldOfMore(c, ['s1', 's3'], shared)
      return committed(c, 's3') < index
    },
  },
  {
    name: 'IndexOfARefusalTrusted',
    section: '5.3',
    seenIn: 'CCF 5325',
    symptom: 'a refusal raises matchIndex',
    under: [['ConflictHint'], []],
    shows: async (c) => {
      await settled(c)
      const refusal = await refusalOf(c, await tooFarAhead(c))
      const before = matched(c, 's2', 's3')
      await deliver(c, refusal)
      return matched(c, 's2', 's3') > before
    },
  },
  {
    name: 'RefusalBelowMatchIndex',
    section: '5.3',
    seenIn: 'CCF 5991, etcd-io/raft 149, PySyncObj 167, raft-rs 0.7.0',
    symptom: 'a late refusal takes nextIndex down to matchIndex, or below',
    shows: async (c) => {
      await settled(c)
      // A leader that sends ahead of the answers is refused where its first request is overtaken.
      const first = await carrying(c, 's1', 's3', await propose(c, 's1'))
      await propose(c, 's1', 2)
      for (const request of [...withhold(c, ({ message }) => message.dest === 's3'), first])
        await deliver(c, request)
      for (const answer of withhold(c, ({ message }) => message.source === 's3').toReversed())
        await deliver(c, answer)
      if (sendsWhatIsMatched(c, 's1')) return true
      // Any leader is refused where it is new.
      const refusal = await refusalOf(c, await tooFarAhead(c))
      await replicate(c, 's2', 's3')
      await deliver(c, refusal)
      return sendsWhatIsMatched(c, 's2')
    },
  },
  {
    name: 'MatchIndexGoesBack',
    section: '5.3',
    seenIn: 'PySyncObj 167, raftos 25',
    symptom: 'a late acknowledgement lowers matchIndex',
    shows: async (c) => {
      await settled(c)
      const old = await acknowledging(c, 's1', 's2', await propose(c, 's1'))
      await handle(c, old)
      await spread(c, 's1', 's2')
      const before = matched(c, 's1', 's2')
      await deliver(c, old)
      return matched(c, 's1', 's2') < before
    },
  },
  {
    name: 'MatchIndexOfTheWholeLog',
    section: '5.3',
    seenIn: 'the Students’ Guide to Raft',
    symptom: 'an acknowledgement counts for an entry that was appended after the request',
    shows: async (c) => {
      await settled(c)
      const answer = await acknowledging(c, 's1', 's2', await propose(c, 's1'))
      const index = await propose(c, 's1')
      await handle(c, answer)
      return committed(c, 's1') >= index
    },
  },
  {
    name: 'ResponseOfAnEarlierTermCounts',
    section: '5.3',
    seenIn: 'MicroRaft 0.7, PySyncObj 0.3.17',
    symptom: 'an acknowledgement of an earlier term raises matchIndex',
    shows: async (c) => {
      await settled(c)
      const old = await acknowledging(c, 's1', 's2', await propose(c, 's1'))
      await reelected(c)
      const before = matched(c, 's1', 's2')
      await deliver(c, old)
      return matched(c, 's1', 's2') > before
    },
  },
  {
    name: 'OldTermCommittedByCounting',
    section: '5.4.2',
    seenIn: 'logcabin 44, PySyncObj 169',
    symptom: 'an entry of an earlier term is committed by counting its replicas (Figure 8)',
    shows: async (c) => {
      const index = await inherited(c)
      await handle(c, shortened(c, await carrying(c, 's1', 's2', index), index))
      const answer = await acknowledging(c, 's1', 's2', index)
      sure(last(c, 's2') === index, 's2 gets an entry of the new term too')
      await handle(c, answer)
      sure(committed(c, 's1') <= index, 's1 takes the answer for one to a longer request')
      return committed(c, 's1') === index
    },
  },
  {
    name: 'SearchStopsAtAnOldTerm',
    section: '5.4.2',
    seenIn: 'raftos 30',
    symptom: 'nothing is committed behind an entry of an earlier term',
    shows: async (c) => {
      const index = await inherited(c)
      await spread(c, 's1', 's2', 's3')
      return committed(c, 's1') < index
    },
  },
]
