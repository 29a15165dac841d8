/**
 * Keeps the cost of a line independent of the number of reads before it. A line without an action may have
 * begun a read round, and often no later line tells whether it did. Each read would then add a possible
 * state, and another version of every heartbeat, until the run is inconclusive.
 */
import { textOf } from '../observed/Records.ts'
import type { MessageRange } from '../sent/MessageRows.ts'
import type { CheckContext, LineSearch } from './CheckContext.ts'
import type { SearchNode } from './Path.ts'

/** Returns true if only the responses have numbers. A leader's line then does not tell which of its guesses to keep. */
const isNumberedLate = ({ loggedReadFields: logged }: CheckContext): boolean =>
  logged.has('echo') && logged.has('unnumbered request') && !logged.has('numbered request')

/**
 * Returns true if `earlier` can serve every read that `later` can, and no logged variable but readRound tells
 * them apart. Their states must differ only in readRound, readIndex and readAcks. Beginning another round
 * discards acknowledgments and raises the read index, so it never lets a leader serve a read sooner.
 */
const covers = (context: CheckContext, earlier: SearchNode, later: SearchNode): boolean => {
  const logged = context.loggedReadFields
  const [a, b] = [earlier.view, later.view]
  const coversIndex =
    a.readIndex === b.readIndex ||
    (!logged.has('readIndex') && a.readIndex > 0 && a.readIndex < b.readIndex)
  // In a trace that numbers its rounds, an acknowledgment is valid for only one of them.
  const coversAcks =
    logged.has('readAcks') || logged.has('readRound')
      ? a.readAcks === b.readAcks
      : b.readAcks.items.every((j) => a.readAcks.items.includes(j))
  return coversIndex && coversAcks && earlier.deviations.length <= later.deviations.length
}

const byEarliestRound = ({ view: a }: SearchNode, { view: b }: SearchNode): number =>
  a.readRound - b.readRound ||
  a.readIndex - b.readIndex ||
  b.readAcks.items.length - a.readAcks.items.length

/** Pairs each node that no other covers with the last node that it covers, or else with itself. */
const rangesOf = (context: CheckContext, nodes: readonly SearchNode[]) =>
  context.groupIgnoringRounds(nodes).flatMap((group) => {
    const ranges: { readonly first: SearchNode; last: SearchNode }[] = []
    for (const node of group.toSorted(byEarliestRound)) {
      const range = ranges.find(({ first }) => covers(context, first, node))
      if (range === undefined) ranges.push({ first: node, last: node })
      else range.last = node
    }
    return ranges
  })

/**
 * Removes the nodes that have begun more read rounds than the trace needs so far. If a later line may give
 * the round's number, the node with the most rounds stays as an upper bound for `withLoggedRound`.
 */
export const withoutSpareRounds = (
  { context, hasManyStates }: LineSearch,
  nodes: readonly SearchNode[],
): readonly SearchNode[] => {
  // A few guesses stay, so that the trace has time to show how it logs its rounds.
  if (!hasManyStates || !context.options.ReadIndex || isNumberedLate(context)) return nodes
  const isNumbered = context.loggedReadFields.has('readRound')
  const needed = new Set(
    rangesOf(context, nodes).flatMap(({ first, last }) => (isNumbered ? [first, last] : first)),
  )
  return nodes.filter((node) => needed.has(node))
}

/** Restores the nodes that `withoutSpareRounds` removed, if they fit a round that the line gives. */
export const withLoggedRound = (
  { context, line: { state, message, sent = [] } }: LineSearch,
  nodes: readonly SearchNode[],
): readonly SearchNode[] => {
  if (nodes.length < 2 || !context.options.ReadIndex || isNumberedLate(context)) return nodes
  const logged = [state, message, ...sent].flatMap((each) => each?.readRound ?? [])
  if (logged.length === 0) return nodes
  // The line itself may begin the round.
  const rounds = [...new Set(logged.flatMap((round) => [round - 1, round]))]
  // Until the trace numbers a round, no upper bound is kept.
  const isFirstNumber = !context.loggedReadFields.has('readRound')
  const restored = rangesOf(context, nodes).flatMap(({ first, last }) => {
    const end = isFirstNumber && first.view.readIndex > 0 ? Infinity : last.view.readRound
    return rounds
      .filter((round) => first.view.readRound < round && round < end)
      .map((readRound) => context.assign(first, { readRound }))
  })
  return [...nodes, ...restored]
}

/**
 * Returns true if it does not matter which read round the AppendEntries requests in a range belong to. Their
 * sender has left all of those rounds, so no response can confirm one, and the trace would not show the echo.
 */
export const areRoundsOver = (context: CheckContext, { source, high }: MessageRange): boolean =>
  context.options.ReadIndex &&
  !context.loggedReadFields.has('echo') &&
  context
    .viewsOf(source)
    .every(
      ({ currentTerm, role, readRound }) =>
        high('term') < currentTerm || textOf(role) === 'Follower' || high('readRound') < readRound,
    )
