/** What the host of `examples/store` finds after a crash. */
import fs from 'node:fs'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { append, appendNow, openJournal, replace } from '../../examples/store/host/Journal.ts'
import { openTrace } from '../../examples/store/host/Trace.ts'
import { cutPower, wrapDisk } from '../../examples/store/faults/Disk.ts'
import { audit } from '../../examples/store/faults/Workload.ts'
import { initialServer } from '../../src/raft/Disk.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { step } from '../../src/raft/step.ts'
import type { Operation } from '../../src/sim/History.ts'
import { folderOf } from './folder.ts'

const twoRecords = (folder: string) => {
  const journal = openJournal<string>(folder)
  appendNow(journal, 'één')
  appendNow(journal, 'twéé')
  return { path: journal.path, bytes: fs.readFileSync(journal.path) }
}

test.serial(
  'a record that is torn at any byte never was, and the next one takes its place',
  (t) => {
    const folder = folderOf(t)
    const { path, bytes } = twoRecords(folder)
    for (let length = bytes.indexOf('\n') + 1; length < bytes.length; length++) {
      fs.writeFileSync(path, bytes.subarray(0, length))
      appendNow(openJournal(folder), 'next')
      t.deepEqual(openJournal(folder).found, ['één', 'next'])
    }
  },
)

test.serial('damage is refused, in the last record too, and the file left as it is', (t) => {
  const folder = folderOf(t)
  const { path, bytes } = twoRecords(folder)
  fs.writeFileSync(path, bytes.fill('x', bytes.length - 3, bytes.length - 2))
  t.throws(() => openJournal(folder), { message: /journal:2: wrong checksum/ })
  t.deepEqual(fs.readFileSync(path), bytes)
})

const onFaultyDisk = (t: ExecutionContext) => {
  const real = { ...fs }
  const folder = join(folderOf(t), 's1')
  t.teardown(() => {
    for (const [name, was] of Object.entries(real))
      if (name.endsWith('ync')) Reflect.set(fs, name, was)
  })
  const breakDisk = wrapDisk(folder)
  const afterPowerCut = (): readonly unknown[] => {
    cutPower(folder)
    return openJournal(folder).found
  }
  return { folder, journal: openJournal<string>(folder), breakDisk, afterPowerCut }
}

test.serial(
  'a power cut leaves the writes that were done, and drops the one under way',
  async (t) => {
    const { journal, breakDisk, afterPowerCut } = onFaultyDisk(t)
    appendNow(journal, 'now')
    await new Promise<void>((done) => append(journal, 'done', done))
    breakDisk('stall')
    append(journal, 'under way', () => t.fail())
    t.deepEqual(afterPowerCut(), ['now', 'done'])
  },
)

test.serial('what a server finds after a kill outlasts a later power cut', (t) => {
  const { folder, journal, breakDisk, afterPowerCut } = onFaultyDisk(t)
  breakDisk('stall')
  append(journal, 'under way', () => t.fail())
  t.deepEqual(openJournal(folder).found, ['under way'])
  t.deepEqual(afterPowerCut(), ['under way'])
})

test.serial(
  'a compaction outlasts a power cut, and would not without a sync of the folder',
  (t) => {
    const { journal, afterPowerCut } = onFaultyDisk(t)
    appendNow(journal, 'old')
    replace(journal, 'named')
    fs.fsyncSync = () => undefined
    replace(journal, 'not named')
    t.deepEqual(afterPowerCut(), ['named'])
  },
)

test.serial('a step that was persisted and not logged is logged at the next start, once', (t) => {
  const folder = (process.env['RAFT_TRACE'] = folderOf(t))
  const constants = constantsOf(['s1', 's2'])
  const before = initialServer(constants, 's1')
  const outcome = step(constants, before, { _tag: 'ElectionTimeout' })
  const due = openTrace(constants, before)?.due(before, outcome)
  openTrace(constants, outcome.server, due)
  openTrace(constants, outcome.server, due)
  const actions = fs.readFileSync(join(folder, 's1.ndjson'), 'utf8').match(/Restart|Timeout/g)
  t.deepEqual(actions, ['Restart', 'Timeout', 'Restart', 'Restart'])
})

test.serial('a write is lost if a later look misses it, and unchecked if there is none', (t) => {
  const at = (invoke: number, value: string, result: string | null): Operation => ({
    client: 0,
    operation: 'append',
    key: 'k',
    value,
    invoke,
    return: invoke + 1,
    result,
  })
  const history = [at(0, 'a', null), at(2, 'b', 'a'), at(4, 'c', 'a')]
  t.deepEqual(audit(history), { acknowledged: 3, checked: 2, lost: [history[1]] })
})
