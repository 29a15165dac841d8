import test from 'ava'
import { createAdditionTracker } from '../../src/fuzz/AddedVoters.ts'
import type { ActionName } from '../../src/raft/Actions.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import type { ObservedArguments } from '../../src/trace/RaftTrace.ts'

type Step = readonly [ActionName, ObservedArguments, ObservedState | undefined]

const leader = (lastLogIndex: number, ...voters: string[]): ObservedState => ({
  role: 'Leader',
  lastLogIndex,
  ...(voters.length > 0 && { configuration: { voters } }),
})

/** Returns the position of the first step of s1 that adds a voter to s1 and s2, or -1. */
const firstAddition = (...steps: readonly Step[]): number => {
  const track = createAdditionTracker(['s1', 's2'])
  let before = leader(1)
  return steps.findIndex(([action, args, state]) => {
    const { addsVoter } = track({ server: 's1', action, args }, before, state)
    before = state ?? before
    return addsVoter
  })
}

const RESPONSE = 'HandleAppendEntriesResponse'

test('an addition counts in the step that makes the server a voter, with or without a configuration', (t) => {
  const requests = [
    ['AddServer', { j: 's3' }],
    ['ChangeConfiguration', { newVoters: ['s1', 's3'] }],
  ] as const
  for (const request of requests)
    for (const added of [leader(3, 's1', 's3'), leader(3)]) {
      t.is(firstAddition([...request, added]), 0)
      const command: Step = ['ClientRequest', { v: 'x' }, leader(2)]
      t.is(firstAddition([...request, leader(1)], command, [RESPONSE, {}, added]), 2)
    }
})

test('a learner counts once its leader has promoted it, even without a request', (t) => {
  const learner: Step = ['AddLearner', { j: 's3' }, leader(2, 's1', 's2')]
  t.is(firstAddition(learner, [RESPONSE, {}, leader(3, 's1', 's2', 's3')]), 1)
  t.is(firstAddition(['AddLearner', { j: 's3' }, leader(2)], [RESPONSE, {}, leader(3)]), -1)
})

test('a removal, a rejected request and a request that waits forever add no voter', (t) => {
  const removal: Step = ['ChangeConfiguration', { newVoters: ['s1'] }, leader(2)]
  t.is(firstAddition(removal, [RESPONSE, {}, leader(3)]), -1)
  t.is(firstAddition(['AddServer', { j: 's3' }, undefined], [RESPONSE, {}, leader(2)]), -1)
  const waiting: Step = ['AddServer', { j: 's3' }, leader(1, 's1', 's2')]
  t.is(firstAddition(waiting, ['RemoveServer', { j: 's2' }, leader(2, 's1')]), -1)
  const deposed: Step = [RESPONSE, {}, { role: 'Follower', lastLogIndex: 1 }]
  t.is(firstAddition(waiting, deposed, ['HandleRequestVoteResponse', {}, leader(2)]), -1)
})
