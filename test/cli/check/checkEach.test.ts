/** Tests the output that precedes the report, and the output of a check that is stopped. */
import test from 'ava'
import type { Io } from '../../../src/cli/io/Io.ts'
import { main } from '../../../src/cli/program.ts'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { memoryIo } from '../memoryIo.ts'
import { sweep } from '../../Sweep.ts'
import { filesOf, RUNS, traceOf } from './RunCheck.ts'

const inDirectory = (directory: string, files: Readonly<Record<string, string>>) =>
  Object.fromEntries(Object.entries(files).map(([file, text]) => [`${directory}/${file}`, text]))

const IDLE = inDirectory('suite/idle', filesOf([]))
const WITH_IDLE = { ...inDirectory('suite/election', filesOf(RUNS.conforming)), ...IDLE }

test('an empty run is named and counted, and does not fail a suite', async (t) => {
  const { io, stdout, stderr } = memoryIo(WITH_IDLE)
  t.is(await main(['check', 'suite'], io), 0)
  t.regex(stdout(), /^suite\/idle: empty: no server logged a step.*\n2 runs: 1 passed, 1 empty\n/)
  t.is(stderr(), '')
  t.deepEqual((await checkTrace(WITH_IDLE)).explanation.trim(), stdout().trim())
})

test('no report counts an empty run as a pass', async (t) => {
  const { io, stdout } = memoryIo(WITH_IDLE)
  t.is(await main(['check', 'suite', '--json', '--junit=out.xml'], io), 0)
  t.like(JSON.parse(stdout()), [{ verdict: 'passed' }, { file: 'suite/idle', verdict: 'empty' }])
  t.regex(JSON.stringify(await io.readText('out.xml')), /skipped=\\"1.*<skipped /)
})

test('progress names an empty run', async (t) => {
  const { io, stdout } = memoryIo(WITH_IDLE)
  t.not(await main(['progress', 'suite'], io), 2)
  t.regex(stdout(), /\nsuite\/idle: empty: /)
})

const BROKEN_LOGGING = {
  'every run is empty': { ...IDLE, ...inDirectory('suite/other', filesOf([])) },
  'the only event of a run is cut off': {
    ...WITH_IDLE,
    'suite/idle/s1.ndjson': `${traceOf([])}{"server":"s1","act`,
  },
  'the only event of a run is invalid': {
    ...WITH_IDLE,
    'suite/idle/s1.ndjson': `${traceOf([])}{"server":"s9"}\n`,
  },
}

for (const [title, files] of Object.entries(BROKEN_LOGGING))
  test(`a suite is invalid if ${title}`, async (t) => {
    const { io, stderr } = memoryIo(files)
    t.is(await main(['check', 'suite'], io), 2)
    t.regex(stderr(), /^suite\/idle/)
    t.like(await checkTrace(files), { verdict: 'unusable' })
  })

test('an empty run does not hide the failure of another', async (t) => {
  const { io } = memoryIo({ ...IDLE, ...inDirectory('suite/bug', filesOf(RUNS.twoLeaders)) })
  t.is(await main(['check', 'suite'], io), 1)
})

test('a slow suite prints each new worst failure before the report, and a fast one does not', async (t) => {
  const files = {
    a: traceOf(RUNS.suspicious),
    b: traceOf(RUNS.suspicious),
    c: traceOf(RUNS.twoLeaders),
  }
  for (const [step, expected] of [
    [0, /^$/],
    [700, /^a:5: .* \(still checking\)\nc:5: safety: violates .*\n$/],
  ] as const) {
    const { io, stderr } = memoryIo(files)
    let time = 0
    t.is(await main(['check', 'a', 'b', 'c'], { ...io, now: () => (time += step) }), 1)
    t.regex(stderr(), expected)
  }
})

const LONG = [
  ...RUNS.lostVote,
  ...Array.from({ length: 2100 }, () => ({ server: 's3', action: 'Restart' })),
]

for (const [name, files, flags] of sweep(
  [
    ['one file', { 'run.ndjson': traceOf(LONG) }, []],
    ['--html', { 'run.ndjson': traceOf(LONG) }, ['--html=out']],
    ['per-server files', filesOf(LONG), []],
  ] as const,
  1,
))
  test(`a suite that is stopped in a long run with ${name} has printed its failures`, async (t) => {
    const { io, stdout, stderr } = memoryIo({
      ...inDirectory('suite/a', filesOf(RUNS.twoLeaders)),
      ...inDirectory('suite/b', files),
    })
    await new Promise((resolve) => {
      let pauses = 0
      const trapSignals: Io['trapSignals'] = (report) => ({
        pause: () =>
          stderr().includes('VoteRetention (still checking)') && ++pauses === 50
            ? new Promise(() => void report('SIGTERM').then(resolve))
            : undefined,
        release: () => Promise.resolve(),
      })
      void main(['check', 'suite', '--json', ...flags], { ...io, trapSignals }).then(resolve)
    })
    t.regex(stderr(), /^suite\/a.* violates ElectionSafety.*\nsuite\/b.* violates VoteRetention/)
    t.regex(stderr(), /\nstopped by SIGTERM after checking 1 of 2 runs\n$/)
    t.like(JSON.parse(stdout()), [
      { verdict: 'failed' },
      { verdict: 'inconclusive', signal: 'SIGTERM' },
    ])
  })

/** Returns the standard error of a check in which each look at the clock takes `stepMs`. */
const progressOf = async (stepMs: number, ...paths: readonly string[]): Promise<string> => {
  let now = 0
  const trace = traceOf(Array.from({ length: 100 }, () => ({ server: 's3', action: 'Restart' })))
  const { io, stderr } = memoryIo({ a: trace, b: trace }, { now: () => (now += stepMs) })
  await main(['check', '--safety-only', ...paths], io)
  return stderr()
}

test('without a terminal, only a long check prints an occasional line of progress', async (t) => {
  t.is(await progressOf(200, 'a'), '')
  t.regex(await progressOf(1000, 'a'), /^(\d+ events read\n){3}$/)
  t.regex(
    await progressOf(200, 'a', 'b', '--separate-runs'),
    /^1 of 2 runs checked, \d+ events read in the current run\n$/,
  )
})
