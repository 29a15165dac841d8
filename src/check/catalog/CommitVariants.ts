/** The benign variants that commit entries, take a snapshot, or recover after a crash. */
import { prefix, type SetValue } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import { observedLastIndex } from '../observed/Observation.ts'
import { fieldOf, numberAt, termAt, textOf } from '../observed/Records.ts'
import {
  durableIndex,
  lastIncluded,
  lastIndex,
  peerIndex,
  termOfEntry,
} from '../observed/ServerView.ts'
import {
  type ActionInSearch,
  messageOf,
  responseField,
  type ActionVariant,
} from './ActionInSearch.ts'
import type { ActionOutcome, Situation } from './CatalogContext.ts'

/** Returns true if a leader of the server's term, or of an earlier one, committed its entry at `index`. */
const isCommitted = (
  { context: { vocabulary, terms, sent }, view }: Situation,
  index: number,
): boolean =>
  vocabulary.servers.some((leader) =>
    [...terms.of(leader)].some(([term, { asLeader, commitIndex }]) => {
      if (asLeader === undefined || term > view.currentTerm || commitIndex < index) return false
      const log = sent.leaderLog(leader, term)
      return (
        log !== undefined && index <= log.length && termAt(log, index) === termOfEntry(view, index)
      )
    }),
  )

/** Returns the voters of the latest configuration in the server's log through `index`. */
const votersAt = ({ context, server, state }: Situation, index: number): readonly Value[] => {
  const configuration = context.evaluate('LatestConfiguration', [server, index], state)
  return (context.evaluate('Voters', [configuration], state) as SetValue).items
}

/** Commits the index that AdvanceCommitIndex refuses, if the leader stores it and `isSafe` holds. */
const commitIf = (
  { context, server, state, view, args, expected }: ActionInSearch,
  isSafe: (index: number) => boolean,
): ActionOutcome | undefined => {
  const index = args[1] as number
  if (expected !== undefined || textOf(view.role) !== 'Leader') return undefined
  return index > view.commitIndex && index <= durableIndex(view) && isSafe(index)
    ? { state: context.put(state, server, { commitIndex: index }), sends: [] }
    : undefined
}

/**
 * With membership changes, a server outside the leader's configuration can be a voter in its own.
 * It can then win an election without the entry, so the membership must be fixed.
 */
export const commitStoredByAll: ActionVariant = (attempt) => {
  const { context, server, view } = attempt
  if (context.options.JointConsensus || context.options.SingleServerChanges) return undefined
  return commitIf(attempt, (index) =>
    votersAt(attempt, index).every((j) => j === server || peerIndex(view.matchIndex, j) >= index),
  )
}

export const commitSecondVoter: ActionVariant = (attempt) =>
  commitIf(attempt, (index) => {
    const { server, view } = attempt
    const [before, after] = [votersAt(attempt, index - 1), votersAt(attempt, index)]
    const addsSecondVoter =
      before.length === 1 && before[0] === server && after.length === 2 && after.includes(server)
    return addsSecondVoter && termOfEntry(view, index) === view.currentTerm
  })

/**
 * Counts the quorums that were in effect when the entry was appended. A server that uses the later
 * configuration has that configuration's entry, and so has this entry too.
 */
export const commitBeforeChange: ActionVariant = (attempt) =>
  commitIf(attempt, (index) => {
    const { context, server, state, view } = attempt
    if (context.options.ConfigurationAppliedLate || termOfEntry(view, index) !== view.currentTerm)
      return false
    const { interner, servers } = context.vocabulary
    const configuration = context.evaluate('LatestConfiguration', [server, index], state)
    const replicas = servers.filter((j) => j === server || peerIndex(view.matchIndex, j) >= index)
    return context.evaluate('IsQuorum', [interner.set(replicas), configuration], state) === true
  })

/** Raises commitIndex to the logged value, which an earlier request of this term has verified. */
export const commitAcknowledged: ActionVariant = (attempt) => {
  const { context, line, server, expected } = attempt
  if (expected === undefined || responseField(attempt, 'success') !== true) return undefined
  const view = context.viewOf(expected.state, server)
  const commitIndex = line.state?.commitIndex ?? 0
  const limit = Math.min(
    numberAt(messageOf(attempt), 'leaderCommit'),
    context.terms.get(server, view.currentTerm)?.acknowledged ?? 0,
  )
  const rises = commitIndex > view.commitIndex && commitIndex <= limit
  return rises && isCommitted({ ...attempt, view }, commitIndex)
    ? { ...expected, state: context.put(expected.state, server, { commitIndex }) }
    : undefined
}

/** Takes a membership action as if the leader had committed `index`. lastApplied still guards the action. */
const changeAsIfCommitted = (attempt: ActionInSearch, index: number) => {
  const { context, server, state, view, action, args, expected } = attempt
  if (expected !== undefined || !context.options.ConfigurationAppliedLate) return undefined
  const outcome = context.run(action, args, context.put(state, server, { commitIndex: index }))
  const { commitIndex } = view
  return outcome && { ...outcome, state: context.put(outcome.state, server, { commitIndex }) }
}

export const changeBeforeOwnCommit: ActionVariant = (attempt) => {
  const { view } = attempt
  const inheritsOnlyCommitted = termOfEntry(view, view.commitIndex + 1) === view.currentTerm
  return inheritsOnlyCommitted ? changeAsIfCommitted(attempt, view.commitIndex + 1) : undefined
}

