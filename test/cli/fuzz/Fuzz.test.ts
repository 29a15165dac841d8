/** Tests the findings of `fuzz`, with the core and faulty versions of it as the implementation. */
import test from 'ava'
import { left } from 'fp-ts/lib/Either.js'
import { none } from 'fp-ts/lib/Option.js'
import { main } from '../../../src/cli/program.ts'
import { HandleRequestVoteRequest } from '../../../src/raft/LeaderElection.ts'
import { Timeout } from '../../../src/raft/LeaderElection.ts'
import { HandleAppendEntriesResponse } from '../../../src/raft/LogReplication.ts'
import { taken } from '../../../src/raft/Rule.ts'
import type { StepResponse } from '../../../src/trace/Adapter.ts'
import { coreAdapter, type CoreAdapterOptions, inMemoryAdapter } from '../../fuzz/coreAdapter.ts'
import { faultyCores } from '../../../scripts/mutants/faultyCores.ts'
import { slowTest, sweep } from '../../Sweep.ts'
import {
  basic,
  firstIn,
  fuzzOn,
  type FuzzOutput,
  type Responder,
  receive,
  savedRun,
  traceOf,
  withoutCommands,
  searchOnly,
} from './fuzzOn.ts'

const forgetsVote = (): Responder =>
  basic({
    rules: {
      HandleRequestVoteRequest: (constants, server, argument) =>
        HandleRequestVoteRequest(constants, { ...server, votedFor: null }, argument),
    },
  })

/** Returns the core with further fields in each response to a step. */
const withFields = (fieldsOf: (response: StepResponse, request: string) => object): Responder => {
  const core = basic()
  return (line) => {
    const response = JSON.parse(core(line)) as StepResponse
    return JSON.stringify(
      'state' in response ? { ...response, ...fieldsOf(response, line) } : response,
    )
  }
}

test('a failing run is shrunk, saved and drawn, and replays until the bug is fixed', async (t) => {
  const { code, stdout, io, files } = await fuzzOn(forgetsVote(), firstIn(20))
  t.is(code, 1)
  const [[file = ''] = []] = files
  const saved = savedRun(files)
  const lines = saved['run.ndjson'].trimEnd().split('\n').length
  t.true(lines <= 6, stdout)
  t.true(stdout.startsWith(`${file}:${lines}: safety: violates `), stdout)
  t.regex(stdout, /\n +\d {2}[|+<>\- ]+RequestVote \(term \d, last 0@0\)/)
  t.true(stdout.includes(`\nReplay it: npx raft-conformance fuzz --adapter core ${file}\n`))
  t.is(await main(['check', file], io), 1)
  t.like(await fuzzOn(forgetsVote(), ['run.ndjson'], saved), { code: 1 })
  t.like(await fuzzOn(basic(), ['run.ndjson'], saved), { code: 0 })
})

slowTest('a seed determines the runs, and a larger budget only adds runs', async (t) => {
  const requestsOf = async (...flags: readonly string[]): Promise<string> => {
    const [core, requests] = [basic(), [] as string[]]
    await fuzzOn((line) => core(requests[requests.push(line) - 1] ?? ''), flags)
    return requests.join('\n')
  }
  const one = await requestsOf(...searchOnly(1))
  let nowMs = 0
  const timed = await fuzzOn(
    basic(),
    ['--only', 'search', '--seconds', '1', '--json'],
    {},
    { now: () => (nowMs += 20_000) },
  )
  t.like(JSON.parse(timed.stdout), { search: { runs: 1 } })
  t.regex(timed.stderr, /^\d+ s: searching seed 1: 0 runs/)
  t.true((await requestsOf(...searchOnly(2))).startsWith(`${one}\n`))
  t.not(await requestsOf(...searchOnly(1), '--seed', '2'), one)
})

