/**
 * Tracks the deviations that could be due to a log (a trace file) that ends before its server's last steps.
 * Those steps may have sent messages that the other logs receive.
 *
 * For example, leader s1 sends entry 5 and is killed before it logs that step. Follower s2 logs the
 * request, which then seems never to have been sent. If s2 omits the request's entries, the checker
 * may instead match an older heartbeat, and a later line of s2 deviates. Both lines are excused, which
 * makes the run inconclusive. A deviation that no missing message can explain still fails the run.
 */
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { CheckedLine, Checker } from '../Checker.ts'
import { type FieldDifference, LOG_FIELDS } from '../observed/Observation.ts'
import { textOf } from '../observed/Records.ts'
import { durableIndex, termOfEntry } from '../observed/ServerView.ts'
import { type BlockedServer, lowestTerm } from './Blame.ts'

export const LOG_MAY_END_EARLY = {
  reason: 'this line may depend on a step that another server took after its last logged line',
  remedy: 'log every server until the end of the run, and declare "complete":["steps"]',
}

export interface EndedLogs {
  /** Returns the blocked servers that may be waiting for a missing step, directly or through others. */
  readonly waiting: (blocked: readonly BlockedServer[]) => readonly BlockedServer[]
  /**
   * Notes a line that does not identify its message. If a missing step could have sent that message, the
   * checker may match another one instead. That puts a leader's record of its followers in doubt for the
   * rest of its term, or a follower's entries if the line does not show them.
   */
  readonly noteGuess: (line: TraceLine, hasLines: (server: string) => boolean) => void
  /** Excuses the line of a waiting server, unless no other message could make it match. */
  readonly excuse: (waiting: BlockedServer, checked: CheckedLine) => CheckedLine
  readonly isExcused: (checked: CheckedLine) => boolean
}

const ELECTION_FIELDS = ['currentTerm', 'term', 'votedFor']

/** The fields of a follower's state and messages that depend on the entries that it received. */
const ENTRY_FIELDS = [...LOG_FIELDS, 'success', 'matchIndex']

const differencesOf = ({ divergence }: CheckedLine): readonly FieldDifference[] =>
  (divergence?.unexplained ?? []).flatMap(({ reason }) =>
    reason._tag === 'OtherState' || reason._tag === 'SendsOther' ? reason.differences : [],
  )

/** Returns true if a line receives an AppendEntries request without showing which entries it has. */
const omitsEntries = ({ message = {} }: TraceLine): boolean =>
  message.type === 'AppendEntriesRequest' &&
  (message.entries === undefined || message.prevLogIndex === undefined)

/** Returns true if a field may depend on what the line omits from the message that it receives. */
const dependsOnOmitted = (line: TraceLine, { field }: FieldDifference): boolean => {
  const { message = {}, state } = line
  // The checker may have matched an unrelated message, such as one from an earlier term.
  if (!('type' in message) || message.term === undefined || message.source === undefined)
    return true
  // A candidate's log does not change, so all of its requests in a term are the same.
  if (message.type === 'RequestVoteRequest') return false
  // A missing response may acknowledge more entries and let the leader commit. Its term is logged,
  // so it cannot explain another term or vote.
  if (message.type === 'AppendEntriesResponse') return !ELECTION_FIELDS.includes(field)
  // Other types are not analyzed. A missing vote or snapshot, for example, can change many fields.
  if (message.type !== 'AppendEntriesRequest') return true
  // A longer request may let the follower commit more, but not index 5 if leaderCommit is 4.
  if (field === 'commitIndex')
    return (state?.commitIndex ?? 0) <= (message.leaderCommit ?? Infinity)
  // A follower that logs receiving only entry 4 cannot have gained entry 5 from that request.
  return ENTRY_FIELDS.includes(field) ? omitsEntries(line) : !ELECTION_FIELDS.includes(field)
}

/** Returns true if a server loses a stored entry of its current term, which no message can cause. */
const losesCurrentEntry = ({ line: { state = {} }, before }: CheckedLine): boolean =>
  state.currentTerm !== undefined &&
  before().every(
    (view) =>
      (state.lastLogIndex ?? Infinity) < durableIndex(view) &&
      termOfEntry(view, durableIndex(view)) === state.currentTerm,
  )

