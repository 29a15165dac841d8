/**
 * Simulated clients of the replicated key-value store (§8, dissertation §6). Each client opens a
 * session if sessions are enabled, then sends one request at a time to the server that it believes
 * is the leader. After a rejection, it follows the leader hint. After a timeout, it retries on a
 * random server with the same sequence number.
 * Completed and abandoned operations are recorded in the history.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as O from 'fp-ts/lib/Option.js'
import { match } from 'ts-pattern'
import type { HostRequest, HostResult } from '../host/Requests.ts'
import { invariantViolated } from '../raft/Invariant.ts'
import type { Json } from '../raft/EncodedMachine.ts'
import type { ServerId } from '../raft/Scalars.ts'
import { US_PER_MS } from './Rng.ts'
import { type ClientOperation, formatStoreCommand, type StoreCommand } from './History.ts'
import type { SimulatedWorld } from './World.ts'
import type { ClientRequest, ClientEvent, SimulatedClient } from './ClientState.ts'

const randomServer = ({ constants, rng }: SimulatedWorld): ServerId =>
  rng.oneOf(constants.servers) ?? constants.initialVoters[0] ?? ''

/**
 * The workload: 50% get, 30% append, 10% set, and 10% delete. Append is not idempotent, so it
 * exposes a request that executes twice.
 */
const WORKLOAD = [
  ...Array.from({ length: 5 }, () => 'get' as const),
  ...Array.from({ length: 3 }, () => 'append' as const),
  'set' as const,
  'delete' as const,
]

/** The key space is small so that clients contend for the same keys. */
const KEY_COUNT = 3

const randomCommand = (
  { rng }: SimulatedWorld,
  { id, requestId }: SimulatedClient,
): StoreCommand => {
  const operation = rng.oneOf(WORKLOAD) ?? 'get'
  const key = `k${rng.below(KEY_COUNT) + 1}`
  return operation === 'get' || operation === 'delete'
    ? { operation, key }
    : { operation, key, value: `${id}.${requestId};` }
}

/**
 * Returns true if the request is safe to retry. A write without a session is not, because it could
 * execute twice.
 */
const isRetryable = ({ body, command }: NonNullable<SimulatedClient['pending']>): boolean =>
  body._tag !== 'ClientRequest' || command?.operation === 'get'

const send = (
  world: SimulatedWorld,
  client: SimulatedClient,
  pending: NonNullable<SimulatedClient['pending']>,
  departureUs = world.nowUs,
): void => {
  const { queue, config, rng } = world
  client.attempt += 1
  const request = {
    client: client.id,
    requestId: client.requestId,
    attempt: client.attempt,
    body: pending.body,
  }
  const copies = isRetryable(pending) && rng.happens(config.duplicate) ? 2 : 1
  for (let k = 0; k < copies; k += 1)
    if (!rng.happens(config.loss))
      queue.add(departureUs + rng.durationUs(config.delay), {
        _tag: 'ClientArrival',
        request,
        dest: client.server,
      })
  const timeUs = departureUs + config.clientTimeout * US_PER_MS
  queue.add(timeUs, { _tag: 'ClientTimeout', client: client.id, attempt: client.attempt })
}

const requestBodyFor = (
  { constants }: SimulatedWorld,
  client: SimulatedClient,
  command: StoreCommand,
): HostRequest => {
  const { ClientSessions, ReadIndex } = constants.options
  if (command.operation === 'get' && ReadIndex) return { _tag: 'Read' }
  const value = formatStoreCommand(command)
  if (!ClientSessions || client.session === null) return { _tag: 'ClientRequest', value }
  client.sequenceNum += 1
  return {
    _tag: 'SessionRequest',
    clientId: client.session,
    sequenceNum: client.sequenceNum,
    value,
  }
}

const startRequest = (world: SimulatedWorld, client: SimulatedClient): void => {
  client.requestId += 1
  if (world.constants.options.ClientSessions && client.session === null)
    client.pending = { body: { _tag: 'RegisterClient' }, command: null, invoke: world.nowUs }
  else {
    const command = randomCommand(world, client)
    client.pending = { body: requestBodyFor(world, client, command), command, invoke: world.nowUs }
  }
  send(world, client, client.pending)
}

const scheduleNextRequest = (world: SimulatedWorld, client: SimulatedClient): void => {
  client.pending = null
  const timeUs = world.nowUs + world.rng.durationUs(world.config.think)
  world.queue.add(timeUs, { _tag: 'ClientTurn', client: client.id })
}

type Outcome =
  { readonly return: number; readonly result: string | null } | { readonly return: null }

const operationOf = (client: SimulatedClient, outcome: Outcome): ClientOperation | null =>
  client.pending === null || client.pending.command === null
    ? null
    : { client: client.id, invoke: client.pending.invoke, ...client.pending.command, ...outcome }

