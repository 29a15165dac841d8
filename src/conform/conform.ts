/**
 * Compares the specification and the core on every transition of a bounded model. A breadth-first
 * search visits each reachable state and runs every action instance on both sides. The search stops
 * at the first mismatch, which yields a shortest counterexample. A model that is too large for this
 * search is compared in random runs instead.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { explainDisabled } from '../tla/Embedding.ts'
import { type ConformMismatch, mismatchOf } from './Mismatch.ts'
import type { ConformFinding } from './Finding.ts'
import { compareRandomRuns, type RandomRuns } from './RandomRuns.ts'
import type { RunSafety } from './RunMonitor.ts'
import {
  compareInit,
  type ConformOptions,
  goTo,
  isFinding,
  PROGRESS_INTERVAL,
  report,
  rulesTaken,
  type Search,
  startSearch,
  visit,
} from './Search.ts'
import type { SpecRunner } from './SpecRunner.ts'
import {
  type BoundName,
  boundNames,
  isPossible,
  type ActionKind,
  kindOf,
} from '../mapping/Correspondence.ts'

export interface ConformModel {
  readonly name: string
  readonly spec: SpecRunner
  /**
   * Actions that the model excludes. The breadth-first search neither compares them nor explores
   * their successors.
   */
  readonly leavesOut: readonly string[]
  /** The random runs to compare. If absent, every reachable state is compared. */
  readonly random?: RandomRuns | undefined
}

export interface ActionRow {
  readonly action: BoundName
  readonly kind: ActionKind
  /** True if the model's options allow the action. */
  readonly possible: boolean
  /** The number of transitions that took this action. */
  readonly occurred: number
}

export interface ConformResult {
  readonly model: string
  /** True if the comparison finished, without stopping at a failure or at `maxStates`. */
  readonly complete: boolean
  /** The model's random runs. Absent if the search was exhaustive. */
  readonly random?: RandomRuns
  /**
   * In an exhaustive search, `generated`, `distinct`, and `depth` are counted as in TLC, so the
   * results can be cross-checked.
   */
  readonly generated: number
  readonly distinct: number
  readonly depth: number
  /** The number of transitions taken by the core's rules and by the network. */
  readonly transitions: { readonly rules: number; readonly network: number }
  /** The number of (state, action instance) pairs that were disabled on both sides. */
  readonly disabled: number
  /**
   * The number of successors outside the model's constraints. They are compared but not explored.
   */
  readonly outside: number
  readonly actions: readonly ActionRow[]
  /** The number of rule executions, one per distinct server state and arguments. */
  readonly applications: number
  /**
   * Counts from checking the core's `step` function. `compared` counts (state, event) pairs, `run`
   * counts calls to `step` that were not answered from the cache, and `labels` counts actions
   * replayed in the specification.
   */
  readonly steps: { readonly compared: number; readonly run: number; readonly labels: number }
  readonly difference?: ConformMismatch
  /** The safety monitor's result for the random runs. Absent if the search was exhaustive. */
  readonly safety?: RunSafety
}

/** Compares action instances in the current state. Returns the first mismatch, if any. */
const compareEach = (run: Search, instances: readonly number[]): ConformFinding | undefined => {
  for (const instance of instances) {
    const result = run.comparison.compare(instance)
    if (isFinding(result)) return result
    const found = result ? visit(run, instance) : undefined
    if (found !== undefined) return found
  }
  return undefined
}

/** Compares every action instance in one state. Returns the first mismatch, if any. */
const compareAt = (run: Search, state: number): ConformFinding | undefined => {
  const { bindings, bags, messagesCell } = run.setup.sides
  goTo(run, state)
  let found = compareEach(run, bindings.fixed)
  if (found !== undefined) return found
  for (const message of bags.messagesOf(run.current.row[messagesCell] as number))
    found ??= compareEach(run, bindings.ofMessage(message))
  return found
}

