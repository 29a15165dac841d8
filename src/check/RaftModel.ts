/** Compiles the Raft specification for the cluster that a trace header describes. */
import { compileSpecification } from '../tla/Embedding.ts'
import type { ConfigValue, CompiledSpec, Specification } from '../tla/Tla.ts'
import { defaultMaxSessions } from '../raft/Server.ts'
import type { TraceHeader } from '../trace/RaftTrace.ts'

/** A root TLA+ module and a TLC configuration whose constants `withHeader` fills in. */
export interface RaftModel {
  readonly root: string
  readonly configuration: string
}

/** The unmodified specification of the full cluster, including the network and leases. */
export const fullRaft: RaftModel = {
  root: 'Raft',
  configuration: `SPECIFICATION Spec
CONSTANTS
  Server = {}
  InitialVoters = {}
  Value = {}
  VoterSets = {}
  ClientId = {}
  SequenceNum = {}
  MaxSessions = 1
  Nil = Nil
  Options = {}
`,
}

/**
 * The model used for trace validation. It checks one server's action at a time, so it overrides the
 * operators for the network, leases, the state machine and conflict hints (see `spec/CheckedRaft.tla`).
 */
export const checkedRaft: RaftModel = {
  root: 'CheckedRaft',
  configuration: `${fullRaft.configuration}
  NoMessages <- NothingSent
  WithMessage <- AddSent
  WithoutMessage <- KeepSent
  LeaseMayDependOn <- NoLeaseAssumption
  Execute <- SkipExecution
  BackOff <- BackOffBySearch
`,
}

const strings = (values: readonly string[]): ConfigValue => ({
  kind: 'Set',
  items: values.map((value) => ({ kind: 'String', value })),
})

/** The trace header fields that determine the specification's constants. */
export type ClusterSettings = Pick<
  TraceHeader,
  'servers' | 'initialVoters' | 'maxSessions' | 'options'
>

/**
 * Sets the specification's constants from a trace header. Server IDs become TLA+ strings instead of
 * model values, so a trace can use any name for a server.
 */
const withHeader = (specification: Specification, header: ClusterSettings): Specification => {
  const given = new Map<string, ConfigValue>([
    ['Server', strings(header.servers)],
    ['InitialVoters', strings(header.initialVoters ?? header.servers)],
    ['MaxSessions', { kind: 'Number', value: header.maxSessions ?? defaultMaxSessions }],
    ['Options', strings(header.options ?? [])],
  ])
  return {
    ...specification,
    constants: specification.constants.map((constant) => ({
      ...constant,
      value: given.get(constant.name) ?? constant.value,
    })),
  }
}

/** Compiles the specification with the header's servers, initial voters, and options. */
export const compileRaftSpec = (
  specification: Specification,
  header: ClusterSettings,
): CompiledSpec => compileSpecification(withHeader(specification, header))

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
    const { servers, initialVoters, maxSessions, options } = header
    const key = JSON.stringify([
      servers,
      initialVoters ?? servers,
      maxSessions ?? defaultMaxSessions,
      options ?? [],
    ])
    const spec = cache.get(key) ?? compileRaftSpec(specification, header)
    if (!cache.has(key) && cache.size >= MAX_COMPILED_SPECS) cache.clear()
    cache.set(key, spec)
    return spec
  }
}
