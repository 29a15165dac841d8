/**
 * Recognizes a deviation that may be due to a field that the trace omits. The search tries every value that
 * Raft can give such a field, but not every value that a benign deviation can. If a leader understates an
 * unlogged leaderCommit, for example, its follower seems not to commit. Such a run is inconclusive.
 */
import type { ActionName } from '../../raft/Actions.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../../trace/RaftTrace.ts'
import type { CheckedLine } from '../Checker.ts'
import type { ConformanceResult, DeviationGroup, Doubt } from '../ConformanceResult.ts'
import { fits, symptomNamed, type SymptomPattern } from '../deviations/Symptoms.ts'
import { lastIndex } from '../observed/ServerView.ts'
import { endsInterruptedStep } from '../search/InterruptedStep.ts'
import { receivedBy } from '../search/Received.ts'
import { createCommitClaims } from './CommitClaims.ts'
import { type OmissionEvidence, showsInventedEntry } from './OmissionEvidence.ts'
import { OMISSIONS } from './OmittedFields.ts'
import { extendHistory, type IndexInTerm, later, type ServerHistories } from './ServerHistory.ts'
import { showsNoInput } from '../observed/LoggingProfile.ts'

interface FailingLine extends CheckedLine {
  /** The failing deviations that no earlier line has. */
  readonly failures: readonly DeviationGroup[]
  /** The server's line before this one. */
  readonly previous: TraceLine | undefined
}

const mayRestart = (line: TraceLine): boolean =>
  namesOf(line).includes('Restart') || showsNoInput(line)

/** Returns true if no message can justify commitIndex: it decreases, or passes the logged leaderCommit. */
const hasUnjustifiedCommitIndex = ({ line, before }: CheckedLine): boolean => {
  const { commitIndex: logged } = line.state ?? {}
  const { leaderCommit = Infinity } = line.message ?? {}
  if (logged === undefined) return false
  return (
    (!mayRestart(line) && before().every(({ commitIndex }) => logged < commitIndex)) ||
    before().every(({ commitIndex }) => logged > Math.max(commitIndex, leaderCommit))
  )
}

const BASIC_FIELDS = ['currentTerm', 'votedFor', 'role', 'lastLogIndex', 'lastLogTerm'] as const

/** The deviations that depend on no state other than the server's own `BASIC_FIELDS`. */
const LOCAL_DEVIATIONS: readonly SymptomPattern[] = [
  { condition: 'disabled', field: 'role' },
  { field: 'currentTerm', direction: 'lower' },
  { subject: ['Restart', 'Timeout'], field: ['currentTerm', 'votedFor'], condition: undefined },
]

/** The deviations that count as `LOCAL_DEVIATIONS` only on a line that starts from the logged log. */
const WRONG_LOG: readonly SymptomPattern[] = [
  { subject: 'Timeout', field: 'log', direction: ['longer', 'shorter'] },
  { subject: 'RequestVoteRequest', field: ['lastLogIndex', 'lastLogTerm'] },
]

/**
 * Returns true if a failure cannot be the consequence of a wrong guess on an earlier line, because the
 * server has logged the values that it depends on.
 */
const isSelfEvident = (failing: FailingLine): boolean => {
  const { line, before, failures, previous } = failing
  const states = [previous?.state, line.state]
  if ((line.state?.commitIndex ?? 0) > (line.state?.lastLogIndex ?? Infinity)) return true
  if (states[0]?.commitIndex !== undefined && hasUnjustifiedCommitIndex(failing)) return true
  // After a deviation, the search may lack entries that the server has logged, because no leader seems to have them.
  const hasLoggedLog = before().some((view) => lastIndex(view) === states[0]?.lastLogIndex)
  const patterns =
    hasLoggedLog && !receivedBy(line) ? [...LOCAL_DEVIATIONS, ...WRONG_LOG] : LOCAL_DEVIATIONS
  return (
    namesOf(line).length > 0 &&
    states.every((state) => BASIC_FIELDS.every((field) => state?.[field] !== undefined)) &&
    failures.map(symptomNamed).some(fits(patterns))
  )
}

