/** Subjects a simulated cluster to random faults, ends them, and requires the cluster to recover. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import * as O from 'fp-ts/lib/Option.js'
import {
  findImplausibility,
  type Host,
  type HostRequest,
  type Tuning,
} from '../../../src/host/Host.ts'
import { entryBytes } from '../../../src/host/LogSize.ts'
import { membersOf, withoutServers } from '../../../src/raft/Configuration.ts'
import { toEntries } from '../../../src/raft/Log.ts'
import type { Index, ServerId } from '../../../src/raft/Scalars.ts'
import type { Server } from '../../../src/raft/Server.ts'
import { configurationOf } from '../../../src/raft/ServerConfiguration.ts'
import { retryLater } from '../../../src/sim/Administration.ts'
import { stopClients } from '../../../src/sim/Clients.ts'
import type { ClientOperation } from '../../../src/sim/History.ts'
import { US_PER_MS } from '../../../src/sim/Rng.ts'
import { runFor, start } from '../../../src/sim/Simulation.ts'
import {
  type HandledInput,
  nodeOf,
  type SimulatedRequest,
  type SimulatedServer,
  type SimulatedWorld,
} from '../../../src/sim/World.ts'
import { LARGE_VALUE, newCluster, pick, submitBurst, WINDOW_BURST } from './Cluster.ts'

const FAULTS_MS = 12_000
/** The virtual time in which each stage of a recovery must complete. */
const DEADLINE_MS = 60_000
const POLL_MS = 100
const FINAL_OPERATIONS = 15

export interface SimulatedRecovery {
  /** The first requirement that the cluster failed, or null if it recovered. */
  readonly failure: string | null
  readonly history: readonly ClientOperation[]
  /** How often various things happened, by name, to show what the run has exercised. */
  readonly counts: ReadonlyMap<string, number>
}

/** Describes an unmet requirement, or returns undefined if it is met. */
type Requirement = (leader: Server) => string | undefined

const isRunning = ({ up, blocked }: SimulatedServer): boolean => up && blocked?.on !== 'Disk'

/** Runs until there is one running leader and all requirements hold at once. Returns that leader. */
const eventually = (
  world: SimulatedWorld,
  stage: string,
  ...requirements: readonly Requirement[]
): Server => {
  let problem: string | undefined
  for (let elapsedMs = 0; elapsedMs < DEADLINE_MS; elapsedMs += POLL_MS) {
    runFor(world, POLL_MS)
    const leaders = world.nodes.filter(
      (node) => isRunning(node) && node.host.server.role._tag === 'Leader',
    )
    const leader = leaders[0]?.host.server
    if (leader === undefined || leaders.length > 1) problem = `there are ${leaders.length} leaders`
    else {
      problem = requirements.map((each) => each(leader)).find((each) => each !== undefined)
      if (problem === undefined) return leader
    }
  }
  return assert.fail(`${DEADLINE_MS / 1000} s ${stage}, ${String(problem)}`)
}

const retainedEntries = ({ log, snapshot }: Server): number =>
  log.length - snapshot.lastIncludedIndex

/** An allowance for no-ops and configuration entries, which the limits do not hold back. */
const EXEMPT_ENTRIES = 16

/** Checks the limits that hold even during faults. */
const assertBounded = (tuning: Tuning, { server, logSize }: Host<unknown>): void => {
  const { id, log, stored } = server
  const sizes = toEntries(log).map(entryBytes)
  const bytes = sizes.reduce((sum, size) => sum + size, 0)
  assert(logSize.bytes === bytes, `${id} counts ${logSize.bytes} bytes in a log of ${bytes}`)
  // The command that fills a log may exceed the limit. A follower can hold a full log of applied entries
  // and its leader's full log.
  const fullBytes = tuning.maxLogBytes + Math.max(0, ...sizes) + 64 * EXEMPT_ENTRIES
  assert(bytes <= 2 * fullBytes, `${id} has a log of ${bytes} bytes`)
  const maxWrites = tuning.maxUnsyncedWrites + tuning.maxBatchSize + EXEMPT_ENTRIES
  assert(stored.length <= maxWrites, `${id} has ${stored.length - 1} unsynced writes`)
}

