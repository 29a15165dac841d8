import fs from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { encodeBackup, readBackup } from '../../../src/node/backup/BackupFormat.ts'
import { readJournal } from '../../../src/node/journal/Journal.ts'
import { encodeRecord, noRecord } from '../../../src/node/journal/JournalFormat.ts'
import {
  createJournal,
  type Json,
  openJournal,
  restoreBackup,
  saveBackup,
  startNode,
  type Transport,
} from '../../../src/node/Node.ts'
import {
  eventually,
  ignoreWarning,
  memoryNetwork,
  memoryStorage,
  onLeader,
  scratchDirectory,
} from '../Helpers.ts'
import { startSoleVoter, untypedMachine } from '../SoleVoter.ts'

const VOTERS = ['s1', 's2', 's3']
const OLD = { cluster: 'old', id: 's1', initialVoters: VOTERS }
const NEW = { cluster: 'new', id: 'n1' }

const list = untypedMachine<Json[]>([], (state, item: Json) => ({
  state: [...state, item],
  response: null,
}))

const settings = { machine: list, electionTimeoutMs: 100, trace: '', warn: ignoreWarning }

const start = async (t: ExecutionContext, id: string, storage: string, transport: Transport) => {
  const node = await startNode({ ...settings, id, storage, transport })
  t.teardown(node.stop)
  return node
}

/** Starts three servers. A server in `partitioned` neither sends nor receives. */
const startCluster = async (t: ExecutionContext) => {
  const [network, partitioned] = [memoryNetwork(), new Set<string>()]
  const startOne = async (id: string) => {
    const connected = network.transport(id)
    const send: Transport['send'] = (m) => {
      if (!partitioned.has(m.source) && !partitioned.has(m.dest)) connected.send(m)
    }
    const [storage, transport] = [memoryStorage({ ...OLD, id }), { ...connected, send }]
    const node = await startNode({ ...settings, id, storage, transport })
    t.teardown(node.stop)
    return { ...node, id }
  }
  return { nodes: await Promise.all(VOTERS.map(startOne)), partitioned }
}

const restoredState = async (t: ExecutionContext, file: string): Promise<Json> => {
  const directory = scratchDirectory(t)
  restoreBackup(file, directory, NEW)
  const node = await start(t, NEW.id, directory, memoryNetwork().transport(NEW.id))
  return onLeader([node], node.read)
}

const linesOf = (state: Json): string[] => [...encodeBackup({ identity: OLD, state })]

const writeFile = (t: ExecutionContext, contents: string | Uint8Array): string => {
  const file = join(scratchDirectory(t), 'backup')
  fs.writeFileSync(file, contents)
  return file
}

/** A state that takes several records. */
const LARGE = Array.from({ length: 6 }, (_, k) => `${k}é`.repeat(500_000))

test('a backup has every write acknowledged before it began, even if its leader stops before it is read', async (t) => {
  const { nodes } = await startCluster(t)
  const acknowledged: number[] = []
  const stopWriting = new AbortController()
  const writing = (async () => {
    for (let k = 0; !stopWriting.signal.aborted; k++) {
      await onLeader(nodes, (node) => node.propose(k))
      acknowledged.push(k)
    }
  })()
  await eventually(() => acknowledged.length >= 20)
  const before = [...acknowledged]
  const { leader, backup } = await onLeader(nodes, (node) =>
    node.backup().then(E.map((stream) => ({ leader: node, backup: stream }))),
  )
  await leader.stop()
  const count = acknowledged.length
  await eventually(() => acknowledged.length >= count + 20)
  const file = join(scratchDirectory(t), 'backup')
  await saveBackup(file, backup)
  stopWriting.abort()
  await writing
  const restored = [...new Set((await restoredState(t, file)) as number[])]
  t.deepEqual(restored.slice(0, before.length), before)
  t.deepEqual(restored, acknowledged.slice(0, restored.length))
})

