/**
 * Detects an `apply` that modifies its argument. Such a function also changes the latest snapshot, which
 * shares the state, so a server that installs that snapshot or restarts from it applies some commands twice.
 *
 * Comparing the whole state at every command would be too slow, so the check takes samples. It has a
 * budget of values to compare, which covers the first commands after a start, and grows by one per command.
 */
import type { Json } from '../raft/EncodedMachine.ts'
import type { StateMachine } from '../raft/TypedMachine.ts'

const INITIAL_BUDGET = 100_000
/** A sample enters no more arrays and objects once it has this many values. */
const SAMPLE_SIZE = 1000

/** Returns the keys and values that are nearest to the root of a state, in breadth-first order. */
const sampleOf = (state: Json): readonly unknown[] => {
  const sample: unknown[] = [state]
  for (const value of sample) {
    if (sample.length >= SAMPLE_SIZE) break
    if (Array.isArray(value)) for (const element of value) sample.push(element)
    else if (typeof value === 'object' && value !== null)
      for (const key of Object.keys(value)) sample.push(key, Reflect.get(value, key))
  }
  return sample
}

/** Returns a machine that behaves the same, but warns once if it sees `apply` modify a state. */
export const withPurityCheck = <S extends Json, C extends Json, R extends Json>(
  machine: StateMachine<S, C, R>,
  warn: (warning: string) => void,
): StateMachine<S, C, R> => {
  let budget = INITIAL_BUDGET
  const apply: typeof machine.apply = (state, command) => {
    if (++budget <= 0) return machine.apply(state, command)
    const before = sampleOf(state)
    const result = machine.apply(state, command)
    const after = sampleOf(state)
    budget -= before.length
    if (before.length !== after.length || before.some((value, k) => !Object.is(value, after[k]))) {
      budget = -Infinity
      warn(
        'apply modified the state that it was given, so servers can diverge; return a copy instead',
      )
    }
    return result
  }
  return { ...machine, apply }
}
