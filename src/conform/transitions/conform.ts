/**
 * Compares the specification and the core on every transition of a bounded model. A breadth-first
 * search visits each reachable state and runs every action instance on both sides. The search stops
 * at the first mismatch, which yields a shortest counterexample.
 */
import { type Either, isLeft, left, right } from 'fp-ts/lib/Either.js'
import { initialServer } from '../../raft/Disk.ts'
import type { Rules } from '../../raft/Actions.ts'
import { makeStateTable, rowHash, type StateTable } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import {
  type InstanceCounts,
  type CurrentState,
  makeComparison,
  makeCounts,
  sameRow,
} from './Comparison.ts'
import { type ConformMismatch, mismatchOf } from './Mismatch.ts'
import type { ConformFinding } from './Finding.ts'
import { setUp, type ConformSetup } from './setUp.ts'
import type { SpecRunner } from './SpecRunner.ts'
import { makeStepReplay, type StepReplay } from './StepReplay.ts'
import {
  type BoundName,
  boundNames,
  isPossible,
  type ActionKind,
  kindOf,
} from '../../mapping/Correspondence.ts'

export interface ConformModel {
  readonly name: string
  readonly spec: SpecRunner
  /**
   * Actions that the model excludes. The breadth-first search neither compares them nor explores
   * their successors.
   */
  readonly leavesOut: readonly string[]
  /**
   * Explains why an action is disabled in the specification by showing its first false conjunct.
   */
  readonly explain?: (
    action: string,
    args: readonly Value[],
    state: State,
  ) => readonly string[] | undefined
}

export interface ConformProgress {
  /** The number of states in which every action instance has been compared. */
  readonly states: number
  /** The number of states that have been discovered but not yet compared. */
  readonly queued: number
  /** The number of transitions compared so far, excluding network actions. */
  readonly transitions: number
  /**
   * The number of states in which the core's `step` function has been checked. This phase follows
   * the breadth-first search.
   */
  readonly replayed: number
}

