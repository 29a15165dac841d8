import test from 'ava'
import { checkedRunOf, failuresOf } from '../TestTraces.ts'

/**
 * Returns the unexplained deviations of a trace in which s2 responds to a vote request with the wrong term. The
 * closest valid step sets votedFor, and a later line logs the given `votedFor`.
 */
const withVote = async (votedFor: string | null) =>
  failuresOf(
    await checkedRunOf([
      { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] },
      { server: 's1', action: 'Timeout' },
      {
        server: 's2',
        action: 'HandleRequestVoteRequest',
        state: { currentTerm: 1 },
        sent: [{ type: 'RequestVoteResponse', dest: 's1', term: 0, voteGranted: true }],
      },
      { server: 's2', action: 'Restart' },
      { server: 's2', action: 'Restart', state: { votedFor } },
    ]),
  )

const wrongTerm = 'RequestVoteResponse.term-lower at 3'

test('a variable omitted from a deviating line may keep its previous value', async (t) => {
  t.deepEqual(await withVote(null), [wrongTerm])
})

test('a variable omitted from a deviating line may change as the specification says', async (t) => {
  t.deepEqual(await withVote('s1'), [wrongTerm])
})

test('an omitted variable may keep its value across several deviating lines', async (t) => {
  const stray = { type: 'RequestVoteResponse', dest: 's2', term: 9, voteGranted: false } as const
  const run = await checkedRunOf([
    { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] },
    { server: 's1', action: 'Timeout', state: { currentTerm: 1 } },
    { server: 's2', action: 'HandleRequestVoteRequest', message: { source: 's1', term: 1 } },
    { server: 's1', action: 'Timeout', sent: [stray] },
    { server: 's1', action: 'Timeout', sent: [stray] },
    {
      server: 's1',
      action: 'HandleRequestVoteResponse',
      state: { currentTerm: 1, role: 'Leader' },
    },
  ])
  t.deepEqual(failuresOf(run), ['RequestVoteResponse.sent-unexpectedly at 4'])
})

test('any other value of a variable omitted from a deviating line is a new deviation', async (t) => {
  t.deepEqual(await withVote('s3'), [wrongTerm, 'Restart.votedFor-different at 5'])
})