/** Runs the breadth-first search until it finishes, finds a mismatch, or reaches `maxStates`. */
const compareAll = (run: Search): ConformFinding | undefined => {
  const { table, options } = run
  const maxStates = options.maxStates ?? Infinity
  run.levelEnd = table.count()
  for (let state = 0; state < table.count() && state < maxStates; state++) {
    if (state === run.levelEnd) {
      run.level++
      run.levelEnd = table.count()
    }
    if (state % PROGRESS_INTERVAL === 0) report(run)
    const found = compareAt(run, state)
    if (found !== undefined) return found
    run.compared++
  }
  return undefined
}

/**
 * Checks the core's `step` function in every compared state. This runs after the breadth-first
 * search, because a faulty rule is easier to diagnose on its own than inside a call to `step`.
 */
const replayAll = (run: Search): ConformFinding | undefined => {
  for (let state = 0; state < run.compared; state++) {
    if (state % PROGRESS_INTERVAL === 0) report(run)
    goTo(run, state)
    const found = run.replay.all()
    if (found !== undefined) return found
    run.replayed++
  }
  return undefined
}

/** Compares the initial states, and then either every reachable state or the random runs. */
const compareModel = (
  run: Search,
  random: RandomRuns | undefined,
): { readonly finding: ConformFinding | undefined; readonly safety?: RunSafety } => {
  const finding = compareInit(run)
  if (finding !== undefined) return { finding }
  return random === undefined
    ? { finding: compareAll(run) ?? replayAll(run) }
    : compareRandomRuns(run, random)
}

const resultOf = ({ name, random }: ConformModel, run: Search): ConformResult => {
  const { counts, table, setup, replay } = run
  const rules = rulesTaken(run)
  const all = counts.occurred.reduce((sum, n) => sum + n, 0)
  return {
    model: name,
    complete: run.replayed === (random === undefined ? table.count() : random.runs * random.steps),
    ...(random === undefined ? {} : { random }),
    generated: 1 + all,
    distinct: table.count(),
    depth: run.level,
    transitions: { rules, network: all - rules },
    disabled: counts.disabled,
    outside: run.outside,
    actions: boundNames.map((action, k) => ({
      action,
      kind: kindOf(action),
      possible: isPossible(action, setup.atoms.constants.options),
      occurred: counts.occurred[k] as number,
    })),
    applications: setup.sides.core.applications(),
    steps: {
      compared: replay.events(),
      run: setup.sides.core.steps(),
      labels: replay.labels(),
    },
  }
}

const unusable = ({ spec }: ConformModel): string | undefined => {
  const { view, symmetry } = spec.machine.specification
  return view === undefined && symmetry === undefined
    ? undefined
    : 'conform must visit every state; remove VIEW and SYMMETRY from the model'
}

const startChecked = (model: ConformModel, options: ConformOptions): E.Either<string, Search> => {
  const reason = unusable(model)
  if (reason !== undefined) return E.left(reason)
  try {
    return E.right(startSearch(model.spec, model.leavesOut, options))
  } catch (error) {
    if (!(error instanceof Error)) throw error
    return E.left(error.message)
  }
}

const runToEnd = (model: ConformModel, run: Search): ConformResult => {
  const { finding, safety } = compareModel(run, model.random)
  const result = { ...resultOf(model, run), ...(safety && { safety }) }
  if (finding === undefined) return result
  const { bindings } = run.setup.sides
  const { machine, space } = model.spec
  const why = (number: number, row: Int32Array) => {
    const instance = bindings.instance(number)
    const { action } = instance.label
    const args = bindings.argumentsOf(instance)
    return explainDisabled(machine, action, args, space.decode(row))?.conjunct
  }
  return { ...result, difference: mismatchOf(run.setup, run.table, finding, why) }
}

/**
 * Compares the specification and the core on a model, stopping at the first mismatch.
 *
 * @returns the counts, with `difference` set if there was a mismatch and `safety.violation` set if a
 *   random run was unsafe, or an error message if the model is unusable (for example, because a
 *   required constant is missing)
 */
export const conform = (
  model: ConformModel,
  options: ConformOptions = {},
): E.Either<string, ConformResult> =>
  pipe(
    startChecked(model, options),
    E.map((run) => runToEnd(model, run)),
  )
