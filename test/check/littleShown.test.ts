/** Traces that conform, and show of their messages no more than the kind, the route and the term. */
import test from 'ava'
import type { ObservedMessage } from '../../src/trace/Observed.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { checkTrace } from '../../src/report/checkTrace.ts'
import { checking, validTrace } from './corrupted.ts'

const littleOf = ({ message, state: _, sent: __, ...line }: TraceLine): TraceLine => {
  if (message === undefined || !('type' in message)) return line
  const { type, source, dest, term } = message
  return { ...line, message: { type, source, dest, term } as ObservedMessage }
}

test('what a server has done counts once a later line shows it', async (t) => {
  const vote = { type: 'RequestVoteResponse', source: 's2', dest: 's1', term: 1, voteGranted: true }
  const { explanation } = await checkTrace(
    [
      { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] },
      { server: 's1', actions: ['Timeout', 'RequestVote'] },
      { server: 's2', action: 'HandleRequestVoteRequest', sent: [vote] },
      { server: 's1', action: 'HandleRequestVoteResponse', message: vote },
      { server: 's1', action: 'AppendEntries' },
    ]
      .map((line) => JSON.stringify(line))
      .join('\n'),
  )
  t.regex(explanation, /actions .*BecomeLeader 1,/)
})

test('a log that its leader may have had, and had not, breaks no property', async (t) => {
  const { header, lines } = validTrace(15)
  const verdict = checking(await raftSpecification())({ header, lines: lines.map(littleOf) })
  t.is(verdict.verdict, 'undecided')
})
