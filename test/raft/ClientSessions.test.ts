import test from 'ava'
import { fc, testProp } from '@fast-check/ava'
import { keyValueStore } from '../../src/sim/KeyValueStore.ts'
import {
  type Applied,
  applied,
  RegisterClient,
  SessionRequest,
} from '../../src/raft/ClientSessions.ts'
import { ApplyEntry } from '../../src/raft/Commitment.ts'
import type { Entry } from '../../src/raft/Log.ts'
import { type Constants, constantsOf } from '../../src/raft/Server.ts'
import { initialMachine, type AppliedState, type Session } from '../../src/raft/StateMachine.ts'
import { aCandidate, aFollower, aLeader, change, leading, run, three } from './examples.ts'
import { stable } from '../../src/raft/Configuration.ts'

const sessions = three({ ClientSessions: true })
const leader = aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }, { currentTerm: 2 })

const registration: Entry = { term: 1, registration: true }
const request = (clientId: number, sequenceNum: number, value: string): Entry => ({
  term: 1,
  value,
  clientId,
  sequenceNum,
})

test('the leader appends a registration, and it is on disk before anyone is sent it', (t) => {
  const entry = { term: 2, registration: true }
  t.deepEqual(run(RegisterClient, leader, {}, sessions), {
    server: { ...leader, log: [entry] },
    effects: [{ _tag: 'Persist', change: { log: { keep: 0, append: [entry] } } }],
  })
})

test('the leader appends the request of a session with its number, whether it knows it or not', (t) => {
  const entry = { term: 2, value: 'x', clientId: 7, sequenceNum: 3 }
  t.deepEqual(run(SessionRequest, leader, { c: 7, n: 3, v: 'x' }, sessions), {
    server: { ...leader, log: [entry] },
    effects: [{ _tag: 'Persist', change: { log: { keep: 0, append: [entry] } } }],
  })
})

test('nobody but a leader takes a registration or a request, nor one that hands over', (t) => {
  const handingOver = {
    ...leader,
    role: leading({
      nextIndex: { s2: 1, s3: 1 },
      matchIndex: { s2: 0, s3: 0 },
      transferTarget: 's2',
    }),
  }
  for (const s of [aFollower(), aCandidate(['s1']), handingOver]) {
    t.is(run(RegisterClient, s, {}, sessions), null)
    t.is(run(SessionRequest, s, { c: 1, n: 1, v: 'x' }, sessions), null)
  }
})

test('without the option there are no sessions', (t) => {
  t.is(run(RegisterClient, leader, {}), null)
  t.is(run(SessionRequest, leader, { c: 1, n: 1, v: 'x' }), null)
})

const storing = (maxSessions = 2): Constants =>
  constantsOf(['s1', 's2', 's3'], { machine: keyValueStore, maxSessions })

/** What comes of the entries of a log, from its first one on. */
const history = (log: readonly Entry[], constants: Constants = storing()): readonly Applied[] => {
  const mutableHistory: Applied[] = []
  let machine = initialMachine(constants)
  for (const [k, entry] of log.entries()) {
    const next = applied(constants, machine, entry, k + 1)
    mutableHistory.push(next)
    machine = next.machine
  }
  return mutableHistory
}

const lastOf = (log: readonly Entry[], constants?: Constants): Applied | undefined =>
  history(log, constants).at(-1)

test('a client is answered with its id, the index of its registration', (t) => {
  t.deepEqual(lastOf([registration]), {
    machine: {
      state: {},
      sessions: [{ clientId: 1, sequenceNum: 0, response: null, lastIndex: 1 }],
    },
    answer: { _tag: 'Registered', clientId: 1 },
  })
})

test('a request is executed, and its number and its response are remembered', (t) => {
  t.deepEqual(lastOf([registration, request(1, 1, 'append k a'), request(1, 2, 'append k b')]), {
    machine: {
      state: { k: 'ab' },
      sessions: [{ clientId: 1, sequenceNum: 2, response: 'a', lastIndex: 3 }],
    },
    answer: { _tag: 'Executed', response: 'a' },
  })
})

// Dissertation, 6.3
test('a request that is in the log twice is executed once, and answered twice alike', (t) => {
  const once = [registration, request(1, 1, 'append k a')]
  const twice = [...once, { ...request(1, 1, 'append k a'), term: 2 }]
  t.deepEqual(lastOf(twice)?.answer, lastOf(once)?.answer)
  t.deepEqual(lastOf(twice)?.machine, {
    state: { k: 'a' },
    sessions: [{ clientId: 1, sequenceNum: 1, response: null, lastIndex: 3 }],
  })
})

