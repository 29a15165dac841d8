/** The safety rules for applying entries and serving reads (§5.3, §8). */
import { assuming, check, count, locationOf } from './Findings.ts'
import { logOf } from './LeaderLogs.ts'
import { type MonitoredStep, mayHandle } from './MonitoredStep.ts'
import type { IndexFact, MonitorState, PendingRead } from './MonitorState.ts'
import { atLeast } from './Unknown.ts'

/** Checks that lastApplied does not decrease, and that digests agree at each lastApplied. */
export const checkApplied = ({ findings, digests }: MonitorState, step: MonitoredStep): void => {
  const { server, at } = step
  const { lastApplied: index } = step.state
  const previous = server.lastApplied
  const mayReset = step.restarts || mayHandle(step, 'InstallSnapshotRequest')
  if (mayReset) server.lastApplied = undefined
  if (index === undefined) return
  server.lastApplied = { index, at }
  if (previous !== undefined && !mayReset)
    check(findings, 'ApplyOrder', index >= previous.index, () => [
      `The lastApplied of ${server.id} decreased from ${previous.index} to ${index} without a restart.`,
      previous.at,
      at,
    ])
  else if (step.opaque) count(findings, 'ApplyOrder', false)
  const { digest } = step.line
  if (digest === undefined || step.line.state?.lastApplied === undefined) {
    if (index !== (previous?.index ?? 0)) count(findings, 'StateMachineDigest', false)
    return
  }
  const known = digests.get(index)
  if (known === undefined) return digests.set(index, { digest, at: locationOf(at) })
  check(findings, 'StateMachineDigest', known.digest === digest, () => [
    `Two state machines have different digests after applying entry ${index}.`,
    known.at,
    at,
  ])
}

const beginRead = (
  { leaderCommits }: MonitorState,
  { server, state, at }: MonitoredStep,
): PendingRead => {
  // A leader may serve a read before it has applied entries that it has just committed.
  const exempt = (state.role ?? 'Leader') === 'Leader' ? server.id : undefined
  let committed: IndexFact | undefined
  for (const [id, commit] of leaderCommits)
    if (id !== exempt && commit.index > (committed?.index ?? 0)) committed = commit
  return { committed, at }
}

/** Returns the reads that a step serves. A read whose start is not logged is undefined. */
const servedReads = (monitor: MonitorState, step: MonitoredStep): (PendingRead | undefined)[] => {
  const { server, actions } = step
  const { reads: marks } = step.line
  if (step.restarts) server.reads.clear()
  for (const id of marks?.begun ?? []) server.reads.set(id, beginRead(monitor, step))
  if (marks?.served !== undefined) {
    const reads = marks.served.map((id) => server.reads.get(id))
    for (const id of marks.served) server.reads.delete(id)
    return reads
  }
  // A lease read begins and ends in a single step.
  if (actions.includes('ServeLeaseRead')) return [beginRead(monitor, step)]
  return actions.includes('ServeRead') ? [undefined] : []
}

/** Checks that each read served by a step reflects the entries committed before the read began. */
export const checkReads = (monitor: MonitorState, step: MonitoredStep): void => {
  const { server, leaderTerm, at } = step
  const { commitIndex, lastApplied: index = commitIndex } = step.state
  for (const read of servedReads(monitor, step)) {
    const required =
      read !== undefined && monitor.order === 'real-time' ? (read.committed?.index ?? 0) : undefined
    check(monitor.findings, 'ReadFreshness', atLeast(index, required), () => [
      `${server.id} served a stale read at index ${String(index)}, although entry ${String(required)} was committed before the read began.`,
      read?.committed?.at,
      read?.at,
      assuming(at, ['real-time']),
    ])
    if (leaderTerm === undefined) continue
    const { inherited, firstOwn } = logOf(monitor.logs, leaderTerm)
    // The rule is known to hold only if commitIndex covers every entry that may be inherited.
    const holds =
      atLeast(commitIndex, inherited?.index ?? 0) &&
      (atLeast(commitIndex, firstOwn - 1) === true || undefined)
    check(monitor.findings, 'ReadAfterOwnCommit', holds, () => [
      `Leader ${server.id} served a read with commitIndex ${String(commitIndex)}, before it knew whether its inherited entries through index ${String(inherited?.index)} were committed (§8).`,
      inherited?.at,
      at,
    ])
  }
}
