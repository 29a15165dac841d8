/**
 * An adapter for the core with a lease that heartbeats renew, and that only `reads` shows. The lease is
 * implemented here, and shares no code with the core's. A read that finds no lease stays queued forever.
 */
import type { InitRequest } from '../../src/trace/Adapter.ts'
import type { ObservedMessage, ObservedState } from '../../src/trace/Observed.ts'
import { without } from '../check/runs/Removals.ts'
import { type AdapterEvent, coreAdapter, type CoreAdapterOptions } from './coreAdapter.ts'

export type LeaseFault =
  | 'is never used'
  | 'needs no commit in the term'
  | 'lasts twice as long'
  | 'starts when a response arrives'
  | 'starts at the latest heartbeat'
  | 'needs only one follower'
  | 'counts a follower twice'
  | 'ignores a transfer'
  | 'returns when a transfer is aborted'
  | 'returns some time after a transfer'

/** A leader's lease. Times are the number of LeaseLapsed events since its election. */
interface Lease {
  now: number
  heartbeatAt: number
  transferAt?: number
  /** The time of the latest unserved read, and the followers that have confirmed it. */
  pending?: { readonly at: number; readonly responders: Set<string> }
  readonly grants: { readonly follower: string; readonly at: number }[]
}

/** A message's note is the time at which the leader sent the request. */
type TimedEvent = AdapterEvent & { readonly message?: { readonly note: number } }

const hasCommittedInTerm = ({ log = [], commitIndex = 0, currentTerm }: ObservedState): boolean =>
  log[commitIndex - 1]?.term === currentTerm

interface LeaseOptions extends Partial<CoreAdapterOptions> {
  /** Makes an unserved read hold up later ones, until the leader has a commit and hears from a quorum. */
  readonly servesInOrder?: boolean
}

export const heartbeatLease = (
  { servesInOrder, ...config }: LeaseOptions = {},
  fault?: LeaseFault,
) => {
  const core = coreAdapter({
    grain: 'step',
    show: (state) => without(state, 'readRound', 'readIndex', 'readAcks', 'leaseWindow'),
    ...config,
  })
  const states = new Map<string, ObservedState>()
  const leases = new Map<string, Lease>()
  let clusterSize = 0
  let readCount = 0

  const isGivenUp = ({ now, transferAt }: Lease, { transferTarget }: ObservedState): boolean => {
    if (transferAt === undefined || fault === 'ignores a transfer') return false
    if (fault === 'returns when a transfer is aborted') return transferTarget !== null
    return fault !== 'returns some time after a transfer' || now === transferAt
  }

  const hasQuorum = ({ now, grants }: Lease): boolean => {
    const length = fault === 'lasts twice as long' ? 2 : 1
    const recent = grants.filter(({ at }) => now < at + length).map(({ follower }) => follower)
    const count = fault === 'counts a follower twice' ? recent.length : new Set(recent).size
    return fault === 'needs only one follower' ? count > 0 : 2 * (count + 1) > clusterSize
  }

  const isHeldUp = ({ pending }: Lease, state: ObservedState): boolean =>
    pending !== undefined &&
    !(hasCommittedInTerm(state) && 2 * (pending.responders.size + 1) > clusterSize)

  const mayRead = (lease: Lease, state: ObservedState): boolean =>
    fault !== 'is never used' &&
    (fault === 'needs no commit in the term' || hasCommittedInTerm(state)) &&
    !isHeldUp(lease, state) &&
    !isGivenUp(lease, state) &&
    hasQuorum(lease)

  const startOfGrant = (lease: Lease, sentAt: number): number => {
    if (fault === 'starts when a response arrives') return lease.now
    return fault === 'starts at the latest heartbeat' ? lease.heartbeatAt : sentAt
  }

  const stepCore = (event: TimedEvent): object => {
    const { server, action, message } = event
    const input = { ...event, ...(message && { message: { ...message, readRound: 0 } }) }
    const response = JSON.parse(core(JSON.stringify({ event: input }))) as {
      state?: ObservedState
      sent?: ObservedMessage[]
    }
    const { state, sent = [] } = response
    if (state === undefined) return response
    const lease = leases.get(server) ?? { now: 0, heartbeatAt: 0, grants: [] }
    states.set(server, state)
    if (state.role === 'Leader') leases.set(server, lease)
    else leases.delete(server)
    if (message?.type === 'AppendEntriesResponse' && message.success)
      if (message.term === state.currentTerm) {
        lease.grants.push({ follower: message.source, at: startOfGrant(lease, message.note) })
        if (lease.pending && message.note >= lease.pending.at)
          lease.pending.responders.add(message.source)
      }
    if (action === 'AppendEntries') lease.heartbeatAt = lease.now
    if (sent.some(({ type }) => type === 'TimeoutNowRequest')) lease.transferAt ??= lease.now
    const note = state.role === 'Leader' ? lease.now : message?.note
    return { ...response, sent: sent.map((each) => ({ ...without(each, 'readRound'), note })) }
  }

  const step = (event: TimedEvent): object => {
    const lease = leases.get(event.server)
    const state = states.get(event.server) ?? {}
    if (lease && event.action === 'LeaseLapsed') {
      lease.now++
      return { state, sent: [] }
    }
    if (lease && (event.action === 'BeginReadRound' || event.action === 'ServeLeaseRead')) {
      const begun = [`r${++readCount}`]
      const isServed = mayRead(lease, state)
      if (servesInOrder && !isServed) lease.pending = { at: lease.now, responders: new Set() }
      return { state, sent: [], reads: { begun, served: isServed ? begun : [] } }
    }
    return stepCore(event)
  }

  return (line: string): string => {
    const { init, event } = JSON.parse(line) as { init?: InitRequest; event?: TimedEvent }
    if (event !== undefined) return JSON.stringify(step(event))
    clusterSize = init?.servers.length ?? clusterSize
    readCount = 0
    leases.clear()
    return core(line).replace('"can":[', '$&"shorten",')
  }
}
