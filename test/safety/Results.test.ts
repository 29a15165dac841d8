/** The results that clients are given are compared with the committed log, and only if they are unambiguous. */
import test from 'ava'
import { createMonitor } from '../../src/safety/Monitor.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import { FORMAT, type TraceHeader, type TraceLine, VERSION } from '../../src/trace/RaftTrace.ts'
import { follower, leader, monitorLines } from './ScriptedTraces.ts'

const SUCCESS = 'SucceededCommandCommitted'
const FAILURE = 'FailedCommandNotCommitted'
const ORDERS = ['real-time', 'causal', 'per-server'] as const

/** Returns entries from strings such as `1a`: a term, followed by the command if it is logged. */
const log = (...entries: readonly string[]) =>
  entries.map((text) => ({
    term: Number(text[0]),
    ...(text.length > 1 && { value: text.slice(1) }),
  }))

const succeeds = (line: TraceLine, ...succeeded: readonly string[]): TraceLine => ({
  ...line,
  results: { succeeded },
})
const fails = (line: TraceLine, ...failed: readonly string[]): TraceLine => ({
  ...line,
  results: { failed },
})
const committed = (commitIndex: number) => ({ commitIndex })

/** Runs the monitor after adding a line for each server that has none, which may then have done anything. */
const monitorAll = (lines: readonly TraceLine[], header: Partial<TraceHeader> = {}) => {
  const absent = ['s2', 's3'].filter((id) => !lines.some(({ server }) => server === id))
  const state = { commitIndex: 0, log: [] }
  return monitorLines([...absent.map((server) => ({ server, state })), ...lines], header)
}

/** Returns the statuses of both rules. Fails the test if any other rule is violated. */
const statuses = (lines: readonly TraceLine[], header: Partial<TraceHeader> = {}) => {
  const { rules, violations } = monitorAll(lines, header)
  const other = violations.find(({ rule }) => rule !== SUCCESS && rule !== FAILURE)
  if (other !== undefined) throw new Error(`${other.rule}: ${other.message}`)
  return { success: rules[SUCCESS].status, failure: rules[FAILURE].status }
}

/** Returns the number of the line after which the monitor first has a violation, or 0 if it has none by then. */
const reportedAt = (lines: readonly TraceLine[], order: (typeof ORDERS)[number]): number => {
  const header = { format: FORMAT, version: VERSION, servers: ['s1', 's2', 's3'] } as const
  const monitor = createMonitor(header, order, () => ({ file: 'run', line: 1 }))
  const position = lines.findIndex((line, k) => {
    monitor.add(line, { file: 'run', line: k + 2 })
    return monitor.violations().length > 0
  })
  return position < 0 ? 0 : position + 2
}

/** s1 appends `a`, and s2 commits `b` in its place. */
const OVERWRITTEN = [leader('s1', 1, log('1a')), leader('s2', 2, log('2b'), committed(1))]
const LEARNS_OF_B = follower('s1', 2, log('2b'), committed(1))

/** s1 appends `a` and steps down, and s2 commits it. */
const [APPENDS, STEPS_DOWN, SURVIVES] = [
  leader('s1', 1, log('1a')),
  follower('s1', 2, log('1a')),
  leader('s2', 2, log('1a', '2b'), committed(2)),
]

