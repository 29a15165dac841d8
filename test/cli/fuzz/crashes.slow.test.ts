/** Tests the enumeration of crash points on the core, and on the staged Raft, which has separate writes. */
import test from 'ava'
import type { OptionName } from '../../../src/raft/Constants.ts'
import type { AdapterEvent } from '../../fuzz/coreAdapter.ts'
import { basic, fuzzOn, type FuzzOutput, fuzzStaged, type Responder, savedRun } from './fuzzOn.ts'

const CRASHES = ['--only', 'crashes', '--fail-fast']

test('a correct Raft is interrupted in every kind of step', async (t) => {
  const { code, stdout } = await fuzzStaged('', [...CRASHES, '--verbose'])
  t.is(code, 0, stdout)
  t.regex(
    stdout,
    /interrupted +new-term, [^]*install-over-matching-log,\s+install-over-conflicting-log,\s+configuration\n/,
  )
})

for (const [bug, rule, source] of [
  ['InstallClearsLogOnDisk', 'AcknowledgedEntriesKept', /install-over-matching-log/],
  ['InstallDeletesLogFirst', 'AcknowledgedEntriesKept', /^crash point .*install-over/],
  ['RecoveryKeepsConflict', 'LogMatching', /^crash point .*install-over-conflicting-log/],
  ['RecoveryTrimsOnlyInMemory', 'AcknowledgedEntriesKept', /^crash point .*conflicting-log/],
  ['SnapshotTermNotSaved', 'TermMonotonicity', /install-over-.*new-term/],
] as const)
  test(`${bug} is found, and its shrunk run shows the restart`, async (t) => {
    const { stdout, files } = await fuzzStaged(`STAGE=3 BUG=${bug}`, [...CRASHES, '--json'])
    const [finding] = (JSON.parse(stdout) as FuzzOutput).findings
    t.is(finding?.name, rule)
    t.regex(finding?.source ?? '', source)
    t.regex(savedRun(files)['run.ndjson'], /"Restart"/)
  })

const OPTION_SETS: readonly (readonly OptionName[])[] = [
  [
    'ConflictHint',
    'Pipelining',
    'LeaderNoOp',
    'PreVote',
    'CheckQuorum',
    'JointConsensus',
    'Compaction',
  ],
  ['AsynchronousStorage', 'Compaction'],
]

for (const options of OPTION_SETS)
  test(`the core is interrupted in every kind of step with ${options.join(', ')}`, async (t) => {
    const { code, stdout } = await fuzzOn(basic({ options }), [...CRASHES, '--verbose'])
    t.is(code, 0, stdout)
    t.notRegex(stdout, /crashes in/)
  })

test('a pipelining leader on an ordered network is interrupted in every kind of step', async (t) => {
  const core = basic({ options: ['ConflictHint', 'Pipelining', 'Compaction'] })
  const ordered: Responder = (line) => core(line).replace('"ready":true', '$&,"network":"ordered"')
  const { code, stdout } = await fuzzOn(ordered, [...CRASHES, '--verbose'])
  t.is(code, 0, stdout)
  t.notRegex(stdout, /crashes in/)
})

/** Returns an adapter whose crash points count only sends, so that every write survives. */
const hidingWrites =
  (core: Responder): Responder =>
  (line) => {
    const { event } = JSON.parse(line) as { readonly event?: AdapterEvent }
    if (event?.crash === undefined) return core(line)
    const whole = core(JSON.stringify({ event: { ...event, crash: 100 } }))
    const response = JSON.parse(whole) as { readonly sent?: readonly unknown[] }
    return JSON.stringify({ ...response, sent: response.sent?.slice(0, event.crash) })
  }

test('an adapter that never reports a write is told that its order of writes is untested', async (t) => {
  const { code, stdout } = await fuzzOn(hidingWrites(basic({ options: ['Compaction'] })), CRASHES)
  t.is(code, 3)
  t.regex(stdout, /reported no write, so the order of writes is untested; call mayWrite/)
  t.notRegex(stdout, /^ +interrupted/m)
})

test('an adapter without crash points is restarted, but interrupted in no step', async (t) => {
  const { code, stdout } = await fuzzStaged('STAGE=2 CAN=none', CRASHES)
  t.is(code, 3)
  t.regex(stdout, /list "crash" in "can"[^]*crashes in +new-term, vote, append, truncation\n/)
})
