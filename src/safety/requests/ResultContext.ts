/** The facts that the checks of requests share. */
import type { Agenda } from './Agenda.ts'
import type { Arrivals } from './Arrivals.ts'
import type { CommandIndex } from './Commands.ts'
import type { MonitorState } from '../MonitorState.ts'
import type { ValueStore } from './Values.ts'

export interface ResultContext {
  readonly monitor: MonitorState
  readonly commands: CommandIndex
  readonly agenda: Agenda
  readonly arrivals: Arrivals
  readonly opaque: ValueStore
}

/** Returns the server that appended the entries of `term`, if it is known. */
export const leaderIn = ({ terms }: MonitorState, term: number): string | undefined =>
  terms.get(term)?.leader?.id
