/** Types and helpers shared by the safety rules. */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { CheckerState } from '../state/CheckerState.ts'
import type { ServerTransition, RuleResult } from '../state/Properties.ts'
import { textOf } from '../observed/Records.ts'

/** One server's step, as passed to a safety rule. */
export interface ServerStep extends ServerTransition {
  readonly server: Value
  readonly line: TraceLine
  /** The specification state after the step. */
  readonly state: State
  /** The messages that the server sent in the step. */
  readonly sent: readonly FunctionValue[]
}

export type StepRule = (checkerState: CheckerState, step: ServerStep) => RuleResult

export const isLeader = ({ role }: ServerStep['after']): boolean => textOf(role) === 'Leader'

/** Returns true if the server is leader of the same term before and after the step. */
export const remainsLeader = ({ before, after }: ServerStep): boolean =>
  isLeader(before) && isLeader(after) && before.currentTerm === after.currentTerm

export const formatServers = (servers: readonly Value[]): string =>
  servers.length === 0 ? 'no server' : servers.map((server) => textOf(server)).join(', ')
