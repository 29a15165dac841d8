/** Compares each element of `rejectedChanges` with the entries that a run shows at its index. */
import * as E from 'fp-ts/lib/Either.js'
import { CHANGE_ACTIONS } from '../../progress/Reconfiguration.ts'
import type { Index } from '../../raft/Scalars.ts'
import type { TraceLocation } from '../../safety/Findings.ts'
import { showsMembershipChange } from '../../trace/InferredOptions.ts'
import type { ObservedEntry } from '../../trace/Observed.ts'
import { namesOf, type RejectedChange, type TraceLine } from '../../trace/RaftTrace.ts'
import type { Doubt } from '../ConformanceResult.ts'
import { entriesAt, observedRanges } from '../observed/Commands.ts'
import type { RunFiles } from './PerServerRun.ts'
import { type InputProblem, scanLines } from './TraceSources.ts'

export type LoggedRejection = RejectedChange & TraceLocation

export const requestsChange = (line: TraceLine): boolean =>
  namesOf(line).some((name) => CHANGE_ACTIONS.includes(name))

const termAt = (index: Index | undefined, term: number | undefined) =>
  index === undefined || term === undefined ? [] : [{ before: index - 1, entries: [{ term }] }]

/** Returns the entries that a line shows, including those of which it shows only the term. */
const rangesOn = (line: TraceLine) => [
  ...observedRanges(line, 0),
  ...termAt(line.state?.lastLogIndex, line.state?.lastLogTerm),
  ...[line.message, ...(line.sent ?? [])].flatMap((m) => termAt(m?.prevLogIndex, m?.prevLogTerm)),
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

const noteLine = (evidence: readonly Evidence[], line: TraceLine): void => {
  const { server, state = {} } = line
  const isLeader = state.role === 'Leader' || requestsChange(line)
  const ranges = rangesOn(line)
  const leaderLog = isLeader ? observedRanges({ server, state }, 0) : []
  for (const each of evidence) {
    const { index, term } = each.rejection
    const isChange = (it: ObservedEntry) => it.term === term && it.configuration !== undefined
    for (const entry of entriesAt(ranges, index)) {
      each.terms.add(entry.term)
      each.isCommand ||= entry.term === term && entry.value !== undefined
      each.isChange ||= isChange(entry)
    }
    each.isAppended ||= entriesAt(leaderLog, index).some(isChange)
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
