/**
 * Gallery runs for bugs in lease reads (dissertation §6.4.1). Each run sees leader s1 serve a read under
 * its lease, tries to elect s2 without telling s1, and then reads at s1 again. The symptom is a stale
 * read, so the state need not show the lease.
 */
import type { ServerId } from '../../raft/Scalars.ts'
import type { AdapterEnvelope } from '../../trace/Adapter.ts'
import { hasNoEffect } from '../Transcript.ts'
import { timeoutNowRequest } from './Elections.ts'
import type { GalleryBug } from './GalleryBug.ts'
import {
  assume,
  commitIndexOf,
  deliver,
  type GalleryCluster,
  intercept,
  isLeader,
  lastIndexOf,
  mustDeliver,
  perform,
  stateOf,
  termOf,
  tryInput,
} from './GalleryCluster.ts'
import {
  bootstrap,
  campaign,
  elect,
  exchangeUntil,
  expireLeaderContact,
  isAppendEntries,
  obtainVote,
  propose,
  proposeAndReplicate,
  sendHeartbeat,
  voteRequest,
} from './Steps.ts'

const deliverAll = async (c: GalleryCluster, messages: readonly AdapterEnvelope[]) => {
  for (const message of messages) await deliver(c, message)
}

/** Requests a read from s1. Returns true if s1 serves it in the same step, which takes a lease. */
const servesLeaseRead = async (
  c: GalleryCluster,
  action: 'ServeLeaseRead' | 'BeginReadRound' = 'ServeLeaseRead',
): Promise<boolean> => {
  if (!isLeader(c, 's1')) return false
  const before = c.latest.get('s1')
  const response = await tryInput(c, { server: 's1', action })
  if (!('state' in response)) return false
  const { begun = [], served = [] } = response.reads ?? {}
  if (begun.length > 0) return begun.some((id) => served.includes(id))
  if (!hasNoEffect(before, response)) return false
  // A queued read leaves the state unchanged too, so the state itself must show a confirmed lease.
  assume(
    response.state.leaseWindow === 'Open' && response.state.readIndex === 0,
    'the test needs to tell a served read from a queued one, but the adapter does not list the read in "reads"',
  )
  return true
}

/**
 * Like `servesLeaseRead`, but for a leader whose lease must have ended. The specification then enables only
 * BeginReadRound, so that input comes first, and a run in which it is served can be shrunk. A leader that
 * reports leaseWindow does not get it, because a new round would replace the lease under test.
 */
const usesEndedLease = async (c: GalleryCluster): Promise<boolean> => {
  const hidesLease = stateOf(c, 's1').leaseWindow === undefined
  return (hidesLease && (await servesLeaseRead(c, 'BeginReadRound'))) || servesLeaseRead(c)
}

type ReadProbe = (c: GalleryCluster) => Promise<boolean>

const assumeStillLeader = (c: GalleryCluster): void =>
  assume(
    isLeader(c, 's1'),
    'the test needs s1 to remain leader without a lease, but s1 stepped down',
  )

/** Has s1 send heartbeats. Only `peers` receive its requests. Returns their undelivered responses. */
const heartbeatResponses = async (c: GalleryCluster, ...peers: ServerId[]) => {
  assumeStillLeader(c)
  // The timer fires once for all peers, because a lease may need a quorum within one round of heartbeats.
  if (c.does.includes('AppendEntries')) await tryInput(c, { server: 's1', action: 'AppendEntries' })
  else for (const peer of peers) await sendHeartbeat(c, 's1', peer)
  const requests = intercept(c).filter(
    ({ message }) => message.source === 's1' && peers.includes(message.dest),
  )
  await deliverAll(c, requests)
  const responses = intercept(c)
  for (const peer of peers)
    assume(
      responses.some(({ message }) => message.source === peer),
      `the test needs ${peer} to respond to a heartbeat from s1, but it sent no response`,
    )
  return responses
}

/** Like `heartbeatResponses`, but begins a read first, since some leases are renewed only by reads. */
const requestLease = async (c: GalleryCluster, ...peers: ServerId[]) => {
  await tryInput(c, { server: 's1', action: 'BeginReadRound' })
  return heartbeatResponses(c, ...peers)
}

const renewLease = async (c: GalleryCluster, ...peers: ServerId[]): Promise<void> => {
  assumeStillLeader(c)
  await deliverAll(c, await requestLease(c, ...peers))
}

const renewWithoutRead = async (c: GalleryCluster, peer: ServerId): Promise<void> => {
  // A leader that declines heartbeats while it is idle needs an entry to send.
  if (c.mayDecline?.includes('AppendEntries')) await propose(c, 's1')
  await deliverAll(c, await heartbeatResponses(c, peer))
}