export interface ConformOptions {
  /** Replacements for some of the core's rules, used in mutation testing. */
  readonly rules?: Rules
  readonly progress?: (progress: ConformProgress) => void
  /** Stops the search after this many states, leaving the result incomplete. */
  readonly maxStates?: number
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
  /** True if every state was compared, without stopping at a mismatch or at `maxStates`. */
  readonly complete: boolean
  /**
   * `generated`, `distinct`, and `depth` are counted as in TLC, so the results can be
   * cross-checked.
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
}

/** The number of states between progress reports. */
const PROGRESS_INTERVAL = 1 << 9

interface Search {
  readonly setup: ConformSetup
  readonly table: StateTable
  readonly current: CurrentState
  readonly counts: InstanceCounts
  readonly comparison: ReturnType<typeof makeComparison>
  readonly replay: StepReplay
  readonly options: ConformOptions
  outside: number
  level: number
  levelEnd: number
  /**
   * The number of states in which the core's rules (`compared`) and its `step` function
   * (`replayed`) have been checked so far.
   */
  compared: number
  replayed: number
}

const isFinding = (result: boolean | ConformFinding): result is ConformFinding =>
  typeof result === 'object'

const plainFinding = (description: string, state: number, instance: number): ConformFinding => ({
  description,
  state,
  instance,
})

/**
 * Checks that the specification's initial state equals that of core servers with empty disks, and
 * starts the search from that state. Returns the mismatch, if any.
 */
const compareInit = ({ setup, table, current }: Search): ConformFinding | undefined => {
  const { sides, projection, atoms } = setup
  const { machine, space, bounds } = sides.spec
  const [initial, ...others] = machine.initialStates()
  if (initial === undefined || others.length > 0) {
    return plainFinding('Init must define exactly one initial state', -1, -1)
  }
  const servers = Object.fromEntries(
    atoms.serverIds.map((id) => [id, initialServer(atoms.constants, id)]),
  )
  const projected = new Map(Object.entries(projection.alpha({ servers, network: [] })))
  const core = new Int32Array(space.width)
  space.encode(
    space.names.map((name) => projected.get(name) as Value),
    core,
  )
  space.encode(initial, current.row)
  if (!sameRow(core, current.row)) {
    return {
      ...plainFinding('Init does not match the initial state of the core', -1, -1),
      spec: current.row.slice(),
      core,
    }
  }
  if (bounds.inModel(undefined, current.row))
    table.add(current.row, current.row, rowHash(core, 0, space.width), -1)
  const violated = bounds.violatedInvariant(current.row)
  return violated === undefined
    ? undefined
    : plainFinding(`the initial state violates ${violated}`, -1, -1)
}

/**
 * Processes a successor on which both sides agree, as TLC would. Enqueues the state if it is new
 * and within the constraints, and checks the invariants and action properties.
 */
const visit = (run: Search, instance: number): ConformFinding | undefined => {
  const { setup, table, current, comparison } = run
  const { bounds } = setup.sides.spec
  const to = comparison.next
  const hash = rowHash(to, 0, to.length)
  if (!bounds.hasActionProperties && table.find(to, hash) >= 0) return undefined
  const inModel = bounds.inModel(current.row, to)
  if (!inModel) run.outside++
  const isNew = !inModel || table.add(to, to, hash, current.state) >= 0
  const violated =
    (isNew ? bounds.violatedInvariant(to) : undefined) ??
    bounds.violatedActionProperty(current.row, to)
  return violated === undefined
    ? undefined
    : {
        ...plainFinding(`the step violates ${violated}`, current.state, instance),
        spec: to.slice(),
      }
}

const instancesAt = function* (run: Search): Generator<number> {
  const { bindings, bags, messagesCell } = run.setup.sides
  yield* bindings.fixed
  for (const message of bags.messagesOf(run.current.row[messagesCell] as number)) {
    yield* bindings.ofMessage(message)
  }
}

/**
 * Loads the visited state with the given index as the current state of both the specification and
 * the core.
 */
const goTo = ({ setup, table, current }: Search, state: number): void => {
  const { spec, states } = setup.sides
  const offset = table.offsetOf(state)
  current.state = state
  current.row.set(table.chunkOf(state).subarray(offset, offset + current.row.length))
  for (let serverIndex = 0; serverIndex < current.servers.length; serverIndex++) {
    current.servers[serverIndex] = states.at(current.row, 0, serverIndex)
  }
  spec.goTo(current.row)
}

/** Compares every action instance in one state. Returns the first mismatch, if any. */
const compareAt = (run: Search, state: number): ConformFinding | undefined => {
  goTo(run, state)
  for (const instance of instancesAt(run)) {
    const result = run.comparison.compare(instance)
    if (isFinding(result)) return result
    const found = result ? visit(run, instance) : undefined
    if (found !== undefined) return found
  }
  return undefined
}

const rulesTaken = ({ counts }: Search): number =>
  counts.occurred.reduce((sum, n, k) => (isNetwork(k) ? sum : sum + n), 0)

const isNetwork = (action: number): boolean => {
  const name = boundNames[action]
  return name !== undefined && kindOf(name) === 'network'
}

const report = (run: Search): void => {
  run.options.progress?.({
    states: run.compared,
    queued: run.table.count() - run.compared,
    transitions: rulesTaken(run),
    replayed: run.replayed,
  })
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

const resultOf = (model: ConformModel, run: Search): ConformResult => {
  const { counts, table, setup, replay } = run
  const rules = rulesTaken(run)
  const all = counts.occurred.reduce((sum, n) => sum + n, 0)
  return {
    model: model.name,
    complete: run.replayed === table.count(),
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

const startRun = (model: ConformModel, options: ConformOptions): Search => {
  const setup = setUp(model.spec, model.leavesOut, options.rules ?? {})
  const { width } = model.spec.space
  const current: CurrentState = {
    state: -1,
    row: new Int32Array(width),
    servers: new Int32Array(setup.atoms.serverIds.length),
  }
  const counts = makeCounts()
  return {
    setup,
    table: makeStateTable(width, width, true),
    current,
    counts,
    comparison: makeComparison(setup.sides, current, counts),
    replay: makeStepReplay(setup.sides, current, setup),
    options,
    outside: 0,
    level: 1,
    levelEnd: 0,
    compared: 0,
    replayed: 0,
  }
}

const unusable = ({ spec }: ConformModel): string | undefined => {
  const { view, symmetry } = spec.machine.specification
  return view === undefined && symmetry === undefined
    ? undefined
    : 'conform must visit every state; remove VIEW and SYMMETRY from the model'
}

const startChecked = (model: ConformModel, options: ConformOptions): Either<string, Search> => {
  const reason = unusable(model)
  if (reason !== undefined) return left(reason)
  try {
    return right(startRun(model, options))
  } catch (error) {
    if (!(error instanceof Error)) throw error
    return left(error.message)
  }
}

/**
 * Compares the specification and the core on a model, stopping at the first mismatch.
 *
 * @returns the counts, with `difference` set if there was a mismatch, or an error message if the
 *   model is unusable (for example, because a required constant is missing)
 */
export const conform = (
  model: ConformModel,
  options: ConformOptions = {},
): Either<string, ConformResult> => {
  const started = startChecked(model, options)
  if (isLeft(started)) return started
  const run = started.right
  const finding = compareInit(run) ?? compareAll(run) ?? replayAll(run)
  const result = resultOf(model, run)
  if (finding === undefined) return right(result)
  const { bindings } = run.setup.sides
  const why = (number: number, row: Int32Array): readonly string[] | undefined => {
    const instance = bindings.instance(number)
    const { action } = instance.label
    return model.explain?.(action, bindings.argumentsOf(instance), model.spec.space.decode(row))
  }
  return right({ ...result, difference: mismatchOf(run.setup.sides, run.table, finding, why) })
}