slowTest(
  'a verbose pass says what was reached, what was not, and what the adapter could add',
  async (t) => {
    const { code, stdout } = await fuzzOn(basic(), ['--runs', '2', '--verbose'])
    t.is(code, 0, stdout)
    t.regex(stdout, /^the core 1: no bug found\nReached:\n {2}gallery +\d+ of \d+ tests ran\n/)
    t.regex(stdout, /\n {2}search +2 runs/)
    t.regex(stdout, /\n {2}recovery +2 of 2 runs ended with a commit on every member\n/)
    t.regex(
      stdout,
      /\nNot reached:\n[^]*\n {2}situations [^]*stale-snapshot[^]*Compaction[^]*report "digest"/,
    )
  },
)

test('a replay lists the situations that it did not reach only with --verbose', async (t) => {
  const files = traceOf({ servers: ['s1'] }, { server: 's1', action: 'Timeout' })
  const { stdout } = await fuzzOn(basic(), ['run.ndjson'], files)
  t.notRegex(stdout, /Not reached|situations/)
  const verbose = await fuzzOn(basic(), ['run.ndjson', '--verbose'], files)
  t.regex(verbose.stdout, /\n {2}situations +shorter-log/)
})

test('the gallery names a known bug', async (t) => {
  const known = faultyCores.find(({ name }) => name === 'TruncatesWithoutConflict')?.core
  const { code, stdout } = await fuzzOn(basic(known), ['--verbose', '--fail-fast'])
  t.is(code, 1)
  t.regex(
    stdout,
    /\nFound in gallery test TruncatesWithoutConflict after .*, and shrunk from \d+ to \d+ events/,
  )
  t.regex(
    stdout,
    /\nInstallDropsMatchingSuffix +27 +7 +not tested: the adapter must support Compaction\n/,
  )
})

test('a symptom that no single step shows is replayed by its gallery test, and can be accepted', async (t) => {
  const name = 'RestartKeepsLastAppliedWithoutState'
  const losesState = (): Responder =>
    withFields(({ state }, request) => ({
      state: withoutCommands(state),
      executed: request.includes('"server":"s2"') || state.lastApplied === 0 ? null : 'x',
    }))
  const { code, stdout, files } = await fuzzOn(losesState(), ['--only', 'gallery'])
  t.is(code, 1)
  t.true(stdout.startsWith(`fuzz-${name}.ndjson: known bug ${name}:`), stdout)
  const saved = savedRun(files)
  t.like(await fuzzOn(losesState(), ['run.ndjson'], saved), { code: 1 })
  t.like(await fuzzOn(losesState(), ['run.ndjson', '--accept', name], saved), { code: 0 })
})

const ignoresRejections: CoreAdapterOptions['rules'] = {
  HandleAppendEntriesResponse: (constants, server, { m }) =>
    m.type === 'AppendEntriesResponse' && !m.success
      ? taken(server, [])
      : HandleAppendEntriesResponse(constants, server, { m }),
}

const ignoring = (part: string): Responder => {
  const core = basic()
  return (line) => (line.includes(part) ? '{"lost":"it is ignored"}' : core(line))
}

const panicsOn = (part: string): Responder => {
  const core = basic()
  return (line) => {
    if (line.includes(part)) throw new Error('an assertion failed')
    return core(line)
  }
}

const findings: readonly (readonly [title: string, adapter: () => Responder, report: RegExp])[] = [
  [
    'rejecting an enabled input',
    () => basic({ rules: { ClientRequest: () => none } }),
    /: s\d rejected ClientRequest, which the specification enables\n {2}Reason given: no rule/,
  ],
  ['ignoring a timeout', () => ignoring('"Timeout"'), /: s\d rejected Timeout, which/],
  [
    'omitting an automatic action',
    () => basic({ rules: { AdvanceCommitIndex: () => none } }),
    /: s\d did not take AdvanceCommitIndex, which the adapter declares as automatic/,
  ],
  [
    'ignoring every message',
    () => ignoring('"message":'),
    /: the cluster is stuck: no server became leader in \d+ election timeouts\n/,
  ],
  [
    'ignoring every acknowledgment',
    () => ignoring('"success":true'),
    /: the cluster is stuck: leader s\d does not commit its entry at index \d+\n/,
  ],
  [
    'never repairing a follower',
    () => ignoring('"success":false'),
    /: the cluster is stuck: leader s\d (committed index \d+, but s\d.* did not commit it|does not commit)/,
  ],
  [
    'keeping nextIndex after a rejection',
    () => basic({ rules: ignoresRejections }),
    /: deviates \(unexplained: HandleAppendEntriesResponse\.nextIndex-higher\)|the cluster is stuck/,
  ],
  [
    'a panic',
    () => panicsOn('"success":true'),
    /^fuzz-crash\.ndjson:\d+: crash: Error: an assertion failed\n/,
  ],
  [
    'a candidate without an election timer',
    () =>
      withFields(({ state }) => ({
        timers: state.role === 'Candidate' ? [] : ['election', 'heartbeat'],
      })),
    /: s\d has no pending election timer\n/,
  ],
  [
    'a leader without a heartbeat timer',
    () => withFields(() => ({ timers: ['election'] })),
    /: s\d has no pending heartbeat timer\n/,
  ],
  [
    'state machines that differ',
    () => withFields((_response, request) => ({ digest: /"server":"(\w+)"/.exec(request)?.[1] })),
    /: safety: violates StateMachineDigest\n/,
  ],
]