/** Has `peers` grant s1 a lease. Aborts the run unless s1 uses it, or a Raft without leases would pass. */
const acquireLease = async (c: GalleryCluster, ...peers: ServerId[]): Promise<void> => {
  await renewLease(c, ...peers)
  assume(
    await servesLeaseRead(c),
    'the test needs a read that is served under a lease, but s1 did not serve one in the step that began it',
  )
}

/** Has a timer of s1 expire. Returns false if the adapter cannot do so on request. */
const firesTimer = async (c: GalleryCluster, action: 'LeaseLapsed' | 'AbortTransfer') =>
  !c.does.includes(action) && 'state' in (await tryInput(c, { server: 's1', action }))

const cannotRequest = (actions: string): string =>
  `the test needs to request ${actions}, which the adapter declines or lists in "does"`

const expireLease = async (c: GalleryCluster): Promise<void> =>
  assume(await firesTimer(c, 'LeaseLapsed'), cannotRequest('LeaseLapsed'))

/** Has the new leader s2 commit a command with `peers`, so that any new read at s1 is stale. */
const commitWithoutOldLeader = async (c: GalleryCluster, ...peers: ServerId[]): Promise<void> => {
  const index = await proposeAndReplicate(c, 's2', ...peers)
  assume(
    commitIndexOf(c, 's2') >= index,
    'the test needs s2 to commit a command as the new leader, but s2 did not',
  )
}

/** Lets the lease of s1 expire, and then has `voters` elect s2 and commit a command. */
const failOverAfterExpiry = async (c: GalleryCluster, ...voters: ServerId[]): Promise<void> => {
  await expireLease(c)
  await elect(c, 's2', ...voters)
  await commitWithoutOldLeader(c, ...voters)
}

/**
 * Delivers a vote request from s2 to s3, whose contact with s1 has not lapsed. If that elects s2, has it
 * commit a command with s3 and `others`, and returns true.
 */
const failsOverDuringLease = async (
  c: GalleryCluster,
  request: AdapterEnvelope,
  ...others: ServerId[]
): Promise<boolean> => {
  assume(
    lastIndexOf(c, 's2') >= lastIndexOf(c, 's3'),
    'the test needs the log of s2 to stay up to date, but s1 appended an entry for a read',
  )
  await deliverAll(c, await deliver(c, request))
  if (!isLeader(c, 's2')) return false
  await commitWithoutOldLeader(c, 's3', ...others)
  return true
}

/**
 * Returns true if s1 uses a lease after it has sent TimeoutNow. The request can arrive at any time, so it
 * is not enough to suspend the lease until the transfer is aborted, or for the length of another lease.
 */
const usesLeaseAfterTransfer = async (
  c: GalleryCluster,
  usesLease: ReadProbe,
): Promise<boolean> => {
  const regainsLease = async (): Promise<boolean> => {
    if (isLeader(c, 's1')) await renewLease(c, 's3')
    return usesLease(c)
  }
  if (await regainsLease()) return true
  const skipped: string[] = []
  for (const action of ['AbortTransfer', 'LeaseLapsed'] as const) {
    const { transferTarget, leaseWindow } = stateOf(c, 's1')
    const isOver = action === 'AbortTransfer' ? transferTarget === null : leaseWindow === 'GivenUp'
    if (isOver || !isLeader(c, 's1')) continue
    if (!(await firesTimer(c, action))) skipped.push(action)
    else if (await regainsLease()) return true
  }
  assume(skipped.length === 0, cannotRequest(skipped.join(' and ')))
  return false
}

/**
 * Builds a test that runs its scenario twice. The first run also requests reads that the leader may be unable
 * to serve. The second omits them, because they could block the read that tests the lease.
 */
const bothRuns = (
  run: (c: GalleryCluster, usesLease: ReadProbe, mayLeavePending: boolean) => Promise<boolean>,
): Pick<GalleryBug, 'run' | 'runWithoutPendingRead'> => ({
  run: (c) => run(c, usesEndedLease, true),
  runWithoutPendingRead: (c) => run(c, servesLeaseRead, false),
})

const anyLease = {
  catalogNumber: 44,
  section: 'D 6.4',
  seenIn: 'textbook',
  optionSets: [['CheckQuorum', 'ReadIndex', 'LeaseRead']],
} as const

