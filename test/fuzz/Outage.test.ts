/** Tests whether the specification can make progress from given states. */
import test from 'ava'
import { canSpecificationProgress } from '../../src/fuzz/Outage.ts'
import type { ScheduleView } from '../../src/fuzz/Schedule.ts'
import type { ElectionView } from '../../src/progress/ElectionView.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import { serverIds } from '../../src/sim/Config.ts'
import { uncheckedCore } from './uncheckedCore.ts'

/** Returns the result for three servers with the given statuses. A server without one is down. */
const canProgress = (
  statuses: Readonly<Record<string, Partial<ElectionView>>>,
  changes: Partial<ScheduleView> = {},
  options: readonly OptionName[] = [],
): boolean => {
  const { view } = uncheckedCore({ servers: serverIds(3), options })
  return canSpecificationProgress(
    { ...view, statusOf: (id) => ({ ...view.statusOf(id), ...statuses[id] }), ...changes },
    { down: view.servers.filter((id) => !(id in statuses)), cut: [] },
  )
}

const voters = (voters: readonly string[], newVoters: readonly string[] = []) => ({
  configuration: { voters, newVoters, learners: [] },
})

test('a joint configuration needs both of its majorities', (t) => {
  const joint = voters(['s1', 's2', 's3'], ['s1', 's3'])
  t.false(canProgress({ s1: joint, s2: joint }))
  t.true(canProgress({ s1: joint, s3: joint }))
})

test('a server that does not know of its promotion votes, but does not campaign', (t) => {
  const learner = { ...voters(['s1']), isNonVoter: true } as const
  t.true(canProgress({ s1: voters(['s1', 's2']), s2: learner }))
  t.false(canProgress({ s1: voters(['s1', 's2']), s2: { ...learner, end: [1, 1] } }))
})

test('a removed server can be elected only while it may campaign', (t) => {
  const removed = { ...voters(['s2']), end: [1, 1] } as const
  t.true(canProgress({ s1: removed, s2: voters(['s1', 's2']) }))
  t.false(canProgress({ s1: { ...removed, isNonVoter: true }, s2: voters(['s1', 's2']) }))
})

test('a server does not vote while no input can end its trust in a leader', (t) => {
  const statuses = { s1: {}, s2: { heardFromLeader: true } }
  t.true(canProgress(statuses, { isEnabled: () => true }, ['PreVote']))
  t.false(canProgress(statuses, { isEnabled: () => false }, ['PreVote']))
})

test('a leader without a quorum blocks its followers unless it can be deposed', (t) => {
  const s1 = { ...voters(['s1', 's2', 's3'], ['s3']), role: 'Leader' } as const
  t.false(canProgress({ s1, s2: {} }))
  t.true(canProgress({ s1, s2: {} }, {}, ['CheckQuorum']))
  t.true(canProgress({ s1, s2: { currentTerm: 1 } }))
})

test('a leader cannot repair a follower that has lost acknowledged entries', (t) => {
  const latest = () => ({ state: { matchIndex: { s2: 2 } }, sent: [] })
  t.true(canProgress({ s1: { role: 'Leader' }, s2: { end: [1, 2] } }, { latest }))
  t.false(canProgress({ s1: { role: 'Leader' }, s2: { end: [1, 1] } }, { latest }))
})
