/** Tests that new files are private, and that replacing a file does not change who can read it. */
import fs from 'node:fs'
import { join } from 'node:path'
import { mock } from 'node:test'
import test, { type ExecutionContext } from 'ava'
import {
  createJournal,
  forceNewCluster,
  openJournal,
  repairJournal,
  startNode,
} from '../../../src/node/Node.ts'
import { counter } from '../../raft/counter.ts'
import { eventually, ignoreWarning, memoryNetwork, onLeader, scratchDirectory } from '../Helpers.ts'

const permissionsOf = (path: string) => {
  const { mode, uid, gid } = fs.statSync(path)
  return { mode: mode & 0o777, uid, gid }
}

/** Creates a journal with a mode. If the process is allowed to, it also gives the journal to another user. */
const journalWith = (t: ExecutionContext, mode: number) => {
  const directory = scratchDirectory(t)
  const path = join(directory, 'journal')
  createJournal(directory, { cluster: 'c', id: 's1', initialVoters: ['s1'] })
  fs.chmodSync(path, mode)
  if (process.getuid?.() === 0) fs.chownSync(path, 1234, 5678)
  return { directory, path, before: permissionsOf(path) }
}

const checkpoint = async (directory: string, meanwhile?: () => void): Promise<void> => {
  const journal = openJournal(directory)
  const replaced = journal.replace([{ currentTerm: 1 }])
  meanwhile?.()
  await replaced.finally(journal.close)
}

const REPLACEMENTS: Readonly<Record<string, (directory: string) => unknown>> = {
  'a checkpoint': checkpoint,
  forceNewCluster: (directory) => forceNewCluster(directory, { cluster: 'new' }),
  repairJournal: (directory) => {
    fs.appendFileSync(join(directory, 'journal'), Buffer.alloc(100))
    repairJournal(directory)
  },
}

for (const [name, replace] of Object.entries(REPLACEMENTS))
  test(`${name} keeps the journal's mode, owner and group`, async (t) => {
    for (const mode of [0o600, 0o640, 0o666]) {
      const { directory, path, before } = journalWith(t, mode)
      const { ino } = fs.statSync(path)
      await replace(directory)
      t.not(fs.statSync(path).ino, ino)
      for (const file of fs.readdirSync(directory).filter((each) => each.startsWith('journal')))
        t.deepEqual(permissionsOf(join(directory, file)), before, file)
    }
  })

test("a checkpoint's file is private while it is written, and gets a mode that was set meanwhile", async (t) => {
  const { directory, path } = journalWith(t, 0o644)
  await checkpoint(directory, () => {
    t.is(permissionsOf(`${path}.new`).mode, 0o600)
    fs.chmodSync(path, 0o640)
  })
  t.is(permissionsOf(path).mode, 0o640)
})

test.serial('a group that cannot be kept does not pass its rights to another', (t) => {
  const journals = [journalWith(t, 0o640), journalWith(t, 0o644), journalWith(t, 0o604)]
  const { fstatSync } = fs
  mock.method(fs, 'fchownSync', () => {
    throw new Error('EPERM')
  })
  mock.method(fs, 'fstatSync', (fd: number) => Object.assign(fstatSync(fd), { gid: 4321 }))
  t.teardown(() => mock.reset())
  const modes = journals.map(({ directory, path }) => {
    const { backup } = forceNewCluster(directory, { cluster: 'new' })
    t.is(permissionsOf(backup).mode, permissionsOf(path).mode)
    return permissionsOf(path).mode
  })
  t.deepEqual(modes, [0o600, 0o644, 0o600])
})

for (const [name, replace] of Object.entries(REPLACEMENTS))
  test.serial(`${name} calls no chown if the owner and group are already right`, async (t) => {
    const directory = scratchDirectory(t)
    createJournal(directory, { cluster: 'c', id: 's1', initialVoters: ['s1'] })
    const chown = mock.method(fs, 'fchownSync')
    t.teardown(() => mock.reset())
    await replace(directory)
    t.is(chown.mock.callCount(), 0)
  })

/** Starts a sole voter that keeps its journal and its trace in one directory. */
const startTraced = async (t: ExecutionContext) => {
  const directory = scratchDirectory(t)
  createJournal(directory, { cluster: 'c', id: 's1', initialVoters: ['s1'] })
  const node = await startNode({
    id: 's1',
    machine: counter,
    storage: directory,
    trace: directory,
    transport: memoryNetwork().transport('s1'),
    electionTimeoutMs: 10,
    warn: ignoreWarning,
  })
  t.teardown(node.stop)
  await onLeader([node], ({ propose }) => propose(1))
  return { directory, node }
}

test('only the owner can read the files of a new server', async (t) => {
  const { directory } = await startTraced(t)
  t.deepEqual(
    fs.readdirSync(directory).map((file) => [file, permissionsOf(join(directory, file)).mode]),
    ['.s1.prepared', 'journal', 'lock', 's1.ndjson'].map((file) => [file, 0o600]),
  )
})

test('a trace keeps its mode when a new member is added to its header', async (t) => {
  for (const mode of [0o600, 0o640]) {
    const { directory, node } = await startTraced(t)
    const path = join(directory, 's1.ndjson')
    fs.chmodSync(path, mode)
    void node.changeMembership({ voters: ['s1'], learners: ['s2'] })
    await eventually(() => /^.*"s2"/.test(fs.readFileSync(path, 'utf8')))
    t.is(permissionsOf(path).mode, mode)
  }
})
