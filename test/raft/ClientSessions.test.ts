import test from 'ava'
import { fc, testProp } from '@fast-check/ava'
import { keyValueStore } from '../../src/sim/KeyValueStore.ts'
import { RegisterClient, SessionRequest } from '../../src/raft/ClientSessions.ts'
import { ApplyEntry } from '../../src/raft/Commitment.ts'
import type { Entry } from '../../src/raft/Log.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import {
  type ApplyResult,
  applied,
  type AppliedState,
  initialMachine,
  type Session,
} from '../../src/raft/StateMachine.ts'
import {
  aCandidate,
  aFollower,
  aLeader,
  configurationEntry,
  leaderRole,
  run,
  threeServers,
} from './Fixtures.ts'
import { stable } from '../../src/raft/Configuration.ts'

const sessions = threeServers({ ClientSessions: true })
const leader = aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }, { currentTerm: 2 })

const registration: Entry = { term: 1, registration: true }
const request = (clientId: number, sequenceNum: number, value: string): Entry => ({
  term: 1,
  value,
  clientId,
  sequenceNum,
})

test('a leader appends and persists a registration entry', (t) => {
  const entry = { term: 2, registration: true }
  t.deepEqual(run(RegisterClient, leader, {}, sessions), {
    server: { ...leader, log: [entry] },
    effects: [{ _tag: 'Persist', change: { log: { keep: 0, append: [entry] } } }],
  })
})

test('a leader appends a session request without checking that the session exists', (t) => {
  const entry = { term: 2, value: 'x', clientId: 7, sequenceNum: 3 }
  t.deepEqual(run(SessionRequest, leader, { c: 7, n: 3, v: 'x' }, sessions), {
    server: { ...leader, log: [entry] },
    effects: [{ _tag: 'Persist', change: { log: { keep: 0, append: [entry] } } }],
  })
})

test('only a leader with no transfer in progress accepts registrations and session requests', (t) => {
  const transferring = {
    ...leader,
    role: leaderRole({
      nextIndex: { s2: 1, s3: 1 },
      matchIndex: { s2: 0, s3: 0 },
      transferTarget: 's2',
    }),
  }
  for (const s of [aFollower(), aCandidate(['s1']), transferring]) {
    t.is(run(RegisterClient, s, {}, sessions), null)
    t.is(run(SessionRequest, s, { c: 1, n: 1, v: 'x' }, sessions), null)
  }
})

test('RegisterClient and SessionRequest require ClientSessions', (t) => {
  t.is(run(RegisterClient, leader, {}), null)
  t.is(run(SessionRequest, leader, { c: 1, n: 1, v: 'x' }), null)
})

const withKeyValueStore = (maxSessions = 2): Constants =>
  constantsOf(['s1', 's2', 's3'], { machine: keyValueStore, maxSessions })

/** Applies the entries of `log` in order, and returns the result of each one. */
const history = (
  log: readonly Entry[],
  constants: Constants = withKeyValueStore(),
): readonly ApplyResult[] => {
  const mutableHistory: ApplyResult[] = []
  let machine = initialMachine(constants)
  for (const [k, entry] of log.entries()) {
    const next = applied(constants, machine, entry, k + 1)
    mutableHistory.push(next)
    machine = next.machine
  }
  return mutableHistory
}

const lastOf = (log: readonly Entry[], constants?: Constants): ApplyResult | undefined =>
  history(log, constants).at(-1)

test('a registration returns its log index as the client id', (t) => {
  t.deepEqual(lastOf([registration]), {
    machine: {
      state: {},
      sessions: [{ clientId: 1, sequenceNum: 0, response: null, lastIndex: 1 }],
    },
    reply: { _tag: 'Registered', clientId: 1 },
  })
})

test('executing a request records its sequence number and response in the session', (t) => {
  t.deepEqual(lastOf([registration, request(1, 1, 'append k a'), request(1, 2, 'append k b')]), {
    machine: {
      state: { k: 'ab' },
      sessions: [{ clientId: 1, sequenceNum: 2, response: 'a', lastIndex: 3 }],
    },
    reply: { _tag: 'Executed', response: 'a' },
  })
})

// Dissertation §6.3
test('a duplicate request is executed once and gets the same response both times', (t) => {
  const once = [registration, request(1, 1, 'append k a')]
  const twice = [...once, { ...request(1, 1, 'append k a'), term: 2 }]
  t.deepEqual(lastOf(twice)?.reply, lastOf(once)?.reply)
  t.deepEqual(lastOf(twice)?.machine, {
    state: { k: 'a' },
    sessions: [{ clientId: 1, sequenceNum: 1, response: null, lastIndex: 3 }],
  })
})

