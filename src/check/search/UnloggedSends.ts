/** Computes the messages that a server may have sent when its line omits some or all sends. */
import type { ActionName } from '../../raft/Actions.ts'
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import {
  allChunkCounts,
  isCandidate,
  chain,
  commitFurthest,
  isLeader,
  isPreCandidate,
} from './Moves.ts'
import { beforeSnapshot, lowestNextIndex, mayMoveNextIndex } from './NextIndex.ts'
import type { SearchNode } from './Path.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { createLineSearch, type LineSearch, type CheckContext } from './CheckContext.ts'
import { attempt } from './Take.ts'
import { matchesMessage } from '../observed/Observation.ts'
import { textOf, typeOf } from '../observed/Records.ts'
import { lastIndex } from '../observed/ServerView.ts'

/**
 * Returns the node after the leader completes all writes and commits as much as possible, or no
 * nodes if it can commit nothing more. These steps may be unlogged, yet they affect the
 * leaderCommit that it sends. Intermediate values of commitIndex are not considered.
 */
const furtherCommitted = (search: LineSearch, reached: SearchNode): readonly SearchNode[] => {
  const { assign, vocabulary, needsPeers } = search.context
  const { stored, matchIndex } = reached.view
  const written = () => vocabulary.interner.sequence([stored.last])
  const node = stored.length > 1 ? assign(reached, { stored: written() }) : reached
  const maxIndex = needsPeers
    ? Math.max(...((matchIndex as FunctionValue).values as number[]))
    : Infinity
  return commitFurthest(search, node, Math.min(maxIndex, lastIndex(node.view)))
}

const noMessages: readonly FunctionValue[] = []

/**
 * Returns other versions of the AppendEntries requests that a leader may have sent on this line.
 * They carry the highest leaderCommit that it could have reached through unlogged steps. Returns no
 * messages unless the line omits both commitIndex and a request's leaderCommit.
 */
export const sendsWithHigherCommit = (
  context: CheckContext,
  line: TraceLine,
  node: SearchNode,
  limit: number,
): readonly FunctionValue[] => {
  if (!isLeader(node) || line.state?.commitIndex !== undefined) return noMessages
  const omitsLeaderCommit = line.sent?.some(
    (one) => one.type === 'AppendEntriesRequest' && one.leaderCommit === undefined,
  )
  if (omitsLeaderCommit !== true) return noMessages
  const search = createLineSearch(context, line, limit)
  return furtherCommitted(search, node).flatMap(({ view: { commitIndex: leaderCommit } }) =>
    node.sent
      .filter((message) => typeOf(message) === 'AppendEntriesRequest')
      .flatMap((message) => context.vocabulary.withObservedFields(message, { leaderCommit }) ?? [])
      .filter((message) => line.sent?.some((one) => matchesMessage(message, one))),
  )
}

/**
 * Records every request that the server could have sent from the nodes in `reached`. Used for lines
 * that do not log their sends.
 */
export const recordPossibleSends = (search: LineSearch, reached: readonly SearchNode[]): void => {
  const { context, line, i } = search
  const { sent, terms, vocabulary, options } = context
  const further = line.state?.commitIndex === undefined ? furtherCommitted : () => []
  const nodes = chain(reached, (one) => {
    if (textOf(one.view.role) === 'Follower') return []
    const node: SearchNode = one.sent.length === 0 ? one : { ...one, sent: [] }
    return isLeader(node) ? [node, ...further(search, node)] : [node]
  })
  const sentAt = (at: SearchNode, name: ActionName, ...args: readonly Value[]) =>
    chain(attempt(search, at, name, ...args), (next) => next.sent)
  for (const node of nodes) {
    const log = context.fullLogOf(node)
    const add = (messages: readonly FunctionValue[]): void => {
      for (const message of messages) sent.add(message, log)
    }
    for (const j of vocabulary.peersOf(i)) {
      if (isPreCandidate(node)) add(sentAt(node, 'RequestPreVote', j))
      if (isCandidate(node)) add(sentAt(node, 'RequestVote', j))
      if (!isLeader(node)) continue
      if (options.Compaction) {
        const at = beforeSnapshot(search, node, j)
        add(allChunkCounts.flatMap((n) => sentAt(at, 'InstallSnapshot', j, n)))
      }
      const lowest = lowestNextIndex(search, node, j)
      for (const heartbeat of lowest ? sentAt(lowest, 'AppendEntries', j, 0) : []) {
        terms.recordSend(heartbeat)
        sent.addPossible(heartbeat, log, mayMoveNextIndex(context))
      }
    }
    if (node.view.transferTarget !== vocabulary.nil) add(sentAt(node, 'TimeoutNow'))
  }
}
