/** The moves that append the commands of clients to a leader's log. */
import { clientValue } from '../../mapping/Sessions.ts'
import { namesOf } from '../../trace/RaftTrace.ts'
import {
  commandOf,
  entriesAt,
  observedRanges,
  type ObservedSessionRequest,
  sessionRequestsIn,
  unindexedEntries,
} from '../observed/Commands.ts'
import { observedLastIndex } from '../observed/Observation.ts'
import { lastIncluded, lastIndex } from '../observed/ServerView.ts'
import { attemptWithArguments, commandsByIndex } from './Arguments.ts'
import { isLargeBatch, isListedTwice } from './Batches.ts'
import type { LineSearch } from './CheckContext.ts'
import { chain, isLeader, type SearchMove } from './Moves.ts'
import type { SearchNode } from './Path.ts'
import { attempt } from './Take.ts'

/** Returns the last log index after the line, or undefined if the line does not reveal it. */
export const lastIndexAfter = ({ line }: LineSearch, { view }: SearchNode): number | undefined =>
  observedLastIndex(line.state, lastIncluded(view))

const rangesOf = ({ commandSource }: LineSearch, { view }: SearchNode) =>
  observedRanges(commandSource, lastIncluded(view))

/**
 * Appends commands before index `last` to the log of a node that has just taken ClientRequest, without evaluating
 * the action again. This is sound because the action does not disable itself. Stops where the search has a choice:
 * at an uncertain command, or at another kind of entry, which a principle may append.
 */
const skipCommands = (search: LineSearch, node: SearchNode, last: number): SearchNode => {
  const { context, strategy } = search
  const { interner, entry } = context.vocabulary
  const commandsAt = commandsByIndex(search, node)
  const ranges = rangesOf(search, node)
  const isOtherKind = (index: number): boolean =>
    entriesAt(ranges, index).some(
      (shown) => commandOf(shown) === undefined && Object.keys(shown).some((key) => key !== 'term'),
    )
  let { log, stored } = node.view
  for (let index = lastIndex(node.view) + 1; index < last; index++) {
    const [command, another] = commandsAt(index)
    if (command === undefined || another !== undefined) break
    if (strategy.mayDeviate && isOtherKind(index)) break
    log = interner.append(log, entry(node.view.currentTerm, command))
    if (context.options.AsynchronousStorage) stored = interner.append(stored, log)
  }
  return context.assign(node, { log, stored })
}

const oneRequest: SearchMove = (search, node) => attemptWithArguments(search, node, 'ClientRequest')

/** Returns the number of commands that one ClientRequest of the line must append. Below 2, it is no batch. */
const batchSize = (search: LineSearch, node: SearchNode): number =>
  search.line.args?.v === undefined && !isListedTwice(search, 'ClientRequest')
    ? (lastIndexAfter(search, node) ?? 0) - lastIndex(node.view)
    : 1

/** Returns true if a batch that the line does not show exceeds the limit. One wrong index could otherwise fill the heap. */
const isTooLarge = (search: LineSearch, node: SearchNode, size: number): boolean =>
  size > search.limit && rangesOf(search, node).every(({ entries }) => entries.length < size)

/** Returns true if the line may be a leader's batch that `clientRequest` does not append, because of its size. */
export const mayHideHugeBatch = (search: LineSearch, node: SearchNode): boolean => {
  const { line } = search
  const { role = 'Leader', currentTerm = node.view.currentTerm } = line.state ?? {}
  const names = namesOf(line)
  const staysLeader = isLeader(node) && role === 'Leader' && currentTerm === node.view.currentTerm
  const mayRequest = names.length === 0 ? !line.message : names.includes('ClientRequest')
  return staysLeader && mayRequest && isTooLarge(search, node, batchSize(search, node))
}

/**
 * Takes ClientRequest until the log reaches its logged length, and at least once. Many
 * implementations append a batch of commands in one step. A line that lists the action several times lists each command.
 */
export const clientRequest: SearchMove = (search, start) => {
  const size = batchSize(search, start)
  if (size < 2 || isTooLarge(search, start, size)) return oneRequest(search, start)
  const last = lastIndex(start.view) + size
  // A principle may append an entry during a leadership transfer, when ClientRequest is disabled.
  const skips =
    isLargeBatch(search, size) && start.view.transferTarget === search.context.vocabulary.nil
  let reached = oneRequest(search, start)
  while (reached.some(({ view }) => lastIndex(view) < last))
    reached = chain(reached, (node) => {
      if (lastIndex(node.view) >= last) return [node]
      return oneRequest(search, skips ? skipCommands(search, node, last) : node)
    })
  return reached
}

/**
 * Returns the session requests that are consistent with the line. They come from its arguments if
 * those are complete, and otherwise from its fully logged entries. In a large batch, the index selects the entry.
 */
const possibleSessionRequests = (
  search: LineSearch,
  node: SearchNode,
): readonly ObservedSessionRequest[] => {
  const { c, n, v } = search.line.args ?? {}
  if (c !== undefined && n !== undefined && v !== undefined)
    return [{ clientId: c, sequenceNum: n, value: v }]
  const ranges = rangesOf(search, node)
  const indexed = sessionRequestsIn(entriesAt(ranges, lastIndex(node.view) + 1))
  const inBatch = () => (indexed.length > 0 ? indexed : sessionRequestsIn(unindexedEntries(ranges)))
  const size =
    (lastIndexAfter(search, node) ?? 0) - lastIndex(search.context.viewOf(node.start, node.server))
  const shown = isLargeBatch(search, size)
    ? inBatch()
    : sessionRequestsIn(ranges.flatMap(({ entries }) => entries))
  return shown.filter(
    ({ clientId, sequenceNum, value }) =>
      (c ?? clientId) === clientId && (n ?? sequenceNum) === sequenceNum && (v ?? value) === value,
  )
}

export const sessionRequest: SearchMove = (search, node) =>
  chain(possibleSessionRequests(search, node), ({ clientId, sequenceNum, value }) =>
    attempt(
      search,
      node,
      'SessionRequest',
      clientValue(search.context.vocabulary.interner, clientId),
      sequenceNum,
      search.context.vocabulary.command(value),
    ),
  )
