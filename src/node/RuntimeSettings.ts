/** The options and tuning of the Node runtime. `npm run verify -- recovery` simulates the same ones. */
import { defaultTuning, type Tuning } from '../host/Host.ts'
import type { OptionName } from '../raft/Constants.ts'

/** The runtime's options. It does not use leases, so its safety does not depend on clocks. */
export const RUNTIME_OPTIONS: readonly OptionName[] = [
  'AsynchronousStorage',
  'CatchUp',
  'CheckQuorum',
  'ClientSessions',
  'Compaction',
  'ConflictHint',
  'JointConsensus',
  'LeaderNoOp',
  'LeadershipTransfer',
  'Pipelining',
  'PreVote',
  'ProgressReset',
  'ReadIndex',
]

export const DEFAULT_ELECTION_TIMEOUT_MS = 500

/** Returns the runtime's default tuning, given the minimum election timeout in milliseconds. */
export const runtimeTuning = (least = DEFAULT_ELECTION_TIMEOUT_MS): Tuning => ({
  ...defaultTuning,
  electionTimeoutMs: { least, most: 2 * least },
  heartbeatMs: least / 5,
})
