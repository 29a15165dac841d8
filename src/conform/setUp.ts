/** Prepares the specification and the core for a comparison on one model. */
import type { Rules } from '../raft/Actions.ts'
import { type Atoms, atomsOf, numberConstant } from '../mapping/Atoms.ts'
import type { Domains } from '../mapping/Correspondence.ts'
import { type SpecProjection, projectionOf } from '../mapping/Projection.ts'
import { makeBags } from './Bags.ts'
import { makeBindings } from './Bindings.ts'
import type { Sides } from './Comparison.ts'
import { makeCoreRules } from './CoreRules.ts'
import { makeServerStates } from './ServerStates.ts'
import type { SpecRunner } from './SpecRunner.ts'

export interface ConformSetup {
  readonly sides: Sides
  readonly atoms: Atoms
  readonly projection: SpecProjection
  readonly domains: Domains
}

/** Returns the constant MaxLog, which bounds the index and entry-count parameters of actions. */
const maxLogOf = (spec: SpecRunner): number => {
  const { specification } = spec.machine
  const bound = numberConstant(specification, 'MaxLog')
  if (bound === undefined) {
    throw new Error(
      `${specification.module} has no integer constant MaxLog, which conform requires; set it in the model`,
    )
  }
  return bound
}

/**
 * Prepares the specification and the core to be compared on a model. Throws if the model lacks a
 * required constant or variable.
 */
export const setUp = (
  spec: SpecRunner,
  leavesOut: readonly string[],
  rules: Rules,
): ConformSetup => {
  const { specification, interner } = spec.machine
  const atoms = atomsOf(specification, interner)
  const projection = projectionOf(atoms, interner)
  const { constants } = atoms
  const domains = {
    servers: atoms.serverIds,
    commands: atoms.commands,
    voterSets: atoms.voterSets,
    clientIds: atoms.clientIds,
    sequenceNums: atoms.sequenceNums,
    maxLog: maxLogOf(spec),
  }
  const messagesCell = spec.space.cellOf('messages')
  const bags = makeBags(spec.space.ids(messagesCell), projection)
  const states = makeServerStates(spec.space, atoms, interner, projection)
  const bindings = makeBindings(domains, new Set(leavesOut), atoms, bags, spec)
  const core = makeCoreRules({ rules, constants, states, bags, bindings })
  return {
    sides: { spec, states, bags, bindings, core, messagesCell },
    atoms,
    projection,
    domains,
  }
}
