/**
 * The safety monitor. It reads each line of a trace once, keeps only the facts that the lines state
 * or strictly imply, and reports a violation only if those facts contradict a safety rule whatever
 * the unlogged state was. It does not search, and it does not use the specification's message flow.
 * The approach follows Elle (Kingsbury and Alvaro, 2020): infer little, and show a witness.
 *
 * A derivation may assume other rules, for example that an index and a term identify an entry. A
 * contradiction then still proves that some rule is violated, but it may be reported under the name
 * of a consequence rather than the cause.
 */
import type { ObservedState } from '../trace/Observed.ts'
import type { LineOrder, TraceHeader, TraceLine } from '../trace/RaftTrace.ts'
import { checkAcknowledgments, checkCountedReplicas } from './Acknowledgments.ts'
import { checkAllLeaders, checkCommitment } from './Commitment.ts'
import { checkElections } from './Elections.ts'
import type { TraceLocation } from './Findings.ts'
import { logOf, votersOf } from './LeaderLogs.ts'
import { checkLeader } from './Leaders.ts'
import { type MonitoredStep, readStep } from './MonitoredStep.ts'
import { recordMessages } from './Messages.ts'
import { createMonitorState, type MonitorState, type ServerFacts } from './MonitorState.ts'
import { trackPossibilities } from './Possibilities.ts'
import { checkOpenClaims } from './Quorums.ts'
import { resultOf, type SafetyResult, type SafetyViolation } from './SafetyResult.ts'
import { trackLog } from './ServerLog.ts'
import { checkApplied, checkReads } from './StateMachine.ts'
import { lift } from './UpperBounds.ts'
import { sameVoters } from './Voters.ts'

export interface SafetyMonitor {
  /** Reads the next line. Throws if its server is not in the header; the trace reader rejects that. */
  readonly add: (line: TraceLine, at: TraceLocation) => void
  /** Returns a rough measure of how far a server has progressed, for interleaving several files. */
  readonly progressOf: (server: string) => readonly [term: number, index: number]
  /** Returns the violations found so far, most serious first. */
  readonly violations: () => readonly SafetyViolation[]
  /** Runs the checks that had to wait for the end of the trace. Call it once, after the last line. */
  readonly finish: () => SafetyResult
}

const MEMBERSHIP_ACTIONS = new Set(['AddServer', 'RemoveServer', 'ChangeConfiguration'])

/** Notes whether a step shows that logs can be compacted or that the voters can change. */
const noteFeatures = (monitor: MonitorState, { state, message, actions }: MonitoredStep): void => {
  const { logs } = monitor
  monitor.mayCompact ||=
    (state.snapshot?.lastIncludedIndex ?? 0) > 0 ||
    message?.type === 'InstallSnapshotRequest' ||
    actions.includes('TakeSnapshot')
  const { voters, newVoters = [] } = state.configuration ?? {}
  logs.votersMayChange ||=
    actions.some((name) => MEMBERSHIP_ACTIONS.has(name)) ||
    (voters !== undefined && !sameVoters({ voters, newVoters }, logs.initialConfiguration))
}

const isPreVoting = ({ actions, message, sent }: MonitoredStep): boolean =>
  actions.includes('BecomePreCandidate') ||
  message?.type === 'PreVoteResponse' ||
  sent.some(({ type }) => type === 'PreVoteRequest')

/** Releases a server that has lost its persistent state from keeping its term, vote and entries. */
const loseDisk = (server: ServerFacts): void => {
  server.diskLostInTerm = Math.max(server.diskLostInTerm, server.maxLeaderTerm, server.minTerm)
  server.acknowledged = undefined
  server.vote = undefined
  server.minTerm = 0
}

/** Advances the facts about a server to its state after the line, and returns the line's step. */
const advance = (
  monitor: MonitorState,
  server: ServerFacts,
  line: TraceLine,
  at: TraceLocation,
) => {
  const step = readStep(monitor, server, line, at)
  noteFeatures(monitor, step)
  trackLog(monitor, step)
  trackPossibilities(monitor, step)
  const { role } = step.state
  server.mayBePreCandidate =
    role === undefined ? server.mayBePreCandidate || isPreVoting(step) : role === 'PreCandidate'
  server.leadableTerm = server.mayBePreCandidate ? undefined : (step.term ?? step.leadableTerm)
  server.state = step.state
  server.at = at
  server.hasLogged = true
  return step
}

