/** Valid traces with sparse logging, which leave the checker to infer most of each step. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'

test('an inferred action is counted in coverage once a later line confirms it', async (t) => {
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
    { verbose: true },
  )
  t.regex(explanation, /actions .*BecomeLeader 1,/)
})

test("a wrong guess about the leader's log is inconclusive instead of a violation", async (t) => {
  // The file is a correct run that logs only actions and the envelopes of received messages.
  const { explanation } = await checkTrace(
    readFileSync('test/check/messagesWithoutContents.ndjson', 'utf8'),
  )
  t.regex(
    explanation,
    /conformance: inconclusive \(suspected: [^]*entries that a leader appended but did not log/,
  )
})

test('an election that depends on unlogged entries of an earlier term is inconclusive', async (t) => {
  // The file is a correct simulated run that omits actions, entries and the candidate's last index.
  const { explanation } = await checkTrace(
    readFileSync('test/check/electionAfterUnloggedEntries.ndjson', 'utf8'),
  )
  t.regex(
    explanation,
    /conformance: inconclusive \(suspected: [^]*entries that a leader appended but did not log/,
  )
})
