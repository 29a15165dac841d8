import { spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { join } from 'node:path'
import { mock } from 'node:test'
import ava, { type ExecutionContext } from 'ava'
import deepEqual from 'deep-eql'
import * as E from 'fp-ts/lib/Either.js'
import { decodeJournal, encodeRecord, noRecord } from '../../../src/node/journal/JournalFormat.ts'
import { createJournal, openJournal } from '../../../src/node/Node.ts'
import { stable } from '../../../src/raft/Configuration.ts'
import type { DiskChange } from '../../../src/raft/Effect.ts'
import { slowTest, sweep } from '../../Sweep.ts'
import { scratchDirectory } from '../Helpers.ts'
import { runnableUrl } from '../../../src/cli/io/PackagePaths.ts'

/** The tests run one at a time, because some of them replace functions of `fs`. */
const test = ava.serial
ava.afterEach.always(() => mock.restoreAll())

const NEWLINE = 0x0a
const identity = { cluster: 'c', id: 's1', initialVoters: ['s1', 's2'] }
const snapshot = {
  lastIncludedIndex: 1,
  lastIncludedTerm: 1,
  configuration: stable(['s1']),
  machine: { state: 'é\n', sessions: [] },
}
const RECORDS: readonly (readonly DiskChange[])[] = [
  [{ currentTerm: 1, votedFor: null, snapshot }],
  [{ currentTerm: 2, votedFor: null }, { votedFor: 's2' }],
  [{ log: { keep: 1, append: [{ term: 2, value: '"€\\n"' }] } }],
  [{ currentTerm: 3, votedFor: 's1' }],
]

/** Creates a journal that holds `RECORDS`, the first of which replaced an earlier record. */
const filledJournal = async (t: ExecutionContext) => {
  const directory = join(scratchDirectory(t), 'new', 'parents')
  createJournal(directory, identity)
  const journal = openJournal(directory)
  await Promise.all([
    journal.append([{ currentTerm: 1 }]),
    ...RECORDS.map((record, k) => (k === 0 ? journal.replace(record) : journal.append(record))),
  ])
  await journal.close()
  const path = join(directory, 'journal')
  return { directory, path, bytes: fs.readFileSync(path) }
}

const recovered = async (directory: string): Promise<readonly unknown[]> => {
  const journal = openJournal(directory)
  await journal.close()
  return journal.recover()
}

/** Opens a journal with the given contents. Returns its changes, or the line that the error names. */
const open = async (directory: string, bytes: Buffer): Promise<readonly unknown[] | number> => {
  const path = join(directory, 'journal')
  fs.rmSync(path) // Some file systems flush a file that is truncated and rewritten.
  fs.writeFileSync(path, bytes)
  try {
    return await recovered(directory)
  } catch (error) {
    const line = /journal:(\d+): .* Remove it from the cluster/.exec(String(error))?.[1]
    if (line === undefined) throw error
    if (!fs.readFileSync(path).equals(bytes)) throw new Error('opening changed a corrupt journal')
    return Number(line)
  }
}

const completeLines = (bytes: Buffer, length: number): number =>
  bytes.subarray(0, length).filter((byte) => byte === NEWLINE).length

const withByte = (bytes: Buffer, position: number, value: number): Buffer =>
  Buffer.from(bytes).fill(value, position, position + 1)

test('a journal recovers its identity and everything since the last replacement', async (t) => {
  const { directory } = await filledJournal(t)
  const journal = openJournal(directory)
  const { journalId = '' } = journal.identity
  t.regex(journalId, /^[\da-f-]{36}$/)
  t.deepEqual(
    [journal.identity, journal.recover()],
    [{ ...identity, maxSessions: 4096, maxResponseBytes: 2048, journalId }, RECORDS.flat()],
  )
  t.throws(journal.recover, { message: /already used/ })
  await Promise.all([journal.close(), journal.close()])
  await t.throwsAsync(journal.append([]), { message: /is closed/ })
})

test('flipping any bit, or changing any byte to a newline, is reported with its line', async (t) => {
  const { directory, bytes } = await filledJournal(t)
  const missed = []
  for (const [position, byte] of sweep(bytes.entries(), 12)) {
    const flipped = Array.from({ length: 8 }, (_, bit) => byte ^ (1 << bit))
    for (const value of byte === NEWLINE ? flipped : [...flipped, NEWLINE]) {
      const result = await open(directory, withByte(bytes, position, value))
      if (result !== completeLines(bytes, position) + 1) missed.push({ position, value, result })
    }
  }
  t.deepEqual(missed, [])
})

test('no other value of any byte in the last record looks like a torn write', (t) => {
  const bytes = Buffer.from(encodeRecord(noRecord, RECORDS[2]).line)
  const values = Array.from({ length: 256 }, (_, value) => value)
  const accepted = [...bytes.keys()].map((position) =>
    values.filter((value) => decodeJournal(withByte(bytes, position, value)).damage === undefined),
  )
  t.deepEqual(accepted.flat(), [...bytes])
})

test('a journal that is cut at any length yields its complete records, or is rejected if it has none', async (t) => {
  const { directory, path, bytes } = await filledJournal(t)
  mock.method(fs, 'fdatasyncSync', () => undefined)
  mock.method(fs, 'fsyncSync', () => undefined)
  const wrong = []
  for (let length = 0; length <= bytes.length; length++) {
    const count = completeLines(bytes, length)
    const result = await open(directory, bytes.subarray(0, length))
    const expected =
      count === 0
        ? [1, length]
        : [RECORDS.slice(0, count).flat(), bytes.lastIndexOf(NEWLINE, length - 1) + 1]
    if (!deepEqual([result, fs.statSync(path).size], expected)) wrong.push(length)
  }
  t.deepEqual(wrong, [])
})

test('a write after a torn write is recovered', async (t) => {
  const { directory, path, bytes } = await filledJournal(t)
  fs.truncateSync(path, bytes.length - 1)
  const journal = openJournal(directory)
  await journal.append([{ currentTerm: 9 }])
  await journal.close()
  t.deepEqual(await recovered(directory), [...RECORDS.slice(0, -1).flat(), { currentTerm: 9 }])
})

test('a missing, repeated, swapped or foreign record is reported with its line', async (t) => {
  const { directory, bytes } = await filledJournal(t)
  const lines = bytes.toString().split(/(?<=\n)/)
  const openLines = (edited: readonly (string | undefined)[]) =>
    open(directory, Buffer.from(edited.join('')))
  for (const [k, line] of lines.entries()) {
    t.is(await openLines(lines.toSpliced(k, 0, line)), k + 2)
    const before = decodeJournal(Buffer.from(lines.slice(0, k).join('')))
    const other = encodeRecord(before.last, {
      other: 'format',
    })
    t.is(await openLines([...lines.slice(0, k), other.line]), k + 1)
    t.is(await openLines(lines.with(k, `${line.slice(0, -3)}\n`)), k + 1)
    if (k === lines.length - 1) continue
    t.is(await openLines(lines.toSpliced(k, 1)), k + 1)
    t.is(await openLines([...lines.slice(0, k), lines[k + 1], line, ...lines.slice(k + 2)]), k + 1)
  }
  t.is(await openLines([...lines, 'garbage']), lines.length + 1)
})

test('a record from before the last replacement is reported, although its number fits', async (t) => {
  const { directory, path, bytes } = await filledJournal(t)
  const journal = openJournal(directory)
  await journal.replace([{ currentTerm: 9 }])
  await journal.close()
  const oldTail = bytes.subarray(bytes.indexOf(NEWLINE) + 1)
  t.is(await open(directory, Buffer.concat([fs.readFileSync(path), oldTail])), 2)
})

test('deleting the lock file does not let a second server in', async (t) => {
  const { directory } = await filledJournal(t)
  const journal = openJournal(directory)
  fs.rmSync(join(directory, 'lock'))
  t.throws(() => createJournal(directory, identity), { message: /lock is missing/ })
  t.throws(() => openJournal(directory), { message: /lock is missing/ })
  await journal.close()
  fs.writeFileSync(join(directory, 'lock'), '')
  t.deepEqual(await recovered(directory), RECORDS.flat())
})

test('a directory is created once, with a valid identity, and never by opening it', async (t) => {
  const { directory, path, bytes } = await filledJournal(t)
  t.throws(() => createJournal(directory, identity), { message: /already has a journal/ })
  t.deepEqual(fs.readFileSync(path), bytes)
  fs.rmSync(directory, { recursive: true })
  t.throws(() => openJournal(directory), { message: /has no journal.*with a new id/ })
  for (const change of [
    { cluster: '' },
    { id: 'a b' },
    { initialVoters: [] },
    { maxSessions: 0 },
    { maxResponseBytes: 0 },
  ])
    t.throws(() => createJournal(directory, { ...identity, ...change }), { message: /^Invalid/ })
  t.false(fs.existsSync(directory))
})

test('an open journal is locked, even after a replacement', async (t) => {
  const { directory } = await filledJournal(t)
  const journal = openJournal(directory)
  await journal.replace([])
  t.throws(() => openJournal(directory), { message: /in use by a running server/ })
  t.throws(() => createJournal(directory, identity), { message: /in use by a running server/ })
  await journal.close()
  t.deepEqual(await recovered(directory), [])
})

test("another process's lock holds until that process is killed", async (t) => {
  const { directory } = await filledJournal(t)
  const module = runnableUrl('src/node/journal/Journal.ts').href
  const script = `(await import(process.argv[1])).openJournal(process.argv[2]); console.log(); process.stdin.resume()`
  const child = spawn(process.execPath, ['--input-type=module', '-e', script, module, directory])
  const exited = once(child, 'exit')
  await Promise.race([once(child.stdout, 'data'), exited])
  t.throws(() => openJournal(directory), { message: /in use by a running server/ })
  child.kill('SIGKILL')
  await exited
  t.deepEqual(await recovered(directory), RECORDS.flat())
})

for (const name of ['lock', 'journal'])
  test(`a ${name} that is a symbolic link is rejected`, async (t) => {
    const { directory } = await filledJournal(t)
    fs.renameSync(join(directory, name), join(directory, 'target'))
    fs.symlinkSync('target', join(directory, name))
    t.throws(() => openJournal(directory), { message: /is a symbolic link/ })
  })

test('closing releases the lock even if a child process shares the lock file', async (t) => {
  const { directory } = await filledJournal(t)
  const spy = mock.method(fs, 'openSync')
  const journal = openJournal(directory)
  const lock = spy.mock.calls.find((call) => call.arguments[0] === join(directory, 'lock'))?.result
  t.not(lock, undefined)
  const child = spawn('cat', { stdio: ['pipe', 'ignore', 'ignore', lock] })
  t.teardown(() => void child.kill())
  await journal.close()
  t.deepEqual(await recovered(directory), RECORDS.flat())
})

test('a write resolves only after a sync that started after it', async (t) => {
  const { directory } = await filledJournal(t)
  const journal = openJournal(directory)
  const syncs: ((error: null) => void)[] = []
  mock.method(fs, 'fdatasync', (_fd: number, done: (error: null) => void) => syncs.push(done))
  const resolved: number[] = []
  const append = (term: number) =>
    void journal.append([{ currentTerm: term }]).then(() => resolved.push(term))
  const progress = async () => {
    await new Promise(setImmediate)
    return [syncs.length, [...resolved]]
  }
  append(4)
  t.deepEqual(await progress(), [1, []])
  ;[5, 6].forEach(append)
  syncs[0]?.(null)
  t.deepEqual(await progress(), [2, [4]])
  syncs[1]?.(null)
  t.deepEqual(await progress(), [2, [4, 5, 6]])
  await journal.close()
})

test('a journal of another version is refused, and is not called corrupt', async (t) => {
  const { directory, path } = await filledJournal(t)
  fs.writeFileSync(path, encodeRecord(noRecord, { format: 'raft-journal 9' }).line)
  t.throws(() => openJournal(directory), {
    message:
      /:1: .*"raft-journal 9", but this version reads only "raft-journal 4" and "raft-journal 3". Start the/,
  })
})

const text = 'x'.repeat(300_000)
const texts = Array.from({ length: 9 }, (_, k) => `${k}${text}`)
const byKey = Object.fromEntries(texts.map((each, k) => [k % 2 ? k : `k${k}`, each]))
const largeMachine = {
  state: { a: [], ['__proto__']: [1, texts, texts, { byKey }, null], z: {} },
  sessions: texts.map((response, k) => ({ clientId: k, sequenceNum: 1, response, lastIndex: k })),
}
const LARGE: readonly DiskChange[] = [
  { snapshot: { ...snapshot, machine: largeMachine } },
  { currentTerm: 4 },
]

slowTest('a large state and large sessions are stored in small records, all or none', async (t) => {
  const { directory, path } = await filledJournal(t)
  const journal = openJournal(directory)
  await Promise.all([journal.replace(LARGE), journal.append([{ currentTerm: 5 }]), journal.close()])
  t.true(deepEqual(await recovered(directory), [...LARGE, { currentTerm: 5 }]))
  const lines = fs.readFileSync(path, 'utf8').split(/(?<=\n)/)
  t.true(lines.every(({ length }) => length < 5 * text.length))
  for (const count of [1, 6, lines.length - 2])
    t.is(await open(directory, Buffer.from(lines.slice(0, count).join(''))), count + 1)
})

test('a replacement writes at most one large record per turn of the event loop', async (t) => {
  const { directory } = await filledJournal(t)
  const journal = openJournal(directory)
  const writes = mock.method(fs, 'appendFileSync').mock
  const replaced = journal.replace(LARGE)
  for (let turns = 1; turns <= 5; turns++) {
    await new Promise(setImmediate)
    t.true(
      writes.calls.filter((call) => call.arguments[1].length > text.length).length <= turns + 1,
    )
  }
  await Promise.all([replaced, journal.close()])
  t.true(writes.callCount() > 5)
})

const failure = new Error('EIO')
const fail = (): never => {
  throw failure
}

for (const name of ['openSync', 'appendFileSync', 'fdatasync'] as const)
  test(`a replacement that fails in ${name} leaves the journal in use`, async (t) => {
    const { directory } = await filledJournal(t)
    const journal = openJournal(directory)
    mock.method(fs, name, fail, { times: 1 })
    t.deepEqual(await journal.replace(LARGE), E.left(failure))
    await Promise.all([journal.append([{ currentTerm: 9 }]), journal.close()])
    t.deepEqual(fs.readdirSync(directory), ['journal', 'lock'])
    t.deepEqual(await recovered(directory), [...RECORDS.flat(), { currentTerm: 9 }])
  })

test('a replacement waits for a running sync, and closes the old file before the rename', async (t) => {
  const { directory } = await filledJournal(t)
  const journal = openJournal(directory)
  const calls: string[] = []
  const { closeSync, rename } = fs
  const slowSync = (fd: number, done: (error: null) => void): void => {
    mock.method(fs, 'closeSync', (closed: number) => {
      if (closed === fd) calls.push('close')
      closeSync(closed)
    })
    // The sync of the old file ends only after both syncs of the new file.
    let remaining = 2
    mock.method(fs, 'fdatasync', (_fd: number, synced: (error: null) => void) => {
      synced(null)
      if (--remaining === 0)
        setImmediate(() => {
          calls.push('synced')
          done(null)
        })
    })
  }
  mock.method(fs, 'fdatasync', slowSync, { times: 1 })
  mock.method(fs, 'rename', (from: string, to: string, done: fs.NoParamCallback) => {
    calls.push('rename')
    rename(from, to, done)
  })
  const appended = journal.append([{ currentTerm: 4 }])
  await new Promise(setImmediate)
  await Promise.all([appended, journal.replace([{ currentTerm: 5 }]), journal.close()])
  t.deepEqual(calls.slice(0, 3), ['synced', 'close', 'rename'])
})

test('an append fails if it waited for a replacement that could not be renamed', async (t) => {
  const { directory } = await filledJournal(t)
  const journal = openJournal(directory)
  let appended = Promise.resolve()
  mock.method(fs, 'rename', () => {
    appended = journal.append([{ currentTerm: 5 }])
    fail()
  })
  await t.throwsAsync(journal.replace([{ currentTerm: 4 }]), { is: failure })
  await t.throwsAsync(appended, { is: failure })
  await journal.close()
})

for (const [name, write, replacement] of [
  ['appendFileSync', 'append', fail],
  ['fdatasync', 'append', (_fd: number, done: (error: Error) => void) => done(failure)],
  ['rename', 'replace', fail],
] as const)
  test(`after an error in ${name}, a journal writes nothing more`, async (t) => {
    const { directory, path } = await filledJournal(t)
    const journal = openJournal(directory)
    mock.method(fs, name, replacement)
    const error = await t.throwsAsync(journal[write]([]))
    t.is(error.cause ?? error, failure)
    t.is(error.message.includes('Reboot the machine'), name === 'fdatasync')
    mock.restoreAll()
    const bytes = fs.readFileSync(path)
    await t.throwsAsync(journal.append([{ currentTerm: 9 }]), { is: error })
    await t.throwsAsync(journal.replace([]), { is: error })
    await journal.close()
    t.deepEqual(fs.readFileSync(path), bytes)
    t.deepEqual(await recovered(directory), RECORDS.flat())
  })