for (const [title, adapter, report] of sweep(findings, 1))
  test(`the search reports ${title}, and the saved run fails again`, async (t) => {
    const { code, stdout, files } = await fuzzOn(adapter(), firstIn(30))
    t.is(code, 1)
    t.regex(stdout, report)
    const [[file, text] = ['', '']] = [...files]
    t.regex((await fuzzOn(adapter(), [file], { [file]: text })).stdout, report)
  })

test('a panic in init is a finding, and has a replay command but no trace', async (t) => {
  const { code, stdout, files } = await fuzzOn(panicsOn('["s1"],"options"'), searchOnly(2))
  t.deepEqual([code, files.size], [1, 0])
  t.regex(stdout, /: 1 finding after 2 random runs\n/)
  t.regex(stdout, /^init: crash: Error: an assertion failed\n/)
  t.true(
    stdout.includes(
      `Replay it: printf '%s\\n' '{"init":{"servers":["s1"],"options":[]}}' | sh -c core\n`,
    ),
    stdout,
  )
})

test('a timer that is left pending fires, and is harmless if the server ignores it', async (t) => {
  const both = withFields(() => ({ timers: ['election', 'heartbeat'] }))
  const trace =
    '{"format":"raft-trace","version":1,"servers":["s1"]}\n{"server":"s1","action":"Timeout"}\n'
  const given = { 'run.ndjson': `${trace}{"server":"s1","action":"Timeout"}\n` }
  t.like(await fuzzOn(both, ['run.ndjson'], given), { code: 0 })
  const campaigns: Responder = (line) =>
    both(line).replace(/^\{"refused".*/, '{"state":{"role":"Candidate","currentTerm":2},"sent":[]}')
  t.regex(
    (await fuzzOn(campaigns, ['run.ndjson', '--fail-fast'], given)).stdout,
    /^\S+:3: conformance: deviates/,
  )
})

const electS1 = [
  { server: 's1', action: 'Timeout' },
  receive('RequestVoteRequest', 's1', 's2'),
  receive('RequestVoteResponse', 's2', 's1'),
]

/** Returns the inputs with which s1 sends a heartbeat to s2 and learns how many entries it holds. */
const replicate = (matchIndex: number) => [
  { server: 's1', action: 'AppendEntries' },
  receive('AppendEntriesRequest', 's1', 's2', { prevLogIndex: Math.max(0, matchIndex - 1) }),
  receive('AppendEntriesResponse', 's2', 's1', { matchIndex }),
]

test('a candidate must count a vote, even if the voter has denied it before', async (t) => {
  const core = basic({ rules: { BecomeLeader: () => none } })
  const denial = { type: 'RequestVoteResponse', dest: 's1', term: 1, voteGranted: false }
  let requests = 0
  const deniesFirst: Responder = (line) =>
    line.includes('HandleRequestVoteRequest') && requests++ === 0
      ? JSON.stringify({ state: { currentTerm: 1, votedFor: null }, sent: [denial] })
      : core(line)
  const given = traceOf(
    { servers: ['s1', 's2'] },
    ...electS1,
    receive('RequestVoteRequest', 's1', 's2'),
    receive('RequestVoteResponse', 's2', 's1', { voteGranted: true }),
  )
  const { stdout } = await fuzzOn(deniesFirst, ['run.ndjson', '--fail-fast'], given)
  t.regex(stdout, /:6: s1 did not take BecomeLeader[^]*should have become leader/)
})

test('only a voter must campaign when its election timer fires', async (t) => {
  const replay = (removed: string) => {
    const core = coreAdapter({ grain: 'step', options: ['SingleServerChanges'] })
    let timeouts = 0
    const declines: Responder = (line) =>
      line.includes('"Timeout"') && timeouts++ === 1 ? '{"refused":"no"}' : core(line)
    const given = traceOf(
      { servers: ['s1', 's2', 's3'] },
      ...electS1,
      { server: 's1', action: 'ClientRequest' },
      ...replicate(0),
      ...replicate(1),
      { server: 's1', action: 'RemoveServer', args: { j: removed } },
      { server: 's1', action: 'Restart' },
      { server: 's1', action: 'Timeout' },
    )
    return fuzzOn(declines, ['run.ndjson', '--fail-fast'], given)
  }
  t.like(await replay('s1'), { code: 0 })
  t.regex((await replay('s3')).stdout, /:14: s1 rejected Timeout/)
})

test('a server may refuse only the actions that its adapter lists in mayDecline', async (t) => {
  const replay = (declined: string) => {
    const core = coreAdapter({ grain: 'step' })
    const declines: Responder = (line) =>
      line.includes('"ClientRequest"') && !line.includes('final')
        ? '{"refused":"no"}'
        : core(line).replace('"ready":true', `$&,"mayDecline":["${declined}"]`)
    const inputs = ['Timeout', 'ClientRequest'].map((action) => ({ server: 's1', action }))
    return fuzzOn(declines, ['run.ndjson'], traceOf({ servers: ['s1'] }, ...inputs))
  }
  t.regex((await replay('ClientRequest')).stdout, /no bug found[^]*may decline +ClientRequest\n/)
  t.regex((await replay('Timeout')).stdout, /s1 rejected ClientRequest/)
  const { code, stderr } = await replay('Restart')
  t.is(code, 2)
  t.regex(stderr, /mayDecline/)
})

test("a missing timer is a finding only if the responses determine the server's state", async (t) => {
  const given = traceOf(
    { servers: ['s1', 's2'] },
    ...electS1,
    { server: 's1', action: 'ClientRequest' },
    { server: 's1', action: 'AppendEntries' },
    receive('AppendEntriesRequest', 's1', 's2'),
  )
  const dropsTimer = (request: string) =>
    request.includes('HandleAppendEntriesRequest') ? { timers: [] } : {}
  const shown = withFields((_response, request) => dropsTimer(request))
  t.regex((await fuzzOn(shown, ['run.ndjson'], given)).stdout, /s2 has no pending election timer/)
  const hidden = withFields(({ state: { role }, sent }, request) => ({
    ...dropsTimer(request),
    state: { role },
    sent: sent.map((m) => ({
      ...Object.fromEntries(Object.entries(m).filter(([key]) => key === 'type' || key === 'dest')),
      note: m,
    })),
  }))
  const unwrapped: Responder = (line) =>
    hidden(line.replace(/"message":\{.*"note":(.*)\}\}\}$/, '"message":$1}}'))
  t.like(await fuzzOn(unwrapped, ['run.ndjson'], given), { code: 0 })
})

