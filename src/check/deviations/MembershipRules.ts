/** The three safety rules for membership changes (§6, dissertation §4.1). */
import {
  at as entryAt,
  commonLength,
  type FunctionValue,
  prefix,
  type SetValue,
} from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { CheckerState } from '../state/CheckerState.ts'
import { logEndOf, field } from '../observed/Records.ts'
import { remainsLeader, formatServers, type StepRule, type ServerStep } from './ServerStep.ts'

/** A configuration that a leader appended at `index`, and the previous one at `previousIndex`. */
interface MembershipChange {
  readonly index: number
  readonly previousIndex: number
  readonly previous: Value
  readonly next: Value
}

const appendedChanges = ({ spec }: CheckerState, step: ServerStep): readonly MembershipChange[] => {
  const { server, state, logs } = step
  if (!remainsLeader(step) || logs.before === logs.after) return []
  const changes: MembershipChange[] = []
  for (let k = commonLength(logs.before, logs.after) + 1; k <= logs.after.length; k++) {
    const next = field(entryAt(logs.after, k) as FunctionValue, 'configuration')
    if (next === undefined) continue
    const [previous, previousIndex] = ['LatestConfiguration', 'LatestConfigurationIndex'].map(
      (name) => spec.evaluate(name, [server, k - 1], state),
    ) as [Value, number]
    changes.push({ index: k, previousIndex, previous, next })
  }
  return changes
}

/** Builds a safety rule from a function that returns an error message for an unsafe change. */
const forEachChange =
  (
    errorOf: (
      checkerState: CheckerState,
      step: ServerStep,
      change: MembershipChange,
    ) => string | undefined,
  ): StepRule =>
  (checkerState, step) => {
    const changes = appendedChanges(checkerState, step)
    for (const change of changes) {
      const because = errorOf(checkerState, step, change)
      if (because !== undefined) return { because }
    }
    return changes.length === 0 ? 'notApplicable' : 'holds'
  }

/**
 * A leader appends a configuration only after the previous one is committed (dissertation §4.1).
 */
export const oneChangeAtATime = forEachChange(
  (_, { at: { server }, after }, { index, previousIndex }) =>
    previousIndex <= after.commitIndex
      ? undefined
      : `Leader ${server} appended a configuration at index ${index}, but the previous configuration, at index ${previousIndex}, is not committed yet`,
)

/** Yields every subset of `servers` together with its complement. */
function* splits(servers: readonly Value[]): Iterable<readonly [Value[], Value[]]> {
  for (let chosen = 0; chosen < 1 << servers.length; chosen++) {
    const isChosen = (_: Value, k: number): boolean => ((chosen >> k) & 1) === 1
    yield [servers.filter(isChosen), servers.filter((server, k) => !isChosen(server, k))]
  }
}

/**
 * Comparing quorums enumerates all subsets of the voters, so it is skipped if the two
 * configurations together have more voters than this.
 */
const MAX_VOTERS = 12

const quorums = (
  { spec, context }: CheckerState,
  { state }: ServerStep,
  { previous, next }: MembershipChange,
) => {
  const { interner } = spec
  const isQuorum = (servers: readonly Value[], configuration: Value): boolean =>
    spec.evaluate('IsQuorum', [interner.set(servers), configuration], state) === true
  const votes = new Set(
    [previous, next].flatMap((one) => (spec.evaluate('Voters', [one], state) as SetValue).items),
  )
  const voters = context.vocabulary.servers.filter((server) => votes.has(server))
  return {
    all: voters.length > MAX_VOTERS ? [] : [...splits(voters)],
    isOld: (servers: readonly Value[]) => isQuorum(servers, previous),
    isNew: (servers: readonly Value[]) => isQuorum(servers, next),
  }
}

/** Every quorum of a new configuration overlaps every quorum of the previous configuration. */
export const quorumsMeet = forEachChange((checkerState, step, change) => {
  const { all, isOld, isNew } = quorums(checkerState, step, change)
  const disjoint = all.find(([some, others]) => isOld(some) && isNew(others))
  return (
    disjoint &&
    `Leader ${step.at.server} appended a configuration at index ${change.index} whose quorum {${formatServers(disjoint[1])}} does not overlap the previous configuration's quorum {${formatServers(disjoint[0])}}`
  )
})

/**
 * A leader commits an entry from its own term before it changes the configuration, unless the
 * change creates no new quorums. A joint configuration may be followed only by its new voters.
 */
export const ownTermFirst = forEachChange((checkerState, step, change) => {
  const { at: place, after, logs, state } = step
  const { previous, next, index } = change
  const evaluate = (name: string, configuration: Value): Value =>
    checkerState.spec.evaluate(name, [configuration], state)
  if (evaluate('IsJoint', previous) === true) {
    const isCompleted =
      field(next as FunctionValue, 'voters') === field(previous as FunctionValue, 'newVoters') &&
      evaluate('IsJoint', next) === false
    return isCompleted
      ? undefined
      : `Leader ${place.server} appended a configuration at index ${index}, but the previous configuration is joint, so the next one must consist of exactly its new voters`
  }
  const { commitIndex, currentTerm } = after
  if (logEndOf(prefix(logs.after, commitIndex))[0] === currentTerm) return undefined
  const { all, isOld, isNew } = quorums(checkerState, step, change)
  return all.every(([some]) => !isNew(some) || isOld(some))
    ? undefined
    : `Leader ${place.server} appended a configuration at index ${index} before committing an entry from its current term, ${currentTerm}`
})
