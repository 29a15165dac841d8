/** Tests that `check` gives the same output with worker threads as without them. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { withTemporaryDirectory } from '../../../scripts/running/Process.ts'
import { checkRuns } from '../../../src/check/runs/checkRuns.ts'
import { textSource } from '../../../src/check/runs/TraceSources.ts'
import { createRunPool } from '../../../src/cli/check/ParallelRuns.ts'
import type { Io } from '../../../src/cli/io/Io.ts'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { workerStarter } from '../../../src/cli/io/WorkerThread.ts'
import { main } from '../../../src/cli/program.ts'
import { sweep } from '../../Sweep.ts'
import { memoryIo } from '../memoryIo.ts'
import { filesOf, RUNS, traceOf } from './RunCheck.ts'

const disk = nodeIo()

const SUITE = [
  ...Object.entries(RUNS).flatMap(([name, lines], k) =>
    Object.entries(filesOf(lines)).map(([file, text]) => [`${k}-${name}/${file}`, text] as const),
  ),
  [
    '8/groups.ndjson',
    traceOf(
      (['benign', 'lostVote'] as const).flatMap((group) =>
        RUNS[group].map((line) => ({ ...line, group })),
      ),
    ),
  ],
  ['9/invalid.ndjson', traceOf([...RUNS.benign, { server: 's9' }])],
] as const

const withSuite = (use: (directory: string) => Promise<void>) =>
  withTemporaryDirectory((directory) => {
    for (const [file, text] of SUITE) {
      mkdirSync(dirname(join(directory, file)), { recursive: true })
      writeFileSync(join(directory, file), text)
    }
    return use(directory)
  })

/**
 * Runs a command with a clock on which every run is slow. The main thread opens no file while a worker
 * is running, so the worker gets the later runs.
 */
const runWith = async (args: readonly string[], start?: Io['startWorker']) => {
  const stdin = memoryIo({ '-': traceOf(RUNS.suspicious) }).io
  let exited: Promise<number> | undefined
  let time = 0
  let posted = 0
  const { isFile, isDirectory, listDirectory, realPath } = disk
  const { io, stdout, stderr, files } = memoryIo(
    {},
    {
      isFile,
      isDirectory,
      listDirectory,
      realPath,
      now: () => (time += 10_000),
      openFile: async (path) => {
        await exited
        return (path === '-' ? stdin : disk).openFile(path)
      },
      ...(start && {
        maxWorkers: 1,
        startWorker: (task, onMessage) => {
          const worker = start(task, (message) => {
            posted++
            onMessage(message)
          })
          exited = worker.exited
          return worker
        },
      }),
    },
  )
  const code = await main(args, io)
  // Failures are printed in the order in which the threads find them, and progress depends on the threads.
  const lines = stderr().split('\n')
  const failures = lines
    .filter((line) => !/ events? read/.test(line))
    .toSorted()
    .join('\n')
  const texts = [stdout(), failures, ...files.values()].map((text) =>
    text.replace(/"seconds": [\d.]+|time="[\d.]+"|[\d,]+ lines\/s/g, ''),
  )
  return { output: { code, texts }, posted, workerExit: await exited }
}

for (const command of sweep(
  [['check', '--html', 'suite.html', '--junit', 'suite.xml'], ['check', '--json'], ['progress']],
  1,
))
  test(`${command.join(' ')} has the same output with a worker`, (t) =>
    withSuite(async (suite) => {
      const args = [...command, suite, '-']
      const { output, posted, workerExit } = await runWith(args, disk.startWorker)
      t.deepEqual(output, (await runWith(args)).output)
      t.is(workerExit, 0)
      t.true(posted >= 8)
    }))

test('the main thread takes over the run of a worker that runs out of memory', (t) =>
  withSuite(async (suite) => {
    const script = `const { id, owners } = require('node:worker_threads').workerData
Atomics.store(owners, 5, id)
for (let list; ; ) list = { list }`
    const { output, workerExit } = await runWith(['check', suite], workerStarter(script, 16))
    t.is(workerExit, 1)
    t.deepEqual(output, (await runWith(['check', suite])).output)
  }))

test('only the first run of each severity keeps its steps for the HTML report', async (t) => {
  const options = { collect: ['recent'], separateRuns: true } as const
  const sources = [RUNS.benign, RUNS.benign, RUNS.unexplained].map((lines, k) =>
    textSource(`${k}`, traceOf(lines)),
  )
  const runs = await checkRuns(sources, options)
  if (E.isLeft(runs)) return t.fail()
  const pool = await createRunPool(memoryIo({}).io, runs.right, options)
  for (const [index, keepsSteps] of [true, false, true].entries()) {
    const checked = await pool.resultOf(index)
    t.is(E.isRight(checked) && 'recent' in checked.right, keepsSteps)
  }
  await pool.close()
})

test('a single run starts no worker', (t) =>
  withSuite(async (suite) => {
    const result = await runWith(['check', join(suite, '0-conforming')], disk.startWorker)
    t.like(result, { output: { code: 0 }, workerExit: undefined })
  }))

test('runs that finish quickly start no worker', async (t) => {
  const files = { a: traceOf(RUNS.benign), b: traceOf(RUNS.benign), c: traceOf(RUNS.benign) }
  const { io } = memoryIo(files, { maxWorkers: 8, startWorker: () => t.fail() })
  t.is(await main(['check', ...Object.keys(files)], io), 0)
})

test('on two cores, slow first runs start no worker', async (t) => {
  const names = Array.from({ length: 30 }, (_, k) => `run${k}`)
  const files = Object.fromEntries(names.map((name) => [name, traceOf(RUNS.benign)]))
  let time = 0
  const now = (): number => (time = Math.min(time + 200, 2900))
  const { io } = memoryIo(files, { now, maxWorkers: 1, startWorker: () => t.fail() })
  t.is(await main(['check', ...names], io), 0)
})
