/**
 * Decides which line to report when the per-server logs (trace files) cannot be merged, that is,
 * when no interleaving lets every message be received after it was sent.
 */
import deepEqual from 'deep-eql'
import type { ServerId } from '../../raft/Scalars.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { namesOf, type LineLocation, type TraceLine } from '../../trace/RaftTrace.ts'
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import type { Checker } from '../Checker.ts'
import { textOf } from '../observed/Records.ts'
import type { Reason, BlockedReceive } from '../reasons/Divergence.ts'

/** A server whose next line does not match the specification, given the messages sent so far. */
export interface BlockedServer {
  readonly server: string
  readonly line: NumberedLine
  /** The lowest currentTerm among the server's possible states. */
  readonly term: number
  /** The roles in the server's possible states. */
  readonly roles: readonly (string | undefined)[]
  /** The lines after `line`, up to the lookahead limit. `reachedEnd` is true if no more follow. */
  readonly later: readonly NumberedLine[]
  readonly reachedEnd: boolean
  /** True if a message that was already sent matches the one that the line received. */
  readonly wasSent: boolean
  /**
   * If `wasSent`, the reasons why the line still does not match. Otherwise, the reasons why the
   * sender cannot send the message, if any are known.
   */
  readonly reasons: readonly Reason[]
}

export interface Blame {
  /** The server whose next line is reported as divergent. */
  readonly server: string
  /**
   * The wait-for cycle, in which each line waits for the next and the last waits for the first.
   * Empty if a single line is at fault.
   */
  readonly cycle: readonly BlockedReceive[]
}

/** Returns true if two partially logged messages agree on every field that both of them include. */
const messagesAgree = (sent: ObservedMessage, received: ObservedMessage): boolean =>
  Object.entries(received).every(([field, value]) => {
    const given = Object.entries(sent).find(([name]) => name === field)
    return given === undefined || deepEqual(given[1], value)
  })

const isResponse = (message: ObservedMessage = {}): boolean =>
  'type' in message && message.type.endsWith('Response')

/** Returns true if `line` could be a step that handles a request from `server`. */
const mayRespondTo = (line: TraceLine, server: ServerId): boolean => {
  const names = namesOf(line)
  if (line.message !== undefined) return (line.message.source ?? server) === server
  return names.length === 0 || names.some((name) => name.startsWith('Handle'))
}

type SendLookup = LineLocation | 'never' | 'unknown'

/**
 * Looks ahead in the sender's trace file for the line that sends `message`. Returns the location of
 * that line, 'never' if no remaining line can send the message, or 'unknown' if the file is not
 * detailed enough or continues past the lookahead limit.
 */
const findSend = (sender: BlockedServer | undefined, message: ObservedMessage): SendLookup => {
  // The sender is not among the blocked servers, as when its file has ended.
  if (sender === undefined) return 'never'
  const lines = [sender.line, ...sender.later]
  const found = lines.find(({ line }) => line.sent?.some((sent) => messagesAgree(sent, message)))
  if (found !== undefined) return { server: sender.server, line: found.number }
  const { dest, term } = message
  // A sender that has reached term 3 no longer responds in term 2.
  if (isResponse(message) && term !== undefined && term < sender.term) return 'never'
  // A response carries its sender's term, except that a granted pre-vote carries the requested
  // term.
  const inTerm = message.type === 'PreVoteResponse' ? undefined : term
  const responds = (line: TraceLine): boolean =>
    (dest === undefined || mayRespondTo(line, dest)) &&
    (inTerm === undefined || (line.state?.currentTerm ?? inTerm) === inTerm)
  const maySend = ({ line }: NumberedLine): boolean =>
    line.sent === undefined && (!isResponse(message) || responds(line))
  return sender.reachedEnd && !lines.some(maySend) ? 'never' : 'unknown'
}

/**
 * Compares a blocked server with the period in which it sends requests of this type and term. After
 * that period, its remaining lines cannot produce a request that its earlier lines could not.
 */
const phaseOf = (
  sender: BlockedServer,
  request: ObservedMessage,
): 'before' | 'during' | 'after' => {
  const { term } = request
  if (term === undefined || !('type' in request) || term > sender.term) return 'before'
  // A candidate's log does not change, so all of its requests in a term are the same.
  if (term < sender.term || request.type.endsWith('VoteRequest')) return 'after'
  // A candidate may still win this term and send entries, but a follower cannot.
  if (!sender.roles.includes('Leader'))
    return sender.roles.includes('Candidate') ? 'before' : 'after'
  const { state, message } = sender.line.line
  // A leader whose next line moves it to a later term has already sent its last request.
  return (state?.currentTerm ?? message?.term ?? term) > term ? 'after' : 'during'
}

/**
 * Returns the line of a wait-for cycle that most likely receives a malformed request, if one stands
 * out. Such a line waits forever, and the other lines wait only for the steps that follow it.
 */