for (const order of ORDERS) {
  test(`a success for an overwritten entry is reported in ${order} order`, (t) => {
    const lines = [...OVERWRITTEN, succeeds(LEARNS_OF_B, 'a')]
    const [violation] = monitorLines(lines, { order }).violations
    t.like(violation, {
      rule: SUCCESS,
      message:
        's1 reported that the command "a" had succeeded, but its entry 1 from term 1 is lost, because another entry is committed at index 1.',
    })
    t.deepEqual(
      violation?.witness.map(({ line }) => line),
      [2, 3, 4],
    )
    // Another server's file may still show that s1 forwarded the command.
    t.is(reportedAt(lines, order), order === 'per-server' ? 0 : 4)
    t.is(statuses([...OVERWRITTEN, fails(LEARNS_OF_B, 'a')], { order }).failure, 'checked')
  })

  test(`a failure is reported on the line that commits its entry, in ${order} order`, (t) => {
    const lines = [APPENDS, fails(STEPS_DOWN, 'a'), SURVIVES, SURVIVES]
    t.like(monitorLines(lines, { order }).violations[0], {
      rule: FAILURE,
      message:
        's1 reported that the command "a" had failed, but its entry 1 from term 1 is committed. If the server only refused a retry, or its error leaves the outcome open, as a timeout does, do not list the command under "failed".',
      witness: [2, 3, 4].map((line) => ({ file: 'run', line })),
    })
    t.is(reportedAt(lines, order), 4)
    t.is(reportedAt([APPENDS, SURVIVES, fails({ server: 's1' }, 'a')], order), 4)
  })

  test(`a retry may succeed after the first attempt has failed, in ${order} order`, (t) => {
    const retried = leader('s2', 2, log('2b', '2a'), committed(2))
    const lines = [...OVERWRITTEN, succeeds(retried, 'a'), fails(LEARNS_OF_B, 'a')]
    t.deepEqual(statuses(lines, { order }), { success: 'checked', failure: 'checked' })
  })

  test(`a success may precede the line of the step that commits, in ${order} order`, (t) => {
    const lines = [
      APPENDS,
      succeeds({ server: 's1' }, 'a'),
      leader('s1', 1, log('1a'), committed(1)),
    ]
    t.is(statuses(lines, { order }).success, 'checked')
  })

  test(`a refused request says nothing about other attempts, in ${order} order`, (t) => {
    const elsewhere = fails(follower('s2', 1, log('1a')), 'a')
    const earlier = fails(follower('s1', 0, []), 'a')
    const retry = fails({ ...STEPS_DOWN, action: 'ClientRequest', args: { v: 'a' } }, 'a')
    for (const lines of [
      [APPENDS, elsewhere, SURVIVES],
      [earlier, APPENDS, SURVIVES],
      [APPENDS, STEPS_DOWN, retry, SURVIVES],
    ])
      t.is(statuses(lines, { order }).failure, 'not checked')
  })
}

const request = (line: TraceLine, v: string): TraceLine => ({
  ...line,
  action: 'ClientRequest',
  args: { v },
})
const SUCCEEDS = succeeds(leader('s1', 1, log('1a'), committed(1)), 'a')
const DEPOSED = follower('s1', 2, log('1a'), committed(1))
const FAILS_ALONE = fails({ server: 's1' }, 'a')

for (const order of ORDERS) {
  const failureIn = (...lines: readonly TraceLine[]) =>
    statuses([leader('s1', 1, []), request(APPENDS, 'a'), ...lines], { order }).failure

  test(`a failure after the success of the only entry is reported, in ${order} order`, (t) => {
    t.is(failureIn(SUCCEEDS, FAILS_ALONE), 'violated')
    t.is(failureIn(SUCCEEDS, fails(DEPOSED, 'a')), 'violated')
    t.is(failureIn({ ...SUCCEEDS, results: { succeeded: ['a'], failed: ['a'] } }), 'violated')
  })

  test(`a failure after a success may be about a lost or hidden retry, in ${order} order`, (t) => {
    const forwarded = [leader('s2', 2, log('1a', '2a')), follower('s1', 2, log('1a', '2a'))]
    const replaced = follower('s1', 3, log('1a', '3b'), committed(2))
    t.is(failureIn(SUCCEEDS, ...forwarded, fails(replaced, 'a')), 'not checked')
    t.is(failureIn(SUCCEEDS, leader('s1', 1, log('1a', '1')), fails(replaced, 'a')), 'not checked')
    t.is(statuses([SUCCEEDS, FAILS_ALONE], { order, mayLoseLines: true }).failure, 'not checked')
  })

  test(`a rejected request explains one failure on any line, in ${order} order`, (t) => {
    const refusal = request(DEPOSED, 'a')
    const unnamed = { ...DEPOSED, action: 'ClientRequest' } as const
    for (const before of [SUCCEEDS, STEPS_DOWN]) {
      const after = (...lines: readonly TraceLine[]) => failureIn(before, SURVIVES, ...lines)
      t.is(after(fails(refusal, 'a')), 'not checked')
      t.is(after(fails(unnamed, 'a')), 'not checked')
      t.is(after(refusal, DEPOSED, FAILS_ALONE), 'not checked')
      t.is(after(FAILS_ALONE, refusal), 'not checked')
      t.is(after(FAILS_ALONE, DEPOSED, refusal), 'violated')
      t.is(after(refusal, FAILS_ALONE, FAILS_ALONE), 'violated')
      t.is(after(refusal, fails(DEPOSED, 'a')), 'violated')
      t.is(after(request(DEPOSED, 'b'), FAILS_ALONE), 'violated')
    }
  })
}

