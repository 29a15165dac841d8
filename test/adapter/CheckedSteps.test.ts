import test from 'ava'
import { createCheckedSteps } from '../../src/adapter/CheckedSteps.ts'
import { headerOf } from '../../src/adapter/Transcript.ts'
import { createSpecCache } from '../../src/check/RaftModel.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import type { AdapterInput } from '../../src/trace/Adapter.ts'
import type { TraceHeader } from '../../src/trace/RaftTrace.ts'

const specFor = createSpecCache(await raftSpecification())

test('a leader may refuse to add a learner or to remove itself, but not to change other voters', (t) => {
  const header: TraceHeader = {
    ...headerOf({
      servers: ['s1', 's2', 's3'],
      initialVoters: ['s1', 's2'],
      options: ['SingleServerChanges'],
    }),
    initial: {
      s1: {
        ...{ currentTerm: 1, votedFor: 's1', role: 'Leader', commitIndex: 1, lastApplied: 1 },
        log: [{ term: 1, value: 'x' }],
        ...{ nextIndex: { s2: 2, s3: 1 }, matchIndex: { s2: 1, s3: 0 } },
      },
      s2: { currentTerm: 1, votedFor: 's1', role: 'Follower', log: [{ term: 1, value: 'x' }] },
    },
  }
  const steps = createCheckedSteps(specFor(header), header, { ready: true, does: [] }, false)
  const endingOf = (action: AdapterInput['action'], j: string) => {
    const input = { server: 's1', action, args: { j } }
    t.true(steps.view.isEnabled(input))
    return steps.check(input, { refused: 'not supported' })?.kind
  }
  t.is(endingOf('AddLearner', 's3'), undefined)
  t.is(endingOf('RemoveServer', 's1'), undefined)
  t.is(endingOf('AddServer', 's3'), 'rejected')
  t.is(endingOf('RemoveServer', 's2'), 'rejected')
})