test('a request before the last one of its session is not executed, and nobody waits for it', (t) => {
  const late = [registration, request(1, 2, 'append k b'), request(1, 1, 'append k a')]
  t.deepEqual(lastOf(late), {
    machine: {
      state: { k: 'b' },
      sessions: [{ clientId: 1, sequenceNum: 2, response: null, lastIndex: 3 }],
    },
    answer: { _tag: 'Superseded' },
  })
})

test('bug 45: a request of an unknown session is an error, and changes nothing', (t) => {
  const [, before] = history([registration, request(1, 1, 'set k v')])
  const log = [registration, request(1, 1, 'set k v'), request(2, 1, 'set k w')]
  t.deepEqual(lastOf(log), { machine: before?.machine, answer: { _tag: 'UnknownSession' } })
})

const idsAfter = (log: readonly Entry[], constants?: Constants): readonly number[] =>
  (lastOf(log, constants)?.machine.sessions ?? []).map(({ clientId }) => clientId)

test('bug 45: of too many sessions the one expires that was least recently used', (t) => {
  t.deepEqual(idsAfter([registration, registration, registration]), [2, 3])
  t.deepEqual(idsAfter([registration, registration, request(1, 1, 'get k'), registration]), [1, 4])
  t.deepEqual(idsAfter([registration, registration], storing(1)), [2])
})

test('to send a request again is to use the session', (t) => {
  const log = [
    registration,
    request(1, 1, 'get k'),
    registration,
    request(1, 1, 'get k'),
    registration,
  ]
  t.deepEqual(idsAfter(log), [1, 5])
})

test('a request of a session that has expired is one of an unknown session', (t) => {
  const log = [registration, request(1, 1, 'set k v'), registration, request(1, 1, 'set k v')]
  t.deepEqual(lastOf(log, storing(1))?.answer, { _tag: 'UnknownSession' })
})

test('a command outside a session is executed whenever it is in the log', (t) => {
  const entry: Entry = { term: 1, value: 'append k a' }
  t.deepEqual(lastOf([entry, entry]), {
    machine: { state: { k: 'aa' }, sessions: [] },
    answer: { _tag: 'Executed', response: 'a' },
  })
})

test('a no-op and a configuration change nothing, and nobody waits for an answer', (t) => {
  const machine = initialMachine(storing())
  for (const entry of [{ term: 1, value: null }, change(1, stable(['s1']))])
    t.deepEqual(applied(storing(), machine, entry, 1), { machine, answer: null })
})

test('ApplyEntry hands the answer on', (t) => {
  const s = aFollower({ currentTerm: 1, log: [registration], commitIndex: 1 })
  const session: Session = { clientId: 1, sequenceNum: 0, response: null, lastIndex: 1 }
  t.deepEqual(run(ApplyEntry, s, {}, sessions), {
    server: { ...s, lastApplied: 1, machine: { state: null, sessions: [session] } },
    effects: [
      {
        _tag: 'Apply',
        index: 1,
        entry: registration,
        answer: { _tag: 'Registered', clientId: 1 },
      },
    ],
  })
})

const anyEntry: fc.Arbitrary<Entry> = fc.oneof(
  fc.constant(registration),
  fc
    .tuple(fc.integer({ min: 1, max: 12 }), fc.integer({ min: 1, max: 3 }))
    .map(([c, n]) => request(c, n, `append k (${c}.${n})`)),
)
const logs = fc.array(anyEntry, { minLength: 1, maxLength: 25 })

const written = ({ state }: AppliedState): readonly string[] =>
  JSON.stringify(state).match(/\(\d+[.]\d+\)/g) ?? []

testProp('no request of a session takes effect twice, however it is repeated', [logs], (t, log) => {
  const effects = written(lastOf(log)?.machine ?? initialMachine(storing()))
  t.is(new Set(effects).size, effects.length)
})

testProp(
  'there are never too many sessions, and they stand in the order of their use',
  [logs],
  (t, log) => {
    for (const { machine } of history(log)) {
      const used = machine.sessions.map(({ lastIndex }) => lastIndex)
      t.true(used.length <= 2)
      t.deepEqual(
        used,
        [...new Set(used)].toSorted((a, b) => a - b),
      )
    }
  },
)
