/**
 * Compares the specification and the core on one action instance in one state. They must agree on
 * whether the action is enabled, on the next state, and on the messages sent. This is the inner
 * loop of `conform`.
 */
import { TlaError } from '../tla/Embedding.ts'
import type { Message } from '../raft/Message.ts'
import { boundNames } from '../mapping/Correspondence.ts'
import type { Bags } from './Bags.ts'
import type { Bindings, ActionInstance } from './Bindings.ts'
import type { CoreResult, CoreRules } from './CoreRules.ts'
import type { ConformFinding } from './Finding.ts'
import type { ServerStates } from './ServerStates.ts'
import type { SpecRunner } from './SpecRunner.ts'

/**
 * The two sides of a comparison, the specification and the core, and the ID tables that they share.
 */
export interface Sides {
  readonly spec: SpecRunner
  readonly states: ServerStates
  readonly bags: Bags
  readonly bindings: Bindings
  readonly core: CoreRules
  /**
   * The position of the `messages` variable in the integer array that encodes a state (see
   * RowSpace.ts).
   */
  readonly messagesCell: number
}

/** The cluster state that is currently being compared. */
export interface CurrentState {
  /** The state's index in the table of visited states. */
  state: number
  readonly row: Int32Array
  /** The ID of each server's local state. */
  readonly servers: Int32Array
}

export interface InstanceCounts {
  /**
   * For each action in `boundNames`, the number of (state, action instance) pairs that were enabled
   * in both the specification and the core.
   */
  readonly occurred: number[]
  /**
   * The number of (state, action instance) pairs that were disabled in both the specification and
   * the core.
   */
  disabled: number
}

export const makeCounts = (): InstanceCounts => ({ occurred: boundNames.map(() => 0), disabled: 0 })

export const cannotEvaluate = (why: string): string =>
  `the specification cannot be evaluated: ${why}`

export const severalSuccessors = (successors: number): string =>
  `the action has ${String(successors)} successor states in the specification, expected at most 1`

/**
 * Runs an action instance in the specification. Returns the number of successor states, or the
 * error message if evaluation fails.
 */
export const runSpec = (spec: SpecRunner, handle: number): number | string => {
  try {
    return spec.run(handle)
  } catch (error) {
    if (error instanceof TlaError) return error.diagnostic.message
    throw error
  }
}

/**
 * Writes the core's successor of the current state into `row`. Returns false if the step consumes a
 * message that is not in the network.
 */
export const writeCoreRow = (
  sides: Sides,
  current: CurrentState,
  serverIndex: number,
  to: number,
  change: number,
  row: Int32Array,
): boolean => {
  row.set(current.row)
  if (serverIndex >= 0)
    sides.states.move(row, serverIndex, current.servers[serverIndex] as number, to)
  const bag = sides.bags.after(row[sides.messagesCell] as number, change)
  row[sides.messagesCell] = bag
  return bag >= 0
}

export const sameRow = (a: Int32Array, b: Int32Array): boolean => {
  for (let cell = 0; cell < a.length; cell++) if (a[cell] !== b[cell]) return false
  return true
}

export const DIFFERENT_STATES = 'the specification and the core reach different states'
export const ONLY_SPEC = 'the action is enabled in the specification but not in the core'
export const ONLY_CORE = 'the action is enabled in the core but not in the specification'

const networkResult = (bags: Bags, { label, message }: ActionInstance): CoreResult => ({
  _tag: 'Taken',
  to: 0,
  change: label.action === 'DropMessage' ? bags.change(message, []) : bags.change(-1, [message]),
})

/**
 * Returns true if a cluster-wide guard, which a single server cannot evaluate, disables the
 * instance in the current state.
 */
export const isBlockedByEnvironment = (
  { states, bags, messagesCell }: Sides,
  current: CurrentState,
  { label, environment }: ActionInstance,
): boolean => {
  if (environment === undefined) return false
  const servers = Array.from(current.servers, states.server)
  const messages = (): readonly Message[] =>
    Array.from(bags.messagesOf(current.row[messagesCell] as number), bags.message)
  return !environment({ servers, messages }, 'm' in label ? label.m.dest : label.i)
}

interface FindingDetails {
  readonly spec?: boolean
  readonly core?: boolean
  readonly explain?: boolean
}

/**
 * Returns a function that builds a mismatch record for the current state, optionally with copies of
 * the specification's and the core's successor states.
 */
const findingAt =
  (sides: Sides, current: CurrentState, next: Int32Array) =>
  (what: string, instance: number, details: FindingDetails = {}): ConformFinding => ({
    what,
    state: current.state,
    instance,
    ...(details.spec === true ? { spec: sides.spec.next.slice() } : {}),
    ...(details.core === true ? { core: next.slice() } : {}),
    ...(details.explain === true ? { disabledAt: current.row.slice() } : {}),
  })

/**
 * Checks an action instance that is enabled in both the specification and the core. Returns an
 * error message if their successors differ or an internal action changes nothing, and undefined
 * otherwise.
 */
const disagreement = (
  { kind }: ActionInstance,
  current: Int32Array,
  core: Int32Array,
  spec: Int32Array,
): string | undefined => {
  if (!sameRow(core, spec)) return DIFFERENT_STATES
  return kind === 'internal' && sameRow(core, current)
    ? 'an internal action leaves the state unchanged, so a server would repeat it forever'
    : undefined
}

/**
 * Returns a function `compare` and its output buffer `next`. `compare` runs one instance on both
 * sides in the current state. It returns true if the instance is enabled, with the successor in
 * `next`, false if it is disabled, and a finding if the sides disagree.
 */
export const makeComparison = (sides: Sides, current: CurrentState, counts: InstanceCounts) => {
  const { spec, bindings, bags, core } = sides
  const next = new Int32Array(current.row.length)
  const finding = findingAt(sides, current, next)

  const resultOf = (instance: ActionInstance, number: number): CoreResult => {
    const { serverIndex } = instance
    if (serverIndex < 0) return networkResult(bags, instance)
    if (isBlockedByEnvironment(sides, current, instance)) return { _tag: 'Disabled' }
    return core.run(number, current.servers[serverIndex] as number)
  }

  const compare = (number: number): boolean | ConformFinding => {
    const instance = bindings.instance(number)
    const { serverIndex } = instance
    const successors = runSpec(spec, instance.handle)
    if (typeof successors === 'string') {
      return finding(cannotEvaluate(successors), number)
    }
    if (successors > 1) {
      return finding(severalSuccessors(successors), number)
    }
    const result = resultOf(instance, number)
    if (result._tag === 'Failed') return { ...result.fault, state: current.state, instance: number }
    if (result._tag === 'Disabled') {
      if (successors > 0) return finding(ONLY_SPEC, number, { spec: true })
      counts.disabled++
      return false
    }
    if (!writeCoreRow(sides, current, serverIndex, result.to, result.change, next)) {
      return finding('the core consumes a message that is not in the network', number)
    }
    if (successors === 0) return finding(ONLY_CORE, number, { core: true, explain: true })
    const what = disagreement(instance, current.row, next, spec.next)
    if (what !== undefined) return finding(what, number, { spec: true, core: true })
    if (result.fault !== undefined)
      return { ...result.fault, state: current.state, instance: number }
    counts.occurred[instance.action] = (counts.occurred[instance.action] as number) + 1
    return true
  }
  return { compare, next }
}
