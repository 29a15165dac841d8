/** Gallery runs for bugs in log replication and commitment. */
import type { Index, ServerId } from '../../raft/Scalars.ts'
import type { AdapterEnvelope } from '../../trace/Adapter.ts'
import type { GalleryBug } from './GalleryBug.ts'
import {
  type GalleryCluster,
  commitIndexOf,
  deliver,
  messageField,
  abortRun,
  mustDeliver,
  lastIndexOf,
  lastTermOf,
  isLeader,
  matchIndexOf,
  stateField,
  assume,
  termOf,
  intercept,
} from './GalleryCluster.ts'
import {
  ackOfEntry,
  asHeartbeat,
  catchUp,
  requestVotes,
  requestWithEntry,
  divergeLogs,
  elect,
  isLogRequest,
  isSuccess,
  prevLogIndexOf,
  propose,
  reelect,
  replicate,
  bootstrap,
  shortenRequest,
  proposeAndReplicate,
  campaign,
  failOverAfterCommit,
  exchangeUntil,
} from './Steps.ts'

/**
 * Delivers an AppendEntries request with no entries, prevLogIndex equal to `index`, and
 * leaderCommit above `index`. Returns the follower's responses.
 */
export const deliverHigherCommit = async (
  c: GalleryCluster,
  pair: readonly [ServerId, ServerId],
  index: Index,
) => {
  const request = await exchangeUntil(
    c,
    pair,
    `request with prevLogIndex ${index} and a higher leaderCommit`,
    (envelope) =>
      isLogRequest(envelope) &&
      prevLogIndexOf(envelope) === index &&
      messageField(envelope, 'leaderCommit') > index,
  )
  return mustDeliver(c, shortenRequest(c, request, index))
}

/**
 * Elects s2 with an entry that s3 is missing. Returns an undelivered request whose prevLogIndex is
 * past the end of s3's log.
 */
const requestPastLogEnd = async (c: GalleryCluster): Promise<AdapterEnvelope> => {
  await proposeAndReplicate(c, 's1', 's2')
  await elect(c, 's2', 's3')
  return exchangeUntil(
    c,
    ['s2', 's3'],
    'request with prevLogIndex past the end of the follower’s log',
    (envelope) => isLogRequest(envelope) && prevLogIndexOf(envelope) > lastIndexOf(c, 's3'),
  )
}

const rejectionOf = async (c: GalleryCluster, request: AdapterEnvelope): Promise<AdapterEnvelope> =>
  (await mustDeliver(c, request)).find(({ message }) => message.success === false) ??
  abortRun('the test needs a rejection from s3, but s3 did not reject the request')

const resendsMatchedEntries = (c: GalleryCluster, leader: ServerId): boolean =>
  (stateField(c, leader, 'nextIndex')['s3'] ?? Infinity) <= matchIndexOf(c, leader, 's3')

/**
 * Reelects s1 while its log has an unreplicated entry from its previous term. Returns that entry's
 * index.
 */
const reelectWithOldEntry = async (c: GalleryCluster): Promise<Index> => {
  await bootstrap(c)
  const index = await propose(c, 's1')
  await campaign(c, 's3', 's2')
  await requestVotes(c, 's3', 's1')
  assume(
    !isLeader(c, 's1') && lastIndexOf(c, 's1') === index,
    'the test needs s1 to step down with its log intact, but s1 stayed leader or its log changed',
  )
  await elect(c, 's1', 's2')
  return index
}

