/** Tests the limits on input, and that the reference states them. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import test from 'ava'
import { MAX_GROUPS } from '../../../src/check/runs/Groups.ts'
import { checkInWorker } from '../../../src/cli/check/ParallelRuns.ts'
import { MAX_STEPS } from '../../../src/cli/conform/replayFiles.ts'
import { MAX_EVENTS as MAX_REPLAYED_EVENTS } from '../../../src/cli/fuzz/SavedRuns.ts'
import type { Io } from '../../../src/cli/io/Io.ts'
import { runnableUrl } from '../../../src/cli/io/PackagePaths.ts'
import { main } from '../../../src/cli/program.ts'
import { MAX_DEPTH } from '../../../src/trace/Codec.ts'
import { MAX_ENTRIES, MAX_EVENTS } from '../../../src/trace/etcd/Reader.ts'
import { MAX_INITIAL_ENTRIES } from '../../../src/trace/etcd/Start.ts'
import { MAX_SNAPSHOT_INDEX } from '../../../src/trace/Initial.ts'
import { MAX_INTEGER, MAX_ITEMS } from '../../../src/trace/Observed.ts'
import { MAX_SERVERS } from '../../../src/trace/RaftTrace.ts'
import { MAX_LINE_LENGTH, MAX_PREAMBLE_LINES } from '../../../src/trace/Read.ts'
import { TRACE_LIMITS } from '../../docs/InputLimits.ts'
import { slowTest } from '../../Sweep.ts'
import { RUNS, traceOf } from '../check/RunCheck.ts'
import { specIo } from '../specIo.ts'
import { check, ETCD } from './SavedFiles.ts'

test('the reference states the limits that the code has', (t) => {
  t.deepEqual(
    TRACE_LIMITS,
    Object.entries({
      'Characters in a line': MAX_LINE_LENGTH,
      Servers: MAX_SERVERS,
      'Magnitude of a term or an index': MAX_INTEGER,
      'Messages in `sent`, or IDs in a list of a state or message': MAX_ITEMS,
      'Nesting depth of `note`': MAX_DEPTH,
      'Raft groups': MAX_GROUPS,
      'Last index of a snapshot in `initial`': MAX_SNAPSHOT_INDEX,
      'Events that `fuzz` replays': MAX_REPLAYED_EVENTS,
      'Steps that `conform` replays': MAX_STEPS,
      'Events in a file': MAX_EVENTS,
      'Entries in all messages of a file': MAX_ENTRIES,
      "Entries at a server's start": MAX_INITIAL_ENTRIES,
      'Lines before the first event': MAX_PREAMBLE_LINES,
    }),
  )
})

test('a list of messages or servers is rejected only beyond the limit', async (t) => {
  const sending = (length: number) =>
    traceOf([{ server: 's1', sent: Array.from({ length }, () => ({})) }])
  t.not((await check(sending(MAX_ITEMS), '--safety-only')).code, 2)
  t.deepEqual(await check(sending(MAX_ITEMS + 1)), {
    code: 2,
    output: 'run:2: sent has 10001 items, expected at most 10000; shorten the list\n',
  })
  const voters = Array.from({ length: MAX_ITEMS + 1 }, (_, k) => `s${k}`)
  const { output } = await check(traceOf([{ server: 's1', state: { configuration: { voters } } }]))
  t.regex(output, /^run:2: state\.configuration\.voters has 10001 items/)
})

/** Returns a trace in which s1 times out in every term. */
const timeouts = (length: number): string =>
  traceOf(
    Array.from({ length }, (_, k) => ({
      server: 's1',
      action: 'Timeout',
      state: { currentTerm: k + 1 },
    })),
  )

const FULL_HEAP: Partial<Io> = { heap: () => ({ used: 1e9, young: 0, limit: 1e9 }) }

const OUT_OF_MEMORY =
  /^long: out of memory; raise the limit with NODE_OPTIONS=--max-old-space-size=/

