/** Tests the journal under the example store's simulated power failures, and the audit of writes. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { cutPower, wrapDisk } from '../../examples/store/faults/Disk.ts'
import { auditWrites } from '../../examples/store/faults/Workload.ts'
import { createJournal, openJournal } from '../../src/node/journal/Journal.ts'
import { decodeJournal, encodeRecord } from '../../src/node/journal/JournalFormat.ts'
import type { ClientOperation } from '../../src/sim/History.ts'
import { temporaryDirectory } from './temporaryDirectory.ts'

const onFaultyDisk = (t: ExecutionContext) => {
  const real = { ...fs }
  const directory = join(temporaryDirectory(t), 's1')
  t.teardown(() => {
    for (const [name, original] of Object.entries(real))
      if (name.endsWith('ync')) Reflect.set(fs, name, original)
  })
  wrapDisk(directory)
  createJournal(directory, { cluster: 'test', id: 's1', initialVoters: ['s1'] })
  const reopen = async (): Promise<readonly unknown[]> => {
    const reopened = openJournal(directory)
    await reopened.close()
    return reopened.recover()
  }
  const recoverAfterPowerFailure = (): Promise<readonly unknown[]> => {
    cutPower(directory)
    return reopen()
  }
  const appendWithoutSync = (currentTerm: number): void => {
    const path = join(directory, 'journal')
    const contents = decodeJournal(fs.readFileSync(path))
    assert.ok(contents.damage === undefined)
    fs.appendFileSync(path, encodeRecord(contents.last, [{ currentTerm }]).line)
  }
  return { journal: openJournal(directory), appendWithoutSync, reopen, recoverAfterPowerFailure }
}

test.serial('a power failure keeps the synced writes and drops the unsynced write', async (t) => {
  const { journal, appendWithoutSync, recoverAfterPowerFailure } = onFaultyDisk(t)
  await journal.append([{ currentTerm: 1 }])
  await journal.close()
  appendWithoutSync(2)
  t.deepEqual(await recoverAfterPowerFailure(), [{ currentTerm: 1 }])
})

test.serial(
  'an unsynced record that is recovered after a kill survives a later power failure',
  async (t) => {
    const { journal, appendWithoutSync, reopen, recoverAfterPowerFailure } = onFaultyDisk(t)
    await journal.append([{ currentTerm: 1 }])
    await journal.close()
    appendWithoutSync(2)
    await reopen()
    t.deepEqual(await recoverAfterPowerFailure(), [{ currentTerm: 1 }, { currentTerm: 2 }])
  },
)

test.serial(
  'replacing the journal survives a power failure only if the directory is synced',
  async (t) => {
    const { journal, recoverAfterPowerFailure } = onFaultyDisk(t)
    await journal.replace([{ currentTerm: 1 }])
    Object.assign(fs, { fsync: (_file: number, done: fs.NoParamCallback) => done(null) })
    await journal.replace([{ currentTerm: 2 }])
    await journal.close()
    t.deepEqual(await recoverAfterPowerFailure(), [{ currentTerm: 1 }])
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
