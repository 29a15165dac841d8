/** Tests that `fuzz` checks a gallery run for more than the symptom of its test. */
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { faultyCores } from '../../../scripts/mutants/faultyCores.ts'
import { createClient } from '../../../src/fuzz/Client.ts'
import { gallery } from '../../../src/fuzz/gallery/Gallery.ts'
import { runGallery } from '../../../src/fuzz/gallery/GalleryRun.ts'
import type { Rules } from '../../../src/raft/Actions.ts'
import { HandleInstallSnapshotResponse } from '../../../src/raft/Compaction.ts'
import { inMemoryAdapter } from '../../fuzz/coreAdapter.ts'
import { slowTest } from '../../Sweep.ts'
import { basic, fuzzOn, type Responder, savedRun, traceOf } from './fuzzOn.ts'

/** Runs a single gallery test, by replaying a trace that names it. */
const runTest = (name: string, respond: Responder, ...flags: readonly string[]) =>
  fuzzOn(
    respond,
    ['run.ndjson', ...flags],
    traceOf({ servers: ['s1'], note: { gallery: name } }, { server: 's1', action: 'Timeout' }),
  )

const coreWith = (bug: string): Responder =>
  basic(faultyCores.find(({ name }) => name === bug)?.core)

const withReady =
  (core: Responder, field: string): Responder =>
  (line) =>
    core(line).replace('"ready":true', `$&,${field}`)

slowTest('a violation in a test that passes is a finding that names the test', async (t) => {
  const creditsCurrentSnapshot: Rules = {
    HandleInstallSnapshotResponse: (constants, s, { m }) =>
      HandleInstallSnapshotResponse(constants, s, {
        m:
          m.type === 'InstallSnapshotResponse'
            ? { ...m, lastIncludedIndex: s.snapshot.lastIncludedIndex }
            : m,
      }),
  }
  const faulty = basic({ options: ['Compaction'], rules: creditsCurrentSnapshot })
  const name = 'OlderSnapshotAcknowledgmentIgnored'
  const { code, stdout, files } = await runTest(name, faulty, '--fail-fast')
  t.is(code, 1)
  t.regex(stdout, /violates AcknowledgedEntriesHeld/)
  t.regex(stdout, new RegExp(`Found in gallery test ${name} .*, and shrunk`))
  t.notRegex(stdout, /observed that/)
  t.like(await fuzzOn(faulty, ['run.ndjson', '--fail-fast'], savedRun(files)), { code: 1 })
  t.like(await runTest(name, basic({ options: ['Compaction'] })), { code: 0 })
})

test('a run is not checked beyond a delivery that an ordered network cannot make', async (t) => {
  const name = 'TruncatesWithoutConflict'
  const { code, stdout } = await runTest(name, withReady(coreWith(name), '"network":"ordered"'))
  t.is(code, 3, stdout)
})

test('a run is not checked beyond two concurrent inputs', async (t) => {
  t.like(await runTest('VoteChecksStaleLastEntry', basic()), { code: 0 })
})

test('the run of an accepted symptom is not a finding', async (t) => {
  const name = 'TruncatesWithoutConflict'
  t.like(await runTest(name, coreWith(name), '--accept', name), { code: 0 })
})

test('an accepted test does not mask a test with the same symptom', async (t) => {
  const [general, specific] = ['TwoVotesInOneTerm', 'VoteForgottenAtRestart']
  const verdictWith = async (...accepted: readonly string[]) => {
    const tests = gallery.filter(({ name }) => name === general || name === specific)
    const limits = { initTimeout: 600, responseTimeout: 600 }
    const client = createClient(() => inMemoryAdapter(coreWith(general)), limits)
    const results = await runGallery(client, tests, false, undefined, accepted)
    return E.isRight(results) && results.right.bugs.at(-1)?.verdict
  }
  t.is(await verdictWith(), 'not tested')
  t.is(await verdictWith(general), 'affected')
  t.is(await verdictWith(general, specific), 'not tested')
})

