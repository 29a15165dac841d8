/** Tests that `fuzz` checks a gallery run for more than the symptom of its test. */
import test from 'ava'
import { faultyCores } from '../../../scripts/mutants/faultyCores.ts'
import type { Rules } from '../../../src/raft/Actions.ts'
import { HandleInstallSnapshotResponse } from '../../../src/raft/Compaction.ts'
import { basic, fuzzOn, type Responder, savedRun, traceOf } from './fuzzOn.ts'

/** Runs a single gallery test, by replaying a trace that names it. */
const runTest = (gallery: string, respond: Responder, ...flags: readonly string[]) =>
  fuzzOn(
    respond,
    ['run.ndjson', ...flags],
    traceOf({ servers: ['s1'], note: { gallery } }, { server: 's1', action: 'Timeout' }),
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

test('a protocol error is reported whether the test passes or fails', async (t) => {
  const name = 'TruncatesWithoutConflict'
  for (const core of [basic(), coreWith(name)]) {
    const { code, stderr } = await runTest(name, withReady(core, '"accept":["no-such-name"]'))
    t.is(code, 2)
    t.regex(stderr, /no-such-name/)
  }
})
