/** Pins the result of every private trace. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { checkedRunOf } from '../../test/check/TestTraces.ts'
import { assertPinned, runsBelow } from '../../test/check/verdicts/PinnedVerdicts.ts'
import { assertSameWhenSplit } from '../../test/cli/check/assertSameWhenSplit.ts'
import { assertOneScreen } from '../../test/report/assertOneScreen.ts'

const DIRECTORY = 'private/traces'

/**
 * The violated safety rules of each trace, followed by its suspicious and unexplained deviations.
 * A trace with neither passes: it is correct, or shows a liveness bug that
 * only `fuzz` detects.
 */
const FINDINGS: Readonly<Record<string, readonly string[]>> = {
  'dqlite-0.15.0-own-end-acknowledged': [
    'AcknowledgedEntriesKept',
    'AppendEntriesResponse.matchIndex-higher at 18',
  ],
  'dqlite-0.15.0-transfer-flag-kept': ['campaigned-without-cause at 21', 'message-unusual at 11'],
  'etcd-3.7.0-delayed-pre-vote': [],
  'gaggle-2.1.4-conflict': ['LogMatching', 'HandleAppendEntriesRequest.log-different at 30'],
  'gaggle-2.1.4-heartbeat': [
    'StateMachineSafety',
    'AcknowledgedEntriesHeld',
    'AppendEntriesResponse.matchIndex-higher at 35',
    'HandleAppendEntriesRequest.commitIndex-higher at 35',
    'acknowledged-beyond-request at 29',
  ],
  'gaggle-2.1.4-quorum-too-large': [],
  'hashicorp-1.8.0-deposed-leader': ['AppendEntries.disabled-by-role at 169'],
  'hashicorp-1.8.0-fast-path': [
    'ElectionSafety',
    'LogMatching',
    'BecomeLeader.disabled-by-role at 52',
  ],
  'hashicorp-1.8.0-faults': [],
  'hashicorp-1.8.0-term-lowered': ['TermMonotonicity', 'UpdateTerm.disabled-by-currentTerm at 212'],
  'hashicorp-term-forgotten': ['TermMonotonicity', 'Restart.currentTerm-lower at 134'],
  'microraft-0.9-own-vote': [
    'ElectionSafety',
    'AppendEntriesRequest.sent-unexpectedly at 43',
    'HandleRequestVoteResponse.role-Leader at 43',
  ],
  'openraft-0.9.26-early-purge': ['Restart.snapshot-higher at 238'],
  'openraft-0.9.26-read': [],
  'openraft-0.9.26-snapshot': [],
  'microraft-0.9-snapshot-crash': ['LogMatching', 'Restart.log-longer at 32'],
  'microraft-0.9-split-brain': [
    'LeaderCompleteness',
    'CommitQuorum',
    'AppendEntriesRequest.leaderCommit-higher at 12',
    'HandleAppendEntriesResponse.commitIndex-higher at 12',
  ],
  'pysyncobj-0.3.12-restart': ['TermMonotonicity', 'Restart.currentTerm-lower at 4'],
  'pysyncobj-0.3.17-change-reapplied': ['ApplyEntry.configuration-different at 37'],
  'pysyncobj-0.3.17-concurrent-changes': [
    'OneChangeAtATime',
    'RemoveServer.disabled-by-commitIndex at 14',
  ],
  'pysyncobj-0.3.17-snapshot-membership': [
    'HandleAppendEntriesRequest.configuration-different at 52',
  ],
  'pysyncobj-0.3.17-crash': ['AcknowledgedEntriesKept', 'Restart.log-shorter at 32'],
  'pysyncobj-0.3.17-lost': [
    'LeaderCompleteness',
    'AcknowledgedEntriesKept',
    'HandleAppendEntriesRequest.log-shorter at 106',
  ],
  'pysyncobj-0.3.17-chunk-commits': [
    'StateMachineSafety',
    'HandleAppendEntriesRequest.commitIndex-higher at 56',
  ],
  'pysyncobj-0.3.17-stale-response': ['HandleAppendEntriesResponse.matchIndex-higher at 35'],
  'pysyncobj-0.3.17-removed': [
    'AcknowledgedEntriesKept',
    'HandleAppendEntriesRequest.commitIndex-lower at 61',
    'HandleAppendEntriesRequest.log-shorter at 61',
  ],
  'pysyncobj-0.3.17-stale-snapshot': [
    'AcknowledgedEntriesKept',
    'HandleAppendEntriesRequest.commitIndex-lower at 56',
    'HandleAppendEntriesRequest.log-shorter at 56',
  ],
  'raft-io-1.0.0-change-too-early': [
    'LeaderCompleteness',
    'ChangeAfterOwnCommit',
    'RemoveServer.disabled-by-commitIndex at 11',
  ],
  'raft-io-1.0.0-learner-dropped': [
    'AppendEntriesRequest.sent-unexpectedly at 19',
    'HandleRequestVoteResponse.log-longer at 19',
  ],
  'raft-rs-0.7.0': ['next-index-too-low at 152'],
  'raft-tlaplus-lost-entry': [
    'LeaderCompleteness',
    'AcknowledgedEntriesKept',
    'HandleAppendEntriesRequest.log-shorter at 22',
  ],
  'raftos-0.2.6-half-is-a-majority': [
    'ElectionSafety',
    'ElectionQuorum',
    'AppendEntriesRequest.sent-unexpectedly at 4',
    'HandleRequestVoteResponse.role-Leader at 4',
  ],
  'raftos-0.2.6-stale-response': [
    'VoteRetention',
    'HandleAppendEntriesResponse.matchIndex-higher at 20',
    'Restart.votedFor-cleared at 8',
  ],
  'raftos-0.2.6-stale-vote': [
    'ElectionQuorum',
    'AppendEntriesRequest.sent-unexpectedly at 5',
    'HandleRequestVoteResponse.role-Leader at 5',
  ],
  'raftos-0.2.6-stalls': [],
  'raftos-0.2.6-vote-erased': [
    'ElectionSafety',
    'SingleVote',
    'VoteRetention',
    'Restart.votedFor-cleared at 6',
  ],
  'raftos-0.2.6-vote-kept': ['HandleRequestVoteRequest.votedFor-set at 10'],
  'ratis-3.3.0-faults': [],
  'ratis-3.3.0-transfer': [],
  'sofa-jraft-1.4.1-faults': [],
  'sofa-jraft-1.4.1-joint-read': ['ServeRead.disabled at 213', 'ServeRead.unconfirmed at 213'],
}

