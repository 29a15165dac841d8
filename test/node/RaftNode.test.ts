import assert from 'node:assert/strict'
import test, { type ExecutionContext } from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as io from 'io-ts'
import { type NodeEvent, type StableStorage, startNode } from '../../src/node/Node.ts'
import type { Json } from '../../src/raft/EncodedMachine.ts'
import { appendRequest } from '../raft/Fixtures.ts'
import { eventually, memoryNetwork, memoryStorage, onLeader } from './Helpers.ts'

const json: io.Type<Json> = io.recursion('json', () =>
  io.union([
    io.string,
    io.number,
    io.boolean,
    io.null,
    io.readonlyArray(json),
    io.record(io.string, json),
  ]),
)

/** Starts s1, whose state is its last command. It starts an election only if it is the only voter. */
const start = async (
  t: ExecutionContext,
  initialVoters: readonly string[],
  append: StableStorage['append'] = () => Promise.resolve(),
) => {
  const { transport, receive } = memoryNetwork()
  const warnings: string[] = []
  const node = await startNode<Json, Json, null>({
    id: 's1',
    machine: {
      codecs: { state: json, command: json, response: io.null },
      initial: '',
      apply: (_, state) => ({ state, response: null }),
    },
    storage: { ...memoryStorage({ cluster: 'c', id: 's1', initialVoters }), append },
    transport: transport('s1'),
    electionTimeoutMs: initialVoters.length === 1 ? 10 : 3_600_000,
    trace: '',
    warn: (text) => warnings.push(text),
  })
  const events: NodeEvent[] = []
  node.subscribe((event) => events.push(event))
  t.teardown(node.stop)
  return { node, events, receive, warnings }
}

const startLeader = async (t: ExecutionContext) => {
  const { node } = await start(t, ['s1'])
  await onLeader([node], ({ read }) => read())
  return node
}

/** Starts a follower that has heard from leader s2, and waits for its disk to store term 1. */
const startStalled = async (t: ExecutionContext) => {
  const writes: (() => void)[] = []
  const started = await start(t, ['s1', 's2'], () => new Promise((done) => writes.push(done)))
  started.receive(appendRequest())
  return { ...started, resume: await eventually(() => writes[0]) }
}

test('a command may be nested 64 levels deep', async (t) => {
  const { propose } = await startLeader(t)
  const nested = (levels: number) =>
    Array.from({ length: levels }).reduce<Json>(
      (inner, _, k) => (k % 2 ? [inner] : { inner }),
      '[{',
    )
  t.deepEqual(await propose(nested(64)), E.right(null))
  t.deepEqual(
    await propose(nested(65)),
    E.left({ _tag: 'Invalid', message: 'the command is nested more than 64 levels deep' }),
  )
  for (const levels of [2000, 100_000])
    t.regex(JSON.stringify(await propose(nested(levels))), /Invalid.*(large|deep)/)
})

for (const [length, burst, limit] of [
  [1, 10_000, 16_384],
  [250_000, 64, 68],
] as const) {
  const command = 'x'.repeat(length)

  test(`a leader accepts a burst of ${burst} commands of length ${length}`, async (t) => {
    const { propose } = await startLeader(t)
    const results = await Promise.all(Array.from({ length: burst }, () => propose(command)))
    t.true(results.every(E.isRight))
  })

  test(`a server with a stalled disk queues only ${limit} commands of length ${length}`, async (t) => {
    const { node, resume } = await startStalled(t)
    const queued = Array.from({ length: limit }, () => node.propose(command))
    for (const excess of [node.propose(command), node.read()])
      t.like(await excess, { left: { _tag: 'Rejected', reason: 'Overloaded' } })
    t.like((await node.status()).counters, { requestsFailed: 2, requestsOverloaded: 2 })
    // If the server encoded this command first, it would find it Invalid.
    t.like(await node.propose('x'.repeat(300_000)), { left: { reason: 'Overloaded' } })
    resume()
    t.like(await queued.at(-1), { left: { reason: 'NotLeader' } })
    t.like(await node.propose(command), { left: { reason: 'NotLeader' } })
  })
}

test('neither the status nor an event shows a step before its Persist completes', async (t) => {
  const { node, events, resume } = await startStalled(t)
  t.like(await node.status(), { term: 0, leader: null, server: { currentTerm: 0 } })
  t.is(events.length, 0)
  resume()
  t.deepEqual(await eventually(() => events[0]), { _tag: 'LeaderChanged', leader: 's2', term: 1 })
  t.like(await node.status(), {
    term: 1,
    leader: 's2',
    counters: { messagesReceived: 1, messagesSent: 1 },
  })
})

test('a leader survives failing listeners, and says when it has stopped', async (t) => {
  const { node, events, warnings } = await start(t, ['s1'])
  node.subscribe(() => assert.fail('thrown'))
  node.subscribe(() => Promise.reject(new Error('rejected')))
  let calls = 0
  const unsubscribe = node.subscribe(() => {
    calls++
    unsubscribe()
  })
  await onLeader([node], ({ propose }) => propose('x'))
  await node.stop()
  t.like(await node.status(), { role: 'Stopped', leader: null, state: 'x' })
  t.deepEqual(events, [
    { _tag: 'RoleChanged', role: 'Leader', term: 1 },
    { _tag: 'LeaderChanged', leader: 's1', term: 1 },
    { _tag: 'RoleChanged', role: 'Stopped', term: 1 },
    { _tag: 'LeaderChanged', leader: null, term: 1 },
  ])
  for (const how of ['thrown', 'rejected'])
    t.true(warnings.includes(`a listener failed on RoleChanged: ${how}`))
  t.is(calls, 1)
})

test('the JSON of a status has the end of the log, but not its nodes', async (t) => {
  const node = await startLeader(t)
  await node.propose('x')
  const logged: unknown = JSON.parse(JSON.stringify(await node.status()))
  t.like(logged, { lastLogIndex: 2, lastLogTerm: 1, server: undefined })
})

test('a malformed argument or a repeated voter is Invalid', async (t) => {
  const node = await startLeader(t)
  const results = await Promise.all([
    node.propose('x', null as never),
    node.changeMembership(['s1'] as never),
    node.changeMembership({ voters: ['s1', 's1'] }),
  ])
  for (const result of results) t.like(result, { left: { _tag: 'Invalid' } })
})
