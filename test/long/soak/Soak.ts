/** What a soak runs: for each seed a simulation of everything that may go together. */
import { draw, seeded } from '../../../src/sim/Random.ts'

/** Each with what it needs; a cluster has one way to change its members, and one to read. */
const BASE = ['ConflictHint', 'LeaderNoOp', 'ClientSessions', 'Compaction']
const ELECTIONS = [[], ['PreVote'], ['PreVote', 'CheckQuorum', 'LeadershipTransfer']]
const CHANGES = [[], ['JointConsensus', 'CatchUp'], ['SingleServerChanges', 'CatchUp']]
const READS = [[], ['ReadIndex'], ['PreVote', 'CheckQuorum', 'ReadIndex', 'LeaseRead']]
const STORAGE = [[], ['AsynchronousStorage'], ['ConfigurationAppliedLate']]

const chosen = <A>(from: readonly A[], at: number): A => from[at % from.length] as A

/** The options of a seed: every combination comes in turn. */
const optionsOf = (seed: number): readonly string[] => [
  ...new Set([
    ...BASE,
    ...chosen(ELECTIONS, seed),
    ...chosen(CHANGES, Math.floor(seed / ELECTIONS.length)),
    ...chosen(READS, Math.floor(seed / (ELECTIONS.length * CHANGES.length))),
    ...chosen(STORAGE, Math.floor(seed / (ELECTIONS.length * CHANGES.length * READS.length))),
  ]),
]

const LOSS = ['0', '0.02', '0.1']
const CRASH = ['0', '0.002', '0.01']
const PARTITION = ['0', '0.0005', '0.005']

/** The arguments of `simulate` for a seed, but for where the trace and the history go. */
export const argumentsOf = (seed: number, steps: number): readonly string[] => {
  const options = optionsOf(seed)
  const changes = options.includes('CatchUp')
  const transfers = options.includes('LeadershipTransfer')
  const [fault] = draw(seeded(seed), 27)
  return [
    ...['--seed', String(seed), '--steps', String(steps)],
    ...['--servers', changes ? '7' : '5', '--voters', changes ? '3' : '5'],
    ...['--clients', '8', '--requests', '0', '--snapshot-every', '20'],
    ...['--loss', chosen(LOSS, fault), '--duplicate', '0.05'],
    ...['--crash', chosen(CRASH, Math.floor(fault / 3))],
    ...['--partition', chosen(PARTITION, Math.floor(fault / 9))],
    ...(changes ? ['--changes', '1'] : []),
    ...(transfers ? ['--transfers', '1'] : []),
    ...['--options', options.join(',')],
  ]
}
