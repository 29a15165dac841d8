/** Tests `fuzz --jobs`, with jobs that run in memory. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { faultyCores } from '../../../scripts/mutants/faultyCores.ts'
import { gallery } from '../../../src/fuzz/gallery/Gallery.ts'
import { slowTest } from '../../Sweep.ts'
import { basic, fuzzOn, type FuzzOutput, type Responder, searchOnly, staged } from './fuzzOn.ts'
import { fuzzInJobs, HANG, type JobAdapter } from './fuzzInJobs.ts'

const panicsOn = (request: RegExp, message = 'panic'): Responder => {
  const core = basic()
  return (line) => {
    if (request.test(line)) throw new Error(message)
    return core(line)
  }
}

const panicsOnTimeout = (): Responder => panicsOn(/"Timeout"/)

const withBugs = (...names: readonly string[]): Responder => {
  const cores = faultyCores.filter(({ name }) => names.includes(name))
  return basic({
    rules: Object.fromEntries(cores.flatMap(({ core }) => Object.entries(core.rules ?? {}))),
  })
}

const severalBugs = (): Responder =>
  withBugs('TwoVotesInOneTerm', 'TermForgottenAtRestart', 'MatchIndexInitializedToLastIndex')

const GOLDEN = 'traces/golden'

const goldenTraces = (name: RegExp): Readonly<Record<string, string>> =>
  Object.fromEntries(
    readdirSync(GOLDEN, { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ndjson') && name.test(file))
      .map((file) => [join(GOLDEN, file), readFileSync(join(GOLDEN, file), 'utf8')]),
  )

/** Asserts that three jobs, which soon get processes of their own, print and save the same as one job. Returns that output. */
const compareWithOneJob = async (
  t: ExecutionContext,
  adapter: () => Responder,
  flags: readonly string[],
  traces: Readonly<Record<string, string>> = {},
): Promise<FuzzOutput> => {
  const all = ['--json', ...flags, ...Object.keys(traces)]
  const one = await fuzzInJobs(1, adapter, all, traces)
  const { code, stdout, stderr, files, requests } = await fuzzInJobs(3, adapter, all, traces, true)
  t.is(
    stdout.replace(/("foundAfterMs": )\d+/g, (_, key: string) => `${key}0`),
    one.stdout,
  )
  t.deepEqual([code, stderr.replace(/^60 s: .*\n/m, ''), files], [one.code, one.stderr, one.files])
  t.is(requests.filter((n) => n > 1).length, 3, `requests by process: ${requests.join(', ')}`)
  return JSON.parse(stdout) as FuzzOutput
}

const PHASES = ['--only', 'gallery,crashes']

test('a job can find each gallery test by its name', (t) => {
  t.is(new Set(gallery.map(({ name }) => name)).size, gallery.length)
})

slowTest(
  'the gallery and the crashes of a correct Raft are the same as with one job',
  async (t) => {
    const withReads = () => basic({ options: ['ReadIndex'], reportsReads: true })
    t.like(await compareWithOneJob(t, withReads, PHASES), { findings: [] })
  },
)

slowTest('the findings of a Raft with several bugs are the same as with one job', async (t) => {
  t.true((await compareWithOneJob(t, severalBugs, PHASES)).findings.length >= 3)
})

slowTest(
  'short work without a search stays in one process, with one adapter per job',
  async (t) => {
    const traces = goldenTraces(/^elections/)
    const { stdout } = await fuzzOn(basic(), Object.keys(traces), traces)
    const shared = await fuzzInJobs(3, () => basic(), Object.keys(traces), traces)
    t.like(shared, { stdout, adapters: 3, requests: { length: 1 } })
  },
)

slowTest('a bug that every job meets is shrunk and reported once', async (t) => {
  const adapter = () => panicsOn(/"Restart"/)
  const { findings } = await compareWithOneJob(t, adapter, ['--only', 'crashes'])
  t.like(findings, [{ name: 'crash', events: 1 }])
  t.is(findings.length, 1)
})

test('with --stage, which implies --fail-fast, the finding is the same as with one job', async (t) => {
  const adapter = () => staged(severalBugs())
  t.is((await compareWithOneJob(t, adapter, ['--stage', 'elections'])).findings.length, 1)
})

slowTest(
  'a replay is the same as with one job, and continues past the earlier findings',
  async (t) => {
    const traces = goldenTraces(/^elections/)
    t.like(await compareWithOneJob(t, basic, [], traces), { verdict: 'passed' })
    t.true((await compareWithOneJob(t, severalBugs, [], traces)).findings.length > 1)
    const lateBug = () => withBugs('TermForgottenAtRestart', 'VoteOfAnEarlierTermCounts')
    const later = goldenTraces(/^elections.(?!even-cluster)/)
    t.is((await compareWithOneJob(t, lateBug, ['--fail-fast'], later)).findings.length, 1)
  },
)

