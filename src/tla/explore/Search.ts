/**
 * Breadth-first search over any `Stepper`, with the same semantics as TLC with one worker:
 *
 * - `generated` counts the initial states and every branch of Next, including duplicates.
 * - A successor that violates a constraint is counted as generated and checked against the
 *   invariants and action properties. It is then discarded.
 * - Invariants are checked on each new state, and action properties on every step.
 * - A state is a deadlock if it has no successors, not even one that violates a constraint.
 * - The search stops at the first violation, so the counterexample is as short as possible.
 */
import { TlaError, type Diagnostic } from '../syntax/Diagnostic.ts'
import { failures } from '../values/Failure.ts'
import type { PropertyKind } from './Outcome.ts'
import { makeStateTable, type StateTable, pathTo } from './StateTable.ts'
import { cellHash, type Stepper, type StateVisitor } from './Stepper.ts'
import { plural } from '../syntax/Diagnostic.ts'

/**
 * Limits that stop a search with an inconclusive result. Some limits are checked only periodically,
 * so the search may overshoot them.
 */
export interface Limits {
  /** The maximum number of distinct states. */
  readonly states?: number
  /**
   * The maximum depth, where initial states have depth 1. States at this depth are not expanded.
   */
  readonly depth?: number
  /**
   * Polled to enforce other limits, such as time or memory. Returns a description of the limit that
   * was reached, or undefined to continue.
   */
  readonly reached?: () => string | undefined
}

/** The counts of a running search, with the same meanings as in `ExplorationOutcome`. */
export interface Progress {
  readonly generated: number
  readonly distinct: number
  readonly depth: number
  readonly queued: number
}

/**
 * Settings for simulation, which follows random behaviors instead of visiting every state. A
 * simulation can find a violation but cannot prove that there is none.
 */
export interface Simulation {
  /** The number of random runs, each starting from an initial state. */
  readonly runs: number
  /** The maximum number of states in one run. */
  readonly depth: number
  /** A 32-bit random seed. The same seed produces the same runs. */
  readonly seed: number
}

export interface SearchOptions {
  readonly simulation?: Simulation | undefined
  readonly checkDeadlock: boolean
  /** The number of properties of each kind. The search skips the check for a kind that has none. */
  readonly invariants: number
  readonly initialPredicates: number
  readonly actionProperties: number
  readonly limits?: Limits
  /**
   * Called every few expansions. The callback must do its own rate limiting. It may keep `now` and
   * call it at any time to get the current counts.
   */
  readonly progress?: (now: () => Progress) => void
  /**
   * Called during the visit of each step that satisfies the constraints, with the numbers of its
   * source and target states.
   */
  readonly onStep?: ((from: number, to: number) => void) | undefined
}

/**
 * The reason that a search stopped. For a violation, `index` is the property's position among the
 * specification's properties of that kind.
 */
export type SearchEnding =
  /** All states were expanded or, in a simulation, all runs finished. */
  | { readonly _tag: 'Complete' }
  | {
      readonly _tag: 'Violation'
      readonly kind: PropertyKind
      readonly index: number
    }
  | { readonly _tag: 'Violation'; readonly kind: 'deadlock' }
  | { readonly _tag: 'EvaluationError'; readonly diagnostic: Diagnostic }
  | { readonly _tag: 'LimitReached'; readonly limit: string }

export interface SearchResult {
  readonly ending: SearchEnding
  readonly generated: number
  readonly distinct: number
  readonly depth: number
  readonly queued: number
  /** The counts for each action, in the order of `stepper.actions`. */
  readonly actions: readonly { readonly generated: number; readonly distinct: number }[]
  /**
   * The rows on the path from an initial state to the violation, deadlock or evaluation error. The
   * last row may violate a constraint. Empty if the search was complete or reached a limit.
   */
  readonly path: readonly Int32Array[]
  readonly table: StateTable
}

/** The number of expansions between progress reports and calls to `limits.reached`. */
const EXPANSION_INTERVAL = 1 << 4
/**
 * The number of generated states between additional progress reports and limit checks. These are
 * needed when there are very many initial states or successors of one state.
 */
const VISIT_INTERVAL = 1 << 14

/** The mutable state of a search. A visitor stops the search by setting `ending`. */
interface SearchState {
  readonly table: StateTable
  readonly generatedBy: number[]
  readonly distinctBy: number[]
  generated: number
  /**
   * The table index of the state being expanded, or -1 while the initial states are being visited.
   */
  current: number
  /** The number of states taken from the queue, including `current` once its expansion begins. */
  dequeued: number
  /**
   * The breadth-first level of `current` (1 for an initial state), and the table index at which the
   * next level begins.
   */
  level: number
  levelEnd: number
  /** The number of states in the longest simulation run, or undefined in a breadth-first search. */
  deepest: number | undefined
  ending: SearchEnding | undefined
  /**
   * True if the most recently generated state was added to the table. If that state then fails a
   * property check, it is excluded from the reported queue length.
   */
  isAdded: boolean
  /** A copy of the visited row if a property check on that row stopped the search. */
  failingRow: Int32Array | undefined
}

