/** A run whose requests, executions or values contradict each other never passes, whatever its header says. */
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import type { TraceHeader } from '../../../src/trace/RaftTrace.ts'
import type { CommandResults } from '../../../src/trace/Requests.ts'
import { memoryIo } from '../../cli/memoryIo.ts'
import { cluster, type RunScript } from './RunScript.ts'

type Header = Partial<TraceHeader>

const ALL: Header = { complete: ['steps', 'received', 'changes', 'arrivals'], order: 'real-time' }
const LOSES_TAIL: Header = { ...ALL, logMayLoseTail: true }

const check = async (run: RunScript, ...flags: readonly string[]) => {
  const { io, stdout } = memoryIo({ 'run.ndjson': run.text() })
  const code = await main(['check', 'run.ndjson', ...flags], io)
  return { code, report: stdout().replaceAll(/\s+/g, ' ') }
}

/** Expects an exit code, and a report that matches a pattern. */
const verdict = test.macro<[run: RunScript, code: number, pattern?: RegExp]>(
  async (t, run, code, pattern = /conforms/) => {
    const checked = await check(run)
    t.is(checked.code, code, checked.report)
    t.regex(checked.report, pattern)
  },
)

/** Returns a run in which the command x=1 has arrived once and has been executed once. */
const executed = (header: Header, response: unknown = 'ok') =>
  cluster(header)
    .append({ value: 'x=1' }, { results: { arrived: ['x=1'] } })
    .round({ applied: [{ index: 1, response, writes: { x: 1 } }] })

const tell = (run: RunScript, results: CommandResults, server = 's1') =>
  run.add({ server, results }).round()

const succeeds = (value: unknown, command = 'x=1') => ({ succeeded: [{ command, value }] })

const executeAgain = (run: RunScript) =>
  run.append({ value: 'x=1' }).round({ applied: [{ index: 2, response: 'ok', writes: {} }] })

const HEADERS: Readonly<Record<string, Header>> = {
  'every declaration': ALL,
  'no declaration': {},
  'declared arrivals': { complete: ['arrivals'] },
  'a declared causal order': { complete: ['arrivals'], order: 'causal' },
  logMayLoseTail: LOSES_TAIL,
}

for (const [name, header] of Object.entries(HEADERS)) {
  const byArrivals = header.complete === undefined ? 3 : 1
  test(`a true success passes, with ${name}`, verdict, tell(executed(header), succeeds('ok')), 0)
  test(
    `a success without an entry fails, with ${name}`,
    verdict,
    tell(executed(header), { arrived: ['x=2'], succeeded: ['x=2'] }),
    1,
    /"x=2" had succeeded, but no entry has that command/,
  )
  test(
    `a wrong value fails, with ${name}`,
    verdict,
    tell(executed(header), succeeds('error')),
    1,
    /with "error", but its entry 1 produced "ok"/,
  )
  test(
    `a second execution does not pass, with ${name}`,
    verdict,
    executeAgain(executed(header)),
    byArrivals,
    /was executed 2 times, but arrived once/,
  )
  test(
    `a second answer does not pass, with ${name}`,
    verdict,
    tell(tell(executed(header), { unknown: ['x=1'] }), { succeeded: ['x=1'] }),
    byArrivals,
    /was answered 2 times, but arrived once/,
  )
}