export const replicationBugs: readonly GalleryBug[] = [
  {
    name: 'HeartbeatSkipsConsistencyCheck',
    catalogNumber: 14,
    section: '5.3',
    seenIn: 'Students’ Guide to Raft',
    symptom: 'a follower accepts a heartbeat whose prevLogIndex is past the end of its log',
    run: async (c) => {
      await bootstrap(c)
      const request = await requestPastLogEnd(c)
      return (await deliver(c, asHeartbeat(c, request))).some(isSuccess)
    },
  },
  {
    name: 'ConflictingEntriesNotTruncated',
    catalogNumber: 15,
    section: '5.3',
    seenIn: 'textbook',
    symptom: 'a follower accepts new entries but keeps the entries that conflict with them',
    run: async (c) => {
      const shared = await divergeLogs(c)
      const responses = await mustDeliver(c, await requestWithEntry(c, 's2', 's1', shared + 1))
      assume(
        responses.some(isSuccess),
        'the test needs s1 to accept the new leader’s entries, but s1 did not acknowledge them',
      )
      const keepsConflict = () => lastTermOf(c, 's1') < termOf(c, 's2')
      const coversEntry = responses.some(({ message }) => (message.matchIndex ?? 0) > shared)
      // A success need not cover the entry. If a request starts below commitIndex, a follower may skip
      // it and acknowledge only commitIndex, and the leader then sends the entry again.
      if (keepsConflict() && !coversEntry) await catchUp(c, 's2', 's1')
      return keepsConflict()
    },
  },
  {
    name: 'TruncatesWithoutConflict',
    catalogNumber: 15,
    section: '5.3',
    seenIn: 'zhebrak/raftos#26',
    symptom: 'a duplicated request deletes later entries that the follower has acknowledged',
    run: async (c) => {
      await bootstrap(c)
      const request = await requestWithEntry(c, 's1', 's2', await propose(c, 's1'))
      await mustDeliver(c, request)
      const index = await propose(c, 's1')
      await ackOfEntry(c, 's1', 's2', index)
      await deliver(c, request)
      return lastIndexOf(c, 's2') < index
    },
  },
  {
    name: 'AcknowledgesPastLastNewEntry',
    catalogNumber: 19,
    section: '5.3',
    seenIn: 'microsoft/CCF#6016',
    symptom: 'a follower acknowledges entries that the leader does not have',
    run: async (c) => {
      const shared = await divergeLogs(c)
      const responses = await deliverHigherCommit(c, ['s2', 's1'], shared)
      return responses.some(
        (envelope) => isSuccess(envelope) && messageField(envelope, 'matchIndex') > shared,
      )
    },
  },
  {
    name: 'FollowerCommitsPastEndOfLog',
    catalogNumber: 16,
    section: '5.3',
    seenIn: 'etcd-io/raft#515',
    symptom: 'a follower sets commitIndex past the end of its log',
    run: async (c) => {
      const shared = await bootstrap(c)
      await proposeAndReplicate(c, 's1', 's2')
      c.slow.add('s3')
      await deliverHigherCommit(c, ['s1', 's3'], shared)
      return commitIndexOf(c, 's3') > lastIndexOf(c, 's3')
    },
  },
  {
    name: 'FollowerCommitsPastLastNewEntry',
    catalogNumber: 16,
    section: '5.3',
    seenIn: 'microsoft/CCF#8172, scylladb/scylladb#9965, atomix/copycat#265',
    symptom: 'a follower commits entries that the leader does not have',
    maskedBy: ['FollowerCommitsPastEndOfLog'],
    run: async (c) => {
      const shared = await divergeLogs(c)
      await deliverHigherCommit(c, ['s2', 's1'], shared)
      return commitIndexOf(c, 's1') > shared
    },
  },
  {
    name: 'CommitIndexDecreases',
    catalogNumber: 16,
    section: '5.3',
    seenIn: 'bakwc/PySyncObj#166',
    symptom: 'a new leader with a lower commitIndex lowers a follower’s commitIndex',
    run: async (c) => {
      const index = await failOverAfterCommit(c)
      assume(
        commitIndexOf(c, 's1') === index,
        'the test needs s1 to commit an entry that s2 acknowledged, but s1 did not',
      )
      await ackOfEntry(c, 's2', 's1', index)
      return commitIndexOf(c, 's1') < index
    },
  },
  {
    name: 'CommitIndexLoweredToLastNewEntry',
    catalogNumber: 16,
    section: '5.3',
    seenIn: 'textbook',
    symptom: 'a request with few entries and a higher leaderCommit lowers commitIndex',
    maskedBy: ['CommitIndexDecreases'],
    run: async (c) => {
      const shared = await bootstrap(c)
      const index = await proposeAndReplicate(c, 's1', 's2')
      await ackOfEntry(c, 's1', 's3', index)
      assume(
        commitIndexOf(c, 's3') === index,
        'the test needs s3 to commit the entries that it received, but s3 did not',
      )
      await proposeAndReplicate(c, 's1', 's2')
      await deliverHigherCommit(c, ['s1', 's3'], shared)
      return commitIndexOf(c, 's3') < index
    },
  },
  {
    name: 'RejectionSetsMatchIndex',
    catalogNumber: 19,
    section: '5.3',
    seenIn: 'microsoft/CCF#5325',
    symptom: 'a rejection raises matchIndex',
    optionSets: [['ConflictHint'], []],
    run: async (c) => {
      await bootstrap(c)
      const rejection = await rejectionOf(c, await requestPastLogEnd(c))
      const before = matchIndexOf(c, 's2', 's3')
      await deliver(c, rejection)
      return matchIndexOf(c, 's2', 's3') > before
    },
  },
  {
    name: 'StaleRejectionLowersNextIndex',
    catalogNumber: 20,
    section: '5.3',
    seenIn: 'microsoft/CCF#5991, etcd-io/raft#149, bakwc/PySyncObj#167, tikv/raft-rs#555',
    symptom: 'a delayed rejection lowers nextIndex to matchIndex or below',
    run: async (c) => {
      await bootstrap(c)
      // First, test a leader that pipelines requests. Deliver its first request after the later
      // ones, so that s3 rejects those, and deliver the rejections after the acknowledgment.
      const first = await requestWithEntry(c, 's1', 's3', await propose(c, 's1'))
      await propose(c, 's1', 2)
      for (const request of [...intercept(c, ({ message }) => message.dest === 's3'), first])
        await deliver(c, request)
      for (const response of intercept(c, ({ message }) => message.source === 's3').toReversed())
        await deliver(c, response)
      if (resendsMatchedEntries(c, 's1')) return true
      // A leader that does not pipeline gets no rejection above, so also test a new leader whose
      // request is rejected by a lagging follower.
      const rejection = await rejectionOf(c, await requestPastLogEnd(c))
      await replicate(c, 's2', 's3')
      await deliver(c, rejection)
      return resendsMatchedEntries(c, 's2')
    },
  },
  {
    name: 'MatchIndexDecreases',
    catalogNumber: 19,
    section: '5.3',
    seenIn: 'bakwc/PySyncObj#167, zhebrak/raftos#25',
    symptom: 'a delayed acknowledgment lowers matchIndex',
    run: async (c) => {
      await bootstrap(c)
      const old = await ackOfEntry(c, 's1', 's2', await propose(c, 's1'))
      await mustDeliver(c, old)
      await proposeAndReplicate(c, 's1', 's2')
      const before = matchIndexOf(c, 's1', 's2')
      await deliver(c, old)
      return matchIndexOf(c, 's1', 's2') < before
    },
  },
  {
    name: 'MatchIndexFromLeaderLastIndex',
    catalogNumber: 19,
    section: '5.3',
    seenIn: 'Students’ Guide to Raft',
    symptom:
      'an acknowledgment is counted for an entry that was appended after the request was sent',
    run: async (c) => {
      await bootstrap(c)
      const response = await ackOfEntry(c, 's1', 's2', await propose(c, 's1'))
      const index = await propose(c, 's1')
      await mustDeliver(c, response)
      return commitIndexOf(c, 's1') >= index
    },
  },
  {
    name: 'ResponseOfAnEarlierTermCounts',
    catalogNumber: 21,
    section: '5.3',
    seenIn: 'textbook',
    symptom: 'an acknowledgment from an earlier term raises matchIndex',
    run: async (c) => {
      await bootstrap(c)
      const old = await ackOfEntry(c, 's1', 's2', await propose(c, 's1'))
      await reelect(c)
      const before = matchIndexOf(c, 's1', 's2')
      await deliver(c, old)
      return matchIndexOf(c, 's1', 's2') > before
    },
  },
  {
    name: 'OldTermCommittedByCounting',
    catalogNumber: 17,
    section: '5.4.2',
    seenIn: 'logcabin/logcabin#44, bakwc/PySyncObj#169',
    symptom: 'a leader commits an entry from an earlier term by counting replicas (Figure 8)',
    run: async (c) => {
      const index = await reelectWithOldEntry(c)
      await mustDeliver(c, shortenRequest(c, await requestWithEntry(c, 's1', 's2', index), index))
      const response = await ackOfEntry(c, 's1', 's2', index)
      assume(
        lastIndexOf(c, 's2') === index,
        'the test needs the log of s2 to end with the old term’s entry, but it ends at another index',
      )
      await mustDeliver(c, response)
      assume(
        commitIndexOf(c, 's1') <= index,
        'the test needs s1 to count only the entries that s2 received, but s1 committed later entries too',
      )
      return commitIndexOf(c, 's1') === index
    },
  },
  {
    name: 'CommitSearchStopsAtOldTerm',
    catalogNumber: 18,
    section: '5.4.2',
    seenIn: 'zhebrak/raftos#30',
    symptom:
      'an uncommitted entry from an earlier term keeps the leader from committing later entries',
    run: async (c) => {
      const index = await reelectWithOldEntry(c)
      await proposeAndReplicate(c, 's1', 's2', 's3')
      return commitIndexOf(c, 's1') < index
    },
  },
]