test('a response that is too large is returned but not saved, and a retry is not executed', (t) => {
  const constants = constantsOf(['s1'], {
    machine: { ...keyValueStore, canSave: (response) => response === null },
  })
  const once = [registration, request(1, 1, 'append k a'), request(1, 2, 'append k b')]
  t.deepEqual(lastOf(once, constants)?.reply, { _tag: 'Executed', response: 'a' })
  t.deepEqual(lastOf([...once, request(1, 2, 'append k b')], constants), {
    machine: { state: { k: 'ab' }, sessions: [{ clientId: 1, sequenceNum: 2, lastIndex: 4 }] },
    reply: { _tag: 'ResponseNotSaved' },
  })
})

test('a request with an older sequence number is superseded and not executed', (t) => {
  const late = [registration, request(1, 2, 'append k b'), request(1, 1, 'append k a')]
  t.deepEqual(lastOf(late), {
    machine: {
      state: { k: 'b' },
      sessions: [{ clientId: 1, sequenceNum: 2, response: null, lastIndex: 3 }],
    },
    reply: { _tag: 'Superseded' },
  })
})

test('bug 45: a request for an unknown session returns an error and changes nothing', (t) => {
  const [, before] = history([registration, request(1, 1, 'set k v')])
  const log = [registration, request(1, 1, 'set k v'), request(2, 1, 'set k w')]
  t.deepEqual(lastOf(log), { machine: before?.machine, reply: { _tag: 'UnknownSession' } })
})

const idsAfter = (log: readonly Entry[], constants?: Constants): readonly number[] =>
  (lastOf(log, constants)?.machine.sessions ?? []).map(({ clientId }) => clientId)

test('bug 45: the least recently used session expires when there are too many sessions', (t) => {
  t.deepEqual(idsAfter([registration, registration, registration]), [2, 3])
  t.deepEqual(idsAfter([registration, registration, request(1, 1, 'get k'), registration]), [1, 4])
  t.deepEqual(idsAfter([registration, registration], withKeyValueStore(1)), [2])
})

test('a duplicate request marks its session as recently used', (t) => {
  const log = [
    registration,
    request(1, 1, 'get k'),
    registration,
    request(1, 1, 'get k'),
    registration,
  ]
  t.deepEqual(idsAfter(log), [1, 5])
})

test('a request for an expired session returns UnknownSession', (t) => {
  const log = [registration, request(1, 1, 'set k v'), registration, request(1, 1, 'set k v')]
  t.deepEqual(lastOf(log, withKeyValueStore(1))?.reply, { _tag: 'UnknownSession' })
})

test('a command without a session is executed every time that it appears in the log', (t) => {
  const entry: Entry = { term: 1, value: 'append k a' }
  t.deepEqual(lastOf([entry, entry]), {
    machine: { state: { k: 'aa' }, sessions: [] },
    reply: { _tag: 'Executed', response: 'a' },
  })
})

test('no-op and configuration entries leave the state machine unchanged and have no reply', (t) => {
  const machine = initialMachine(withKeyValueStore())
  for (const entry of [{ term: 1, value: null }, configurationEntry(1, stable(['s1']))])
    t.deepEqual(applied(withKeyValueStore(), machine, entry, 1), { machine, reply: null })
})

test('ApplyEntry includes the reply to the client in its Apply effect', (t) => {
  const s = aFollower({ currentTerm: 1, log: [registration], commitIndex: 1 })
  const session: Session = { clientId: 1, sequenceNum: 0, response: null, lastIndex: 1 }
  t.deepEqual(run(ApplyEntry, s, {}, sessions), {
    server: { ...s, lastApplied: 1, machine: { state: null, sessions: [session] } },
    effects: [
      {
        _tag: 'Apply',
        index: 1,
        entry: registration,
        reply: { _tag: 'Registered', clientId: 1 },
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

const executedRequests = ({ state }: AppliedState): readonly string[] =>
  JSON.stringify(state).match(/\(\d+[.]\d+\)/g) ?? []

testProp(
  'a session request is executed at most once, however often it is retried',
  [logs],
  (t, log) => {
    const effects = executedRequests(lastOf(log)?.machine ?? initialMachine(withKeyValueStore()))
    t.is(new Set(effects).size, effects.length)
  },
)

testProp(
  'the session table never exceeds maxSessions and is ordered by last use',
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
