import test from 'ava'
import { createChecker } from '../../src/check/Checker.ts'
import { compileRaftSpec } from '../../src/check/RaftModel.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import type { TraceHeader } from '../../src/trace/RaftTrace.ts'
import { checkLines, deviationsOf } from './TestTraces.ts'

test('commitIndex may decrease on a restart but not on other lines', async (t) => {
  const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1'] }
  const checker = createChecker(compileRaftSpec(await raftSpecification(), header), header)
  const actions = ['Timeout', 'BecomeLeader', 'ClientRequest', 'AdvanceCommitIndex'] as const
  const results = checkLines(checker, [
    { server: 's1', actions, state: { commitIndex: 1 } },
    { server: 's1', action: 'Restart', state: { commitIndex: 0 } },
    { server: 's1', actions, state: { commitIndex: 2 } },
    { server: 's1', actions: ['ClientRequest'], state: { commitIndex: 1 } },
  ])
  t.deepEqual(results.map(deviationsOf), [[], [], [], ['commit-index-lowered']])
})

const firstDivergence = async (initial: ObservedState) => {
  const header: TraceHeader = {
    format: 'raft-trace',
    version: 1,
    servers: ['s1'],
    initial: { s1: { role: 'Follower', currentTerm: 1, log: [{ term: 1 }], ...initial } },
  }
  const checker = createChecker(compileRaftSpec(await raftSpecification(), header), header)
  return checker.advance({ line: { server: 's1', state: { currentTerm: 9 } }, number: 2 })
}

test('the initial states of a server are those that match the header', async (t) => {
  const commits = { votedFor: null, commitIndex: 1 }
  t.like(await firstDivergence(commits), { divergence: { event: 1, fitting: 1 } })
  // Four initial states fit the header: two values of commitIndex times two values of votedFor.
  t.like(await firstDivergence({}), { divergence: { event: 1, fitting: 4 } })
  const contradiction = { ...commits, lastLogIndex: 4 }
  t.like(await firstDivergence(contradiction), { divergence: { event: 0, fitting: 0, before: [] } })
})
