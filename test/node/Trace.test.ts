/** The runtime's traces pass `check --strict` with no coverage gap, whatever the batches, joins and crashes. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as io from 'io-ts'
import { nodeIo } from '../../src/cli/io/nodeIo.ts'
import { main } from '../../src/cli/program.ts'
import type { HostStep } from '../../src/host/HostStep.ts'
import {
  createJournal,
  type NodeResult,
  type RaftNode,
  startNode,
  type Transport,
  type TransportListener,
} from '../../src/node/Node.ts'
import { openTrace } from '../../src/node/Trace.ts'
import { diskOf, initialServer, recover } from '../../src/raft/Disk.ts'
import type { BatchableEvent, Event } from '../../src/raft/Event.ts'
import { startAfter } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import { constantsOf, type Server } from '../../src/raft/Server.ts'
import { step } from '../../src/raft/step.ts'
import type { StateMachine } from '../../src/raft/TypedMachine.ts'
import { sentIn } from '../../src/trace/Observe.ts'
import { memoryIo } from '../cli/memoryIo.ts'
import { ignoreWarning } from './Helpers.ts'

const root = fs.mkdtempSync(join(tmpdir(), 'raft-trace-'))
test.after.always(() => fs.rmSync(root, { recursive: true }))
const newDirectory = (): string => fs.mkdtempSync(join(root, 'run-'))

const { openFile, isFile, listDirectory } = nodeIo()

const check = async (directory: string) => {
  const { io, stdout, stderr } = memoryIo({}, { openFile, isFile, listDirectory })
  const code = await main(['check', '--strict', '--verbose', directory], io)
  return { code, output: stdout() + stderr() }
}

const assertPasses = async (t: ExecutionContext, directory: string): Promise<void> => {
  const { code, output } = await check(directory)
  t.is(code, 0, output)
  t.regex(output, /: conformance: conforms\n/)
  t.notRegex(output, /: (partly|not) checked \(/)
}

// Runs of the whole runtime.

type ListMachine = StateMachine<number[], number, number>
type ListNode = RaftNode<number[], number, number>

const list: ListMachine = {
  codecs: { state: io.array(io.number), command: io.number, response: io.number },
  initial: [],
  apply: (state, command) => ({ state: [...state, command], response: state.length }),
}
const chunkedList: ListMachine = {
  ...list,
  chunks: { split: (state) => state.map((each) => [each]), merge: (chunks) => chunks.flat() },
}

const transportIn = (network: Map<string, TransportListener>, id: string): Transport => ({
  findIdProblem: () => undefined,
  listen: (listener) => Promise.resolve(void network.set(id, listener)),
  send: (message) => void network.get(message.dest)?.receive(message, id),
  close: () => Promise.resolve(void network.delete(id)),
})

/** Offers a request to each server in turn until one completes it. */
const retry = async <A>(nodes: readonly ListNode[], send: (node: ListNode) => NodeResult<A>) => {
  for (;;) {
    for (const node of nodes) {
      const result = await send(node)
      if (E.isRight(result)) return result.right
    }
    await setTimeout(10)
  }
}

const hasLargeSnapshot = async (node: ListNode): Promise<boolean> => {
  const { state } = (await node.status()).server.snapshot.machine
  return Array.isArray(state) && state.length > 4
}

