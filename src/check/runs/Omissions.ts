/**
 * Recognizes a deviation that may be due to a field that the trace omits. The search tries every value that
 * Raft can give such a field, but not every value that a benign deviation can. If a leader understates an
 * unlogged leaderCommit, for example, its follower seems not to commit. Such a run is inconclusive.
 */
import type { ActionName } from '../../raft/Actions.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import type { CheckedLine } from '../Checker.ts'
import type { ConformanceResult } from '../ConformanceResult.ts'
import { lastIndex } from '../observed/ServerView.ts'
import { endsInterruptedStep } from '../search/InterruptedStep.ts'
import { receivedBy } from '../search/Received.ts'
import type { Obstacle } from './Obstacles.ts'
import type { OmissionEvidence } from './OmissionEvidence.ts'
import { OMISSIONS } from './OmittedFields.ts'
import type { RunFiles } from './PerServerRun.ts'
import type { ServerHistory } from './ServerHistory.ts'

/** A line, with the failing deviations that no earlier line has. */
export interface FailingLine {
  readonly checked: CheckedLine
  readonly names: readonly string[]
  /** The state fields that the line omits, and that the header declares to be unchanged. */
  readonly omitted: readonly string[]
  /** The lines through the run's first failing line, in the order of checking. A long prefix is cut off. */
  readonly prefix: readonly TraceLine[]
  /** A summary of each server's lines through this one. */
  readonly histories: ReadonlyMap<string, ServerHistory>
}

interface RunFacts extends Pick<OmissionEvidence, 'claimsPossibleCommits' | 'keepsAcknowledged'> {
  /** True if the options were inferred because the header lists none. */
  readonly isInferred: boolean
}

const mayRestart = (line: TraceLine): boolean =>
  namesOf(line).includes('Restart') || (namesOf(line).length === 0 && line.message === undefined)

/** Returns true if a running server lowers its commitIndex, which no message can justify. */
const lowersCommitIndex = ({ line, before }: CheckedLine): boolean =>
  !mayRestart(line) &&
  before().every(({ commitIndex }) => commitIndex > (line.state?.commitIndex ?? Infinity))

/** Returns true if a follower commits beyond the logged leaderCommit, whatever else the request holds. */
const exceedsLeaderCommit = ({ line: { message, state }, before }: CheckedLine): boolean =>
  before().every(
    ({ commitIndex }) =>
      (state?.commitIndex ?? 0) > Math.max(commitIndex, message?.leaderCommit ?? Infinity),
  )

const hasUnjustifiedCommitIndex = (checked: CheckedLine): boolean =>
  lowersCommitIndex(checked) || exceedsLeaderCommit(checked)

const commitsBeyondLog = ({ state }: TraceLine): boolean =>
  (state?.commitIndex ?? 0) > (state?.lastLogIndex ?? Infinity)

const BASIC_FIELDS = ['currentTerm', 'votedFor', 'role', 'lastLogIndex', 'lastLogTerm'] as const

/** The deviations that depend on no state other than the server's own `BASIC_FIELDS`. */
const LOCAL_DEVIATIONS = [
  /\.(disabled-by-role|currentTerm-lower)$/,
  /^(Restart|Timeout)\.(currentTerm|votedFor)-/,
]

/** Matches deviations that count as `LOCAL_DEVIATIONS` only on a line that starts from the logged log. */
const WRONG_LOG = /^Timeout\.log-(longer|shorter)$|^RequestVoteRequest\.lastLog/

/**
 * Returns true if a deviation cannot be the consequence of a wrong guess on an earlier line, because the
 * server has logged the values that it depends on.
 */
const isSelfEvident = ({ checked: { line, before }, names, histories }: FailingLine): boolean => {
  if (commitsBeyondLog(line)) return true
  const states = [histories.get(line.server)?.previous?.state, line.state]
  // After a deviation, the search may lack entries that the server has logged, because no leader seems to have them.
  const hasLoggedLog = before().some((view) => lastIndex(view) === states[0]?.lastLogIndex)
  const patterns =
    hasLoggedLog && !receivedBy(line) ? [...LOCAL_DEVIATIONS, WRONG_LOG] : LOCAL_DEVIATIONS
  return (
    namesOf(line).length > 0 &&
    states.every((state) => BASIC_FIELDS.every((field) => state?.[field] !== undefined)) &&
    names.some((name) => patterns.some((pattern) => pattern.test(name)))
  )
}

/** Returns true if commitIndex is unjustified, and its previous value was logged and not guessed. */
const showsWrongCommit = ({ checked, histories }: FailingLine): boolean =>
  histories.get(checked.line.server)?.previous?.state?.commitIndex !== undefined &&
  hasUnjustifiedCommitIndex(checked)

/** Joins a Restart to the step that it interrupted, whose message determines the recovered log. */
const wholeStepOf = ({ checked: { line }, histories }: FailingLine): TraceLine => {
  const step = histories.get(line.server)?.previous
  if (step?.interrupted !== true || endsInterruptedStep(step) || !endsInterruptedStep(line))
    return line
  return { ...step, ...(line.state && { state: line.state }) }
}

/**
 * Returns an obstacle if omitted fields could have caused every deviation of the first failing line, and the
 * later failures may be its consequences.
 */
export const omissionAt = (
  failing: readonly FailingLine[],
  { coverage: { fields, actions }, deviations }: ConformanceResult,
  { header, files }: RunFiles,
  { isInferred, claimsPossibleCommits, keepsAcknowledged }: RunFacts,
): Obstacle | undefined => {
  const [first] = failing
  if (first === undefined || failing.some(isSelfEvident) || failing.some(showsWrongCommit))
    return undefined
  const { checked, names, histories } = first
  const { before } = checked
  const line = wholeStepOf(first)
  const neverLogs = (field: string): boolean => !(field in fields)
  const takes = (action: ActionName): boolean => action in actions
  const guessesMembership =
    isInferred &&
    header.options?.includes('SingleServerChanges') === true &&
    !(takes('AddServer') || takes('RemoveServer'))
  const isMerged = files.length > 1
  // A missing line causes one deviation. A leader that counts wrongly deviates again at its next commits.
  const mayLackResponse =
    isMerged &&
    header.complete?.includes('received') !== true &&
    deviations.every(({ name, lines }) => lines === 1 || !names.includes(name))
  const { servers, initialVoters = servers } = header
  const evidence = {
    line,
    before,
    histories,
    prefix: first.prefix,
    neverLogs,
    takes,
    guessesMembership,
    hasSpareServers: isInferred && initialVoters.length < servers.length,
    voterCount: initialVoters.length,
    claimsPossibleCommits,
    keepsAcknowledged,
    mayLackResponse,
    isMerged,
    benign: deviations.filter(({ kind }) => kind === 'benign').map(({ name }) => name),
  }
  const omitted = OMISSIONS.filter(({ applies }) => applies(evidence))
  const explanations = names.map((name) =>
    omitted.filter(({ causes }) => causes.some((pattern) => pattern.test(name))),
  )
  if (explanations.some((each) => each.length === 0)) return undefined
  if (hasUnjustifiedCommitIndex(checked)) return undefined
  return {
    line: checked.number,
    reason: `this line seems to deviate (${names.join(', ')}), but a field that the trace omits may explain it`,
    remedy: `log ${[...new Set(explanations.flat().map(({ remedy }) => remedy))].join(', and ')}`,
  }
}
