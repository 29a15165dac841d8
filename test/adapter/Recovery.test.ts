/** Tests the recovery on clusters whose servers ignore every input. */
import test from 'ava'
import { recover } from '../../src/adapter/Recovery.ts'
import type { ScheduleView } from '../../src/adapter/Schedule.ts'
import { createTranscript, headerOf } from '../../src/adapter/Transcript.ts'
import type { ElectionView } from '../../src/check/state/ElectionView.ts'
import type { OptionName } from '../../src/raft/Server.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'

const LATE: readonly OptionName[] = [
  'SingleServerChanges',
  'Compaction',
  'ConfigurationAppliedLate',
]
const ON_APPEND = LATE.slice(0, -1)

const statusWith = (voters: readonly string[], lastIndex: number): ElectionView => ({
  ...{ role: 'Follower', currentTerm: 1, votedFor: null, heardFromLeader: false },
  end: [1, lastIndex],
  configuration: { voters, newVoters: [], learners: [] },
})

/** Returns the actions that the recovery of s1 and s2 requests, and its result. */
const recoveryOf = (
  options: readonly OptionName[],
  [first, second]: readonly [ElectionView, ElectionView],
  state: ObservedState = {},
) => {
  const header = headerOf({ servers: ['s1', 's2'], options })
  const statusOf = (server: string) => (server === 's1' ? first : second)
  const response = { state: { role: first.role, commitIndex: 0, ...state }, sent: [] }
  const view: ScheduleView = {
    ...createTranscript(header, { ready: true, does: [] }).view,
    latest: (server) => (server === 's1' ? response : undefined),
    statusOf,
    isStatusKnown: () => true,
    isEnabled: () => true,
  }
  const [inputs, actions] = [recover(view), new Set<string>()]
  for (let next = inputs.next(); ; next = inputs.next()) {
    if (next.done === true) return { actions, kind: next.value.kind }
    actions.add(next.value.action)
  }
}

test('a cluster without a leader is stuck unless late configurations let no server win', (t) => {
  // s1 has applied its own removal, and s2 still needs its vote.
  const removed = statusWith(['s2'], 2)
  const needsVote = (lastIndex: number) => statusWith(['s1', 's2'], lastIndex)
  t.is(recoveryOf(LATE, [removed, needsVote(1)]).kind, 'unknown')
  t.is(recoveryOf(LATE, [removed, needsVote(2)]).kind, 'stuck')
  t.is(recoveryOf(ON_APPEND, [removed, needsVote(1)]).kind, 'stuck')
})

test('with late configurations, a leader replaces a snapshot that omits a member', (t) => {
  const follower = statusWith(['s1', 's2'], 2)
  const takesSnapshot = (options: readonly OptionName[], learners: readonly string[]) =>
    recoveryOf(options, [{ ...follower, role: 'Leader' }, follower], {
      snapshot: { lastIncludedIndex: 1, configuration: { voters: ['s1'], learners } },
    }).actions.has('TakeSnapshot')
  t.true(takesSnapshot(LATE, []))
  t.false(takesSnapshot(LATE, ['s2']))
  t.false(takesSnapshot(ON_APPEND, []))
})
