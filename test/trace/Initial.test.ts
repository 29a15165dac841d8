import test from 'ava'
import type { ObservedState } from '../../src/trace/Observed.ts'
import { startOf } from '../../src/trace/Initial.ts'
import type { TraceHeader } from '../../src/trace/RaftTrace.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2'] }

const started = (s1: ObservedState, of: Partial<TraceHeader> = {}) =>
  startOf({ ...header, ...of, initial: { s1 } }, 's1')

const log = [{ term: 1, value: 'x' }]
const follower: ObservedState = { currentTerm: 1, role: 'Follower', log }

test('a server without an entry in header.initial starts in the initial state', (t) => {
  t.like(startOf(header, 's1'), { _tag: 'Right', right: undefined })
  t.like(startOf({ ...header, initial: { s1: follower } }, 's2'), {
    _tag: 'Right',
    right: undefined,
  })
})

test('a server that starts in term 0 defaults to follower', (t) => {
  t.like(started({ currentTerm: 0, log: [] }), { right: { role: 'Follower' } })
})

test('the initial log can be given as logTail, or as a logLength that the snapshot covers', (t) => {
  const snapshot = { lastIncludedIndex: 3, lastIncludedTerm: 1 }
  const logTail = { from: 4, entries: log }
  t.like(started({ currentTerm: 1, role: 'Follower', snapshot, logTail }), { right: { log } })
  t.like(started({ currentTerm: 1, role: 'Follower', snapshot, logLength: 3 }), {
    right: { snapshot, log: [] },
  })
})

test('the initial logTail may include entries that the snapshot covers', (t) => {
  const snapshot = { lastIncludedIndex: 3, lastIncludedTerm: 1 }
  const logTail = { from: 3, entries: [{ term: 1 }, ...log] }
  t.like(started({ currentTerm: 1, role: 'Follower', snapshot, logTail }), { right: { log } })
})

const rejected = test.macro({
  exec: (t, state: ObservedState, message: string, of: Partial<TraceHeader> = {}) => {
    t.like(started(state, of), { _tag: 'Left', left: `the initial state of "s1" ${message}` })
  },
  title: (title = '') => `rejects an initial state with ${title}`,
})

test(
  'no currentTerm',
  rejected,
  { role: 'Follower', log },
  'is missing currentTerm, which cannot be inferred; add it to the header',
)
test(
  'no role and a term above 0',
  rejected,
  { currentTerm: 1, log },
  'is missing role, which cannot be inferred; add it to the header',
)
test(
  'a leader that has no matchIndex',
  rejected,
  { ...follower, role: 'Leader', nextIndex: { s2: 2 } },
  'is missing matchIndex, which cannot be inferred; add it to the header',
)
test(
  'a leader that is missing a variable required by an option',
  rejected,
  { ...follower, role: 'Leader', nextIndex: { s2: 2 }, matchIndex: { s2: 0 } },
  'is missing transferTarget, which cannot be inferred; add it to the header',
  { options: ['LeadershipTransfer'] },
)
test(
  'a candidate that has no votesGranted',
  rejected,
  { ...follower, role: 'Candidate' },
  'is missing votesGranted, which cannot be inferred; add it to the header',
)
test(
  'a snapshot that has no lastIncludedTerm',
  rejected,
  { ...follower, snapshot: { lastIncludedIndex: 2 } },
  'is missing snapshot.lastIncludedTerm, which cannot be inferred; add it to the header',
)
test(
  'a snapshot index above the limit',
  rejected,
  { ...follower, snapshot: { lastIncludedIndex: 2_000_000, lastIncludedTerm: 1 } },
  'has snapshot.lastIncludedIndex 2000000, expected at most 1000000; subtract a fixed offset from every index in the trace',
)
test(
  'a snapshot when ClientSessions is enabled',
  rejected,
  { ...follower, snapshot: { lastIncludedIndex: 2, lastIncludedTerm: 1 } },
  'has a snapshot, which is not supported with ClientSessions because the header cannot describe its sessions; start the trace before the first snapshot',
  { options: ['ClientSessions'] },
)
const noLog =
  'is missing log terms, expected the term of every entry from index 1; add "log":[{"term":...},...]'
test(
  'a logLength but no entries',
  rejected,
  { currentTerm: 1, role: 'Follower', logLength: 2 },
  noLog,
)
test('an entry that has no term', rejected, { ...follower, log: [{ value: 'x' }] }, noLog)
test(
  'a gap before logTail',
  rejected,
  { currentTerm: 1, role: 'Follower', logTail: { from: 2, entries: log } },
  noLog,
)
test(
  'commitIndex past the end of the log',
  rejected,
  { ...follower, commitIndex: 2 },
  'has commitIndex 2, expected a value from 0 to 1; correct it in the header',
)
test(
  'lastApplied above commitIndex',
  rejected,
  { ...follower, commitIndex: 0, lastApplied: 1 },
  'has lastApplied 1, expected a value from 0 to 0; correct it in the header',
)
