/**
 * Runs a server on its real journal, and records the files that a power failure could leave at each sync,
 * rename and acknowledgment. A server must recover every acknowledged command from each, once and in order.
 */
import fs from 'node:fs'
import { join } from 'node:path'
import { mock } from 'node:test'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as io from 'io-ts'
import { createJournal, readJournal } from '../../../src/node/journal/Journal.ts'
import { startNode, type StableStorage, type StateMachine } from '../../../src/node/Node.ts'
import { memoryNetwork, memoryStorage, onLeader, scratchDirectory } from '../Helpers.ts'

const COMMANDS = 120
const CLIENTS = 4

const identity = { cluster: 'c', id: 's1', initialVoters: ['s1'] }

const machine: StateMachine<readonly number[], number, null> = {
  codecs: { state: io.readonlyArray(io.number), command: io.number, response: io.null },
  initial: [],
  apply: (state, command) => ({ state: [...state, command], response: null }),
}

const start = (storage: string | StableStorage) =>
  startNode({
    id: 's1',
    machine,
    storage,
    transport: memoryNetwork().transport('s1'),
    electionTimeoutMs: 10,
    snapshotEvery: 5,
    trace: '',
  })

/** Makes syncs and renames take several turns, and tracks what they have made durable. */
const simulateDisk = (path: string, onChange: () => void) => {
  const { renameSync } = fs
  /** Each file that has had the journal's name since the last sync of the directory. */
  let candidates = [fs.openSync(path, 'r')]
  const syncedBytes = new Map([[fs.statSync(path).ino, fs.statSync(path).size]])
  let operations = 0
  const later = (complete: () => void, done: fs.NoParamCallback): void => {
    const wait = (turns: number): void => {
      if (turns > 0) return void setImmediate(wait, turns - 1)
      onChange()
      complete()
      done(null)
    }
    wait(1 + (operations++ % 5))
  }
  mock.method(fs, 'fdatasync', (fd: number, done: fs.NoParamCallback) => {
    const { ino, size } = fs.fstatSync(fd)
    later(() => syncedBytes.set(ino, size), done)
  })
  mock.method(fs, 'rename', (from: string, to: string, done: fs.NoParamCallback) =>
    later(() => {
      renameSync(from, to)
      candidates.push(fs.openSync(to, 'r'))
    }, done),
  )
  mock.method(fs, 'fsync', (_directory: number, done: fs.NoParamCallback) => {
    const replaced = candidates.slice(0, -1)
    later(() => {
      candidates = candidates.filter((fd) => !replaced.includes(fd))
      for (const fd of replaced) {
        syncedBytes.delete(fs.fstatSync(fd).ino) // A later file can get the same inode.
        fs.closeSync(fd)
      }
    }, done)
  })
  /** Returns each candidate with none, a torn part, and all of its unsynced data. */
  const survivors = (): readonly string[] =>
    candidates.flatMap((fd) => {
      const { ino, size } = fs.fstatSync(fd)
      const bytes = Buffer.alloc(size)
      fs.readSync(fd, bytes, 0, size, 0)
      const synced = syncedBytes.get(ino) ?? 0
      return [synced, (synced + size) >> 1, size].map((end) => bytes.toString('utf8', 0, end))
    })
  return { survivors, close: () => candidates.forEach((fd) => fs.closeSync(fd)) }
}

test('a server recovers every acknowledged command after a power failure at any point', async (t) => {
  const directory = scratchDirectory(t)
  createJournal(directory, identity)
  /** The number of commands that each possible journal must contain. */
  const required = new Map<string, number>()
  let [proposed, acknowledged] = [0, 0]
  const record = (): void => {
    for (const text of disk.survivors()) required.set(text, acknowledged)
  }
  const disk = simulateDisk(join(directory, 'journal'), record)
  t.teardown(() => mock.restoreAll())
  const node = await start(directory)
  await onLeader([node], node.read)
  const client = async (): Promise<void> => {
    while (proposed < COMMANDS) {
      const command = proposed++
      t.true(E.isRight(await node.propose(command)))
      acknowledged = Math.max(acknowledged, command + 1)
      record()
      // Clients that pause for different times append during syncs and checkpoints.
      for (let k = 0; k < command % 7; k++) await new Promise(setImmediate)
    }
  }
  await Promise.all(Array.from({ length: CLIENTS }, client))
  await node.stop()
  disk.close()
  const bases = new Set([...required.keys()].map((text) => text.split('\n')[0]))
  t.true(bases.size > 3, 'the run includes several checkpoints')
  const image = join(directory, 'image')
  for (const [text, count] of required) {
    fs.writeFileSync(image, text)
    const { changes, damage } = readJournal(image)
    t.is(damage, undefined)
    const recovered = await start(memoryStorage(identity, changes))
    const state = await onLeader([recovered], recovered.read)
    await recovered.stop()
    const expected = Array.from({ length: Math.max(count, state.length) }, (_, k) => k)
    t.deepEqual(state, expected)
  }
})