const withJoin = test.macro(async (t, machine: ListMachine, expected: RegExp) => {
  const [data, trace] = [newDirectory(), newDirectory()]
  const [initialVoters, fourth] = [['a@h:1', 'b@h:2', 'c@h:3'], 'd@h:4']
  const network = new Map<string, TransportListener>()
  const start = (id: string) => {
    const [storage, transport] = [join(data, id.charAt(0)), transportIn(network, id)]
    if (!fs.existsSync(storage)) createJournal(storage, { cluster: 'test', id, initialVoters })
    const tuning = { electionTimeoutMs: 150, snapshotEvery: 8, warn: ignoreWarning }
    return startNode({ id, machine, storage, transport, trace, ...tuning })
  }
  const first = await Promise.all(initialVoters.map(start))
  const clientId = await retry(first, (node) => node.openSession())
  // The checker cannot tell a repeated command without a session from a retry.
  let commands = 0
  // Propose until every snapshot has several commands, so that the fourth server needs one.
  while (!(await Promise.all(first.map(hasLargeSnapshot))).every(Boolean))
    await retry(first, async (node) => {
      const [inSession] = await Promise.all([
        node.propose(0, { clientId, sequenceNum: 1 }),
        node.openSession(),
        ...Array.from({ length: 10 }, () => node.propose(++commands)),
      ])
      return inSession
    })
  await Promise.all(first.map((node) => node.stop()))
  const nodes = await Promise.all([...initialVoters, fourth].map(start))
  await retry(nodes, (node) => node.changeMembership({ voters: [fourth] }))
  await retry(nodes, (node) => node.propose(++commands))
  await retry(nodes, (node) => node.read())
  await Promise.all(nodes.map((node) => node.stop()))
  const text = fs.readFileSync(join(trace, 'd@h_4.ndjson'), 'utf8')
  t.regex(text, expected)
  t.regex(text, /"InstallSnapshotRequest".*"digest":/)
  t.regex(text, /"ServeRead".*"lastApplied":.*"served":\[\{"id":"r\d+","value":"#/)
  await assertPasses(t, trace)
})

test.serial(
  'a run with a batch, a restart, and a new server that installs a snapshot passes',
  withJoin,
  list,
  /"InstallSnapshotRequest".*"offset":0,"done":true/,
)
test.serial(
  'a run whose snapshots have many chunks passes',
  withJoin,
  chunkedList,
  /"InstallSnapshotRequest".*"offset":1,"done":true/,
)

test.serial('a state machine that depends on its server violates StateMachineDigest', async (t) => {
  const [data, trace] = [newDirectory(), newDirectory()]
  const initialVoters = ['a@h:1', 'b@h:2']
  const network = new Map<string, TransportListener>()
  const nodes = await Promise.all(
    initialVoters.map((id, k) => {
      const [storage, transport] = [join(data, id.charAt(0)), transportIn(network, id)]
      createJournal(storage, { cluster: 'test', id, initialVoters })
      const machine: ListMachine = { ...list, apply: (state, n) => list.apply(state, n + k) }
      return startNode({
        id,
        machine,
        storage,
        transport,
        trace,
        electionTimeoutMs: 150,
        warn: ignoreWarning,
      })
    }),
  )
  await retry(nodes, (node) => node.propose(1))
  // The follower learns of the commit from the requests that confirm this read.
  await retry(nodes, (node) => node.read())
  await Promise.all(nodes.map((node) => node.stop()))
  const { code, output } = await check(trace)
  t.is(code, 1)
  t.regex(output, /violates StateMachineDigest/)
})

// Runs that pass events directly to the core, so that a crash can happen at an exact point.

const constants = constantsOf(['s1', 's2'], {
  options: ['AsynchronousStorage', 'ClientSessions', 'JointConsensus', 'LeaderNoOp'],
})

const stepOf = (before: Server, event: Event): HostStep => {
  const { server: after, effects, labels } = step(constants, before, event)
  return { event, before, after, effects, labels }
}

const traced = (directory: string, id: string) => {
  let server = initialServer(constants, id)
  let tracer = openTrace(directory, constants, server, assert.ifError)
  const handle = (event: Event): readonly Message[] => {
    const taken = stepOf(server, event)
    server = taken.after
    tracer.record(taken)
    return sentIn(taken.effects)
  }
  return {
    handle,
    receive: (messages: readonly Message[]) =>
      messages.flatMap((message) => handle({ _tag: 'Receive', message })),
    batch: (length: number, eventAt: (k: number) => BatchableEvent) =>
      handle({ _tag: 'Batch', events: Array.from({ length }, (_, k) => eventAt(k)) }),
    /** Restarts the server with the first `kept` of its writes in progress. */
    restart: (kept: number) => {
      const stored = server.stored.slice(kept)
      server = recover(constants, id, diskOf(constants, { ...server, stored }))
      tracer = openTrace(directory, constants, server, assert.ifError)
    },
  }
}

const completed = (): BatchableEvent => ({ _tag: 'WriteCompleted' })
const mixed = (k: number): BatchableEvent => {
  if (k % 3 === 0) return { _tag: 'ClientRequest', value: `v${k}` }
  return k % 3 === 1
    ? { _tag: 'RegisterClient' }
    : { _tag: 'SessionRequest', clientId: 3, sequenceNum: k, value: `v${k}` }
}

/** Returns a leader with `size` writes in progress, which its follower has already acknowledged. */
const leaderWithBatch = (directory: string, size: number) => {
  const [s1, s2] = [traced(directory, 's1'), traced(directory, 's2')]
  s1.receive(s2.receive(s1.handle({ _tag: 'ElectionTimeout' })))
  s1.batch(1, completed)
  s1.batch(size, mixed)
  for (let round = 0; round <= size / 64; round++) {
    const requests = s1.handle({ _tag: 'HeartbeatTimeout' })
    s2.receive(requests)
    s2.batch(1, completed)
    s1.receive(s2.receive(requests))
  }
  return { s1, s2 }
}

for (const kept of [0, 128, 256])
  test(`a leader may crash with ${kept} of 256 writes in progress on its disk`, async (t) => {
    const directory = newDirectory()
    leaderWithBatch(directory, 256).s1.restart(kept)
    await assertPasses(t, directory)
  })

test('a leader may be deposed with 256 writes in progress', async (t) => {
  const directory = newDirectory()
  const { s1, s2 } = leaderWithBatch(directory, 256)
  s1.receive(s2.handle({ _tag: 'ElectionTimeout' }))
  s1.batch(256, completed)
  await assertPasses(t, directory)
})

test('a leader may append and complete batches during a membership change', async (t) => {
  const directory = newDirectory()
  const { s1, s2 } = leaderWithBatch(directory, 1)
  s1.batch(1, completed)
  s1.handle({ _tag: 'ChangeConfiguration', newVoters: ['s1'] })
  s1.batch(128, (k) => mixed(k + 3))
  const requests = s1.handle({ _tag: 'HeartbeatTimeout' })
  s2.receive(requests)
  s2.batch(1, completed)
  s1.receive(s2.receive(requests))
  s1.batch(128, (k) => mixed(k + 132))
  s1.batch(129, completed)
  await assertPasses(t, directory)
})

for (const [name, from, to] of [
  ['command', '"args":{"v":"v3"}', '"args":{"v":"x"}'],
  ['sequence number', '"n":5,', '"n":6,'],
  ['durable index', '"durableIndex":4}', '"durableIndex":1}'],
] as const)
  test(`a wrong ${name} in the middle of a batch fails the check`, async (t) => {
    const directory = newDirectory()
    leaderWithBatch(directory, 8).s1.batch(8, completed)
    await assertPasses(t, directory)
    const path = join(directory, 's1.ndjson')
    fs.writeFileSync(path, fs.readFileSync(path, 'utf8').replace(from, to))
    t.like(await check(directory), { code: 1 })
  })

const campaign = stepOf(initialServer(constants, 's1'), { _tag: 'ElectionTimeout' })
const recovered = (server: Server): Server =>
  recover(constants, server.id, diskOf(constants, server))

for (const [point, isPersisted, missingBytes] of [
  ['before it persists a step', false, null],
  ['before it logs a persisted step', true, null],
  ['in the middle of a line', true, 20],
  ['before the newline', true, 1],
  ['after it logs a step', true, 0],
] as const)
  test(`a server may be killed ${point}`, async (t) => {
    const directory = newDirectory()
    const path = join(directory, 's1.ndjson')
    traced(directory, 's2')
    const tracer = openTrace(directory, constants, campaign.before, assert.ifError)
    tracer.prepare(campaign)
    if (missingBytes !== null) {
      tracer.record(campaign)
      fs.truncateSync(path, fs.statSync(path).size - missingBytes)
    }
    const server = recovered(isPersisted ? campaign.after : campaign.before)
    openTrace(directory, constants, server, assert.ifError)
    openTrace(directory, constants, server, assert.ifError)
    t.is(fs.readFileSync(path, 'utf8').includes('"Timeout"'), isPersisted)
    await assertPasses(t, directory)
  })

test('a server refuses a trace that does not cover its whole life', (t) => {
  const directory = newDirectory()
  const open = (server: Server) => () => openTrace(directory, constants, server, assert.ifError)
  t.throws(open(recovered(campaign.after)), { message: /is in term 1, but the trace has no steps/ })
  t.deepEqual(fs.readdirSync(directory), [])
  const { s2 } = leaderWithBatch(directory, 1)
  t.throws(open(initialServer(constants, 's1')), { message: /the server's storage is new/ })
  t.throws(open({ ...campaign.after, log: startAfter(3, 1) }), { message: /an entry at index 3/ })
  t.throws(() => openTrace(directory, constantsOf(['s1']), campaign.before, assert.ifError), {
    message: /s1\.ndjson: the header does not match/,
  })
  t.notThrows(() => s2.restart(0))
})

test('the header declares the members of a configuration in a rejected request', (t) => {
  const directory = newDirectory()
  const configuration = { voters: ['s1'], newVoters: ['s3'], learners: ['s4'] }
  const position = { term: 1, prevLogIndex: 5, prevLogTerm: 1, leaderCommit: 0, readRound: 0 }
  const entries = [{ term: 1, configuration }]
  traced(directory, 's2').receive([
    { type: 'AppendEntriesRequest', source: 's5', dest: 's2', ...position, entries },
  ])
  const text = fs.readFileSync(join(directory, 's2.ndjson'), 'utf8')
  t.regex(text, /^.*"servers":\["s1","s2","s3","s4","s5"\].*\n.*Restart.*\n.*"success":false.*\n$/)
})

test('distinct ids have distinct, visible file names, even if case is ignored', (t) => {
  const directory = newDirectory()
  const ids = ['a:1', 'a_1', 'a/1', 'A:1', 'a%5f1', '.a', '-a']
  for (const id of ids) traced(directory, id)
  const names = fs.readdirSync(directory).filter((name) => /^[^.-]/.test(name))
  t.is(new Set(names.map((name) => name.toLowerCase())).size, ids.length)
})

test('headers with different servers must state the same initial voters', async (t) => {
  const directory = newDirectory()
  leaderWithBatch(directory, 1)
  traced(directory, 's3')
  await assertPasses(t, directory)
  const path = join(directory, 's3.ndjson')
  const text = fs.readFileSync(path, 'utf8')
  for (const [voters, message] of [
    ['"initialVoters":["s1"],', /s3\.ndjson:1: initialVoters is \["s1"\] here/],
    ['', /s3\.ndjson:1: servers is \["s1","s2","s3"\] here/],
  ] as const) {
    fs.writeFileSync(path, text.replace('"initialVoters":["s1","s2"],', voters))
    const { code, output } = await check(directory)
    t.is(code, 2)
    t.regex(output, message)
  }
})

test('a server needs a file only if another server has heard from it', async (t) => {
  const directory = newDirectory()
  const { s1 } = leaderWithBatch(directory, 1)
  s1.handle({ _tag: 'AddLearner', server: 's3' })
  await assertPasses(t, directory)
  traced(directory, 's3').receive(s1.handle({ _tag: 'HeartbeatTimeout' }).slice(-1))
  fs.rmSync(join(directory, 's2.ndjson'))
  const { code, output } = await check(directory)
  t.is(code, 2)
  t.regex(output, /s1\.ndjson:\d+: the message is from s2, which has no trace file/)
})

test('a directory without traces is invalid input', async (t) => {
  const { code, output } = await check(newDirectory())
  t.is(code, 2)
  t.regex(output, /the directory has no \.ndjson or \.jsonl files/)
})

test('a full trace ends with a warning, and the server can still restart', (t) => {
  const directory = newDirectory()
  const warnings: string[] = []
  const open = (server: Server) =>
    openTrace(directory, constants, server, (text) => warnings.push(text), 5000)
  const read = () => fs.readFileSync(join(directory, 's1.ndjson'), 'utf8')
  const tracer = open(campaign.before)
  for (let k = 0; k < 100; k++) tracer.record(campaign)
  const full = read()
  tracer.record(campaign)
  open({ ...campaign.after, currentTerm: 9 }).record(campaign)
  t.is(read(), full)
  t.is(warnings.length, 2)
  for (const warning of warnings) t.regex(warning, /s1\.ndjson has reached 5000 bytes/)
})

test('a link in the directory of a trace is never written through', (t) => {
  const directory = newDirectory()
  const victim = join(newDirectory(), 'victim')
  fs.writeFileSync(victim, 'precious')
  const open = () => openTrace(directory, constants, campaign.before, assert.ifError)
  fs.symlinkSync(victim, join(directory, '.s1.new'))
  const tracer = open()
  fs.symlinkSync(victim, join(directory, '.s1.prepared'))
  tracer.prepare(campaign)
  t.is(fs.readFileSync(victim, 'utf8'), 'precious')
  fs.renameSync(join(directory, 's1.ndjson'), victim)
  fs.symlinkSync(victim, join(directory, 's1.ndjson'))
  t.throws(() => tracer.record(campaign), { code: 'ELOOP' })
  t.throws(open, { message: /s1\.ndjson is a symbolic link/ })
})
