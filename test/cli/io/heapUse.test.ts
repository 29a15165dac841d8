import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import test from 'ava'
import { memoryMegabytes } from '../../../src/cli/io/heapUse.ts'
import { runnableUrl } from '../../../src/cli/io/PackagePaths.ts'

const MODULE = JSON.stringify(runnableUrl('src/cli/io/heapUse.ts').href)
const LIMIT = `import(${MODULE}).then(({ heapUse }) => heapUse().limit / 2 ** 20)`

const megabytesWith = (nodeOptions: string, ...flags: readonly string[]) =>
  Number(
    execFileSync(
      process.execPath,
      [...flags, '--eval', `${LIMIT}.then(String).then(console.log)`],
      {
        env: { ...process.env, NODE_OPTIONS: nodeOptions },
        encoding: 'utf8',
      },
    ),
  )

test('the limit is that of the old generation, even before the young one has grown', (t) => {
  t.is(megabytesWith('', '--max-old-space-size=64'), 64)
  t.is(megabytesWith('--max_old_space_size=100'), 100)
  t.is(megabytesWith('--max-old-space-size=64', '--max-old-space-size=100'), 100)
})

/** A percentage of the memory that is between 64 and 65 MB. */
const percentage = (100 * 64.5) / memoryMegabytes()

test('the limit can be a percentage of the memory', (t) => {
  for (const separator of ['=', ' '])
    t.is(megabytesWith(`--max-old-space-size-percentage${separator}${percentage}`), 64)
})

for (const [flag, expected] of [
  ['--max-old-space-size=3000', 512],
  ['--max-old-space-size=530', 512],
  ['--max-old-space-size=64', 64],
  [`--max-old-space-size-percentage=${percentage}`, 64],
] as const)
  test(`with ${flag.replace(/=.*\..*/, '')}, a worker of check gets ${expected} MB`, (t) => {
    const worker = `${LIMIT}.then((limit) => require('node:worker_threads').parentPort.postMessage(limit))`
    const starter = JSON.stringify(runnableUrl('src/cli/io/WorkerThread.ts').href)
    const start = `import(${starter}).then((it) => it.workerStarter(${JSON.stringify(worker)})({}, (limit) => console.log(String(limit))))`
    t.is(Number(execFileSync(process.execPath, [flag, '--eval', start])), expected)
  })

test('a size that another flag overrides is not the limit', (t) => {
  t.true(megabytesWith('--max-old-space-size=64', '--max-old-space-size-percentage=50') > 256)
})

test('a worker has the limit that it was started with', async (t) => {
  const worker = new Worker(
    `${LIMIT}.then((limit) => require('node:worker_threads').parentPort.postMessage(limit))`,
    { eval: true, execArgv: [], resourceLimits: { maxOldGenerationSizeMb: 64 } },
  )
  t.deepEqual(await once(worker, 'message'), [64])
})
