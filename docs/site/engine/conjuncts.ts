/** Why the core could do something, or could not, in the words of the specification. */
import { atomsOf, namesInTraces } from '../../../src/mapping/Atoms.ts'
import { raftMachines, wholeRaft, type Setting } from '../../../src/check/RaftMachine.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { showValue } from '../../../src/check/observed/Observation.ts'
import { alphaArguments } from '../../../src/conform/transitions/Bindings.ts'
import type { BoundAction } from '../../../src/mapping/Correspondence.ts'
import { projectionOf, type ClusterState, type State } from '../../../src/mapping/Projection.ts'
import type { Constants } from '../../../src/raft/Server.ts'
import { type TriedConjunct, tryConjuncts } from '../../../src/tla/Embedding.ts'
import type { CompiledSpec, Span } from '../../../src/tla/Tla.ts'
import { OPTIONS } from '../../../src/trace/RaftTrace.ts'

/** A cluster of the core, and an action with its arguments: `{ action: 'BecomeLeader', i: 's1' }`. */
export interface Attempt {
  /** All but the state machine, which is no data. */
  readonly constants: Omit<Constants, 'machine'>
  readonly cluster: ClusterState
  readonly action: BoundAction
}

export interface ShownValue {
  /** A name or subexpression as the specification writes it. */
  readonly text: string
  readonly shown: string
}

/** Part of an action, with its place in the specification. */
export interface ShownConjunct {
  readonly text: string
  readonly span: Span
  readonly values: readonly ShownValue[]
}

/** A conjunct as it was tried. Where it does not hold, `because` says what in it is false. */
export interface Conjunct extends ShownConjunct {
  readonly holds: boolean
  readonly because: readonly ShownConjunct[]
}

const shownOf = ({
  text,
  span,
  values,
}: Omit<TriedConjunct, 'holds' | 'because'>): ShownConjunct => ({
  ...{ text, span },
  values: values.map((value) => ({ text: value.text, shown: showValue(value.value) })),
})

/** Without the values themselves, which are no data. */
export const shownConjunct = ({ holds, because, ...tried }: TriedConjunct): Conjunct => ({
  ...{ ...shownOf(tried), holds },
  because: because.map(shownOf),
})

const machineFor = async ({ constants }: Attempt): Promise<CompiledSpec> => {
  machines ??= raftSpecification(wholeRaft).then(raftMachines)
  const options = OPTIONS.filter((name) => constants.options[name])
  return (await machines)({ ...constants, options })
}

let machines: Promise<(setting: Setting) => CompiledSpec> | undefined

/**
 * Tries each conjunct of an action, in the order of the specification.
 *
 * @throws Error where the cluster, or an argument, is none of the constants
 */
export const conjuncts = async (attempt: Attempt): Promise<readonly Conjunct[]> => {
  const machine = await machineFor(attempt)
  const { specification, interner } = machine
  // Clients may send any command.
  const atoms = { ...atomsOf(specification, interner), ...namesInTraces(interner) }
  const projection = projectionOf(atoms, interner)
  const { action, cluster } = attempt
  const state = projection.alpha(cluster)
  const message = 'm' in action ? projection.alphaMessage(action.m) : false
  return tryConjuncts(
    machine,
    action.action,
    alphaArguments(action, atoms, message),
    specification.variables.map(({ name }) => state[name as keyof State]),
  ).map(shownConjunct)
}
