/** Takes the internal actions that a line does not name, but that its logged values require. */
import type { MessageType } from '../../trace/Variables.ts'
import { applyEntries } from './AppliedEntries.ts'
import type { LineSearch } from './CheckContext.ts'
import { takeNamedAction } from './Inputs.ts'
import { advanceCommitIndex, isCandidate, isLeader, isPreCandidate } from './Moves.ts'
import type { SearchNode } from './Path.ts'
import { attempt } from './Take.ts'

export const hasUnmatchedSend = ({ unmatchedSends = [] }: SearchNode, type: MessageType): boolean =>
  unmatchedSends.some((m) => m.type === type)

/**
 * Takes BecomeLeader if the line logs the role Leader, or if the line logs no role but sends an
 * AppendEntries request.
 */
const inferLeadership = (search: LineSearch, node: SearchNode): SearchNode => {
  if (!isCandidate(node)) return node
  const role = search.line.state?.role
  const wanted =
    role === 'Leader' || (role === undefined && hasUnmatchedSend(node, 'AppendEntriesRequest'))
  const [leader] = wanted ? attempt(search, node, 'BecomeLeader') : []
  return leader ?? node
}

/** Takes BecomeCandidate and then BecomeLeader, each if the line's role or sends require it. */
const inferRoleChanges = (search: LineSearch, node: SearchNode): SearchNode => {
  const wanted =
    isPreCandidate(node) &&
    (search.line.state?.role === 'Candidate' || hasUnmatchedSend(node, 'RequestVoteRequest'))
  const candidates = wanted ? attempt(search, node, 'BecomeCandidate') : []
  const logged = candidates.find(({ view }) => view.currentTerm === search.line.state?.currentTerm)
  return inferLeadership(search, logged ?? candidates[0] ?? node)
}

/** Advances a leader's commitIndex to fit the logged commitIndex, lastApplied or leaderCommit. */
const inferCommit = (search: LineSearch, node: SearchNode): readonly SearchNode[] => {
  if (!isLeader(node)) return [node]
  const { commitIndex, lastApplied = 0 } = search.line.state ?? {}
  const sentCommits = (node.unmatchedSends ?? []).map((m) => m.leaderCommit ?? 0)
  const goal = commitIndex ?? Math.max(0, ...sentCommits)
  if (goal > node.view.commitIndex) {
    const [committed] = attempt(search, node, 'AdvanceCommitIndex', goal)
    return [committed ?? node]
  }
  if (commitIndex !== undefined || lastApplied <= node.view.commitIndex) return [node]
  return advanceCommitIndex(search, node).filter(({ view }) => view.commitIndex >= lastApplied)
}

export const inferApply = (search: LineSearch, node: SearchNode): SearchNode => {
  const goal = search.line.state?.lastApplied ?? 0
  const [applied] = goal > node.view.lastApplied ? applyEntries(search, node) : []
  return applied ?? node
}

/** Takes ServeRead if reads are pending but the line logs a readIndex of 0. */
const inferServeRead = (search: LineSearch, node: SearchNode): SearchNode => {
  const [served] =
    search.line.state?.readIndex === 0 && node.view.readIndex > 0
      ? takeNamedAction(search, node, 'ServeRead', undefined)
      : []
  return served ?? node
}

/** Takes the internal actions that the logged values require. */
export const inferInternalActions = (search: LineSearch, node: SearchNode): readonly SearchNode[] =>
  inferCommit(search, inferRoleChanges(search, node)).map((committed) =>
    inferServeRead(search, inferApply(search, committed)),
  )
