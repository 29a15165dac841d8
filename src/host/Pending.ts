/**
 * The requests that a leader has accepted but not yet completed. The core reports when an entry is
 * applied and when reads may be served, but only the host knows which client is waiting.
 */
import * as O from 'fp-ts/lib/Option.js'
import { runRule } from '../raft/Actions.ts'
import { serverSet } from '../raft/Configuration.ts'
import type { Effect } from '../raft/Effect.ts'
import type { Event } from '../raft/Event.ts'
import { isOtherVoter } from '../raft/LeaderElection.ts'
import { lastTerm } from '../raft/Log.ts'
import { mayChange } from '../raft/Membership.ts'
import type { Constants, Index, Server, ServerId, Term } from '../raft/Server.ts'
import type { HostSettings } from './HostSettings.ts'
import type { HostStep } from './HostStep.ts'
import {
  changeAfter,
  hasFailed,
  hasReached,
  type MembershipChange,
  nextMembershipEvent,
} from './MembershipChange.ts'
import {
  type HostReply,
  type HostRequest,
  type HostResult,
  type Membership,
  type Proposal,
  rejected,
  type RejectionReason,
  reply,
  type Submission,
} from './Requests.ts'

/** Proposals whose entries were appended in one step, at consecutive indexes. */
interface AppendedBatch<Id> {
  readonly firstIndex: Index
  readonly term: Term
  readonly ids: readonly Id[]
}

/** A leader's pending requests. A server that is not the leader has none. */
export interface Pending<Id> {
  /** The proposals that wait for the next batch. */
  readonly proposals: readonly Submission<Id, Proposal>[]
  /** The batches that have unapplied entries, oldest first. */
  readonly batches: readonly AppendedBatch<Id>[]
  /** The reads that wait for the current read round. */
  readonly reads: readonly Id[]
  /** The reads that wait for the next round, because a round confirms only the reads before it. */
  readonly nextReads: readonly Id[]
  readonly change: MembershipChange<Id> | null
  readonly transfer: { readonly id: Id; readonly to: ServerId } | null
}

export const nothingPending: Pending<never> = {
  proposals: [],
  batches: [],
  reads: [],
  nextReads: [],
  change: null,
  transfer: null,
}

/** The pending requests after some were completed, and the replies to those. */
export interface Completion<Id> {
  readonly pending: Pending<Id>
  readonly replies: readonly HostReply<Id>[]
}

const isSupported = ({ options }: Constants, { _tag }: HostRequest): boolean => {
  switch (_tag) {
    case 'ClientRequest':
      return true
    case 'RegisterClient':
    case 'SessionRequest':
      return options.ClientSessions
    case 'Read':
      return options.ReadIndex
    case 'ChangeMembership':
      return options.JointConsensus || options.SingleServerChanges
    case 'TransferLeadership':
      return options.LeadershipTransfer
  }
}

const isValid = ({ voters, learners }: Membership): boolean =>
  voters.length > 0 && !voters.some((id) => learners.includes(id))

/** Returns the reason to reject a new request, or null if the server accepts it. */
const findRejection = <Id>(
  constants: Constants,
  server: Server,
  { change, transfer }: Pick<Pending<Id>, 'change' | 'transfer'>,
  request: HostRequest,
): RejectionReason | null => {
  if (!isSupported(constants, request)) return 'OptionDisabled'
  if (request._tag === 'ChangeMembership' && !isValid(request.target)) return 'InvalidTarget'
  if (server.role._tag !== 'Leader') return 'NotLeader'
  const hasEntryInTerm = lastTerm(server.log) === server.currentTerm
  if (request._tag === 'Read') return hasEntryInTerm ? null : 'NoEntryInTerm'
  if (transfer !== null || server.role.transferTarget !== null) return 'TransferInProgress'
  if (request._tag !== 'ChangeMembership' && request._tag !== 'TransferLeadership') return null
  if (change !== null) return 'ChangeInProgress'
  if (request._tag === 'TransferLeadership')
    return isOtherVoter(constants, server, request.to) ? null : 'InvalidTarget'
  return hasEntryInTerm || mayChange(constants, server) !== null ? null : 'NoEntryInTerm'
}

