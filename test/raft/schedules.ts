/**
 * Random schedules for property-based tests of a cluster. A schedule can delay, reorder, duplicate
 * and drop messages, crash and restart servers, and change the membership. Every server state is
 * frozen, so a rule that mutates one throws.
 */
import { fc } from '@fast-check/ava'
import {
  afterCrash,
  diskAfter,
  emptyDisk,
  initialServer,
  recover,
  afterWrite,
} from '../../src/raft/Disk.ts'
import type { Effect } from '../../src/raft/Effect.ts'
import type { Label } from '../../src/raft/Actions.ts'
import type { Event } from '../../src/raft/Event.ts'
import { contentOf, isRegistration } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { Constants, Disk, Index, Server, ServerId } from '../../src/raft/Server.ts'
import type { Policy } from '../../src/raft/Policy.ts'
import { type actionsByEvent, step } from '../../src/raft/step.ts'
import { deepFreeze } from './deepFreeze.ts'

const membershipEvents = [
  'AddLearner',
  'RemoveLearner',
  'StartRound',
  'AddServer',
  'RemoveServer',
] as const

/**
 * One input of a schedule. The fields `at`, `of`, `nth`, `leader` and `members` are indexes into
 * the available servers, sessions or messages, modulo their number. A move with a `leader` field
 * goes to one of the current leaders.
 */
export type ScheduleMove =
  | {
      readonly kind: keyof typeof actionsByEvent | 'ClientRequest' | 'Restart'
      readonly at: number
    }
  | {
      readonly kind: 'SessionRequest'
      /** Selects one of the sessions registered in the leader's log, or an unknown session. */
      readonly of: number
      readonly sequenceNum: number
      readonly leader: number
    }
  | { readonly kind: 'Deliver'; readonly nth: number; readonly again: boolean }
  | { readonly kind: 'Lose'; readonly nth: number }
  | {
      readonly kind: (typeof membershipEvents)[number] | 'TransferLeadership'
      readonly of: number
      readonly leader: number
    }
  | {
      readonly kind: 'ChangeConfiguration'
      readonly members: readonly number[]
      readonly leader: number
    }

const at = fc.integer({ min: 0, max: 4 })
const nth = fc.integer({ min: 0, max: 1_000 })

const weighted = (weight: number, kind: Extract<ScheduleMove, { at: number }>['kind']) => ({
  weight,
  arbitrary: fc.record({ kind: fc.constant(kind), at }),
})

const deliver = {
  weight: 60,
  arbitrary: fc.record({
    kind: fc.constant('Deliver' as const),
    nth,
    again: fc.constantFrom(false, false, true),
  }),
}
const lose = { weight: 5, arbitrary: fc.record({ kind: fc.constant('Lose' as const), nth }) }

const changeConfiguration = {
  weight: 4,
  arbitrary: fc.record({
    kind: fc.constant('ChangeConfiguration' as const),
    members: fc.array(at, { minLength: 1, maxLength: 4 }),
    leader: at,
  }),
}

/** A schedule of elections, commands, message loss and restarts, with fixed membership. */
export const schedule: fc.Arbitrary<readonly ScheduleMove[]> = fc.array(
  fc.oneof(
    deliver,
    weighted(6, 'ElectionTimeout'),
    weighted(6, 'HeartbeatTimeout'),
    weighted(20, 'ClientRequest'),
    lose,
    weighted(2, 'Restart'),
  ),
  { minLength: 150, maxLength: 250 },
)

/** A schedule of frequent elections, snapshots and message loss, with some membership changes. */
export const compactionSchedule: fc.Arbitrary<readonly ScheduleMove[]> = fc.array(
  fc.oneof(
    deliver,
    weighted(10, 'ElectionTimeout'),
    weighted(10, 'HeartbeatTimeout'),
    weighted(20, 'ClientRequest'),
    weighted(40, 'TakeSnapshot'),
    { ...lose, weight: 60 },
    { ...changeConfiguration, weight: 6 },
  ),
  { minLength: 500, maxLength: 700 },
)

/** A schedule of reads, lease timeouts and leadership transfers, with fixed membership. */
export const readSchedule: fc.Arbitrary<readonly ScheduleMove[]> = fc.array(
  fc.oneof(
    deliver,
    weighted(4, 'ElectionTimeout'),
    weighted(8, 'HeartbeatTimeout'),
    weighted(8, 'ClientRequest'),
    weighted(16, 'Read'),
    weighted(2, 'LeaseTimeout'),
    weighted(4, 'LeaderContactTimeout'),
    lose,
    weighted(2, 'Restart'),
    {
      weight: 2,
      arbitrary: fc.record({
        kind: fc.constant('TransferLeadership' as const),
        of: at,
        leader: at,
      }),
    },
  ),
  { minLength: 250, maxLength: 400 },
)

