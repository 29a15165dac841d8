import test from 'ava'
import { fc, testProp } from '@fast-check/ava'
import { keyValueStore, keyValueStoreInPieces } from '../../src/sim/KeyValueStore.ts'
import { register, type Json, type StateMachine } from '../../src/raft/StateMachine.ts'

/** The state after commands, and the answer to the last one. */
const after = (machine: StateMachine, commands: readonly string[]) =>
  commands.reduce<{ readonly state: Json; readonly response: Json }>(
    ({ state }, command) => machine.apply(state, command),
    { state: machine.initial, response: null },
  )

const answer = (...commands: readonly string[]): Json => after(keyValueStore, commands).response
const state = (...commands: readonly string[]): Json => after(keyValueStore, commands).state

test('a key holds what was last put there, and each command is answered with what it held before', (t) => {
  t.is(answer('get k'), null)
  t.is(answer('set k v'), null)
  t.is(answer('set k v', 'get k'), 'v')
  t.is(answer('set k v', 'set k w'), 'v')
  t.is(answer('set k v', 'set k w', 'get k'), 'w')
  t.is(answer('set k v', 'get other'), null)
})

test('what is appended comes behind what was there', (t) => {
  t.deepEqual(state('append k a', 'append k b'), { k: 'ab' })
  t.is(answer('append k a', 'append k b'), 'a')
})

test('a deleted key holds nothing', (t) => {
  t.deepEqual(state('set k v', 'set l w', 'delete k'), { l: 'w' })
  t.is(answer('set k v', 'delete k'), 'v')
  t.deepEqual(state('delete k'), {})
})

test('a value may have spaces in it, and may be empty', (t) => {
  t.deepEqual(state('set k two  words'), { k: 'two  words' })
  t.deepEqual(state('set k'), { k: '' })
})

test('a key is only a name, whatever JavaScript makes of it', (t) => {
  t.is(answer('get __proto__'), null)
  t.is(answer('get constructor'), null)
  t.is(answer('set __proto__ v', 'get __proto__'), 'v')
  t.is(answer('set __proto__ v', 'delete __proto__', 'get __proto__'), null)
})

test('what is no command changes nothing', (t) => {
  t.deepEqual(state('set k v', 'jump k w'), { k: 'v' })
  t.deepEqual(state('set k v', ''), { k: 'v' })
})

test('a state that no store has is refused', (t) => {
  const refused = { message: /is an object of texts by key/ }
  t.throws(() => after({ ...keyValueStore, initial: null }, ['get k']), refused)
  t.throws(() => keyValueStore.snapshot('x'), refused)
  t.throws(() => keyValueStore.restore([[]]), refused)
  t.throws(() => keyValueStore.restore([{ k: 1 }]), refused)
})

test('a snapshot has pieces of a few keys each, and of none at least one piece', (t) => {
  const machine = keyValueStoreInPieces(2)
  t.deepEqual(machine.snapshot({ a: '1', b: '2', c: '3' }), [{ a: '1', b: '2' }, { c: '3' }])
  t.deepEqual(machine.snapshot({}), [{}])
  t.deepEqual(keyValueStore.snapshot({ a: '1', b: '2', c: '3' }), [{ a: '1', b: '2', c: '3' }])
})

const word = fc.oneof(
  fc.constantFrom('k', 'l', 'm', '__proto__', '7'),
  fc.string().filter((drawn) => !drawn.includes(' ')),
)
const command = fc
  .tuple(fc.constantFrom('get', 'set', 'append', 'delete', 'jump'), word, fc.string())
  .map((words) => words.join(' '))
const commands = fc.array(command, { maxLength: 20 })

/** What Raft relies on, of any state machine; all states are reached by commands. */
const laws = (name: string, machine: StateMachine): void => {
  testProp(`a snapshot of ${name} restores it`, [commands], (t, given) => {
    const reached = after(machine, given).state
    t.deepEqual(machine.restore(machine.snapshot(reached)), reached)
    t.true(machine.snapshot(reached).length > 0)
  })

  testProp(`a snapshot of ${name} survives being written down`, [commands], (t, given) => {
    const reached = after(machine, given).state
    t.deepEqual(JSON.parse(JSON.stringify(reached)), reached)
  })

  testProp(
    `${name} goes on behind a snapshot as if it had never been taken`,
    [commands, commands],
    (t, before, behind) => {
      const reached = after(machine, before).state
      const restored = machine.restore(machine.snapshot(reached))
      const from = { ...machine, initial: restored }
      t.deepEqual(after(from, behind).state, after(machine, [...before, ...behind]).state)
    },
  )

  testProp(
    `${name} leaves the state that it starts from as it is`,
    [commands, command],
    (t, given, next) => {
      const reached = after(machine, given).state
      const copy = structuredClone(reached)
      machine.apply(reached, next)
      t.deepEqual(reached, copy)
    },
  )
}

laws('a register', register)
laws('a key-value store', keyValueStore)
laws('a key-value store in pieces', keyValueStoreInPieces(2))
