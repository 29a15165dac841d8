/** The benign variants of membership changes. */
import type { ActionName } from '../../raft/Actions.ts'
import type { FunctionValue, SetValue } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import { observedLastIndex } from '../observed/Observation.ts'
import { field, fieldOf, textOf } from '../observed/Records.ts'
import { lastIncluded, lastIndex, peerIndex } from '../observed/ServerView.ts'
import {
  type ActionInSearch,
  type ActionVariant,
  isCurrent,
  messageOf,
  withLog,
} from './ActionInSearch.ts'
import type { ActionOutcome } from './CatalogContext.ts'
import { repeatedConfiguration, shownEntry, withEntry } from './ElectionVariants.ts'

type ServerSets = Readonly<Record<'voters' | 'newVoters' | 'learners', readonly Value[]>>

const without = (all: readonly Value[], removed: readonly Value[]): readonly Value[] =>
  all.filter((j) => !removed.includes(j))

const configurationOf = ({ context, server, state }: ActionInSearch): ServerSets => {
  const configuration = context.evaluate('ConfigurationOf', [server], state) as FunctionValue
  const set = (name: string) => (fieldOf(configuration, name) as SetValue).items
  return { voters: set('voters'), newVoters: set('newVoters'), learners: set('learners') }
}

/** Appends a configuration entry. The leader keeps the progress of a server that rejoins. */
const append = (attempt: ActionInSearch, sets: ServerSets): ActionOutcome => {
  const { context, state, view } = attempt
  const { interner } = context.vocabulary
  const configuration = interner.record(
    Object.entries(sets).map(([name, servers]) => [name, interner.set([...servers])]),
  )
  const entry = interner.record([
    ['term', view.currentTerm],
    ['configuration', configuration],
  ])
  return { state: withLog(attempt, state, interner.append(view.log, entry)), sends: [] }
}

/** Returns `state` in which the catch-up rounds of the given peers end at `index`. */
const withRoundEnd = (
  { context, server }: ActionInSearch,
  state: State,
  peers: readonly Value[],
  index: number,
): State => {
  const roundEnd = peers.reduce<FunctionValue>(
    (ends, j) => context.vocabulary.interner.replace(ends, ends.domain.items.indexOf(j), index),
    context.viewOf(state, server).roundEnd as FunctionValue,
  )
  return context.put(state, server, { roundEnd })
}

/** Returns true if MayChange holds, apart from the condition that the leader is a voter. */
const isSettledLeader = ({ context, server, state, view }: ActionInSearch): boolean =>
  context.options.JointConsensus &&
  !context.options.SingleServerChanges &&
  !context.options.ConfigurationAppliedLate &&
  textOf(view.role) === 'Leader' &&
  view.transferTarget === context.vocabulary.nil &&
  context.evaluate('IsSettled', [server], state) === true

/** Returns the configuration that the action asks for, or undefined if its argument is invalid. */
const requestedConfiguration = (attempt: ActionInSearch): ServerSets | undefined => {
  const current = configurationOf(attempt)
  const { voters, learners } = current
  const argument = attempt.args[1] as Value
  if (attempt.action === 'AddLearner')
    return [...voters, ...learners].includes(argument)
      ? undefined
      : { ...current, learners: [...learners, argument] }
  if (attempt.action === 'RemoveLearner')
    return learners.includes(argument)
      ? { ...current, learners: without(learners, [argument]) }
      : undefined
  const newVoters = (argument as SetValue).items
  return { voters, newVoters, learners: without(learners, newVoters) }
}

export const repeatConfiguration: ActionVariant = (attempt) => {
  if (!isSettledLeader(attempt)) return undefined
  const current = configurationOf(attempt)
  const isRepeated =
    attempt.args[1] === attempt.context.vocabulary.interner.set([...current.voters])
  return isRepeated ? append(attempt, current) : undefined
}