const recordOutcome = (world: SimulatedWorld, client: SimulatedClient, outcome: Outcome): void => {
  const operation = operationOf(client, outcome)
  if (operation !== null) world.record(operation)
}

const resultOf = (response: Json): string | null => (typeof response === 'string' ? response : null)

/** Handles an attempt that may still take effect. `leader` is a hint, if the client has one. */
const handleUnknownOutcome = (
  world: SimulatedWorld,
  client: SimulatedClient,
  leader: ServerId | null,
): void => {
  const { pending } = client
  if (pending === null) return
  client.server = leader ?? randomServer(world)
  if (isRetryable(pending)) send(world, client, pending)
  else {
    recordOutcome(world, client, { return: null })
    scheduleNextRequest(world, client)
  }
}

/** Retries a rejected request. Waits first, unless the hint names another server. */
const redirect = (
  world: SimulatedWorld,
  client: SimulatedClient,
  leader: ServerId | null,
): void => {
  if (client.pending === null) return
  const isElsewhere = leader !== null && leader !== client.server
  const waitUs = isElsewhere ? 0 : world.rng.durationUs(world.config.think)
  client.server = leader ?? randomServer(world)
  send(world, client, client.pending, world.nowUs + waitUs)
}

const finish = (world: SimulatedWorld, client: SimulatedClient, response: Json): void => {
  recordOutcome(world, client, { return: world.nowUs, result: resultOf(response) })
  scheduleNextRequest(world, client)
}

const handleReply = (
  world: SimulatedWorld,
  client: SimulatedClient,
  request: ClientRequest,
  result: HostResult,
): void => {
  const { pending } = client
  if (pending === null || request.requestId !== client.requestId) return
  const isLatestAttempt = request.attempt === client.attempt
  match(E.toUnion(result))
    .with({ _tag: 'OutcomeUnknown' }, ({ leader }) => {
      if (isLatestAttempt) handleUnknownOutcome(world, client, O.toNullable(leader))
    })
    .with({ _tag: 'Rejected' }, ({ leader }) => {
      if (isLatestAttempt) redirect(world, client, O.toNullable(leader))
    })
    .with({ _tag: 'Registered' }, ({ clientId }) => {
      client.session = clientId
      client.sequenceNum = 0
      startRequest(world, client)
    })
    .with({ _tag: 'Executed' }, ({ response }) => finish(world, client, response))
    .with({ _tag: 'Read' }, ({ machine }) => {
      const query = formatStoreCommand(pending.command ?? invariantViolated('no query'))
      finish(world, client, world.constants.machine.apply(machine.state, query).response)
    })
    .with({ _tag: 'Done' }, () =>
      invariantViolated("a client got the reply to an administrator's request"),
    )
    .with({ _tag: 'ResponseNotSaved' }, () =>
      invariantViolated('the simulated state machine saves every response'),
    )
    .with({ _tag: 'UnknownSession' }, () => {
      // The session expired, so the client cannot tell whether an earlier attempt was executed.
      client.session = null
      recordOutcome(world, client, { return: null })
      scheduleNextRequest(world, client)
    })
    .with({ _tag: 'Superseded' }, () => {
      // Ignore the reply. A client has only one request outstanding, so a superseded request is one
      // that it no longer waits for.
    })
    .exhaustive()
}

/**
 * Dispatches an event to its client. Ignores the timeout of an attempt that was already retried.
 */
export const handleClientEvent = (world: SimulatedWorld, event: ClientEvent): void => {
  const client =
    world.clients[(event._tag === 'ClientReply' ? event.request.client : event.client) - 1]
  if (client === undefined) return
  match(event)
    .with({ _tag: 'ClientTurn' }, () => {
      if (world.clientsPaused) scheduleNextRequest(world, client)
      else startRequest(world, client)
    })
    .with({ _tag: 'ClientReply' }, ({ request, reply }) =>
      handleReply(world, client, request, reply),
    )
    .with({ _tag: 'ClientTimeout' }, ({ attempt }) => {
      if (attempt === client.attempt) handleUnknownOutcome(world, client, null)
    })
    .exhaustive()
}

/** Schedules each client's first request after a random think time. */
export const startClients = (world: SimulatedWorld): void => {
  for (const client of world.clients) scheduleNextRequest(world, client)
}

/**
 * Records each request that is still pending at the end of the run as having an unknown outcome.
 */
export const stopClients = (world: SimulatedWorld): void => {
  for (const client of world.clients) recordOutcome(world, client, { return: null })
}

/** Sends a reply to a client. The network may delay or drop the reply. */
export const sendReply = (
  world: SimulatedWorld,
  request: ClientRequest,
  reply: HostResult,
): void => {
  const { queue, config, rng } = world
  if (!rng.happens(config.loss))
    queue.add(world.nowUs + rng.durationUs(config.delay), { _tag: 'ClientReply', request, reply })
}
