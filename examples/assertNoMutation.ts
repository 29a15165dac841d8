import assert from 'node:assert/strict'

/** Applies the commands in order, and throws if one of them modifies the state that it is given. */
export const assertNoMutation = <S, C>(
  machine: { initial: S; apply: (state: S, command: C) => { state: S } },
  commands: readonly C[],
): void => {
  let state = machine.initial
  for (const command of commands) {
    const before = structuredClone(state)
    const copy = structuredClone(state) // A copy is not frozen, so a write changes it.
    const next = machine.apply(copy, command).state
    assert.notStrictEqual(next, undefined, 'apply returned no state')
    assert.deepStrictEqual(copy, before)
    // A command can also reach the old state through a constant, such as a default row.
    assert.deepStrictEqual(structuredClone(state), before)
    state = next
  }
}
