/** A server that returns with a new journal under its old id is refused, and no other server is. */
import fs from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import {
  createJournal,
  forceNewCluster,
  openJournal,
  type PeerJournal,
  type RaftNode,
  repairJournal,
  startNode,
  tcpTransport,
  type TransportListener,
} from '../../../src/node/Node.ts'
import { counter } from '../../raft/counter.ts'
import { voteRequest } from '../../raft/Fixtures.ts'
import {
  eventually,
  ignoreWarning,
  memoryNetwork,
  memoryStorage,
  onLeader,
  scratchDirectory,
} from '../Helpers.ts'
import { onFreePort } from './Sockets.ts'

const idOf = (name: string): string => `${name}@127.0.0.1:1`
const VOTERS = ['s1', 's2', 's3']
const NEVER_MS = 3_600_000

/** Runs servers over TCP. Each start listens on a new port, to which the others are redirected. */
const createCluster = (t: ExecutionContext) => {
  const root = scratchDirectory(t)
  const ports = new Map<string, number>()
  const warnings: string[] = []
  const create = (name: string, cluster = 'c', voters = VOTERS): void => {
    fs.rmSync(join(root, name), { recursive: true, force: true })
    createJournal(join(root, name), { cluster, id: idOf(name), initialVoters: voters.map(idOf) })
  }
  const start = (name: string, electionTimeoutMs = 100, directory = name) =>
    onFreePort(async (port) => {
      const redirect = (to: { name: string; host: string }) => ({
        ...to,
        port: to.name === name ? port : (ports.get(to.name) ?? 1),
      })
      const node = await startNode({
        id: idOf(name),
        machine: counter,
        storage: join(root, directory),
        transport: tcpTransport({ redirect }),
        electionTimeoutMs,
        trace: '',
        warn: (warning) => warnings.push(`${name}: ${warning}`),
      })
      ports.set(name, port)
      // Another test may get the port next.
      const forget = (): void => void ports.delete(name)
      void node.stopped.then(forget, forget)
      t.teardown(() => node.stop().catch(ignoreWarning))
      return node
    })
  for (const name of VOTERS) create(name)
  return { root, warnings, create, start }
}

type Node = RaftNode<number, number, number>

const read = (nodes: readonly Node[]) => onLeader(nodes, (node) => node.read())
const reaches = (node: Node, total: number) =>
  eventually(async () => (await node.status()).state === total)

/** Adds to the total exactly once, even if a busy machine causes an election. */
const add = async (nodes: readonly Node[], amount: number): Promise<void> => {
  const clientId = await onLeader(nodes, (node) => node.openSession())
  await onLeader(nodes, (node) => node.propose(amount, { clientId, sequenceNum: 1 }))
}

const REMEDY = /Start s2@\S+ from its original data directory, or remove it .* with a new id/

for (const campaigner of ['s2', 's3'])
  test(`a follower that never talked to a wiped server refuses it if ${campaigner} campaigns`, async (t) => {
    const { warnings, create, start } = createCluster(t)
    const timeoutOf = (name: string) => (name === campaigner ? 100 : NEVER_MS)
    const [s1, s2, s3] = [
      await start('s1'),
      await start('s2', NEVER_MS),
      await start('s3', NEVER_MS),
    ]
    await add([s1], 1)
    await reaches(s2, 1)
    await add([s1], 1)
    await reaches(s3, 2)
    await s3.stop()
    await add([s1], 10)
    await Promise.all([s1.stop(), s2.stop()])
    create('s2')
    const lagging = await start('s3', timeoutOf('s3'))
    const wiped = await start('s2', timeoutOf('s2'))
    const { message } = await t.throwsAsync(wiped.stopped)
    t.regex(message, /journal: s3@\S+ knows s2@\S+ by another journal/)
    t.regex(message, REMEDY)
    t.regex(warnings.find((each) => /^s3: .* run with another journal/.test(each)) ?? '', REMEDY)
    t.is(await read([await start('s1'), lagging]), 12)
  })

test('a server is admitted again with its original data, even from another place', async (t) => {
  const { root, create, start } = createCluster(t)
  const [s1, s2] = [await start('s1'), await start('s2')]
  await add([s1, s2], 1)
  await s2.stop()
  fs.renameSync(join(root, 's2'), join(root, 'moved'))
  create('s2')
  await t.throwsAsync((await start('s2')).stopped, { message: REMEDY })
  t.is(await read([s1, await start('s2', 100, 'moved')]), 1)
})

