import assert from 'node:assert/strict'
import { mock } from 'node:test'
import test, { type ExecutionContext } from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as io from 'io-ts'
import { withRules } from '../../src/host/ReplacedRules.ts'
import { type NodeSettings, type StableStorage, startNode } from '../../src/node/Node.ts'
import { counter } from '../raft/counter.ts'
import { appendRequest, voteRequest } from '../raft/Fixtures.ts'
import { eventually, ignoreWarning, memoryNetwork, memoryStorage, onLeader } from './Helpers.ts'

type Settings = Partial<NodeSettings<number, number, number>>

const THREE = ['s1', 's2', 's3']
const storageOf = (id: string, initialVoters: readonly string[], stored?: unknown[]) =>
  memoryStorage({ cluster: 'c', id, initialVoters }, stored)

/** Starts a server. By default, it is the only voter, so it stays the leader once it is elected. */
const start = async (t: ExecutionContext, settings: Settings = {}) => {
  const { id = 's1' } = settings
  const defaults = { storage: storageOf(id, [id]), transport: memoryNetwork().transport(id) }
  const node = await startNode({
    id,
    machine: counter,
    electionTimeoutMs: 10,
    trace: '',
    warn: ignoreWarning,
    ...defaults,
    ...settings,
  })
  node.stopped.catch(() => undefined)
  t.teardown(() => node.stop().catch(() => undefined))
  return node
}

const startLeader = async (t: ExecutionContext, settings?: Settings) => {
  const node = await start(t, settings)
  await onLeader([node], ({ read }) => read())
  return node
}

/** Starts s1 as one of three voters. It never starts an election. */
const startFollower = async (t: ExecutionContext, settings?: Settings) => {
  const network = memoryNetwork()
  const defaults = { storage: storageOf('s1', THREE), transport: network.transport('s1') }
  const node = await start(t, { ...defaults, electionTimeoutMs: 3_600_000, ...settings })
  return { node, ...network }
}

const invalid = (message: string) => E.left({ _tag: 'Invalid', message })
const outcomeUnknown = E.left({ _tag: 'OutcomeUnknown', leader: null })

test('a leader executes concurrent commands in order, and reports its status', async (t) => {
  const node = await startLeader(t)
  t.deepEqual(await Promise.all([1, 2, 3].map((n) => node.propose(n))), [1, 3, 6].map(E.right))
  t.deepEqual(await node.read(), E.right(6))
  const { server, counters, ...status } = await node.status()
  t.like(counters, { leaderChanges: 1, entriesCommitted: 4, requestsSucceeded: 5 })
  t.is(server.log.length, 4)
  t.deepEqual(status, {
    id: 's1',
    role: 'Leader',
    term: 1,
    leader: 's1',
    commitIndex: 4,
    lastApplied: 4,
    state: 6,
    lastLogIndex: 4,
    lastLogTerm: 1,
    unreachable: [],
    configuration: { voters: ['s1'], newVoters: [], learners: [] },
  })
})

test('rules can be replaced internally, but not through a setting', async (t) => {
  const rules = { ClientRequest: () => assert.fail('replaced') }
  const unaffected = await startLeader(t, { rules } as Settings)
  t.deepEqual(await unaffected.propose(1), E.right(1))
  const mutant = await startLeader(t, withRules({}, rules))
  t.true(E.isLeft(await mutant.propose(1)))
})

test('a session executes a command once, even across a snapshot and a restart', async (t) => {
  const stored: unknown[] = []
  const settings = { storage: storageOf('s1', ['s1'], stored), snapshotEvery: 3 }
  const first = await startLeader(t, settings)
  const clientId = await onLeader([first], ({ openSession }) => openSession())
  t.deepEqual(await first.propose(5, { clientId, sequenceNum: 2 }), E.right(5))
  await eventually(() => JSON.stringify(stored[0]).includes('snapshot'))
  t.deepEqual(await first.propose(1), E.right(6))
  await first.stop()
  const { propose, read } = await startLeader(t, settings)
  t.deepEqual(await propose(5, { clientId, sequenceNum: 2 }), E.right(5))
  t.deepEqual(await propose(5, { clientId, sequenceNum: 1 }), E.left({ _tag: 'Superseded' }))
  t.deepEqual(
    await propose(5, { clientId: `99${clientId}`, sequenceNum: 1 }),
    E.left({ _tag: 'UnknownSession' }),
  )
  t.deepEqual(await read(), E.right(6))
})

