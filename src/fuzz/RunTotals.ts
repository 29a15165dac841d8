/** Adds up the runs of an implementation, to report how much they covered. */
import type { DeviationGroup } from '../check/ConformanceResult.ts'
import { createTolerantMonitor } from '../check/runs/TolerantMonitor.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { SafetyRule } from '../safety/Rules.ts'
import {
  type Situation,
  type SituationCounts,
  sumSituations,
} from '../safety/situations/Situations.ts'
import type { ObservedState } from '../trace/Observed.ts'
import type { RunResult } from './AdapterRun.ts'
import { ADAPTER_TRACE } from './CheckedSteps.ts'
import { withheldBefore } from './Transcript.ts'

type Counts = Record<string, number>

export interface RunTotals {
  runs: number
  events: number
  /** The number of runs whose recovery succeeded on every member. */
  recovered: number
  /** The number of runs in which the conformance search stopped early, and the first one's reason. */
  stopped: number
  stopReason?: string
  /** The number of runs in which no digests verified a snapshot that was made on demand. */
  unverified: number
  /** The number of runs that showed enough for the safety monitor to reach a result. */
  monitored: number
  /** The number of runs in which an incomplete entry kept `executed` from being checked. */
  lackingEntries: number
  /** The number of runs by cluster size, and by option. */
  readonly sizes: Counts
  readonly options: Counts
  /** The number of steps by action, by compared field, and by situation. Zero means never. */
  readonly actions: Counts
  readonly fields: Counts
  situations: SituationCounts
  /** The number of times that each safety rule held, and the number of runs that violated a waived rule. */
  readonly rules: Partial<Record<SafetyRule, number>>
  readonly waived: Counts
  /** The number of runs that exercised each safety rule and checked it fully. */
  readonly checked: Counts
  /** The number of steps by the outcome of their `electionTimerReset`, and the extra resets by action. */
  readonly resets: Counts
  readonly extraResets: Counts
  /** The benign and accepted deviations, with their total numbers of lines. */
  readonly deviations: Record<string, DeviationGroup>
}

export const emptyTotals = (): RunTotals => ({
  runs: 0,
  events: 0,
  recovered: 0,
  stopped: 0,
  unverified: 0,
  monitored: 0,
  lackingEntries: 0,
  sizes: {},
  options: {},
  actions: {},
  fields: {},
  rules: {},
  waived: {},
  checked: {},
  deviations: {},
  situations: sumSituations([]),
  resets: {},
  extraResets: {},
})

const add = (counts: Partial<Counts>, name: string, n = 1): void => {
  counts[name] = (counts[name] ?? 0) + n
}

const addDeviations = ({ deviations }: RunTotals, groups: readonly DeviationGroup[]): void => {
  for (const group of groups) {
    const known = deviations[group.name]
    const acceptAs = [...new Set([...(known?.acceptAs ?? []), ...group.acceptAs])]
    deviations[group.name] = known
      ? { ...known, acceptAs, lines: known.lines + group.lines }
      : group
  }
}

/** Adds the steps and checks of a run to the totals, without counting the run itself. */
export const addCoverage = (
  totals: RunTotals,
  { header, resets = [], results, tolerated, lacksEntries }: RunResult,
): void => {
  if (lacksEntries === true) totals.lackingEntries++
  for (const { action, outcome } of resets) {
    add(totals.resets, outcome)
    if (outcome === 'extra') add(totals.extraResets, action)
  }
  if (results?.conformance === undefined) return
  const { safety, conformance } = results
  const { coverage, deviations, unverified } = conformance
  if (unverified !== undefined) totals.unverified++
  totals.situations = sumSituations([totals.situations, safety.situations])
  for (const name of coverage.actionsNeverTaken) add(totals.actions, name, 0)
  for (const [name, n] of Object.entries(coverage.actions)) add(totals.actions, name, n)
  for (const [name, n] of Object.entries(coverage.fields)) add(totals.fields, name, n)
  for (const [rule, { held, status }] of Object.entries(safety.rules)) {
    add(totals.rules, rule, held)
    if (status === 'checked') add(totals.checked, rule)
  }
  for (const { rule } of safety.violations)
    if (header.waive?.includes(rule) === true) add(totals.waived, rule)
  const passing = deviations.filter(
    ({ kind, accepted, name }) => kind === 'benign' || (accepted && !tolerated.includes(name)),
  )
  addDeviations(totals, passing)
}

/** Adds a run to the totals. */
export const addRun = (totals: RunTotals, run: RunResult): void => {
  const { header, lines, hasRecovered, results } = run
  totals.runs++
  totals.events += lines.length
  if (hasRecovered) totals.recovered++
  add(totals.sizes, String(header.servers.length))
  for (const option of header.options ?? []) add(totals.options, option)
  addCoverage(totals, run)
  if (results?.conformance === undefined) return
  if (results.safety.missing === undefined) totals.monitored++
  const { stop } = results.conformance
  if (stop === undefined) return
  totals.stopped++
  totals.stopReason ??= stop.reason
}

/** Counts a step that tested a situation, but that the run's safety monitor did not see. */
export const addSituation = (totals: RunTotals, situation: Situation): void => {
  totals.situations = sumSituations([totals.situations, { [situation]: { steps: 1 } }])
}

/**
 * Counts the situations of the membership changes that leaders withheld in a run. Such a request has no line
 * of its own, so a second monitor reads the run as if each leader had logged it with an unchanged state.
 */
export const addWithheldChanges = (totals: RunTotals, { header, lines }: RunResult): void => {
  const end = lines.findLastIndex((line) => withheldBefore(line).length > 0)
  if (end === -1) return
  const at = { file: ADAPTER_TRACE, line: 1 }
  const monitor = createTolerantMonitor(header, 'real-time', () => at)
  const states = new Map<ServerId, ObservedState | undefined>()
  for (const line of lines.slice(0, end + 1)) {
    const state = states.get(line.server) ?? {}
    for (const request of withheldBefore(line)) monitor.add({ ...request, state, sent: [] }, at)
    monitor.add(line, at)
    states.set(line.server, line.state)
  }
  const { situations } = monitor.finish()
  for (const name of ['change-during-change', 'change-on-new-leader'] as const)
    if (situations[name].steps > 0) addSituation(totals, name)
}

/** Adds the totals of other runs to `totals`. */
export const addTotals = (totals: RunTotals, others: RunTotals): void => {
  for (const key of [
    'runs',
    'events',
    'recovered',
    'stopped',
    'unverified',
    'monitored',
    'lackingEntries',
  ] as const)
    totals[key] += others[key]
  if (others.stopReason !== undefined) totals.stopReason ??= others.stopReason
  const counted = [
    'sizes',
    'options',
    'actions',
    'fields',
    'rules',
    'waived',
    'checked',
    'resets',
    'extraResets',
  ] as const
  for (const key of counted)
    for (const [name, n] of Object.entries(others[key])) add(totals[key], name, n)
  totals.situations = sumSituations([totals.situations, others.situations])
  addDeviations(totals, Object.values(others.deviations))
}

/** Returns true if the specification compared any variable in a run's responses. */
export const showsState = ({ results }: RunResult): boolean =>
  Object.keys(results?.conformance?.coverage.fields ?? {}).some((name) => name.startsWith('state.'))
