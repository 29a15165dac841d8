/** Tests the rules that follow a request from its arrival to the value that its client gets. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { main } from '../../src/cli/program.ts'
import type { SafetyRule } from '../../src/safety/Rules.ts'
import { WINDOW_SIZE } from '../../src/safety/Window.ts'
import type { ObservedEntry } from '../../src/trace/Observed.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import type { AppliedEntry } from '../../src/trace/Requests.ts'
import { memoryIo } from '../cli/memoryIo.ts'
import { slowTest, sweepSize } from '../Sweep.ts'
import { correctRun, monitorTrace } from './adversary/Verdicts.ts'
import {
  apply,
  arrive,
  BEGIN,
  ELECTED,
  executions,
  HEADER,
  reads,
  responses,
  serve,
  statusOf,
  succeed,
  successes,
  suspicionIn,
} from './requests/SoleVoter.ts'
import { monitorLines } from './ScriptedTraces.ts'

const checkCase = async (name: string, edit = (text: string): string => text) => {
  const text = edit(readFileSync(`test/safety/requests/${name}.ndjson`, 'utf8'))
  const { io, stdout } = memoryIo({ 'run.ndjson': text })
  return { code: await main(['check', 'run.ndjson'], io), report: stdout() }
}

/** Each trace is a model's reconstruction of a bug in a small Raft, and not a run of the cited system. */
const CASES: Readonly<Record<string, RegExp>> = {
  'success-of-no-entry': /the command "a" had succeeded, but no entry has that command/,
  'answered-twice': /"x" was answered 2 times, but arrived once[^]*unknown=\["x"\]/,
  'succeeded-twice': /violates AnsweredAtMostOnce/,
  // RedisLabs/redisraft#26
  'responses-crossed': /s2 responded to the command "b" with 2, but its entry 4 produced 3/,
  // fluree/db#1839
  'forwarded-twice':
    /"add" of entry 4 was executed 2 times, but arrived once[^]*arrival of every command/,
  // CurvineIO/curvine#676
  'retry-changes-digest': /Request 1 of client 1 was executed twice, in entries 2 and 3/,
  'proxy-logs-request': /s2 is not the leader, and appends nothing.*\n.*"results":\{"arrived"/,
}

for (const [name, message] of Object.entries(CASES))
  test(`check fails ${name}, and says why`, async (t) => {
    const { code, report } = await checkCase(name)
    t.is(code, 1)
    t.regex(report, message)
  })

test('a follower that logs a command as arrived conforms', async (t) => {
  const { code } = await checkCase('proxy-logs-request', (text) =>
    text.replace(
      /.*"s2","action":"ClientRequest".*/,
      '{"server":"s2","results":{"arrived":["a"]}}',
    ),
  )
  t.is(code, 0)
})

test('"executed" without lastApplied, or a success without its command, is bad input', async (t) => {
  const ending = (line: string) => checkCase('success-of-no-entry', (text) => `${text}${line}\n`)
  t.is((await ending('{"server":"s1","executed":"b"}')).code, 2)
  t.is((await ending('{"server":"s1","results":{"succeeded":[{"value":1}]}}')).code, 2)
})

const TWICE = [apply(1, 'a', {}), apply(2, 'a', {})]

test('each arrival allows one execution, and a skipped entry needs none', (t) => {
  t.is(executions([arrive('a'), ...TWICE]), 'violated')
  t.is(executions([arrive('a'), arrive('a'), ...TWICE]), 'partly checked')
  t.is(executions([arrive('a'), apply(1, 'a', {}), apply(2, 'a', { skipped: true })]), 'checked')
})

test('an entry that is applied again, or by another server, counts once', (t) => {
  const again = ['s1', 's2'].map((server) => ({ server, applied: [{ index: 1 }] }))
  t.is(executions([arrive('a'), apply(1, 'a', {}), ...again]), 'checked')
})

test('two committed entries are not two executions unless the lines say so', (t) => {
  t.is(executions([arrive('a'), apply(1, 'a', {}), apply(2, 'a')]), 'partly checked')
})

test('a missing arrival is only suspected, unless the header declares that all are logged', (t) => {
  for (const header of [{ complete: ['changes', 'steps'] }, { inFlight: 'unknown' }] as const) {
    t.is(executions([arrive('a'), ...TWICE], header), 'partly checked')
    t.is(suspicionIn([arrive('a'), ...TWICE], header), 'ExecutedAtMostOnce')
    t.is(suspicionIn([arrive('a'), arrive('a'), ...TWICE], header), undefined)
    t.is(suspicionIn(TWICE, header), undefined)
  }
  t.is(executions([arrive('a'), ...TWICE], { complete: ['changes', 'arrivals'] }), 'violated')
})

test('an entry that a Restart shows first may have lost its arrival', (t) => {
  const log = [{ term: 1, value: 'a' }]
  const recovers: TraceLine = {
    server: 's1',
    action: 'Restart',
    state: { role: 'Leader', currentTerm: 2, log, commitIndex: 1, lastApplied: 1 },
    applied: [{ index: 1 }],
  }
  const retry = (index: number) => apply(index, { term: 2, value: 'a' }, {})
  const lines = [recovers, arrive('a'), retry(2)]
  t.is(executions(lines), 'violated')
  t.is(executions(lines, { logMayLoseTail: true }), 'not checked')
  t.is(suspicionIn(lines, { logMayLoseTail: true }), undefined)
  t.is(suspicionIn([...lines, retry(3)], { logMayLoseTail: true }), 'ExecutedAtMostOnce')
})

test('an arrival may be logged after its execution, unless the order is real-time', (t) => {
  const lines = [apply(1, 'a', {}), apply(2, 'b'), arrive('a')]
  t.is(executions(lines), 'violated')
  t.is(executions([apply(1, 'a', {}), arrive('a')], { order: 'causal' }), 'checked')
})

test('a command of the initial log needs no arrival', (t) => {
  const initial = {
    s1: { currentTerm: 1, role: 'Follower', log: [{ term: 1, value: 'a' }] },
  } as const
  const applies: TraceLine = {
    server: 's1',
    state: { commitIndex: 1, lastApplied: 1 },
    applied: [{ index: 1 }],
  }
  t.deepEqual(monitorLines([applies], { ...HEADER, initial }).violations, [])
})

test('a failure of a request from before the trace does not count against its retry', (t) => {
  const fails: TraceLine = { server: 's2', results: { failed: ['a'] } }
  const retried = (log: readonly ObservedEntry[], ...lines: readonly TraceLine[]) =>
    monitorLines(
      [
        { ...ELECTED, state: { ...ELECTED.state, currentTerm: 2 } },
        arrive('b'),
        ...lines,
        apply(1, { term: 2, value: 'b' }, {}),
        apply(2, { term: 2, value: 'a' }, {}),
      ],
      { ...HEADER, initial: { s2: { currentTerm: 1, role: 'Follower', log } } },
    ).rules.ExecutedAtMostOnce.status
  t.is(retried([], fails, arrive('a')), 'checked')
  t.is(retried([{ term: 1, value: 'a' }], arrive('a'), fails), 'checked')
  t.is(retried([{ term: 1 }], arrive('a'), fails), 'checked')
  t.is(retried([{ term: 1, value: 'a' }], arrive('a'), fails, fails), 'violated')
  t.is(retried([{ term: 1, value: 'c' }], arrive('a'), fails), 'violated')
})

test('a definite failure of a forwarded command forbids its execution, and an unknown outcome does not', (t) => {
  const answering = (outcome: string) => [
    arrive('a'),
    apply(1, 'a', {}),
    { server: 's2', results: { [outcome]: ['a'] } },
  ]
  const [violation] = monitorLines([ELECTED, ...answering('failed')], HEADER).violations
  t.is(
    violation?.message,
    'The command "a" of entry 1 was executed once, but arrived once and definitely failed once.',
  )
  t.is(executions(answering('unknown')), 'checked')
})

test('a retry that arrives after an execution on a line of its own does not justify it', (t) => {
  const executes: TraceLine = { server: 's1', applied: [{ index: 2 }] }
  t.is(
    executions([arrive('a'), apply(1, 'a', {}), apply(2, 'a'), executes, arrive('a')]),
    'violated',
  )
})

test('"executed" shows that a retry was executed again after another command', (t) => {
  const retry = { value: 'a', clientId: 1, sequenceNum: 1 }
  const ending = (executed: string) => [
    { ...apply(1, retry), executed: 'a' },
    { ...apply(2, 'b'), executed: 'b' },
    { ...apply(3, retry), executed },
  ]
  t.is(executions(ending('a'), { complete: ['changes'] }), 'violated')
  t.not(executions(ending('b'), { complete: ['changes'] }), 'violated')
})

test('servers must agree on the response and the writes of an entry, and on whether it is skipped', (t) => {
  const digests = statusOf('StateMachineDigest')
  const second = (effect: Omit<AppliedEntry, 'index'>) =>
    digests([
      apply(1, 'a', { response: 1, writes: { x: 1 } }),
      { server: 's2', applied: [{ index: 1, ...effect }] },
    ])
  t.is(second({ response: 2 }), 'violated')
  t.is(second({ skipped: true }), 'violated')
  t.is(second({ writes: { x: 2 } }), 'violated')
  t.not(second({ response: 1 }), 'violated')
  t.not(second({ writes: { x: 1 } }), 'violated')
})

test("a value may be the response of any of its command's entries, whatever the order of its keys", (t) => {
  const lines = [apply(1, 'a', { response: { x: 1, y: 2 } }), apply(2, 'a', { response: null })]
  t.is(responses([...lines, succeed('a', { y: 2, x: 1 }), succeed('a', null)]), 'not checked')
  t.is(responses([...lines.slice(0, 1), succeed('a', { y: 2, x: 1 })]), 'checked')
  t.is(responses([...lines, succeed('a', { x: 1 })]), 'violated')
})

test('a value is not checked while an entry with its command lacks a response', (t) => {
  t.is(
    responses([apply(1, 'a', { response: 1 }), apply(2, 'a', {}), succeed('a', 2)]),
    'not checked',
  )
})

test("a session's skipped retry has the saved response, unless a line gives another", (t) => {
  const request = { value: 'a', clientId: 1, sequenceNum: 1 }
  const answering = (value: unknown, retry: ObservedEntry, effect = {}) =>
    responses([
      apply(1, request, { response: 1 }),
      apply(2, retry, { skipped: true, ...effect }),
      succeed('a', value),
    ])
  t.is(answering(1, request), 'checked')
  t.is(answering(2, request), 'violated')
  t.is(answering('expired', request, { response: 'expired' }), 'checked')
  t.is(answering(2, { ...request, clientId: 2 }), 'not checked')
})

test("with one file per server, a retry's entry may be read after its value", (t) => {
  const lines = [apply(1, 'a', { response: 1 }), succeed('a', 2), { server: 's2', state: {} }]
  const retried = [...lines, apply(2, 'a', { response: 2 })]
  t.not(responses(retried, { order: 'per-server' }), 'violated')
  t.is(responses(lines, { order: 'per-server' }), 'violated')
  t.is(responses(lines, { order: 'per-server', complete: ['changes'] }), 'not checked')
})

test('a success without an entry is a violation only if every entry and every server is logged', (t) => {
  const success = { server: 's2', results: { succeeded: ['b'] } }
  const snapshot = { lastIncludedIndex: 1, lastIncludedTerm: 1 }
  const compacted = { s1: { currentTerm: 1, role: 'Follower', snapshot } } as const
  t.is(successes([apply(1, 'a'), success]), 'violated')
  t.is(successes([apply(1, {}), success]), 'not checked')
  t.is(successes([apply(1, 'a'), success], { complete: ['changes'] }), 'violated')
  const cut = { complete: ['changes'], order: 'per-server' } as const
  t.is(successes([apply(1, 'a'), success], cut), 'not checked')
  t.is(suspicionIn([apply(1, 'a'), success], cut), 'SucceededCommandCommitted')
  const header = { ...HEADER, initial: compacted }
  t.deepEqual(monitorLines([success], header).violations, [])
})

test("an entry without a command excuses a success only if it may be a client's", (t) => {
  const success = { server: 's2', results: { arrived: ['b'], succeeded: ['b'] } }
  const header = { complete: ['changes'] } as const
  const [unknown, known] = [
    (k: number) => apply(k, {}),
    (k: number) => apply(k, 'a', { response: 1 }),
  ]
  t.is(suspicionIn([unknown(1), success], header), undefined)
  t.is(suspicionIn([known(1), unknown(2), success], header), undefined)
  t.is(suspicionIn([unknown(1), known(2), success], header), 'SucceededCommandCommitted')
  t.is(suspicionIn([unknown(1), known(2), succeed('a', 2)], header), 'ResponseMatchesEntry')
})

test('each configuration or registration accounts for one name that succeeds without an entry', (t) => {
  const succeeding = (...succeeded: readonly string[]) => ({ server: 's1', results: { succeeded } })
  const configuration = { voters: ['s1'], learners: ['s2'] }
  for (const entry of [{ configuration }, { registration: true } as const]) {
    t.is(successes([apply(1, entry), succeeding('join', 'join')]), 'not checked')
    t.is(successes([apply(1, entry), succeeding('join', 'a')]), 'violated')
  }
})

test('a last line that omits the log hides a wrong result only if it may append a command', (t) => {
  const header = { complete: ['steps'], order: 'causal' } as const
  const { state, ...step } = apply(1, 'a', { response: 1 })
  const applied = { ...step, state: { ...ELECTED.state, ...state, log: [{ term: 1, value: 'a' }] } }
  const violated = (last: TraceLine) =>
    monitorLines([ELECTED, applied, succeed('b', 1), succeed('a', 2), last], {
      ...HEADER,
      ...header,
    }).violations.length
  t.is(violated(BEGIN), 2)
  t.is(violated({ server: 's1', action: 'AppendEntries' }), 2)
  t.is(violated({ server: 's2', action: 'HandleAppendEntriesRequest' }), 2)
  t.is(violated({ server: 's1', action: 'ClientRequest' }), 0)
  t.is(violated({ server: 's1', state: { commitIndex: 2 } }), 0)
  t.is(violated({ ...BEGIN, sent: [] }), 0)
})

const set = (index: number, key: string): TraceLine =>
  apply(index, `c${index}`, { writes: { [key]: index } })

test('a read may have any value from its beginning through lastApplied, and no other', (t) => {
  const lines = [set(1, 'x'), set(2, 'x'), BEGIN, set(3, 'x'), set(4, 'y')]
  t.deepEqual(
    [null, 1, 2, 3, 4].map((value) => reads([...lines, serve('x', value)])),
    ['violated', 'violated', 'checked', 'checked', 'violated'],
  )
  t.is(
    monitorLines([ELECTED, ...lines, serve('x', 1)], { ...HEADER, complete: ['changes'] })
      .violations[0]?.message,
    's1 served read "r" of the key "x" with the value 1, but the value at index 4 is 3, and was never 1 from index 2 on.',
  )
})

test('a read must reflect a command that has succeeded, even if its leader has not applied it', (t) => {
  const { state, ...step } = apply(1, 'a')
  const committed = { ...step, state: { ...state, lastApplied: 0 } }
  const freshness = statusOf('ReadFreshness')
  t.is(freshness([committed, BEGIN, serve('x', null)]), 'checked')
  t.is(freshness([committed, succeed('a', 1), BEGIN, serve('x', null)]), 'violated')
})

test('a command whose writes are unknown hides a key until its next write', (t) => {
  for (const unknown of [apply(2, 'c'), apply(2, 'c', {})]) {
    t.is(reads([set(1, 'x'), unknown, set(3, 'y'), BEGIN, serve('x', 2)]), 'not checked')
    t.is(reads([set(1, 'x'), unknown, set(3, 'x'), BEGIN, serve('x', 2)]), 'violated')
  }
  t.is(reads([set(1, 'x'), apply(2, 'c', { skipped: true }), BEGIN, serve('x', 2)]), 'violated')
})

test('the effects of entries may be logged in any order, also after "executed"', (t) => {
  const late = (index: number): TraceLine => ({
    server: 's2',
    applied: [{ index, writes: { x: index } }],
  })
  const lines = [arrive('a'), arrive('b'), apply(1, 'a'), apply(2, 'a')]
  const executed = [...lines, { ...apply(3, 'b'), executed: 'b' }]
  t.is(executions([...executed, late(2), late(1)]), 'violated')
  t.is(executions([arrive('a'), ...executed, late(3), late(2), late(1)]), 'partly checked')
  t.is(reads([...executed, late(3), late(1), BEGIN, serve('x', 1)]), 'violated')
  t.is(reads([...executed, late(3), late(1), BEGIN, serve('x', 3)]), 'checked')
  t.is(reads([...executed, late(1), late(2), BEGIN, serve('x', 3)]), 'not checked')
})

/** Returns the line with its first value replaced, or undefined if it has none. */
const withWrongValue = (line: TraceLine, field: 'succeeded' | 'served'): TraceLine | undefined => {
  const text = JSON.stringify(line)
  const wrong = text.replace(new RegExp(`("${field}":\\[\\{[^}]*"value":)[^}]*`), '$1"wrong"')
  return wrong === text ? undefined : (JSON.parse(wrong) as TraceLine)
}

test("a wrong value or a missing arrival in the adversary's runs is reported", (t) => {
  const edits: readonly (readonly [SafetyRule, (line: TraceLine) => TraceLine | undefined])[] = [
    ['ResponseMatchesEntry', (line) => withWrongValue(line, 'succeeded')],
    ['ReadMatchesState', (line) => withWrongValue(line, 'served')],
  ]
  const found = new Set<SafetyRule>()
  for (let seed = 0; seed < sweepSize(60, 12); seed++) {
    const { clients, switches } = correctRun(seed)
    const { header, lines } = clients
    // Such a run may end before it applies the entry that a value is about.
    if (switches.includes('respondOnCommit') || switches.includes('repeatCommands')) continue
    for (const [rule, edit] of edits) {
      const position = lines.findLastIndex(edit)
      if (position < 0) continue
      const edited = lines.map((line, k) => (k === position && edit(line)) || line)
      t.is(monitorTrace({ header, lines: edited }).rules[rule].status, 'violated', `seed ${seed}`)
      found.add(rule)
    }
    if (!lines.some(({ applied }) => applied)) continue
    const unasked = lines.map((line) => ({ ...line, results: { ...line.results, arrived: [] } }))
    t.is(monitorTrace({ header, lines: unasked }).violations[0]?.rule, 'ExecutedAtMostOnce')
  }
  t.is(found.size, edits.length)
})

slowTest(
  'a forgotten command causes no violation, and a wrong success is still found after it',
  (t) => {
    const length = 2 * WINDOW_SIZE + 10
    const lines = [
      ELECTED,
      arrive('c1'),
      ...Array.from({ length }, (_, k) => [arrive(`c${k + 1}`), set(k + 1, `k${k}`)]).flat(),
      succeed('c1', 1),
      apply(length + 1, 'c1', { writes: {} }),
      BEGIN,
      serve('k0', 1),
      { server: 's2', results: { arrived: ['never'], succeeded: ['never'] } },
    ]
    const { violations } = monitorLines(lines, HEADER)
    t.is(violations.length, 1)
    t.regex(violations[0]?.message ?? '', /"never" had succeeded/)
  },
)
