/** Gallery runs for bugs in persistence and crash recovery. */
import type { Index, ServerId } from '../../raft/Scalars.ts'
import type { AdapterEnvelope, AdapterInput } from '../../trace/Adapter.ts'
import type { GalleryBug } from './GalleryBug.ts'
import {
  perform,
  deliver,
  deliveryOf,
  type GalleryCluster,
  requireInput,
  lastExecuted,
  messageField,
  mustDeliver,
  intercept,
  lastIndexOf,
  lastTermOf,
  stateField,
  assume,
  termOf,
} from './GalleryCluster.ts'
import { startRivalElections } from './Elections.ts'
import {
  voteRequest,
  requestWithEntry,
  commitsWith,
  divergeLogs,
  elect,
  expireLeaderContact,
  isGrant,
  isSuccess,
  deliverVoteRequest,
  propose,
  replicate,
  bootstrap,
  campaign,
  delayedVoteRequest,
  obtainVote,
  proposeAndReplicate,
  sendHeartbeat,
  timeOut,
} from './Steps.ts'

/** Returns true if s2, which had voted for s1, changed only one of currentTerm and votedFor. */
const isTorn = (c: GalleryCluster): boolean =>
  (stateField(c, 's2', 'votedFor') === 's1') !== (termOf(c, 's2') === termOf(c, 's1'))

/** Returns the input that makes `s` a candidate. With PreVote, that takes a pre-vote from s3. */
const electionInput = async (c: GalleryCluster, s: ServerId): Promise<AdapterInput> => {
  if (!c.options.includes('PreVote')) return { server: s, action: 'Timeout' }
  assume(
    c.does.includes('BecomeCandidate'),
    'the test needs the implementation to take BecomeCandidate automatically, but the adapter does not list it in "does"',
  )
  await timeOut(c, s)
  return deliveryOf(c, await obtainVote(c, s, 's3'))
}

/** Aborts the run unless the server is still writing the end of its log. Returns its durableIndex. */
const assumePendingWrite = (c: GalleryCluster, s: ServerId): Index => {
  const durable = stateField(c, s, 'durableIndex')
  assume(
    durable < lastIndexOf(c, s),
    `the test needs a pending write, but ${s} made the entries durable immediately`,
  )
  return durable
}

/** Returns true if a follower with a slow disk acknowledges entries that are not yet durable. */
const acknowledgesUnwritten = async (
  c: GalleryCluster,
  request: AdapterEnvelope,
): Promise<boolean> => {
  const { dest } = request.message
  c.slow.add(dest)
  const responses = await mustDeliver(c, request)
  const durable = assumePendingWrite(c, dest)
  return responses.some(
    (envelope) => isSuccess(envelope) && messageField(envelope, 'matchIndex') > durable,
  )
}

/** Starts the cluster and returns an undelivered request that carries a new entry to s2. */
const requestWithNewEntry = async (c: GalleryCluster): Promise<AdapterEnvelope> => {
  await bootstrap(c)
  return requestWithEntry(c, 's1', 's2', await propose(c, 's1'))
}

/**
 * Has s3 campaign and s2 receive its vote request, while both are writing an entry of s1. Returns the entry's index
 * and term, and the position of the first message that they send after they have received the entry.
 */
const changeTermDuringWrites = async (c: GalleryCluster) => {
  await bootstrap(c)
  const index = await propose(c, 's1')
  for (const follower of ['s2', 's3']) {
    const request = await requestWithEntry(c, 's1', follower, index)
    c.slow.add(follower)
    await mustDeliver(c, request)
    assumePendingWrite(c, follower)
  }
  const [term, position] = [termOf(c, 's1'), c.network.history().length]
  await campaign(c, 's3', 's2')
  await obtainVote(c, 's3', 's2')
  return { index, term, position }
}

/** Returns the acknowledgments of entry `index` among the messages from `position` on. */
const acknowledgmentsSince = (c: GalleryCluster, position: number, index: Index) =>
  c.network
    .history()
    .slice(position)
    .filter((envelope) => isSuccess(envelope) && messageField(envelope, 'matchIndex') >= index)