test('an invalid request is not submitted', async (t) => {
  const node = await startLeader(t)
  const propose = (command: unknown) => node.propose(command as number)
  t.deepEqual(await propose('1'), invalid("the command's JSON encoding is not number"))
  t.deepEqual(await propose(1n), invalid('the command is not a JSON value'))
  t.deepEqual(await propose(undefined), invalid('the command is not a JSON value'))
  t.deepEqual(
    await propose('x'.repeat(1 << 18)),
    invalid('the command is larger than 262144 bytes as JSON'),
  )
  t.deepEqual(
    await node.propose(1, { clientId: '1', sequenceNum: 0 }),
    invalid('expected a clientId from openSession, and an integer from 1 to 2^48 as sequenceNum'),
  )
  t.deepEqual(
    await node.changeMembership({ voters: ['nowhere'] }),
    invalid('nowhere has no address'),
  )
  t.like(
    await node.changeMembership({ voters: ['s1'], learners: [''] }),
    E.left({ _tag: 'Invalid' }),
  )
  t.is((await node.status()).server.log.length, 1)
})

test('a follower rejects every request with the leader as a hint', async (t) => {
  const { node, receive, sent } = await startFollower(t)
  receive(appendRequest())
  await eventually(() => sent[0])
  const results = await Promise.all([
    node.propose(1),
    node.read(),
    node.openSession(),
    node.changeMembership({ voters: ['s1'] }),
    node.transferLeadership('s3'),
  ])
  t.deepEqual(
    results,
    Array(5).fill(E.left({ _tag: 'Rejected', reason: 'NotLeader', leader: 's2' })),
  )
})

test('stopping ends pending requests, and later requests are rejected', async (t) => {
  const node = await startLeader(t)
  const pending = node.propose(1)
  await Promise.all([node.stop(), node.stop(), node.stopped])
  t.deepEqual(await pending, outcomeUnknown)
  t.deepEqual(await node.propose(1), E.left({ _tag: 'Rejected', reason: 'Stopped', leader: null }))
})

test('a cluster catches up a late server, survives a stop, and changes its leader and voters', async (t) => {
  const { transport } = memoryNetwork()
  const startMember = (id: string) =>
    start(t, {
      id,
      storage: storageOf(id, THREE),
      transport: transport(id),
      electionTimeoutMs: 100,
      snapshotEvery: 2,
    })
  const [s1, s2] = [await startMember('s1'), await startMember('s2')]
  const clientId = await onLeader([s1, s2], (node) => node.openSession())
  for (const n of [1, 2, 3])
    await onLeader([s1, s2], (node) => node.propose(n, { clientId, sequenceNum: n }))
  const s3 = await startMember('s3')
  await eventually(async () => (await s3.status()).state === 6)
  await s1.stop()
  await eventually(async () => {
    const results = [await s2.transferLeadership('s3'), await s3.transferLeadership('s2')]
    return results.some(E.isRight)
  })
  await onLeader([s2, s3], (node) => node.changeMembership({ voters: ['s2', 's3'] }))
  t.is(await onLeader([s2, s3], (node) => node.read()), 6)
})

test('a server sends nothing until its vote or its entries are durable', async (t) => {
  const writes: (() => void)[] = []
  const append = () => new Promise<void>((done) => writes.push(done))
  const { receive, sent } = await startFollower(t, {
    storage: { ...storageOf('s1', THREE), append },
  })
  receive(voteRequest())
  receive(appendRequest({ entries: [{ term: 1, value: '1' }] }))
  for (const k of [0, 1]) {
    const complete = await eventually(() => writes[k])
    await new Promise(setImmediate)
    t.deepEqual([writes.length, sent.length], [k + 1, k])
    complete()
  }
  await eventually(() => sent[1])
  t.like(sent, [{ voteGranted: true }, { success: true, matchIndex: 1 }])
})

test('a server drops an impossible message, and warns about it once', async (t) => {
  const warnings: string[] = []
  const { node, receive, sent } = await startFollower(t, { warn: (text) => warnings.push(text) })
  const request = (term: number) =>
    appendRequest({ term, entries: [{ term, value: String(term) }], leaderCommit: 1 })
  for (const m of [request(1), request(2), request(2), voteRequest()]) receive(m)
  await eventually(() => sent.some(({ type }) => type === 'RequestVoteResponse'))
  t.deepEqual(warnings, [
    'dropped AppendEntriesRequest from s2: it would replace the committed entry at index 1',
  ])
  t.like(await node.status(), { term: 1, state: 1 })
})

test('a server that is stopped during a Persist does not send its response', async (t) => {
  const writes: (() => void)[] = []
  const append = () => new Promise<void>((done) => writes.push(done))
  const storage = { ...storageOf('s1', THREE), append }
  const { node, receive, sent } = await startFollower(t, { storage })
  receive(voteRequest())
  receive(voteRequest())
  const complete = await eventually(() => writes[0])
  await node.stop()
  complete()
  await new Promise(setImmediate)
  t.deepEqual(sent, [])
})

const failure = new Error('failure')

test('a failed log write stops the server, and closes the storage', async (t) => {
  const storage = storageOf('s1', ['s1'])
  let [isBroken, isClosed] = [false, false]
  const append: StableStorage['append'] = (changes) =>
    isBroken ? Promise.reject(failure) : storage.append(changes)
  const close = () => Promise.resolve(void (isClosed = true))
  const node = await startLeader(t, { storage: { ...storage, append, close } })
  isBroken = true
  t.deepEqual(await node.propose(1), outcomeUnknown)
  await t.throwsAsync(node.stopped, { is: failure })
  t.true(isClosed)
  t.is((await node.status()).role, 'Stopped')
})

