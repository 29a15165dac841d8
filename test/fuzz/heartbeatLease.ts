/**
 * An adapter for the core with a lease that heartbeats renew, and that only `reads` shows. A read that finds
 * no lease waits for a read round, which goes out with the next requests. Both kinds of read are implemented
 * here, and share no code with the core's.
 */
import type { InitRequest } from '../../src/trace/Adapter.ts'
import type { ObservedMessage, ObservedState } from '../../src/trace/Observed.ts'
import { without } from '../check/runs/Removals.ts'
import { type AdapterEvent, coreAdapter, type CoreAdapterOptions } from './coreAdapter.ts'

export type QuorumMistake =
  | 'needs only one follower'
  | 'counts a learner'
  | 'counts a removed leader'
  | 'keeps the size of its first quorum'
  | 'keeps its first voters'
  | 'needs only a majority of C-new'
  | 'needs only a majority of the union'

export type LeaseFault =
  | QuorumMistake
  | 'is never used'
  | 'needs no commit in the term'
  | 'lasts twice as long'
  | 'starts when a response arrives'
  | 'starts at the latest heartbeat'
  | 'counts a follower twice'
  | 'ignores a transfer'
  | 'returns when a transfer is aborted'
  | 'returns some time after a transfer'

export type RoundFault =
  | QuorumMistake
  | 'counts any response'
  | 'counts a response from an earlier term'
  | 'counts a response from a later term'
  | 'admits later reads'

/** Identifies a request. The time is the number of LeaseLapsed events since the leader's election. */
interface Note {
  readonly time: number
  readonly round: number
}

/** A leader's lease and pending reads. */
interface Leadership {
  now: number
  round: number
  heartbeatAt: number
  transferAt?: number
  pending: { readonly id: string; readonly round: number; readonly responders: Set<string> }[]
  readonly grants: { readonly follower: string; readonly at: number }[]
}

type NotedEvent = AdapterEvent & { readonly message?: { readonly note: Note } }

const hasCommittedInTerm = ({ log = [], commitIndex = 0, currentTerm }: ObservedState): boolean =>
  log[commitIndex - 1]?.term === currentTerm

export interface LeaseOptions extends Partial<CoreAdapterOptions> {
  /** Makes a pending read hold up later ones, even if the lease is valid. */
  readonly servesInOrder?: boolean
  /** Makes a leader fail a read that finds its lease expired, and step down. */
  readonly stepsDownOnRead?: boolean
  readonly roundFault?: RoundFault
}