/** Queues each new request, or rejects it with `leader` as the hint. */
export const admit = <Id>(
  constants: Constants,
  server: Server,
  pending: Pending<Id>,
  submissions: readonly Submission<Id>[],
  { leader, nowMs }: { readonly leader: ServerId | null; readonly nowMs: number },
): Completion<Id> => {
  const mutable = {
    ...pending,
    proposals: [...pending.proposals],
    nextReads: [...pending.nextReads],
  }
  const mutableReplies: HostReply<Id>[] = []
  for (const { id, request } of submissions) {
    const reason = findRejection(constants, server, mutable, request)
    if (reason !== null)
      mutableReplies.push(reply(id, rejected(reason, mutable.transfer?.to ?? leader)))
    else if (request._tag === 'Read') mutable.nextReads.push(id)
    else if (request._tag === 'TransferLeadership') mutable.transfer = { id, to: request.to }
    else if (request._tag === 'ChangeMembership') {
      const { voters, learners } = request.target
      const target = { voters: serverSet(voters), learners: serverSet(learners) }
      if (hasReached(constants, server, target)) mutableReplies.push(reply(id, { _tag: 'Done' }))
      else mutable.change = { id, target, startedAtMs: nowMs, rounds: new Map() }
    } else mutable.proposals.push({ id, request })
  }
  return { pending: mutable, replies: mutableReplies }
}

/** An event that serves pending requests. */
export interface RequestEvent<Id> {
  readonly event: Event
  /** Returns the pending requests once the core has handled the event. */
  readonly accept: () => Pending<Id>
}

const mayBeginReadRound = ({ constants, rules }: HostSettings, server: Server): boolean =>
  O.isSome(runRule(constants, server, { action: 'BeginReadRound', i: server.id }, rules))

/**
 * Returns the event that the leader should handle next for its pending requests, if any. The event is
 * always one that the core accepts in this state.
 */
export const nextRequestEvent = <Id>(
  settings: HostSettings,
  server: Server,
  pending: Pending<Id>,
): RequestEvent<Id> | null => {
  const { role, log, currentTerm: term } = server
  const { proposals, batches, reads, nextReads, change, transfer } = pending
  if (role._tag !== 'Leader') return null
  if (nextReads.length > 0 && reads.length === 0 && mayBeginReadRound(settings, server))
    return {
      event: { _tag: 'Read' },
      accept: () => ({ ...pending, reads: nextReads, nextReads: [] }),
    }
  const membershipEvent = change === null ? null : nextMembershipEvent(settings, server, change)
  if (membershipEvent !== null) return { event: membershipEvent, accept: () => pending }
  if (proposals.length > 0 && batches.length < settings.maxBatchesInFlight) {
    const batch = proposals.slice(0, settings.maxBatchSize)
    return {
      event: { _tag: 'Batch', events: batch.map(({ request }) => request) },
      accept: () => ({
        ...pending,
        proposals: proposals.slice(batch.length),
        batches: [...batches, { firstIndex: log.length + 1, term, ids: batch.map(({ id }) => id) }],
      }),
    }
  }
  // A transfer starts after the proposals that were accepted before it.
  return transfer !== null && proposals.length === 0 && role.transferTarget === null
    ? { event: { _tag: 'TransferLeadership', to: transfer.to }, accept: () => pending }
    : null
}

type ApplyEffect = Extract<Effect, { readonly _tag: 'Apply' }>

/** Replies to the proposals whose indexes were applied. Another leader may have replaced an entry. */
const completeProposals = <Id>(
  pending: Pending<Id>,
  applied: readonly ApplyEffect[],
  leader: ServerId | null,
): Completion<Id> => {
  const first = applied[0]?.index
  if (first === undefined || pending.batches.length === 0) return { pending, replies: [] }
  const mutableReplies: HostReply<Id>[] = []
  const batches = pending.batches.flatMap(({ firstIndex, term, ids }) => {
    const count = Math.max(0, first + applied.length - firstIndex)
    for (const [k, id] of ids.slice(0, count).entries()) {
      const effect = applied[firstIndex + k - first]
      const response = effect?.entry.term === term ? effect.reply : null
      mutableReplies.push(reply(id, response ?? rejected('NotLeader', leader)))
    }
    return count < ids.length
      ? [{ firstIndex: firstIndex + count, term, ids: ids.slice(count) }]
      : []
  })
  return { pending: { ...pending, batches }, replies: mutableReplies }
}

