/** Switches to leaders that choose nextIndex freely, once a trace has shown that they do. */
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { textOf } from '../observed/Records.ts'
import { createLineSearch, rootNode } from '../search/CheckContext.ts'
import { isLeader } from '../search/Moves.ts'
import { withDeviations } from '../search/Path.ts'
import { receivedBy } from '../search/Received.ts'
import type { LineSearchResult } from '../search/Search.ts'
import { EXACT } from '../search/Strategy.ts'
import { recordPossibleSends } from '../search/UnloggedSends.ts'
import { type CheckerState, save, statesOf } from './CheckerState.ts'
import { search } from './CurrentSearch.ts'
import { NEXT_INDEX_MOVED } from '../principles/Deviations.ts'

/**
 * Retries a line that does not log where its received request starts, assuming that the leaders
 * that omit their sends have chosen nextIndex freely. Returns undefined, and changes nothing, if the
 * line still does not match.
 */
export const searchWithFreeNextIndex = (
  checkerState: CheckerState,
  line: TraceLine,
): LineSearchResult | undefined => {
  const { context, limits } = checkerState
  if (context.isNextIndexFree || receivedBy(line)?.prevLogIndex !== undefined) return undefined
  const checkpoint = save(checkerState)
  context.undo.assign(context, 'isNextIndexFree', true)
  for (const i of context.vocabulary.servers) {
    const server = textOf(i) ?? ''
    const sender = createLineSearch(context, { server }, limits.perLine)
    const leaders = statesOf(checkerState, server)
      .map((state) => rootNode(sender, state))
      .filter(
        (node) => isLeader(node) && context.terms.get(i, node.view.currentTerm)?.unloggedSender,
      )
    recordPossibleSends(sender, leaders, context.fullLogOf)
  }
  const found = search(checkerState, line, EXACT)
  if (found.nodes.length === 0) checkpoint.restore()
  checkpoint.release()
  const nodes = found.nodes.map((node) => withDeviations(node, [NEXT_INDEX_MOVED]))
  return nodes.length === 0 ? undefined : { ...found, nodes }
}