test('a deposed leader may forward a command, whichever file is read first', (t) => {
  const retried = leader('s2', 2, log('2b', '2a'), committed(2))
  const lines = [APPENDS, succeeds(LEARNS_OF_B, 'a'), retried]
  t.is(statuses(lines, { order: 'per-server' }).success, 'not checked')
})

test("a failure is not about an entry that only another server's file has shown so far", (t) => {
  const lines = [leader('s1', 1, []), follower('s2', 1, log('1a'), committed(1))]
  const refusal = fails(leader('s1', 1, []), 'a')
  t.is(statuses([...lines, refusal], { order: 'per-server' }).failure, 'not checked')
})

test('an entry is lost as soon as a later term commits before its index', (t) => {
  const lines = [succeeds(leader('s1', 1, log('1a', '1c')), 'c'), ...OVERWRITTEN.slice(1)]
  t.is(reportedAt(lines, 'per-server'), 3)
})

const idle = (server: string): TraceLine => ({ ...follower(server, 0, []), action: 'Restart' })
const vote = (server: string, term: number, entries: ReturnType<typeof log>): TraceLine => ({
  ...follower(server, term, entries),
  action: 'HandleRequestVoteRequest',
})
const stores = (server: string, term: number, entries: ReturnType<typeof log>): TraceLine => ({
  ...follower(server, term, entries),
  action: 'HandleAppendEntriesRequest',
})
const ELECTED = [idle('s3'), vote('s2', 1, []), leader('s1', 1, [])]

test('a success is reported at once if no quorum can have stored its entry', (t) => {
  const [violation] = monitorLines([...ELECTED, succeeds(APPENDS, 'a')]).violations
  t.regex(violation?.message ?? '', /was not committed\. Only \{s1\} can have stored/)
  t.is(reportedAt([...ELECTED, succeeds(APPENDS, 'a'), stores('s2', 1, log('1a'))], 'causal'), 5)
  t.is(
    statuses([...ELECTED, APPENDS, stores('s2', 1, log('1a')), succeeds(APPENDS, 'a')]).success,
    'checked',
  )
})

test('a success on a line of its own needs a quorum by the next step, or at once in real time', (t) => {
  const early = [...ELECTED, APPENDS, succeeds({ server: 's1' }, 'a')]
  t.is(reportedAt([...early, APPENDS], 'causal'), 7)
  t.is(reportedAt([...early, APPENDS], 'real-time'), 6)
  t.is(statuses(early).success, 'violated')
  const commits = leader('s1', 1, log('1a'), committed(1))
  t.is(statuses([...early, stores('s2', 1, log('1a')), commits]).success, 'checked')
})

test('in real time, a replica that follows a success does not confirm it', (t) => {
  const [success, commits] = [
    succeeds({ server: 's1' }, 'a'),
    leader('s1', 1, log('1a'), committed(1)),
  ]
  const outcome = (...lines: readonly TraceLine[]) =>
    monitorAll([APPENDS, ...lines, commits], { order: 'real-time' }).rules[SUCCESS]
  const replica = (server: string): TraceLine => follower(server, 1, log('1a'))
  t.like(outcome(success, replica('s2')), { status: 'not checked', held: 0, unknown: 1 })
  t.like(outcome(replica('s2'), success, replica('s3')), { status: 'checked', held: 1 })
})

test('a failure is not counted as true if its entry has also succeeded', (t) => {
  const lines = [...ELECTED, APPENDS, stores('s2', 1, log('1a')), succeeds(APPENDS, 'a')]
  t.is(statuses([...lines, FAILS_ALONE]).failure, 'not checked')
})

test("a success may precede the line on which the leader's own write completes the quorum", (t) => {
  const writing = (more: ObservedState) => leader('s1', 1, log('1a'), more)
  const lines = [
    ...ELECTED,
    writing({ durableIndex: 0 }),
    stores('s2', 1, log('1a')),
    succeeds({ server: 's1' }, 'a'),
    writing({ durableIndex: 1, commitIndex: 1 }),
  ]
  t.is(statuses(lines, { order: 'real-time' }).success, 'checked')
})

test('a majority of replicas does not justify a success for an entry from an earlier term (Figure 8)', (t) => {
  const replicated = (...entries: readonly string[]) => [
    ...ELECTED,
    APPENDS,
    { ...follower('s1', 2, log('1a'), { role: 'Candidate' }), action: 'Timeout' } as const,
    vote('s2', 2, []),
    leader('s1', 2, log('1a', '2b')),
    stores('s2', 2, log(...entries)),
    succeeds(leader('s1', 2, log('1a', '2b')), 'a'),
  ]
  t.regex(monitorLines(replicated('1a')).violations[0]?.message ?? '', /succeeded.*Figure 8/)
  t.is(statuses(replicated('1a', '2b')).success, 'not checked')
})

