import test from 'ava'
import { keyValueStoreInPieces } from '../../src/sim/KeyValueStore.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import {
  dataOf,
  initialMachine,
  type AppliedState,
  machineOf,
  register,
} from '../../src/raft/StateMachine.ts'
import { three } from './examples.ts'

const session = { clientId: 1, sequenceNum: 2, response: 'v', lastIndex: 5 }

const inPieces = constantsOf(['s1', 's2', 's3'], { machine: keyValueStoreInPieces(1) })

// Section 2: all servers begin in the same state
test('every machine begins in the state that its kind begins in, with no session', (t) => {
  t.deepEqual(initialMachine(three()), { state: null, sessions: [] })
  t.deepEqual(initialMachine(inPieces), { state: {}, sessions: [] })
})

test('a register holds the last command, and answers with the one before', (t) => {
  const first = register.apply(register.initial, 'x')
  t.deepEqual(first, { state: 'x', response: null })
  t.deepEqual(register.apply(first.state, 'y'), { state: 'y', response: 'x' })
  t.is(register.restore([]), null)
})

// 7
test('bug 31: a snapshot is sent as the sessions and the pieces of the state', (t) => {
  const machine: AppliedState = { state: { k: 'v', l: 'w' }, sessions: [session] }
  const data = [{ sessions: [session] }, { state: { k: 'v' } }, { state: { l: 'w' } }]
  t.deepEqual(dataOf(inPieces, machine), data)
  t.deepEqual(machineOf(inPieces, data), machine)
})