test('neither a follower nor a leader that has lost its quorum gives a backup', async (t) => {
  const { nodes, partitioned } = await startCluster(t)
  const leader = await onLeader(nodes, (node) => node.propose(1).then(E.as(node)))
  const others = nodes.filter((node) => node !== leader)
  partitioned.add(leader.id)
  const notLeader = { left: { _tag: 'Rejected', reason: 'NotLeader' } }
  t.like(await leader.backup(), notLeader)
  await onLeader(others, (node) => node.propose(2))
  const results = await Promise.all(nodes.map((node) => node.backup()))
  const rejections = results.filter(E.isLeft)
  t.true(rejections.length >= 2)
  for (const rejection of rejections) t.like(rejection, notLeader)
})

test('a restored cluster keeps the session limits, ends the sessions, and takes new servers', async (t) => {
  const root = scratchDirectory(t)
  const [old, file] = [join(root, 'old'), join(root, 'backup')]
  const { transport } = memoryNetwork()
  createJournal(old, { ...OLD, initialVoters: ['s1'], maxSessions: 7 })
  const source = await start(t, 's1', old, transport('s1'))
  const session = { clientId: await onLeader([source], source.openSession), sequenceNum: 1 }
  await onLeader([source], (node) => node.propose('before', session))
  await saveBackup(file, await onLeader([source], source.backup))

  restoreBackup(file, join(root, 'n1'), NEW)
  const { identity } = readJournal(join(root, 'n1', 'journal'))
  t.like(identity, { ...NEW, initialVoters: ['n1'], maxSessions: 7 })
  t.not(identity.journalId, readJournal(join(old, 'journal')).identity.journalId)
  createJournal(join(root, 'n2'), { ...identity, id: 'n2' })
  const n1 = await start(t, 'n1', join(root, 'n1'), transport('n1'))
  const n2 = await start(t, 'n2', join(root, 'n2'), transport('n2'))
  await onLeader([n1], (node) => node.propose('after'))
  t.deepEqual(await n1.propose('again', session), E.left({ _tag: 'UnknownSession' }))
  await onLeader([n1, n2], (node) => node.changeMembership({ voters: ['n2'] }))
  t.deepEqual(await onLeader([n2], n2.read), ['before', 'after'])
})

test('a backup cannot become a member of the old cluster', (t) => {
  const file = writeFile(t, linesOf([]).join(''))
  const directory = join(scratchDirectory(t), 'data')
  t.throws(() => restoreBackup(file, directory, OLD), {
    message: /cluster "old". Choose a new name/,
  })
  t.false(fs.existsSync(directory))
  createJournal(directory, OLD)
  t.throws(() => restoreBackup(file, directory, NEW), { message: /already has a journal/ })
  fs.copyFileSync(file, join(directory, 'journal'))
  t.throws(() => openJournal(directory), { message: /journal is a backup.*restoreBackup/ })
})

test('a backup is refused if it ends at any earlier byte, or if any byte has changed', (t) => {
  const intact = Buffer.from(linesOf(['é', 1]).join(''))
  const [file, directory] = [writeFile(t, ''), join(scratchDirectory(t), 'data')]
  for (const [k, byte] of intact.entries())
    for (const bytes of [intact.subarray(0, k), intact.with(k, byte ^ 1)]) {
      fs.writeFileSync(file, bytes)
      t.throws(() => restoreBackup(file, directory, NEW), { message: /backup:\d: .* another copy/ })
    }
  t.false(fs.existsSync(directory))
})

