/** The Leader Completeness Property: a leader has every entry that was committed in an earlier term (§5.4.3). */
import { namesOf } from '../trace/RaftTrace.ts'
import { check, recordGap } from './Findings.ts'
import { commonPrefix } from './LeaderLogs.ts'
import { endsInCrash, interruptedLeaderTerm, type MonitoredStep } from './MonitoredStep.ts'
import { type CommittedEntries, type MonitorState, termFacts } from './MonitorState.ts'
import { reaches } from './Unknown.ts'

/**
 * Checks that the leader of `term` has these entries, if they were committed in an earlier term. Later
 * lines may reveal more of its log, so an unknown result is recorded only if `atEnd` is true.
 */
export const checkLeaderCompleteness = (
  monitor: MonitorState,
  committed: CommittedEntries | undefined,
  term: number,
  atEnd = false,
): void => {
  const leader = monitor.terms.get(term)?.leader
  if (committed === undefined || committed.byTerm >= term || leader === undefined) return
  const common = commonPrefix(monitor.logs, committed.term, term)
  const holds = reaches(common, committed.index)
  if (holds === undefined) {
    if (atEnd) recordGap(monitor.findings, ['LeaderCompleteness'], 'ancestry', leader.at)
    return
  }
  check(monitor.findings, 'LeaderCompleteness', holds, () => [
    `${leader.id} is the leader in term ${term}, but it lacks entry ${common.most + 1}, which was committed in term ${committed.byTerm}.`,
    committed.at,
    ...common.witness,
    leader.at,
  ])
}

/** Requires the leaders of later terms to have entries that no leader has been seen to commit. */
export const requireInLaterLeaders = (monitor: MonitorState, entries: CommittedEntries): void => {
  if (entries.byTerm === Infinity || entries.after !== undefined) return
  // A server that writes its log before its term can have entries from a later term than its own.
  const learned = { ...entries, byTerm: Math.max(entries.byTerm, entries.term) }
  termFacts(monitor, learned.byTerm).learned = learned
  monitor.learned = learned
  checkLeaderCompleteness(monitor, learned, monitor.latestLeaderTerm)
}

/** Returns true if the server crashed during a step whose input the trace does not show. */
const followsUnknownStep = ({ line, restarts, inputUnknown, previousAt }: MonitoredStep) => {
  if (!restarts || line.interrupted !== true) return restarts && inputUnknown
  const previous = previousAt?.content
  const step = previous !== undefined && endsInCrash(previous) ? previous : line
  return step.message?.type === undefined && namesOf(step).every((name) => name === 'Restart')
}

/**
 * Returns true if the server may have committed entries in a step that a crash kept out of the trace.
 * This holds from the restart through the next line that shows commitIndex.
 */
export const mayRecoverUnseenCommit = (step: MonitoredStep): boolean =>
  followsUnknownStep(step) ||
  (step.server.mayHaveUnseenCommit && step.before.commitIndex === undefined)

/**
 * Returns the latest term whose commits a server can know of, or Infinity if that is unknown. This can
 * exceed its own term: it may save a request's leaderCommit, and crash before it saves the request's term.
 */
export const latestKnownTerm = (step: MonitoredStep): number =>
  step.term === undefined || mayRecoverUnseenCommit(step)
    ? Infinity
    : Math.max(
        step.term,
        step.minTerm,
        step.message?.term ?? 0,
        step.server.unsavedLeaderTerm,
        interruptedLeaderTerm(step),
      )

/** Checks Leader Completeness for every term after the last line, whatever the order of lines. */
export const checkAllLeaders = (monitor: MonitorState): void => {
  const terms = [...monitor.terms].sort(([a], [b]) => a - b)
  for (const kind of ['committed', 'learned'] as const) {
    let longest: CommittedEntries | undefined
    for (const [term, { [kind]: entries }] of terms) {
      checkLeaderCompleteness(monitor, longest, term, true)
      if ((entries?.index ?? 0) > (longest?.index ?? 0)) longest = entries
    }
  }
}
