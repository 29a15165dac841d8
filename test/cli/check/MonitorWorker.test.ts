/** Tests that a long run has the same output whether or not its safety monitor runs on a worker. */
import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { withTemporaryDirectory } from '../../../scripts/running/Process.ts'
import { replay } from '../../../src/check/runs/TraceSources.ts'
import {
  minBytesForWorker,
  monitorInWorker,
  type MonitorTask,
} from '../../../src/cli/check/MonitorWorker.ts'
import type { Io } from '../../../src/cli/io/Io.ts'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { workerStarter } from '../../../src/cli/io/WorkerThread.ts'
import { main } from '../../../src/cli/program.ts'
import { sweep } from '../../Sweep.ts'
import { memoryIo } from '../memoryIo.ts'
import { filesOf, RUNS, traceOf } from './RunCheck.ts'

const disk = nodeIo()
const MAX_WORKERS = 2

/** Enough lines for an early report of a violation, and enough bytes for a worker. */
const FILLER = Array.from({ length: 2100 }, () => ({
  server: 's3',
  action: 'Restart',
  note: 'x'.repeat(minBytesForWorker(MAX_WORKERS) / 2000),
}))

const PASSING = [...RUNS.conforming, ...FILLER]
const UNSAFE = [...RUNS.lostVote, ...FILLER]
const LOST_VOTE = RUNS.lostVote.at(-1) as object

type Files = Readonly<Record<string, string | Uint8Array>>

const oneFile = (text: string): Files => ({ 'run.ndjson': text })

const withFiles = (files: Files, use: (paths: readonly string[]) => Promise<void>) =>
  withTemporaryDirectory((directory) => {
    for (const [name, data] of Object.entries(files)) writeFileSync(join(directory, name), data)
    return use(Object.keys(files).map((name) => join(directory, name)))
  })

/** Runs a command on files on disk. Without `startWorker`, the machine has one core. */
const runWith = async (args: readonly string[], overrides: Partial<Io> = {}) => {
  const { isFile, isDirectory, realPath, openFile } = disk
  const maxWorkers = overrides.startWorker ? MAX_WORKERS : 0
  const given = { isFile, isDirectory, realPath, openFile, maxWorkers, ...overrides }
  const { io, stdout, stderr } = memoryIo({}, given)
  return { code: await main(args, io), stdout: stdout(), stderr: stderr() }
}

const CASES: readonly (readonly [string, () => Files, number, ...args: string[]])[] = [
  ['an early violation', () => oneFile(traceOf(UNSAFE)), 1, 'check'],
  ['per-server files with a violation', () => filesOf(UNSAFE), 1, 'check', '--json'],
  ['a passing run', () => oneFile(traceOf(PASSING)), 0, 'check', '--json'],
  ['a violation in the last line', () => oneFile(traceOf([...PASSING, LOST_VOTE])), 1, 'check'],
  ['a deviation', () => oneFile(traceOf([...RUNS.unexplained, ...FILLER])), 1, 'check', '--json'],
  ['a waived rule', () => oneFile(traceOf(UNSAFE)), 1, 'check', '--waive', 'VoteRetention'],
  ['lines out of order', () => oneFile(traceOf([...RUNS.reordered, ...FILLER])), 0, 'check'],
  ['a torn last line', () => oneFile(`${traceOf(PASSING)}{"server":`), 0, 'check', '--json'],
  ['an invalid line', () => oneFile(traceOf([...UNSAFE, { server: 's9' }])), 2, 'check'],
  [
    'per-server files with an invalid line',
    () => filesOf([...PASSING, { server: 's3', action: 'Sleep' }]),
    2,
    'check',
  ],
  ['a second run', () => oneFile(traceOf(PASSING) + traceOf(RUNS.conforming)), 1, 'check'],
  ['gzip', () => ({ 'run.ndjson.gz': gzipSync(traceOf(UNSAFE)) }), 1, 'check', '--verbose'],
  ['progress up to a line', () => oneFile(traceOf(PASSING)), 1, 'progress', '--json', '--line=3'],
]

