/** Compiles the Raft specification for the cluster that a trace header describes. */
import {
  type ClusterSettings,
  constantsSection,
  modelConstants,
} from '../mapping/ModelConstants.ts'
import { compileSpecification } from '../tla/Embedding.ts'
import type { CompiledSpec, Specification } from '../tla/Tla.ts'

/** A root TLA+ module and a TLC configuration whose constants `compileRaftSpec` fills in. */
export interface RaftModel {
  readonly root: string
  readonly configuration: string
}

/** The unmodified specification of the full cluster, including the network and leases. */
export const fullRaft: RaftModel = {
  root: 'Raft',
  configuration: `SPECIFICATION Spec
${constantsSection({ servers: [] })}
`,
}

/**
 * The model used for trace validation. It checks one server's action at a time, so it overrides the
 * operators for the network, leases, the state machine, sessions and two slow searches (see `spec/CheckedRaft.tla`).
 */
export const checkedRaft: RaftModel = {
  root: 'CheckedRaft',
  configuration: `${fullRaft.configuration}
  NoMessages <- NothingSent
  WithMessage <- AddSent
  WithoutMessage <- KeepSent
  LeaseMayDependOn <- NoLeaseAssumption
  Execute <- SkipExecution
  AfterRegistration <- SkipRegistration
  AfterSessionRequest <- SkipSessionRequest
  BackOff <- BackOffBySearch
  CommonPrefixLength <- CommonPrefixBySearch
`,
}

/** Compiles the specification with the constants of a trace header. */
export const compileRaftSpec = (
  specification: Specification,
  header: ClusterSettings,
): CompiledSpec => {
  const given = modelConstants(header)
  return compileSpecification({
    ...specification,
    constants: specification.constants.map((constant) => ({
      ...constant,
      value: given[constant.name] ?? constant.value,
    })),
  })
}

/** Bounds the cache for a suite in which every run has new server IDs, such as random ports. */
export const MAX_COMPILED_SPECS = 64

const compiledSpecs = new WeakMap<Specification, Map<string, CompiledSpec>>()

/**
 * Returns a function that compiles the specification for a header and caches it by its settings.
 * All such functions for one specification share the cache.
 */
export const createSpecCache = (
  specification: Specification,
): ((header: ClusterSettings) => CompiledSpec) => {
  const cache = compiledSpecs.get(specification) ?? new Map<string, CompiledSpec>()
  compiledSpecs.set(specification, cache)
  return (header) => {
    const key = JSON.stringify(modelConstants(header))
    const spec = cache.get(key) ?? compileRaftSpec(specification, header)
    if (!cache.has(key) && cache.size >= MAX_COMPILED_SPECS) cache.clear()
    cache.set(key, spec)
    return spec
  }
}
