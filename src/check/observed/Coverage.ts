/** Counts how often a check compared each field and took each action, and lists the unused ones. */
import type { ActionName } from '../../raft/Actions.ts'
import type { Options } from '../../raft/Constants.ts'
import type { ObservedMessage, ObservedState } from '../../trace/Observed.ts'
import { ACTIONS, type TraceLine } from '../../trace/RaftTrace.ts'
import { allMessageFields } from '../../trace/Variables.ts'
import { isPossible } from '../../mapping/Correspondence.ts'
import { stateFields } from './Observation.ts'

export interface CoverageReport {
  /** The number of comparisons, keyed by `state.<field>`, `message.<field>` or `sent.<field>`. */
  readonly fields: Readonly<Record<string, number>>
  /** How often each action occurred in an action sequence that matched a line. */
  readonly actions: Readonly<Record<string, number>>
  readonly fieldsNeverObserved: readonly string[]
  /** The actions that never occurred although the trace's options allow them. */
  readonly actionsNeverTaken: readonly string[]
}

const messageKeys = ['type', 'source', 'dest', 'term', ...Object.keys(allMessageFields)]
const allFields = (
  [
    ['state', stateFields],
    ['message', messageKeys],
    ['sent', messageKeys],
  ] as const
).flatMap(([group, keys]) => keys.map((key) => ({ group, key, name: `${group}.${key}` })))

type Counts = Map<string, number>

const countKeys = (counts: Counts, of: ObservedState | ObservedMessage | undefined): void => {
  for (const key in of) counts.set(key, (counts.get(key) ?? 0) + 1)
}

export const createCoverageTracker = (options: Options) => {
  const state: Counts = new Map()
  const message: Counts = new Map()
  const sent: Counts = new Map()
  const actions: Counts = new Map()
  /** The number of lines that list a read as served, other than under a lease. */
  let servingLines = 0
  // The search takes ServeRead only if a line names it or logs readIndex, and not always on the serving line.
  const actionCount = (name: ActionName): number =>
    Math.max(actions.get(name) ?? 0, name === 'ServeRead' && options.ReadIndex ? servingLines : 0)
  const groups = { state, message, sent }
  return {
    line: (line: TraceLine, taken: readonly ActionName[]): void => {
      countKeys(state, line.state)
      countKeys(message, line.message)
      for (const observed of line.sent ?? []) countKeys(sent, observed)
      for (const action of taken) actions.set(action, (actions.get(action) ?? 0) + 1)
      if (line.reads?.served?.length && !taken.includes('ServeLeaseRead')) servingLines++
    },
    report: (): CoverageReport => {
      const compared = allFields.map(
        ({ group, key, name }) => [name, groups[group].get(key) ?? 0] as const,
      )
      const taken = ACTIONS.map((name) => [name, actionCount(name)] as const)
      return {
        fields: Object.fromEntries(compared.filter(([, count]) => count > 0)),
        actions: Object.fromEntries(taken.filter(([, count]) => count > 0)),
        fieldsNeverObserved: compared.filter(([, count]) => count === 0).map(([name]) => name),
        actionsNeverTaken: ACTIONS.filter(
          (name) => actionCount(name) === 0 && isPossible(name, options),
        ),
      }
    },
  }
}
