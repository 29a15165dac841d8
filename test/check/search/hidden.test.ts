/** A line that shows no message may hide one, until its server has shown one. */
import test from 'ava'
import { createChecker } from '../../../src/check/Checker.ts'
import { createRaftMachine } from '../../../src/check/RaftMachine.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }
const request = (term: number) =>
  ({
    ...{ type: 'RequestVoteRequest', source: 's1', dest: 's2', term },
    ...{ lastLogIndex: 0, lastLogTerm: 0, leadershipTransfer: false },
  }) as const
const stands = (term: number): TraceLine => ({
  server: 's1',
  actions: ['Timeout', 'RequestVote'],
  sent: [request(term)],
})
const voted: TraceLine = { server: 's2', state: { currentTerm: 2, votedFor: 's1' } }

const verdicts = async (lines: readonly TraceLine[]) => {
  const checker = createChecker(createRaftMachine(await raftSpecification(), header), header)
  return lines.map((line, k) => checker.line(line, k + 2)?.verdict)
}

test('a server that shows no messages may have received any', async (t) => {
  t.deepEqual(await verdicts([stands(1), stands(2), voted]), [undefined, undefined, undefined])
})

test('a server that has shown a message shows every one, or names what handled it', async (t) => {
  const shown: TraceLine = { server: 's2', message: request(1) }
  const begun = [stands(1), shown, stands(2)]
  t.deepEqual(await verdicts([...begun, voted]), [undefined, undefined, undefined, 'diverges'])
  const named: TraceLine = { ...voted, action: 'HandleRequestVoteRequest' }
  t.deepEqual(await verdicts([...begun, named]), [undefined, undefined, undefined, undefined])
})
