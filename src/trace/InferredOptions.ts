/**
 * Infers the options that an implementation uses from the actions, messages, and state in its
 * trace. Used when the header has no `options` field.
 */
import { type ActionName, actions } from '../raft/Actions.ts'
import type { Options, OptionName } from '../raft/Server.ts'
import type { ObservedEntry, ObservedMessage, ObservedState } from './Observed.ts'
import { ACTIONS, namesOf, OPTIONS, type TraceLine } from './RaftTrace.ts'

/** For each action that requires one particular option, the name of that option. */
const optionByAction = new Map(
  ACTIONS.flatMap((name): readonly (readonly [ActionName, OptionName])[] => {
    const { requires = [] }: { readonly requires?: readonly (keyof Options)[] } = actions[name]
    const [only, another] = requires
    return only === undefined || another !== undefined ? [] : [[name, only]]
  }),
)

const sameServers = (a: readonly string[] = [], b: readonly string[] = []): boolean =>
  a.toSorted().join() === b.toSorted().join()

function* inEntries(entries: readonly ObservedEntry[]): Iterable<OptionName> {
  for (const { value, clientId, registration, configuration } of entries) {
    if (value === null) yield 'LeaderNoOp'
    if (clientId !== undefined || registration !== undefined) yield 'ClientSessions'
    if (configuration !== undefined)
      yield (configuration.newVoters ?? []).length > 0 ? 'JointConsensus' : 'SingleServerChanges'
  }
}

function* inMessage(message: ObservedMessage): Iterable<OptionName> {
  if (!('type' in message)) return
  const option = optionByAction.get(`Handle${message.type}`)
  if (option !== undefined) yield option
  if ('conflictIndex' in message && (message.conflictIndex ?? 0) > 0) yield 'ConflictHint'
  yield* inEntries(message.entries ?? [])
}

function* inState(state: ObservedState): Iterable<OptionName> {
  const { log, logTail, snapshot, durableIndex, lastLogIndex, transferTarget } = state
  const entries = log ?? logTail?.entries ?? []
  yield* inEntries(entries)
  if ((snapshot?.lastIncludedIndex ?? 0) > 0) yield 'Compaction'
  if (durableIndex !== undefined && durableIndex < (lastLogIndex ?? 0)) yield 'AsynchronousStorage'
  if ((transferTarget ?? null) !== null) yield 'LeadershipTransfer'
  if ((state.readRound ?? 0) > 0) yield 'ReadIndex'
  const latest = entries.findLast(({ configuration }) => configuration !== undefined)
  const differsFromLatest = (list: 'voters' | 'newVoters' | 'learners'): boolean => {
    const [inEffect, appended] = [state.configuration?.[list], latest?.configuration?.[list]]
    return inEffect !== undefined && appended !== undefined && !sameServers(inEffect, appended)
  }
  if ((['voters', 'newVoters', 'learners'] as const).some(differsFromLatest))
    yield 'ConfigurationAppliedLate'
}

function* inLine(line: TraceLine): Iterable<OptionName> {
  for (const name of namesOf(line)) {
    const option = optionByAction.get(name)
    if (option !== undefined) yield option
  }
  if (line.state !== undefined) yield* inState(line.state)
  if (line.message !== undefined) yield* inMessage(line.message)
  for (const message of line.sent ?? []) yield* inMessage(message)
}

/**
 * Returns the inferred options in canonical order, adding prerequisites and resolving conflicts.
 */
const normalize = (inferred: ReadonlySet<OptionName>): readonly OptionName[] => {
  const all = new Set(inferred)
  if (all.has('LeaseRead')) all.add('ReadIndex').add('CheckQuorum')
  if (all.has('JointConsensus')) all.delete('SingleServerChanges')
  if (all.has('AsynchronousStorage')) all.delete('ConfigurationAppliedLate')
  return OPTIONS.filter((name) => all.has(name))
}

export interface InferredOptions {
  readonly add: (line: TraceLine) => void
  readonly names: () => readonly OptionName[]
}

/** Returns a collector that infers options from the trace lines passed to it. */
export const createInferredOptions = (): InferredOptions => {
  const inferred = new Set<OptionName>()
  return {
    add: (line) => {
      for (const option of inLine(line)) inferred.add(option)
    },
    names: () => normalize(inferred),
  }
}