const DOUBTS: Readonly<Record<string, readonly [RunScript, RegExp]>> = {
  'an undeclared arrival': [
    executeAgain(executed({})),
    /suspected: ExecutedAtMostOnce.*Arrivals of commands may be missing.*Next: log the arrival of every/,
  ],
  'an arrival before a Restart': [
    executeAgain(executed(LOSES_TAIL).restart()),
    /suspected: ExecutedAtMostOnce.*A crash may have lost.*remove "logMayLoseTail"/,
  ],
  'a later arrival, in an undeclared order': [
    tell(executeAgain(executed({ complete: ['arrivals'] })).round(), { arrived: ['x=1'] }, 's2'),
    /suspected: ExecutedAtMostOnce.*declare "order":"real-time"/,
  ],
  'a file that ends early': [
    tell(executed({ order: 'per-server' }), succeeds('error')),
    /suspected: ResponseMatchesEntry.*declare "complete":\["steps"\]/,
  ],
  'a lost line': [
    tell(executed({ mayLoseLines: true }), succeeds('error')),
    /suspected: ResponseMatchesEntry.*remove "mayLoseLines"/,
  ],
  'the name of a membership change': [
    tell(
      executed(ALL)
        .append(
          { configuration: { voters: ['s1', 's2'] } },
          { action: 'RemoveServer', args: { j: 's3' } },
        )
        .round(),
      { arrived: ['x=2'], succeeded: ['x=2'] },
    ),
    /suspected: SucceededCommandCommitted.*may be for a membership change or a registration/,
  ],
  'the name of a registration': [
    tell(cluster(ALL).append({ registration: true }, { action: 'RegisterClient' }).round(), {
      arrived: ['x=2'],
      succeeded: ['x=2'],
    }),
    /suspected: SucceededCommandCommitted.*Next: log results only for commands/,
  ],
  'a result for another server': [
    tell(tell(tell(executed(ALL), { arrived: ['x=1'] }, 's2'), succeeds('ok')), succeeds('ok')),
    /s1 answered the command "x=1" more often than it arrived there.*Next: log each result on/,
  ],
  'the response of a skipped entry': [
    tell(
      executed(ALL)
        .append({ value: 'x=1' })
        .round({ applied: [{ index: 2, skipped: true }] }),
      succeeds('error'),
    ),
    /suspected: ResponseMatchesEntry.*Next: log the response of each skipped entry/,
  ],
  'an uncommitted retry': [
    executed(ALL)
      .append({ value: 'x=1' }, { results: { arrived: ['x=1'] } })
      .add({ server: 's1', results: succeeds('error') }),
    /suspected: ResponseMatchesEntry.*Next: log the run until every entry/,
  ],
  'the command of an entry': [
    tell(executed(ALL).append({}, { action: 'ClientRequest' }).round(), succeeds('error')),
    /suspected: ResponseMatchesEntry.*Next: log the value of every entry/,
  ],
}

for (const [excuse, [run, pattern]] of Object.entries(DOUBTS))
  test(`a contradiction is suspected if only ${excuse} can explain it`, verdict, run, 3, pattern)

test(
  'a leader that answers forwarded requests itself may also answer a forwarded retry',
  verdict,
  tell(
    tell(executed(ALL), { arrived: ['x=1', 'x=2'] }, 's2')
      .append({ value: 'x=2' })
      .round(),
    { succeeded: ['x=1', 'x=1', 'x=2'] },
  ),
  0,
)

test(
  'a lost tail does not excuse an execution that precedes it',
  verdict,
  executeAgain(executed(LOSES_TAIL)).round().restart(),
  1,
  /violates ExecutedAtMostOnce/,
)

test(
  'a lost tail does not excuse a wrong value',
  verdict,
  tell(executed(LOSES_TAIL).restart(), succeeds('error')),
  1,
  /violates ResponseMatchesEntry/,
)

test(
  'a declared causal order allows an arrival to be logged after its execution',
  verdict,
  tell(
    executeAgain(executed({ complete: ['arrivals'], order: 'causal' })).round(),
    { arrived: ['x=1'] },
    's2',
  ),
  0,
)

/** Returns a run in which s2 serves the value from before s1's commit. */
const staleRead = (header: Header) =>
  executed(header)
    .add({ server: 's2', reads: { begun: ['r'] } })
    .add({ server: 's1', reads: { begun: ['own'] } })
    .round({}, { reads: { served: [{ id: 'r', key: 'x', value: null }] } })

