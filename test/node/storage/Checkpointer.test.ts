/** When a server writes its state, and what it recovers if it has not written it yet. */
import { mock } from 'node:test'
import ava, { type ExecutionContext } from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as io from 'io-ts'
import {
  createJournal,
  forceNewCluster,
  openJournal,
  type StableStorage,
  startNode,
  type StateMachine,
} from '../../../src/node/Node.ts'
import { stable } from '../../../src/raft/Configuration.ts'
import { eventually, memoryNetwork, memoryStorage, onLeader, scratchDirectory } from '../Helpers.ts'

/** The tests run one at a time, because some of them replace the clock. */
const test = ava.serial
ava.afterEach.always(() => mock.restoreAll())

const identity = { cluster: 'c', id: 's1', initialVoters: ['s1'] }
const MB = 1_000_000

type Rows = StateMachine<readonly string[], number, number>
const rowsCodec = io.readonlyArray(io.string)

/** A command adds a row of that length. */
const unchunked: Rows = {
  codecs: { state: rowsCodec, command: io.number, response: io.number },
  initial: [],
  apply: (state, length) => ({ state: [...state, 'x'.repeat(length)], response: state.length }),
}
const rows: Rows = {
  ...unchunked,
  chunks: { split: (state) => state.map((row) => [row]), merge: (chunks) => chunks.flat() },
}

const withCheck = (machine: Rows, holds: (state: readonly string[]) => boolean): Rows => {
  const is = (value: unknown): value is readonly string[] => rowsCodec.is(value) && holds(value)
  const state = new io.Type('rows', is, rowsCodec.validate, io.identity)
  return { ...machine, codecs: { ...machine.codecs, state } }
}

const start = async (
  t: ExecutionContext,
  storage: StableStorage,
  machine = rows,
  snapshotEvery = 2,
) => {
  const warnings: string[] = []
  const node = await startNode({
    id: 's1',
    machine,
    storage,
    transport: memoryNetwork().transport('s1'),
    electionTimeoutMs: 10,
    snapshotEvery,
    trace: '',
    warn: (text) => warnings.push(text),
  })
  t.teardown(node.stop)
  await onLeader([node], node.read)
  return { node, warnings }
}

/** Stops the clock. Returns a function that advances it. */
const freezeClock = () => {
  let nowMs = performance.now()
  mock.method(performance, 'now', () => nowMs)
  return (ms: number) => (nowMs += ms)
}

const neverReplacing = (storage: StableStorage): StableStorage => ({
  ...storage,
  replace: () => new Promise(() => undefined),
})

test('a server serves while its state is being written, and recovers the snapshots taken meanwhile', async (t) => {
  const storage = memoryStorage(identity)
  const { node } = await start(t, neverReplacing(storage))
  await node.openSession()
  for (let k = 0; k < 6; k++) t.deepEqual(await node.propose(k), E.right(k))
  await node.read()
  const { snapshot } = (await node.status()).server
  t.is(snapshot.lastIncludedIndex, 8)
  await node.stop()
  t.deepEqual((await (await start(t, storage)).node.status()).server.snapshot, snapshot)
})

/** Returns the number of small writes after which a server writes a state of the given size again. */
const writesPerCheckpoint = async (t: ExecutionContext, bytes: number, applyMs: number) => {
  const storage = memoryStorage(identity)
  const replace = mock.fn(storage.replace)
  const apply: Rows['apply'] = (state, command) => {
    advance(applyMs)
    return rows.apply(state, command)
  }
  const { node } = await start(t, { ...storage, replace }, { ...rows, apply })
  const advance = freezeClock()
  await node.propose(bytes)
  await eventually(() => replace.mock.callCount() === 1)
  let writes = 0
  for (; replace.mock.callCount() === 1; writes++) await node.propose(0)
  await node.stop()
  mock.restoreAll()
  const { node: restarted } = await start(t, storage)
  t.is((await restarted.status()).state.length, writes + 1, 'the writes during the check are kept')
  await restarted.stop()
  return writes
}

test('the interval between checkpoints grows with the state, and shrinks with the time in apply', async (t) => {
  const small = await writesPerCheckpoint(t, 0.1 * MB, 0)
  const large = await writesPerCheckpoint(t, 0.4 * MB, 0)
  const slow = await writesPerCheckpoint(t, 0.4 * MB, 1)
  t.is(Math.round(large / small), 4)
  t.true(slow < 10)
})

test('a restart replays only about a second of slow commands', async (t) => {
  const storage = memoryStorage(identity)
  const apply: Rows['apply'] = (state, command) => {
    // Ignore the leader's extra calls, whose stand-ins only pretend to be frozen.
    if (!Object.isExtensible(state)) advance(command)
    return { state, response: 0 }
  }
  const { node } = await start(t, storage, { ...rows, apply }, 10_000)
  const advance = freezeClock()
  for (let k = 0; k < 50; k++) await node.propose(60)
  // Fast commands return the server to the configured interval.
  for (let k = 0; k < 100; k++) await node.propose(0)
  t.like(await node.status(), { counters: { snapshotsTaken: 2 } })
  await node.stop()
  mock.restoreAll()
  const replayed: number[] = []
  const record: Rows['apply'] = (state, command) => {
    replayed.push(command)
    return { state, response: 0 }
  }
  await start(t, storage, { ...rows, apply: record }, 10_000)
  t.is(replayed.filter((command) => command === 60).length, 16)
})