test('a hang is a finding, and a run that does not replay is reported as nondeterministic', async (t) => {
  let spawned = 0
  const spawnAdapter = () => {
    const core = inMemoryAdapter(basic())
    const hangs = spawned++ === 0
    const request: typeof core.request = (line, seconds) =>
      hangs && line.includes('"event"')
        ? Promise.resolve(left({ kind: 'hang', message: 'no response' }))
        : core.request(line, seconds)
    return { ...core, request }
  }
  const { code, stdout } = await fuzzOn(basic(), searchOnly(1), {}, { spawnAdapter })
  t.is(code, 1)
  t.regex(
    stdout,
    /^fuzz-hang\.ndjson:2: hang: no response\n[^]*A replay did not fail in the same way/,
  )
})

test('an impossible value in a response is a finding, not a broken adapter', async (t) => {
  for (const value of ['-1', '18446744073709551615']) {
    const core = basic()
    const respond: Responder = (line) =>
      core(line).replaceAll(/"prevLogIndex":0/g, `"prevLogIndex":${value}`)
    const { code, stdout } = await fuzzOn(respond, firstIn(5))
    t.is(code, 1)
    t.regex(stdout, /AppendEntriesRequest\.prevLogIndex-(lower|higher)/)
  }
})

test('a benign deviation is a finding only with --strict, unless it is accepted', async (t) => {
  const understates = (...flags: readonly string[]) => {
    const core = basic()
    const respond: Responder = (line) =>
      core(line).replaceAll('"leaderCommit":1', '"leaderCommit":0')
    const given = traceOf(
      { servers: ['s1', 's2'] },
      ...electS1,
      { server: 's1', action: 'ClientRequest' },
      ...replicate(0),
      ...replicate(1),
    )
    return fuzzOn(respond, ['run.ndjson', ...flags], given)
  }
  t.regex((await understates()).stdout, /: no bug found\n[^]*benign +entries-sent-freely\n/)
  t.regex((await understates('--strict')).stdout, /\(benign: entries-sent-freely\)[^]* --strict /)
  t.like(await understates('--strict', '--accept', 'entries-sent-freely'), { code: 0 })
})

