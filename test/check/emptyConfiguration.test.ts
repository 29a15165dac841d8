/** A joining server may log an empty configuration until its log or snapshot has one. */
import test from 'ava'
import { createProgressTracker } from '../../src/progress/ProgressTracker.ts'
import { BUGGY, CORRECT, EMPTY, HEADER } from './JoiningServers.ts'
import { act } from './principles/TraceLines.ts'
import { readLines, without } from './runs/Removals.ts'
import { checkedRunOf, failuresOf, findingsOf } from './TestTraces.ts'

for (const [title, { header, lines }] of Object.entries(CORRECT))
  test(`a joining server passes if it ${title}`, async (t) => {
    const run = await checkedRunOf([header, ...lines])
    t.is(run.verdict, 'passed', JSON.stringify(findingsOf(run)))
  })

for (const [title, { header, lines }] of Object.entries(BUGGY))
  test(`a server fails if it ${title}`, async (t) => {
    const failures = failuresOf(await checkedRunOf([header, ...lines]))
    t.deepEqual(
      new Set(failures.map((each) => each.split(' at ')[1])),
      new Set([String(lines.length + 1)]),
      failures.join(),
    )
  })

const read = (name: string) =>
  readLines(`test/check/cases/joiner-without-configuration/${name}.ndjson`)

const UNUSED = ['HandleAppendEntriesRequest.configuration-different at 8']

test('a learner may reject a heartbeat without a configuration, but must use the one that it stores', async (t) => {
  t.is((await checkedRunOf(read('correct'))).verdict, 'passed')
  t.deepEqual(failuresOf(await checkedRunOf(read('bug'))), UNUSED)
})

test('an empty configuration that an omission declares unchanged is compared', async (t) => {
  const [header, ...lines] = read('correct')
  const last = lines
    .slice(-1)
    .map(({ state = {}, ...line }) => ({ ...line, state: without(state, 'configuration') }))
  t.deepEqual(failuresOf(await checkedRunOf([header, ...lines.slice(0, -1), ...last])), UNUSED)
})

const FIXED: typeof HEADER = { ...HEADER, options: [], complete: ['steps', 'received'] }
const LEADS_ALONE = [
  act('s4', 'Restart', EMPTY),
  act('s1', 'Timeout', { currentTerm: 1, role: 'Leader' }),
]

test('the monitor still knows the voters after an empty configuration', async (t) => {
  const { violations } = findingsOf(await checkedRunOf([FIXED, ...LEADS_ALONE]))
  t.deepEqual(violations, ['ElectionQuorum at 3'])
})

test('the progress tracker still knows the voters after an empty configuration', (t) => {
  const tracker = createProgressTracker(FIXED)
  for (const line of LEADS_ALONE) tracker.add(line, { file: 'trace', line: 2 })
  t.deepEqual(
    tracker.result().replication?.followers.map(({ server }) => server),
    ['s2', 's3'],
  )
})
