/** Chooses the steps of a cluster that runs by itself. */
import { type Either, left, mapLeft } from 'fp-ts/lib/Either.js'
import { mayCampaign } from '../../../src/raft/LeaderElection.ts'
import type { Server } from '../../../src/raft/Server.ts'
import type { Cluster } from '../../../src/sim/scenario/Cluster.ts'
import { crosses } from '../../../src/sim/scenario/Partition.ts'
import { lastOf, runCommand, type ScenarioRun } from '../../../src/sim/scenario/Run.ts'
import { leaderAmong, runningServers } from './Display.ts'
import { electionTimeoutMs } from './Timeline.ts'

/**
 * Returns the next timer that fires among servers that can reach one another. A leader sends
 * heartbeats. Without a leader, the server with the shortest election timeout starts an election.
 */
const nextTimerCommand = (
  { constants, nodes }: Cluster,
  side: readonly Server[],
): string | null => {
  const leader = leaderAmong(side)
  if (leader !== undefined) return `heartbeat ${leader.id}`
  const timeoutMs = ({ id }: Server) => electionTimeoutMs(id, nodes[id]?.timerResets ?? 0)
  const [next] = side
    .filter((server) => mayCampaign(constants, server))
    .toSorted((a, b) => timeoutMs(a) - timeoutMs(b))
  return next === undefined ? null : `timeout ${next.id}`
}

/**
 * Returns the next command of a free-running cluster, or null if nothing can happen. Messages are
 * delivered in send order. If none are in flight, a timer fires. The two sides of a partition take
 * turns.
 */
const nextAutomaticCommand = (run: ScenarioRun): string | null => {
  const { cluster } = lastOf(run)
  const [message] = cluster.inFlight
  if (message !== undefined) return `deliver first ${message.source} ${message.dest}`
  const timer = run.findLast(({ command }) => /^(heartbeat|timeout) /.test(command))
  const [, source = ''] = timer?.command.split(' ') ?? []
  const servers = runningServers(cluster)
  const otherSide = servers.filter(({ id }) => crosses(cluster.partition, { source, dest: id }))
  return (
    nextTimerCommand(cluster, otherSide) ??
    nextTimerCommand(
      cluster,
      servers.filter((server) => !otherSide.includes(server)),
    )
  )
}

/** A free-running cluster stops at this step, in case the page is left open. */
const LAST_STEP = 1500

/** Extends a run by one step, or returns Left with a sentence that says why the cluster stops. */
export const automaticStep = (run: ScenarioRun): Either<string, ScenarioRun> => {
  if (run.length > LAST_STEP)
    return left(`The cluster runs by itself for only ${LAST_STEP} steps. Start over to go on.`)
  const command = nextAutomaticCommand(run)
  if (command === null) return left('No running server can start an election. Restart a server.')
  return mapLeft((reason: string) => `The cluster cannot go on: ${reason}.`)(
    runCommand(run, command),
  )
}
