/** What a server may have sent without a word from its line. */
import type { ActionName } from '../../raft/Actions.ts'
import { type FunctionValue, prefix, type SequenceValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import { allPieces, campaigns, chain, commitAll, leads, preCampaigns } from './Moves.ts'
import { beforeSnapshot, indexOf, lowestNextIndex } from './NextIndex.ts'
import type { SearchNode } from './Path.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { attempt, huntFor, type LineSearch, type CheckContext } from './Scene.ts'
import { matchesMessage } from '../observed/Observation.ts'
import { fieldOf, textOf } from '../observed/Records.ts'
import { lastIndex } from '../observed/ServerView.ts'

/**
 * A leader that has committed all that it can, with all of its writes done, which a line may leave
 * unsaid: the only other leaderCommit that it may have sent.
 */
const furtherCommitted = (hunt: LineSearch, reached: SearchNode): readonly SearchNode[] => {
  const { assign, vocabulary, needsPeers } = hunt.scene
  const { stored, matchIndex } = reached.view
  const written = () => vocabulary.interner.sequence([stored.last])
  const point = stored.length > 1 ? assign(reached, 'stored', written()) : reached
  const most = needsPeers
    ? Math.max(...((matchIndex as FunctionValue).values as number[]))
    : Infinity
  return commitAll(hunt, point, Math.min(most, lastIndex(point.view)))
}

const noMessages: readonly FunctionValue[] = []

/**
 * Of what a line shows of its sends without leaderCommit: the same with the other one that the leader may
 * have had.
 */
export const withOtherCommit = (
  scene: CheckContext,
  line: TraceLine,
  point: SearchNode,
  limit: number,
): readonly FunctionValue[] => {
  if (!leads(point) || line.state?.commitIndex !== undefined) return noMessages
  const isOpen = line.sent?.some(
    (one) => 'type' in one && one.type === 'AppendEntriesRequest' && one.leaderCommit === undefined,
  )
  if (isOpen !== true) return noMessages
  const hunt = huntFor(scene, line, limit)
  return furtherCommitted(hunt, point).flatMap(({ view: { commitIndex: leaderCommit } }) =>
    point.sent
      .filter((message) => textOf(fieldOf(message, 'type')) === 'AppendEntriesRequest')
      .flatMap((message) => scene.vocabulary.messageLike(message, { leaderCommit }) ?? [])
      .filter((message) => line.sent?.some((one) => matchesMessage(message, one))),
  )
}

/** So many heartbeats are remembered: a leader soon sends others. */
const MOST_HEARTBEATS = 32

/** Takes the heartbeat that a leader can send to a peer. Most of its states have the same one. */
const allowHeartbeat = (
  hunt: LineSearch,
  point: SearchNode,
  j: Value,
  log: SequenceValue,
): void => {
  const { sent, heartbeats, isNextIndexFree } = hunt.scene
  const { server: i, view } = point
  const before = prefix(log, Math.max(0, indexOf(view.nextIndex, j) - 1))
  const isKnown = heartbeats.some(
    (one) =>
      one.before === before &&
      one.j === j &&
      one.i === i &&
      one.view.commitIndex === view.commitIndex &&
      one.view.currentTerm === view.currentTerm &&
      one.view.readRound === view.readRound,
  )
  if (isKnown) return
  const heartbeat = attempt(hunt, point, 'AppendEntries', j, 0)[0]?.sent[0]
  if (heartbeat === undefined) return
  sent.allow(heartbeat, log, isNextIndexFree)
  if (heartbeats.unshift({ i, j, view, before }) > MOST_HEARTBEATS) heartbeats.pop()
}

/** Takes what the server may have sent where its line, which shows no sends, led to. */
export const mayHaveSent = (
  hunt: LineSearch,
  reached: readonly SearchNode[],
  logOf: (point: SearchNode) => SequenceValue,
): void => {
  const { scene, line, i } = hunt
  const { sent, vocabulary, options } = scene
  const further = line.state?.commitIndex === undefined ? furtherCommitted : () => []
  const points = chain(reached, (one) => {
    if (textOf(one.view.role) === 'Follower') return []
    const point: SearchNode = one.sent.length === 0 ? one : { ...one, sent: [] }
    return leads(point) ? [point, ...further(hunt, point)] : [point]
  })
  const sentAt = (at: SearchNode, name: ActionName, ...args: readonly Value[]) =>
    chain(attempt(hunt, at, name, ...args), (next) => next.sent)
  for (const point of points) {
    const log = logOf(point)
    const add = (messages: readonly FunctionValue[]): void => {
      for (const message of messages) sent.add(message, log)
    }
    for (const j of vocabulary.peersOf(i)) {
      if (preCampaigns(point)) add(sentAt(point, 'RequestPreVote', j))
      if (campaigns(point)) add(sentAt(point, 'RequestVote', j))
      if (!leads(point)) continue
      if (options.Compaction)
        for (const at of beforeSnapshot(hunt, point, j))
          add(allPieces.flatMap((n) => sentAt(at, 'InstallSnapshot', j, n)))
      for (const at of lowestNextIndex(hunt, point, j)) allowHeartbeat(hunt, at, j, log)
    }
    if (point.view.transferTarget !== vocabulary.nil) add(sentAt(point, 'TimeoutNow'))
  }
}