const checkLine = (
  monitor: MonitorState,
  server: ServerFacts,
  line: TraceLine,
  at: TraceLocation,
) => {
  const step = advance(monitor, server, line, at)
  recordMessages(monitor, step)
  checkElections(monitor, step)
  if (step.leaderTerm !== undefined) checkLeader(monitor, step, step.leaderTerm)
  checkAcknowledgments(monitor, step)
  checkCommitment(monitor, step)
  checkApplied(monitor, step)
  checkReads(monitor, step)
}

/** Reads a server's state from the header. The server may have done anything in earlier terms. */
const initialize = (
  monitor: MonitorState,
  server: ServerFacts,
  initial: ObservedState,
  at: TraceLocation,
): void => {
  const { logs } = monitor
  const { currentTerm = 0, snapshot = { lastIncludedIndex: 0, lastIncludedTerm: 0 } } = initial
  const { lastIncludedIndex: index = 0, lastIncludedTerm: term } = snapshot
  const voters = votersOf(logs, snapshot.configuration)
  if (voters !== undefined && index > 0 && term !== undefined)
    logOf(logs, term).initialSnapshot ??= { index, ...voters, at }
  const state = { snapshot, ...(initial.logTail === undefined && { log: [] }), ...initial }
  checkLine(monitor, server, { server: server.id, state }, at)
  for (const bounds of Object.values(server.may)) lift(bounds, 0, currentTerm - 1)
  server.hasLogged = false
  server.maxLeaderTerm = currentTerm
}

const initializeAll = (monitor: MonitorState, at: TraceLocation): void => {
  const initial = new Map(Object.entries(monitor.header.initial ?? {}))
  monitor.initializing = true
  for (const [id, server] of monitor.servers) {
    const state = initial.get(id)
    if (state !== undefined) initialize(monitor, server, state, at)
  }
  monitor.initializing = false
  // The steps that appended these configurations are not in the trace.
  for (const { configurations } of monitor.logs.byTerm.values())
    for (const each of configurations) monitor.checkedConfigurations.add(each)
  // Only logged steps count as checked. Violations in the initial states remain.
  for (const counts of Object.values(monitor.findings.counts))
    Object.assign(counts, { held: 0, unknown: 0 })
}

/**
 * Returns a monitor for one run of one Raft group.
 *
 * @param order the order in which the lines of different servers will be added
 * @param headerAt the location of the header, which is the witness for initial states
 */
export const createMonitor = (
  header: TraceHeader,
  order: LineOrder,
  headerAt: TraceLocation,
): SafetyMonitor => {
  const monitor = createMonitorState(header, order)
  initializeAll(monitor, headerAt)
  let events = 0
  let violations: readonly SafetyViolation[] = []
  return {
    add: (line, at) => {
      const server = monitor.servers.get(line.server)
      if (server === undefined) throw new Error(`server ${line.server} is not in the header`)
      events++
      if (line.diskLost === true) loseDisk(server)
      if (header.mayLoseLines === true) {
        // Missing lines are equivalent to an opaque line that shows nothing.
        checkAcknowledgments(monitor, advance(monitor, server, { server: server.id }, at))
        server.lastApplied = undefined
      }
      checkLine(monitor, server, line, at)
    },
    progressOf: (id) => {
      const { minTerm = 0, logLength = 0, state } = monitor.servers.get(id) ?? {}
      // A leader goes first, because its lines explain its followers' entries.
      return [minTerm, state?.role === 'Leader' ? logLength - 0.5 : logLength]
    },
    violations: () => {
      if (violations.length < monitor.findings.violations.size)
        violations = resultOf(monitor, events).violations
      return violations
    },
    finish: () => {
      checkOpenClaims(monitor)
      checkCountedReplicas(monitor)
      checkAllLeaders(monitor)
      return resultOf(monitor, events)
    },
  }
}
