/** Tests the output that precedes the report, and the output of a check that is stopped. */
import test from 'ava'
import type { Io } from '../../../src/cli/io/Io.ts'
import { main } from '../../../src/cli/program.ts'
import { memoryIo } from '../memoryIo.ts'
import { sweep } from '../../Sweep.ts'
import { filesOf, RUNS, traceOf } from './RunCheck.ts'

const inDirectory = (directory: string, files: Readonly<Record<string, string>>) =>
  Object.fromEntries(Object.entries(files).map(([file, text]) => [`${directory}/${file}`, text]))

test('a run whose files have no events is named', async (t) => {
  const { io, stderr } = memoryIo({
    ...inDirectory('suite/election', filesOf(RUNS.conforming)),
    ...inDirectory('suite/start-and-stop', filesOf([])),
  })
  t.is(await main(['check', 'suite'], io), 2)
  t.regex(stderr(), /^suite\/start-and-stop: the trace has no complete event/)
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
          stderr().includes('still checking') && ++pauses === 50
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
