/**
 * Decides which line to report when the per-server logs (trace files) cannot be merged, that is,
 * when no interleaving lets every message be received after it was sent.
 */
import deepEqual from 'deep-eql'
import type { ObservedMessage } from '../../trace/Observed.ts'
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import type { Checker } from '../Checker.ts'
import { textOf } from '../observed/Records.ts'
import type { ServerView } from '../observed/ServerView.ts'
import type { Reason, BlockedReceive } from '../reasons/Divergence.ts'
import type { LogCursor } from './LogCursor.ts'

/** A server whose next line does not match the specification, given the messages sent so far. */
export interface BlockedServer extends Pick<BlockedReceive, 'server' | 'wasSent' | 'reasons'> {
  readonly line: NumberedLine
  /** The lines after `line`, up to the lookahead limit. */
  readonly later: readonly NumberedLine[]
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
  (Object.keys(received) as (keyof ObservedMessage)[]).every(
    (field) => !(field in sent) || deepEqual(sent[field], received[field]),
  )

const receivesRequest = ({ line: { line } }: BlockedServer): boolean =>
  line.message?.type?.endsWith('Response') !== true

/** Returns true if one of the sender's remaining lines may handle a request from a blocked server, in the right term. */
const mayRespond = (sender: BlockedServer, { server, line: { line } }: BlockedServer): boolean => {
  // A granted pre-vote carries the requested term instead of its sender's.
  const term = line.message?.type === 'PreVoteResponse' ? undefined : line.message?.term
  return [sender.line, ...sender.later].some(
    ({ line: { message, state } }) =>
      (message?.source ?? server) === server &&
      (state?.currentTerm ?? term) === (term ?? state?.currentTerm),
  )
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

const waitOf = (blocked: BlockedServer, sender: BlockedServer): BlockedReceive => {
  const { server, line, wasSent, reasons } = blocked
  const { message = {} } = line.line
  const send = [sender.line, ...sender.later].find((each) =>
    each.line.sent?.some((sent) => messagesAgree(sent, message)),
  )
  return {
    server,
    line: line.number,
    message,
    ...(send && { sentAt: { server: sender.server, line: send.number } }),
    senderWaitsAt: { server: sender.server, line: sender.line.number },
    wasSent,
    reasons,
  }
}

/**
 * Chooses the line to report when every server with lines left is blocked. A line is at fault if it would not match
 * even after its sender's next steps. The other lines only wait for it. If no such line stands out, the result is
 * the whole wait-for cycle.
 *
 * @param blocked The blocked servers. Must not be empty.
 */
export const assignBlame = (checker: Checker, blocked: readonly BlockedServer[]): Blame => {
  // A line waits only for its own server if its sender is unknown or has no lines left.
  const senderOf = (one: BlockedServer): BlockedServer =>
    blocked.find(({ server }) => server === one.line.line.message?.source) ?? one
  const orphan = blocked.find((one) => senderOf(one) === one)
  if (orphan !== undefined) return { server: orphan.server, cycle: [] }
  const path: BlockedServer[] = []
  let at = blocked[0] as BlockedServer
  for (; !path.includes(at); at = senderOf(at)) path.push(at)
  const cycle = path.slice(path.indexOf(at))
  const waits = cycle.map((one) => waitOf(one, senderOf(one)))
  const unsent = cycle.filter((_, k) => waits[k]?.sentAt === undefined)
  const isStuck = (one: BlockedServer): boolean => !isExplainedLater(checker, one, senderOf(one))
  const stuck = unsent.filter(isStuck)
  const suspects = (stuck.length > 0 ? stuck : unsent).filter(({ reasons }) => reasons.length === 0)
  const [culprit] =
    [
      // Without matchIndex, an earlier acknowledgment looks like the one that a leader still waits for.
      cycle.filter((one) => one.wasSent && isStuck(one)),
      suspects.filter((one) => !receivesRequest(one) && !mayRespond(senderOf(one), one)),
      // A server that receives a malformed request may never send the response that its peer waits for.
      stuck.length === 1 ? suspects : suspects.filter(receivesRequest),
    ].find(({ length }) => length === 1) ?? []
  return { server: (culprit ?? at).server, cycle: culprit ? [] : waits }
}

/**
 * Returns the reasons why the sender of an AppendEntries request cannot become leader. Returns an
 * empty list if the sender is not running for that term, if it can win, or if the line receives no such request.
 */
const whyNotLeader = (checker: Checker, { line }: NumberedLine): readonly Reason[] => {
  const { message } = line
  if (message?.source === undefined || message.type !== 'AppendEntriesRequest') return []
  const { term = Infinity } = message
  const isRunning = ({ role, currentTerm }: ServerView): boolean =>
    textOf(role) === 'Candidate'
      ? currentTerm <= term
      : textOf(role) !== 'Leader' && currentTerm < term
  if (!checker.views(message.source).every(isRunning)) return []
  const elected = checker.lookAhead({ server: message.source, action: 'BecomeLeader' })
  return elected.explained ? [] : elected.reasons()
}

/** Returns the lowest currentTerm among a server's possible states. */
export const lowestTerm = (checker: Checker, server: string): number =>
  Math.min(...checker.views(server).map(({ currentTerm }) => currentTerm))

/**
 * Describes a blocked server, reading ahead up to `maxLines` lines without checking them. Returns
 * undefined if the log has no lines left.
 */
export const describeBlocked = async (
  checker: Checker,
  { log, ahead }: LogCursor,
  maxLines: number,
): Promise<BlockedServer | undefined> => {
  const line = ahead.at(-1)
  if (line === undefined) return undefined
  const read: NumberedLine[] = []
  for (let next; ahead.length + read.length < maxLines && (next = await log.next());)
    read.push(next)
  ahead.unshift(...read.reverse())
  const found = checker.lookAhead(line.line)
  const wasSent = found.messages > 0
  const reasons = wasSent ? found.reasons() : whyNotLeader(checker, line)
  return { server: line.line.server, line, later: ahead.slice(0, -1).reverse(), wasSent, reasons }
}
