import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'

/**
 * Checks a trace in which s2 denies a vote that it should grant, a deviation that the header
 * accepts. A later line logs the given `votedFor`.
 */
const withVote = (votedFor: string | null) =>
  checkTrace(
    [
      {
        ...{ format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] },
        accept: ['RequestVoteResponse.voteGranted'],
      },
      { server: 's1', action: 'Timeout' },
      {
        ...{ server: 's2', action: 'HandleRequestVoteRequest', state: { currentTerm: 1 } },
        sent: [{ type: 'RequestVoteResponse', dest: 's1', term: 1, voteGranted: false }],
      },
      { server: 's2', action: 'Restart' },
      { server: 's2', action: 'Restart', state: { votedFor } },
    ]
      .map((line) => JSON.stringify(line))
      .join('\n'),
  )

test('a variable omitted from a deviating line may keep its previous value', async (t) => {
  t.like(await withVote(null), { verdict: 'conforms' })
})

test('a variable omitted from a deviating line may change as the specification says', async (t) => {
  t.like(await withVote('s1'), { verdict: 'conforms' })
})

test('any other value of a variable omitted from a deviating line is a new deviation', async (t) => {
  t.like(await withVote('s3'), { verdict: 'diverges', line: 5 })
})
