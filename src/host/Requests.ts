/** The requests that clients and administrators make of a server, and their results. */
import * as E from 'fp-ts/lib/Either.js'
import type { Option } from 'fp-ts/lib/Option.js'
import type { BatchableEvent } from '../raft/Event.ts'
import type { Index, ServerId } from '../raft/Scalars.ts'
import type { Json } from '../raft/EncodedMachine.ts'
import type { AppliedState } from '../raft/StateMachine.ts'

/** A request that appends an entry for a client. */
export type Proposal = Exclude<BatchableEvent, { readonly _tag: 'WriteCompleted' }>

/** The voters and the learners of a cluster. No server may be both. */
export interface Membership {
  readonly voters: readonly ServerId[]
  readonly learners: readonly ServerId[]
}

/** A request to the leader. */
export type HostRequest =
  | Proposal
  /** A linearizable read, which requires ReadIndex (dissertation §6.4). */
  | { readonly _tag: 'Read' }
  /**
   * Changes the membership to `target`, through as many configurations as necessary (§6). A leader that
   * is to become a learner steps down first, so repeat the request at the next leader. If `target`
   * is already the server's committed membership, the request succeeds at once, even on a deposed leader.
   */
  | { readonly _tag: 'ChangeMembership'; readonly target: Membership }
  | { readonly _tag: 'TransferLeadership'; readonly to: ServerId }

/** The reason that a request was rejected. */
export type RejectionReason =
  | 'NotLeader'
  /** Too many requests or bytes are waiting. Retry after a delay. */
  | 'Overloaded'
  /** The log has reached `maxLogBytes`, because snapshots are failing or Compaction is off. */
  | 'LogFull'
  /** The server has stopped. This reason comes from the runtime, because a host never stops. */
  | 'Stopped'
  /** The leader is transferring leadership, and accepts only reads until it is done. */
  | 'TransferInProgress'
  /**
   * The leader has no entry from its term, which reads and some membership changes need. LeaderNoOp
   * prevents this.
   */
  | 'NoEntryInTerm'
  /** An earlier membership change has not finished. */
  | 'ChangeInProgress'
  /**
   * A new voter made no progress or was too slow (dissertation §4.2.1). The voters are unchanged, but
   * learners that were already added or removed stay that way. The new voter remains a learner.
   */
  | 'CatchUpFailed'
  /**
   * No majority of the new voters responded for a maximum election timeout, so the change would leave the
   * cluster without a leader. If they fell silent during the change, its completed steps remain: changes
   * to the learners, and with SingleServerChanges also to the voters.
   */
  | 'NoLiveQuorum'
  /**
   * The membership has no voter or lists a server as both voter and learner, or the target of the
   * transfer is not another voter.
   */
  | 'InvalidTarget'
  /**
   * The command does not encode a value that its codec accepts, or is nested more than 64 levels deep; a
   * client id or sequence number is not an integer from 1 to 2^48; or a server id is invalid. The Node runtime
   * reports these as Invalid.
   */
  | 'Malformed'
  /** The request needs an option that is off. */
  | 'OptionDisabled'

/** The result of a request that did not succeed. */
export type RequestFailure =
  /**
   * The request will never take effect, so it is safe to retry. The exception is a membership change
   * that fails with CatchUpFailed or NoLiveQuorum, whose completed steps remain. `leader` is a hint, if
   * known.
   */
  | {
      readonly _tag: 'Rejected'
      readonly reason: RejectionReason
      readonly leader: Option<ServerId>
    }
  /**
   * The request may still take effect, because the server lost leadership after accepting it, or
   * because a leadership transfer timed out. It is safe to retry a command only within a session (§8).
   */
  | { readonly _tag: 'OutcomeUnknown'; readonly leader: Option<ServerId> }
  /** The session has expired or never existed. An earlier attempt may have been executed (§8). */
  | { readonly _tag: 'UnknownSession' }
  /** The session has already executed a request with a higher sequence number (§8). */
  | { readonly _tag: 'Superseded' }
  /** An earlier attempt was executed, but its response exceeded `maxResponseBytes`. Do not retry. */
  | { readonly _tag: 'ResponseNotSaved' }

/** The result of a request that succeeded. */
export type RequestSuccess =
  /** The command was committed and applied. */
  | { readonly _tag: 'Executed'; readonly response: Json }
  /** The session is open. */
  | { readonly _tag: 'Registered'; readonly clientId: Index }
  /** The read may be served from this state. */
  | { readonly _tag: 'Read'; readonly machine: AppliedState }
  /** The new membership is committed, or a later term began during the transfer. */
  | { readonly _tag: 'Done' }

/** The result of a request. Every request gets exactly one, unless the server crashes first. */
export type HostResult = E.Either<RequestFailure, RequestSuccess>

/** The tag of each request's result if it succeeds. */
interface ResultTags {
  readonly ClientRequest: 'Executed'
  readonly SessionRequest: 'Executed'
  readonly RegisterClient: 'Registered'
  readonly Read: 'Read'
  readonly ChangeMembership: 'Done'
  readonly TransferLeadership: 'Done'
}

/** The result that a request has if it succeeds. */
export type SuccessOf<Request extends HostRequest> = Extract<
  RequestSuccess,
  { readonly _tag: ResultTags[Request['_tag']] }
>

/** A request with the caller's id for it. The host does not inspect the id, so it can be any value. */
export interface Submission<Id, Request extends HostRequest = HostRequest> {
  readonly id: Id
  readonly request: Request
}

/** The effect that completes a request. */
export interface HostReply<Id> {
  readonly _tag: 'Reply'
  readonly id: Id
  readonly result: HostResult
}

export const hasCommand = (request: HostRequest) =>
  request._tag === 'ClientRequest' || request._tag === 'SessionRequest'

export const isProposal = <Id>(each: Submission<Id>): each is Submission<Id, Proposal> =>
  hasCommand(each.request) || each.request._tag === 'RegisterClient'

/** Returns the size of a request's command, counting one byte per UTF-16 code unit. */
export const commandBytes = (request: HostRequest): number =>
  hasCommand(request) ? request.value.length : 0

export const reply = <Id>(id: Id, result: HostResult): HostReply<Id> => ({
  _tag: 'Reply',
  id,
  result,
})

export const done: HostResult = E.right({ _tag: 'Done' })

export const rejected = (reason: RejectionReason, leader: Option<ServerId>): HostResult =>
  E.left({ _tag: 'Rejected', reason, leader })

export const outcomeUnknown = (leader: Option<ServerId>): HostResult =>
  E.left({ _tag: 'OutcomeUnknown', leader })
