/** Traces of harmless deviations that occur in real Raft implementations. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { isSafeDeviation, isSuspicious } from '../../../src/check/principles/Deviations.ts'
import { checkedRunOf, findingsOf } from '../TestTraces.ts'

const expected: Readonly<Record<string, readonly string[]>> = {
  'ack-beyond-request': ['acknowledged-beyond-request'],
  'append-after-step-down': ['entries-sent-freely'],
  'append-from-term-before-trace': ['AppendEntries.disabled-by-role'],
  'append-of-compacted-entries': ['entries-sent-freely'],
  'append-to-future-member': ['entries-sent-freely'],
  'background-snapshot': ['snapshot-taken-freely'],
  'commit-index-beyond-log': ['HandleAppendEntriesRequest.commitIndex-higher'],
  'commit-index-survives-restart': ['commit-index-learned'],
  'commit-on-empty-heartbeat': ['entries-sent-freely'],
  'commit-on-pre-vote-response': ['commit-index-learned'],
  'follower-acknowledges-commit-index': ['acknowledged-differently'],
  'grantable-vote-denied': ['request-rejected'],
  'heartbeat-after-partly-logged-snapshot': ['snapshot-taken-freely'],
  'heartbeat-with-zero-indexes': ['entries-sent-freely'],
  'leader-snapshot-partly-logged': ['snapshot-taken-freely'],
  'leader-truncates-log-and-votes': [
    'HandleRequestVoteRequest.votedFor-set',
    'HandleRequestVoteRequest.log-shorter',
  ],
  'lower-leader-commit': ['entries-sent-freely'],
  'pre-vote-granted-despite-leader': ['vote-granted-freely'],
  'single-server-commits-no-op': ['entry-appended'],
  'step-down-increments-term': ['stepped-down'],
  'term-kept-after-denied-pre-vote': ['term-disregarded'],
  'term-starts-with-two-entries': ['HandleRequestVoteResponse.log-longer'],
  'timeout-now-before-catch-up': ['timeout-now-sent-early'],
  'truncation-on-rejection': ['log-repaired'],
  'two-learners-in-one-entry': ['AddLearner.configuration-different'],
  'vote-repeated-after-log-grows': ['vote-granted-freely'],
  'voter-becomes-learner': ['entry-appended'],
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
    const isBenign = names.every((name) => isSafeDeviation(name) && !isSuspicious(name))
    t.is(verdict, isBenign ? otherwise : 'failed')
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
    { server: 's2', action: 'Restart', state: { role: 'Candidate' } },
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
    unexplained: ['Restart.role-Candidate at 2'],
    benign: [],
  })
})
