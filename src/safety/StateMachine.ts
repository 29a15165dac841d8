/** The safety rules for applying entries (§5.3). */
import { showDiffering } from '../trace/explain.ts'
import { check, count, locationOf, recordGap } from './Findings.ts'
import { mayInstallSnapshot, type MonitoredStep } from './MonitoredStep.ts'
import type { IndexFact, MonitorState } from './MonitorState.ts'
import { snapshotIndexOf } from './ServerLog.ts'
import { knownLess } from './Unknown.ts'

/** Returns true if the step's input can replace the state machine, rather than advance it. */
const mayReload = (step: MonitoredStep): boolean =>
  step.restarts ||
  (!step.inputUnknown &&
    mayInstallSnapshot(step) &&
    !knownLess(step.state.lastApplied, step.message?.lastIncludedIndex))

const checkOrder = (
  { findings }: MonitorState,
  step: MonitoredStep,
  previous: IndexFact,
  index: number,
): void => {
  const { server, at } = step
  if (index >= previous.index) return count(findings, 'ApplyOrder', true)
  const snapshot = step.message?.lastIncludedIndex ?? step.state.snapshot?.lastIncludedIndex ?? 0
  if (step.restarts || (mayReload(step) && snapshot > 0)) return
  const holds = (step.inputUnknown || mayReload(step)) && 'unexplainedReset'
  check(findings, 'ApplyOrder', holds, () => [
    `The lastApplied of ${server.id} decreased from ${previous.index} to ${index} without a restart or a new snapshot.`,
    previous.at,
    at,
  ])
}

const compareDigest = (
  { findings, digests }: MonitorState,
  { server, restarts, at }: MonitoredStep,
  index: number,
  digest: string,
): void => {
  const known = digests.get(index)
  if (known === undefined) {
    if (index <= digests.forgottenThrough()) count(findings, 'StateMachineDigest', 'limit')
    return digests.set(index, { digest, server: server.id, compared: false, at: locationOf(at) })
  }
  // A digest that a server merely repeats confirms nothing, and neither does the initial state.
  const isSecondMachine =
    known.server !== server.id || restarts || knownLess(server.lastApplied?.index, index)
  if (known.digest === digest && !(isSecondMachine && index > 0)) return
  known.compared = true
  check(findings, 'StateMachineDigest', known.digest === digest, () => [
    `After applying entry ${index}, ${known.server} has the digest ${showDiffering(known.digest, digest)}, but ${server.id} has ${showDiffering(digest, known.digest)}.`,
    known.at,
    at,
  ])
}

const checkDigests = (monitor: MonitorState, step: MonitoredStep, index: number): void => {
  const { digest, earlierDigests = [], state } = step.line
  const previous = step.server.lastApplied?.index ?? 0
  const shown =
    digest === undefined || state?.lastApplied === undefined ? [] : [...earlierDigests, digest]
  const first = index - shown.length + 1
  shown.forEach((each, offset) => compareDigest(monitor, step, first + offset, each))
  if (shown.length === 0 && index !== previous && index > 0)
    count(monitor.findings, 'StateMachineDigest', 'digest')
  // A state machine that loads a snapshot does not pass through the states before it.
  const loaded = mayReload(step) ? (snapshotIndexOf(monitor, step.server) ?? index) : 0
  const from = Math.max(previous, loaded) + 1
  if (first <= from || monitor.initializing) return
  const { undigested } = monitor
  undigested.from = Math.min(undigested.from, from)
  undigested.to = Math.max(undigested.to, first - 1)
}

/** Checks that lastApplied does not decrease, and that digests agree at each lastApplied. */
export const checkApplied = (monitor: MonitorState, step: MonitoredStep): void => {
  const { server, at } = step
  const { lastApplied: index } = step.state
  if (index === undefined) {
    if (step.inputUnknown || mayReload(step)) server.lastApplied = undefined
    return
  }
  if (server.lastApplied !== undefined) checkOrder(monitor, step, server.lastApplied, index)
  if (step.line.digest !== undefined || index !== server.lastApplied?.index)
    checkDigests(monitor, step, index)
  server.lastApplied = { index, at }
}

/**
 * After the last line, marks StateMachineDigest as not fully checked if only one server logged a
 * digest at an index that another may have applied too. An index that only one server has reached,
 * as is usual at the end of a run, needs no comparison.
 */
export const countUncomparedDigests = ({ findings, digests, undigested }: MonitorState): void => {
  const { from, to } = undigested
  if (from > to) return
  for (const [index, { compared, at }] of digests.entries())
    if (!compared && from <= index && index <= to)
      recordGap(findings, ['StateMachineDigest'], 'uncomparedDigest', at)
  if (from <= digests.forgottenThrough()) count(findings, 'StateMachineDigest', 'limit')
}