test('a suspicious deviation is offered and accepted for one action', async (t) => {
  const skipsTerm = (...flags: readonly string[]) => {
    const respond = basic({
      rules: {
        Timeout: (constants, server, argument) =>
          Timeout(constants, { ...server, currentTerm: server.currentTerm + 8 }, argument),
      },
    })
    const given = traceOf({ servers: ['s1', 's2'] }, { server: 's1', action: 'Timeout' })
    return fuzzOn(respond, ['run.ndjson', ...flags], given)
  }
  const { stdout } = await skipsTerm('--accept', 'Restart.terms-skipped')
  t.regex(stdout, /pass --accept Timeout\.terms-skipped\n/)
  t.like(await skipsTerm('--accept', 'Timeout.terms-skipped'), { code: 0 })
})

test('accepting a deviation does not hide a violation, and --json describes the finding', async (t) => {
  const accept = ['--accept', 'HandleRequestVoteRequest.votedFor-cleared', '--waive', 'ApplyOrder']
  const { code, stdout } = await fuzzOn(forgetsVote(), [...firstIn(20), ...accept, '--json'])
  const {
    verdict,
    findings: [finding],
  } = JSON.parse(stdout) as FuzzOutput
  t.deepEqual([code, verdict], [1, 'failed'])
  t.regex(
    `${finding?.name ?? ''} in ${finding?.source ?? ''}`,
    /^(VoteRetention|SingleVote) in run \d+ of seed 1$/,
  )
})

test('an ordered network delivers each message at most once, in order, with its note', async (t) => {
  const core = basic()
  let sent = 0
  const delivered = new Map<string, number[]>()
  const respond: Responder = (line) => {
    const { event } = JSON.parse(line) as {
      event?: { message?: { source: string; dest: string; note: number } }
    }
    const link = `${event?.message?.source ?? ''} ${event?.message?.dest ?? ''}`
    if (event?.message) delivered.set(link, [...(delivered.get(link) ?? []), event.message.note])
    const given = JSON.parse(core(line)) as { readonly sent?: readonly object[] }
    const noted = given.sent?.map((message) => ({ ...message, note: sent++ }))
    return JSON.stringify(event ? { ...given, sent: noted } : { ...given, network: 'ordered' })
  }
  t.like(await fuzzOn(respond, searchOnly(4)), { code: 0 })
  t.true([...delivered.values()].flat().length > 200)
  for (const notes of delivered.values())
    t.deepEqual(
      notes,
      [...new Set(notes)].toSorted((a, b) => a - b),
    )
})
