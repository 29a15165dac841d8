/** Tests crash recovery and the disk fault injection of the example store (examples/store). */
import fs from 'node:fs'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { append, appendSync, openJournal, replace } from '../../examples/store/host/Journal.ts'
import { openTrace } from '../../examples/store/host/Trace.ts'
import { cutPower, wrapDisk } from '../../examples/store/faults/Disk.ts'
import { auditWrites } from '../../examples/store/faults/Workload.ts'
import { initialServer } from '../../src/raft/Disk.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { step } from '../../src/raft/step.ts'
import type { ClientOperation } from '../../src/sim/History.ts'
import { temporaryDirectory } from './temporaryDirectory.ts'

const twoRecords = (directory: string) => {
  const journal = openJournal<string>(directory)
  appendSync(journal, 'één')
  appendSync(journal, 'twéé')
  return { path: journal.path, bytes: fs.readFileSync(journal.path) }
}

test.serial(
  'a record torn at any byte is discarded, and the next record is appended in its place',
  (t) => {
    const directory = temporaryDirectory(t)
    const { path, bytes } = twoRecords(directory)
    for (let length = bytes.indexOf('\n') + 1; length < bytes.length; length++) {
      fs.writeFileSync(path, bytes.subarray(0, length))
      appendSync(openJournal(directory), 'next')
      t.deepEqual(openJournal(directory).recovered, ['één', 'next'])
    }
  },
)

test.serial('a corrupt last record is an error, and the journal file is left unchanged', (t) => {
  const directory = temporaryDirectory(t)
  const { path, bytes } = twoRecords(directory)
  fs.writeFileSync(path, bytes.fill('x', bytes.length - 3, bytes.length - 2))
  t.throws(() => openJournal(directory), { message: /journal:2: checksum mismatch/ })
  t.deepEqual(fs.readFileSync(path), bytes)
})

const onFaultyDisk = (t: ExecutionContext) => {
  const real = { ...fs }
  const directory = join(temporaryDirectory(t), 's1')
  t.teardown(() => {
    for (const [name, original] of Object.entries(real))
      if (name.endsWith('ync')) Reflect.set(fs, name, original)
  })
  const injectFault = wrapDisk(directory)
  const recoverAfterPowerFailure = (): readonly unknown[] => {
    cutPower(directory)
    return openJournal(directory).recovered
  }
  return {
    directory,
    journal: openJournal<string>(directory),
    injectFault,
    recoverAfterPowerFailure,
  }
}

test.serial('a power failure keeps the synced writes and drops the unsynced write', async (t) => {
  const { journal, injectFault, recoverAfterPowerFailure } = onFaultyDisk(t)
  appendSync(journal, 'now')
  await new Promise<void>((done) => append(journal, 'done', done))
  injectFault('stall')
  append(journal, 'unsynced', () => t.fail())
  t.deepEqual(recoverAfterPowerFailure(), ['now', 'done'])
})

test.serial(
  'an unsynced record that is recovered after a kill survives a later power failure',
  (t) => {
    const { directory, journal, injectFault, recoverAfterPowerFailure } = onFaultyDisk(t)
    injectFault('stall')
    append(journal, 'unsynced', () => t.fail())
    t.deepEqual(openJournal(directory).recovered, ['unsynced'])
    t.deepEqual(recoverAfterPowerFailure(), ['unsynced'])
  },
)

test.serial(
  'replacing the journal survives a power failure only if the directory is synced',
  (t) => {
    const { journal, recoverAfterPowerFailure } = onFaultyDisk(t)
    appendSync(journal, 'old')
    replace(journal, 'rename synced')
    fs.fsyncSync = () => undefined
    replace(journal, 'rename not synced')
    t.deepEqual(recoverAfterPowerFailure(), ['rename synced'])
  },
)

test.serial(
  'a step that was persisted but not traced is traced exactly once after a restart',
  (t) => {
    const directory = (process.env['RAFT_TRACE'] = temporaryDirectory(t))
    const constants = constantsOf(['s1', 's2'])
    const before = initialServer(constants, 's1')
    const outcome = step(constants, before, { _tag: 'ElectionTimeout' })
    const due = openTrace(constants, before)?.prepare(before, outcome)
    openTrace(constants, outcome.server, due)
    openTrace(constants, outcome.server, due)
    const actions = fs.readFileSync(join(directory, 's1.ndjson'), 'utf8').match(/Restart|Timeout/g)
    t.deepEqual(actions, ['Restart', 'Timeout', 'Restart', 'Restart'])
  },
)

test.serial(
  'a write is lost if a later operation does not see it, and unchecked if none follows',
  (t) => {
    const at = (invoke: number, value: string, result: string | null): ClientOperation => ({
      client: 0,
      operation: 'append',
      key: 'k',
      value,
      invoke,
      return: invoke + 1,
      result,
    })
    const history = [at(0, 'a', null), at(2, 'b', 'a'), at(4, 'c', 'a')]
    t.deepEqual(auditWrites(history), { acknowledged: 3, checked: 2, lost: [history[1]] })
  },
)
