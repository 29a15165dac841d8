/**
 * Crash recovery (§5.5, Figure 2). A server that crashes loses its volatile state, keeps its
 * persistent state, and restarts as a follower.
 */
import { diskOf, recover } from './Disk.ts'
import { type NoParameters, type Rule, taken } from './Rule.ts'

/** Crashes and restarts the server in a single step. This action is always enabled. */
export const Restart: Rule<NoParameters> = (constants, s) =>
  taken(recover(constants, s.id, diskOf(constants, s)), [])