const createSearchState = <V>(stepper: Stepper<V>): SearchState => ({
  table: makeStateTable(stepper.width, stepper.key.length, stepper.key === stepper.row),
  generatedBy: stepper.actions.map(() => 0),
  distinctBy: stepper.actions.map(() => 0),
  generated: 0,
  current: -1,
  dequeued: 0,
  level: 1,
  levelEnd: 0,
  deepest: undefined,
  ending: undefined,
  isAdded: false,
  failingRow: undefined,
})

const depthOf = (run: SearchState): number => {
  if (run.current < 0) return Math.min(1, run.table.count())
  return run.table.count() > run.levelEnd ? run.level + 1 : run.level
}

const progressOf = (run: SearchState): Progress => ({
  generated: run.generated,
  distinct: run.table.count(),
  depth: run.deepest ?? depthOf(run),
  queued:
    run.deepest !== undefined
      ? 0
      : run.table.count() - run.dequeued - (run.failingRow !== undefined && run.isAdded ? 1 : 0),
})

/**
 * Converts a TlaError from evaluation into the reason that the search stopped. Rethrows any other
 * error.
 */
export const endingOfError = (
  error: unknown,
): SearchEnding & { _tag: 'EvaluationError' | 'LimitReached' } => {
  if (!(error instanceof TlaError)) throw error
  const { diagnostic } = error
  return diagnostic.code === failures.stopped
    ? { _tag: 'LimitReached', limit: diagnostic.message }
    : { _tag: 'EvaluationError', diagnostic }
}

/**
 * Checks the properties of one kind on the visited row. If a property is violated or fails to
 * evaluate, sets `run.ending` and returns true. Saves a copy of the row, because the stepper reuses
 * its buffer.
 */
const checkProperties = <V>(
  run: SearchState,
  stepper: Stepper<V>,
  kind: PropertyKind,
  firstViolated: () => number,
): boolean => {
  try {
    const index = firstViolated()
    if (index < 0) return false
    run.ending = { _tag: 'Violation', kind, index }
  } catch (error) {
    run.ending = endingOfError(error)
  }
  run.failingRow = stepper.row.slice()
  return true
}

const stateLimitReached = (run: SearchState, { states }: Limits): string | undefined =>
  states !== undefined && run.table.count() >= states ? plural(states, 'distinct state') : undefined

/**
 * Counts one generated state and periodically checks the limits. Returns true if the search has
 * reached a limit.
 */
const isStopped = (run: SearchState, options: SearchOptions): boolean => {
  run.generated++
  if (run.generated % VISIT_INTERVAL !== 0) return false
  options.progress?.(() => progressOf(run))
  const limit = stateLimitReached(run, options.limits ?? {}) ?? options.limits?.reached?.()
  if (limit === undefined) return false
  run.ending = { _tag: 'LimitReached', limit }
  return true
}

const visitInitial = <V>(
  run: SearchState,
  stepper: Stepper<V>,
  options: SearchOptions,
): StateVisitor => {
  const { table } = run
  const { invariants, initialPredicates } = options
  return (_action, hash, inModel) => {
    if (isStopped(run, options)) return true
    run.isAdded = inModel && table.add(stepper.row, stepper.key, hash, -1) >= 0
    const isNew = run.isAdded || !inModel
    if (
      isNew &&
      invariants > 0 &&
      checkProperties(run, stepper, 'invariant', stepper.violatedInvariant)
    ) {
      return true
    }
    return (
      initialPredicates > 0 &&
      checkProperties(run, stepper, 'initial predicate', stepper.violatedInitialPredicate)
    )
  }
}

/** Returns the visitor for successors. It runs once per generated state, so it is the hot path. */
const visitSuccessor = <V>(
  run: SearchState,
  stepper: Stepper<V>,
  options: SearchOptions,
): StateVisitor => {
  const { table, generatedBy, distinctBy } = run
  const { row, key } = stepper
  const { invariants, actionProperties } = options
  return (action, hash, inModel) => {
    if (isStopped(run, options)) return true
    generatedBy[action] = (generatedBy[action] ?? 0) + 1
    run.isAdded = inModel && table.add(row, key, hash, run.current) >= 0
    if (run.isAdded) distinctBy[action] = (distinctBy[action] ?? 0) + 1
    const isNew = run.isAdded || !inModel
    if (
      isNew &&
      invariants > 0 &&
      checkProperties(run, stepper, 'invariant', stepper.violatedInvariant)
    ) {
      return true
    }
    return (
      actionProperties > 0 &&
      checkProperties(run, stepper, 'action property', stepper.violatedActionProperty)
    )
  }
}

