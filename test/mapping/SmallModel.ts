/** The constants of a small model, for tests that do not need to load a specification. */
import { type Atoms, atomsOf } from '../../src/mapping/Atoms.ts'
import { modelConstants } from '../../src/mapping/ModelConstants.ts'
import { type SpecProjection, projectionOf } from '../../src/mapping/Projection.ts'
import { createInterner, type Interner } from '../../src/tla/Embedding.ts'
import type { ConfigValue, Specification } from '../../src/tla/Tla.ts'

const span = { file: 'Raft.tla', line: 1, column: 1, endLine: 1, endColumn: 1 }

const modelValues = (...names: readonly string[]): ConfigValue => ({
  kind: 'Set',
  items: names.map((name) => ({ kind: 'ModelValue', name })),
})

const nothing = { kind: 'Boolean', value: true, span, level: 0 } as const

export const constantsOnly = (values: Readonly<Record<string, ConfigValue>>): Specification => ({
  module: 'Raft',
  variables: [],
  constants: Object.entries(values).map(([name, value]) => ({ name, value, span })),
  init: nothing,
  next: nothing,
  invariants: [],
  actionProperties: [],
  initialPredicates: [],
  temporalProperties: [],
  leftOut: [],
  postconditions: [],
  constraints: [],
  actionConstraints: [],
  view: undefined,
  symmetry: undefined,
  assumptions: [],
  checkDeadlock: false,
  fairness: [],
  notices: [],
  definitions: new Map(),
  sources: new Map(),
})

/**
 * Constants for three servers and two commands. The servers are strings and the commands are model
 * values, so that both representations are tested.
 */
export const threeServers = constantsOnly({
  ...modelConstants(
    { servers: ['s1', 's2', 's3'], maxSessions: 2, options: ['LeaderNoOp'] },
    { voterSets: [['s1', 's2']], clientIds: [1, 2], sequenceNums: [1] },
  ),
  Value: modelValues('x', 'y'),
  MaxLog: { kind: 'Number', value: 3 },
})

export const projected = (): {
  readonly interner: Interner
  readonly atoms: Atoms
  readonly projection: SpecProjection
} => {
  const interner = createInterner()
  const atoms = atomsOf(threeServers, interner)
  return { interner, atoms, projection: projectionOf(atoms, interner) }
}
