import { none, some } from 'fp-ts/lib/Option.js'
import { right } from 'fp-ts/lib/Either.js'
import test from 'ava'
import { createReplay, type ReplayMismatch } from '../../../src/conform/replay/Replay.ts'
import type { Rules } from '../../../src/raft/Actions.ts'
import { simulate } from '../../../src/sim/Simulation.ts'
import { defaultConfig } from '../../../src/sim/Config.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }

const timeout: TraceLine = {
  server: 's1',
  action: 'Timeout',
  state: { currentTerm: 1, votedFor: 's1', role: 'Candidate', votesGranted: ['s1'] },
  sent: [],
}
const request = {
  type: 'RequestVoteRequest',
  source: 's1',
  dest: 's2',
  term: 1,
  lastLogIndex: 0,
  lastLogTerm: 0,
} as const
const requestVote: TraceLine = {
  server: 's1',
  action: 'RequestVote',
  args: { j: 's2' },
  sent: [request],
}

/**
 * Replays the lines. Returns the first mismatch or error message, or undefined if all lines agree.
 */
const replay = (
  lines: readonly TraceLine[],
  rules: Rules = {},
): ReplayMismatch | string | undefined => {
  const replaying = createReplay(header, rules)
  for (const line of lines) {
    const outcome = replaying.line(line)
    if (outcome._tag === 'Left') return outcome.left
    if (outcome.right !== undefined) return outcome.right
  }
  return undefined
}

test('replay reports no mismatch when the core agrees with the trace', (t) => {
  t.is(replay([timeout, requestVote]), undefined)
})

test('replay reports a mismatch when a logged action is not enabled', (t) => {
  t.like(replay([requestVote]), {
    _tag: 'NotEnabled',
    label: { action: 'RequestVote', i: 's1', j: 's2' },
  })
})

test('replay reports a state mismatch with the expected and observed values', (t) => {
  t.deepEqual(replay([{ ...timeout, state: { currentTerm: 2 } }]), {
    _tag: 'OtherState',
    differences: [{ field: 'currentTerm', expected: '1', observed: '2', direction: 'higher' }],
  })
})

test('replay reports a mismatch for an extra or missing message', (t) => {
  t.like(replay([timeout, { ...requestVote, sent: [] }]), { _tag: 'OtherSends', missing: [] })
  t.like(replay([{ ...timeout, sent: [request] }]), {
    _tag: 'OtherSends',
    extra: [],
    missing: [request],
  })
})

test('replay rejects a line that omits its action, an argument, or the received message', (t) => {
  t.is(
    replay([{ server: 's1', action: 'ClientRequest' }]),
    'the line is missing args.v, which replay requires; add it, or use check, which can infer it',
  )
  t.regex(JSON.stringify(replay([{ server: 's1' }])), /is missing action/)
  t.regex(JSON.stringify(replay([{ server: 's1', action: 'UpdateTerm' }])), /is missing a message/)
})

test('replaying a correct trace detects a faulty rule', (t) => {
  const config = { ...defaultConfig, servers: 3, steps: 300 }
  const lines = [...simulate(config)].map(({ line }) => line)
  t.is(replay(lines), undefined)
  const mute: Rules = { HandleRequestVoteRequest: () => none }
  t.like(replay(lines, mute), { _tag: 'NotEnabled' })
  const frozen: Rules = {
    ApplyEntry: (_, server) => some({ server, effects: [] }),
  }
  t.like(replay(lines, frozen), { _tag: 'OtherState' })
})

test('the replay report counts the events, actions, and fields that were compared', (t) => {
  const replaying = createReplay(header)
  t.deepEqual(replaying.line(timeout), right(undefined))
  const { events, coverage } = replaying.report()
  t.is(events, 1)
  t.deepEqual(coverage.actions, { Timeout: 1 })
  t.is(coverage.fields['state.currentTerm'], 1)
  t.true(coverage.actionsNeverTaken.includes('Restart'))
})

const incomplete: readonly (readonly [string, TraceLine])[] = [
  ['args.j', { server: 's1', action: 'RequestVote', sent: [] }],
  ['args.j', { server: 's1', action: 'RequestVote' }],
  ['sent.dest', { server: 's1', action: 'RequestVote', sent: [{ type: 'RequestVoteRequest' }] }],
  ['args.j and args.n', { server: 's1', action: 'AppendEntries' }],
  ['args.j and args.n', { server: 's1', action: 'AppendEntries', args: { j: 's2' } }],
  [
    'sent.dest or sent.entries',
    { server: 's1', action: 'AppendEntries', sent: [{ type: 'AppendEntriesRequest', dest: 's2' }] },
  ],
  ['args.N', { server: 's1', action: 'AdvanceCommitIndex' }],
]

for (const [k, [field, line]] of incomplete.entries()) {
  test(`replay reports that a line is missing ${field} (${String(k + 1)})`, (t) => {
    t.is(
      replay([timeout, line]),
      `the line is missing ${field}, which replay requires; add it, or use check, which can infer it`,
    )
  })
}

test('replay rejects a server that is not listed in the header', (t) => {
  t.is(replay([{ server: 's9', action: 'Timeout' }]), 'server s9 is not listed in the header')
})

test('replay infers the recipient of RequestVote from the sent messages', (t) => {
  t.is(replay([timeout, { server: 's1', action: 'RequestVote', sent: [request] }]), undefined)
  t.like(
    replay([
      timeout,
      { server: 's1', action: 'RequestVote', sent: [{ ...request, dest: 's3', term: 2 }] },
    ]),
    { _tag: 'OtherSends' },
  )
})

test('replay does not compare messages when the line omits sent', (t) => {
  t.is(replay([timeout, { server: 's1', action: 'RequestVote', args: { j: 's2' } }]), undefined)
})

test('replay reports ApplyEntry as not enabled when no entry is committed', (t) => {
  t.like(replay([{ server: 's1', action: 'ApplyEntry' }]), { _tag: 'NotEnabled' })
  t.like(replay([{ server: 's1', action: 'ApplyEntry', state: { lastApplied: 2 } }]), {
    _tag: 'NotEnabled',
  })
})