/**
 * Has s2 deny s3, vote for s1 in the same term, and restart. Returns true if the vote is lost, as it is
 * on a server that saves its vote only along with a new term.
 */
const forgetsVoteAfterDenial = async (c: GalleryCluster): Promise<boolean> => {
  const outdated = await delayedVoteRequest(c)
  await proposeAndReplicate(c, 's1', 's2')
  await perform(c, 's1', 'Restart')
  await campaign(c, 's1', 's2')
  await deliverVoteRequest(c, outdated)
  assume(
    termOf(c, 's2') === termOf(c, 's1') && stateField(c, 's2', 'votedFor') === null,
    'the test needs s2 to adopt the term of an outdated candidate without voting, but it did not',
  )
  await obtainVote(c, 's1', 's2')
  await perform(c, 's2', 'Restart')
  return stateField(c, 's2', 'votedFor') === null
}

export const storageBugs: readonly GalleryBug[] = [
  {
    name: 'WipedServerRejoins',
    catalogNumber: 55,
    section: '5.5',
    seenIn: 'Vanlightly/raft-tlaplus',
    symptom: 'a server restarts without entries that it has acknowledged',
    run: async (c) => {
      const index = await bootstrap(c)
      await perform(c, 's2', 'Restart')
      return lastIndexOf(c, 's2') < index
    },
  },
  {
    name: 'TermForgottenAtRestart',
    catalogNumber: 8,
    section: '5.5',
    seenIn: 'textbook',
    symptom: 'a server restarts with a lower term than the one in which it voted',
    maskedBy: ['WipedServerRejoins'],
    run: async (c) => {
      await startRivalElections(c)
      await perform(c, 's2', 'Restart')
      return termOf(c, 's2') < termOf(c, 's1')
    },
  },
  {
    name: 'VoteForgottenAtRestart',
    catalogNumber: 8,
    section: '5.5',
    seenIn: 'textbook',
    symptom: 'after a restart, a server can vote for a second candidate in the same term',
    situation: 'restart-after-vote',
    maskedBy: ['TwoVotesInOneTerm', 'TermForgottenAtRestart'],
    run: async (c) => {
      await startRivalElections(c)
      await perform(c, 's2', 'Restart')
      const responses = await deliverVoteRequest(c, await voteRequest(c, 's3', 's2'))
      return responses.some(isGrant) || forgetsVoteAfterDenial(c)
    },
  },
  {
    name: 'CommandNotOnDisk',
    catalogNumber: 23,
    section: '5.5',
    seenIn: 'etcd-io/etcd#14370',
    symptom: 'a leader counts its own copy to commit an entry, then restarts without the entry',
    maskedBy: ['WipedServerRejoins'],
    run: async (c) => {
      await bootstrap(c)
      const index = await propose(c, 's1')
      assume(
        await commitsWith(c, 's2'),
        'the test needs s1 to commit an entry that s2 acknowledged, but s1 did not',
      )
      await perform(c, 's1', 'Restart')
      return lastIndexOf(c, 's1') < index
    },
  },
  {
    name: 'RestartKeepsLastAppliedWithoutState',
    catalogNumber: 46,
    section: '5.5',
    seenIn: 'dissertation errata',
    symptom: 'after a restart, the state machine is missing a command that lastApplied covers',
    run: async (c) => {
      const index = await bootstrap(c)
      await perform(c, 's2', 'Restart')
      await replicate(c, 's1', 's2')
      assume(
        stateField(c, 's2', 'lastApplied') >= index,
        'the test needs lastApplied to catch up after a restart, but s2 did not reapply its log',
      )
      return lastExecuted(c, 's2') !== lastExecuted(c, 's1')
    },
  },
  {
    name: 'TermAndVoteNotAtomicAtNewTerm',
    catalogNumber: 8,
    section: '5.5',
    seenIn: 'hashicorp/raft#661, sofastack/sofa-jraft#1241',
    symptom: 'a crash leaves a voter with currentTerm from one election and votedFor from another',
    needs: 'crash',
    maskedBy: ['VoteForgottenAtRestart'],
    run: async (c, crash) => {
      await startRivalElections(c)
      await campaign(c, 's3', 's2')
      await requireInput(c, { ...deliveryOf(c, await voteRequest(c, 's3', 's2')), crash })
      return isTorn(c)
    },
  },
  {
    name: 'TermAndVoteNotAtomicAtTimeout',
    catalogNumber: 8,
    section: '5.5',
    seenIn: 'hashicorp/raft#661, sofastack/sofa-jraft#1241',
    symptom:
      'a crash leaves a candidate with currentTerm from one election and votedFor from another',
    needs: 'crash',
    maskedBy: ['VoteForgottenAtRestart'],
    run: async (c, crash) => {
      await campaign(c, 's1', 's2')
      await obtainVote(c, 's1', 's2')
      await requireInput(c, { ...(await electionInput(c, 's2')), crash })
      return isTorn(c)
    },
  },
  {
    name: 'VotesRequestedBeforeOwnVoteOnDisk',
    catalogNumber: 8,
    section: '5.5',
    seenIn: 'textbook',
    symptom: 'a candidate that crashes after requesting votes loses its vote for itself',
    needs: 'crash',
    maskedBy: ['VoteForgottenAtRestart'],
    run: async (c, crash) => {
      const sent = await requireInput(c, { ...(await electionInput(c, 's1')), crash })
      const hasAsked = sent.some(({ message }) => message.type === 'RequestVoteRequest')
      return hasAsked && stateField(c, 's1', 'votedFor') !== 's1'
    },
  },
  {
    name: 'VoteGrantedBeforeOnDisk',
    catalogNumber: 8,
    section: '5.5',
    seenIn: 'robustmq/robustmq#2039, camunda/camunda#5356',
    symptom: 'a server that crashes right after granting a vote loses the vote',
    needs: 'crash',
    maskedBy: ['VoteForgottenAtRestart'],
    run: async (c, crash) => {
      await campaign(c, 's1', 's2')
      const request = await voteRequest(c, 's1', 's2')
      // With leases, even a new server disregards vote requests until its leader contact lapses.
      await expireLeaderContact(c, 's2')
      const sent = await requireInput(c, { ...deliveryOf(c, request), crash })
      return sent.some(isGrant) && stateField(c, 's2', 'votedFor') !== 's1'
    },
  },
  {
    name: 'AcknowledgedBeforeOnDisk',
    catalogNumber: 22,
    section: '5.5',
    seenIn: 'yugabyte/yugabyte-db#32875',
    symptom: 'a follower that crashes right after acknowledging entries loses them',
    needs: 'crash',
    maskedBy: ['WipedServerRejoins'],
    run: async (c, crash) => {
      const sent = await requireInput(c, { ...deliveryOf(c, await requestWithNewEntry(c)), crash })
      return sent.some(
        (envelope) =>
          isSuccess(envelope) && messageField(envelope, 'matchIndex') > lastIndexOf(c, 's2'),
      )
    },
  },
  {
    name: 'AcknowledgedBeforeWritten',
    catalogNumber: 22,
    section: 'D 10.2',
    seenIn: 'cloud-software-foundation/c5#263',
    symptom: 'a follower acknowledges an entry that is still being written',
    optionSets: [['AsynchronousStorage']],
    run: async (c) => acknowledgesUnwritten(c, await requestWithNewEntry(c)),
  },
  {
    name: 'DuplicateAcknowledgedBeforeWritten',
    catalogNumber: 22,
    section: 'D 10.2',
    seenIn: 'yugabyte/yugabyte-db#32875',
    symptom: 'a follower acknowledges a duplicated request whose entry is still being written',
    optionSets: [['AsynchronousStorage']],
    maskedBy: ['AcknowledgedBeforeWritten'],
    run: async (c) => {
      const request = await requestWithNewEntry(c)
      return (await acknowledgesUnwritten(c, request)) || acknowledgesUnwritten(c, request)
    },
  },
  {
    name: 'NewTermReleasesAcknowledgment',
    catalogNumber: 22,
    section: 'D 10.2',
    seenIn: 'textbook',
    symptom: 'a follower that changes its term acknowledges an entry that is still being written',
    optionSets: [['AsynchronousStorage']],
    maskedBy: ['AcknowledgedBeforeWritten'],
    run: async (c) => {
      const { index, position } = await changeTermDuringWrites(c)
      return acknowledgmentsSince(c, position, index).some(
        (envelope) => stateField(c, messageField(envelope, 'source'), 'durableIndex') < index,
      )
    },
  },
  {
    name: 'AcknowledgmentGetsNewTerm',
    catalogNumber: 22,
    section: 'D 10.2',
    seenIn: 'textbook',
    symptom:
      'a follower that changes its term during a write acknowledges the write in the new term',
    optionSets: [['AsynchronousStorage']],
    run: async (c) => {
      const { index, term, position } = await changeTermDuringWrites(c)
      const isWritten = (s: ServerId): boolean => stateField(c, s, 'durableIndex') >= index
      // s2 has lost its write if only a restart could make it forget its leader.
      for (const server of ['s2', 's3'])
        for (let k = 0; k < index && !isWritten(server); k++)
          await perform(c, server, 'CompleteWrite')
      const terms = acknowledgmentsSince(c, position, index).map((it) => messageField(it, 'term'))
      assume(
        terms.length > 0 || isWritten('s2'),
        'the test needs s2 to complete its write, but it did not',
      )
      return terms.some((each) => each > term)
    },
  },
  {
    name: 'EarlierWriteCountedForNewerEntry',
    catalogNumber: 24,
    section: 'D 10.2',
    seenIn: 'etcd',
    symptom: 'a follower treats an entry as durable because the entry that it replaced was durable',
    optionSets: [['AsynchronousStorage']],
    maskedBy: ['AcknowledgedBeforeWritten'],
    run: async (c) => {
      const shared = await divergeLogs(c)
      return acknowledgesUnwritten(c, await requestWithEntry(c, 's2', 's1', shared + 1))
    },
  },
  {
    name: 'ReplacedWriteCompletesLate',
    catalogNumber: 24,
    section: 'D 10.2',
    seenIn: 'etcd',
    symptom: 'a follower treats an entry as durable once the entry that it replaced is written',
    optionSets: [['AsynchronousStorage']],
    maskedBy: ['WipedServerRejoins', 'AcknowledgedBeforeWritten'],
    run: async (c) => {
      await bootstrap(c)
      c.slow.add('s1')
      const index = await propose(c, 's1')
      await elect(c, 's2', 's3')
      if (lastIndexOf(c, 's2') < index) await propose(c, 's2')
      const request = await requestWithEntry(c, 's2', 's1', index)
      assumePendingWrite(c, 's1')
      await mustDeliver(c, request)
      assumePendingWrite(c, 's1')
      const responses = [...(await perform(c, 's1', 'CompleteWrite'))]
      // A follower may acknowledge a completed write only in its response to the next request.
      await sendHeartbeat(c, 's2', 's1')
      for (const next of intercept(c, ({ message }) => message.dest === 's1'))
        responses.push(...(await deliver(c, next)))
      const isClaimed =
        stateField(c, 's1', 'durableIndex') >= index ||
        responses.some((each) => isSuccess(each) && (each.message.matchIndex ?? 0) >= index)
      // A server may cancel the first write or complete both at once, so only a restart can refute the claim.
      await perform(c, 's1', 'Restart')
      return isClaimed && lastTermOf(c, 's1') < termOf(c, 's2')
    },
  },
  {
    name: 'OwnCopyCountedBeforeWritten',
    catalogNumber: 23,
    section: 'D 10.2',
    seenIn: 'etcd-io/etcd#14370',
    symptom: 'a leader counts its own copy of an entry that is still being written',
    optionSets: [['AsynchronousStorage']],
    run: async (c) => {
      await bootstrap(c)
      c.slow.add('s1')
      const index = await propose(c, 's1')
      return (await commitsWith(c, 's2')) && stateField(c, 's1', 'durableIndex') < index
    },
  },
]