/** Joins a Restart to the step that it interrupted, whose message determines the recovered log. */
const wholeStepOf = ({ line, previous: step }: FailingLine): TraceLine =>
  step?.interrupted !== true || endsInterruptedStep(step) || !endsInterruptedStep(line)
    ? line
    : { ...step, ...(line.state && { state: line.state }) }

/** Returns the doubt about a failing line if omitted fields could have caused each of its deviations. */
const doubtAbout = (failing: FailingLine, evidence: OmissionEvidence): Doubt | undefined => {
  if (hasUnjustifiedCommitIndex(failing) || showsInventedEntry(evidence)) return undefined
  const explanations = failing.failures
    .map(symptomNamed)
    .map((symptom) =>
      Object.entries(OMISSIONS).flatMap(([remedy, cases]) =>
        cases.some(({ causes, when }) => fits(causes)(symptom) && when(evidence)) ? [remedy] : [],
      ),
    )
  if (explanations.some(({ length }) => length === 0)) return undefined
  return {
    line: failing.number,
    reason: 'a field that the trace omits may explain this line',
    remedy: `log ${[...new Set(explanations.flat())].join(', and ')}`,
  }
}

/** The way in which a run's lines and options came about. */
interface RunOrigin {
  /** True if the lines come from per-server files. */
  readonly isMerged: boolean
  /** True if the options were inferred because the header lists none. */
  readonly isInferred: boolean
}

export const createOmissionReview = (
  { options = [], complete = [], servers, initialVoters = servers }: TraceHeader,
  { isMerged, isInferred }: RunOrigin,
) => {
  const latest = new Map<string, TraceLine>()
  /** They end with the first failing line. */
  const histories: ServerHistories = new Map()
  const claims = createCommitClaims()
  /** The acknowledgments that leaders log. They end once the failing server may have regained an entry. */
  const acknowledged = new Map<string, IndexInTerm>()
  let mayHaveRegained = false
  let first: FailingLine | undefined
  let isProved = false
  /** Takes each line in the order of checking, with the failing deviations that no earlier line has. */
  const add = (checked: CheckedLine, failures: readonly DeviationGroup[]): void => {
    const { line } = checked
    claims.add(checked)
    const { source = '', term, success, matchIndex: index, entries = [] } = line.message ?? {}
    mayHaveRegained ||= line.server === first?.line.server && entries.length > 0
    if (success && !mayHaveRegained && term !== undefined && index !== undefined)
      acknowledged.set(source, later(acknowledged.get(source), { term, index }))
    if (first === undefined) extendHistory(histories, checked)
    if (failures.length > 0) {
      const failing = { ...checked, failures, previous: latest.get(line.server) }
      first ??= failing
      isProved ||= isSelfEvident(failing)
    }
    latest.set(line.server, line)
  }
  /** Returns a doubt if omitted fields explain the first failing line, and the later ones may follow from it. */
  const doubt = ({ coverage: { fields, actions }, deviations }: ConformanceResult) => {
    if (first === undefined || isProved) return undefined
    const { failures } = first
    const takes = (action: ActionName): boolean => action in actions
    // A missing line causes one deviation. A leader that counts wrongly deviates again at its next commits.
    const recurs = deviations.some(
      ({ name, lines }) => lines > 1 && failures.some((each) => each.name === name),
    )
    const names = deviations.map(({ name }) => name)
    return doubtAbout(first, {
      ...first,
      line: wholeStepOf(first),
      histories,
      initialVoters,
      neverLogs: (field) => !(field in fields),
      takes,
      guessesMembership:
        isInferred &&
        options.includes('SingleServerChanges') &&
        !(takes('AddServer') || takes('RemoveServer')),
      claimsPossibleCommits: claims.arePossible(),
      acknowledged: acknowledged.get(first.line.server),
      mayLackResponse: isMerged && !complete.includes('received') && !recurs,
      isMerged,
      benign: deviations.filter(({ kind }) => kind === 'benign').map(symptomNamed),
      earlier: names.slice(0, names.indexOf(failures[0]?.name ?? '')),
    })
  }
  return { add, doubt }
}
