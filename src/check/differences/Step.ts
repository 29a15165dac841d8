/** What a promise is held against. */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { CheckerState } from '../known/Memory.ts'
import type { Change, Judgement } from '../known/Properties.ts'
import { textOf } from '../observed/Records.ts'

/** One step of a server. */
export interface Step extends Change {
  readonly server: Value
  readonly line: TraceLine
  /** The state behind it. */
  readonly state: State
  /** What the server has sent for certain. */
  readonly sent: readonly FunctionValue[]
}

export type Keeps = (memory: CheckerState, step: Step) => Judgement

export const leads = ({ role }: Step['after']): boolean => textOf(role) === 'Leader'

/** Leads, and led the same term before. */
export const goesOnLeading = ({ before, after }: Step): boolean =>
  leads(before) && leads(after) && before.currentTerm === after.currentTerm

export const names = (servers: readonly Value[]): string =>
  servers.length === 0 ? 'nobody' : servers.map((server) => textOf(server)).join(', ')