test('a large state without chunks causes a warning that names them', async (t) => {
  const { node, warnings } = await start(t, neverReplacing(memoryStorage(identity)), unchunked)
  await node.propose(17 * MB)
  t.regex(await eventually(() => warnings.find((text) => text.includes('16 MiB'))), /Define chunks/)
})

test('a state that takes long to check causes a warning that names chunks', async (t) => {
  const slow = withCheck(unchunked, (state) => state.length === 0 || advance(300) > 0)
  const { node, warnings } = await start(t, memoryStorage(identity), slow)
  const advance = freezeClock()
  await node.propose(1)
  t.regex(await eventually(() => warnings[0]), /paused the server for over 250 ms.*define chunks/)
})

test('a server restarts from a state that its codec accepts only chunk by chunk', async (t) => {
  const storage = memoryStorage(identity)
  const machine = withCheck(rows, (state) => state.length <= 1)
  const { node } = await start(t, storage, machine)
  await Promise.all([node.propose(1), node.propose(2)])
  await eventually(() => JSON.stringify(storage.recover()).includes('"xx"'))
  await node.stop()
  t.deepEqual(await (await start(t, storage, machine)).node.read(), E.right(['x', 'xx']))
  await t.throwsAsync(
    start(
      t,
      storage,
      withCheck(rows, (state) => !state.includes('xx')),
    ),
    { message: /change 1 is invalid/ },
  )
})

test('a server refuses a stored state whose invalid part is missing from its chunks', async (t) => {
  const storage = memoryStorage(identity)
  const { node } = await start(t, storage)
  await node.propose(2)
  await eventually(() => JSON.stringify(storage.recover()).includes('"xx"'))
  await node.stop()
  const upgraded: Rows = {
    ...withCheck(rows, (state) => !state.includes('xx')),
    chunks: { split: () => [['x']], merge: (chunks) => chunks.flat() },
  }
  await t.throwsAsync(start(t, storage, upgraded), { message: /change 1 is invalid/ })
})

const twoEntries = {
  currentTerm: 1,
  log: {
    keep: 0,
    append: [
      { term: 1, configuration: stable(['s1', 's2']) },
      { term: 1, value: '3' },
    ],
  },
}

test("the leader's snapshot cancels a checkpoint", async (t) => {
  const storage = memoryStorage({ ...identity, initialVoters: ['s1', 's2'] }, [
    twoEntries,
    { snapshotAt: 2 },
  ])
  const untilCanceled: StableStorage['replace'] = (_, isCanceled) =>
    eventually(() => isCanceled?.()).then(() => E.left(new Error('canceled')))
  const replace = mock.fn(storage.replace, untilCanceled, { times: 1 })
  const { transport, receive, sent } = memoryNetwork()
  const node = await startNode({
    id: 's1',
    machine: rows,
    storage: { ...storage, replace },
    transport: transport('s1'),
    electionTimeoutMs: 3_600_000,
    trace: '',
    warn: t.fail,
  })
  t.teardown(node.stop)
  await eventually(() => replace.mock.callCount() === 1)
  receive({
    type: 'InstallSnapshotRequest',
    source: 's2',
    dest: 's1',
    term: 1,
    lastIncludedIndex: 9,
    lastIncludedTerm: 1,
    configuration: stable(['s1', 's2']),
    offset: 0,
    done: true,
    data: [{ sessions: [] }, { state: ['new'] }],
  })
  t.like(await eventually(() => sent[0]), { done: true })
  t.like(storage.recover()[0], { snapshot: { machine: { state: ['new'] } } })
})

for (const [marker, message] of [
  [{ snapshotAt: 1 }, /change 3 has a snapshot at index 1, expected 2 to 2/],
  [{ snapshotAt: -1 }, /change 3 has a snapshot at index -1/],
  [{ snapshotAt: 3 }, /change 3 has a snapshot at index 3/],
  [{ snapshotAt: 1.5 }, /change 3 is invalid/],
  [{ snapshotAt: 2, currentTerm: 2 }, /change 3 is invalid/],
] as const)
  test(`a server refuses the stored marker ${JSON.stringify(marker)}`, async (t) => {
    const storage = memoryStorage(identity, [twoEntries, { snapshotAt: 1 }, marker])
    await t.throwsAsync(start(t, storage), { message })
  })

test('forceNewCluster changes the configuration of a snapshot that is only a marker', async (t) => {
  const directory = scratchDirectory(t)
  createJournal(directory, identity)
  const journal = openJournal(directory)
  await Promise.all([journal.append([twoEntries, { snapshotAt: 2 }]), journal.close()])
  forceNewCluster(directory, { cluster: 'new' })
  const { node } = await start(t, openJournal(directory))
  t.deepEqual(await node.read(), E.right(['xxx']))
})
