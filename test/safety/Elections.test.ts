/** Tests a vote for an outdated candidate after a restart that may follow lost steps. */
import test from 'ava'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { candidate, follower, grantVote, monitorLines } from './ScriptedTraces.ts'

const entry = { term: 1, value: 'x' }

const violationsAfter = (...others: readonly TraceLine[]) =>
  monitorLines(
    [
      { ...candidate('s1', 2, []), action: 'Timeout', sent: [] },
      ...others,
      { ...follower('s2', 2, [1], { votedFor: 's1' }), action: 'Restart', sent: [] },
      grantVote(follower('s2', 2, [1]), 's1'),
    ],
    {
      complete: ['steps'],
      logMayLoseTail: true,
      initial: { s2: { currentTerm: 1, log: [entry] }, s3: { currentTerm: 1, log: [entry] } },
    },
  ).violations.map(({ rule }) => rule)

test('a lost step cannot excuse a vote if no leader can have extended the log', (t) => {
  t.deepEqual(violationsAfter(), ['ElectionRestriction'])
})

test('a lost step may have stored the entries of a server whose sends are unknown', (t) => {
  for (const currentTerm of [2, 3])
    t.deepEqual(violationsAfter({ server: 's3', state: { currentTerm } }), [])
})