test('a line of results is not a step, so it cannot hide an acknowledgment', (t) => {
  const sends = (commitIndex: number): TraceLine => ({
    ...leader('s1', 1, log('1a'), committed(commitIndex)),
    action: 'AppendEntries',
  })
  const lines = [sends(0), { server: 's1', results: {} }, sends(1)]
  t.is(monitorLines(lines, { complete: ['received'] }).rules.CommitQuorum.status, 'violated')
})

test('equal commands are counted', (t) => {
  const batch = leader('s1', 1, log('1a', '1a', '1a'))
  const keeping = (count: number, ...failed: readonly string[]) => {
    const kept = log(...Array.from({ length: count }, () => '1a'), '2b')
    const stepsDown = fails(follower('s1', 2, log('1a', '1a', '1a')), ...failed)
    return statuses([batch, stepsDown, leader('s2', 2, kept, committed(count + 1))]).failure
  }
  t.is(keeping(0, 'a', 'a', 'a'), 'checked')
  t.is(keeping(1, 'a', 'a'), 'not checked')
  t.is(keeping(2, 'a', 'a'), 'violated')
})

test('an earlier success of the same command neither hides a failure nor confirms a later success', (t) => {
  const first = succeeds(leader('s1', 1, log('1a', '1a'), committed(1)), 'a')
  const after = (...entries: readonly string[]) =>
    follower('s1', 2, log(...entries), committed(entries.length))
  t.is(statuses([first, fails(after('1a', '1a', '2b'), 'a')]).failure, 'violated')
  t.is(statuses([first, fails(after('1a', '2b'), 'a')]).failure, 'checked')
  t.is(statuses([first, succeeds(after('1a', '2b'), 'a')]).success, 'partly checked')
})

test('a wrong result is only suspected if a retry may be hidden', (t) => {
  const unlogged = [APPENDS, succeeds(follower('s1', 2, log('2'), committed(1)), 'a')]
  t.is(statuses(unlogged).success, 'not checked')
  t.true(monitorLines(unlogged).gaps.some((gap) => gap.includes('no known command')))
  t.is(monitorLines(unlogged).suspectedViolation?.rule, SUCCESS)
  const failure = fails(STEPS_DOWN, 'a')
  for (const retry of [
    leader('s1', 1, log('1a', '1')),
    { server: 's1', action: 'ClientRequest' } as const,
  ]) {
    t.is(statuses([APPENDS, retry, failure, SURVIVES]).failure, 'not checked')
    t.is(monitorAll([APPENDS, retry, failure, SURVIVES]).suspectedViolation?.rule, FAILURE)
  }
  const lines = [...OVERWRITTEN, succeeds(LEARNS_OF_B, 'a'), fails(LEARNS_OF_B, 'a')]
  t.deepEqual(statuses(lines, { mayLoseLines: true }), {
    success: 'not checked',
    failure: 'not checked',
  })
})

test('a command that is in no log is reported in a shared file, and suspected otherwise', (t) => {
  const lines = [APPENDS, succeeds(SURVIVES, 'z')]
  t.is(statuses(lines).success, 'violated')
  t.like(monitorAll(lines, { order: 'per-server' }), {
    safety: 'inconclusive',
    suspectedViolation: { rule: SUCCESS },
    rules: { [SUCCESS]: { status: 'not checked', unsettled: { at: { line: 4 } } } },
  })
})

test('a file with the lines of only one server may lack the entry of a forwarded command', (t) => {
  const { safety, violations } = monitorLines([succeeds(follower('s1', 1, log('1a')), 'z')])
  t.deepEqual([safety, violations], ['inconclusive', []])
})