export const heartbeatLease = (
  { servesInOrder, stepsDownOnRead, roundFault, ...config }: LeaseOptions = {},
  fault?: LeaseFault,
) => {
  const core = coreAdapter({
    grain: 'step',
    show: (state) => without(state, 'readRound', 'readIndex', 'readAcks', 'leaseWindow'),
    ...config,
  })
  const states = new Map<string, ObservedState>()
  const leaders = new Map<string, Leadership>()
  let initialVoters: readonly string[] = []
  let readCount = 0

  const isQuorum = (leader: string, followers: readonly string[], mistake?: string): boolean => {
    const { log = [], lastApplied } = states.get(leader) ?? {}
    const appliesLate = config.options?.includes('ConfigurationAppliedLate')
    const effective = appliesLate ? log.slice(0, lastApplied) : log
    const latest = effective.findLast((entry) => entry.configuration)?.configuration
    const { voters = initialVoters, newVoters = [], learners = [] } = latest ?? {}
    const isMajority = (group: readonly string[]): boolean => {
      const counts = (id: string): boolean =>
        group.includes(id) ||
        (mistake === 'counts a learner' && learners.includes(id)) ||
        (mistake === 'counts a removed leader' && id === leader)
      const size = mistake === 'keeps the size of its first quorum' ? initialVoters : group
      return 2 * [leader, ...followers].filter(counts).length > size.length
    }
    if (mistake === 'needs only one follower') return followers.length > 0
    if (mistake === 'keeps its first voters') return isMajority(initialVoters)
    if (newVoters.length === 0) return isMajority(voters)
    if (mistake === 'needs only a majority of C-new') return isMajority(newVoters)
    return mistake === 'needs only a majority of the union'
      ? isMajority([...new Set([...voters, ...newVoters])])
      : isMajority(voters) && isMajority(newVoters)
  }

  const isGivenUp = ({ now, transferAt }: Leadership, state: ObservedState): boolean => {
    if (transferAt === undefined || fault === 'ignores a transfer') return false
    if (fault === 'returns when a transfer is aborted') return state.transferTarget !== null
    return fault !== 'returns some time after a transfer' || now === transferAt
  }

  const hasLease = (server: string, leader: Leadership, state: ObservedState): boolean => {
    const length = fault === 'lasts twice as long' ? 2 : 1
    const recent = leader.grants.flatMap(({ follower, at }) =>
      leader.now < at + length ? follower : [],
    )
    const followers = fault === 'counts a follower twice' ? recent : [...new Set(recent)]
    return (
      fault !== 'is never used' && !isGivenUp(leader, state) && isQuorum(server, followers, fault)
    )
  }

  const startOfGrant = (leader: Leadership, sentAt: number): number => {
    if (fault === 'starts when a response arrives') return leader.now
    return fault === 'starts at the latest heartbeat' ? leader.heartbeatAt : sentAt
  }

  const countResponse = (leader: Leadership, { message }: NotedEvent, currentTerm = 0): void => {
    if (message?.type !== 'AppendEntriesResponse') return
    const { source, term, success, note } = message
    const isCurrent = success && term === currentTerm
    if (isCurrent) leader.grants.push({ follower: source, at: startOfGrant(leader, note.time) })
    const counts =
      isCurrent ||
      (roundFault === 'counts a response from an earlier term' && term < currentTerm) ||
      (roundFault === 'counts a response from a later term' && term > currentTerm)
    for (const { round, responders } of leader.pending)
      if (counts && (note.round >= round || roundFault === 'counts any response'))
        responders.add(source)
  }

  /** Removes the pending reads that a quorum has confirmed, and returns their IDs. */
  const takeConfirmed = (server: string, leader: Leadership): readonly string[] => {
    const state = states.get(server) ?? {}
    if (state.role === 'Leader' && !hasCommittedInTerm(state)) return []
    const confirmed = leader.pending.filter(({ responders }) =>
      isQuorum(server, [...responders], roundFault),
    )
    leader.pending = leader.pending.filter((read) => !confirmed.includes(read))
    return confirmed.map(({ id }) => id)
  }

  const stepCore = (event: NotedEvent): object => {
    const { server, action, message } = event
    const input = { ...event, ...(message && { message: { ...message, readRound: 0 } }) }
    const response = JSON.parse(core(JSON.stringify({ event: input }))) as {
      state?: ObservedState
      sent?: ObservedMessage[]
    }
    const { state, sent = [] } = response
    if (state === undefined) return response
    const leader = leaders.get(server) ?? {
      now: 0,
      round: 0,
      heartbeatAt: 0,
      pending: [],
      grants: [],
    }
    countResponse(leader, event, states.get(server)?.currentTerm)
    states.set(server, state)
    const served = takeConfirmed(server, leader)
    if (state.role === 'Leader') leaders.set(server, leader)
    else leaders.delete(server)
    if (action === 'AppendEntries') leader.heartbeatAt = leader.now
    if (sent.some(({ type }) => type === 'TimeoutNowRequest')) leader.transferAt ??= leader.now
    const note = state.role === 'Leader' ? { time: leader.now, round: leader.round } : message?.note
    return {
      ...response,
      sent: sent.map((each) => ({ ...without(each, 'readRound'), note })),
      reads: { served },
    }
  }

  const read = (server: string, leader: Leadership, state: ObservedState): object => {
    const id = `r${++readCount}`
    const isCurrent = fault === 'needs no commit in the term' || hasCommittedInTerm(state)
    const isHeldUp = servesInOrder === true && leader.pending.length > 0
    if (isCurrent && !isHeldUp && hasLease(server, leader, state))
      return { state, sent: [], reads: { begun: [id], served: [id] } }
    if (stepsDownOnRead && !isCurrent) return { refused: 'no commit in this term' }
    if (stepsDownOnRead)
      return { ...stepCore({ server, action: 'QuorumContactLapsed' }), reads: { begun: [id] } }
    if (roundFault !== 'admits later reads' || leader.pending.length === 0) leader.round++
    leader.pending.push({ id, round: leader.round, responders: new Set() })
    return { state, sent: [], reads: { begun: [id] } }
  }

  const step = (event: NotedEvent): object => {
    const { server, action } = event
    const leader = leaders.get(server)
    const state = states.get(server) ?? {}
    if (leader && action === 'LeaseLapsed') {
      leader.now++
      return { state, sent: [] }
    }
    const isRead = action === 'BeginReadRound' || action === 'ServeLeaseRead'
    return leader && isRead ? read(server, leader, state) : stepCore(event)
  }

  return (line: string): string => {
    const { init, event } = JSON.parse(line) as { init?: InitRequest; event?: NotedEvent }
    if (event !== undefined) return JSON.stringify(step(event))
    initialVoters = init?.initialVoters ?? init?.servers ?? initialVoters
    readCount = 0
    leaders.clear()
    states.clear()
    return core(line).replace('"can":[', '$&"shorten",')
  }
}
