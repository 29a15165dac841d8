/**
 * Applies a line's input: the action that the line names or, if it names no action, every possible
 * input.
 */
import { type ActionName, actions } from '../../raft/Actions.ts'
import type { FunctionValue } from '../../tla/Embedding.ts'
import { isSend } from '../../trace/RaftTrace.ts'
import { applyEntries, takeSnapshot } from './AppliedEntries.ts'
import { clientRequest, lastIndexAfter, sessionRequest } from './ClientRequests.ts'
import { completeNamedWrite, rulesOutWrite } from './CompletedWrites.ts'
import { attemptWithArguments } from './Arguments.ts'
import {
  advanceCommitIndex,
  chain,
  commitEachIndex,
  isLeader,
  sendsBy,
  type SearchMove,
} from './Moves.ts'
import { coversUnwrittenCommits } from '../principles/Handlers.ts'
import { underLease } from './HeartbeatLeases.ts'
import { isUnlikelyInput } from './GuessedInputs.ts'
import { inputTraits } from './InputTraits.ts'
import type { SearchNode } from './Path.ts'
import type { LineSearch } from './CheckContext.ts'
import { EXACT } from './Strategy.ts'
import { attempt, receive } from './Take.ts'
import { lastIndex } from '../observed/ServerView.ts'

/**
 * Serves a read, first applying any entries that the read needs, because ApplyEntry may not have
 * been logged.
 */
const serve = (
  search: LineSearch,
  node: SearchNode,
  name: 'ServeRead' | 'ServeLeaseRead',
): readonly SearchNode[] => {
  const { lastApplied, readIndex, commitIndex } = node.view
  const needed = name === 'ServeRead' ? readIndex : commitIndex
  const nodes = lastApplied < needed ? applyEntries(search, node) : [node]
  return chain(nodes, (applied) => attempt(search, applied, name))
}

/**
 * Handles an AppendEntries request. With AsynchronousStorage, the specification responds at once, for the
 * entries that are already durable. A follower that finishes its write before it responds behaves as if
 * that response were lost, the write completed, and the request arrived again. If the line does not
 * show the response's matchIndex, both are possible.
 */
const handleAppendEntries = (search: LineSearch, node: SearchNode, m: FunctionValue) => {
  const name = 'HandleAppendEntriesRequest'
  const atOnce = receive(search, node, name, m)
  const { line, context } = search
  const isShown = line.sent?.some((one) => 'matchIndex' in one) === true
  if (!context.options.AsynchronousStorage || isShown) return atOnce
  const { state } = context.run(name, [m], node.state) ?? node
  const view = context.viewOf(state, node.server)
  if (view.stored.length === 1 || view.log === node.view.log) return atOnce
  const disk = context.vocabulary.interner.sequence([view.stored.last])
  const written = context.assign({ ...node, state, view }, { stored: disk })
  return [...atOnce, ...receive(search, written, name, m)]
}

/**
 * Handles an InstallSnapshot request. The specification acknowledges a snapshot of committed entries only
 * once they are durable, but the principle `Respond` allows it earlier. Unless the line shows both
 * durableIndex and the response, an early acknowledgment is possible, and it leaves the writes pending.
 * Completing them would turn a later crash that loses them into a false alarm.
 */
const handleInstallSnapshot = (search: LineSearch, node: SearchNode, m: FunctionValue) => {
  const name = 'HandleInstallSnapshotRequest'
  const usual = receive(search, node, name, m)
  const { line, context } = search
  const isShown =
    line.state?.durableIndex !== undefined && line.sent?.some((one) => 'done' in one) === true
  if (isShown || !coversUnwrittenCommits(node.view, m)) return usual
  const { stored } = node.view
  const written = context.assign(node, {
    stored: context.vocabulary.interner.sequence([stored.last]),
  })
  const early = receive({ ...search, strategy: EXACT }, written, name, m)
    .map((after) => context.assign(after, { stored }))
    .filter(({ sent, state }) => context.run('Respond', sent.slice(-1), state) !== undefined)
  return [...usual, ...early]
}

/**
 * Returns the nodes reached by taking the action `name`, with parameters inferred from the line.
 * For an action that handles a message, `m` is that message.
 */
export const takeNamedAction = (
  search: LineSearch,
  node: SearchNode,
  name: ActionName,
  m: FunctionValue | undefined,
): readonly SearchNode[] => {
  if (isSend(name)) return sendsBy(search, node, name)
  switch (name) {
    case 'TakeSnapshot':
      return takeSnapshot(search, node)
    case 'ServeRead':
      return serve(search, node, name)
    case 'ServeLeaseRead':
      return underLease(search, node, name, (leased) => serve(search, leased, name))
    case 'LeaseLapsed':
      return underLease(search, node, name, (leased) => attempt(search, leased, name))
    case 'HandleAppendEntriesRequest':
      return m === undefined ? [] : handleAppendEntries(search, node, m)
    case 'HandleInstallSnapshotRequest':
      return m === undefined ? [] : handleInstallSnapshot(search, node, m)
    case 'CompleteWrite':
      return completeNamedWrite(search, node)
    case 'ClientRequest':
      return clientRequest(search, node)
    case 'SessionRequest':
      return sessionRequest(search, node)
    case 'AdvanceCommitIndex':
      return advanceCommitIndex(search, node)
    default:
      if (!actions[name].parameters.includes('m')) return attemptWithArguments(search, node, name)
      return m === undefined ? [] : receive(search, node, name, m)
  }
}

/**
 * Takes an input on a leader. If the input is not enabled, retries after advancing commitIndex as
 * far as possible, because AdvanceCommitIndex need not be logged.
 */
const takeLeaderInput = (
  search: LineSearch,
  node: SearchNode,
  name: ActionName,
): readonly SearchNode[] => {
  const reached = takeNamedAction(search, node, name, undefined)
  if (reached.length > 0) return reached
  const [committed] = commitEachIndex(search, node)
  return committed === undefined ? [] : takeNamedAction(search, committed, name, undefined)
}

/**
 * Returns true if the line rules out Restart, which is the most expensive input to try. A restart
 * never produces a leader, and it cannot lengthen the log unless a write is pending.
 */
const rulesOutRestart = (search: LineSearch, node: SearchNode): boolean =>
  search.line.state?.role === 'Leader' ||
  (node.view.stored.length < 2 && (lastIndexAfter(search, node) ?? 0) > lastIndex(node.view))

/**
 * Returns the successors for a line that names no action and receives no message: the node itself
 * (a stuttering step) and the result of each input that it may have taken.
 */
export const anyInput: SearchMove = (search, node) => [
  node,
  ...chain(search.context.guessedInputs, (name) => {
    if (isUnlikelyInput(search, node, name)) return []
    if (name === 'Restart' && rulesOutRestart(search, node)) return []
    if (name === 'CompleteWrite' && rulesOutWrite(search, node)) return []
    if (inputTraits[name].triedOn === 'any server')
      return takeNamedAction(search, node, name, undefined)
    return isLeader(node) ? takeLeaderInput(search, node, name) : []
  }),
]
