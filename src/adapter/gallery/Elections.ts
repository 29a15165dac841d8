/** Known bugs of terms, votes and the handing over of leadership. */
import type { Envelope } from '../../trace/Adapter.ts'
import type { Bug } from './Bug.ts'
import {
  act,
  arrival,
  type GalleryCluster,
  deliver,
  demand,
  field,
  give,
  giveUp,
  handle,
  isOf,
  last,
  lastTerm,
  leads,
  shown,
  sure,
  term,
  withhold,
} from './Cluster.ts'
import {
  appends,
  ballot,
  beat,
  carrying,
  challenged,
  command,
  elect,
  isGrant,
  isRequest,
  isSuccess,
  lapse,
  poll,
  previous,
  propose,
  sentBy,
  settled,
  shortened,
  spread,
  stand,
  timeOut,
  until,
  vote,
} from './Moves.ts'

/** s1 and s3 are candidates of one term, and s2 has voted for s1. Gives that vote. */
export const rivals = async (c: GalleryCluster): Promise<Envelope> => {
  await stand(c, 's1', 's2')
  await stand(c, 's3', 's2')
  sure(term(c, 's1') === term(c, 's3'), 's1 and s3 do not stand in the same term')
  return vote(c, 's1', 's2')
}

/** s1 hands over to s2. Gives its word to take over. */
export const handedOver = async (c: GalleryCluster): Promise<Envelope> => {
  await act(c, 's1', 'TransferLeadership', { j: 's2' })
  if (!c.does.includes('TimeoutNow')) await act(c, 's1', 'TimeoutNow')
  return until(c, ['s1', 's2'], 'TimeoutNowRequest', (one) => isOf('TimeoutNowRequest', one))
}

/** s2 is elected by s3. Gives a request to s3 that s1 sent before. */
const deposed = async (c: GalleryCluster): Promise<Envelope> => {
  await settled(c)
  const request = await carrying(c, 's1', 's3', await propose(c, 's1'))
  await elect(c, 's2', 's3')
  return request
}

/** s1 begins to hand over to s2, which lacks an entry. */
const handingOver = async (c: GalleryCluster): Promise<void> => {
  await settled(c)
  await spread(c, 's1', 's3')
  await act(c, 's1', 'TransferLeadership', { j: 's2' })
}