test(
  'a stale value fails in real time',
  verdict,
  staleRead(ALL),
  1,
  /ReadMatchesState.*served=\[\{"id":"r"/,
)
test(
  'a stale value is suspected in an undeclared order',
  verdict,
  staleRead({}),
  3,
  /suspected: ReadMatchesState/,
)
test('a causal order cannot show a stale value', verdict, staleRead({ order: 'causal' }), 0)

/** Returns a run of a counter, whose clients get the given values. */
const counter = (values: readonly number[]) =>
  values.reduce(
    (run, value, k) =>
      run.append({ value: 'incr' }, { results: { arrived: ['incr'] } }).round({
        applied: [{ index: k + 1, response: k + 1 }],
        results: succeeds(value, 'incr'),
      }),
    cluster(ALL),
  )

const COUNTS = Array.from({ length: 70 }, (_, k) => k + 1)

test('a counter passes', verdict, counter(COUNTS), 0)
test(
  'a wrong value fails, however often its command was repeated',
  verdict,
  counter([...COUNTS, -1]),
  1,
  /with -1, but its entry 71 produced 71/,
)
test(
  'two clients of a counter must not get the same value',
  verdict,
  counter([1, 2, 2]),
  3,
  /with 2, which is another request's response/,
)

test('a command that runs again without a session may be a retry, so its rule is partly checked', async (t) => {
  const { code, report } = await check(
    counter([1, 2]),
    '--require',
    'ExecutedAtMostOnce',
    '--verbose',
  )
  t.is(code, 3)
  t.regex(report, /ExecutedAtMostOnce: partly checked .*run again without a SessionRequest/)
  t.is((await check(counter([1]), '--require', 'ExecutedAtMostOnce')).code, 0)
})

const twice = (first: unknown, second: unknown) =>
  [first, second].reduce<RunScript>(
    (run, value) => tell(run, { arrived: ['x=1'], ...succeeds(value) }),
    cluster(ALL).append({ value: 'x=1' }).round(),
  )

test('a retry may get the saved value', verdict, twice('a', 'a'), 0)
test(
  'two successes of one entry must have the same value, even if no line shows its response',
  verdict,
  twice('a', 'b'),
  1,
  /with "b", but another success of the same request had "a"/,
)

test(
  "two successes of a session's request must have the same value",
  verdict,
  [1, 2].reduce(
    (run, index) =>
      run
        .append(
          { value: 'x=1', clientId: 1, sequenceNum: 1 },
          {
            action: 'SessionRequest',
            args: { c: 1, n: 1, v: 'x=1' },
            results: { arrived: ['x=1'] },
          },
        )
        .round({
          applied: [{ index, skipped: index > 1, response: index }],
          results: succeeds(index),
        }),
    cluster(ALL),
  ),
  3,
  /another success of the same request had 1.*list a rejected retry under "unknown"/,
)

/** Returns a run that reads keys which no command has written. */
const unwritten = (header: Header, ...reads: readonly (readonly [string, unknown])[]) =>
  reads.reduce(
    (run, [key, value]) =>
      run
        .add({ server: 's1', reads: { begun: ['r'] } })
        .round({ reads: { served: [{ id: 'r', key, value }] } }),
    executed(header),
  )

for (const value of [null, '', 0, false, [], {}])
  test(`an unwritten key may be ${JSON.stringify(value)}`, verdict, unwritten(ALL, ['y', value]), 0)

test('two unwritten keys confirm any value', verdict, unwritten(ALL, ['y', 'no'], ['z', 'no']), 0)
test(
  'the value of a single unwritten key may be from an uncommitted write',
  verdict,
  unwritten(ALL, ['y', 'no'], ['y', 'no']),
  3,
  /no entry through index 1 writes that value.*"initialValue"/,
)
test('the header confirms it', verdict, unwritten({ ...ALL, initialValue: 'no' }, ['y', 'no']), 0)
test(
  'the header refutes any other value',
  verdict,
  unwritten({ ...ALL, initialValue: null }, ['y', '']),
  1,
  /with the value "", but the value at index 1 is null/,
)
test(
  'unwritten keys have one value',
  verdict,
  unwritten(ALL, ['y', ''], ['z', 0]),
  1,
  /with the value 0, but the value at index 1 is ""/,
)

test('--verbose says that read values are unchecked only if they are', async (t) => {
  const withoutValue = executed(ALL)
    .add({ server: 's1', reads: { begun: ['r'] } })
    .round({ reads: { served: ['r'] } })
  t.regex((await check(withoutValue, '--verbose')).report, /the values that reads returned/)
  t.notRegex(
    (await check(unwritten(ALL, ['x', 1]), '--verbose')).report,
    /the values that reads returned/,
  )
})

const LONG = 'p'.repeat(5000)

test(
  'a report shows where two long responses differ',
  verdict,
  tell(executed(ALL, `${LONG}-left`), succeeds(`${LONG}-right`)),
  1,
  /with \.\.\. p+-right", but its entry 1 produced \.\.\. p+-left"/,
)

test(
  "a report shows where two replicas' responses differ, whatever the order of their keys",
  verdict,
  executed(ALL, { a: LONG, b: 1 }).round(
    {},
    { applied: [{ index: 1, response: { b: 2, a: LONG } }] },
  ),
  1,
  /response \.\.\. p+","b":1\} and.* response \.\.\. p+","b":2\} on another/,
)
