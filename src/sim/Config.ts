/**
 * The parameters of a simulation. All durations are in milliseconds of virtual time. The field
 * names are part of the output of `simulate --json`.
 */
import { defaultTuning, type HostSettings, type RangeMs } from '../host/HostSettings.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { Constants, Options } from '../raft/Constants.ts'
import { constantsOf as clusterOf, optionsNamed } from '../raft/Server.ts'
import {
  defaultNumericConstants,
  type NumericConstants,
  numericConstantsOf,
} from '../trace/NumericConstants.ts'
import { register } from '../raft/StateMachine.ts'
import { keyValueStore } from './KeyValueStore.ts'
import type { Policy } from '../raft/Policy.ts'

type Milliseconds = number

export interface SimulationConfig extends NumericConstants {
  /** The total number of servers, including those that may join later. */
  readonly servers: number
  /** The number of voters in the initial configuration, which consists of the first servers. */
  readonly voters: number
  /** The number of steps to simulate. Each step produces one trace line. */
  readonly steps: number
  /** The random seed, an integer from 0 to 2^53 - 1. */
  readonly seed: number
  readonly options: Options
  readonly policy: Policy
  /** The maximum number of client requests that a leader appends in one step. */
  readonly maxBatchSize: number
  /** The maximum number of uncommitted batches. Further requests wait, and form the next batch. */
  readonly maxBatchesInFlight: number
  /** The probability that a message is dropped. */
  readonly loss: number
  /** The probability that a message is duplicated. */
  readonly duplicate: number
  /** The probability that a server crashes during a step. */
  readonly crash: number
  /** The average number of commands per second that are submitted directly to a leader. */
  readonly requests: number
  /** The number of simulated clients. With any clients, the servers replicate a key-value store. */
  readonly clients: number
  /** How long a client waits for a reply. */
  readonly clientTimeout: Milliseconds
  /** How long a client waits between requests. */
  readonly think: RangeMs
  /** With Compaction, the number of entries that a server applies between snapshots. */
  readonly snapshotEvery: number
  /** With ReadIndex, the average number of reads per second that are submitted to a leader. */
  readonly reads: number
  /** The average number of leadership transfers requested per second. */
  readonly transfers: number
  /** The average number of times per second that the administrator picks a new membership. */
  readonly changes: number
  /** The probability that a partition starts after a step, if the network is not partitioned. */
  readonly partition: number
  /** Pairs of servers whose link is permanently down. Their links to other servers still work. */
  readonly cut: readonly (readonly [ServerId, ServerId])[]
  /** The network delay. Each message gets its own random delay, which reorders messages. */
  readonly delay: RangeMs
  /** Each election timeout is drawn from this range, which makes split votes rare (§5.2). */
  readonly electionTimeout: RangeMs
  /** The interval between a leader's heartbeats. */
  readonly heartbeat: Milliseconds
  /** The latency of a synchronous disk write, which delays the responses sent in the same step. */
  readonly disk: RangeMs
  /** With AsynchronousStorage, the latency of a background log write. */
  readonly write: RangeMs
  /** How long a crashed server stays down. */
  readonly downtime: RangeMs
  /** How long a partition lasts. */
  readonly partitionTime: RangeMs
}

/**
 * The default parameters. They satisfy broadcastTime << electionTimeout << MTBF (§5.6) and use the
 * recommended election timeout of 150 to 300 ms (§9.3).
 */
export const defaultConfig: SimulationConfig = {
  servers: 5,
  voters: 5,
  steps: 1000,
  seed: 1,
  options: optionsNamed([]),
  policy: { maxEntries: 16, maxChunks: 1 },
  maxBatchSize: 4,
  // A high limit lets a deposed leader build a long log that conflicts with its successor's.
  maxBatchesInFlight: 64,
  loss: 0.01,
  duplicate: 0.01,
  crash: 0.001,
  requests: 20,
  clients: 0,
  clientTimeout: 200,
  think: { least: 5, most: 50 },
  ...defaultNumericConstants,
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

/** Returns the IDs s1, s2, and so on, zero-padded so that they sort correctly as strings. */
export const serverIds = (count: number): readonly ServerId[] => {
  const digits = `${count}`.length
  return Array.from({ length: count }, (_, k) => `s${`${k + 1}`.padStart(digits, '0')}`)
}

/** Returns the core's constants for a simulation, including its state machine. */
export const constantsOf = (config: SimulationConfig): Constants => {
  const { servers, voters, clients, options } = config
  const ids = serverIds(servers)
  const initialVoters = ids.slice(0, voters)
  const machine = clients > 0 ? keyValueStore : register
  return { ...clusterOf(ids, { initialVoters, machine, ...numericConstantsOf(config) }), options }
}

/** Returns the settings of every host in a simulation. */
export const hostSettingsOf = (config: SimulationConfig): HostSettings => ({
  constants: constantsOf(config),
  electionTimeoutMs: config.electionTimeout,
  heartbeatMs: config.heartbeat,
  // Simulated clocks do not drift, so a lease can last the whole minimum election timeout.
  leaseMs: config.electionTimeout.least,
  snapshotEvery: config.snapshotEvery,
  maxBatchSize: config.maxBatchSize,
  maxBatchBytes: Infinity,
  maxLogBytes: Infinity,
  maxUnsyncedWrites: Infinity,
  maxQueuedRequests: Infinity,
  maxQueuedBytes: Infinity,
  // The core must also be safe during the changes that a careful leader would reject.
  requiresLiveQuorum: false,
  maxBatchesInFlight: config.maxBatchesInFlight,
  policy: config.policy,
  // Eager resending and compaction make duplicates and snapshot transfers common in a short run.
  flowControl: { ...defaultTuning.flowControl, resendAfterHeartbeats: 0, trailingEntries: 0 },
})
