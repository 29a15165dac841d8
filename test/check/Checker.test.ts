import test from 'ava'
import { createChecker } from '../../src/check/Checker.ts'
import type { Verdict } from '../../src/check/Verdict.ts'
import { compileRaftSpec } from '../../src/check/RaftModel.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'

test('CommitIndexMonotonic is skipped on a restart and checked again afterward', async (t) => {
  const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1'] }
  const checker = createChecker(compileRaftSpec(await raftSpecification(), header), header)
  const commits: TraceLine = {
    server: 's1',
    actions: ['Timeout', 'BecomeLeader', 'ClientRequest', 'AdvanceCommitIndex'],
    state: { commitIndex: 1 },
  }
  const evaluations = [{ server: 's1', action: 'Restart' } as const, commits].map((line, k) => {
    t.is(checker.line(line, k + 2), undefined)
    return checker.report().properties['CommitIndexMonotonic']
  })
  t.deepEqual(evaluations, [0, 1])
})

const firstDivergence = async (initial: ObservedState): Promise<Verdict | undefined> => {
  const header: TraceHeader = {
    ...{ format: 'raft-trace', version: 1, servers: ['s1'] },
    initial: { s1: { role: 'Follower', currentTerm: 1, log: [{ term: 1 }], ...initial } },
  }
  const checker = createChecker(compileRaftSpec(await raftSpecification(), header), header)
  return checker.line({ server: 's1', state: { currentTerm: 9 } }, 2)
}

test('the initial states of a server are those that match the header', async (t) => {
  const commits = { votedFor: null, commitIndex: 1 }
  t.like(await firstDivergence(commits), { divergence: { event: 1, fitting: 1 } })
  // Four initial states fit the header: two values of commitIndex times two values of votedFor.
  t.like(await firstDivergence({}), { divergence: { event: 1, fitting: 4 } })
  const contradiction = { ...commits, lastLogIndex: 4 }
  t.like(await firstDivergence(contradiction), { divergence: { event: 0, fitting: 0, before: [] } })
})
