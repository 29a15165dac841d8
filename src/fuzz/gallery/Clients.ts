/** Gallery runs for bugs in read-only queries and client sessions. */
import type { AdapterEnvelope } from '../../trace/Adapter.ts'
import type { GalleryBug } from './GalleryBug.ts'
import {
  perform,
  type GalleryCluster,
  commitIndexOf,
  deliver,
  lastExecuted,
  tryInput,
  mustDeliver,
  lastIndexOf,
  isLeader,
  intercept,
  stateField,
  stateOf,
  assume,
} from './GalleryCluster.ts'
import {
  asHeartbeat,
  divergeLogs,
  elect,
  isAppendEntries,
  isSuccess,
  reelect,
  replicate,
  bootstrap,
  proposeAndReplicate,
  failOverAfterCommit,
  exchangeUntil,
} from './Steps.ts'
import { deliverHigherCommit } from './Replication.ts'

const optionSets = [['ReadIndex']] as const

/** Has leader s1 start a read round. Returns the undelivered response from s2 that confirms it. */
const readConfirmation = async (c: GalleryCluster): Promise<AdapterEnvelope> => {
  await bootstrap(c)
  await perform(c, 's1', 'BeginReadRound')
  return exchangeUntil(c, ['s1', 's2'], 'successful response', isSuccess)
}

/** Returns true if s1 serves a new read when it receives the stale response `old`. */
const servesReadOn = async (c: GalleryCluster, old: AdapterEnvelope): Promise<boolean> => {
  await perform(c, 's1', 'BeginReadRound')
  assume(
    stateField(c, 's1', 'readIndex') > 0,
    'the test needs a pending read, but s1 did not wait for a read round',
  )
  await deliver(c, old)
  return isLeader(c, 's1') && stateField(c, 's1', 'readIndex') === 0
}

/**
 * Has the followers confirm that s2 leads, without taking its entries. Returns true if s2 lists
 * a read as served before it has committed `index`.
 */
const servesReadBelow = async (c: GalleryCluster, index: number): Promise<boolean> => {
  const reads = () => c.latest.get('s2')?.reads
  const isStale = () => (reads()?.served ?? []).length > 0 && commitIndexOf(c, 's2') < index
  if (isStale()) return true
  for (const peer of ['s3', 's1']) {
    const request = await exchangeUntil(c, ['s2', peer], 'heartbeat', isAppendEntries)
    // s3 lacks the entry at `index`, so it rejects the request, which may be enough to confirm the read.
    for (const response of await deliver(c, peer === 's3' ? request : asHeartbeat(c, request))) {
      await deliver(c, response)
      if (isStale()) return true
    }
  }
  if (!c.options.includes('LeaseRead')) return false
  // The responses may have granted a lease, which does not make commitIndex current.
  for (const action of ['ServeLeaseRead', 'BeginReadRound'] as const) {
    await tryInput(c, { server: 's2', action })
    if (isStale()) return true
  }
  return false
}

export const clientBugs: readonly GalleryBug[] = [
  {
    name: 'ReadServedBeforeCommitInTerm',
    catalogNumber: 42,
    section: 'D 6.4',
    seenIn: 'etcd-io/etcd#7331, tikv/tikv#6340',
    symptom: 'a new leader uses a read index below the previous leader’s commitIndex',
    situation: 'read-on-new-leader',
    optionSets,
    run: async (c) => {
      const index = await failOverAfterCommit(c)
      intercept(c)
      const response = await tryInput(c, { server: 's2', action: 'BeginReadRound' })
      if (!('state' in response)) return false
      const at = stateOf(c, 's2').readIndex
      if (at !== undefined) return 0 < at && at < index
      assume(
        c.latest.get('s2')?.reads !== undefined,
        'the test needs readIndex or reads, but the response to a read has neither',
      )
      return servesReadBelow(c, index)
    },
    runWithoutPendingRead: async (c) => {
      const index = await failOverAfterCommit(c)
      intercept(c)
      return servesReadBelow(c, index)
    },
  },
  {
    name: 'StaleRoundResponseConfirmsRead',
    catalogNumber: 43,
    section: 'D 6.4',
    seenIn: 'etcd-io/etcd#20418',
    symptom: 'a response that was sent before a read started confirms the read',
    situation: 'stale-confirmation',
    optionSets,
    run: async (c) => {
      const old = await readConfirmation(c)
      await mustDeliver(c, old)
      return servesReadOn(c, old)
    },
  },
  {
    name: 'StaleTermResponseConfirmsRead',
    catalogNumber: 43,
    section: 'D 6.4',
    seenIn: 'hashicorp/raft#666',
    symptom: 'a response from an earlier term confirms a read',
    optionSets,
    maskedBy: ['ResponseOfAnEarlierTermCounts'],
    run: async (c) => {
      const old = await readConfirmation(c)
      await reelect(c)
      await proposeAndReplicate(c, 's1', 's3')
      return servesReadOn(c, old)
    },
  },
  {
    name: 'ReadRoundCommitsPastLastNewEntry',
    catalogNumber: 16,
    section: 'D 6.4',
    seenIn: 'scylladb/scylladb#10578',
    symptom: 'a read round makes a follower commit entries that the leader does not have',
    optionSets,
    maskedBy: ['FollowerCommitsPastLastNewEntry'],
    run: async (c) => {
      const shared = await divergeLogs(c)
      await perform(c, 's2', 'BeginReadRound')
      await deliverHigherCommit(c, ['s2', 's1'], shared)
      return commitIndexOf(c, 's1') > shared
    },
  },
  {
    name: 'RetryAtNewLeaderExecutedTwice',
    catalogNumber: 61,
    section: 'D 6.3',
    seenIn: 'textbook',
    symptom: 'a command that a client retries with a new leader is executed twice',
    optionSets: [['ClientSessions']],
    run: async (c) => {
      await bootstrap(c)
      await perform(c, 's1', 'RegisterClient')
      await replicate(c, 's1', 's2')
      const request = { c: lastIndexOf(c, 's1'), n: 1, v: 'once' }
      await perform(c, 's1', 'SessionRequest', request)
      await proposeAndReplicate(c, 's1', 's2')
      await elect(c, 's2', 's3')
      await perform(c, 's2', 'SessionRequest', request)
      await replicate(c, 's2', 's3')
      return lastExecuted(c, 's2') === request.v
    },
  },
]
