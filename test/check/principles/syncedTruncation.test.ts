/** A follower that syncs a truncation before the entries that follow it, at several levels of logging. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { checkedRunOf, findingsOf } from '../TestTraces.ts'

/** On line 13, s1 replaces its entry from term 1 with one from term 2. Line 14 syncs only the truncation. */
const TRUNCATED = readFileSync('test/check/principles/truncation-synced-first.ndjson', 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => JSON.parse(line) as object)

const ACKNOWLEDGMENT = {
  type: 'AppendEntriesResponse',
  dest: 's2',
  term: 2,
  success: true,
  matchIndex: 1,
} as const

const sync = (durableIndex: number, ...sent: NonNullable<TraceLine['sent']>): TraceLine => ({
  server: 's1',
  action: 'CompleteWrite',
  state: { currentTerm: 2, lastLogIndex: 1, lastLogTerm: 2, durableIndex },
  sent,
})

/** Restarts s1 with a no-op from each of the given terms. */
const restart = (...terms: readonly number[]): TraceLine => ({
  server: 's1',
  action: 'Restart',
  state: {
    currentTerm: 2,
    log: terms.map((term) => ({ term, value: null })),
    lastLogIndex: terms.length,
    durableIndex: terms.length,
  },
  sent: [],
})

const runOf = (rest: readonly TraceLine[], omitted: readonly string[] = []) =>
  checkedRunOf(
    [...TRUNCATED, ...rest]
      .map((line) => JSON.stringify(line, (k, v: unknown) => (omitted.includes(k) ? undefined : v)))
      .join('\n'),
  )

const OMISSIONS = [[], ['durableIndex'], ['sent'], ['durableIndex', 'sent'], ['action']]

for (const [title, rest] of Object.entries({
  'the run ends': [],
  'the next sync covers the entry': [sync(1, ACKNOWLEDGMENT)],
  'a crash leaves neither entry': [restart()],
  'a crash follows the second sync': [sync(1, ACKNOWLEDGMENT), restart(2)],
}))
  test(`a truncation is synced first, and ${title}`, async (t) => {
    for (const omitted of OMISSIONS)
      t.is((await runOf(rest, omitted)).verdict, 'passed', omitted.join())
  })

for (const [title, [rest, finding]] of Object.entries({
  'acknowledges the entry before it is durable': [
    [sync(0, ACKNOWLEDGMENT)],
    'AcknowledgedEntriesDurable at 15',
  ],
  'loses the acknowledged entry': [
    [sync(1, ACKNOWLEDGMENT), restart()],
    'AcknowledgedEntriesKept at 16',
  ],
  'loses the synced entry': [[sync(1), restart()], 'Restart.log-shorter at 16'],
  'syncs again without any progress': [[sync(0)], 'CompleteWrite.durableIndex-lower at 15'],
} as const))
  test(`a follower fails if it syncs a truncation, and then ${title}`, async (t) => {
    const run = await runOf(rest)
    const { violations, unexplained } = findingsOf(run)
    t.deepEqual([run.verdict, [...violations, ...unexplained][0]], ['failed', finding])
  })

test('a follower fails if it syncs a truncation, and then recovers the deleted entry', async (t) => {
  for (const omitted of [[], ['durableIndex']])
    t.regex(findingsOf(await runOf([restart(1)], omitted)).unexplained.join(), /\.log-\w+ at 15$/)
})

test('without durableIndex, a truncation accounts for only one more sync', async (t) => {
  for (const rest of [
    [sync(1), restart()],
    [sync(1), sync(1)],
  ])
    t.is((await runOf(rest, ['durableIndex'])).verdict, 'failed')
})

test('a line without durableIndex may list the sync of a truncation in actions', async (t) => {
  const lines = [...TRUNCATED, sync(1, ACKNOWLEDGMENT)].map((line) =>
    JSON.stringify(line)
      .replace('"action":"CompleteWrite"', '"actions":["CompleteWrite"]')
      .replace(/,"durableIndex":\d/, ''),
  )
  t.is((await checkedRunOf(lines.join('\n'))).verdict, 'passed')
})
