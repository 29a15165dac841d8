import test from 'ava'
import { chunkedKeyValueStore } from '../../src/sim/KeyValueStore.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import {
  dataOf,
  initialMachine,
  type AppliedState,
  machineOf,
  register,
} from '../../src/raft/StateMachine.ts'
import { threeServers } from './Fixtures.ts'

const session = { clientId: 1, sequenceNum: 2, response: 'v', lastIndex: 5 }

const chunked = constantsOf(['s1', 's2', 's3'], { machine: chunkedKeyValueStore(1) })

// §2: all servers start in the same state
test('initialMachine has the initial state of the configured state machine and no sessions', (t) => {
  t.deepEqual(initialMachine(threeServers()), { state: null, sessions: [] })
  t.deepEqual(initialMachine(chunked), { state: {}, sessions: [] })
})

test('the register stores the latest command and responds with the previous one', (t) => {
  const first = register.apply(register.initial, 'x')
  t.deepEqual(first, { state: 'x', response: null })
  t.deepEqual(register.apply(first.state, 'y'), { state: 'y', response: 'x' })
  t.is(register.restore([]), null)
})

// §7
test('bug 31: snapshot chunks include the session table as well as the state', (t) => {
  const machine: AppliedState = { state: { k: 'v', l: 'w' }, sessions: [session] }
  const data = [{ sessions: [session] }, { state: { k: 'v' } }, { state: { l: 'w' } }]
  t.deepEqual(dataOf(chunked, machine), data)
  t.deepEqual(machineOf(chunked, data), machine)
})