for (const [name, files, code, ...args] of sweep(CASES, 2))
  test(`a worker does not change the output for ${name}`, (t) =>
    withFiles(files(), async (paths) => {
      let outcomes = 0
      const startWorker: Io['startWorker'] = (task, onMessage) =>
        disk.startWorker(task, (message) => {
          if ('outcome' in (message as object)) outcomes++
          onMessage(message)
        })
      const parallel = await runWith([...args, ...paths], { startWorker })
      t.deepEqual(parallel, await runWith([...args, ...paths]))
      t.is(parallel.code, code)
      t.is(outcomes, 1)
    }))

test('the main thread runs the monitor if the worker runs out of memory', (t) =>
  withFiles(oneFile(traceOf([...PASSING, LOST_VOTE])), async (paths) => {
    const startWorker = workerStarter('for (let list; ; ) list = { list }', 16)
    const parallel = await runWith(['check', ...paths], { startWorker })
    t.deepEqual(parallel, await runWith(['check', ...paths]))
    t.regex(parallel.stdout, /violates VoteRetention/)
  }))

test('a violation that is appended after the worker has finished is found', (t) =>
  withFiles(oneFile(traceOf(PASSING)), async ([path = '']) => {
    let exited: Promise<number> | undefined
    const startWorker: Io['startWorker'] = (task, onMessage) => {
      exited = monitorInWorker(disk, task as MonitorTask, onMessage).then(() => {
        appendFileSync(path, `${JSON.stringify(LOST_VOTE)}\n`)
        return 0
      })
      return { exited, terminate: () => Promise.resolve() }
    }
    const openFile: Io['openFile'] = async (file) => {
      await exited
      return disk.openFile(file)
    }
    const parallel = await runWith(['check', path], { startWorker, openFile })
    t.deepEqual(parallel, await runWith(['check', path]))
    t.regex(parallel.stdout, /violates VoteRetention/)
  }))

test('an error on the main thread terminates the worker', (t) =>
  withFiles(oneFile(traceOf(PASSING)), async (paths) => {
    let state = 'not started'
    const startWorker: Io['startWorker'] = () => {
      state = 'running'
      const terminate = () => Promise.resolve((state = 'terminated'))
      return { exited: new Promise(() => undefined), terminate }
    }
    const heap = () => ({ used: state === 'running' ? 2 ** 30 : 0, young: 0, limit: 2 ** 30 })
    const { code, stderr } = await runWith(['check', ...paths], { startWorker, heap })
    t.deepEqual([code, state], [2, 'terminated'])
    t.regex(stderr, /memory/)
  }))

test('an invalid line near the start is reported without waiting for the worker', (t) =>
  withFiles(oneFile(traceOf([{ server: 's9' }, ...PASSING])), async (paths) => {
    const startWorker: Io['startWorker'] = () => ({
      exited: new Promise(() => undefined),
      terminate: () => Promise.resolve(t.pass()),
    })
    t.plan(2)
    t.deepEqual(
      await runWith(['check', ...paths], { startWorker }),
      await runWith(['check', ...paths]),
    )
  }))

const SERIAL: readonly (readonly [string, () => Files, ...flags: string[]])[] = [
  ['a shorter run', () => oneFile(traceOf(PASSING.slice(0, 1500)))],
  ['a suite', () => ({ a: traceOf(PASSING), b: traceOf(RUNS.benign) }), '--separate-runs'],
  ['a Raft group', () => oneFile(traceOf(PASSING.map((line) => ({ ...line, group: 'g' }))))],
  ['--html', () => oneFile(traceOf(PASSING)), '--html=run.html'],
  ['--safety-only', () => oneFile(traceOf(PASSING)), '--safety-only'],
]

for (const [name, files, ...flags] of sweep(SERIAL, 1))
  test(`the monitor stays on the main thread for ${name}`, (t) =>
    withFiles(files(), async (paths) => {
      t.like(await runWith(['check', ...flags, ...paths], { startWorker: () => t.fail() }), {
        code: 0,
      })
    }))

test('the monitor stays on the main thread for a pipe', async (t) => {
  const text = new TextEncoder().encode(traceOf(PASSING))
  const openFile: Io['openFile'] = () => Promise.resolve(E.right(replay([text])))
  t.like(await runWith(['check', '-'], { openFile, startWorker: () => t.fail() }), { code: 0 })
})