const completeReads = <Id>(pending: Pending<Id>, { after, effects }: HostStep): Completion<Id> => {
  if (pending.reads.length === 0 || !effects.some(({ _tag }) => _tag === 'AnswerRead'))
    return { pending, replies: [] }
  const result: HostResult = { _tag: 'Read', machine: after.machine }
  return {
    pending: { ...pending, reads: [] },
    replies: pending.reads.map((id) => reply(id, result)),
  }
}

/** The context in which a step completes requests. */
interface CompletionContext {
  readonly settings: HostSettings
  readonly step: HostStep
  /** The leader hint after the step. */
  readonly leader: ServerId | null
  readonly respondedAtMs: ReadonlyMap<ServerId, number>
  readonly nowMs: number
}

const completeChange = <Id>(pending: Pending<Id>, context: CompletionContext): Completion<Id> => {
  if (pending.change === null) return { pending, replies: [] }
  const { settings, step, leader, respondedAtMs, nowMs } = context
  const change = changeAfter(pending.change, step, nowMs)
  const end = (result: HostResult): Completion<Id> => ({
    pending: { ...pending, change: null },
    replies: [reply(change.id, result)],
  })
  if (hasReached(settings.constants, step.after, change.target)) return end({ _tag: 'Done' })
  return hasFailed(settings, step.after, change, respondedAtMs, nowMs)
    ? end(rejected('CatchUpFailed', leader))
    : { pending: { ...pending, change }, replies: [] }
}

/** Returns the result of a transfer that a step ended, or null if it is waiting or in progress. */
const transferResult = (
  to: ServerId,
  { settings, step: { before, after }, leader }: CompletionContext,
): HostResult | null => {
  const hasStarted = before.role._tag === 'Leader' && before.role.transferTarget !== null
  if (after.role._tag === 'Leader' && after.role.transferTarget !== null) return null
  // After a timeout, a TimeoutNow request that is still in flight can complete the transfer.
  if (hasStarted)
    return after.currentTerm > before.currentTerm
      ? { _tag: 'Done' }
      : { _tag: 'OutcomeUnknown', leader }
  // A change that an earlier leader started can remove the target while the transfer waits.
  return isOtherVoter(settings.constants, after, to) ? null : rejected('InvalidTarget', leader)
}

const completeTransfer = <Id>(pending: Pending<Id>, context: CompletionContext): Completion<Id> => {
  const { transfer } = pending
  const result = transfer && transferResult(transfer.to, context)
  return transfer === null || result === null
    ? { pending, replies: [] }
    : { pending: { ...pending, transfer: null }, replies: [reply(transfer.id, result)] }
}

/** Fails every pending request. Those that are in the log may still take effect. */
const abandon = <Id>(pending: Pending<Id>, leader: ServerId | null): Completion<Id> => {
  const { proposals, batches, reads, nextReads, change, transfer } = pending
  const unknown = [...batches.flatMap(({ ids }) => ids), ...(change === null ? [] : [change.id])]
  const unserved = [...proposals, ...(transfer === null ? [] : [transfer])].map(({ id }) => id)
  return {
    pending: nothingPending,
    replies: [
      ...unknown.map((id) => reply(id, { _tag: 'OutcomeUnknown', leader })),
      ...[...unserved, ...reads, ...nextReads].map((id) =>
        reply(id, rejected('NotLeader', leader)),
      ),
    ],
  }
}

/** Replies to the requests that a step completed, and to all others if it ended the leadership. */
export const complete = <Id>(pending: Pending<Id>, context: CompletionContext): Completion<Id> => {
  const { step, leader } = context
  if (step.before.role._tag !== 'Leader') return { pending, replies: [] }
  const applied = step.effects.filter((effect) => effect._tag === 'Apply')
  const stages: readonly ((rest: Pending<Id>) => Completion<Id>)[] = [
    (rest) => completeProposals(rest, applied, leader),
    (rest) => completeReads(rest, step),
    (rest) => completeChange(rest, context),
    (rest) => completeTransfer(rest, context),
    (rest) =>
      step.after.role._tag === 'Leader' ? { pending: rest, replies: [] } : abandon(rest, leader),
  ]
  return stages.reduce<Completion<Id>>(
    (done, stage) => {
      const { pending: rest, replies } = stage(done.pending)
      return { pending: rest, replies: done.replies.concat(replies) }
    },
    { pending, replies: [] },
  )
}
