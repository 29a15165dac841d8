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

test('a violation in a test that passes is a finding that names the test', async (t) => {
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
