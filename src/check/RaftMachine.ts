/** The specification, set up for the cluster that a trace's header describes. */
import { createMachine } from '../tla/Embedding.ts'
import type { ConfigValue, CompiledSpec, Specification } from '../tla/Tla.ts'
import { defaultMaxSessions } from '../raft/Server.ts'
import type { TraceHeader } from '../trace/RaftTrace.ts'

/** A root module, and the configuration that `withHeader` completes. */
export interface RaftModel {
  readonly root: string
  readonly configuration: string
}

/** The cluster as a whole, network and clocks included. */
export const wholeRaft: RaftModel = {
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

/** What traces are held to: what is known of one server at a time. */
export const checkedRaft: RaftModel = {
  root: 'CheckedRaft',
  configuration: `${wholeRaft.configuration}
  NoMessages <- NothingSent
  WithMessage <- SentAlso
  WithoutMessage <- StillThere
  LeaseMayRestOn <- NotKnownHere
  Execute <- NotExecuted
`,
}

const strings = (texts: readonly string[]): ConfigValue => ({
  kind: 'Set',
  items: texts.map((value) => ({ kind: 'String', value })),
})

/** What of a trace's header the specification is set up with. */
export type Setting = Pick<TraceHeader, 'servers' | 'initialVoters' | 'maxSessions' | 'options'>

/** Server ids are strings, so that whatever a trace calls its servers needs no quoting. */
const withHeader = (specification: Specification, header: Setting): Specification => {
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

export const createRaftMachine = (specification: Specification, header: Setting): CompiledSpec =>
  createMachine(withHeader(specification, header))

/** The same, compiled once for all traces of one cluster under one set of options. */
export const raftMachines = (specification: Specification): ((header: Setting) => CompiledSpec) => {
  const machines = new Map<string, CompiledSpec>()
  return (header) => {
    const { servers, initialVoters, maxSessions, options } = header
    const key = JSON.stringify([
      servers,
      initialVoters ?? servers,
      maxSessions ?? defaultMaxSessions,
      options ?? [],
    ])
    const machine = machines.get(key) ?? createRaftMachine(specification, header)
    machines.set(key, machine)
    return machine
  }
}
