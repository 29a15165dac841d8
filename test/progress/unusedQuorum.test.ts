/** Tests the diagnosis of a server that does not act on a quorum of votes. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { showLeadership } from '../../src/report/Leadership.ts'
import { showProgressWarnings } from '../../src/report/Progress.ts'
import type { ObservedMessage } from '../../src/trace/Observed.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { checkedRun } from '../report/checkedRun.ts'
import { progressOf } from './CorrectRuns.ts'

test('the headline and the warning name the candidate that wins but never leads', async (t) => {
  const trace = readFileSync('test/progress/wins-but-never-leads.ndjson', 'utf8')
  const checked = await checkedRun(trace, { collect: ['leadership'] })
  const blame = /s3 received votes from a quorum and did not become leader/
  t.regex(showLeadership(checked)[0] ?? '', blame)
  t.regex(showProgressWarnings(checked.progress.warnings).join(), blame)
})

const preVote = (currentTerm: number, response?: ObservedMessage): readonly TraceLine[] => [
  { server: 's1', action: 'BecomePreCandidate', state: { currentTerm } },
  { server: 's2', action: 'HandlePreVoteRequest' },
  {
    server: 's1',
    action: 'HandlePreVoteResponse',
    message: { source: 's2', term: currentTerm + 1, voteGranted: true, ...response },
  },
]

const warningAfter = (election: (k: number) => readonly TraceLine[]): string => {
  const { warnings } = progressOf({
    header: { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] },
    lines: Array.from({ length: 20 }, (_, k) => election(k)).flat(),
  })
  return showProgressWarnings(warnings).join()
}

test('the warning names a pre-candidate that ignores its quorum', (t) => {
  const warning = warningAfter(() => preVote(1))
  t.regex(warning, /In 19 elections .*s1 received pre-votes from a quorum/)
})

const NEAR_MISSES: Record<string, (k: number) => readonly TraceLine[]> = {
  denials: () => preVote(1, { voteGranted: false }),
  'stale grants': () => preVote(1, { term: 1 }),
  'two unused quorums': (k) => preVote(1, { voteGranted: k < 2 }),
  'pre-votes that lead to a new term': (k) => preVote(k),
}

for (const [name, election] of Object.entries(NEAR_MISSES))
  test(`${name} count only as lost elections`, (t) => {
    t.regex(warningAfter(election), /s1 lost 19 elections/)
  })
