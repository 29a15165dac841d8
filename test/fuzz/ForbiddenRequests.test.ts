/** Tests which requests count as forbidden. */
import test from 'ava'
import { isForbidden } from '../../src/fuzz/ForbiddenRequests.ts'
import type { ScheduleView } from '../../src/fuzz/Schedule.ts'
import { createTranscript, headerOf } from '../../src/fuzz/Transcript.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'

/** Returns the view of a leader in term 2 whose entries have the given terms. */
const leaderWith = (terms: readonly number[], commitIndex: number): ScheduleView => {
  const servers = ['s1', 's2', 's3']
  const header = headerOf({
    servers,
    options: ['ReadIndex', 'LeadershipTransfer', 'SingleServerChanges'],
  })
  return {
    ...createTranscript(header, { ready: true, does: [] }).view,
    latest: () => ({ state: { log: terms.map((term) => ({ term })), commitIndex }, sent: [] }),
    statusOf: () => ({
      role: 'Leader',
      currentTerm: 2,
      votedFor: 's1',
      heardFromLeader: false,
      end: [terms.at(-1) ?? 0, terms.length],
      configuration: { voters: servers, newVoters: [], learners: [] },
    }),
    isStatusKnown: () => true,
    isEnabled: () => false,
    hasPostponed: () => false,
  }
}

test('an early read is forbidden only while an entry from an earlier term is uncommitted', (t) => {
  const read = { server: 's1', action: 'BeginReadRound' } as const
  t.true(isForbidden(leaderWith([1, 1], 1), read))
  t.true(isForbidden(leaderWith([1, 1, 2], 1), read))
  // A leader may begin such reads without waiting for a commit in its own term.
  t.false(isForbidden(leaderWith([1, 1], 2), read))
  t.false(isForbidden(leaderWith([1, 1, 2], 2), read))
})

test('a membership change is forbidden during a transfer only if the leader reports the transfer', (t) => {
  const isForbiddenWith = (state: ObservedState) =>
    isForbidden(
      {
        ...leaderWith([2], 1),
        latest: () => ({ state: { log: [{ term: 2 }], commitIndex: 1, ...state }, sent: [] }),
        isEnabled: ({ action }) => action === 'AbortTransfer',
      },
      { server: 's1', action: 'RemoveServer', args: { j: 's3' } },
    )
  t.true(isForbiddenWith({ transferTarget: 's2' }))
  // A leader may end a transfer as soon as it has sent TimeoutNow.
  t.false(isForbiddenWith({}))
})
