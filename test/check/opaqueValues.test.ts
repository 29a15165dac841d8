/** Runs whose values are integers of any size, and whose client IDs are not log indexes. */
import test from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'
import { largeNumber } from '../../src/trace/LargeNumbers.ts'
import { checkedRunOf } from './TestTraces.ts'

const textOf = (header: object, lines: readonly object[]): string =>
  [
    { format: 'raft-trace', version: 1, servers: ['s1', 's2'], initialVoters: ['s1'], ...header },
    { server: 's1', action: 'Timeout' },
    { server: 's1', action: 'BecomeLeader' },
    ...lines,
  ]
    .map((line) => JSON.stringify(line))
    .join('\n')

const COMPLETE = {
  options: ['ClientSessions', 'Compaction', 'SingleServerChanges', 'CatchUp'],
  complete: ['steps', 'received', 'arrivals'],
  order: 'real-time',
}

/** Returns the lines in which s1, the only voter, appends, commits and applies one entry. */
const commit = (index: number, action: string, args: object, entry: object, applied?: object) => {
  const state = { currentTerm: 1, role: 'Leader', lastLogIndex: index }
  const logTail = { from: index, entries: [{ term: 1, ...entry }] }
  const results = 'v' in args ? { arrived: [args.v] } : {}
  return [
    { server: 's1', action, args, state: { ...state, logTail }, sent: [], results },
    {
      server: 's1',
      actions: ['AdvanceCommitIndex', 'ApplyEntry'],
      state: { ...state, commitIndex: index, lastApplied: index },
      sent: [],
      applied: applied ? [{ index, ...applied }] : [],
    },
  ]
}

const register = (index: number) => commit(index, 'RegisterClient', {}, { registration: true })

const request = (index: number, c: unknown, n: number, applied: object = {}) => {
  const entry = { value: 'incr', clientId: c, sequenceNum: n }
  return commit(index, 'SessionRequest', { c, n, v: 'incr' }, entry, applied)
}

const answered = (response: string, value: string): string =>
  textOf(COMPLETE, [
    ...commit(
      1,
      'ClientRequest',
      { v: 'now' },
      { value: 'now' },
      { response: largeNumber(response) },
    ),
    { server: 's1', results: { succeeded: [{ command: 'now', value: largeNumber(value) }] } },
    ...commit(2, 'ClientRequest', { v: 'x' }, { value: 'x' }, {}),
  ])

test('a client that gets another large integer than the response fails the run', async (t) => {
  const { verdict, explanation } = await checkTrace(
    answered('1790000000000000001', '1790000000000000100'),
  )
  t.is(verdict, 'failed')
  t.regex(explanation, /1790000000000000001/)
  t.regex(explanation, /1790000000000000100/)
  t.is((await checkTrace(answered('1e21', '1000000000000000000000'))).verdict, 'passed')
})

test('two executions whose responses differ only beyond 53 bits fail the run', async (t) => {
  const twice = (again: string) =>
    textOf(COMPLETE, [
      ...request(1, 7, 1, { response: largeNumber('1790000000000000001') }),
      { server: 's1', applied: [{ index: 1, response: largeNumber(again) }] },
    ])
  t.is((await checkTrace(twice('1790000000000000100'))).verdict, 'failed')
  t.is((await checkTrace(twice('1790000000000000001'))).verdict, 'passed')
})

const INT64 = largeNumber('2861254411739201234')

const findingsIn = async (lines: readonly object[], header = {}): Promise<readonly unknown[]> => {
  const run = await checkedRunOf(textOf({ ...COMPLETE, ...header }, lines))
  return run.verdict === 'passed'
    ? []
    : [run.verdict, ...run.safety.violations.map(({ rule }) => rule)]
}

for (const id of [7, -7, INT64, '3f2a-11', 'Nil', 'a_b'])
  test(`a retry of the client ${JSON.stringify(id)} must not be executed`, async (t) => {
    for (const start of [register(1), request(1, 8, 1)]) {
      const retried = (applied: object) => [
        ...start,
        ...request(2, id, 1, { response: 1 }),
        ...request(3, id, 1, applied),
      ]
      t.deepEqual(await findingsIn(retried({ skipped: true })), [])
      t.deepEqual(await findingsIn(retried({ response: 2 })), ['failed', 'ExecutedAtMostOnce'])
    }
  })

test('two client IDs are the same only if they have the same digits', async (t) => {
  const both = (a: unknown, b: unknown) => findingsIn([...request(1, a, 1), ...request(2, b, 1)])
  t.deepEqual(await both(INT64, largeNumber('2861254411739201235')), [])
  t.deepEqual(await both(INT64, INT64.rawJSON), ['failed', 'ExecutedAtMostOnce'])
  t.deepEqual(await both(7, '7'), ['failed', 'ExecutedAtMostOnce'])
})

test('an entry must have the client ID of its request', async (t) => {
  const entry = { value: 'x', clientId: 'b', sequenceNum: 1 }
  const lines = commit(1, 'SessionRequest', { c: 'a', n: 1, v: 'x' }, entry, {})
  const { verdict, explanation } = await checkTrace(textOf(COMPLETE, lines))
  t.is(verdict, 'failed')
  t.regex(explanation, /clientId of entry 1 = "b" \(expected "a"\)/)
})

/** Returns the lines in which s1 takes a snapshot of its whole log, and sends its sessions to s2. */
const sendSessions = (index: number, sessions: readonly object[]) => [
  ...commit(index + 1, 'AddLearner', { j: 's2' }, { configuration: { learners: ['s2'] } }),
  { server: 's1', action: 'TakeSnapshot', state: { snapshot: { lastIncludedIndex: index + 1 } } },
  {
    server: 's1',
    action: 'InstallSnapshot',
    sent: [{ type: 'InstallSnapshotRequest', dest: 's2', data: [{ sessions }, { state: 'x' }] }],
  },
]

for (const registers of [true, false])
  test(`a snapshot has the session of each opaque client ID, ${registers ? 'with' : 'without'} registrations`, async (t) => {
    const start = registers ? [1, 2, 3].flatMap(register) : []
    const at = start.length / 2
    const lines = [...start, ...request(at + 1, 'a', 1), ...request(at + 2, INT64, 5)]
    const a = { clientId: 'a', sequenceNum: 1, lastIndex: at + 1 }
    const b = { clientId: INT64, sequenceNum: 5, lastIndex: at + 2 }
    const unused = registers ? [{ clientId: 'c', sequenceNum: 0, lastIndex: 3 }] : []
    const verdictWith = async (sessions: readonly object[], header = {}) =>
      (await findingsIn([...lines, ...sendSessions(at + 2, sessions)], header))[0] ?? 'passed'
    t.is(await verdictWith([a, b, ...unused]), 'passed')
    t.is(await verdictWith([a, { sequenceNum: 5 }, ...unused]), 'passed')
    t.is(await verdictWith([b], { maxSessions: 1 }), 'passed')
    t.is(await verdictWith([a, ...unused]), 'failed')
    t.is(await verdictWith([a, { ...b, sequenceNum: 4 }, ...unused]), 'failed')
    t.is(await verdictWith([a, b, { clientId: 'c', sequenceNum: 1 }]), 'failed')
  })