test('a backup is refused if a record is missing, added, from another backup, or invalid', (t) => {
  const encode = (...payloads: unknown[]): string[] => {
    let previous = noRecord
    return payloads.map((payload) => {
      const { line, last } = encodeRecord(previous, payload)
      previous = last
      return line
    })
  }
  const [header, end] = [{ format: 'raft-backup 1', identity: OLD }, { endsBackup: true }]
  const lines = linesOf([1])
  const cases: readonly (readonly [readonly string[], RegExp])[] = [
    [lines.toSpliced(1, 1), /:2: found record 3 where record 2 should be/],
    [[...lines, ...lines], /:4: the backup has data after its end/],
    [lines.with(1, linesOf([2])[1] ?? ''), /:3: the record does not match its checksum/],
    [encode(end), /:1: the first record is not in the format "raft-backup 1"/],
    [encode({ format: 'raft-backup 2' }), /:1: the file has the format "raft-backup 2"/],
    [encode(header, {}, end), /:2: the record does not continue the state/],
    [encode(header, end), /:2: the backup does not have exactly one state/],
  ]
  for (const [damaged, message] of cases)
    t.throws(() => readBackup(writeFile(t, damaged.join(''))), { message })
})

test('a large backup is private, gets its name only when it is complete, and is never replaced', async (t) => {
  const directory = scratchDirectory(t)
  const file = join(directory, 'backup')
  async function* watched(): AsyncGenerator<string> {
    for (const line of linesOf(LARGE)) {
      yield line
      await setImmediate()
      const [partial = '', ...others] = fs.readdirSync(directory)
      t.regex(partial, /^backup\..+\.partial$/)
      t.deepEqual(others, [])
      t.is(fs.statSync(join(directory, partial)).mode & 0o777, 0o600)
    }
  }
  await saveBackup(file, watched())
  await t.throwsAsync(saveBackup(file, Readable.from(linesOf([]))), { message: /already exists/ })
  t.deepEqual(fs.readdirSync(directory), ['backup'])
  t.is(fs.statSync(file).mode & 0o777, 0o600)
  fs.symlinkSync(file, join(directory, 'latest'))
  t.deepEqual(await restoredState(t, join(directory, 'latest')), LARGE)
})

test('a stream that ends early or fails leaves no file', async (t) => {
  const directory = scratchDirectory(t)
  const save = (lines: Iterable<string>) => saveBackup(join(directory, 'b'), Readable.from(lines))
  const lines = linesOf([1]).slice(0, -1)
  function* failing(): Generator<string> {
    yield* lines
    throw new Error('the connection was reset')
  }
  await t.throwsAsync(save(lines), { message: /b:3: the backup is incomplete/ })
  await t.throwsAsync(save(failing()), { message: 'the connection was reset' })
  t.deepEqual(fs.readdirSync(directory), [])
})

test('a state that JSON cannot store gives no backup, and the server keeps running', async (t) => {
  const machine = untypedMachine({}, () => ({ state: { ratio: NaN }, response: null }))
  const node = await startSoleVoter(t, machine, [], { checkCommands: false })
  await onLeader([node], (each) => each.propose(1))
  const [directory, backup] = [scratchDirectory(t), await onLeader([node], node.backup)]
  await t.throwsAsync(saveBackup(join(directory, 'b'), backup), { message: /ratio.*NaN/ })
  t.deepEqual(fs.readdirSync(directory), [])
  t.deepEqual(await node.read(), { ratio: NaN })
})

test('the event loop runs between the records of a backup, however fast it is read', async (t) => {
  const node = await startSoleVoter(t, { ...list, initial: LARGE })
  let turn: Promise<unknown> | undefined
  let records = 0
  for await (const line of await onLeader([node], node.backup)) {
    t.true(turn === undefined && line.length < 2_500_000)
    turn = setImmediate().then(() => (turn = undefined))
    records++
  }
  t.true(records > 4)
})

// Never regenerate this file. Add another for a new format.
test('the stored backup of format 1 restores whole', async (t) => {
  const state = JSON.parse('[null, "é\\n", {"__proto__": 1, "rows": [[1.5], {}]}]') as Json
  t.deepEqual(await restoredState(t, 'test/node/stored/backup-1'), state)
})
