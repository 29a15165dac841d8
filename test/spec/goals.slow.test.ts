/**
 * Checks that the models of membership changes, snapshots, sessions and reads reach the situations
 * that they are meant to cover. Each goal is a property in `spec/models/MCRaft.tla` that claims
 * that a situation never occurs, so the model must violate it.
 */
import test from 'ava'
import { isLeft } from 'fp-ts/lib/Either.js'
import { explore } from '../../src/tla/Tla.ts'
import { configText, loadExploredModel } from './loadModel.ts'

/** Checks `claim` in a model, and describes the outcome and the length of any counterexample. */
const checkClaim = async (model: string, kind: 'INVARIANT' | 'PROPERTY', claim: string) => {
  const machine = await loadExploredModel(`${configText(model)}${kind} ${claim}\n`)
  const explored = explore(machine)
  if (isLeft(explored)) throw new Error(explored.left.message)
  const { outcome, states } = explored.right
  const { ending } = outcome
  if (ending._tag !== 'Violated') return 'no violation'
  return 'name' in ending.violation
    ? `${ending.violation.name} is violated after ${String(states.length)} states`
    : 'an unnamed violation'
}

const goals = [
  ['JointConsensusConflict', 'PROPERTY', 'NeverRolledBack', 18],
  ['JointConsensus', 'INVARIANT', 'NeverChangesTwice', 37],
  ['JointConsensus', 'INVARIANT', 'NeverCompletesForAnother', 29],
  ['JointConsensus', 'INVARIANT', 'NeverLeadsFromOutside', 17],
  ['SingleServerChanges', 'PROPERTY', 'NeverRolledBack', 26],
  ['SingleServerChanges', 'INVARIANT', 'NeverChangesTwice', 18],
  ['SingleServerChanges', 'INVARIANT', 'NeverLeadsFromOutside', 12],
  ['Compaction', 'PROPERTY', 'NeverOverAConflict', 24],
  ['CompactionReset', 'PROPERTY', 'NeverOverAConfiguration', 24],
  ['CompactionSuffix', 'PROPERTY', 'NeverTakenWhileSent', 21],
  ['CompactionSuffix', 'INVARIANT', 'NeverFollowedByEntries', 16],
  ['CompactionOverLogs', 'PROPERTY', 'NeverOverEntriesBehindIt', 23],
  ['CompactionOverLogs', 'PROPERTY', 'NeverKeepsWhatFollows', 24],
  ['CompactionOverLogs', 'INVARIANT', 'NeverStale', 22],
  ['ClientSessions', 'INVARIANT', 'NeverRetried', 26],
  ['SessionTable', 'PROPERTY', 'NeverExpires', 8],
  ['SessionTable', 'INVARIANT', 'NeverUnknown', 5],
  ['SessionTable', 'INVARIANT', 'NeverSuperseded', 9],
  ['SessionsInSnapshot', 'PROPERTY', 'NeverTravels', 17],
  ['SessionsInSnapshot', 'INVARIANT', 'NeverAnsweredBySnapshot', 31],
  ['ReadIndex', 'INVARIANT', 'NeverDeposedWhileReading', 19],
  ['LeaseTransfer', 'PROPERTY', 'NeverEndsALease', 19],
  ['LeaseTransfer', 'PROPERTY', 'NeverCrashesDuringALease', 18],
] as const

for (const [model, kind, claim, states] of goals)
  test(`the ${model} model reaches a violation of ${claim}`, async (t) => {
    t.is(
      await checkClaim(model, kind, claim),
      `${claim} is violated after ${String(states)} states`,
    )
  })