/** Runs one seed. The same seed always has the same result. */
export const runTrial = (seed: number): SimulatedRecovery => {
  const history: ClientOperation[] = []
  const counts = new Map<string, number>()
  const count = (name: string, n = 1): void => void counts.set(name, (counts.get(name) ?? 0) + n)
  const unanswered = new Map<SimulatedRequest, { id: ServerId; incarnation: number }>()
  const succeeded = new WeakSet<HostRequest>()

  const observe = ({ server, input, effects }: HandledInput): void => {
    const { id, incarnation, host } = nodeOf(world, server.id)
    if (host.server.log !== server.log) assertBounded(settings, host)
    if (input._tag === 'Submit')
      for (const each of input.submissions) unanswered.set(each.id, { id, incarnation })
    if (input._tag === 'Receive') {
      const problem = findImplausibility(server, input.message)
      if (O.isSome(problem)) assert.fail(`${id} would drop a correct message: ${problem.value}`)
    }
    for (const effect of effects) {
      if (effect._tag !== 'Reply') continue
      assert(unanswered.delete(effect.id), `${id} answered a request twice`)
      const { result } = effect
      if (E.isRight(result)) succeeded.add(effect.id.request)
      else if (result.left._tag === 'Rejected') count(`rejections with ${result.left.reason}`)
    }
  }
  const cluster = newCluster(seed, { observe, record: (operation) => history.push(operation) })
  const { world } = cluster
  const { constants, settings, rng, stats } = world

  const members = (leader: Server): readonly Server[] =>
    membersOf(configurationOf(constants, leader)).map((id) => nodeOf(world, id).host.server)
  const allRunning: Requirement = () =>
    world.nodes.every(isRunning) ? undefined : 'a server is down or blocked'
  const requestsSettled: Requirement = () => {
    for (const [{ request }, { id, incarnation }] of unanswered)
      if (nodeOf(world, id).incarnation === incarnation)
        return `${id} has not answered a ${request._tag}`
    const client = world.clients.find(({ pending }) => pending !== null)
    return client && `client ${client.id} is still retrying`
  }
  const changeComplete: Requirement = (leader) => {
    if (world.change !== null && !succeeded.has(world.change))
      return 'the last membership change has not succeeded'
    const isJoint = configurationOf(constants, leader).newVoters.length > 0
    return isJoint ? 'the configuration is still joint' : undefined
  }
  const appliedThrough =
    (index: Index): Requirement =>
    (leader) => {
      const behind = members(leader).find(({ lastApplied }) => lastApplied < index)
      return behind && `${behind.id} has applied ${behind.lastApplied} of ${index} entries`
    }
  const caughtUp: Requirement = (leader) => appliedThrough(leader.log.length)(leader)
  const compacted = (s: Server, limit: number): string | undefined =>
    retainedEntries(s) < limit
      ? undefined
      : `${s.id} retains ${retainedEntries(s)} entries; expected fewer than ${limit}`
  const allCompacted: Requirement = (leader) =>
    members(leader)
      .map((s) => compacted(s, settings.snapshotEvery))
      .find((each) => each !== undefined)
  const atRest = [allRunning, requestsSettled, changeComplete, caughtUp, allCompacted]

  const recoverUnderLoad = (): void => {
    const longest = Math.max(...world.nodes.map(({ host }) => host.server.commitIndex))
    eventually(world, 'after healing, under load', changeComplete, appliedThrough(longest + 5))
  }
  /** Requires a commit from a bare majority that includes a lagging follower on a slow link. */
  const writeWithBareMajority = (leader: Server, lagging: ServerId): void => {
    const { voters } = configurationOf(constants, leader)
    const spares = Math.ceil(voters.length / 2) - 1
    const installed = stats.installed
    cluster.heal()
    cluster.slowDownTransfersTo(lagging)
    withoutServers(voters, [leader.id, lagging]).slice(0, spares).forEach(cluster.isolate)
    eventually(world, `after ${lagging} became part of every quorum`, ({ log, commitIndex }) => {
      if (log.length === leader.log.length) submitBurst(world, 1)
      return commitIndex > leader.log.length ? undefined : 'nothing has been committed'
    })
    count('slow transfers that the quorum needed', stats.installed > installed ? 1 : 0)
  }
  /** Requires new commands to commit, and the leader to compact them even if a follower is away. */
  const writeWithoutFollower = (before: Server): void => {
    const { voters } = configurationOf(constants, before)
    const away = voters.length >= 3 ? pick(rng, ...withoutServers(voters, [before.id])) : null
    if (away !== null) cluster.isolate(away)
    const limit = 2 * settings.snapshotEvery
    // Entries in flight never postpone a snapshot, so some runs first fill the follower's window.
    const lastLarge = before.log.length + pick(rng, 0, WINDOW_BURST)
    const goal = lastLarge + limit
    const committed: Requirement = ({ log, commitIndex }) => {
      // Rejected commands are submitted again.
      if (commitIndex === log.length) {
        if (log.length < lastLarge) submitBurst(world, lastLarge - log.length, LARGE_VALUE)
        else submitBurst(world, goal - log.length)
      }
      return commitIndex < goal ? `${commitIndex} of ${goal} entries are committed` : undefined
    }
    const leader = eventually(world, 'after new commands', committed, (s) => compacted(s, limit))
    if (away !== null && rng.happens(0.5)) writeWithBareMajority(leader, away)
    cluster.heal()
  }

  let failure: string | null = null
  try {
    start(world)
    eventually(world, 'after the start')
    while (world.nowUs < FAULTS_MS * US_PER_MS) {
      cluster.disturb()
      runFor(world, rng.below(pick(rng, 20, 300, 2000)))
    }
    cluster.heal()
    // The administrator gets no reply from a server that has crashed.
    if (world.change !== null && !succeeded.has(world.change)) retryLater(world, world.change)
    // Load can starve a follower, but it can also hide a stall that only a new request ends.
    if (rng.happens(0.5)) recoverUnderLoad()
    world.clientsPaused = true
    writeWithoutFollower(eventually(world, 'after healing', ...atRest))
    const leader = eventually(world, 'after the last command', ...atRest)
    if (configurationOf(constants, leader).voters.length >= 3) cluster.hangDisk(leader.id)
    // A lost write shows in the history only if a later operation observes its key.
    world.clientsPaused = false
    const goal = history.length + FINAL_OPERATIONS
    eventually(world, 'after recovery', () =>
      history.length < goal ? 'the clients make no progress' : undefined,
    )
  } catch (error) {
    failure = E.toError(error).message
  }
  stopClients(world)
  count('client operations', history.length)
  count('committed entries', stats.committed)
  count('committed configurations', stats.configurations)
  count('crashes', stats.crashes)
  count('elections won', stats.leaders)
  count('snapshots taken', stats.snapshots)
  count('snapshots installed', stats.installed)
  return { failure, history, counts }
}