test('a run that fills the heap gets a message, and the other runs their verdicts', async (t) => {
  for (const flags of [[], ['--safety-only']]) {
    const { io, stdout, stderr } = specIo(
      { long: timeouts(100), short: traceOf(RUNS.lostVote) },
      FULL_HEAP,
    )
    t.is(await main(['check', 'long', 'short', '--separate-runs', ...flags], io), 2)
    t.regex(stderr(), OUT_OF_MEMORY)
    t.regex(stdout(), /VoteRetention/)
  }
  const { io, stderr } = specIo({ long: ETCD }, FULL_HEAP)
  t.is(await main(['check', 'long'], io), 2)
  t.regex(stderr(), OUT_OF_MEMORY)
})

test('a long line is rejected only if it may not fit in the heap', async (t) => {
  const long = traceOf(RUNS.conforming).replace(
    '{"server"',
    `{"note":"${'x'.repeat(1e6)}","server"`,
  )
  const withHeap = (used: number) =>
    specIo({ long }, { heap: () => ({ used, young: 0, limit: 1e8 }) })
  t.is(await main(['check', 'long'], withHeap(0.1e8).io), 0)
  const { io, stderr } = withHeap(0.7e8)
  t.is(await main(['check', 'long'], io), 2)
  t.regex(stderr(), OUT_OF_MEMORY)
})

test('garbage does not count toward the limit of the heap', async (t) => {
  let isCollected = false
  const { io } = specIo(
    { long: timeouts(100) },
    {
      heap: () => ({ used: isCollected ? 0.8e9 : 1e9, young: 0, limit: 1e9 }),
      collectGarbage: () => void (isCollected = true),
    },
  )
  t.is(await main(['check', 'long'], io), 0)
  t.true(isCollected)
})

test('a worker whose heap is full ends without a result, which leaves its run to the main thread', async (t) => {
  const { io } = specIo({ long: timeouts(100) }, FULL_HEAP)
  const header = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] } as const
  const runs = [{ name: 'long', header, files: [{ source: 'long' }] }] as const
  const task = { id: 1, runs, options: {}, owners: new Int32Array(1) }
  await t.throwsAsync(
    checkInWorker(io, task, () => t.fail()),
    { code: 'ENOMEM' },
  )
})

const READY = ETCD.replace(/[^]*\n(?=.)/, '').replace('Replicate', 'Ready')

/** Returns lines that each append an entry with a command of 100 kB. */
const largeEntries = (length: number) =>
  Array.from({ length }, (_, k) => ({
    server: 's1',
    action: 'ClientRequest',
    state: {
      logTail: { from: k + 1, entries: [{ term: 1, value: String(k).padEnd(100_000, 'x') }] },
    },
  }))

for (const [name, text, cause] of [
  [
    'a log that outgrows the heap',
    () => traceOf([...RUNS.conforming, ...largeEntries(1000)]),
    OUT_OF_MEMORY,
  ],
  [
    'a line that does not fit',
    () => traceOf([{ server: 's1', note: Array.from({ length: 5_000_000 }).fill({}) }]),
    OUT_OF_MEMORY,
  ],
  ['an etcd log that does not fit', () => ETCD + READY.repeat(300_000), OUT_OF_MEMORY],
  [
    'an etcd log with too many events',
    () => ETCD + READY.repeat(MAX_EVENTS),
    /^long: the file has more than 1000000 events/,
  ],
] as const)
  slowTest(`check reports ${name} in a process with a heap of 64 MB`, (t) => {
    const cwd = mkdtempSync(join(tmpdir(), 'heap-'))
    t.teardown(() => {
      rmSync(cwd, { recursive: true })
    })
    writeFileSync(join(cwd, 'long'), text())
    const args = [
      '--max-old-space-size=64',
      fileURLToPath(runnableUrl('src/cli/bin.ts')),
      'check',
      'long',
    ]
    const { status, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' })
    t.is(status, 2, stderr)
    t.regex(stderr, new RegExp(cause, 'm'))
  })
