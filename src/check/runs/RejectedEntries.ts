/** Compares each element of `rejectedChanges` with the entries that a run shows at its index. */
import * as E from 'fp-ts/lib/Either.js'
import { CHANGE_ACTIONS } from '../../progress/Reconfiguration.ts'
import type { Index } from '../../raft/Scalars.ts'
import type { TraceLocation } from '../../safety/Findings.ts'
import { showsMembershipChange } from '../../trace/InferredOptions.ts'
import type { ObservedEntry, ObservedMessage, ObservedState } from '../../trace/Observed.ts'
import { namesOf, type RejectedChange, type TraceLine } from '../../trace/RaftTrace.ts'
import type { Doubt } from '../ConformanceResult.ts'
import type { RunFiles } from './PerServerRun.ts'
import { type InputProblem, scanLines } from './TraceSources.ts'

export type LoggedRejection = RejectedChange & TraceLocation

/** Consecutive entries, starting at index `from`. */
type EntryRange = NonNullable<ObservedState['logTail']>

/** Returns the end of the log that a state shows. */
export const entriesIn = ({ logTail, log = [], snapshot }: ObservedState = {}): EntryRange =>
  logTail ?? { from: (snapshot?.lastIncludedIndex ?? 0) + 1, entries: log }

export const requestsChange = (line: TraceLine): boolean =>
  namesOf(line).some((name) => CHANGE_ACTIONS.includes(name))

const termAt = (from: Index | undefined, term: number | undefined): readonly EntryRange[] =>
  from === undefined || term === undefined ? [] : [{ from, entries: [{ term }] }]

const carriedBy = ({ prevLogIndex, prevLogTerm, entries = [] }: ObservedMessage = {}) =>
  prevLogIndex === undefined
    ? []
    : [...termAt(prevLogIndex, prevLogTerm), { from: prevLogIndex + 1, entries }]

const rangesOn = ({ state, message, sent = [] }: TraceLine): readonly EntryRange[] => [
  entriesIn(state),
  ...termAt(state?.lastLogIndex, state?.lastLogTerm),
  ...[message, ...sent].flatMap(carriedBy),
]

/** The facts about the entries at the index of a rejection. */
interface Evidence {
  readonly rejection: LoggedRejection
  /** True if a leader's log shows the change, so that the step that appends it can be corrected. */
  isAppended: boolean
  isChange: boolean
  isCommand: boolean
  /** The terms of the entries at the index. */
  readonly terms: Set<number | undefined>
}

const noteEntry = (evidence: Evidence, entry: ObservedEntry, isLeaderLog: boolean): void => {
  evidence.terms.add(entry.term)
  if (entry.term !== evidence.rejection.term) return
  evidence.isCommand ||= entry.value !== undefined
  evidence.isChange ||= entry.configuration !== undefined
  evidence.isAppended ||= isLeaderLog && entry.configuration !== undefined
}

const noteLine = (evidence: readonly Evidence[], line: TraceLine): void => {
  const isLeader = line.state?.role === 'Leader' || requestsChange(line)
  for (const [k, { from, entries }] of rangesOn(line).entries())
    for (const each of evidence) {
      const entry = entries[each.rejection.index - from]
      if (entry !== undefined) noteEntry(each, entry, isLeader && k === 0)
    }
}

const showElement = ({ index, term }: RejectedChange): string =>
  `rejectedChanges lists ${JSON.stringify({ index, term })}`

/** Returns a problem if the entries that the lines show cannot be the rejected change. */
const findMismatch = ({ rejection, isChange, isCommand, terms }: Evidence): InputProblem[] => {
  const { file, line, index, term } = rejection
  const hasOtherTerm = terms.size > 0 && !terms.has(term) && !terms.has(undefined)
  if (isChange || !(isCommand || hasOtherTerm)) return []
  const found = isCommand ? 'is a command or a no-op' : `has term ${[...terms].join(' or ')}`
  const message = `${showElement(rejection)}, but entry ${index} ${found}, expected the index and term of a configuration entry; correct the element`
  return [{ file, line, message }]
}

/** Returns a problem if a rejection names the wrong entry, or an obstacle if no leader's log shows its entry. */
export const matchRejections = async (
  { files }: RunFiles,
  rejections: readonly LoggedRejection[],
): Promise<E.Either<InputProblem, Doubt | undefined>> => {
  const unseen = { isAppended: false, isChange: false, isCommand: false }
  const evidence = rejections.map((rejection): Evidence => ({
    rejection,
    ...unseen,
    terms: new Set(),
  }))
  let firstChange = Infinity
  for (const { source } of files)
    for await (const { line, number } of scanLines(source)) {
      noteLine(evidence, line)
      if (number < firstChange && showsMembershipChange(line)) firstChange = number
    }
  const [problem] = evidence.flatMap(findMismatch)
  if (problem !== undefined) return E.left(problem)
  const { rejection } = evidence.find(({ isAppended }) => !isAppended) ?? {}
  return E.right(
    rejection && {
      // The step that appends the entry precedes the rejection, and may be any of the changes.
      line: Math.min(firstChange, rejection.line),
      reason: `${showElement(rejection)}, but no leader's log shows that configuration entry`,
      remedy: 'log state.logTail on the line that appends the entry, or correct the element',
    },
  )
}
