/**
 * Keeps a run within the bound on clock drift that leases assume (LeaseMayDependOn in the specification): a
 * lease expires before any follower that may have granted it stops trusting the leader. Otherwise, those
 * followers could elect a new leader while the old one still serves reads. The checker cannot enforce this,
 * because it evaluates one server at a time.
 */
import { identity } from 'fp-ts/lib/function.js'
import type { ActionName } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { AdapterInput } from '../trace/Adapter.ts'
import type { ObservedMessage, ObservedState } from '../trace/Observed.ts'
import { type Inputs, mayRequest, reportedState, type ScheduleView } from './Schedule.ts'

/** The inputs that end a follower's contact with its leader. A restart renews the contact instead. */
const ENDS_CONTACT: readonly ActionName[] = ['LeaderContactLapsed', 'Timeout', 'BecomePreCandidate']

/** The inputs that end a leader's lease, from the least to the most disruptive. */
const ENDS_LEASE: readonly ActionName[] = ['LeaseLapsed', 'QuorumContactLapsed', 'Restart']

const isFromLeader = ({ type }: ObservedMessage): boolean =>
  type === 'AppendEntriesRequest' || type === 'InstallSnapshotRequest'

const isOutdated = ({ term = Infinity }: ObservedMessage, { currentTerm = 0 }: ObservedState) =>
  term < currentTerm

/**
 * Returns true if the response to a request may count toward its sender's lease. A leader that reports
 * leaseWindow has the lease of the specification, which only its current read round grants. Any other
 * leader may renew its lease with every heartbeat.
 */
const mayGrantLease = (request: ObservedMessage, sender: ObservedState): boolean => {
  const { role = 'Leader', leaseWindow, readRound = 0 } = sender
  if (role !== 'Leader' || isOutdated(request, sender)) return false
  if (leaseWindow === undefined) return true
  return leaseWindow === 'Open' && (request.readRound ?? Infinity) >= readRound
}

/** Tracks the followers on which each lease may depend. */
export interface LeaseGrants {
  /** Records an input on which its server has just taken a step. */
  readonly add: (input: AdapterInput) => void
  /** Returns the leaders whose leases must expire before the input is given. */
  readonly expiringBefore: (input: AdapterInput) => readonly ServerId[]
}

export const createLeaseGrants = (stateOf: (server: ServerId) => ObservedState): LeaseGrants => {
  // A request counts from its arrival, because its response may be sent or delivered at any later time.
  let requests: ObservedMessage[] = []
  return {
    add: ({ server, action, received, meanwhile }) => {
      if (ENDS_CONTACT.includes(action)) requests = requests.filter(({ dest }) => dest !== server)
      if (ENDS_LEASE.includes(action)) requests = requests.filter(({ source }) => source !== server)
      for (const message of [received?.message, meanwhile?.message])
        if (message && isFromLeader(message) && !isOutdated(message, stateOf(server)))
          requests.push(message)
    },
    expiringBefore: ({ server, action }) => {
      if (!ENDS_CONTACT.includes(action)) return []
      const leaders = requests.flatMap(({ source = '', ...request }) =>
        request.dest === server && mayGrantLease(request, stateOf(source)) ? source : [],
      )
      return [...new Set(leaders)]
    },
  }
}

/**
 * Returns a function that adds the expiry of leases to a run's inputs. If the adapter cannot expire a lease
 * on request, its holder steps down instead.
 */
export const createLeaseTiming = (view: ScheduleView): (<A>(inputs: Inputs<A>) => Inputs<A>) => {
  if (!view.options.LeaseRead) return identity
  const grants = createLeaseGrants((server) => reportedState(view, server))
  /** Gives an input, and returns true if its server takes a step. */
  function* give(input: AdapterInput): Inputs<boolean> {
    const before = view.latest(input.server)
    yield input
    const isTaken = view.latest(input.server) !== before
    if (isTaken) grants.add(input)
    return isTaken
  }
  function* endLease(server: ServerId): Inputs {
    // The round for an early read can grant a lease that the specification knows nothing about.
    if (!view.isEnabled({ server, action: 'LeaseLapsed' }) && !view.hidesRounds?.(server)) return
    for (const input of ENDS_LEASE.map((action) => ({ server, action })))
      if (mayRequest(view, input) && (yield* give(input))) return
  }
  return function* (inputs) {
    for (let next = inputs.next(); ; next = inputs.next()) {
      if (next.done === true) return next.value
      for (const leader of grants.expiringBefore(next.value)) yield* endLease(leader)
      yield* give(next.value)
    }
  }
}