test('a protocol error is reported whether the test passes or fails', async (t) => {
  const name = 'TruncatesWithoutConflict'
  for (const core of [basic(), coreWith(name)]) {
    const { code, stderr } = await runTest(name, withReady(core, '"accept":["no-such-name"]'))
    t.is(code, 2)
    t.regex(stderr, /no-such-name/)
  }
})

const STALLS = [
  {
    name: 'LostSnapshotNeverResent',
    link: 's1 sent to s3',
    row: '+-------x   InstallSnapshot (term 1, last 3@1) is lost',
    cause: 'The leader never resent the snapshot.',
  },
  {
    name: 'RepeatedSnapshotNeverAcknowledged',
    link: 's3 sent to s1',
    row: 'x-------+   InstallSnapshot response (term 1, last 6) is lost',
    cause: 'The leader sent 50 more snapshot requests. A follower must respond',
  },
]

for (const { name, link, row, cause } of STALLS)
  test(`the report of ${name} shows where the message was lost`, async (t) => {
    const { core } = faultyCores.find(({ bug }) => bug === name) ?? {}
    const faulty = basic({ ...core, options: ['Compaction'] })
    const { code, stdout, files } = await runTest(name, faulty)
    t.is(code, 1)
    t.true(stdout.includes(cause), stdout)
    const [, line = ''] = new RegExp(`message that ${link} on line (\\d+)`).exec(stdout) ?? []
    const rows = stdout.split('\n').map((each) => each.trim())
    t.is(rows[rows.findIndex((each) => each.startsWith(`${line}  `)) + 1], row, stdout)
    const saved = savedRun(files)
    t.regex(saved['run.ndjson'].split('\n')[Number(line) - 1] ?? '', /"note":\{"lost":\d\}/)
    t.like(await fuzzOn(faulty, ['run.ndjson'], saved), { code: 1 })
    t.like(await fuzzOn(basic({ options: ['Compaction'] }), ['run.ndjson'], saved), { code: 0 })
  })

test('the report of a shrunk run says that the symptom appeared before shrinking', async (t) => {
  const name = 'TruncatesWithoutConflict'
  const { stdout } = await runTest(name, coreWith(name), '--fail-fast')
  t.true(stdout.includes(`\nBefore this run was shrunk, the gallery test ${name} observed`), stdout)
})

test('the report of a learner that campaigns says how an adapter can cause it', async (t) => {
  const name = 'LearnerCampaigns'
  const { core } = faultyCores.find(({ bug }) => bug === name) ?? {}
  const faulty = basic({ ...core, options: ['SingleServerChanges'] })
  const { code, stdout, files } = await runTest(name, faulty)
  t.is(code, 1)
  t.regex(stdout, /If the adapter starts elections directly, .* advance the server's clock/)
  t.like(await fuzzOn(faulty, ['run.ndjson'], savedRun(files)), { code: 1 })
  const correct = basic({ options: ['SingleServerChanges'] })
  t.like(await fuzzOn(correct, ['run.ndjson'], savedRun(files)), { code: 0 })
})

test('the summary does not list a warning among the other symptoms', async (t) => {
  const { core } = faultyCores.find(({ bug }) => bug === 'TwoVotesInOneTerm') ?? {}
  const faulty = basic({
    rules: {
      ...core?.rules,
      ...faultyCores.find(({ bug }) => bug === 'LearnerCampaigns')?.core.rules,
    },
    options: ['SingleServerChanges', 'ProgressReset'],
  })
  const { stdout } = await fuzzOn(faulty, ['--only', 'gallery', '--fail-fast', '--verbose'])
  t.regex(stdout, /warning: .*\(ResponseFromBeforeRemovalCounts\)/)
  t.regex(stdout, /^Other gallery tests that observed their symptom: LearnerCampaigns$/m)
})
