/** The three promises of a leader that changes the membership. */
import {
  at as entryAt,
  commonLength,
  type FunctionValue,
  prefix,
  type SetValue,
} from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { CheckerState } from '../known/Memory.ts'
import { endOf, field } from '../observed/Records.ts'
import { goesOnLeading, names, type Keeps, type Step } from './Step.ts'

/** A configuration that a leader makes, and the one that it had before. */
interface ChangeOfMembers {
  readonly index: number
  readonly oldIndex: number
  readonly old: Value
  readonly made: Value
}

const changesMade = ({ machine }: CheckerState, step: Step): readonly ChangeOfMembers[] => {
  const { server, state, logs } = step
  if (!goesOnLeading(step) || logs.before === logs.after) return []
  const changes: ChangeOfMembers[] = []
  for (let k = commonLength(logs.before, logs.after) + 1; k <= logs.after.length; k++) {
    const made = field(entryAt(logs.after, k) as FunctionValue, 'configuration')
    if (made === undefined) continue
    const [old, oldIndex] = ['LatestConfiguration', 'LatestConfigurationIndex'].map((name) =>
      machine.evaluate(name, [server, k - 1], state),
    ) as [Value, number]
    changes.push({ index: k, oldIndex, old, made })
  }
  return changes
}

/** Whether no change that the step makes is wrong. */
const eachChange =
  (
    wrong: (memory: CheckerState, step: Step, change: ChangeOfMembers) => string | undefined,
  ): Keeps =>
  (memory, step) => {
    const changes = changesMade(memory, step)
    for (const change of changes) {
      const because = wrong(memory, step, change)
      if (because !== undefined) return { because }
    }
    return changes.length === 0 ? 'idle' : 'holds'
  }

export const oneChangeAtATime = eachChange((_, { at: { server }, after }, { index, oldIndex }) =>
  oldIndex <= after.commitIndex
    ? undefined
    : `${server} makes a configuration at index ${index}, and the one at ${oldIndex} is not committed`,
)

/** Every set of these servers, with the others. */
function* splits(servers: readonly Value[]): Iterable<readonly [Value[], Value[]]> {
  for (let chosen = 0; chosen < 1 << servers.length; chosen++) {
    const isChosen = (_: Value, k: number): boolean => ((chosen >> k) & 1) === 1
    yield [servers.filter(isChosen), servers.filter((server, k) => !isChosen(server, k))]
  }
}

/** The sets of voters are enumerated, of so many at most. */
const MOST_VOTERS = 12

const quorums = (
  { machine, scene }: CheckerState,
  { state }: Step,
  { old, made }: ChangeOfMembers,
) => {
  const { interner } = machine
  const isQuorum = (servers: readonly Value[], configuration: Value): boolean =>
    machine.evaluate('IsQuorum', [interner.set(servers), configuration], state) === true
  const votes = new Set(
    [old, made].flatMap((one) => (machine.evaluate('Voters', [one], state) as SetValue).items),
  )
  const voters = scene.vocabulary.servers.filter((server) => votes.has(server))
  return {
    all: voters.length > MOST_VOTERS ? [] : [...splits(voters)],
    isOld: (servers: readonly Value[]) => isQuorum(servers, old),
    isNew: (servers: readonly Value[]) => isQuorum(servers, made),
  }
}

export const quorumsMeet = eachChange((memory, step, change) => {
  const { all, isOld, isNew } = quorums(memory, step, change)
  const apart = all.find(([some, others]) => isOld(some) && isNew(others))
  return (
    apart &&
    `${step.at.server} makes a configuration at index ${change.index} in which ${names(apart[1])} decide, while ${names(apart[0])} can decide in the one before`
  )
})

export const ownTermFirst = eachChange((memory, step, change) => {
  const { at: place, after, logs, state } = step
  const { old, made, index } = change
  const ask = (name: string, configuration: Value): Value =>
    memory.machine.evaluate(name, [configuration], state)
  if (ask('IsJoint', old) === true) {
    const isCompleted =
      field(made as FunctionValue, 'voters') === field(old as FunctionValue, 'newVoters') &&
      ask('IsJoint', made) === false
    return isCompleted
      ? undefined
      : `${place.server} makes a configuration at index ${index} that does not complete the joint one before`
  }
  const { commitIndex, currentTerm } = after
  if (endOf(prefix(logs.after, commitIndex))[0] === currentTerm) return undefined
  const { all, isOld, isNew } = quorums(memory, step, change)
  return all.every(([some]) => !isNew(some) || isOld(some))
    ? undefined
    : `${place.server} makes a configuration at index ${index}, and no entry of term ${currentTerm} is committed`
})