/** A schedule in which asynchronous log writes complete amid frequent elections and restarts. */
export const asyncStorageSchedule: fc.Arbitrary<readonly ScheduleMove[]> = fc.array(
  fc.oneof(
    deliver,
    weighted(8, 'ElectionTimeout'),
    weighted(8, 'HeartbeatTimeout'),
    weighted(12, 'ClientRequest'),
    weighted(16, 'WriteCompleted'),
    lose,
    weighted(6, 'Restart'),
  ),
  { minLength: 250, maxLength: 400 },
)

/** A schedule of client registrations and session requests. Many of the requests are duplicates. */
export const sessionSchedule: fc.Arbitrary<readonly ScheduleMove[]> = fc.array(
  fc.oneof(
    deliver,
    weighted(2, 'ElectionTimeout'),
    weighted(4, 'HeartbeatTimeout'),
    weighted(2, 'RegisterClient'),
    weighted(2, 'TakeSnapshot'),
    {
      weight: 12,
      arbitrary: fc.record({
        kind: fc.constant('SessionRequest' as const),
        of: at,
        sequenceNum: fc.integer({ min: 1, max: 2 }),
        leader: at,
      }),
    },
    weighted(1, 'Restart'),
  ),
  { minLength: 250, maxLength: 400 },
)

/** A schedule of membership changes, leadership transfers, reads and every kind of timeout. */
export const membershipSchedule: fc.Arbitrary<readonly ScheduleMove[]> = fc.array(
  fc.oneof(
    deliver,
    weighted(6, 'ElectionTimeout'),
    weighted(10, 'HeartbeatTimeout'),
    weighted(6, 'ClientRequest'),
    weighted(4, 'LeaderContactTimeout'),
    weighted(1, 'QuorumContactTimeout'),
    weighted(1, 'TransferTimeout'),
    weighted(4, 'Read'),
    weighted(2, 'LeaseTimeout'),
    lose,
    weighted(2, 'Restart'),
    {
      weight: 12,
      arbitrary: fc.record({
        kind: fc.constantFrom(
          ...membershipEvents,
          ...membershipEvents,
          'TransferLeadership' as const,
        ),
        of: at,
        leader: at,
      }),
    },
    changeConfiguration,
  ),
  { minLength: 250, maxLength: 400 },
)

interface RunSettings {
  readonly constants: Constants
  readonly policy: Policy
  readonly known: readonly ServerId[]
}

export interface ScheduledCluster {
  readonly servers: Readonly<Record<ServerId, Server>>
  readonly disks: Readonly<Record<ServerId, Disk>>
  readonly network: readonly Message[]
}

export interface ScheduleStep {
  readonly before: Server
  readonly after: Server
  /** The event that the server handled, or null for a restart. */
  readonly event: Event | null
  readonly labels: readonly Label[]
  /** The step's effects. A restart has none. */
  readonly effects: readonly Effect[]
  readonly world: ScheduledCluster
}

const initialCluster = (constants: Constants): ScheduledCluster => ({
  servers: Object.fromEntries(
    constants.servers.map((id) => [id, deepFreeze(initialServer(constants, id))]),
  ),
  disks: Object.fromEntries(constants.servers.map((id) => [id, emptyDisk(constants)])),
  network: [],
})

const nthOf = <A>(list: readonly A[], k: number): A | undefined => list[k % list.length]

/**
 * Returns the leader that the move selects, or undefined if the move has no `leader` field or there
 * is no leader.
 */
const leaderFor = (
  move: ScheduleMove,
  { servers }: Constants,
  world: ScheduledCluster,
): Server | undefined => {
  const leaders = servers.flatMap((id) => world.servers[id] ?? [])
  return 'leader' in move
    ? nthOf(
        leaders.filter(({ role }) => role._tag === 'Leader'),
        move.leader,
      )
    : undefined
}

/** Returns the id of a session registered in the leader's log, or 0 for an unknown session. */
const clientOf = (leader: Server | undefined, of: number): Index => {
  if (leader === undefined) return 0
  const { index, entries } = contentOf(leader.log)
  const opened = entries.flatMap((entry, k) => (isRegistration(entry) ? [index + k + 1] : []))
  return nthOf([...opened, 0], of) ?? 0
}

