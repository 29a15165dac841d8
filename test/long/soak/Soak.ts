/** Chooses the Raft options and the fault rates that the soak test simulates for each seed. */
import { newRng } from '../../../src/sim/Rng.ts'

/**
 * Options that are always enabled. A run adds one alternative from each of the lists below, and
 * every alternative includes the options that it depends on.
 */
const BASE = ['ConflictHint', 'LeaderNoOp', 'ClientSessions', 'Compaction']
const ELECTIONS = [[], ['PreVote'], ['PreVote', 'CheckQuorum', 'LeadershipTransfer']]
const CHANGES = [
  [],
  ['JointConsensus', 'CatchUp'],
  ['SingleServerChanges', 'CatchUp', 'ProgressReset'],
]
const READS = [[], ['ReadIndex'], ['PreVote', 'CheckQuorum', 'ReadIndex', 'LeaseRead']]
const STORAGE = [[], ['AsynchronousStorage'], ['ConfigurationAppliedLate']]
const REPLICATION = [[], ['Pipelining']]

const pick = <A>(from: readonly A[], at: number): A => from[at % from.length] as A

/** Returns the options for a seed. Consecutive seeds cycle through all combinations. */
const optionsOf = (seed: number): readonly string[] => [
  ...new Set([
    ...BASE,
    ...pick(ELECTIONS, seed),
    ...pick(CHANGES, Math.floor(seed / ELECTIONS.length)),
    ...pick(READS, Math.floor(seed / (ELECTIONS.length * CHANGES.length))),
    ...pick(STORAGE, Math.floor(seed / (ELECTIONS.length * CHANGES.length * READS.length))),
    // The other lists have an odd number of combinations, so each one occurs both ways.
    ...pick(REPLICATION, seed),
  ]),
]

const LOSS = ['0', '0.02', '0.1']
const CRASH = ['0', '0.002', '0.01']
const PARTITION = ['0', '0.0005', '0.005']

/** Returns the `simulate` arguments for a seed, except for `--out` and `--history`. */
export const simulateArguments = (seed: number, steps: number): readonly string[] => {
  const options = optionsOf(seed)
  const changes = options.includes('CatchUp')
  const transfers = options.includes('LeadershipTransfer')
  const fault = newRng(seed).below(27)
  return [
    '--seed',
    String(seed),
    '--steps',
    String(steps),
    '--servers',
    changes ? '7' : '5',
    '--voters',
    changes ? '3' : '5',
    '--clients',
    '8',
    '--request-rate',
    '0',
    '--snapshot-every',
    '20',
    '--loss',
    pick(LOSS, fault),
    '--duplicate',
    '0.05',
    '--crash',
    pick(CRASH, Math.floor(fault / 3)),
    '--partition',
    pick(PARTITION, Math.floor(fault / 9)),
    ...(changes ? ['--reconfig-rate', '1'] : []),
    ...(transfers ? ['--transfer-rate', '1'] : []),
    '--options',
    options.join(','),
  ]
}
