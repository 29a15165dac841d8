/** Tests Leader Completeness for entries that no leader is seen to commit. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import type { ObservedState } from '../../src/trace/Observed.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { checkedRunOf, findingsOf } from '../check/TestTraces.ts'
import { leader, monitorLines } from './ScriptedTraces.ts'

const violationsIn = async (name: string) => {
  const trace = readFileSync(`test/check/cases/${name}/run.ndjson`, 'utf8')
  return findingsOf(await checkedRunOf(trace)).violations
}

test('an entry counts as committed if its leader steps down on the same line', async (t) => {
  t.deepEqual(await violationsIn('commit-by-non-leader'), ['LeaderCompleteness at 22'])
})

test('a removed server that is wiped can elect a leader without the committed entries', async (t) => {
  t.deepEqual(await violationsIn('wiped-server-conforms'), ['LeaderCompleteness at 24'])
})

const rulesViolated = (...lines: readonly TraceLine[]) =>
  monitorLines(lines, { order: 'per-server' }).violations.map(({ rule }) => rule)

const COMMIT = { log: [{ term: 1 }], commitIndex: 1 }
const EMPTY_LEADER = leader('s3', 2, [], { lastLogIndex: 0 })

const followerIn = (currentTerm: number, state: ObservedState = COMMIT): TraceLine => ({
  server: 's2',
  state: { currentTerm, role: 'Follower', ...state },
})

test('a later leader must have what a follower commits, applies or compacts', (t) => {
  const applied = { log: COMMIT.log, lastApplied: 1 }
  const compacted = { snapshot: { lastIncludedIndex: 1, lastIncludedTerm: 1 } }
  for (const state of [COMMIT, applied, compacted]) {
    t.deepEqual(rulesViolated(followerIn(1, state), EMPTY_LEADER), ['LeaderCompleteness'])
    t.deepEqual(rulesViolated(EMPTY_LEADER, followerIn(1, state)), ['LeaderCompleteness'])
  }
})

test('a leader may lack an old entry that is committed after its term (Figure 8)', (t) => {
  t.deepEqual(rulesViolated(EMPTY_LEADER, followerIn(3)), [])
  t.deepEqual(rulesViolated(EMPTY_LEADER, { server: 's2', state: COMMIT }), [])
})

test('a follower may save a commitIndex and crash before it saves the term', (t) => {
  const restart = { ...followerIn(1), action: 'Restart', interrupted: true } as const
  const message = { type: 'AppendEntriesRequest', term: 3 } as const
  t.deepEqual(rulesViolated(EMPTY_LEADER, restart), [])
  t.deepEqual(rulesViolated(EMPTY_LEADER, { ...restart, message }), [])
  t.deepEqual(
    rulesViolated(EMPTY_LEADER, { server: 's2', message, interrupted: true }, restart),
    [],
  )
})

test('a commitIndex that survived such a crash may first show on a later line', (t) => {
  const violatedAfter = (state: ObservedState) =>
    rulesViolated(
      EMPTY_LEADER,
      { ...followerIn(1, state), action: 'Restart', interrupted: true },
      followerIn(1),
    )
  t.deepEqual(violatedAfter({ log: COMMIT.log }), [])
  t.deepEqual(violatedAfter({ log: COMMIT.log, commitIndex: 0 }), ['LeaderCompleteness'])
})