test('a forced new cluster knows none of the old journals', async (t) => {
  const { root, create, start } = createCluster(t)
  const old = [await start('s1'), await start('s2')]
  await add(old, 1)
  for (const node of old) await reaches(node, 1)
  await Promise.all(old.map((node) => node.stop()))
  forceNewCluster(join(root, 's1'), { cluster: 'new' })
  create('s2', 'new', ['s1'])
  const nodes = [await start('s1'), await start('s2')] as const
  await onLeader(nodes, (node) => node.changeMembership({ voters: ['s1', 's2'].map(idOf) }))
  t.true(await reaches(nodes[1], 1))
})

test("the peers' journals survive a checkpoint and a repair", async (t) => {
  const directory = scratchDirectory(t)
  createJournal(directory, { cluster: 'c', id: 's1', initialVoters: ['s1'] })
  const journals = ['before', 'during', 'after'].map((id) => ({ id, journalId: `${id} 1` }))
  const journal = openJournal(directory)
  const remember = (k: number) => journal.peers?.append(journals.slice(k, k + 1))
  await remember(0)
  await Promise.all([journal.replace([{ currentTerm: 1 }]), remember(1)])
  await remember(2)
  await journal.close()
  fs.appendFileSync(join(directory, 'journal'), Buffer.alloc(100))
  repairJournal(directory)
  const { identity, peers, recover, close } = openJournal(directory)
  await close()
  t.deepEqual(
    [identity, peers?.recovered, recover()],
    [journal.identity, journals, [{ currentTerm: 1 }]],
  )
})

/** Starts a follower, and plays its transport and the part of its storage that holds journals. */
const startFollower = async (t: ExecutionContext, append: () => Promise<void>) => {
  const identity = { cluster: 'c', id: 's1', initialVoters: VOTERS }
  const { transport, sent } = memoryNetwork()
  const recovered: PeerJournal[] = [{ id: 'old', journalId: null }]
  const listeners: TransportListener[] = []
  const node = await startNode({
    id: 's1',
    machine: counter,
    storage: { ...memoryStorage(identity), peers: { recovered, append } },
    transport: {
      ...transport('s1'),
      listen: (given) => Promise.resolve(void listeners.push(given)),
    },
    electionTimeoutMs: NEVER_MS,
    trace: '',
    warn: ignoreWarning,
  })
  t.teardown(() => node.stop().catch(ignoreWarning))
  const admit = (id: string, journalId?: string) =>
    listeners[0]?.journals?.admit({
      ...identity,
      id,
      ...(journalId !== undefined && { journalId }),
    })
  const askForVote = () => listeners[0]?.receive(voteRequest({ source: 's2', dest: 's1' }), 's2')
  return { node, sent, admit, askForVote }
}

test("a server handles no message until it has stored the sender's journal", async (t) => {
  const writes: (() => void)[] = []
  const append = () => new Promise<void>((done) => writes.push(done))
  const { sent, admit, askForVote } = await startFollower(t, append)
  t.is(admit('s2', 'first'), undefined)
  askForVote()
  for (let k = 0; k < 10; k++) await setImmediate()
  t.deepEqual(sent, [])
  writes[0]?.()
  t.like(await eventually(() => sent[0]), { voteGranted: true })
})

test("a server stops if it cannot store a peer's journal", async (t) => {
  const { node, sent, admit, askForVote } = await startFollower(t, () =>
    Promise.reject(new Error('EIO')),
  )
  admit('s2', 'first')
  askForVote()
  await t.throwsAsync(node.stopped, { message: 'EIO' })
  t.deepEqual(sent, [])
})

test('a journal without an id differs from every journal that has one', async (t) => {
  const { admit } = await startFollower(t, () => Promise.resolve())
  t.deepEqual(
    [admit('old'), admit('s2', 'first'), admit('s2', 'first')],
    [undefined, undefined, undefined],
  )
  for (const refusal of [admit('old', 'new'), admit('s2'), admit('s2', 'second')])
    t.regex(refusal ?? '', /has run with another journal/)
})
