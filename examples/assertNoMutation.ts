import assert from 'node:assert/strict'

/** Applies the commands in order, and throws if one of them modifies the state that it is given. */
export const assertNoMutation = <S, C>(
  machine: { initial: S; apply: (state: S, command: C) => { state: S } },
  commands: readonly C[],
): void => {
  let state = machine.initial
  for (const command of commands) {
    const before = structuredClone(state)
    // The copy is never frozen. The original may share a constant with `apply`, such as a default row.
    for (const given of [structuredClone(state), state]) {
      state = machine.apply(given, command).state
      assert.deepStrictEqual(structuredClone(given), before)
    }
    assert.notStrictEqual(state, undefined, 'apply returned no state')
  }
}