const findMalformed = (
  cycle: readonly BlockedServer[],
  waits: ReadonlyMap<BlockedServer, BlockedReceive>,
): BlockedServer | undefined => {
  const requests = cycle.filter(({ line }) => !isResponse(line.line.message))
  const unsent = requests.filter((one) => waits.get(one)?.sentAt === undefined)
  const withSender = (phase: ReturnType<typeof phaseOf>) =>
    unsent.filter(({ line: { line } }) => {
      const sender = cycle.find(({ server }) => server === line.message?.source)
      return sender !== undefined && phaseOf(sender, line.message ?? {}) === phase
    })
  const [overdue] = withSender('after')
  if (overdue !== undefined) return overdue
  const fromLeader = withSender('during')
  if (fromLeader.length === 1) return fromLeader[0]
  // If the other lines wait for responses, the sender most likely sent a different request.
  return requests.length === 1 ? unsent.find(({ reasons }) => reasons.length === 0) : undefined
}

/** The number of a blocked sender's lines that `isExplainedLater` checks at most. */
const MAX_TRIAL_LINES = 100

/**
 * Returns true if a blocked line would match once its sender had taken its next steps, even if those
 * steps deviate. Leaves the checker unchanged.
 */
const isExplainedLater = (
  checker: Checker,
  { line: { line } }: BlockedServer,
  sender: BlockedServer,
): boolean => {
  const saved = checker.save()
  const term = line.message?.term ?? Infinity
  let isExplained = false
  for (const next of [sender.line, ...sender.later.slice(0, MAX_TRIAL_LINES - 1)]) {
    if (lowestTerm(checker, sender.server) > term || checker.advance(next).stop !== undefined) break
    isExplained = checker.lookAhead(line, 'benign').explained
    if (isExplained) break
  }
  saved.restore()
  saved.release()
  return isExplained
}

/**
 * Chooses the line to report when every server with lines left is blocked. In order of preference:
 *
 * 1. A line that receives a message that is never sent, or that names no sender.
 * 2. A single line that is responsible for a wait-for cycle.
 * 3. The entire wait-for cycle.
 *
 * @param blocked The blocked servers. Must not be empty.
 */
export const assignBlame = (checker: Checker, blocked: readonly BlockedServer[]): Blame => {
  const senderOf = ({ line }: BlockedServer): BlockedServer | undefined =>
    blocked.find(({ server }) => server === line.line.message?.source)
  const blamed = ({ server }: BlockedServer): Blame => ({ server, cycle: [] })
  const waits = new Map<BlockedServer, BlockedReceive>()
  for (const one of blocked) {
    const { message } = one.line.line
    if (message?.source === undefined) return blamed(one)
    const sender = senderOf(one)
    const sent = findSend(sender, message)
    if (sent === 'never' || sender === undefined) return blamed(one)
    waits.set(one, {
      server: one.server,
      line: one.line.number,
      message,
      ...(sent === 'unknown' ? {} : { sentAt: sent }),
      senderWaitsAt: { server: sender.server, line: sender.line.number },
      wasSent: one.wasSent,
      reasons: one.reasons,
    })
  }
  const path: BlockedServer[] = []
  let at = blocked[0]
  for (; at !== undefined && !path.includes(at); at = senderOf(at)) path.push(at)
  const cycle = path.slice(path.findIndex((one) => one === at))
  // If exactly one line in the cycle fails to match although its message was already sent, blame
  // that line, because it blocks all the others.
  const [wrong, another] = cycle.filter(({ wasSent }) => wasSent)
  if (wrong !== undefined && another === undefined) return blamed(wrong)
  const malformed = findMalformed(cycle, waits)
  if (malformed !== undefined) {
    // The request may only look malformed because its sender is blocked before the line that appends
    // its entry, for example at a vote that was never cast. The fault is then with that vote.
    const suspects = new Set([malformed, ...cycle])
    const unexplained = [...suspects].find(
      (one) => !isExplainedLater(checker, one, senderOf(one) as BlockedServer),
    )
    return blamed(unexplained ?? malformed)
  }
  return {
    server: cycle[0]?.server ?? '',
    cycle: cycle.flatMap((one) => waits.get(one) ?? []),
  }
}

/**
 * Returns the reasons why the sender of an AppendEntries request cannot become leader. Returns an
 * empty list if the sender is or can become leader, or if the line receives no such request.
 */
const whyNotLeader = (checker: Checker, { line }: NumberedLine): readonly Reason[] => {
  const { message } = line
  if (message?.source === undefined || message.type !== 'AppendEntriesRequest') return []
  if (checker.views(message.source).some(({ role }) => textOf(role) === 'Leader')) return []
  const elected = checker.lookAhead({ server: message.source, action: 'BecomeLeader' })
  return elected.explained ? [] : elected.reasons()
}

/** Returns the lowest currentTerm among a server's possible states. */
export const lowestTerm = (checker: Checker, server: string): number =>
  Math.min(...checker.views(server).map(({ currentTerm }) => currentTerm))

/** Describes the server that is blocked at `line`. */
export const describeBlocked = (
  checker: Checker,
  line: NumberedLine,
  later: readonly NumberedLine[],
  reachedEnd: boolean,
): BlockedServer => {
  const { server } = line.line
  const { messages, reasons } = checker.lookAhead(line.line)
  const wasSent = messages > 0
  return {
    server,
    line,
    later,
    reachedEnd,
    wasSent,
    term: lowestTerm(checker, server),
    roles: checker.views(server).map(({ role }) => textOf(role)),
    reasons: wasSent ? reasons() : whyNotLeader(checker, line),
  }
}
