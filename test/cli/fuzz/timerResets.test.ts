import test from 'ava'
import { type AdapterEvent, coreAdapter } from '../../fuzz/coreAdapter.ts'
import { basic, firstIn, fuzzOn, receive, type Responder, savedRun, traceOf } from './fuzzOn.ts'

/** Returns the core, except that it reports `value` as the reset in every step with the given action. */
const reporting =
  (action: string, value: boolean | undefined, core = coreAdapter({ grain: 'step' })): Responder =>
  (line) => {
    const { event } = JSON.parse(line) as { event?: AdapterEvent }
    const response = JSON.parse(core(line)) as object
    const isChanged = event?.action === action && 'state' in response
    return JSON.stringify(isChanged ? { ...response, electionTimerReset: value } : response)
  }

const servers = ['s1', 's2', 's3']
const timeout = (server: string) => ({ server, action: 'Timeout' })
const roundTrip = (rpc: string, peer: string) => [
  receive(`${rpc}Request`, 's1', peer),
  receive(`${rpc}Response`, peer, 's1'),
]
const election = [timeout('s1'), ...roundTrip('RequestVote', 's2')]
const splitVote = traceOf({ servers }, timeout('s2'), ...election)
const replay = (respond: Responder, run = splitVote, ...flags: readonly string[]) =>
  fuzzOn(respond, ['run.ndjson', '--fail-fast', ...flags], run)

for (const [action, options, name] of [
  ['Timeout', [], 'election'],
  ['BecomePreCandidate', ['PreVote'], 'election'],
  ['HandlePreVoteResponse', ['PreVote'], 'election'],
  ['HandleRequestVoteRequest', [], 'granted-vote'],
  ['HandleAppendEntriesRequest', [], 'append-entries'],
] as const)
  test(`a missing reset in ${action} fails`, async (t) => {
    const run = traceOf({ servers, options }, { server: 's1', action: 'Restart' })
    const { code, stdout } = await replay(reporting(action, false), run)
    t.is(code, 1)
    t.regex(stdout, new RegExp(`^fuzz-no-reset-on-${name}.ndjson:\\d+: s\\d did not reset`))
  })

test('a missing reset on a snapshot chunk fails', async (t) => {
  const run = traceOf(
    { servers, options: ['Compaction', 'LeaderNoOp'] },
    ...election,
    ...roundTrip('AppendEntries', 's2'),
    { server: 's1', action: 'TakeSnapshot' },
    { server: 's1', action: 'InstallSnapshot' },
    receive('InstallSnapshotRequest', 's1', 's3'),
  )
  const { stdout } = await replay(reporting('HandleInstallSnapshotRequest', false), run)
  t.regex(stdout, /s3 did not reset its election timer on InstallSnapshot/)
})

test('bug 1: a reset on a denied vote is found, shrunk and replayed', async (t) => {
  const faulty = reporting('HandleRequestVoteRequest', true, basic())
  const { stdout, files } = await fuzzOn(faulty, firstIn(5))
  t.regex(stdout, /^fuzz-reset-on-denied-vote.ndjson:[45]: /)
  t.like(await replay(faulty, savedRun(files)), { code: 1 })
  t.like(await replay(basic(), savedRun(files)), { code: 0 })
})

test('the command or the adapter can accept a reset on a denied vote', async (t) => {
  const faulty = reporting('HandleRequestVoteRequest', true)
  const accepting: Responder = (line) =>
    faulty(line).replace('"ready":true', '$&,"accept":["reset-on-denied-vote"]')
  for (const { code, stdout } of [
    await replay(faulty, splitVote, '--accept', 'reset-on-denied-vote'),
    await replay(accepting),
  ]) {
    t.is(code, 0)
    t.regex(stdout, /note: reset-on-denied-vote in \d+ step/)
  }
})

test('a reset on a vote that is denied in a new term passes with a note', async (t) => {
  const run = traceOf(
    { servers, options: ['LeaderNoOp'] },
    ...election,
    ...roundTrip('AppendEntries', 's2'),
    timeout('s3'),
    timeout('s3'),
    receive('RequestVoteRequest', 's3', 's2', { term: 2 }),
  )
  const core = coreAdapter({ grain: 'step' })
  const resetsOnce: Responder = (line) =>
    line.includes('"dest":"s2","term":2')
      ? reporting('HandleRequestVoteRequest', true, core)(line)
      : core(line)
  const { code, stdout } = await replay(resetsOnce, run)
  t.is(code, 0)
  t.regex(stdout, /note: extra resets, .* in HandleRequestVoteRequest\n/)
})

test('unreported resets are listed as untested', async (t) => {
  const core = basic()
  const never = await replay(
    (line) => core(line).replace(/,"electionTimerReset":\w+/, ''),
    splitVote,
    '--verbose',
  )
  t.is(never.code, 0)
  t.regex(never.stdout, /Not reached:.*timer resets +untested: report/s)
  const sometimes = await replay(reporting('Timeout', undefined), splitVote, '--verbose')
  t.regex(sometimes.stdout, /timer resets +untested in \d+ steps/)
})

test('a repeated vote needs a reset too', async (t) => {
  const request = receive('RequestVoteRequest', 's1', 's2')
  const core = basic()
  let requests = 0
  const resetsOnce: Responder = (line) => {
    if (!line.includes('"event"')) requests = 0
    return /"HandleRequestVoteRequest".*"dest":"s2","term":1,/.test(line) && ++requests > 1
      ? reporting('HandleRequestVoteRequest', false, core)(line)
      : core(line)
  }
  const { code, stdout } = await replay(
    resetsOnce,
    traceOf({ servers }, timeout('s1'), request, request),
  )
  t.is(code, 1, stdout)
  t.regex(stdout, /no-reset-on-granted-vote[^]*including a repeated one/)
})

test('a reset on a denied pre-vote fails, as it does in the vectors', async (t) => {
  const run = traceOf(
    { servers, options: ['PreVote'] },
    { server: 's1', action: 'BecomePreCandidate' },
    ...roundTrip('PreVote', 's2'),
    { server: 's3', action: 'BecomePreCandidate' },
    receive('PreVoteRequest', 's3', 's1'),
  )
  const { stdout } = await replay(reporting('HandlePreVoteRequest', true), run)
  t.regex(stdout, /^fuzz-reset-on-denied-vote.ndjson:\d+: s1 reset/)
})
