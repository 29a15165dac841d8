import test from 'ava'
import * as io from 'io-ts'
import { encodeCommand, responseOf, type StateMachine, stateOf } from '../../src/raft/Raft.ts'
import { encodeMachine } from '../../src/raft/TypedMachine.ts'
import { counter } from './counter.ts'

const list: StateMachine<readonly string[], { readonly add: string }, number> = {
  codecs: {
    state: io.readonlyArray(io.string),
    command: io.type({ add: io.string }),
    response: io.number,
  },
  initial: [],
  apply: (items, { add }) => ({ state: [...items, add], response: items.length }),
  chunks: { split: (items) => items.map((item) => [item]), merge: (chunks) => chunks.flat() },
}

/** Compiles only if `A` and `B` are the same type. */
type Same<A, B> = [A, B] extends [B, A] ? (0 extends 1 & A ? false : true) : false

test('commands, states and responses keep their types', (t) => {
  const command = encodeCommand(list, { add: 'b' })
  const result = encodeMachine(list).apply(['a'], command)
  const state = stateOf(list, { state: result.state, sessions: [] })
  const response = responseOf(list, { _tag: 'Executed', response: result.response })
  t.deepEqual([command, state, response], ['{"add":"b"}', ['a', 'b'], 1])
  true satisfies Same<typeof state, readonly string[]>
  true satisfies Same<typeof response, number>
  true satisfies Same<Parameters<typeof list.apply>[1], { readonly add: string }>
})

test('a snapshot has one chunk by default', (t) => {
  const { snapshot, restore } = encodeMachine(counter)
  t.deepEqual([snapshot(7), restore([7])], [[7], 7])
})

test("a snapshot has the machine's chunks, and at least one", (t) => {
  const { snapshot, restore } = encodeMachine(list)
  t.deepEqual(snapshot(['a', 'b']), [['a'], ['b']])
  t.deepEqual(restore([['a'], ['b']]), ['a', 'b'])
  t.deepEqual([snapshot([]), restore(snapshot([]))], [[[]], []])
})

test('the size of a response counts the bytes of its JSON encoding', (t) => {
  const { canSave } = encodeMachine(list, 8)
  for (const response of ['123456', '€€', '\0', '12😀']) {
    t.true(canSave(response))
    t.false(canSave(`x${response}`))
  }
})

test('a response is saved only if it has at most 64 levels', (t) => {
  const nested = (levels: number) => JSON.parse('['.repeat(levels) + ']'.repeat(levels)) as []
  t.deepEqual([64, 65].map(nested).map(encodeMachine(list).canSave), [true, false])
})

test('a response that cannot be read is returned but not saved', (t) => {
  const { proxy, revoke } = Proxy.revocable({}, {})
  revoke()
  const response = [proxy] as never
  const machine = encodeMachine({ ...list, apply: (state) => ({ state, response }) }, 4)
  t.true(machine.apply([], '{"add":"a"}').response === response)
  t.false(machine.canSave(response))
})