export const electionBugs: readonly Bug[] = [
  {
    name: 'TermGoesBack',
    section: '5.1',
    seenIn: 'NuRaft 407',
    symptom: 'a late message lowers currentTerm',
    shows: async (c) => {
      await deliver(c, await deposed(c))
      return term(c, 's3') < term(c, 's2')
    },
  },
  {
    name: 'TermOfResponsesIgnored',
    section: '5.1',
    seenIn: 'hashicorp/raft 666',
    symptom: 'a leader leads on after an answer of a later term',
    shows: async (c) => {
      const answers = await deliver(c, await deposed(c))
      const later = answers.find((one) => field(one, 'term') > term(c, 's1'))
      const taken = await give(
        c,
        arrival(c, later ?? giveUp('s3 does not tell an old leader its term')),
      )
      sure(!('lost' in taken), 'the answer is lost')
      return leads(c, 's1')
    },
  },
  {
    name: 'TermTakenInTheMiddleOfAStep',
    section: '5.1',
    seenIn: 'hashicorp/raft 695',
    symptom:
      'a leader that gets a heartbeat while it takes a command writes it with the term of its successor',
    needs: 'meanwhile',
    shows: async (c) => {
      const shared = await settled(c)
      await elect(c, 's2', 's3')
      withhold(c)
      await beat(c, 's2', 's1')
      const request = sentBy(c, 's2', 'AppendEntriesRequest', 's1')
      await demand(c, { ...command(c, 's1'), meanwhile: shortened(c, request, previous(request)) })
      return last(c, 's1') > shared && lastTerm(c, 's1') === term(c, 's2')
    },
  },
  {
    name: 'TwoVotesInOneTerm',
    section: '5.2',
    seenIn: 'camunda 5356',
    symptom: 'a server votes for two candidates of one term',
    shows: async (c) => {
      await rivals(c)
      return (await poll(c, await ballot(c, 's3', 's2'))).some(isGrant)
    },
  },
  {
    name: 'VoteOfAnEarlierTermCounts',
    section: '5.2',
    seenIn: 'xraft 33, little-raft 44',
    symptom: 'a candidate wins by a vote of its election before',
    shows: async (c) => {
      await stand(c, 's1', 's3')
      const old = await vote(c, 's1', 's2')
      await stand(c, 's1', 's3')
      sure(term(c, 's1') > term(c, 's2'), 's1 begins no second election')
      await deliver(c, old)
      return leads(c, 's1')
    },
  },
  {
    name: 'VotesCountedByReply',
    section: '5.2',
    seenIn: 'xraft 27, akka-raft 45',
    symptom: 'a vote that arrives twice counts twice',
    servers: 5,
    shows: async (c) => {
      await stand(c, 's1', 's2', 's3')
      const only = await vote(c, 's1', 's2')
      await handle(c, only)
      sure(!leads(c, 's1'), 's1 leads by two votes of five')
      await deliver(c, only)
      return leads(c, 's1')
    },
  },
  {
    name: 'VoteErasedOnSteppingDown',
    section: '5.2',
    seenIn: 'redpanda 19, akka-raft 56',
    symptom: 'a candidate that hears from the leader of its term forgets its vote',
    shows: async (c) => {
      await handle(c, await rivals(c))
      await handle(c, await until(c, ['s1', 's3'], 'AppendEntriesRequest', isRequest))
      return shown(c, 's3', 'votedFor') === null
    },
  },
  {
    name: 'VoteWithoutLogCheck',
    section: '5.4.1',
    seenIn: 'akka-raft 30',
    symptom: 'a candidate that lacks a committed entry gets a vote',
    shows: async (c) => {
      const request = await challenged(c)
      await spread(c, 's1', 's2')
      return (await poll(c, request)).some(isGrant)
    },
  },
  {
    name: 'VoteByAnOldEndOfTheLog',
    section: '5.4.1',
    seenIn: 'RavenDB 9325',
    symptom: 'a server acknowledges an entry while it votes for a candidate that lacks it',
    needs: 'meanwhile',
    hiddenBy: ['VoteWithoutLogCheck'],
    shows: async (c) => {
      const request = await challenged(c)
      const meanwhile = await carrying(c, 's1', 's2', await propose(c, 's1'))
      await lapse(c, 's2')
      const answers = await demand(c, { ...arrival(c, request), meanwhile })
      return answers.some(isGrant) && answers.some(isSuccess)
    },
  },
  {
    name: 'PreVoteRecorded',
    section: 'D 9.6',
    seenIn: 'ra 608',
    symptom: 'a pre-vote sets votedFor',
    under: [['PreVote']],
    shows: async (c) => {
      await timeOut(c, 's1')
      await vote(c, 's1', 's2')
      return shown(c, 's2', 'votedFor') === 's1'
    },
  },
  {
    name: 'CampaignersRefuseOneAnother',
    section: 'D 9.6',
    seenIn: 'ra 439',
    symptom: 'two pre-candidates with equal logs refuse each other',
    under: [['PreVote']],
    shows: async (c) => {
      await timeOut(c, 's1')
      await timeOut(c, 's2')
      const [there, back] = [await ballot(c, 's1', 's2'), await ballot(c, 's2', 's1')]
      return ![...(await handle(c, there)), ...(await handle(c, back))].some(isGrant)
    },
  },
  {
    name: 'PreVoteOfAnEarlierTermIgnored',
    section: 'D 9.6',
    seenIn: 'ra 439',
    symptom: 'a pre-candidate that is terms behind is not told so',
    under: [['PreVote']],
    shows: async (c) => {
      await stand(c, 's1', 's2')
      await stand(c, 's1', 's2')
      await timeOut(c, 's3')
      const taken = await give(c, arrival(c, await ballot(c, 's3', 's1')))
      sure(!('lost' in taken), 'the request is lost')
      return !('sent' in taken) || taken.sent.length === 0
    },
  },
  {
    name: 'RemovedServerDisrupts',
    section: 'D 4.2',
    seenIn: 'section 6 of the paper',
    symptom: 'a server that hears from its leader takes the term of a candidate',
    under: [['CheckQuorum']],
    shows: async (c) => {
      const request = await challenged(c)
      await spread(c, 's1', 's2')
      await deliver(c, request)
      return term(c, 's2') > term(c, 's1')
    },
  },
  {
    name: 'AbortedTransferGoesOn',
    section: 'D 3.10',
    seenIn: 'hashicorp/raft 696',
    symptom: 'a leader takes no command after a transfer has failed',
    under: [['LeadershipTransfer']],
    shows: async (c) => {
      await handingOver(c)
      await act(c, 's1', 'AbortTransfer')
      return leads(c, 's1') && !(await appends(c, command(c, 's1')))
    },
  },
  {
    name: 'CommandsDuringATransfer',
    section: 'D 3.10',
    seenIn: 'hashicorp/raft 487, redpanda 2606',
    symptom: 'a leader takes commands while its successor is to catch up',
    under: [['LeadershipTransfer']],
    shows: async (c) => {
      await handingOver(c)
      sure(shown(c, 's1', 'transferTarget') === 's2', 's1 does not wait for s2 to catch up')
      return appends(c, command(c, 's1'))
    },
  },
  {
    name: 'LateTimeoutNowObeyed',
    section: 'D 3.10',
    seenIn: 'raft-rs 234',
    symptom: 'a server begins an election at the word of a leader of an earlier term',
    under: [['LeadershipTransfer']],
    shows: async (c) => {
      await settled(c)
      const word = await handedOver(c)
      await elect(c, 's3', 's2')
      await deliver(c, word)
      return term(c, 's2') > term(c, 's3')
    },
  },
  {
    name: 'TransferAsksForPreVotes',
    section: 'D 3.10',
    seenIn: 'canonical/raft 203',
    symptom: 'a server that is told to take over asks for pre-votes',
    under: [['LeadershipTransfer', 'PreVote']],
    shows: async (c) => {
      await settled(c)
      await handle(c, await handedOver(c))
      return shown(c, 's2', 'role') === 'PreCandidate'
    },
  },
]