export const leaseBugs: readonly GalleryBug[] = [
  {
    name: 'LeaseNotEndedAtTransfer',
    ...anyLease,
    seenIn: 'tikv/raft-rs#234',
    symptom: 'a leader keeps or renews its lease after sending TimeoutNow',
    optionSets: [['CheckQuorum', 'LeadershipTransfer', 'ReadIndex', 'LeaseRead']],
    ...bothRuns(async (c, usesLease) => {
      await bootstrap(c)
      await acquireLease(c, 's2', 's3')
      const timeoutNow = await timeoutNowRequest(c)
      if (stateOf(c, 's1').leaseWindow === 'Open') return true
      if (!(await usesLeaseAfterTransfer(c, usesLease))) return false
      await mustDeliver(c, timeoutNow)
      if (stateOf(c, 's2').role === 'PreCandidate')
        await deliverAll(c, await deliver(c, await voteRequest(c, 's2', 's3')))
      return (await failsOverDuringLease(c, await voteRequest(c, 's2', 's3'))) && usesLease(c)
    }),
  },
  {
    name: 'ReadServedAfterLeaseExpires',
    ...anyLease,
    symptom: 'a leader serves a stale read after its lease has expired',
    ...bothRuns(async (c, usesLease) => {
      await bootstrap(c)
      await acquireLease(c, 's2', 's3')
      await failOverAfterExpiry(c, 's3')
      return usesLease(c)
    }),
  },
  {
    name: 'LateResponseRenewsLease',
    ...anyLease,
    symptom: 'a leader renews its lease although no follower has responded to a recent request',
    maskedBy: ['ReadServedAfterLeaseExpires'],
    ...bothRuns(async (c, usesLease, mayLeavePending) => {
      await bootstrap(c)
      await acquireLease(c, 's2', 's3')
      // A leader may begin a read round only if it has no lease, or renew its lease only with a commit.
      await expireLease(c)
      assumeStillLeader(c)
      await propose(c, 's1')
      const late = await requestLease(c, 's2', 's3')
      const lateFrom = (peer: ServerId) => late.filter(({ message }) => message.source === peer)
      await failOverAfterExpiry(c, 's3')
      await deliverAll(c, lateFrom('s2'))
      if (mayLeavePending && (await usesLease(c))) return true
      if (!isLeader(c, 's1')) return false
      // s1 must not take the old responses for responses to this heartbeat.
      await sendHeartbeat(c, 's1', 's3')
      await deliverAll(c, lateFrom('s3'))
      return usesLease(c)
    }),
  },
  {
    name: 'LeaseWithoutQuorum',
    ...anyLease,
    symptom: 'a leader that reaches only a minority renews its lease',
    servers: 5,
    maskedBy: ['ReadServedAfterLeaseExpires'],
    ...bothRuns(async (c, usesLease, mayLeavePending) => {
      await bootstrap(c)
      await acquireLease(c, 's2', 's3', 's4', 's5')
      await failOverAfterExpiry(c, 's3', 's4')
      // The second round catches a leader that counts responses instead of servers.
      for (let round = 1; round <= 2; round++)
        await (mayLeavePending ? renewLease(c, 's5') : renewWithoutRead(c, 's5'))
      return usesLease(c)
    }),
  },
  {
    name: 'RestartClearsLeaderContact',
    ...anyLease,
    symptom: 'a restarted server votes while a lease depends on it',
    maskedBy: ['RemovedServerDisrupts'],
    run: async (c) => {
      await bootstrap(c)
      await campaign(c, 's2', 's3')
      const request = await voteRequest(c, 's2', 's3')
      await acquireLease(c, 's3')
      await perform(c, 's3', 'Restart')
      return (await failsOverDuringLease(c, request)) && servesLeaseRead(c)
    },
  },
  {
    name: 'NewTermClearsLeaderContact',
    ...anyLease,
    symptom: 'a server that learns a term from a response votes while a lease depends on it',
    // With three servers, the response would have to overtake the vote request on the same link.
    servers: 5,
    maskedBy: ['RemovedServerDisrupts'],
    run: async (c) => {
      await elect(c, 's3', 's1', 's2')
      await proposeAndReplicate(c, 's3', 's1', 's2')
      const old = await exchangeUntil(c, ['s3', 's4'], 'heartbeat', isAppendEntries)
      await bootstrap(c)
      await campaign(c, 's2', 's4', 's5')
      await expireLeaderContact(c, 's4')
      // A server with one timer and no pre-vote loses contact by campaigning, which uses up its vote.
      if (termOf(c, 's4') === termOf(c, 's2')) await campaign(c, 's2', 's4', 's5')
      await mustDeliver(c, await obtainVote(c, 's2', 's4'))
      const request = await voteRequest(c, 's2', 's3')
      await acquireLease(c, 's3', 's5')
      await deliverAll(c, await deliver(c, old))
      assume(
        termOf(c, 's3') === termOf(c, 's2'),
        'the test needs s3 to learn a term from the response to an old request, but it did not',
      )
      return (await failsOverDuringLease(c, request, 's4')) && servesLeaseRead(c)
    },
  },
]
