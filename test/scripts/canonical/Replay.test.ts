import { readFileSync, statSync } from 'node:fs'
import test from 'ava'
import {
  type CanonicalState,
  type CanonicalStep,
  COMMITTED_FILE,
  COMMITTED_SEEDS,
  readCommitted,
} from '../../../scripts/canonical/Behavior.ts'
import { DIFFERENCES } from '../../../scripts/canonical/Differences.ts'
import { replay } from '../../../scripts/canonical/Replay.ts'
import type { Rules } from '../../../src/raft/Actions.ts'
import { mutants } from '../../../scripts/mutants/mutants.ts'
import { slowTest } from '../../Sweep.ts'

const behaviors = readCommitted()

slowTest(
  'the core follows the committed behaviors, in which every documented difference occurs',
  (t) => {
    const result = replay(behaviors)
    t.deepEqual(result.mismatches, [])
    t.is(result.behaviors, COMMITTED_SEEDS)
    t.is(result.steps, behaviors.flatMap(({ steps }) => steps).length)
    for (const name of DIFFERENCES) t.true(result.differences[name] > 0, name)
  },
)

test('the committed behaviors have three to five servers and take less than 2 MB', (t) => {
  t.deepEqual(new Set(behaviors.map(({ servers }) => servers.length).sort()), new Set([3, 4, 5]))
  t.true(statSync(COMMITTED_FILE).size < 2_000_000)
})

test('the documentation lists exactly the differences that the replay counts', (t) => {
  const page = readFileSync('docs/internals/conformance.md', 'utf8')
  const section = page.split(/^#+ /m).find((text) => text.startsWith('Differences from raft.tla'))
  t.deepEqual(section?.match(/(?<=^\| `)[a-z-]+(?=` \|)/gm), [...DIFFERENCES])
})

const firstMismatch = (rules: Rules | undefined): string => {
  for (const behavior of behaviors) {
    const [mismatch] = replay([behavior], rules).mismatches
    if (mismatch !== undefined) return mismatch
  }
  return 'no mismatch'
}

for (const [name, compared] of Object.entries({
  LeaderStartsElection: 'role',
  TermIncrementedInsteadOfAdopted: 'currentTerm',
  VoteForgottenAtRestart: 'votedFor',
  TruncatesWithoutConflict: 'log',
  OldTermCommittedByCounting: 'commitIndex',
  PrevLogTermOfTheLastEntry: 'sent',
  AcknowledgesPastLastNewEntry: 'sent',
  TermNotOnDisk: 'currentTerm on disk',
  VoteNotOnDisk: 'votedFor on disk',
  TruncationNotOnDisk: 'log on disk',
  AppliesTwice: 'applied',
  // These mutants misbehave only where a documented difference applies.
  CommitIndexDecreases: 'commitIndex',
  MatchIndexDecreases: '(next|match)Index',
  StaleRejectionLowersNextIndex: 'nextIndex',
}))
  test(`the replay detects the mutant ${name}`, (t) => {
    const rules = mutants.find((mutant) => mutant.name === name)?.replaces
    t.regex(firstMismatch(rules), new RegExp(`: ${compared}: got `))
  })

/** Checks that the replay fails at the first step that `alter` changes, for each cluster size. */
const detects = test.macro((t, alter: (step: CanonicalStep) => CanonicalStep | undefined) => {
  for (const behavior of behaviors.slice(0, 3)) {
    const k = behavior.steps.findIndex(alter)
    const steps = behavior.steps.map((step) => alter(step) ?? step)
    const { mismatches } = replay([{ ...behavior, steps }])
    t.regex(mismatches.join('\n'), new RegExp(`^seed ${behavior.seed}, step ${k + 1}, .*: got .*$`))
  }
})

for (const [role, change] of [
  ['Candidate', { votesGranted: [] }],
  ['Leader', { nextIndex: {} }],
  ['Leader', { matchIndex: {} }],
] satisfies [string, Partial<CanonicalState>][])
  test(`the replay detects an altered ${Object.keys(change).join()}`, detects, (step) =>
    step.state.role === role ? { ...step, state: { ...step.state, ...change } } : undefined,
  )

for (const action of ['RequestVote', 'AppendEntries', 'Receive'])
  test(`the replay detects a message that only the core sends in ${action}`, detects, (step) =>
    step.action === action && step.sent.length > 0 ? { ...step, sent: [] } : undefined,
  )

test('the replay detects a leaderCommit that is lower than the cap explains', detects, (step) => {
  const [m] = step.sent
  return m?.type === 'AppendEntriesRequest' && m.leaderCommit > 0
    ? { ...step, sent: [{ ...m, leaderCommit: m.leaderCommit - 1 }] }
    : undefined
})
