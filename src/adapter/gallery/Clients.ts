/** Known bugs of reads and sessions. */
import type { Envelope } from '../../trace/Adapter.ts'
import type { Bug } from './Bug.ts'
import {
  act,
  type GalleryCluster,
  committed,
  deliver,
  executed,
  give,
  handle,
  last,
  leads,
  shown,
  sure,
} from './Cluster.ts'
import { handedOver } from './Elections.ts'
import {
  diverged,
  elect,
  isSuccess,
  reelected,
  replicate,
  settled,
  spread,
  succeeded,
  until,
} from './Moves.ts'
import { toldOfMore } from './Replication.ts'

const under = [['ReadIndex']] as const

/** s1 begins a round of reads. Gives the answer of s2, which would confirm it. */
const confirmation = async (c: GalleryCluster): Promise<Envelope> => {
  await settled(c)
  await act(c, 's1', 'BeginReadRound')
  return until(c, ['s1', 's2'], 'answer', isSuccess)
}

/** Whether s1 serves a new read for an old answer. */
const servesBy = async (c: GalleryCluster, old: Envelope): Promise<boolean> => {
  await act(c, 's1', 'BeginReadRound')
  sure(shown(c, 's1', 'readIndex') > 0, 'the read does not wait for a round')
  await deliver(c, old)
  return leads(c, 's1') && shown(c, 's1', 'readIndex') === 0
}

export const clientBugs: readonly Bug[] = [
  {
    name: 'ReadsBeforeItsTermIsCommitted',
    section: 'D 6.4',
    seenIn: 'etcd 7331',
    symptom: 'a new leader reads at an index before what its predecessor has committed',
    under,
    shows: async (c) => {
      const index = await succeeded(c)
      await give(c, { server: 's2', action: 'BeginReadRound' })
      const at = shown(c, 's2', 'readIndex')
      return 0 < at && at < index
    },
  },
  {
    name: 'AnswerToAnEarlierRoundConfirms',
    section: 'D 6.4',
    seenIn: 'etcd 20418',
    symptom: 'a read is served for an answer that was sent before it began',
    under,
    shows: async (c) => {
      const old = await confirmation(c)
      await handle(c, old)
      return servesBy(c, old)
    },
  },
  {
    name: 'AnswerOfAnEarlierTermConfirms',
    section: 'D 6.4',
    seenIn: 'hashicorp/raft 666',
    symptom: 'a read is served for an answer of an earlier term',
    under,
    hiddenBy: ['ResponseOfAnEarlierTermCounts'],
    shows: async (c) => {
      const old = await confirmation(c)
      await reelected(c)
      await spread(c, 's1', 's3')
      return servesBy(c, old)
    },
  },
  {
    name: 'CommitsByReadRound',
    section: 'D 6.4',
    seenIn: 'scylladb 10578',
    symptom: 'a round of reads makes a follower commit entries of its own',
    under,
    hiddenBy: ['CommitsWhatItHolds'],
    shows: async (c) => {
      const shared = await diverged(c)
      await act(c, 's2', 'BeginReadRound')
      await toldOfMore(c, ['s2', 's1'], shared)
      return committed(c, 's1') > shared
    },
  },
  {
    name: 'LeaseNotEndedAtTransfer',
    section: 'D 6.4',
    seenIn: 'raft-rs 234',
    symptom: 'a leader keeps its lease when it tells another to take over',
    under: [['CheckQuorum', 'LeadershipTransfer', 'ReadIndex', 'LeaseRead']],
    shows: async (c) => {
      await handle(c, await confirmation(c))
      sure(shown(c, 's1', 'leaseWindow') === 'Open', 's1 gets no lease')
      await handedOver(c)
      return shown(c, 's1', 'leaseWindow') === 'Open'
    },
  },
  {
    name: 'NewLeaderExecutesAgain',
    section: 'D 6.3',
    seenIn: 'textbook',
    symptom: 'a request that is sent again to a new leader is executed twice',
    under: [['ClientSessions']],
    shows: async (c) => {
      await settled(c)
      await act(c, 's1', 'RegisterClient')
      await replicate(c, 's1', 's2')
      const request = { c: last(c, 's1'), n: 1, v: 'once' }
      await act(c, 's1', 'SessionRequest', request)
      await spread(c, 's1', 's2')
      await elect(c, 's2', 's3')
      await act(c, 's2', 'SessionRequest', request)
      await replicate(c, 's2', 's3')
      return executed(c, 's2') === request.v
    },
  },
]
