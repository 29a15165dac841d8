import { type Entry, toEntries } from './Log.ts'
import type { Index } from './Scalars.ts'
import type { Disk } from './Server.ts'

/**
 * Returns a server or a disk as plain data for logging: `JSON.stringify(toPlainState(server))`. In the
 * result, `log` has the entries after the snapshot, and `stored` has the last index of each of its logs.
 * To store a server, use `checkpointOf` instead.
 */
export const toPlainState = <State extends Disk>(
  state: State,
): Omit<State, 'log' | 'stored'> & {
  readonly log: readonly Entry[]
  readonly stored: readonly Index[]
} => ({ ...state, log: toEntries(state.log), stored: state.stored.map(({ length }) => length) })
