/** Traces of harmless deviations that occur in real Raft implementations. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { isSafeDeviation } from '../../../src/check/principles/Deviations.ts'
import { checkedRunOf, findingsOf } from '../testTraces.ts'

const expected: Readonly<Record<string, readonly string[]>> = {
  'append-after-step-down': ['append-after-step-down'],
  'append-from-term-before-trace': ['AppendEntries.disabled-by-role'],
  'append-of-compacted-entries': ['append-of-compacted-entries'],
  'append-to-future-member': ['pipelined-append'],
  'background-snapshot': ['snapshot-before-last-applied'],
  'commit-index-beyond-log': ['HandleAppendEntriesRequest.commitIndex-higher'],
  'commit-index-survives-restart': ['commit-index-recovered'],
  'commit-on-empty-heartbeat': ['append-before-match-index', 'leader-commit-understated'],
  'commit-on-pre-vote-response': ['commit-index-learned-from-vote'],
  'follower-acknowledges-commit-index': ['commit-index-acknowledged'],
  'grantable-vote-denied': ['vote-denied-without-need'],
  'heartbeat-after-partly-logged-snapshot': ['snapshot-before-last-applied'],
  'heartbeat-with-zero-indexes': ['append-before-match-index', 'leader-commit-understated'],
  'leader-snapshot-partly-logged': ['snapshot-before-last-applied'],
  'leader-truncates-log-and-votes': ['HandleRequestVoteRequest.log-shorter+votedFor-set'],
  'lower-leader-commit': ['leader-commit-understated'],
  'new-server-without-configuration': ['Server.configuration-different'],
  'pre-vote-granted-despite-leader': ['pre-vote-granted-without-need'],
  'single-server-commits-no-op': ['term-starts-with-no-op'],
  'step-down-increments-term': ['Server.currentTerm-higher'],
  'term-kept-after-denied-pre-vote': ['pre-vote-denial-ignored'],
  'term-starts-with-two-entries': ['HandleRequestVoteResponse.log-longer'],
  'timeout-now-before-catch-up': ['timeout-now-sent-early'],
  'truncation-on-rejection': ['conflict-truncated-on-rejection'],
  'two-learners-in-one-entry': ['AddLearner.configuration-different'],
  'vote-repeated-after-log-grows': ['vote-repeated'],
  'voter-becomes-learner': ['RemoveServer.configuration-different'],
}

const directory = 'traces/deviations'

test('every trace in the deviations directory has its expected deviations listed', (t) => {
  t.deepEqual(
    readdirSync(directory),
    Object.keys(expected).map((name) => `${name}.ndjson`),
  )
})

for (const [file, names] of Object.entries(expected))
  test(`${file} is safe and has only the deviations ${names.join(', ')}`, async (t) => {
    const trace = readFileSync(`${directory}/${file}.ndjson`, 'utf8')
    const { verdict, safety, conformance } = await checkedRunOf(trace)
    t.deepEqual(safety.violations, [])
    t.deepEqual(
      conformance?.deviations.map(({ name }) => name),
      names,
    )
    t.is(conformance?.stop, undefined)

    const otherwise = safety.safety === 'inconclusive' ? 'inconclusive' : 'passed'
    t.is(verdict, names.every(isSafeDeviation) ? otherwise : 'failed')
    t.is((await checkedRunOf(trace, { strict: true })).verdict, 'failed')
    t.is((await checkedRunOf(trace, { strict: true, accept: names })).verdict, otherwise)
  })

test('after a deviation, a leader may still commit and change its configuration in one line', async (t) => {
  const lines = [
    {
      format: 'raft-trace',
      version: 1,
      servers: ['s1', 's2'],
      initialVoters: ['s1'],
      options: ['JointConsensus'],
    },
    { server: 's2', action: 'Restart', state: { currentTerm: 1 } },
    { server: 's1', actions: ['Timeout', 'BecomeLeader'] },
    { server: 's1', action: 'ClientRequest', args: { v: 'x' } },
    {
      server: 's1',
      action: 'ChangeConfiguration',
      args: { newVoters: ['s1', 's2'] },
      state: { commitIndex: 1 },
    },
  ]
  t.deepEqual(findingsOf(await checkedRunOf(lines)), {
    violations: [],
    unexplained: ['Restart.currentTerm-higher at 2'],
    benign: [],
  })
})
