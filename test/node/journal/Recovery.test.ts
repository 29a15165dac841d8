import fs from 'node:fs'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import {
  createJournal,
  forceNewCluster,
  openJournal,
  repairJournal,
  startNode,
} from '../../../src/node/Node.ts'
import { stable } from '../../../src/raft/Configuration.ts'
import type { Entry } from '../../../src/raft/Log.ts'
import { counter } from '../../raft/counter.ts'
import {
  ignoreWarning,
  memoryNetwork,
  memoryStorage,
  onLeader,
  scratchDirectory,
} from '../Helpers.ts'

const VOTERS = ['s1', 's2', 's3']
const configuration = stable(VOTERS)

/** Creates a journal with a snapshot of the total 5, and then a record that adds 2 and has `more`. */
const usedJournal = async (t: ExecutionContext, id = 's1', more: readonly Entry[] = []) => {
  const directory = scratchDirectory(t)
  createJournal(directory, { cluster: 'old', id, initialVoters: VOTERS, maxSessions: 9 })
  const journal = openJournal(directory)
  const machine = { state: 5, sessions: [] }
  const snapshot = { lastIncludedIndex: 1, lastIncludedTerm: 1, configuration, machine }
  await journal.replace([{ currentTerm: 1, snapshot }])
  await journal.append([{ log: { keep: 1, append: [{ term: 1, value: '2' }, ...more] } }])
  await journal.close()
  return { directory, path: join(directory, 'journal') }
}

/** Starts a server from a journal, but runs it in memory, so that a slow disk cannot fail elections. */
const start = async (
  t: ExecutionContext,
  id: string,
  directory: string,
  network = memoryNetwork(),
) => {
  const journal = openJournal(directory)
  await journal.close()
  const storage = memoryStorage(journal.identity, [...journal.recover()])
  const settings = {
    id,
    storage,
    machine: counter,
    electionTimeoutMs: 100,
    trace: '',
    warn: ignoreWarning,
  }
  const node = await startNode({ ...settings, transport: network.transport(id) })
  t.teardown(node.stop)
  return node
}

test('a cluster whose journals all end in zeros runs again after a repair', async (t) => {
  const network = memoryNetwork()
  const nodes = []
  for (const id of VOTERS) {
    const { directory, path } = await usedJournal(t, id)
    fs.appendFileSync(path, Buffer.alloc(100))
    const damaged = fs.readFileSync(path)
    t.throws(() => openJournal(directory), { message: /journal:3: .* see repairJournal/ })
    const { backup, discardedBytes } = repairJournal(directory)
    t.deepEqual([fs.readFileSync(backup), discardedBytes], [damaged, 100])
    nodes.push(await start(t, id, directory, network))
  }
  t.is(await onLeader(nodes, (node) => node.read()), 7)
})

test('a damaged complete record is discarded only on request, and only for a new cluster', async (t) => {
  const { directory, path } = await usedJournal(t)
  const damaged = fs.readFileSync(path, 'utf8').replace('"2"', '"3"')
  fs.writeFileSync(path, damaged)
  const refusal = { message: /journal:2: .* see forceNewCluster/ }
  t.throws(() => repairJournal(directory), refusal)
  t.throws(() => forceNewCluster(directory, { cluster: 'new' }), refusal)
  const { backup } = forceNewCluster(directory, { cluster: 'new', discardDamage: true })
  t.is(fs.readFileSync(backup, 'utf8'), damaged)
  t.is(await onLeader([await start(t, 's1', directory)], (node) => node.read()), 5)
})

test('a survivor of a joint configuration founds a new cluster, which can grow', async (t) => {
  const joint = { term: 1, configuration: { ...configuration, newVoters: ['s2'] } }
  const { directory } = await usedJournal(t, 's1', [joint])
  t.is(forceNewCluster(directory, { cluster: 'new' }).discardedBytes, 0)
  const { identity, close } = openJournal(directory)
  await close()
  t.like(identity, {
    cluster: 'new',
    id: 's1',
    initialVoters: ['s1'],
    maxSessions: 9,
    maxResponseBytes: 2048,
  })
  const [network, added] = [memoryNetwork(), scratchDirectory(t)]
  createJournal(added, { ...identity, id: 's4' })
  const nodes = [await start(t, 's1', directory, network), await start(t, 's4', added, network)]
  await onLeader(nodes, (node) => node.changeMembership({ voters: ['s4'] }))
  t.is(await onLeader(nodes.slice(1), (node) => node.read()), 7)
  t.false(network.sent.some(({ dest }) => dest === 's2' || dest === 's3'))
})

test('every new cluster rejects all earlier sessions, but applies their stored commands', async (t) => {
  const [id, storage] = ['s1', scratchDirectory(t)]
  const path = join(storage, 'journal')
  createJournal(storage, { cluster: 'first', id, initialVoters: [id] })
  const restart = async () => {
    const transport = memoryNetwork().transport(id)
    const node = await startNode({
      id,
      storage,
      transport,
      machine: counter,
      electionTimeoutMs: 10,
      warn: ignoreWarning,
    })
    await onLeader([node], ({ read }) => read())
    return node
  }
  let node = await restart()
  const open = () => onLeader([node], ({ openSession }) => openSession())
  const old: string[] = []
  for (const [k, cluster] of ['second', 'third'].entries()) {
    const surviving = await open()
    await node.propose(1, { clientId: surviving, sequenceNum: 1 })
    const stored = fs.readFileSync(path)
    await node.propose(100, { clientId: surviving, sequenceNum: 2 })
    const lost = await open()
    old.push(surviving, lost)
    await node.stop()
    fs.writeFileSync(path, stored)
    forceNewCluster(storage, { cluster })
    node = await restart()

    const fresh = await open()
    t.is(Number.parseInt(fresh), Number.parseInt(lost), 'the log index should be used again')
    for (const clientId of old)
      t.deepEqual(
        await node.propose(100, { clientId, sequenceNum: 2 }),
        E.left({ _tag: 'UnknownSession' }),
      )
    t.deepEqual(await node.propose(1, { clientId: fresh, sequenceNum: 1 }), E.right(2 * (k + 1)))
  }
  await node.stop()
})

test('recovery refuses an intact journal, the old name, a running server and a damaged snapshot', async (t) => {
  const { directory, path } = await usedJournal(t)
  const force = (cluster: string) => () =>
    forceNewCluster(directory, { cluster, discardDamage: true })
  t.throws(() => repairJournal(directory), { message: /needs no repair/ })
  t.throws(force('old'), { message: /Choose a new name/ })
  t.throws(force(''), { message: /^Invalid/ })
  const journal = openJournal(directory)
  t.throws(force('new'), { message: /in use by a running server/ })
  await journal.close()
  fs.writeFileSync(path, fs.readFileSync(path).fill(0, 50))
  for (const recover of [force('new'), () => repairJournal(directory)])
    t.throws(recover, { message: /journal:1: / })
  t.deepEqual(fs.readdirSync(directory), ['journal', 'lock'])
})
