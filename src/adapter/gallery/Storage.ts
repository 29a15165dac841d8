/** Known bugs of what is on disk, and when. */
import type { Envelope } from '../../trace/Adapter.ts'
import type { Bug } from './Bug.ts'
import {
  act,
  arrival,
  type GalleryCluster,
  demand,
  executed,
  field,
  handle,
  last,
  shown,
  sure,
  term,
} from './Cluster.ts'
import { rivals } from './Elections.ts'
import {
  ballot,
  carrying,
  commitsWith,
  diverged,
  isGrant,
  isSuccess,
  poll,
  propose,
  replicate,
  settled,
  stand,
} from './Moves.ts'

/** Whether s2, which had voted for s1, has half of a later term and vote. */
const isTorn = (c: GalleryCluster): boolean =>
  (shown(c, 's2', 'votedFor') === 's1') !== (term(c, 's2') === term(c, 's1'))

/** Whether a server whose disk is slow acknowledges the last entry of a request all the same. */
const acknowledgesUnwritten = async (c: GalleryCluster, request: Envelope): Promise<boolean> => {
  const { dest } = request.message
  c.slow.add(dest)
  const answers = await handle(c, request)
  const durable = shown(c, dest, 'durableIndex')
  sure(durable < last(c, dest), `${dest} writes at once`)
  return answers.some((one) => isSuccess(one) && field(one, 'matchIndex') > durable)
}

/** The request that brings a new entry to s2. */
const news = async (c: GalleryCluster): Promise<Envelope> => {
  await settled(c)
  return carrying(c, 's1', 's2', await propose(c, 's1'))
}