const withStepReporting = (
  run: SearchState,
  key: Int32Array,
  visit: StateVisitor,
  { onStep }: SearchOptions,
): StateVisitor =>
  onStep === undefined
    ? visit
    : (action, hash, inModel) => {
        if (visit(action, hash, inModel)) return true
        if (inModel) onStep(run.current, run.table.find(key, hash))
        return false
      }

const limitReached = (run: SearchState, limits: Limits): string | undefined => {
  if (run.level === limits.depth) return `depth ${String(limits.depth)}`
  return (
    stateLimitReached(run, limits) ??
    (run.dequeued % EXPANSION_INTERVAL === 0 ? limits.reached?.() : undefined)
  )
}

/**
 * Returns a function that visits the successors of `run.current`. That function returns the reason
 * to stop, or undefined if the search should continue.
 */
const createExpander = <V>(run: SearchState, stepper: Stepper<V>, options: SearchOptions) => {
  const { table } = run
  const limits = options.limits ?? {}
  const visit = withStepReporting(run, stepper.key, visitSuccessor(run, stepper, options), options)
  return (): SearchEnding | undefined => {
    const limit = limitReached(run, limits)
    if (limit !== undefined) return { _tag: 'LimitReached', limit }
    if (run.dequeued % EXPANSION_INTERVAL === 0) options.progress?.(() => progressOf(run))
    run.dequeued++
    const before = run.generated
    const rows = table.chunkOf(run.current)
    stepper.successors(rows, table.offsetOf(run.current), visit, run.level, table.prefetch)
    const isDeadlock = options.checkDeadlock && run.generated === before
    return isDeadlock ? { _tag: 'Violation', kind: 'deadlock' } : run.ending
  }
}

/** Expands the states in order of discovery, which makes the search breadth first. */
const expandAll = <V>(
  run: SearchState,
  stepper: Stepper<V>,
  options: SearchOptions,
): SearchEnding => {
  const { table } = run
  const expand = createExpander(run, stepper, options)
  run.levelEnd = table.count()
  for (run.current = 0; run.current < table.count(); run.current++) {
    if (run.current === run.levelEnd) {
      run.level++
      run.levelEnd = table.count()
    }
    const ending = expand()
    if (ending !== undefined) return ending
  }
  return { _tag: 'Complete' }
}

/**
 * Performs random runs. Each step checks all successors of the current state and then continues
 * from a randomly chosen successor.
 */
const simulate = <V>(
  run: SearchState,
  stepper: Stepper<V>,
  options: SearchOptions,
  { runs, depth, seed }: Simulation,
): SearchEnding => {
  const initial = Array.from({ length: run.table.count() }, (_, state) => state)
  let choices = initial
  const expand = createExpander(run, stepper, { ...options, onStep: (_, to) => choices.push(to) })
  run.deepest = depthOf(run)
  for (let k = 0; k < runs; k++) {
    choices = initial
    for (run.level = 1; run.level < depth && choices.length > 0; run.level++) {
      run.current = choices[(cellHash(seed, run.dequeued) >>> 0) % choices.length] as number
      choices = []
      const ending = expand()
      if (choices.length > 0 || run.failingRow) run.deepest = Math.max(run.deepest, run.level + 1)
      if (ending !== undefined) return ending
    }
  }
  return { _tag: 'Complete' }
}

const run = <V>(state: SearchState, stepper: Stepper<V>, options: SearchOptions): SearchEnding => {
  try {
    stepper.initialStates(visitInitial(state, stepper, options))
    if (state.ending !== undefined) return state.ending
    const { simulation } = options
    return simulation
      ? simulate(state, stepper, options, simulation)
      : expandAll(state, stepper, options)
  } catch (error) {
    return state.ending ?? endingOfError(error)
  }
}

/**
 * Searches until every reachable state has been expanded, or until it encounters a violation, an
 * evaluation error or a limit. Returns the counts, the reason for stopping and any counterexample.
 */
export const search = <V>(stepper: Stepper<V>, options: SearchOptions): SearchResult => {
  const state = createSearchState(stepper)
  const ending = run(state, stepper, options)
  const { table, current, failingRow } = state
  const hasNoPath = ending._tag === 'Complete' || ending._tag === 'LimitReached'
  return {
    ending,
    ...progressOf(state),
    actions: stepper.actions.map((_, index) => ({
      generated: state.generatedBy[index] ?? 0,
      distinct: state.distinctBy[index] ?? 0,
    })),
    path: hasNoPath
      ? []
      : [...pathTo(table, current, stepper.width), ...(failingRow ? [failingRow] : [])],
    table,
  }
}