test('args.v identifies a command if the entries are not logged, even after a no-op', (t) => {
  const end = (lastLogIndex: number, lastLogTerm: number, more: ObservedState): ObservedState => ({
    lastLogIndex,
    lastLogTerm,
    ...more,
  })
  const leads = { role: 'Leader', currentTerm: 1 } as const
  const lines = (lastTerm: number): readonly TraceLine[] => [
    { server: 's1', action: 'Timeout', state: end(0, 0, { role: 'Candidate', currentTerm: 1 }) },
    { server: 's1', action: 'HandleRequestVoteResponse', state: end(1, 1, leads) },
    { server: 's1', action: 'ClientRequest', args: { v: 'a' }, state: end(2, 1, leads) },
    fails({ server: 's1', state: end(2, 1, { role: 'Follower', currentTerm: 2 }) }, 'a'),
    { server: 's2', state: end(2, lastTerm, { currentTerm: 2, commitIndex: 2 }) },
  ]
  t.is(statuses(lines(1)).failure, 'violated')
  t.is(statuses(lines(2)).failure, 'partly checked')
})

test('results are checked in a trace that starts after a snapshot', (t) => {
  const snapshot = { lastIncludedIndex: 900_000_000, lastIncludedTerm: 1 }
  const start = { currentTerm: 1, role: 'Follower', snapshot, log: [] } as const
  const header = { initial: { s1: start, s2: start, s3: start }, inFlight: 'unknown' } as const
  const lines = [
    leader('s1', 2, log('2a'), { snapshot }),
    succeeds(follower('s1', 3, log('3b'), { snapshot, commitIndex: 900_000_001 }), 'a'),
  ]
  t.is(statuses(lines, header).success, 'violated')
})

test('a failure is reported if only a snapshot shows that its entry is committed', (t) => {
  const snapshot = { lastIncludedIndex: 2, lastIncludedTerm: 1 }
  const lines = [leader('s1', 1, log('1a', '1b')), fails(follower('s1', 2, [], { snapshot }), 'a')]
  t.is(statuses(lines).failure, 'violated')
})

test('long commands are told apart by their last character, and are abbreviated', (t) => {
  const [a = '', b = ''] = ['a', 'b'].map((last) => 'x'.repeat(50_000) + last)
  const replaced = follower('s1', 2, log(`2${b}`), committed(1))
  const { violations } = monitorLines([leader('s1', 1, log(`1${a}`)), succeeds(replaced, a)])
  t.regex(violations[0]?.message ?? '', /^s1 reported that the command "x{39}\.\.\. had/)
})

test('every result of a large batch is checked, as its entries are committed one by one', (t) => {
  const commands = Array.from({ length: 5000 }, (_, k) => `v${k}`)
  const entries = commands.map((value) => ({ term: 1, value }))
  const commits = commands.map((_, k): TraceLine => ({
    server: 's2',
    state: { currentTerm: 2, lastLogIndex: 5000, lastLogTerm: 1, commitIndex: k + 1 },
  }))
  const lines = [leader('s1', 1, entries), fails({ server: 's1' }, ...commands), ...commits]
  t.is(monitorLines(lines).rules[FAILURE].violated, 5000)
  const answered = succeeds(leader('s1', 1, entries, committed(5000)), ...commands)
  t.like(monitorAll([answered]).rules[SUCCESS], { status: 'checked', held: 5000 })
})

test('a failure is still checked if the entries of many earlier terms are undecided', (t) => {
  const entries = Array.from({ length: 20 }, (_, k) => ({ term: k + 1, value: `v${k}` }))
  const attempts = entries.map((entry) => fails(leader('s1', entry.term, [entry]), entry.value))
  t.like(monitorAll(attempts).rules[FAILURE], { status: 'checked', held: 20 })
  const commits = follower('s1', 21, entries.slice(-1), committed(1))
  t.like(monitorAll([...attempts, commits]).rules[FAILURE], { held: 19, violated: 1 })
})

test('the loss of a command in too many terms is only suspected', (t) => {
  const terms = Array.from({ length: 20 }, (_, k) => k + 1)
  const attempts = terms.map((term) => leader('s1', term, [{ term, value: 'a' }]))
  const replaced = follower('s1', 21, [{ term: 21, value: 'b' }], committed(1))
  const { violations, suspectedViolation } = monitorAll([...attempts, succeeds(replaced, 'a')])
  t.deepEqual(violations, [])
  t.regex(suspectedViolation?.doubt ?? '', /several entries with the same command/)
})

test('without results, the rules are not exercised and the field is suggested', (t) => {
  const lines = [APPENDS, SURVIVES]
  t.deepEqual(statuses(lines, { mayLoseLines: true }), {
    success: 'not exercised',
    failure: 'not exercised',
  })
  t.true(monitorLines(lines).unlogged.includes('results'))
  t.false(monitorLines([APPENDS, succeeds(SURVIVES, 'b')]).unlogged.includes('results'))
})
