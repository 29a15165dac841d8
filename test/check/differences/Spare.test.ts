import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'

/** s2 refuses a vote that the paper gives, and shows only later for whom it has voted. */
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

test('what a line that differs does not show may have stayed as it was', async (t) => {
  t.like(await withVote(null), { verdict: 'conforms' })
})

test('it may have changed as in the paper', async (t) => {
  t.like(await withVote('s1'), { verdict: 'conforms' })
})

test('anything else is a difference of its own', async (t) => {
  t.like(await withVote('s3'), { verdict: 'diverges', line: 5 })
})