export const changeLearnersEarly: ActionVariant = (attempt) =>
  changeAsIfCommitted(attempt, lastIndex(attempt.view))

export const abortTransferOnRemoval: ActionVariant = (attempt) => {
  const { context, server, view, expected } = attempt
  if (expected === undefined || view.transferTarget === context.vocabulary.nil) return undefined
  const { lastApplied } = context.viewOf(expected.state, server)
  return context.options.ConfigurationAppliedLate &&
    !votersAt(attempt, lastApplied).includes(view.transferTarget)
    ? context.run('AbortTransfer', [server], expected.state)
    : undefined
}

/** Returns `outcome` with the logged commitIndex, if the sender of the vote message had reached it. */
export const withCommitFromVote = (
  attempt: ActionInSearch,
  outcome: ActionOutcome,
): State | undefined => {
  const { context, line, server, view } = attempt
  const commitIndex = line.state?.commitIndex ?? 0
  const isKnownToSender =
    commitIndex <= context.terms.highestCommit(fieldOf(messageOf(attempt), 'source'))
  const rises = commitIndex > view.commitIndex && textOf(view.role) !== 'Leader'
  return rises && isKnownToSender && isCommitted(attempt, commitIndex)
    ? context.put(outcome.state, server, { commitIndex })
    : undefined
}

/**
 * Returns the states in which a restarted server has recovered an earlier commitIndex: the logged
 * one or, if the line logs none, the highest one.
 */
export const withRecoveredCommit = (situation: Situation, atLeast = 0): readonly State[] => {
  const { context, server, state, view, line } = situation
  const highest = Math.min(Math.max(context.terms.highestCommit(server), atLeast), lastIndex(view))
  const commitIndex = Math.min(line.state?.commitIndex ?? highest, highest)
  if (commitIndex <= view.commitIndex) return []
  // A crash can undo a pending write and so restore entries that the committed ones had replaced.
  const isIntact = !context.options.AsynchronousStorage || isCommitted(situation, commitIndex)
  return isIntact ? [context.put(state, server, { commitIndex })] : []
}

export const keepCommitIndex: ActionVariant = (attempt) => {
  const { context, server, expected } = attempt
  if (expected === undefined) return undefined
  const restarted = {
    ...attempt,
    state: expected.state,
    view: context.viewOf(expected.state, server),
  }
  const [state] = withRecoveredCommit(restarted, attempt.view.commitIndex)
  return state && { state, sends: [] }
}

/**
 * Returns `outcome` of a restart with the server still leading, but with no record of its followers.
 * ReadIndex is excluded because a lower commitIndex would make the leader's reads stale.
 */
export const withResumedLeader = (
  { context, line, server, view }: ActionInSearch,
  { state }: ActionOutcome,
): State | undefined => {
  const { AsynchronousStorage, ReadIndex } = context.options
  const resumes = textOf(view.role) === 'Leader' && line.state?.role === 'Leader'
  if (!resumes || line.diskLost === true || AsynchronousStorage || ReadIndex) return undefined
  return context.viewOf(state, server).log === view.log
    ? context.put(state, server, { role: view.role })
    : undefined
}

export const snapshotBeforeLastApplied: ActionVariant = ({
  context,
  line,
  server,
  state,
  view,
}) => {
  const index = line.state?.snapshot?.lastIncludedIndex ?? Infinity
  const { lastApplied } = view
  // The session table at an earlier index is not known.
  if (index >= lastApplied || context.options.ClientSessions) return undefined
  const taken = context.run(
    'TakeSnapshot',
    [server],
    context.put(state, server, { lastApplied: index }),
  )
  return taken && { ...taken, state: context.put(taken.state, server, { lastApplied }) }
}

/**
 * A leader that writes in parallel with replication counts itself only for written entries, so a
 * crash can take only entries that it has not committed.
 */
export const loseUnwrittenEntries: ActionVariant = ({ context, line, server, view, expected }) => {
  const kept = observedLastIndex(line.state, lastIncluded(view)) ?? Infinity
  const record = context.terms.get(server, view.currentTerm)
  if (
    expected === undefined ||
    context.options.AsynchronousStorage ||
    record?.asLeader === undefined
  )
    return undefined
  if (kept < Math.max(view.commitIndex, record.commitIndex)) return undefined
  if (termOfEntry(view, kept + 1) !== view.currentTerm) return undefined
  const log = prefix(view.log, kept - lastIncluded(view))
  return { state: context.put(expected.state, server, { log }), sends: [] }
}

/** The first lost entry must conflict with the log of the leader of the server's term. */
export const loseConflictingEntries: ActionVariant = (attempt) => {
  const { context, line, server, view, expected } = attempt
  const { options, vocabulary, sent } = context
  const kept = observedLastIndex(line.state, lastIncluded(view)) ?? Infinity
  if (expected === undefined || options.AsynchronousStorage) return undefined
  if (kept < view.commitIndex || kept >= lastIndex(view)) return undefined
  const conflicts = vocabulary.servers.some((leader) => {
    const log = sent.leaderLog(leader, view.currentTerm)
    const term = log !== undefined && kept < log.length ? termAt(log, kept + 1) : 0
    // The placeholder for a compacted entry has a negative term, and proves no conflict.
    return term > 0 && term !== termOfEntry(view, kept + 1)
  })
  const log = prefix(view.log, kept - lastIncluded(view))
  return conflicts ? { state: context.put(expected.state, server, { log }), sends: [] } : undefined
}