/** Returns true if a field of a leader may depend on its matchIndex, nextIndex or commitIndex. */
const dependsOnProgress = (checked: CheckedLine, difference: FieldDifference): boolean => {
  const { field, observed, direction } = difference
  const { state, sent = [] } = checked.line
  // A missing acknowledgment can explain leaderCommit 5, unless the same line logs commitIndex 4.
  if (field === 'leaderCommit') return observed === String(state?.commitIndex ?? observed)
  // Another nextIndex moves the request, and prevLogTerm with it. If the logged prevLogIndex is the
  // expected one, the leader has misreported its own log.
  if (field === 'prevLogTerm')
    return (
      differencesOf(checked).some((other) => other.field === 'prevLogIndex') ||
      !sent.some((message) => 'prevLogIndex' in message)
    )
  // A leader appends an entry when it commits a joint configuration.
  return LOG_FIELDS.includes(field) ? direction !== 'shorter' : !ELECTION_FIELDS.includes(field)
}

/** Returns the term in which a line's server may be the leader, or undefined if it is not. */
const leaderTermOf = ({ line: { state }, before }: CheckedLine): number | undefined => {
  const leader = before().find(({ role }) => textOf(role) === 'Leader')
  const isLeader = state?.role === undefined ? leader !== undefined : state.role === 'Leader'
  return isLeader ? (state?.currentTerm ?? leader?.currentTerm) : undefined
}

/** @param mayEndEarly The servers whose logs may end before their last steps. */
export const createEndedLogs = (checker: Checker, mayEndEarly: readonly string[]): EndedLogs => {
  const excused = new WeakSet<CheckedLine>()
  const termsInDoubt = new Map<string, number>()
  const entriesInDoubt = new Set<string>()
  const dependsOnEntries = ({ server }: TraceLine, { field }: FieldDifference): boolean =>
    entriesInDoubt.has(server) && (field === 'commitIndex' || ENTRY_FIELDS.includes(field))
  // A server sends no message from an earlier term than its own, and none in term 0.
  const maySendLater = (sender: string, { message, state }: TraceLine): boolean => {
    const { source = sender, term = state?.currentTerm ?? Infinity } = message ?? {}
    return source === sender && term >= Math.max(1, lowestTerm(checker, sender))
  }
  return {
    waiting: (blocked) => {
      const senders = mayEndEarly.filter((id) => blocked.every(({ server }) => server !== id))
      const waiting = new Set<BlockedServer>()
      // If s2 waits for the ended log of s1, and s3 waits for s2, then s3 also waits for s1.
      // `senders` grows during the loop.
      for (const sender of senders)
        for (const one of blocked) {
          if (waiting.has(one) || !maySendLater(sender, one.line.line)) continue
          waiting.add(one)
          senders.push(one.server)
        }
      return [...waiting]
    },
    noteGuess: (line, hasLines) => {
      const { source = '', term } = line.message ?? {}
      const hasEnded = mayEndEarly.includes(source) && !hasLines(source)
      if (term === undefined || !hasEnded || !maySendLater(source, line)) return
      // A leader that received a missing acknowledgment of entry 5 may be matched with one of entry
      // 4.
      termsInDoubt.set(line.server, term)
      const showsEntries = Object.keys(line.state ?? {}).some((key) => LOG_FIELDS.includes(key))
      // A follower that logs neither the entries nor its log reveals a wrong guess only later.
      if (omitsEntries(line) && !showsEntries) entriesInDoubt.add(line.server)
    },
    excuse: ({ wasSent }, checked) => {
      const { line } = checked
      const mayDiffer = (one: FieldDifference) =>
        dependsOnOmitted(line, one) || dependsOnEntries(line, one)
      // If no sent message fits, the missing step may have sent one. If one fits, a different
      // message helps only if it could change every field that differs.
      const mayMatch = !wasSent || differencesOf(checked).every(mayDiffer)
      if (mayMatch && !losesCurrentEntry(checked)) excused.add(checked)
      return checked
    },
    isExcused: (checked) => {
      if (excused.has(checked)) return true
      const { line } = checked
      const differences = differencesOf(checked)
      const term = termsInDoubt.get(line.server)
      // The wrong guess may be on an earlier line. A leader can then deviate without any differing
      // field, as when AdvanceCommitIndex is disabled for lack of the missing acknowledgment.
      return term !== undefined && term === leaderTermOf(checked)
        ? differences.every((one) => dependsOnProgress(checked, one))
        : differences.length > 0 && differences.every((one) => dependsOnEntries(line, one))
    },
  }
}
