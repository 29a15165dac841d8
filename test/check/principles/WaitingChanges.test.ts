/** Tests the steps in which a postponed membership change may end, and the changes that may end it. */
import test from 'ava'
import type { ObservedEntry, ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { checkText, traceOf } from '../../cli/check/RunCheck.ts'
import { checkedRunOf, failuresOf } from '../TestTraces.ts'
import { accepted, act, append, receive, replicate, send, type TraceLines } from './TraceLines.ts'

const NO_OP = { term: 1, value: null }
const WITHOUT_CAUSE = 'entry-appended-without-cause'

const configuration = (voters: readonly string[], newVoters: readonly string[] = []) => ({
  term: 1,
  configuration: { voters, newVoters, learners: [] },
})

const request = (
  action: NonNullable<TraceLine['action']>,
  args: TraceLine['args'],
  log: readonly ObservedEntry[],
): TraceLine => ({ ...act('s1', action, { log }), ...(args && { args }) })

/** Returns a trace in which s1 starts as the only voter. */
const traceWith = (options: readonly string[], lines: TraceLines) => {
  const elected = act('s1', 'Timeout', { role: 'Leader', log: [NO_OP], commitIndex: 1 })
  return traceOf([elected, ...lines], {
    servers: ['s1', 's2', 's3', 's4'],
    initialVoters: ['s1'],
    options: ['LeaderNoOp', ...options],
  })
}

/** Returns the names of the failing deviations of such a trace. */
const failuresIn = async (option: string, lines: TraceLines, ...more: readonly string[]) => {
  const run = await checkedRunOf(traceWith([option, ...more], lines))
  const { stop } = run.conformance ?? {}
  return [
    ...failuresOf(run).map((each) => each.replace(/ at \d+$/, '')),
    ...(stop ? [stop.reason] : []),
  ]
}

const single = (lines: TraceLines, ...more: readonly string[]) =>
  failuresIn('SingleServerChanges', lines, ...more)
const joint = (lines: TraceLines) => failuresIn('JointConsensus', lines)

const WITH_S2 = [NO_OP, configuration(['s1', 's2'])]
const TO_S2 = append('s2', [0, 0], WITH_S2, 1)
const FROM_S2 = accepted(TO_S2, 2)

/** s2 has the entry that adds it, and s1 has received further requests before it can commit that entry. */
const during = (...requests: TraceLines): TraceLines => [
  request('AddServer', { j: 's2' }, WITH_S2),
  send(TO_S2),
  receive(TO_S2, [FROM_S2]),
  ...requests,
]

const ADD_S3 = request('AddServer', { j: 's3' }, WITH_S2)
const THREE = configuration(['s1', 's2', 's3'])
const after = (next: ObservedEntry): ObservedState => ({ commitIndex: 2, log: [...WITH_S2, next] })
const commitAnd = (next: ObservedEntry) => receive(FROM_S2, [], after(next))

const announce = append('s3', [2, 1], [THREE], 2)
const ENDINGS: Readonly<Record<string, TraceLines>> = {
  'the response that commits the previous change': [commitAnd(THREE)],
  'a step that also sends the entry': [receive(FROM_S2, [announce], after(THREE))],
  'a step that shows the entry only in a request': [receive(FROM_S2, [announce])],
  'a step that shows only the length of the log': [
    receive(FROM_S2, [], { commitIndex: 2, lastLogIndex: 3 }),
    send(announce),
  ],
  'a step that lists its actions': [
    {
      ...receive(FROM_S2, [announce], after(THREE)),
      actions: ['HandleAppendEntriesResponse', 'AdvanceCommitIndex', 'AppendEntries'],
    },
  ],
  'a separate commit': [
    receive(FROM_S2, [], { commitIndex: 1 }),
    act('s1', 'AdvanceCommitIndex', after(THREE)),
  ],
  'the step that applies the previous change': [
    receive(FROM_S2, [], { commitIndex: 2 }),
    act('s1', 'ApplyEntry', { ...after(THREE), lastApplied: 2 }),
  ],
  'a later heartbeat': [
    receive(FROM_S2, [], { commitIndex: 2 }),
    act('s1', 'AppendEntries', after(THREE), [announce]),
  ],
}

for (const [step, lines] of Object.entries(ENDINGS))
  test(`a waiting addition may end in ${step}, but only if it was requested`, async (t) => {
    t.deepEqual(await single([...during(ADD_S3), ...lines]), [])
    const other = request('AddServer', { j: 's4' }, WITH_S2)
    t.notDeepEqual(await single([...during(other), ...lines]), [])
    t.notDeepEqual(await single([...during(), ...lines]), [])
  })

test('a waiting removal may end when the previous change commits, and may itself commit at once', async (t) => {
  const remove = (j: string) => during(request('RemoveServer', { j }, WITH_S2))
  const alone = configuration(['s1'])
  t.deepEqual(await single([...remove('s2'), commitAnd(alone)]), [])
  const committed = receive(FROM_S2, [], { ...after(alone), commitIndex: 3 })
  t.deepEqual(await single([...remove('s2'), committed]), [])
  t.deepEqual(await single([...remove('s1'), commitAnd(alone)]), [WITHOUT_CAUSE])
})

test('a request without arguments may end as any change of its kind', async (t) => {
  const unknown = (action: 'AddServer' | 'RemoveServer') =>
    during(request(action, undefined, WITH_S2))
  t.deepEqual(await single([...unknown('AddServer'), commitAnd(THREE)]), [])
  t.deepEqual(await single([...unknown('RemoveServer'), commitAnd(THREE)]), [WITHOUT_CAUSE])
})

test('a waiting change may not end before the previous one is committed', async (t) => {
  const early = act('s1', 'AppendEntries', { commitIndex: 1, log: [...WITH_S2, THREE] }, [TO_S2])
  t.notDeepEqual(await single([...during(ADD_S3), early]), [])
})

test('each of several waiting requests ends once, even if a client has repeated it', async (t) => {
  const two = configuration(['s1', 's2'])
  const removeS3 = request('RemoveServer', { j: 's3' }, WITH_S2)
  const log = [...WITH_S2, THREE]
  const both = [
    ...during(ADD_S3, ADD_S3, removeS3),
    commitAnd(THREE),
    ...replicate(append('s2', [2, 1], [THREE], 2), { commitIndex: 3, log: [...log, two] }),
  ]
  t.deepEqual(await single(both), [])
  const again = replicate(append('s2', [3, 1], [two], 3), {
    commitIndex: 4,
    log: [...log, two, THREE],
  })
  t.deepEqual(await single([...both, ...again]), ['HandleAppendEntriesResponse.log-longer'])
})

test('a change that waits for a leadership transfer may end when the transfer is aborted', async (t) => {
  const lines = (end: TraceLine) => [
    ...during(),
    receive(FROM_S2, [], { commitIndex: 2 }),
    request('TransferLeadership', { j: 's2' }, WITH_S2),
    ADD_S3,
    end,
  ]
  t.deepEqual(
    await single(lines(act('s1', 'AbortTransfer', after(THREE))), 'LeadershipTransfer'),
    [],
  )
  const heartbeat = act('s1', 'AppendEntries', after(THREE), [append('s2', [2, 1], [], 2)])
  t.notDeepEqual(await single(lines(heartbeat), 'LeadershipTransfer'), [])
})

const CATCH_UP = append('s2', [0, 0], [NO_OP], 1)
const changeTo = (...newVoters: readonly string[]) =>
  request('ChangeConfiguration', { newVoters }, [NO_OP])
const jointWith = (...newVoters: readonly string[]): ObservedState => ({
  log: [NO_OP, configuration(['s1'], newVoters)],
})

test('a postponed joint change must end with the voters that were requested', async (t) => {
  const ending = (...voters: readonly string[]) =>
    joint([changeTo('s1', 's2'), ...replicate(CATCH_UP, jointWith(...voters))])
  t.deepEqual(await ending('s1', 's2'), [])
  t.deepEqual(await ending('s2'), [WITHOUT_CAUSE])
  const partial = [changeTo('s1', 's2', 's3'), ...replicate(CATCH_UP, jointWith('s1', 's2'))]
  t.deepEqual(await joint(partial), [WITHOUT_CAUSE])
})

test('the report compares the appended voters with the request, unless they agree', async (t) => {
  const reportOf = async (...lines: TraceLines) =>
    (await checkText(traceWith(['JointConsensus'], [changeTo('s1', 's2'), ...lines]))).stdout
  const other = await reportOf(...replicate(CATCH_UP, jointWith('s2')))
  t.regex(other, /voters \["s1"\] and newVoters \["s2"\], which differs from what was requested/)
  t.regex(other, /Line 3 requested ChangeConfiguration with \{"newVoters":\["s1","s2"\]\}/)
  const early = await reportOf(
    act('s1', 'AppendEntries', jointWith('s1', 's2'), [append('s2', [1, 1], [], 1)]),
  )
  t.true(early.includes(WITHOUT_CAUSE))
  t.notRegex(early, /what was requested/)
})

test('a server that catches up is not added in place of the one that was requested', async (t) => {
  const adding = (j: string) =>
    single([request('AddServer', { j }, [NO_OP]), ...replicate(CATCH_UP, { log: WITH_S2 })])
  t.deepEqual([await adding('s2'), await adding('s3')], [[], [WITHOUT_CAUSE]])
})

test('a change that waits for catch-up may end in a later step, but not before the server has caught up', async (t) => {
  const timer = act('s1', 'AppendEntries', jointWith('s1', 's2'), [append('s2', [1, 1], [], 1)])
  t.deepEqual(await joint([changeTo('s1', 's2'), ...replicate(CATCH_UP), timer]), [])
  t.deepEqual(await joint([changeTo('s1', 's2'), timer]), [WITHOUT_CAUSE])
})

test('a trace that shows no request may still add a server that has caught up', async (t) => {
  t.deepEqual(await joint(replicate(CATCH_UP, jointWith('s1', 's2'))), [])
})

test('catch-up outside the configuration passes without sent, but only with true requests', async (t) => {
  const run = (received: typeof CATCH_UP, args: TraceLine['args']) => {
    const lines = [changeTo('s1', 's2'), ...replicate(received, jointWith('s1', 's2'))]
    return joint(
      lines.map(({ sent: _sent, ...line }) =>
        line.action === 'AppendEntries' && args ? { ...line, args } : line,
      ),
    )
  }
  for (const args of [undefined, { j: 's2' }, { j: 's2', n: 1 }])
    t.deepEqual(await run(CATCH_UP, args), [])
  t.deepEqual(await run(CATCH_UP, { j: 's2', n: 2 }), ['AppendEntries.disabled'])
  t.notDeepEqual(await run({ ...CATCH_UP, leaderCommit: 2 }, undefined), [])
})
