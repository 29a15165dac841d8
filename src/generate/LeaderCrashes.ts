/**
 * Makes leaders crash more often than the random schedule does. Logs diverge only if a leader is replaced
 * before it replicates its entries, and Figure 8 needs that to happen twice in a row.
 */
import type { Label } from '../raft/Actions.ts'
import { lastTerm } from '../raft/Log.ts'
import type { Command, Term } from '../raft/Scalars.ts'
import type { Server } from '../raft/Server.ts'
import type { Rng } from '../sim/Rng.ts'

/** The probability that a leader crashes as soon as it has appended an entry. */
const EARLY_CRASH = 0.6

/** The probability per step that any other leader crashes. */
const LATER_CRASH = 0.03

/** Returns the action that must come next in a state, or undefined to follow the schedule. */
export type ForcedAction = (servers: readonly Server[]) => Label | undefined

/** Returns the forced actions of one run. */
export const leaderCrashes = (rng: Rng, commands: readonly Command[]): ForcedAction => {
  const crashesEarly = new Map<Term, boolean>()
  return (servers) => {
    const leader = rng.oneOf(servers.filter(({ role }) => role._tag === 'Leader'))
    if (leader === undefined) return undefined
    const { id: i, currentTerm, log } = leader
    const restart: Label = { action: 'Restart', i }
    const isEarly = crashesEarly.get(currentTerm) ?? rng.happens(EARLY_CRASH)
    crashesEarly.set(currentTerm, isEarly)
    if (!isEarly) return rng.happens(LATER_CRASH) ? restart : undefined
    const v = rng.oneOf(commands)
    return v === undefined || lastTerm(log) === currentTerm
      ? restart
      : { action: 'ClientRequest', i, v }
  }
}
