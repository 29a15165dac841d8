/** The results that the adversary's servers give to their clients (§8). */
import { type AdversaryWorld, termAt, type TrueServer, type WaitingCommand } from './World.ts'

/** The commands that a step completes. */
export interface TrueResults {
  readonly succeeded: readonly WaitingCommand[]
  readonly failed: readonly WaitingCommand[]
  /** The successes whose clients have asked a follower. */
  readonly forwarded: readonly WaitingCommand[]
}

type Outcome = 'succeeded' | 'failed' | 'unknown' | undefined

/** Returns the number of servers that a leader knows to have stored the entry at `index`. */
const countReplicas = ({ peers, synced }: TrueServer, index: number): number =>
  [synced, ...[...peers.values()].map(({ match }) => match)].filter((last) => last >= index).length

/** Returns the outcome that a bug reports, if it applies to the command in this step. */
const wrongOutcome = (
  { has, servers }: AdversaryWorld,
  server: TrueServer,
  before: TrueServer,
  { entry, index }: WaitingCommand,
): Outcome => {
  const isLeader = server.role === 'Leader'
  if (has('succeedOnAppend')) return 'succeeded'
  if (has('succeedByIndex') && server.applied.length >= index) return 'succeeded'
  const isOnMajority = 2 * countReplicas(server, index) > servers.length
  if (has('succeedOnMajority') && isLeader && server.log[index - 1] === entry && isOnMajority)
    return 'succeeded'
  if (has('failOnStepDown') && !isLeader && server.commitIndex < index) return 'failed'
  if (has('failWhenReplaced') && server.log[index - 1] !== entry) return 'failed'
  const isCovered = before.snapshotIndex < index && index <= server.snapshotIndex
  return has('failInSnapshot') && isCovered ? 'failed' : undefined
}

/** Returns a command's outcome, or undefined if its client keeps waiting. */
const outcomeOf = (world: AdversaryWorld, server: TrueServer, command: WaitingCommand): Outcome => {
  const { entry, index } = command
  const known = world.has('respondOnCommit') ? server.commitIndex : server.applied.length
  if (known >= index) return server.log[index - 1] === entry ? 'succeeded' : 'failed'
  // No entry can follow a committed one from a later term.
  if (termAt(server, known) > entry.term) return 'failed'
  return server.role !== 'Leader' && world.has('abandonClients') ? 'unknown' : undefined
}

/** Returns the results of a step, whose clients then no longer wait. */
export const respond = (
  world: AdversaryWorld,
  server: TrueServer,
  before: TrueServer,
  restarts: boolean,
): TrueResults => {
  const lost = (): Outcome => {
    if (world.has('succeedOnRestart')) return 'succeeded'
    return world.has('failOnRestart') ? 'failed' : 'unknown'
  }
  const { waiting } = server
  const outcomes = waiting.map((command) =>
    restarts
      ? lost()
      : (wrongOutcome(world, server, before, command) ?? outcomeOf(world, server, command)),
  )
  const having = (outcome: Outcome) => waiting.filter((_, k) => outcomes[k] === outcome)
  server.waiting = having(undefined)
  // A follower that has forwarded a command responds when it applies the entry.
  const forwards = world.has('respondOnFollowers') && server.role === 'Follower' && !restarts
  const forwarded = server.applied
    .map((entry, k) => ({ entry, index: k + 1 }))
    .slice(forwards ? before.applied.length : Infinity)
    .filter(({ entry }) => entry.value && !waiting.some((each) => each.entry === entry))
  return { succeeded: [...having('succeeded'), ...forwarded], failed: having('failed'), forwarded }
}

const valuesOf = (commands: readonly WaitingCommand[]): readonly string[] =>
  commands.map(({ entry }) => entry.value ?? '')

/** Returns the `results` field of a line, or undefined if the step has no results. */
export const resultsOf = ({ succeeded, failed }: TrueResults) =>
  succeeded.length + failed.length === 0
    ? undefined
    : { succeeded: valuesOf(succeeded), failed: valuesOf(failed) }
