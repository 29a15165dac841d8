/**
 * Explains why an action is enabled or disabled by evaluating its conjuncts in the specification.
 */
import { atomsOf, namesInTraces } from '../../../src/mapping/Atoms.ts'
import { createSpecCache, fullRaft, type ClusterSettings } from '../../../src/check/RaftModel.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { showValue } from '../../../src/check/observed/Observation.ts'
import { alphaArguments } from '../../../src/conform/transitions/Bindings.ts'
import type { BoundAction } from '../../../src/mapping/Correspondence.ts'
import {
  projectionOf,
  type ClusterState,
  type SpecVariables,
} from '../../../src/mapping/Projection.ts'
import type { Constants } from '../../../src/raft/Server.ts'
import { type TriedConjunct, tryConjuncts } from '../../../src/tla/Embedding.ts'
import type { CompiledSpec, Span } from '../../../src/tla/Tla.ts'
import { OPTIONS } from '../../../src/trace/RaftTrace.ts'

/**
 * A cluster state and an action to evaluate in it, such as `{ action: 'BecomeLeader', i: 's1' }`.
 */
export interface ActionQuery {
  /** Omits the state machine, because functions cannot be copied to a worker. */
  readonly constants: Omit<Constants, 'machine'>
  readonly cluster: ClusterState
  readonly action: BoundAction
}

export interface SerializedValue {
  /** The source text of a name or subexpression in the specification. */
  readonly text: string
  readonly shown: string
}

/**
 * An expression within an action, with its source location and the values of its subexpressions.
 */
export interface SerializedExpression {
  readonly text: string
  readonly span: Span
  readonly values: readonly SerializedValue[]
}

/** A conjunct and its truth value. `because` lists the subexpressions that make it false. */
export interface EvaluatedConjunct extends SerializedExpression {
  readonly holds: boolean
  readonly because: readonly SerializedExpression[]
}

const serializeExpression = ({
  text,
  span,
  values,
}: Omit<TriedConjunct, 'holds' | 'because'>): SerializedExpression => ({
  ...{ text, span },
  values: values.map((value) => ({ text: value.text, shown: showValue(value.value) })),
})

/** Converts a conjunct's TLA+ values to strings so that it can be copied out of the worker. */
export const serializeConjunct = ({
  holds,
  because,
  ...tried
}: TriedConjunct): EvaluatedConjunct => ({
  ...{ ...serializeExpression(tried), holds },
  because: because.map(serializeExpression),
})

const specFor = async ({ constants }: ActionQuery): Promise<CompiledSpec> => {
  specCache ??= raftSpecification(fullRaft).then(createSpecCache)
  const options = OPTIONS.filter((name) => constants.options[name])
  return (await specCache)({ ...constants, options })
}

let specCache: Promise<(setting: ClusterSettings) => CompiledSpec> | undefined

/**
 * Evaluates each conjunct of an action and returns the results in source order.
 *
 * @throws Error if the cluster state or an argument does not fit the specification's constants
 */
export const conjuncts = async (query: ActionQuery): Promise<readonly EvaluatedConjunct[]> => {
  const spec = await specFor(query)
  const { specification, interner } = spec
  // Use the trace checker's name mapping, which accepts any string as a client command.
  const atoms = { ...atomsOf(specification, interner), ...namesInTraces(interner) }
  const projection = projectionOf(atoms, interner)
  const { action, cluster } = query
  const state = projection.alpha(cluster)
  const message = 'm' in action ? projection.alphaMessage(action.m) : false
  return tryConjuncts(
    spec,
    action.action,
    alphaArguments(action, atoms, message),
    specification.variables.map(({ name }) => state[name as keyof SpecVariables]),
  ).map(serializeConjunct)
}