test('every saved trace of a library has a pinned result', (t) => {
  t.deepEqual(
    Object.keys(FINDINGS)
      .map((name) => `${name}.ndjson`)
      .toSorted(),
    readdirSync(DIRECTORY).toSorted(),
  )
})

for (const [name, findings] of Object.entries(FINDINGS))
  test(`${name} has its pinned result`, async (t) => {
    const checked = await checkedRunOf(readFileSync(`${DIRECTORY}/${name}.ndjson`, 'utf8'))
    const deviations = (checked.conformance?.deviations ?? [])
      .filter(({ kind }) => kind !== 'benign')
      .map(({ name, first }) => `${name} at ${first.line}`)
    const rules = checked.safety.violations.map(({ rule }) => rule)
    t.deepEqual([...rules, ...deviations.toSorted()], findings)
    t.is(checked.verdict, findings.length === 0 ? 'passed' : 'failed')
    t.deepEqual(checked.progress.warnings, [])
  })

const paths = readdirSync(DIRECTORY).map((file) => `${DIRECTORY}/${file}`)

test('the traces keep their verdicts', (t) =>
  assertPinned(t, 'private/libraries/verdicts.txt', runsBelow(DIRECTORY)))

test('the default report of every trace fits on one screen', async (t) => {
  for (const path of paths) await assertOneScreen(t, [path])
})

test('splitting a trace into per-server files does not change the findings', async (t) => {
  // In the excluded trace, the rule that the second leader violates depends on the merge order.
  for (const path of paths.filter((each) => !each.includes('microraft-0.9-own-vote')))
    await assertSameWhenSplit(t, path)
})