const eventOf = (
  move: ScheduleMove,
  constants: Constants,
  world: ScheduledCluster,
  k: number,
): Event | null => {
  const { servers } = constants
  switch (move.kind) {
    case 'ClientRequest':
      return { _tag: 'ClientRequest', value: `v${k}` }
    case 'SessionRequest': {
      const clientId = clientOf(leaderFor(move, constants, world), move.of)
      const { sequenceNum } = move
      return { _tag: 'SessionRequest', clientId, sequenceNum, value: `v${k}` }
    }
    case 'Deliver': {
      const message = nthOf(world.network, move.nth)
      return message === undefined ? null : { _tag: 'Receive', message }
    }
    case 'TransferLeadership':
      return { _tag: 'TransferLeadership', to: nthOf(servers, move.of) ?? '' }
    case 'ChangeConfiguration':
      return {
        _tag: 'ChangeConfiguration',
        newVoters: move.members.map((member) => nthOf(servers, member) ?? ''),
      }
    case 'AddLearner':
    case 'RemoveLearner':
    case 'StartRound':
    case 'AddServer':
    case 'RemoveServer':
      return { _tag: move.kind, server: nthOf(servers, move.of) ?? '' }
    case 'Lose':
    case 'Restart':
      return null
    default:
      return { _tag: move.kind }
  }
}

/** Returns the ID of the server that a schedule input applies to, or undefined if there is none. */
const targetOf = (
  move: ScheduleMove,
  event: Event | null,
  world: ScheduledCluster,
  constants: Constants,
): ServerId | undefined => {
  if (event?._tag === 'Receive') return event.message.dest
  if ('at' in move) return nthOf(constants.servers, move.at)
  return leaderFor(move, constants, world)?.id
}

const without = (network: readonly Message[], index: number): readonly Message[] =>
  network.filter((_, k) => k !== index)

const restartServer = (
  constants: Constants,
  world: ScheduledCluster,
  before: Server,
  disk: Disk,
): ScheduleStep => {
  const { id } = before
  const after = deepFreeze(recover(constants, id, disk))
  const servers = { ...world.servers, [id]: after }
  const disks = { ...world.disks, [id]: afterCrash(disk) }
  return {
    before,
    after,
    event: null,
    labels: [],
    effects: [],
    world: { ...world, servers, disks },
  }
}

const deliverEvent = (
  { constants, policy, known }: RunSettings,
  world: ScheduledCluster,
  network: readonly Message[],
  before: Server,
  disk: Disk,
  event: Event,
): ScheduleStep => {
  const { server, effects, labels } = step({ ...constants, servers: known }, before, event, policy)
  const reached = event._tag === 'WriteCompleted' ? afterWrite(disk) : disk
  const after = deepFreeze(server)
  const sent = effects.flatMap((effect) => (effect._tag === 'Send' ? [effect.message] : []))
  return {
    before,
    after,
    event,
    labels,
    effects,
    world: {
      servers: { ...world.servers, [before.id]: after },
      disks: { ...world.disks, [before.id]: diskAfter(reached, effects) },
      network: [...network, ...sent],
    },
  }
}

const applyMove = (
  setting: RunSettings,
  world: ScheduledCluster,
  move: ScheduleMove,
  k: number,
): ScheduleStep | ScheduledCluster => {
  const { constants } = setting
  const { network } = world
  if (move.kind === 'Lose')
    return { ...world, network: without(network, move.nth % network.length) }
  const event = eventOf(move, constants, world, k)
  const id = targetOf(move, event, world, constants)
  const before = id === undefined ? undefined : world.servers[id]
  const disk = id === undefined ? undefined : world.disks[id]
  if (id === undefined || before === undefined || disk === undefined) return world
  if (event === null) return restartServer(constants, world, before, disk)
  const consumed = move.kind === 'Deliver' && !move.again
  const rest = consumed ? without(network, move.nth % network.length) : network
  return deliverEvent(setting, world, rest, before, disk, event)
}

/**
 * Runs a schedule and returns every server transition, in order. The default policy sends one entry
 * per request, so leaderCommit is often past the request's last entry, a case that followers often
 * get wrong.
 *
 * @param known the ids that the servers know in advance. The schedule uses all of `constants.servers`.
 */
export const runSchedule = (
  constants: Constants,
  moves: readonly ScheduleMove[],
  policy: Policy = { maxEntries: 1, maxChunks: 1 },
  known: readonly ServerId[] = constants.servers,
): readonly ScheduleStep[] => {
  const history: ScheduleStep[] = []
  let world = initialCluster(constants)
  moves.forEach((move, k) => {
    const next = applyMove({ constants, policy, known }, world, move, k)
    if ('world' in next) history.push(next)
    world = 'world' in next ? next.world : next
  })
  return history
}
