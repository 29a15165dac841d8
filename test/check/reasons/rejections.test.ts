/**
 * If a line grants a request that the specification rejects, the report shows the false conjunct.
 */
import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'

const log = [{ term: 1, value: 'x' }]
const follower = { currentTerm: 2, role: 'Follower', votedFor: null, commitIndex: 0 }
const header = {
  format: 'raft-trace',
  version: 1,
  servers: ['s1', 's2'],
  inFlight: 'unknown',
  initial: {
    s1: { ...follower, log },
    s2: { ...follower, log: [...log, { term: 2, value: 'y' }] },
  },
}
const message = {
  type: 'RequestVoteRequest',
  source: 's1',
  dest: 's2',
  term: 2,
  leadershipTransfer: false,
  lastLogIndex: 1,
  lastLogTerm: 1,
}
const grants = {
  server: 's2',
  action: 'HandleRequestVoteRequest',
  message,
  sent: [{ type: 'RequestVoteResponse', source: 's2', dest: 's1', term: 2, voteGranted: true }],
}

test('a vote for an out-of-date log is explained with the last term of both logs', async (t) => {
  const { explanation } = await checkTrace(
    [header, grants].map((line) => JSON.stringify(line)).join('\n'),
  )
  t.regex(explanation, /m\.lastLogTerm > LastTerm\(i\) is false.*\n +m\.lastLogTerm = 1\n/)
  t.regex(explanation, /\n +LastTerm\(i\) = 2\n/)
})
