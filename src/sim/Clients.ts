/**
 * Clients of a replicated key-value store (8; dissertation, 6): each opens a session, sends one
 * request after another to the server that it believes to lead, is sent on to another one, and asks
 * again elsewhere when no answer comes, with the same number. What they saw is their history.
 */
import type { Json } from '../raft/StateMachine.ts'
import type { Index, ServerId } from '../raft/Server.ts'
import type { ClientRequest, Reply } from './Desk.ts'
import { MILLISECOND } from './Dice.ts'
import type { Command, Operation } from './History.ts'
import type { World } from './World.ts'

/** What happens to clients, and what they do. */
export type ClientHappening =
  /** It goes on with the next thing. */
  | { readonly _tag: 'ClientTurn'; readonly client: number }
  | { readonly _tag: 'ClientTimeout'; readonly client: number; readonly attempt: number }
  | { readonly _tag: 'ClientReply'; readonly request: ClientRequest; readonly reply: Reply }

/** One client; it lives inside one run. */
export interface Client {
  readonly id: number
  /** Whom it asks. */
  server: ServerId
  session: Index | null
  /** Of its last request in this session. */
  sequenceNum: number
  /** How many things it has asked for. */
  number: number
  /** How often it has asked for something. */
  attempt: number
  /** What it waits for, and since when; the command is null where it opens a session. */
  open: {
    readonly asks: ClientRequest['asks']
    readonly command: Command | null
    readonly invoke: number
  } | null
}

const anyServer = ({ constants, dice }: World): ServerId =>
  dice.oneOf(constants.servers) ?? constants.initialVoters[0] ?? ''

/** Of ten commands, on average, five read and three append, of which twice shows. */
const ODDS = [
  ...Array.from({ length: 5 }, () => 'get' as const),
  ...Array.from({ length: 3 }, () => 'append' as const),
  'set' as const,
  'delete' as const,
]

/** So few keys that clients get into each other's way. */
const KEYS = 3

const someCommand = ({ dice }: World, { id, number }: Client): Command => {
  const operation = dice.oneOf(ODDS) ?? 'get'
  const key = `k${dice.below(KEYS) + 1}`
  return operation === 'get' || operation === 'delete'
    ? { operation, key }
    : { operation, key, value: `${id}.${number};` }
}

/** Without a session, what changes something must not be asked for twice. */
const mayRepeat = ({ asks }: NonNullable<Client['open']>): boolean =>
  asks._tag !== 'Execute' || asks.session !== null || asks.command.operation === 'get'

const send = (world: World, client: Client, open: NonNullable<Client['open']>): void => {
  const { agenda, config, dice } = world
  client.attempt += 1
  const request = {
    client: client.id,
    number: client.number,
    attempt: client.attempt,
    asks: open.asks,
  }
  const copies = mayRepeat(open) && dice.happens(config.duplicate) ? 2 : 1
  for (let k = 0; k < copies; k += 1)
    if (!dice.happens(config.loss))
      agenda.add(world.now + dice.within(config.delay), {
        _tag: 'ClientArrival',
        request,
        dest: client.server,
      })
  const time = world.now + config.clientTimeout * MILLISECOND
  agenda.add(time, { _tag: 'ClientTimeout', client: client.id, attempt: client.attempt })
}

const asksFor = ({ constants }: World, client: Client, command: Command): ClientRequest['asks'] => {
  const { ClientSessions, ReadIndex } = constants.options
  if (command.operation === 'get' && ReadIndex) return { _tag: 'Read', command }
  if (!ClientSessions || client.session === null) return { _tag: 'Execute', command, session: null }
  client.sequenceNum += 1
  const { session: clientId, sequenceNum } = client
  return { _tag: 'Execute', command, session: { clientId, sequenceNum } }
}

const begin = (world: World, client: Client): void => {
  client.number += 1
  if (world.constants.options.ClientSessions && client.session === null)
    client.open = { asks: { _tag: 'Register' }, command: null, invoke: world.now }
  else {
    const command = someCommand(world, client)
    client.open = { asks: asksFor(world, client, command), command, invoke: world.now }
  }
  send(world, client, client.open)
}

const pause = (world: World, client: Client): void => {
  client.open = null
  const time = world.now + world.dice.within(world.config.think)
  world.agenda.add(time, { _tag: 'ClientTurn', client: client.id })
}

type Outcome =
  { readonly return: number; readonly result: string | null } | { readonly return: null }

const operationOf = (client: Client, outcome: Outcome): Operation | null =>
  client.open === null || client.open.command === null
    ? null
    : { client: client.id, invoke: client.open.invoke, ...client.open.command, ...outcome }

const note = (world: World, client: Client, outcome: Outcome): void => {
  const operation = operationOf(client, outcome)
  if (operation !== null) world.record(operation)
}

const textOf = (response: Json): string | null => (typeof response === 'string' ? response : null)

const timeOut = (world: World, client: Client): void => {
  const { open } = client
  if (open === null) return
  client.server = anyServer(world)
  if (mayRepeat(open)) send(world, client, open)
  else {
    note(world, client, { return: null })
    pause(world, client)
  }
}

const redirect = (world: World, client: Client, leader: ServerId | null): void => {
  // Where nobody leads, the time-out leaves time for an election.
  if (leader === null || client.open === null) return
  client.server = leader
  send(world, client, client.open)
}

const hear = (world: World, client: Client, request: ClientRequest, reply: Reply): void => {
  if (client.open === null || request.number !== client.number) return
  switch (reply._tag) {
    case 'NotLeader':
      if (request.attempt === client.attempt) redirect(world, client, reply.leader)
      return
    case 'Registered':
      client.session = reply.clientId
      client.sequenceNum = 0
      begin(world, client)
      return
    case 'Executed':
      note(world, client, { return: world.now, result: textOf(reply.response) })
      pause(world, client)
      return
    case 'UnknownSession':
      // It expired; whether an earlier attempt was executed before that, nobody can tell.
      client.session = null
      note(world, client, { return: null })
      pause(world, client)
      return
    case 'Superseded':
      // It answers what was answered before: a client has one request at a time.
      return
  }
}

/** Something happens to a client, or it does something. */
export const clientHappens = (world: World, what: ClientHappening): void => {
  const client =
    world.clients[(what._tag === 'ClientReply' ? what.request.client : what.client) - 1]
  if (client === undefined) return
  if (what._tag === 'ClientTurn') begin(world, client)
  else if (what._tag === 'ClientReply') hear(world, client, what.request, what.reply)
  else if (what.attempt === client.attempt) timeOut(world, client)
}

export const newClients = (count: number, [first = '']: readonly ServerId[]): readonly Client[] =>
  Array.from({ length: count }, (_, k) => ({
    id: k + 1,
    server: first,
    session: null,
    sequenceNum: 0,
    number: 0,
    attempt: 0,
    open: null,
  }))

/** Each begins for itself. */
export const startClients = (world: World): void => {
  for (const client of world.clients) pause(world, client)
}

/** What was still open when the run ended may have taken effect or not. */
export const stopClients = (world: World): void => {
  for (const client of world.clients) note(world, client, { return: null })
}

/** A server's reply is on its way or gets lost, like every message. */
export const replyLater =
  (world: World) =>
  (request: ClientRequest, reply: Reply): void => {
    const { agenda, config, dice } = world
    if (!dice.happens(config.loss))
      agenda.add(world.now + dice.within(config.delay), { _tag: 'ClientReply', request, reply })
  }
