import test from 'ava'
import { ACTIONS, TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { runAdversary } from './adversary/runAdversary.ts'
import { type AdversaryBug, BUGS, faultySwitches } from './adversary/Switches.ts'
import { thin } from './adversary/thin.ts'
import { alarmsOf, correctRun, monitorTrace } from './adversary/verdicts.ts'

const seeds = (count: number): readonly number[] => Array.from({ length: count }, (_, k) => k)

test('correct runs cause no damage and no violation, whether full or thinned', (t) => {
  t.deepEqual(
    seeds(100).flatMap((seed) => alarmsOf(seed, 5)),
    [],
  )
})

test('a seed determines the run and its thinning', (t) => {
  t.deepEqual(thin(correctRun(1), 2), thin(correctRun(1), 2))
})

test('full and thinned traces are valid raft-traces', (t) => {
  for (const seed of seeds(20)) {
    const run = correctRun(seed)
    for (const { header, lines } of [run, thin(run, seed)]) {
      t.true(TraceHeader.is(header), `seed ${seed}`)
      t.is(
        lines.find((line): boolean => !TraceLine.is(line)),
        undefined,
      )
    }
  }
})

test('correct runs exercise every feature, and the monitor checks every applicable rule', (t) => {
  const runs = seeds(60).map(correctRun)
  const lines = runs.flatMap((run) => run.lines)
  const inputs = ACTIONS.filter((name) => name.startsWith('Handle') && !name.includes('TimeoutNow'))
  const others = ['Restart', 'TakeSnapshot', 'AddServer', 'RemoveServer', 'ChangeConfiguration']
  const situations: Record<string, (line: TraceLine) => boolean | undefined> = {
    ...Object.fromEntries(
      [...inputs, ...others].map((name) => [name, ({ action }: TraceLine) => action === name]),
    ),
    'no-op entry': ({ message }) => message?.entries?.some(({ value }) => value === null),
    'rejected entries': ({ message }) => message?.success === false,
    'denied vote': ({ message }) => message?.voteGranted === false,
    'stale message': ({ message, state }) =>
      (message?.term ?? Infinity) < (state?.currentTerm ?? 0),
    'joint configuration': ({ state }) => (state?.configuration?.newVoters?.length ?? 0) > 0,
    'served read': ({ reads }) => reads?.served !== undefined,
  }
  for (const [name, occurs] of Object.entries(situations))
    t.true(lines.filter(occurs).length >= 10, name)

  const results = runs.map(monitorTrace)
  for (const [k, { safety }] of results.entries()) {
    const hasLeader = runs[k]?.lines.some(({ state }) => state?.role === 'Leader')
    t.is(safety, hasLeader ? 'no violation found' : 'inconclusive')
  }
  const checked = new Set(
    results.flatMap(({ rules }) =>
      Object.entries(rules).flatMap(([rule, { held }]) => (held > 0 ? [rule] : [])),
    ),
  )
  // The adversary writes to disk synchronously, so it does not log durableIndex.
  t.deepEqual(
    Object.keys(results[0]?.rules ?? {}).filter((rule) => !checked.has(rule)),
    ['AcknowledgedEntriesDurable'],
  )
})

/** A seed with which each bug causes damage, and a rule that the monitor must then report. */
const PINNED: Record<AdversaryBug, readonly [seed: number, rule: string]> = {
  voteTwice: [5, 'SingleVote'],
  forgetVote: [2688, 'VoteRetention'],
  voteForAnyLog: [1, 'ElectionRestriction'],
  compareLogsByLength: [1, 'ElectionRestriction'],
  countStaleVotes: [42, 'ElectionQuorum'],
  countPreVotesAsVotes: [20, 'ElectionQuorum'],
  loseLastEntry: [3, 'AcknowledgedEntriesKept'],
  commitWithoutQuorum: [0, 'CommitQuorum'],
  commitEarlierTerm: [16, 'CommitOwnTerm'],
  ignorePrevLogTerm: [0, 'LogMatching'],
  keepConflictingEntries: [5, 'LogMatching'],
  alwaysTruncate: [6, 'AcknowledgedEntriesKept'],
  acknowledgeWholeLog: [6, 'AcknowledgedEntriesHeld'],
  commitBeyondRequest: [32, 'StateMachineSafety'],
  snapshotUncommitted: [0, 'CommitQuorum'],
  overlapChanges: [2, 'LeaderCompleteness'],
  skipJointConfiguration: [1, 'QuorumOverlap'],
  ignoreOldVoters: [6, 'LeaderCompleteness'],
  readWithoutQuorum: [8, 'ReadFreshness'],
  readBeforeOwnCommit: [0, 'ReadAfterOwnCommit'],
}

for (const bug of Object.keys(BUGS) as AdversaryBug[]) {
  const [seed, expected] = PINNED[bug]
  test(`the bug ${bug} causes damage, and the monitor reports ${expected}`, (t) => {
    const run = runAdversary(seed, faultySwitches(bug), 300)
    t.not(run.damage, undefined)
    const rules: readonly string[] = monitorTrace(run).violations.map(({ rule }) => rule)
    t.true(rules.includes(expected), `the monitor reported [${rules.join(', ')}]`)
  })
}
