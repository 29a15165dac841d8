import test from 'ava'
import { writingSteps } from '../../../src/fuzz/crashes/WritingSteps.ts'
import { headerOf } from '../../../src/fuzz/Transcript.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'

const header = headerOf({ servers: ['s1', 's2', 's3'], options: ['Compaction'] })
const snapshot = { lastIncludedIndex: 2, lastIncludedTerm: 2 }

const withLog = (...terms: readonly number[]): ObservedState => ({
  currentTerm: 2,
  commitIndex: 0,
  snapshot: { lastIncludedIndex: 0, lastIncludedTerm: 0 },
  log: terms.map((term) => ({ term })),
})

/** Returns the kinds of a step that receives the snapshot, or undefined if it is not a writing step. */
const kindsOf = (before: ObservedState, changes: ObservedState) =>
  writingSteps(header, [
    { server: 's1', action: 'Restart', state: before },
    {
      server: 's1',
      message: { type: 'InstallSnapshotRequest', ...snapshot },
      state: { ...before, ...changes },
    },
  ])[0]?.kinds

test('an installation is classified by the log that it replaces', (t) => {
  const installed = { snapshot, log: [], commitIndex: 2 }
  t.deepEqual(kindsOf(withLog(1), installed), ['install-over-empty-log'])
  t.deepEqual(kindsOf(withLog(1, 2), installed), ['install-over-matching-log'])
  t.deepEqual(kindsOf(withLog(1, 1), { ...installed, currentTerm: 3 }), [
    'install-over-conflicting-log',
    'new-term',
  ])
})

test('committing a matching log stands for its installation, but ignoring the snapshot does not', (t) => {
  t.deepEqual(kindsOf(withLog(1, 2), { commitIndex: 2 }), ['install-over-matching-log'])
  t.is(kindsOf({ ...withLog(1, 2), commitIndex: 2 }, {}), undefined)
})
