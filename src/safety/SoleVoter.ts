/**
 * Recognizes a sole voter that elects itself while it adds a second one, as in Apache Ratis. Every quorum before and
 * after the change includes that voter, so it has all committed entries and no other server can win its term.
 */
import { configurationsIn } from './Configurations.ts'
import type { MonitorState, ServerFacts } from './MonitorState.ts'
import { sameVoters, type VoterSets } from './Voters.ts'

/**
 * Returns true if the winner of `term` may have been adding a second voter to itself.
 *
 * @param configurations those that the winner may have used
 * @param length the length of the log with which it won, if that is known
 */
export const mayBeAddingSecondVoter = (
  { logs }: MonitorState,
  winner: ServerFacts,
  { term, length }: { readonly term: number; readonly length: number | undefined },
  configurations: readonly VoterSets[],
): boolean => {
  const alone = { voters: [winner.id], newVoters: [] }
  const isPair = (ids: readonly string[]): boolean => ids.length === 2 && ids.includes(winner.id)
  const { voters = [], newVoters = [] } = configurations.at(-1) ?? {}
  if (newVoters.length > 0) return isPair(newVoters) && sameVoters({ voters, newVoters: [] }, alone)
  if (!isPair(voters)) return false
  const [previous, latest] =
    (length === undefined ? undefined : configurationsIn(logs, term, length)) ?? []
  if (previous === undefined)
    return sameVoters(winner.previousConfiguration ?? logs.initialConfiguration, alone)
  // Once the change is committed, the second voter may lead, and add a third one with which it forms a quorum.
  const committed = Math.max(winner.commitIndex, winner.justifiedCommit)
  return latest !== undefined && latest.index > committed && sameVoters(previous, alone)
}
