/**
 * Committing and applying entries (§5.3, §5.4.2). A leader commits an entry from its own term once
 * a majority of the servers store it, which also commits all earlier entries. Every server applies
 * committed entries to its state machine in log order.
 */
import { none } from 'fp-ts/lib/Option.js'
import { type Effect, persist } from './Effect.ts'
import { entryAt, termAt } from './Log.ts'
import { isQuorum } from './Quorum.ts'
import { type NoParameters, type Rule, taken } from './Rule.ts'
import type { Index } from './Scalars.ts'
import { ofPeer, updated } from './Server.ts'
import { configurationOf } from './ServerConfiguration.ts'
import { applied } from './StateMachine.ts'
import { durableIndex } from './Storage.ts'

/**
 * Commits the leader's log through index `N`. Returns `none` unless the server is the leader, `N`
 * is above commitIndex, and a majority of the servers store the entry at `N`. This is an internal
 * action.
 *
 * The entry must also be from the current term, because an entry from an earlier term can be
 * overwritten even after it reaches a majority (§5.4.2, Figure 8). A leader that is being removed
 * from the configuration does not count itself (§6).
 */
export const AdvanceCommitIndex: Rule<{ readonly N: Index }> = (constants, s, { N }) => {
  if (s.role._tag !== 'Leader') return none
  if (N <= s.commitIndex) return none
  if (N > s.log.length) return none
  if (termAt(s.log, N) !== s.currentTerm) return none
  const { matchIndex } = s.role
  const replicas = Object.keys(matchIndex).filter((j) => ofPeer(matchIndex, j) >= N)
  const itself = durableIndex(s) >= N ? [s.id] : []
  if (!isQuorum(configurationOf(constants, s), [...itself, ...replicas])) return none
  const change = { commitIndex: N }
  return taken(
    { ...s, ...change },
    constants.options.ConfigurationAppliedLate ? [persist(change)] : [],
  )
}

/**
 * Applies the next committed entry to the state machine and emits an Apply effect. Returns `none`
 * if every committed entry has been applied. This is an internal action.
 *
 * With ConfigurationAppliedLate, lastApplied and the state machine must be one atomic write, or a
 * crash between them would make the server skip the entry or apply it twice.
 */
export const ApplyEntry: Rule<NoParameters> = (constants, s) => {
  if (s.lastApplied >= s.commitIndex) return none
  const index = s.lastApplied + 1
  const entry = entryAt(s.log, index)
  const { machine, reply } = applied(constants, s.machine, entry, index)
  const apply: Effect = { _tag: 'Apply', index, entry, reply }
  return taken(
    updated(s, { lastApplied: index, machine }),
    constants.options.ConfigurationAppliedLate
      ? [persist({ lastApplied: index, machine }), apply]
      : [apply],
  )
}
