/** Tests `fuzz --jobs`, with jobs that run in memory. */
import test from 'ava'
import type { Io } from '../../../src/cli/io/Io.ts'
import { main } from '../../../src/cli/program.ts'
import { inMemoryAdapter } from '../../fuzz/coreAdapter.ts'
import { specIo } from '../specIo.ts'
import { basic, fuzzOn, type FuzzOutput, type Responder, searchOnly } from './fuzzOn.ts'

const fuzzWithJobs = async (adapter: () => Responder, flags: readonly string[]) => {
  const savedByJobs: string[] = []
  const runCopy: Io['runCopy'] = async (args) => {
    const { io, stdout, files } = specIo({}, { spawnAdapter: () => inMemoryAdapter(adapter()) })
    await main(args, io)
    savedByJobs.push(...files.keys())
    return stdout()
  }
  return { ...(await fuzzOn(adapter(), ['--jobs', '2', ...flags], {}, { runCopy })), savedByJobs }
}

const panicsOnTimeout = (): Responder => {
  const core = basic()
  return (line) => {
    if (line.includes('"Timeout"')) throw new Error('panic')
    return core(line)
  }
}

test('--jobs adds up the runs of consecutive seeds', async (t) => {
  const eventsOf = ({ stdout }: { readonly stdout: string }): number =>
    (JSON.parse(stdout) as FuzzOutput).search?.events ?? 0
  const flags = [...searchOnly(1), '--json']
  const alone = await Promise.all(['7', '8'].map((n) => fuzzOn(basic(), [...flags, '--seed', n])))
  t.is(
    eventsOf(await fuzzWithJobs(basic, [...flags, '--seed', '7'])),
    alone.map(eventsOf).reduce((a, b) => a + b),
  )
})

test('each job saves its own runs, and the report has each finding once', async (t) => {
  const { stdout, files, savedByJobs } = await fuzzWithJobs(panicsOnTimeout, searchOnly(1))
  t.regex(stdout, /: 1 finding after 2 random runs\n/)
  t.deepEqual([...files.keys()], ['fuzz-crash.ndjson'])
  t.deepEqual(savedByJobs.toSorted(), [
    'fuzz-seed-1/fuzz-crash.ndjson',
    'fuzz-seed-2/fuzz-crash.ndjson',
  ])
})

test('with --fail-fast, the report has only the job that finished first', async (t) => {
  const { stdout } = await fuzzWithJobs(panicsOnTimeout, ['--only', 'search', '--fail-fast'])
  t.regex(stdout, /: 1 finding after 1 random run\n/)
})

test('a job that fails or ends without a result is reported with exit code 2', async (t) => {
  const broken = await fuzzWithJobs(() => () => 'ok', [])
  t.is(broken.code, 2)
  t.regex(broken.stderr, /^the adapter failed: invalid JSON/)
  const killed = await fuzzOn(basic(), ['--jobs', '2'], {}, { runCopy: () => Promise.resolve('') })
  t.like(killed, { code: 2, stderr: 'job 1 ended without a result; run it again without --jobs\n' })
})
