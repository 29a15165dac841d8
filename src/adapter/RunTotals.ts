/** Adds up the runs of an implementation, to report how much they covered. */
import type { DeviationGroup } from '../check/ConformanceResult.ts'
import type { ServerId } from '../raft/Server.ts'
import type { SafetyRule } from '../safety/Rules.ts'
import type { ObservedState } from '../trace/Observed.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import type { RunResult } from './AdapterRun.ts'
import { termAt } from './search/Situations.ts'

type Milestone = (before: ObservedState, line: TraceLine, after: ObservedState) => boolean

const snapshotIndex = ({ snapshot }: ObservedState): number => snapshot?.lastIncludedIndex ?? 0

const commits: Milestone = ({ commitIndex = 0 }, _line, after) =>
  after.role === 'Leader' && (after.commitIndex ?? 0) > commitIndex

/** Steps that only a deep run contains, and that the names of the actions do not reveal. */
const MILESTONES = {
  'leader elected': (before, _line, after) => before.role !== 'Leader' && after.role === 'Leader',
  'leader deposed': (before, { message }, after) =>
    before.role === 'Leader' && after.role === 'Follower' && message !== undefined,
  'entry committed': commits,
  'entry from an earlier term committed': (before, line, after) =>
    commits(before, line, after) &&
    (termAt(after, (before.commitIndex ?? 0) + 1) ?? Infinity) < (after.currentTerm ?? 0),
  'conflicting entry replaced': (before, { message }, after) =>
    (message?.entries ?? []).some(({ term }, k) => {
      const index = (message?.prevLogIndex ?? 0) + 1 + k
      return termAt(after, index) === term && (termAt(before, index) ?? term) !== term
    }),
  'snapshot installed': (before, { message }, after) =>
    message?.lastIncludedIndex !== undefined && snapshotIndex(after) > snapshotIndex(before),
  'crash in the middle of a step': (_before, line) =>
    line.interrupted === true && line.state !== undefined,
} as const satisfies Readonly<Record<string, Milestone>>

type Counts = Record<string, number>

export interface RunTotals {
  runs: number
  events: number
  /** The number of runs that ended with a command committed on every member. */
  recovered: number
  /** The number of runs in which the conformance search stopped early, and the first one's reason. */
  stopped: number
  stopReason?: string
  /** The number of runs that showed enough for the safety monitor to reach a result. */
  monitored: number
  /** The number of runs by cluster size, and by option. */
  readonly sizes: Counts
  readonly options: Counts
  /** The number of steps by action, by compared field, and by milestone. Zero means never. */
  readonly actions: Counts
  readonly fields: Counts
  readonly milestones: Counts
  /** The number of times that each safety rule held, and the number of runs that violated a waived rule. */
  readonly rules: Partial<Record<SafetyRule, number>>
  readonly waived: Counts
  /** The benign and accepted deviations, with their total numbers of lines. */
  readonly deviations: Record<string, DeviationGroup>
}

export const emptyTotals = (): RunTotals => ({
  ...{ runs: 0, events: 0, recovered: 0, stopped: 0, monitored: 0, sizes: {}, options: {} },
  ...{ actions: {}, fields: {}, rules: {}, waived: {}, deviations: {} },
  milestones: Object.fromEntries(Object.keys(MILESTONES).map((name) => [name, 0])),
})

const add = (counts: Partial<Counts>, name: string, n = 1): void => {
  counts[name] = (counts[name] ?? 0) + n
}

const addMilestones = ({ milestones }: RunTotals, lines: readonly TraceLine[]): void => {
  const states = new Map<ServerId, ObservedState>()
  const tests = Object.entries<Milestone>(MILESTONES)
  for (const line of lines) {
    const { server, state = {} } = line
    for (const [name, isReached] of tests)
      if (isReached(states.get(server) ?? {}, line, state)) add(milestones, name)
    states.set(server, state)
  }
}

const addDeviations = ({ deviations }: RunTotals, groups: readonly DeviationGroup[]): void => {
  for (const group of groups) {
    const known = deviations[group.name]
    deviations[group.name] = known ? { ...known, lines: known.lines + group.lines } : group
  }
}

/** Adds a run to the totals. */
export const addRun = (
  totals: RunTotals,
  { header, lines, hasRecovered, results }: RunResult,
): void => {
  totals.runs++
  totals.events += lines.length
  if (hasRecovered) totals.recovered++
  add(totals.sizes, String(header.servers.length))
  for (const option of header.options ?? []) add(totals.options, option)
  addMilestones(totals, lines)
  if (results?.conformance === undefined) return
  const { safety, conformance } = results
  const { coverage, stop, deviations } = conformance
  if (safety.safety !== 'inconclusive') totals.monitored++
  if (stop !== undefined) {
    totals.stopped++
    totals.stopReason ??= stop.reason
  }
  for (const name of coverage.actionsNeverTaken) add(totals.actions, name, 0)
  for (const [name, n] of Object.entries(coverage.actions)) add(totals.actions, name, n)
  for (const [name, n] of Object.entries(coverage.fields)) add(totals.fields, name, n)
  for (const [rule, { held }] of Object.entries(safety.rules)) add(totals.rules, rule, held)
  for (const { rule } of safety.violations)
    if (header.waive?.includes(rule) === true) add(totals.waived, rule)
  addDeviations(totals, deviations)
}

/** Adds the totals of other runs to `totals`. */
export const addTotals = (totals: RunTotals, others: RunTotals): void => {
  for (const key of ['runs', 'events', 'recovered', 'stopped', 'monitored'] as const)
    totals[key] += others[key]
  if (others.stopReason !== undefined) totals.stopReason ??= others.stopReason
  const counted = [
    'sizes',
    'options',
    'actions',
    'fields',
    'milestones',
    'rules',
    'waived',
  ] as const
  for (const key of counted)
    for (const [name, n] of Object.entries(others[key])) add(totals[key], name, n)
  addDeviations(totals, Object.values(others.deviations))
}

/** Returns true if the specification compared any variable in a run's responses. */
export const showsState = ({ results }: RunResult): boolean =>
  Object.keys(results?.conformance?.coverage.fields ?? {}).some((name) => name.startsWith('state.'))
