import test from 'ava'
import { fc, testProp } from '@fast-check/ava'
import { keyValueStore, chunkedKeyValueStore } from '../../src/sim/KeyValueStore.ts'
import type { Json, EncodedMachine } from '../../src/raft/EncodedMachine.ts'
import { register } from '../../src/raft/StateMachine.ts'

/** Applies the commands in order, and returns the final state and the last response. */
const after = (machine: EncodedMachine, commands: readonly string[]) =>
  commands.reduce<{ readonly state: Json; readonly response: Json }>(
    ({ state }, command) => machine.apply(state, command),
    { state: machine.initial, response: null },
  )

const responseTo = (...commands: readonly string[]): Json => after(keyValueStore, commands).response
const state = (...commands: readonly string[]): Json => after(keyValueStore, commands).state

test('set replaces the value of a key, and each command returns the previous value', (t) => {
  t.is(responseTo('get k'), null)
  t.is(responseTo('set k v'), null)
  t.is(responseTo('set k v', 'get k'), 'v')
  t.is(responseTo('set k v', 'set k w'), 'v')
  t.is(responseTo('set k v', 'set k w', 'get k'), 'w')
  t.is(responseTo('set k v', 'get other'), null)
})

test('append adds to the end of the existing value', (t) => {
  t.deepEqual(state('append k a', 'append k b'), { k: 'ab' })
  t.is(responseTo('append k a', 'append k b'), 'a')
})

test('delete removes a key', (t) => {
  t.deepEqual(state('set k v', 'set l w', 'delete k'), { l: 'w' })
  t.is(responseTo('set k v', 'delete k'), 'v')
  t.deepEqual(state('delete k'), {})
})

test('a value can contain spaces or be empty', (t) => {
  t.deepEqual(state('set k two  words'), { k: 'two  words' })
  t.deepEqual(state('set k'), { k: '' })
})

test('keys such as __proto__ and constructor behave like any other key', (t) => {
  t.is(responseTo('get __proto__'), null)
  t.is(responseTo('get constructor'), null)
  t.is(responseTo('set __proto__ v', 'get __proto__'), 'v')
  t.is(responseTo('set __proto__ v', 'delete __proto__', 'get __proto__'), null)
})

test('an unknown command leaves the store unchanged', (t) => {
  t.deepEqual(state('set k v', 'jump k w'), { k: 'v' })
  t.deepEqual(state('set k v', ''), { k: 'v' })
})

test('the key-value store rejects a state that is not an object with string values', (t) => {
  const expectedError = { message: /must be an object with string values/ }
  t.throws(() => after({ ...keyValueStore, initial: null }, ['get k']), expectedError)
  t.throws(() => keyValueStore.snapshot('x'), expectedError)
  t.throws(() => keyValueStore.restore([[]]), expectedError)
  t.throws(() => keyValueStore.restore([{ k: 1 }]), expectedError)
})

test('a snapshot is split into chunks by key, and an empty store has one chunk', (t) => {
  const machine = chunkedKeyValueStore(2)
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

/** Tests the properties that Raft requires of any state machine, on randomly reached states. */
const testStateMachine = (name: string, machine: EncodedMachine): void => {
  testProp(`restoring a snapshot of ${name} reproduces its state`, [commands], (t, given) => {
    const reached = after(machine, given).state
    t.deepEqual(machine.restore(machine.snapshot(reached)), reached)
    t.true(machine.snapshot(reached).length > 0)
  })

  testProp(`the state of ${name} survives a JSON round trip`, [commands], (t, given) => {
    const reached = after(machine, given).state
    t.deepEqual(JSON.parse(JSON.stringify(reached)), reached)
  })

  testProp(
    `${name} behaves the same after it is restored from a snapshot`,
    [commands, commands],
    (t, before, later) => {
      const reached = after(machine, before).state
      const restored = machine.restore(machine.snapshot(reached))
      const from = { ...machine, initial: restored }
      t.deepEqual(after(from, later).state, after(machine, [...before, ...later]).state)
    },
  )

  testProp(
    `applying a command to ${name} does not mutate the previous state`,
    [commands, command],
    (t, given, next) => {
      const reached = after(machine, given).state
      const copy = structuredClone(reached)
      machine.apply(reached, next)
      t.deepEqual(reached, copy)
    },
  )
}

testStateMachine('a register', register)
testStateMachine('a key-value store', keyValueStore)
testStateMachine('a chunked key-value store', chunkedKeyValueStore(2))
