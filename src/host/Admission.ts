/** Decides whether a server accepts a new request, and queues the requests that it accepts. */
import * as O from 'fp-ts/lib/Option.js'
import * as RA from 'fp-ts/lib/ReadonlyArray.js'
import * as RNEA from 'fp-ts/lib/ReadonlyNonEmptyArray.js'
import { serverSet } from '../raft/Configuration.ts'
import { isOtherVoter } from '../raft/LeaderElection.ts'
import { lastTerm } from '../raft/Log.ts'
import { mayChange } from '../raft/Membership.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { Server } from '../raft/Server.ts'
import { isServerId, isWellFormed } from '../raft/Validation.ts'
import type { HostSettings } from './HostSettings.ts'
import { ENTRY_BYTES, isLogFull, type LogSize } from './LogSize.ts'
import { hasReached, isLeaving, startChange } from './MembershipChange.ts'
import type { Completion, Pending } from './Pending.ts'
import {
  commandBytes,
  done,
  type HostResult,
  isProposal,
  type Membership,
  type Proposal,
  rejected,
  type RejectionReason,
  reply,
  type Submission,
} from './Requests.ts'

interface AdmissionContext {
  readonly settings: HostSettings
  readonly server: Server
  readonly logSize: LogSize
  /** The leader hint for rejections. */
  readonly leader: O.Option<ServerId>
  readonly nowMs: number
}

/** The decision on one request, and the state on which the next decision depends. */
interface Decision<Id> extends Pick<Pending<Id>, 'change' | 'transfer' | 'proposalBytes'> {
  readonly proposalCount: number
  readonly readCount: number
  /** The request's immediate result, or `none` if the request is now pending. */
  readonly result: O.Option<HostResult>
}

const reject = <Id>(
  { leader }: AdmissionContext,
  last: Decision<Id>,
  reason: RejectionReason,
): Decision<Id> => ({
  ...last,
  result: O.some(
    rejected(reason, O.isSome(last.transfer) ? O.some(last.transfer.value.to) : leader),
  ),
})

/** Returns true if a queue with this many requests and bytes accepts no further request. */
export const isQueueFull = (settings: HostSettings, count: number, bytes: number): boolean =>
  count >= settings.maxQueuedRequests || bytes >= settings.maxQueuedBytes

const hasEntryInTerm = ({ log, currentTerm }: Server): boolean => lastTerm(log) === currentTerm

/** Returns the reason that the server accepts no request other than a read, if there is one. */
const findUnavailability = <Id>(
  { role }: Server,
  { transfer }: Decision<Id>,
): O.Option<RejectionReason> => {
  if (role._tag !== 'Leader') return O.some('NotLeader')
  return O.isSome(transfer) || role.transferTarget !== null ? O.some('TransferInProgress') : O.none
}

/**
 * Returns true if the log has room for a command after the queued ones. The first entry of a term always
 * fits, because a log full of uncommitted entries cannot be committed or compacted without it (§5.4.2).
 */
const hasRoom = <Id>(
  { settings, server, logSize }: AdmissionContext,
  { proposalCount, proposalBytes }: Decision<Id>,
): boolean =>
  logSize.bytes + proposalCount * ENTRY_BYTES + proposalBytes < settings.maxLogBytes ||
  (proposalCount === 0 && !hasEntryInTerm(server))

const decideProposal = <Id>(
  context: AdmissionContext,
  last: Decision<Id>,
  proposal: Proposal,
): Decision<Id> => {
  const { settings, server } = context
  if (proposal._tag !== 'ClientRequest' && !settings.constants.options.ClientSessions)
    return reject(context, last, 'OptionDisabled')
  const reason = findUnavailability(server, last)
  if (O.isSome(reason)) return reject(context, last, reason.value)
  if (isLeaving(settings.constants, server))
    return reject({ ...context, leader: O.none }, last, 'NotLeader')
  if (isLogFull(settings, context.logSize)) return reject(context, last, 'LogFull')
  if (isQueueFull(settings, last.proposalCount, last.proposalBytes) || !hasRoom(context, last))
    return reject(context, last, 'Overloaded')
  // This check parses the command, so it comes last. Shedding load must stay cheap.
  if (!isWellFormed(settings.constants, proposal)) return reject(context, last, 'Malformed')
  const proposalBytes = last.proposalBytes + commandBytes(proposal)
  const { change, transfer, readCount } = last
  const proposalCount = last.proposalCount + 1
  return { change, transfer, proposalBytes, proposalCount, readCount, result: O.none }
}

