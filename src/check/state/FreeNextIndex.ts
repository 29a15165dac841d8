/** Switches to leaders that choose nextIndex freely, once a trace has shown that they do. */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { BenignDeviation } from '../catalog/Catalog.ts'
import { fieldOf, numberAt, textOf } from '../observed/Records.ts'
import { peerIndex } from '../observed/ServerView.ts'
import { type CheckContext, createLineSearch, rootNode } from '../search/CheckContext.ts'
import { isLeader } from '../search/Moves.ts'
import { pathTo, type SearchNode, withBenign } from '../search/Path.ts'
import { receivedBy } from '../search/Received.ts'
import { type LineSearchResult, searchLine } from '../search/Search.ts'
import { recordPossibleSends } from '../search/UnloggedSends.ts'
import { type CheckerState, fullLogOrPlaceholders, save, statesOf } from './CheckerState.ts'

const freeNextIndex = ({ context, unloggedSendsRecorded }: CheckerState): void => {
  context.undo.assign(context, 'isNextIndexFree', true)
  for (const server of unloggedSendsRecorded) context.undo.remove(unloggedSendsRecorded, server)
  context.heartbeats.length = 0
}

/** Lets leaders choose nextIndex freely from now on if `benign` shows that they do. */
export const noteFreeNextIndex = (
  checkerState: CheckerState,
  benign: readonly BenignDeviation[],
): void => {
  const movesNextIndex =
    benign.includes('pipelined-append') || benign.includes('next-index-lowered')
  if (movesNextIndex && !checkerState.context.isNextIndexFree) freeNextIndex(checkerState)
}

/** Names the deviation by comparing the request that a path receives with its sender's nextIndex. */
const deviationOn = ({ terms }: CheckContext, node: SearchNode): BenignDeviation => {
  const request = pathTo(node).find(({ action }) => action === 'HandleAppendEntriesRequest')
    ?.args[0] as FunctionValue | undefined
  const leader =
    request && terms.get(fieldOf(request, 'source'), numberAt(request, 'term'))?.asLeader
  return leader && numberAt(request, 'prevLogIndex') >= peerIndex(leader.nextIndex, node.server)
    ? 'pipelined-append'
    : 'next-index-lowered'
}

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
  freeNextIndex(checkerState)
  for (const i of context.vocabulary.servers) {
    const server = textOf(i) ?? ''
    const search = createLineSearch(context, { server }, limits.perLine)
    const leaders = statesOf(checkerState, server)
      .map((state) => rootNode(search, state))
      .filter((node) => isLeader(node) && context.terms.get(i, node.view.currentTerm)?.omitsSends)
    recordPossibleSends(search, leaders, (node) => fullLogOrPlaceholders(checkerState, node))
  }
  const found = searchLine(context, statesOf(checkerState, line.server), line, {
    limit: limits.perLine,
  })
  if (found.nodes.length === 0) checkpoint.restore()
  checkpoint.release()
  const nodes = found.nodes.map((node) => withBenign(node, [deviationOn(context, node)]))
  return nodes.length === 0 ? undefined : { ...found, nodes }
}