export const storageBugs: readonly Bug[] = [
  {
    name: 'WipedServerRejoins',
    section: '5.5',
    seenIn: 'Vanlightly’s Raft specifications',
    symptom: 'a server comes back without the entries that it has acknowledged',
    shows: async (c) => {
      const index = await settled(c)
      await act(c, 's2', 'Restart')
      return last(c, 's2') < index
    },
  },
  {
    name: 'TermForgottenAtRestart',
    section: '5.5',
    seenIn: 'PySyncObj 0.3.12',
    symptom: 'a server restarts in a term before that of its vote',
    hiddenBy: ['WipedServerRejoins'],
    shows: async (c) => {
      await rivals(c)
      await act(c, 's2', 'Restart')
      return term(c, 's2') < term(c, 's1')
    },
  },
  {
    name: 'VoteForgottenAtRestart',
    section: '5.5',
    seenIn: 'PySyncObj 0.3.12',
    symptom: 'a server votes for a second candidate of one term after a restart',
    hiddenBy: ['TwoVotesInOneTerm', 'TermForgottenAtRestart'],
    shows: async (c) => {
      await rivals(c)
      await act(c, 's2', 'Restart')
      return (await poll(c, await ballot(c, 's3', 's2'))).some(isGrant)
    },
  },
  {
    name: 'CommandNotOnDisk',
    section: '5.5',
    seenIn: 'etcd 14370',
    symptom: 'a leader restarts without an entry that it committed by its own copy',
    hiddenBy: ['WipedServerRejoins'],
    shows: async (c) => {
      await settled(c)
      const index = await propose(c, 's1')
      sure(await commitsWith(c, 's2'), 's1 does not commit with s2')
      await act(c, 's1', 'Restart')
      return last(c, 's1') < index
    },
  },
  {
    name: 'AppliedSurvivesTheStateMachine',
    section: '5.5',
    seenIn: 'the errata of Ongaro’s dissertation',
    symptom: 'after a restart the state machine lacks a command that counts as applied',
    shows: async (c) => {
      const index = await settled(c)
      await act(c, 's2', 'Restart')
      await replicate(c, 's1', 's2')
      sure(shown(c, 's2', 'lastApplied') >= index, 's2 does not apply its log again')
      return executed(c, 's2') !== executed(c, 's1')
    },
  },
  {
    name: 'TermAndVoteApartAtANewTerm',
    section: '5.5',
    seenIn: 'hashicorp/raft 661, sofa-jraft 1241',
    symptom: 'a voter that crashes has the term of one election and the vote of another',
    needs: 'crash',
    hiddenBy: ['VoteForgottenAtRestart'],
    shows: async (c, crash) => {
      await rivals(c)
      await stand(c, 's3', 's2')
      await demand(c, { ...arrival(c, await ballot(c, 's3', 's2')), crash })
      return isTorn(c)
    },
  },
  {
    name: 'TermAndVoteApartAtTimeout',
    section: '5.5',
    seenIn: 'hashicorp/raft 661, sofa-jraft 1241',
    symptom: 'a candidate that crashes has the term of one election and the vote of another',
    needs: 'crash',
    unless: 'PreVote',
    hiddenBy: ['VoteForgottenAtRestart'],
    shows: async (c, crash) => {
      await rivals(c)
      await demand(c, { server: 's2', action: 'Timeout', crash })
      return isTorn(c)
    },
  },
  {
    name: 'VotesRequestedBeforeTheOwnIsOnDisk',
    section: '5.5',
    seenIn: 'sofa-jraft electSelf',
    symptom: 'a candidate has asked for votes, and restarts without its own',
    needs: 'crash',
    unless: 'PreVote',
    hiddenBy: ['VoteForgottenAtRestart'],
    shows: async (c, crash) => {
      const sent = await demand(c, { server: 's1', action: 'Timeout', crash })
      return sent.length > 0 && shown(c, 's1', 'votedFor') !== 's1'
    },
  },
  {
    name: 'VoteOnDiskAfterTheAnswer',
    section: '5.5',
    seenIn: 'robustmq 2039, camunda 5356',
    symptom: 'a server that crashes right behind its answer has lost its vote',
    needs: 'crash',
    hiddenBy: ['VoteForgottenAtRestart'],
    shows: async (c, crash) => {
      await stand(c, 's1', 's2')
      const sent = await demand(c, { ...arrival(c, await ballot(c, 's1', 's2')), crash })
      return sent.some(isGrant) && shown(c, 's2', 'votedFor') !== 's1'
    },
  },
  {
    name: 'AcknowledgedBeforeOnDisk',
    section: '5.5',
    seenIn: 'yugabyte 32875',
    symptom: 'a follower that crashes right behind its answer has lost the entries',
    needs: 'crash',
    hiddenBy: ['WipedServerRejoins'],
    shows: async (c, crash) => {
      const sent = await demand(c, { ...arrival(c, await news(c)), crash })
      return sent.some((one) => isSuccess(one) && field(one, 'matchIndex') > last(c, 's2'))
    },
  },
  {
    name: 'AcknowledgedBeforeWritten',
    section: 'D 10.2',
    seenIn: 'c5 263',
    symptom: 'a follower acknowledges an entry whose write is under way',
    under: [['AsynchronousStorage']],
    shows: async (c) => acknowledgesUnwritten(c, await news(c)),
  },
  {
    name: 'RepetitionAcknowledgedBeforeWritten',
    section: 'D 10.2',
    seenIn: 'yugabyte 32875',
    symptom: 'a request that comes again is acknowledged while its entry is being written',
    under: [['AsynchronousStorage']],
    hiddenBy: ['AcknowledgedBeforeWritten'],
    shows: async (c) => {
      const request = await news(c)
      return (await acknowledgesUnwritten(c, request)) || acknowledgesUnwritten(c, request)
    },
  },
  {
    name: 'EarlierWriteCountedForNewerEntry',
    section: 'D 10.2',
    seenIn: 'etcd',
    symptom: 'an entry counts as written because the one that it replaces was',
    under: [['AsynchronousStorage']],
    hiddenBy: ['AcknowledgedBeforeWritten'],
    shows: async (c) => {
      const shared = await diverged(c)
      return acknowledgesUnwritten(c, await carrying(c, 's2', 's1', shared + 1))
    },
  },
  {
    name: 'OwnCopyCountedBeforeWritten',
    section: 'D 10.2',
    seenIn: 'etcd 14370',
    symptom: 'a leader counts its own copy of an entry while it is being written',
    under: [['AsynchronousStorage']],
    shows: async (c) => {
      await settled(c)
      c.slow.add('s1')
      const index = await propose(c, 's1')
      return (await commitsWith(c, 's2')) && shown(c, 's1', 'durableIndex') < index
    },
  },
]