test('a server that cannot persist its vote stops without sending it', async (t) => {
  const storage = { ...storageOf('s1', THREE), append: () => Promise.reject(failure) }
  const { node, receive, sent } = await startFollower(t, { storage })
  receive(voteRequest())
  await t.throwsAsync(node.stopped, { is: failure })
  t.deepEqual(sent, [])
})

test('an exception in apply stops the server, and names its entry', async (t) => {
  const machine = { ...counter, apply: () => assert.fail(failure) }
  const stored: unknown[] = []
  const node = await startLeader(t, { machine, storage: storageOf('s1', ['s1'], stored) })
  t.deepEqual(await node.propose(1), outcomeUnknown)
  const message = /^apply failed at entry 2: failure/
  t.is((await t.throwsAsync(node.stopped, { message })).cause, failure)
  const storage = storageOf('s1', ['s1'], [...stored, { snapshotAt: 2 }])
  t.is((await t.throwsAsync(start(t, { machine, storage }), { message })).cause, failure)
})

test('a codec may not convert a state', async (t) => {
  const isSmall = (n: unknown): n is number => io.number.is(n) && n < 10
  const clamped = new io.Type('small', isSmall, () => io.success(9), io.identity)
  const warnings: string[] = []
  const node = await startLeader(t, {
    machine: { ...counter, codecs: { ...counter.codecs, state: clamped } },
    snapshotEvery: 1,
    warn: (text) => warnings.push(text),
  })
  await node.propose(10)
  t.regex(
    await eventually(() => warnings[0]),
    /could not write a snapshot.*snapshot.machine.state should be small/,
  )
})

test('a membership change uses the lists as they were at the call', async (t) => {
  const node = await startLeader(t)
  const learners = ['s2']
  const changed = node.changeMembership({ voters: ['s1'], learners })
  learners.push('not an id')
  await changed
  t.deepEqual((await node.status()).configuration.learners, ['s2'])
})

test('invalid settings or stored changes fail the start', async (t) => {
  const holding = (change: unknown) => ({ storage: storageOf('s1', ['s1'], [{}, change]) })
  for (const [settings, message] of [
    [{ storage: storageOf('s2', THREE) }, /^memory belongs to s2, not s1/],
    [{ storage: storageOf('s1', ['nowhere']) }, /: nowhere has no address/],
    [{ storage: storageOf('s1', []) }, /^initialVoters is empty/],
    [{ electionTimeoutMs: 9 }, /^electionTimeoutMs is 9/],
    [{ electionTimeoutMs: NaN }, /^electionTimeoutMs is NaN/],
    [{ maxBytesInFlight: 0 }, /^maxBytesInFlight is 0/],
    [{ maxBytesInFlight: 2 ** 30 }, /^maxBytesInFlight is 1073741824/],
    [{ maxLogBytes: NaN }, /^maxLogBytes is NaN/],
    [{ snapshotEvery: 0 }, /^snapshotEvery is 0/],
    [holding({ currentTerm: '7' }), /^memory: change 2 is invalid: currentTerm should be/],
    [holding(null), /^memory: change 2 is invalid: it should be/],
    [
      holding({ log: { keep: 1, append: [] } }),
      /^memory: change 2 continues the log after index 1/,
    ],
  ] as const)
    await t.throwsAsync(start(t, settings), { message })
})

test('a numeric setting must be a number', async (t) => {
  for (const name of ['electionTimeoutMs', 'snapshotEvery', 'maxLogBytes', 'maxBytesInFlight'])
    for (const value of ['500', 500n, [500], true, null])
      await t.throwsAsync(start(t, { [name]: value }), {
        message: new RegExp(`^${name} is .*; expected a number$`),
      })
})

test('an empty or missing path is not a data directory', async (t) => {
  for (const storage of ['', undefined])
    await t.throwsAsync(start(t, { storage } as Settings), { message: /Expected a path/ })
})

test('a server survives a warn function that throws or rejects', async (t) => {
  for (const fail of [() => assert.fail('full'), () => Promise.reject(new Error('full'))]) {
    const warn = mock.fn<() => unknown>(fail)
    const { node, receive, sent } = await startFollower(t, { warn })
    for (const term of [1, 2])
      receive(appendRequest({ term, entries: [{ term, value: '1' }], leaderCommit: 1 }))
    receive(voteRequest())
    await eventually(
      async () =>
        sent.some(({ type }) => type === 'RequestVoteResponse') ||
        (await node.status()).role === 'Stopped',
    )
    t.like(await node.status(), { role: 'Follower' })
    t.is(warn.mock.callCount(), 1)
  }
})