test('the jobs give up after as many hangs as one job', async (t) => {
  const { findings } = await compareWithOneJob(t, () => panicsOn(/"Timeout"/, HANG), PHASES)
  t.like(findings, [{ name: 'hang' }])
})

test('--jobs adds up the runs of consecutive seeds', async (t) => {
  const eventsOf = ({ stdout }: { readonly stdout: string }): number =>
    (JSON.parse(stdout) as FuzzOutput).search?.events ?? 0
  const flags = [...searchOnly(1), '--json']
  const alone = await Promise.all(['7', '8'].map((n) => fuzzOn(basic(), [...flags, '--seed', n])))
  t.is(
    eventsOf(await fuzzInJobs(2, () => basic(), [...flags, '--seed', '7'])),
    alone.map(eventsOf).reduce((a, b) => a + b),
  )
})

test('each search saves its own runs, and the report has each finding once', async (t) => {
  const { stdout, files } = await fuzzInJobs(2, panicsOnTimeout, searchOnly(1))
  t.regex(stdout, /: 1 finding after 2 random runs\n/)
  t.deepEqual([...files.keys()].toSorted(), [
    'fuzz-crash.ndjson',
    'fuzz-seed-1/fuzz-crash.ndjson',
    'fuzz-seed-2/fuzz-crash.ndjson',
  ])
})

test('no search repeats a finding of the gallery', async (t) => {
  const { files } = await fuzzInJobs(2, panicsOnTimeout, ['--runs', '1'])
  t.deepEqual([...files.keys()], ['fuzz-crash.ndjson'])
})

test('with --fail-fast, the first finding of any job ends a timed search', async (t) => {
  const adapter: JobAdapter = (job) => (job === 2 ? panicsOnTimeout() : basic())
  const { stdout } = await fuzzInJobs(3, adapter, ['--only', 'search', '--fail-fast'])
  t.regex(stdout, /Found in run 1 of seed 2 [^]*: 1 finding after 1 random run\n/)
})

test('with --fail-fast and --runs, the lowest seed wins even if it takes longer', async (t) => {
  const adapter: JobAdapter = (job) => panicsOn(job === 2 ? /"Timeout"/ : /"ClientRequest"/)
  const flags = [...searchOnly(5), '--fail-fast']
  const one = await fuzzOn(panicsOn(/"ClientRequest"/), flags)
  t.like(await fuzzInJobs(2, adapter, flags), { code: 1, stdout: one.stdout })
})

test('an adapter that breaks the protocol is reported as with one job', async (t) => {
  const adapter = (): Responder => {
    const core = basic()
    return (line) => (line.includes('"Restart"') ? 'ok' : core(line))
  }
  t.like(await compareWithOneJob(t, adapter, PHASES), { verdict: 'unusable' })
  const broken = await fuzzInJobs(2, () => () => 'ok', [])
  t.regex(broken.stderr, /^the adapter failed: invalid JSON/)
})

test('a copy of the adapter that cannot start is no finding', async (t) => {
  const { code, stderr } = await fuzzInJobs(2, (job) => (job === 2 ? panicsOn(/./) : basic()), [])
  t.is(code, 2)
  t.regex(stderr, /panic in job 2, but not in job 1; make sure that copies of the adapter share no/)
})

test('a dead job ends the command with exit code 2, and the findings are kept', async (t) => {
  const diesOnTimeout: JobAdapter = (job, kill) => {
    const core = panicsOnTimeout()
    return (line) => {
      if (job === 2 && line.includes('"Timeout"')) kill()
      return core(line)
    }
  }
  const lost = 'job 2 ended without a result; run it again without --jobs\n'
  // The first job may or may not save its finding before the second one gets a task.
  const { code, stderr } = await fuzzInJobs(2, diesOnTimeout, [])
  t.deepEqual([code, stderr.slice(0, lost.length)], [2, lost])
  t.like(await fuzzInJobs(2, diesOnTimeout, ['--only', 'search']), {
    code: 2,
    stderr: `${lost}  earlier findings were saved as fuzz-seed-1/fuzz-crash.ndjson\n`,
  })
})

test('--job is rejected outside a job', async (t) => {
  t.like(await fuzzOn(basic(), ['--job']), {
    code: 2,
    stderr: '--job is internal; you may have meant --jobs\n',
  })
})
