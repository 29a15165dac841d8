/** Makes small random changes to the states of a step, without changing the type of any value. */
import type { Rng } from '../../src/sim/Rng.ts'
import { type FunctionValue, type Interner, items } from '../../src/tla/Embedding.ts'
import type { State, Value } from '../../src/tla/Tla.ts'

export type StatePair = readonly [before: State, after: State]

/** The groups of strings that can replace each other. */
const GROUPS = [
  ['s1', 's2', 's3'],
  ['x', 'y'],
  ['Follower', 'PreCandidate', 'Candidate', 'Leader'],
  ['Closed', 'Open', 'GivenUp'],
]

/** Returns true for a log entry or a message. */
const hasTerm = (value: Value | undefined, interner: Interner): boolean =>
  typeof value === 'object' &&
  value.kind === 'Function' &&
  value.domain.items.includes(interner.string('term'))

const corruptOne = (values: readonly Value[], interner: Interner, rng: Rng): readonly Value[] => {
  const chosen = rng.below(Math.max(values.length, 1))
  return values.map((value, k) => (k === chosen ? corruptValue(value, interner, rng) : value))
}

/** Changes one value of a function or, in the bag of messages, usually one field of a message. */
const corruptFunction = (fn: FunctionValue, interner: Interner, rng: Rng): Value => {
  if (!hasTerm(fn.domain.items[0], interner) || rng.happens(0.1))
    return interner.fn(fn.domain, [...corruptOne(fn.values, interner, rng)])
  const keys = corruptOne(fn.domain.items, interner, rng)
  const domain = interner.set([...keys])
  return interner.fn(
    domain,
    domain.items.map((key) => fn.values[keys.indexOf(key)] as Value),
  )
}

const corruptValue = (value: Value, interner: Interner, rng: Rng): Value => {
  if (typeof value === 'boolean') return !value
  // A number never drops to 0, because 0 is not a valid log index or count of messages.
  if (typeof value === 'number')
    return value > 1 && rng.happens(0.5) ? value - 1 : value + 1 + rng.below(2)
  if (value.kind === 'String') {
    const others = GROUPS.find((group) => group.includes(value.text))?.filter(
      (text) => text !== value.text,
    )
    return interner.string(rng.oneOf(others ?? []) ?? value.text)
  }
  if (value.kind === 'Set')
    return interner.set(
      rng.happens(0.5)
        ? value.items.slice(1)
        : [...value.items, ...corruptOne(value.items, interner, rng)],
    )
  if (value.kind === 'Sequence') {
    const elements = items(value)
    const shortens = hasTerm(elements.at(-1), interner) && rng.happens(0.3)
    return interner.sequence(
      shortens ? elements.slice(0, -1) : [...corruptOne(elements, interner, rng)],
    )
  }
  return value.kind === 'Function' ? corruptFunction(value, interner, rng) : value
}

/**
 * Returns a step with one variable corrupted. A variable that the step leaves unchanged is usually
 * corrupted in both states, which tests the enabling conditions of an action.
 */
export const corruptStep = (step: StatePair, interner: Interner, rng: Rng): StatePair => {
  const [before, after] = step
  const all = before.map((_, k) => k)
  const changed = all.filter((k) => before[k] !== after[k])
  const k = rng.oneOf(changed.length > 0 && rng.happens(0.4) ? changed : all) ?? 0
  const side = rng.below(2)
  const old = step[side]?.[k] as Value
  const value = corruptValue(old, interner, rng)
  if (value === old) return corruptStep(step, interner, rng)
  const inBoth = before[k] === after[k] && rng.happens(0.8)
  return [
    inBoth || side === 0 ? before.with(k, value) : before,
    inBoth || side === 1 ? after.with(k, value) : after,
  ]
}