const decideRead = <Id>(context: AdmissionContext, last: Decision<Id>): Decision<Id> => {
  const { settings, server } = context
  if (!settings.constants.options.ReadIndex) return reject(context, last, 'OptionDisabled')
  if (server.role._tag !== 'Leader') return reject(context, last, 'NotLeader')
  if (!hasEntryInTerm(server)) return reject(context, last, 'NoEntryInTerm')
  if (isQueueFull(settings, last.readCount, 0)) return reject(context, last, 'Overloaded')
  return { ...last, readCount: last.readCount + 1, result: O.none }
}

const decideChange = <Id>(
  context: AdmissionContext,
  last: Decision<Id>,
  id: Id,
  { voters, learners }: Membership,
): Decision<Id> => {
  const { settings, server, nowMs } = context
  const { constants } = settings
  if (!constants.options.JointConsensus && !constants.options.SingleServerChanges)
    return reject(context, last, 'OptionDisabled')
  if (![...voters, ...learners].every(isServerId)) return reject(context, last, 'Malformed')
  if (voters.length === 0 || voters.some((voter) => learners.includes(voter)))
    return reject(context, last, 'InvalidTarget')
  const reason = findUnavailability(server, last)
  if (O.isSome(reason)) return reject(context, last, reason.value)
  if (O.isSome(last.change)) return reject(context, last, 'ChangeInProgress')
  if (!hasEntryInTerm(server) && mayChange(constants, server) === null)
    return reject(context, last, 'NoEntryInTerm')
  const target = { voters: serverSet(voters), learners: serverSet(learners) }
  if (hasReached(constants, server, target)) return { ...last, result: O.some(done) }
  const change = startChange(settings, server, id, target, nowMs)
  return { ...last, change: O.some(change), result: O.none }
}

const decideTransfer = <Id>(
  context: AdmissionContext,
  last: Decision<Id>,
  id: Id,
  to: ServerId,
): Decision<Id> => {
  const { settings, server } = context
  if (!settings.constants.options.LeadershipTransfer) return reject(context, last, 'OptionDisabled')
  const reason = findUnavailability(server, last)
  if (O.isSome(reason)) return reject(context, last, reason.value)
  if (O.isSome(last.change)) return reject(context, last, 'ChangeInProgress')
  if (!isOtherVoter(settings.constants, server, to)) return reject(context, last, 'InvalidTarget')
  return { ...last, transfer: O.some({ id, to }), result: O.none }
}

/** Decides on the next request. It runs for every command, so it uses `switch` instead of `match`. */
const decide =
  (context: AdmissionContext) =>
  <Id>(last: Decision<Id>, { id, request }: Submission<Id>): Decision<Id> => {
    switch (request._tag) {
      case 'ClientRequest':
      case 'RegisterClient':
      case 'SessionRequest':
        return decideProposal(context, last, request)
      case 'Read':
        return decideRead(context, last)
      case 'ChangeMembership':
        return decideChange(context, last, id, request.target)
      case 'TransferLeadership':
        return decideTransfer(context, last, id, request.to)
    }
  }

/** Queues each new request, or replies to it at once. */
export const admit = <Id>(
  pending: Pending<Id>,
  submissions: readonly Submission<Id>[],
  context: AdmissionContext,
): Completion<Id> => {
  const { proposals, batches, reads, nextReads } = pending
  const initial: Decision<Id> = {
    change: pending.change,
    transfer: pending.transfer,
    proposalBytes: pending.proposalBytes,
    proposalCount: proposals.length,
    readCount: nextReads.length,
    result: O.none,
  }
  const decisions = RA.scanLeft(initial, decide(context)<Id>)(submissions)
  const resultAt = (k: number) => decisions[k + 1]?.result ?? O.none
  const accepted = submissions.filter((_, k) => O.isNone(resultAt(k)))
  const newReads = accepted.filter(({ request }) => request._tag === 'Read').map(({ id }) => id)
  const { change, transfer, proposalBytes } = RNEA.last(decisions)
  return {
    pending: {
      proposals: proposals.concat(accepted.filter(isProposal)),
      proposalBytes,
      batches,
      reads,
      nextReads: nextReads.concat(newReads),
      change,
      transfer,
    },
    replies: RA.filterMapWithIndex((k, { id }: Submission<Id>) => {
      const result = resultAt(k)
      return O.isSome(result) ? O.some(reply(id, result.value)) : O.none
    })(submissions),
  }
}
