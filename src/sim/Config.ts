/** What a simulated run is made of. Times are in milliseconds of virtual time. */
import {
  type Constants,
  constantsOf as clusterOf,
  defaultMaxSessions,
  type Options,
  optionsNamed,
  type ServerId,
} from '../raft/Server.ts'
import { register } from '../raft/StateMachine.ts'
import { keyValueStore } from './KeyValueStore.ts'
import type { Policy } from '../raft/step.ts'

/** Both ends included. */
export interface Span {
  readonly least: number
  readonly most: number
}

export interface Config {
  /** All servers, also those that may join later. */
  readonly servers: number
  /** How many of them the cluster starts with, the first ones. */
  readonly voters: number
  /** How many steps to take, each a line of the trace. */
  readonly steps: number
  /** From 0 to 2^53 - 1. */
  readonly seed: number
  readonly options: Options
  readonly policy: Policy
  /** Probability that a message is lost. */
  readonly loss: number
  /** Probability that a message arrives twice. */
  readonly duplicate: number
  /** Probability that a server crashes within a step. */
  readonly crash: number
  /** Client requests in a second, on average; 0: none. */
  readonly requests: number
  /** Clients of a key-value store, which the servers then replicate. */
  readonly clients: number
  /** How long a client waits for an answer. */
  readonly clientTimeout: number
  /** How long a client waits after an answer. */
  readonly think: Span
  /** How many sessions a server keeps. */
  readonly maxSessions: number
  /** Entries that a server applies before it takes a snapshot, with `Compaction`. */
  readonly snapshotEvery: number
  /** Reads that a leader is asked for in a second, on average, with `ReadIndex`; 0: none. */
  readonly reads: number
  /** How often in a second, on average, a leader is asked to hand over; 0: never. */
  readonly transfers: number
  /** How often in a second, on average, the members of the cluster are to be others; 0: never. */
  readonly changes: number
  /** Probability that a partition begins after a step, where there is none. */
  readonly partition: number
  /** Pairs of servers that never hear each other, though others hear both. */
  readonly cut: readonly (readonly [ServerId, ServerId])[]
  /** How long a message takes. Unlike delays are what reorders messages. */
  readonly delay: Span
  /** 5.2: chosen anew for each timeout, so that split votes are rare. */
  readonly electionTimeout: Span
  readonly heartbeat: number
  /** How long a server writes to disk what must be there before it answers. */
  readonly disk: Span
  /** How long a write of the log takes, with `AsynchronousStorage`. */
  readonly write: Span
  /** How long a crashed server is down. */
  readonly downtime: Span
  readonly partitionTime: Span
}

/** broadcastTime << electionTimeout << MTBF (5.6), with the paper's 150 to 300 ms (9.3). */
export const defaultConfig: Config = {
  servers: 5,
  voters: 5,
  steps: 1000,
  seed: 1,
  options: optionsNamed([]),
  policy: { maxEntries: 16, maxPieces: 1 },
  loss: 0.01,
  duplicate: 0.01,
  crash: 0.001,
  requests: 20,
  clients: 0,
  clientTimeout: 200,
  think: { least: 5, most: 50 },
  maxSessions: defaultMaxSessions,
  snapshotEvery: 100,
  reads: 20,
  transfers: 0,
  changes: 0,
  partition: 0,
  cut: [],
  delay: { least: 1, most: 15 },
  electionTimeout: { least: 150, most: 300 },
  heartbeat: 50,
  disk: { least: 0, most: 0 },
  write: { least: 1, most: 20 },
  downtime: { least: 20, most: 200 },
  partitionTime: { least: 300, most: 2000 },
}

/** s1, s2 ...; with as many digits as the last one needs, so that their order is that of text. */
export const serverIds = (count: number): readonly ServerId[] => {
  const digits = `${count}`.length
  return Array.from({ length: count }, (_, k) => `s${`${k + 1}`.padStart(digits, '0')}`)
}

export const constantsOf = (config: Config): Constants => {
  const { servers, voters, clients, maxSessions, options } = config
  const ids = serverIds(servers)
  const initialVoters = ids.slice(0, voters)
  const machine = clients > 0 ? keyValueStore : register
  return { ...clusterOf(ids, { initialVoters, machine, maxSessions }), options }
}
