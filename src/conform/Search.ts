/** The state and the operations that the breadth-first search and the random runs share. */
import { boundNames, kindOf } from '../mapping/Correspondence.ts'
import type { Rules } from '../raft/Actions.ts'
import { initialServer } from '../raft/Disk.ts'
import { makeStateTable, rowHash, type StateTable } from '../tla/Embedding.ts'
import type { Value } from '../tla/Tla.ts'
import {
  type InstanceCounts,
  type CurrentState,
  makeComparison,
  makeCounts,
  sameRow,
} from './Comparison.ts'
import type { ConformFinding } from './Finding.ts'
import { setUp, type ConformSetup } from './setUp.ts'
import type { SpecRunner } from './SpecRunner.ts'
import { makeStepReplay, type StepReplay } from './StepReplay.ts'

export interface ConformProgress {
  /** The number of states in which every action instance has been compared. */
  readonly states: number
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
  /** Stops an exhaustive search after this many states, leaving the result incomplete. */
  readonly maxStates?: number
}

/** The number of states between progress reports. */
export const PROGRESS_INTERVAL = 1 << 9

export interface Search {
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

export const isFinding = (result: boolean | ConformFinding): result is ConformFinding =>
  typeof result === 'object'

const plainFinding = (what: string, state: number, instance: number): ConformFinding => ({
  what,
  state,
  instance,
})

/**
 * Checks that the specification's initial state equals that of core servers with empty disks, and
 * starts the search from that state. Returns the mismatch, if any.
 */
export const compareInit = ({ setup, table, current }: Search): ConformFinding | undefined => {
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
export const visit = (run: Search, instance: number): ConformFinding | undefined => {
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

/**
 * Loads the visited state with the given index as the current state of both the specification and
 * the core.
 */
export const goTo = ({ setup, table, current }: Search, state: number): void => {
  const { spec, states } = setup.sides
  const offset = table.offsetOf(state)
  current.state = state
  current.row.set(table.chunkOf(state).subarray(offset, offset + current.row.length))
  for (let serverIndex = 0; serverIndex < current.servers.length; serverIndex++) {
    current.servers[serverIndex] = states.at(current.row, serverIndex)
  }
  spec.goTo(current.row)
}

export const rulesTaken = ({ counts }: Search): number =>
  counts.occurred.reduce((sum, n, k) => (isNetwork(k) ? sum : sum + n), 0)

const isNetwork = (action: number): boolean => {
  const name = boundNames[action]
  return name !== undefined && kindOf(name) === 'network'
}

export const report = (run: Search): void => {
  run.options.progress?.({
    states: run.compared,
    transitions: rulesTaken(run),
    replayed: run.replayed,
  })
}

export const startSearch = (
  spec: SpecRunner,
  leavesOut: readonly string[],
  options: ConformOptions,
): Search => {
  const setup = setUp(spec, leavesOut, options.rules ?? {})
  const { width } = spec.space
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
