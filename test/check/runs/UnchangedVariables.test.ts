import test from 'ava'
import { createLineCompleter } from '../../../src/check/runs/UnchangedVariables.ts'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { createLoggedFields } from '../../../src/safety/LoggedFields.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { act, entry } from '../principles/TraceLines.ts'
import { checkedRunOf, failuresOf } from '../TestTraces.ts'
import { filesOf } from './guide/LoggedRun.ts'
import { readLines } from './Removals.ts'

/** s2 enters term 2, but keeps its vote from term 1. Its line omits the unchanged votedFor. */
const [HEADER, ...LINES] = readLines('test/check/cases/unchanged-not-compared/run.ndjson')

for (const hasFilePerServer of [false, true])
  test(`a vote that an omission declares unchanged is compared${hasFilePerServer ? ', with a file per server' : ''}`, async (t) => {
    const lines = LINES.map((line) => ({ state: {}, ...line }))
    const { verdict, explanation } = await checkTrace(
      filesOf({ header: HEADER, lines, isGenerated: false, hasFilePerServer }),
    )
    t.is(verdict, 'failed')
    t.regex(explanation, /HandleRequestVoteRequest\.votedFor-set/)
    t.regex(explanation, /omits votedFor, which "complete":\["changes"\] declares unchanged/)
  })

for (const header of [{ complete: [] }, { mayLoseLines: true }])
  test(`an omitted vote is unknown with ${JSON.stringify(header)}`, async (t) => {
    t.deepEqual(failuresOf(await checkedRunOf([{ ...HEADER, ...header }, ...LINES])), [])
  })

/** Returns the state of the last line, with the variables that are added to it. */
const lastState = (
  lines: readonly (ObservedState | TraceLine)[],
  header: Partial<TraceHeader> = {},
  logged: object = {},
) => {
  const complete = createLineCompleter(
    { ...HEADER, ...header },
    { ...createLoggedFields(), ...logged },
  )
  return lines
    .map((each) => complete('server' in each ? each : { server: 's1', state: each }))
    .at(-1)?.state
}

test('a variable that the run logs starts with its initial value', (t) => {
  t.deepEqual(lastState([{}], {}, { votedFor: true }), { votedFor: null })
  const initial = { s1: { currentTerm: 3 } }
  t.deepEqual(lastState([{}], { initial }, { currentTerm: true, votedFor: true }), {
    currentTerm: 3,
  })
})

test("a leader's variables are kept for each peer, and only while it leads", (t) => {
  const leads: ObservedState[] = [
    { role: 'Leader', matchIndex: { s2: 1 } },
    { matchIndex: { s3: 2 } },
  ]
  t.deepEqual(lastState([...leads, {}]), { role: 'Leader', matchIndex: { s2: 1, s3: 2 } })
  t.deepEqual(lastState([...leads, { role: 'Follower' }, { role: 'Leader' }]), { role: 'Leader' })
  t.deepEqual(lastState([{ matchIndex: { s2: 1 } }, {}]), {})
})

test('the end of the log follows from the entries, until a snapshot may have moved it', (t) => {
  const appends = { logTail: { from: 3, entries: [entry(2)] } }
  t.deepEqual(lastState([appends, {}]), { lastLogIndex: 3, lastLogTerm: 2 })
  t.deepEqual(lastState([appends, { lastLogIndex: 2 }]), { lastLogIndex: 2 })
  const snapshot = { lastIncludedIndex: 5 }
  t.deepEqual(lastState([appends, { snapshot }, {}]), { snapshot })
  t.deepEqual(lastState([{ log: [entry(2)] }, {}], { options: ['Compaction'] }), { lastLogTerm: 2 })
})

test('a received snapshot may be applied by another thread', (t) => {
  const installs = act('s1', 'HandleInstallSnapshotRequest')
  t.deepEqual(lastState([{ commitIndex: 1, lastApplied: 1 }, installs]), { commitIndex: 1 })
})

test('a restart keeps only the persistent variables, unless the crash may have hidden changes', (t) => {
  const [before, restart] = [{ currentTerm: 1, commitIndex: 1 }, act('s1', 'Restart')]
  t.deepEqual(lastState([before, restart]), { currentTerm: 1 })
  const configured = { configuration: { voters: ['s1'] } }
  t.deepEqual(lastState([configured, restart]), configured)
  t.deepEqual(lastState([configured, restart], { options: ['AsynchronousStorage'] }), {})
  t.deepEqual(lastState([before, restart], { logMayLoseTail: true }), {})
  t.deepEqual(lastState([before, { server: 's1', interrupted: true }, restart]), {})
})
