/** Reports the safe deviations of a line that the search has matched. */
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import {
  appendsWithoutCause,
  HEARTBEAT_UNCAPPED,
  isSuspicious,
  type SafeDeviation,
} from '../principles/Deviations.ts'
import { unrequestedChangeOf } from '../principles/WaitingChanges.ts'
import { stepAfter } from '../search/CheckContext.ts'
import type { Mismatch, SearchNode } from '../search/Path.ts'
import type { CheckerState } from '../state/CheckerState.ts'
import { compareWithClosest, divergenceAt } from './ClosestStep.ts'
import { uncappedHeartbeats } from './Heartbeats.ts'

/**
 * Sorts a line's safe deviations by kind, or returns undefined if it has none. A suspicious line also gets
 * its differences from Raft.
 *
 * @param mismatches the reasons why the search with Raft alone failed
 */
export const safeFindingsOf = (
  checkerState: CheckerState,
  numbered: NumberedLine,
  nodes: readonly SearchNode[],
  deviations: readonly SafeDeviation[],
  mismatches: readonly Mismatch[],
) => {
  const { line, number } = numbered
  const uncapped = uncappedHeartbeats(checkerState.context, line, nodes)
  if (deviations.length === 0 && uncapped.length === 0) return undefined
  const onPath = deviations.filter(isSuspicious)
  if (onPath.length === 0 && uncapped.length === 0) return { benign: deviations }
  const divergence =
    onPath.length > 0
      ? compareWithClosest(checkerState, numbered, mismatches).divergence
      : divergenceAt(checkerState, { server: line.server, line: number }, [], [])
  const reasons = [...new Set(divergence.unexplained.map(({ reason }) => reason)), ...uncapped]
  const [node] = nodes
  const unrequested =
    node && onPath.some(appendsWithoutCause)
      ? unrequestedChangeOf(stepAfter(checkerState.context, line, node))
      : undefined
  return {
    benign: deviations.filter((name) => !isSuspicious(name)),
    suspicious: uncapped.length > 0 ? [...onPath, HEARTBEAT_UNCAPPED] : onPath,
    mismatches,
    divergence: { ...divergence, reasons, unexplained: [], ...(unrequested && { unrequested }) },
  }
}
