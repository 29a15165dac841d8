/**
 * The data directories of every journal format open whole. Never regenerate one; add another for a new format.
 *
 * Each holds the same run. s1 starts alone, opens a session, and writes a checkpoint. It then adds s2, which
 * installs a snapshot. A second session and two more commands follow. Commit 51ba509b wrote `journal-3`.
 */
import fs from 'node:fs'
import { join } from 'node:path'
import { mock } from 'node:test'
import test, { type ExecutionContext } from 'ava'
import { readJournal } from '../../src/node/journal/Journal.ts'
import {
  encodeRecord,
  FORMAT,
  noRecord,
  PREVIOUS_FORMAT,
} from '../../src/node/journal/JournalFormat.ts'
import { forceNewCluster, openJournal, startNode } from '../../src/node/Node.ts'
import { ignoreWarning, memoryNetwork, onLeader, scratchDirectory } from './Helpers.ts'
import { untypedMachine } from './SoleVoter.ts'

const [S1, S2] = ['s1@127.0.0.1:7001', 's2@127.0.0.1:7002']

const machine = untypedMachine<object>(
  {},
  (state, [verb, key, value]: [string, string, unknown]) =>
    verb === 'update' && !(key in state)
      ? { state, response: 'missing' }
      : { state: { ...state, [key]: value }, response: `${verb} ${key}` },
)

const copyOf = (t: ExecutionContext, name: string): string => {
  const directory = scratchDirectory(t)
  fs.cpSync(join('test/node/stored', name), directory, { recursive: true })
  return directory
}

const start = (t: ExecutionContext, directory: string, ids = [S1, S2]) => {
  const { transport } = memoryNetwork()
  return Promise.all(
    ids.map(async (id) => {
      const storage = join(directory, id.slice(0, 2))
      const settings = {
        id,
        machine,
        storage,
        electionTimeoutMs: 100,
        trace: '',
        warn: ignoreWarning,
      }
      const node = await startNode({ ...settings, transport: transport(id) })
      t.teardown(node.stop)
      return node
    }),
  )
}

/**
 * The last two commands set `count` to undefined, and update it if the key exists. The client of format 3 was
 * told that the update succeeded, and that of format 4 that the key was missing.
 */
const STATES = {
  'journal-3': { early: 'é', count: 42, late: 1 },
  'journal-4': { early: 'é', late: 1 },
}

for (const [name, state] of Object.entries(STATES)) {
  test(`${name} opens with its state, sessions and members, again and again`, async (t) => {
    const directory = copyOf(t, name)
    for (let starts = 0; starts < 2; starts++) {
      const nodes = await start(t, directory)
      t.deepEqual(await onLeader(nodes, (node) => node.read()), state)
      for (const [index, response] of [
        [2, 'put early'],
        [14, 'put late'],
      ] as const) {
        const session = { clientId: `${index}-87b04e58961f9a99`, sequenceNum: 1 }
        t.is(await onLeader(nodes, (node) => node.propose(['put', 'again', 0], session)), response)
      }
      for (const node of nodes) t.deepEqual((await node.status()).configuration.voters, [S1, S2])
      await Promise.all(nodes.map((node) => node.stop()))
    }
  })

  test(`a new cluster can be forced from ${name}`, async (t) => {
    const directory = copyOf(t, name)
    forceNewCluster(join(directory, 's2'), { cluster: 'new' })
    t.deepEqual(await onLeader(await start(t, directory, [S2]), (node) => node.read()), state)
  })
}

test("journal-4 has each server's journal, as its peer knows it", (t) => {
  const [s1, s2] = ['s1', 's2'].map((name) =>
    readJournal(`test/node/stored/journal-4/${name}/journal`),
  )
  t.regex(s1?.identity.journalId ?? '', /^[\da-f-]{36}$/)
  t.deepEqual(s1?.peers, [{ id: S2, journalId: s2?.identity.journalId }])
  t.deepEqual(s2?.peers, [{ id: S1, journalId: s1?.identity.journalId }])
})

test('the migration keeps the identity, the changes and the mode, and drops a torn write', async (t) => {
  const directory = join(copyOf(t, 'journal-3'), 's1')
  const path = join(directory, 'journal')
  const { identity, changes } = readJournal(path)
  fs.appendFileSync(path, '0000')
  fs.chmodSync(path, 0o640)
  const journal = openJournal(directory)
  await Promise.all([journal.append([{ currentTerm: 9 }]), journal.close()])
  const after = readJournal(path)
  t.deepEqual(
    [after.format, after.identity, after.changes],
    [FORMAT, identity, [...changes, { currentTerm: 9 }]],
  )
  t.is(fs.statSync(path).mode & 0o777, 0o640)
})

test('a journal of format 3 that has never been used counts as a new one', async (t) => {
  const directory = join(copyOf(t, 'journal-3'), 's1')
  const path = join(directory, 'journal')
  const { identity } = readJournal(path)
  const base = { format: PREVIOUS_FORMAT, identity, path: [], members: [], endsBase: true }
  fs.writeFileSync(path, encodeRecord(noRecord, base).line)
  const journal = openJournal(directory)
  await journal.close()
  t.not(journal.identity.journalId, undefined)
  t.deepEqual(readJournal(path).identity, journal.identity)
})

test.serial('a migration that does not fit on the disk leaves the journal as it was', async (t) => {
  const directory = join(copyOf(t, 'journal-3'), 's1')
  const before = fs.readFileSync(join(directory, 'journal'))
  const fail = (): never => {
    throw new Error('ENOSPC')
  }
  mock.method(fs, 'appendFileSync', fail, { times: 1 })
  t.throws(() => openJournal(directory), { message: /could not be migrated .*ENOSPC. Make room/ })
  t.deepEqual(fs.readdirSync(directory), ['journal', 'lock'])
  t.deepEqual(fs.readFileSync(join(directory, 'journal')), before)
  await t.notThrowsAsync(openJournal(directory).close())
})