/** CatchUp is excluded because this variant neither checks nor resets the catch-up rounds. */
export const changeAsNonVoter: ActionVariant = (attempt) => {
  const { context, server } = attempt
  if (context.options.CatchUp || !isSettledLeader(attempt)) return undefined
  if (configurationOf(attempt).voters.includes(server)) return undefined
  const requested = requestedConfiguration(attempt)
  return requested && append(attempt, requested)
}

/** Clears roundEnd as AddLearner does, so that a round from an earlier promotion does not count. */
export const keepRemovedVoters: ActionVariant = (attempt) => {
  if (attempt.expected === undefined) return undefined
  const { voters, newVoters, learners } = configurationOf(attempt)
  const removed = without(voters, newVoters)
  if (removed.length === 0) return undefined
  const sets = { voters: newVoters, newVoters: [], learners: [...learners, ...removed] }
  const peers = without(removed, [attempt.server])
  return { state: withRoundEnd(attempt, append(attempt, sets).state, peers, 0), sends: [] }
}

/** Takes a membership action as if no leadership transfer were in progress. */
const despiteTransfer = (
  { context, server, view }: ActionInSearch,
  state: State,
  action: ActionName,
  ...args: readonly Value[]
): ActionOutcome | undefined => {
  const idle = context.put(state, server, { transferTarget: context.vocabulary.nil })
  const taken = context.run(action, [server, ...args], idle)
  const { transferTarget } = view
  return taken && { ...taken, state: context.put(taken.state, server, { transferTarget }) }
}

export const leaveJointDuringTransfer: ActionVariant = (attempt) =>
  attempt.expected === undefined
    ? despiteTransfer(attempt, attempt.state, 'AppendNewConfiguration')
    : undefined

/**
 * The first half of a catch-up. It records the request as a round, even without CatchUp. The line
 * must show that the log has not grown.
 */
export const postponeAddServer: ActionVariant = (attempt) => {
  const { line, state, view, args, expected } = attempt
  const j = args[1] as Value
  return expected !== undefined &&
    observedLastIndex(line.state, lastIncluded(view)) === lastIndex(view) &&
    peerIndex(view.matchIndex, j) < lastIndex(view)
    ? { state: withRoundEnd(attempt, state, [j], lastIndex(view)), sends: [] }
    : undefined
}

/** Returns true if peer `j` has completed a round that started after the latest membership change. */
const hasEndedRound = ({ context, server }: ActionInSearch, state: State, j: Value): boolean => {
  const view = context.viewOf(state, server)
  const end = peerIndex(view.roundEnd, j)
  const changed = context.evaluate('LatestConfigurationIndex', [server, lastIndex(view)], state)
  return end > 0 && end >= (changed as number) && peerIndex(view.matchIndex, j) >= end
}

/** The second half of a catch-up, which does not wait for a leadership transfer to end. */
export const addServerOnAcknowledgment: ActionVariant = (attempt) => {
  const { server, view, expected } = attempt
  const response = messageOf(attempt)
  const j = fieldOf(response, 'source')
  const isAdded = shownEntry(attempt, lastIndex(view) + 1)?.configuration !== undefined
  if (!expected || !isAdded || !isCurrent(attempt) || field(response, 'success') !== true)
    return undefined
  if (j === server || !hasEndedRound(attempt, expected.state, j)) return undefined
  const added = despiteTransfer(attempt, expected.state, 'AddServer', j)
  return added && { ...added, state: withRoundEnd(attempt, added.state, [j], 0) }
}

export const registerServer: ActionVariant = (attempt) => {
  const { context, server, state, view, args, expected } = attempt
  if (!expected || shownEntry(attempt, lastIndex(view) + 1)?.configuration === undefined)
    return undefined
  const configuration = context.evaluate('ConfigurationOf', [server], state)
  const members = context.evaluate('Members', [configuration], state) as SetValue
  return members.items.includes(args[1] as Value)
    ? undefined
    : { state: withEntry(attempt, state, repeatedConfiguration(attempt)), sends: [] }
}
