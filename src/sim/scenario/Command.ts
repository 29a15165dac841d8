/** The commands of a scenario file, and their parser. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import type { Event } from '../../raft/Event.ts'
import type { Command as RaftCommand, ServerId } from '../../raft/Scalars.ts'
import type { Constants } from '../../raft/Constants.ts'
import { constantsOf } from '../../raft/Server.ts'
import type { Message } from '../../raft/Message.ts'
import { findOptionConflict } from '../../raft/OptionConflicts.ts'
import { OPTIONS } from '../../trace/RaftTrace.ts'
import { isStrikableRuleName, type StrikableRuleName, strikableRules } from './StrikableRule.ts'

/** The point within a step at which a server crashes. */
export type CrashPoint =
  | { readonly _tag: 'BeforePersisting' }
  | { readonly _tag: 'AfterPersisting' }
  /** The server crashes after sending `count` messages. */
  | { readonly _tag: 'AfterSending'; readonly count: number }

/** Selects in-flight messages. A null field matches any value. */
export interface Selector {
  readonly which: 'first' | 'last' | 'all'
  readonly source: ServerId | null
  readonly dest: ServerId | null
  readonly type: Message['type'] | null
}

/** The optional crash suffix of a command that makes a server take a step. */
type Step = { readonly crash: CrashPoint | null }

/** A request to a leader from a client with a session or from an administrator. */
export type LeaderRequest = Extract<
  Event,
  {
    readonly _tag:
      | 'RegisterClient'
      | 'SessionRequest'
      | 'TransferLeadership'
      | 'ChangeConfiguration'
      | 'AddLearner'
      | 'RemoveLearner'
      | 'StartRound'
      | 'AddServer'
      | 'RemoveServer'
  }
>

export type ScenarioCommand =
  | {
      readonly _tag: 'Cluster'
      readonly constants: Constants
    }
  | ({
      readonly _tag:
        'Timeout' | 'Heartbeat' | 'Lapse' | 'Abort' | 'Snapshot' | 'Read' | 'Expire' | 'Write'
      readonly id: ServerId
    } & Step)
  | ({ readonly _tag: 'Ask'; readonly id: ServerId; readonly request: LeaderRequest } & Step)
  | ({ readonly _tag: 'Client'; readonly id: ServerId; readonly value: RaftCommand } & Step)
  | ({ readonly _tag: 'Deliver'; readonly selector: Selector } & Step)
  /** Delivers messages, including any responses, until none is in flight. */
  | { readonly _tag: 'DeliverAll' }
  /** Delivers messages between the given servers until none is in flight between them. */
  | { readonly _tag: 'Exchange'; readonly among: readonly ServerId[] }
  | { readonly _tag: 'Drop' | 'Duplicate'; readonly selector: Selector }
  | { readonly _tag: 'Crash' | 'Restart'; readonly id: ServerId }
  /** Replaces the network partition. An empty list heals the network. */
  | { readonly _tag: 'Partition'; readonly ids: readonly ServerId[] }
  /** Disables a safety rule on all servers for the rest of the run. */
  | { readonly _tag: 'Strike'; readonly line: StrikableRuleName }
  | { readonly _tag: 'Show'; readonly ids: readonly ServerId[] }
  | { readonly _tag: 'Messages' }

type Parsed<A> = E.Either<string, A>

const USAGE = `one of:
  cluster ID... [joining ID...] [with OPTION, ...]
  timeout ID                          expire the election timer
  heartbeat ID                        send heartbeats
  lapse ID                            lose contact with the leader, or a leader with its quorum
  client ID VALUE                     submit a command
  register ID                         open a session, whose number is the index of its entry
  request ID SESSION.NUMBER VALUE     submit a command in a session
  read ID | expire ID                 submit a read-only query, or expire the lease
  transfer ID to ID | abort ID        start or abort a leadership transfer
  change ID to ID...                  have a leader change the voters by joint consensus
  add [learner] ID through ID         have a leader add a server
  remove [learner] ID through ID      have a leader remove a server
  round ID through ID                 have a leader start a catch-up round for a learner
  snapshot ID                         take a snapshot
  write ID                            complete the oldest background write
  deliver [first|last] FROM TO [TYPE] | deliver
  drop [first|last] FROM TO [TYPE] | duplicate [first|last] FROM TO [TYPE]
  exchange ID ID...                   deliver all messages between these servers
  partition ID... | heal              cut these servers off from the others, or reconnect all
  crash ID | restart ID | show [ID...] | messages
  strike RULE                         disable ${Object.keys(strikableRules).join(', ')}
FROM and TO can be *. Separate commands on one line with "; ", and start the line with "quietly "
to suppress its narration. A command that makes a server take a step can end with
"crash before persisting", "crash after persisting", or "crash after sending N".`

const MESSAGE_TYPES: readonly Message['type'][] = [
  'RequestVoteRequest',
  'RequestVoteResponse',
  'PreVoteRequest',
  'PreVoteResponse',
  'TimeoutNowRequest',
  'AppendEntriesRequest',
  'AppendEntriesResponse',
  'InstallSnapshotRequest',
  'InstallSnapshotResponse',
]

/** Returns a client's command as one word of a scenario. A space becomes `\u0020`, as in JSON. */
export const encodeValue = (value: RaftCommand): string =>
  value.replace(
    /[\s;\\\p{Surrogate}]/gu,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )

export const decodeValue = (word: string): RaftCommand =>
  word.replace(/\\u([\da-f]{4})/g, (_, code: string) => String.fromCharCode(parseInt(code, 16)))

const usageError = (message: string): Parsed<never> => E.left(`${message}; expected ${USAGE}`)

/** Returns the words before and after the first occurrence of `word`. */
const splitAt = (
  words: readonly string[],
  word: string,
): readonly [readonly string[], readonly string[]] => {
  const at = words.indexOf(word)
  return at < 0 ? [words, []] : [words.slice(0, at), words.slice(at + 1)]
}

const optionsError = (names: readonly string[]): string | null => {
  const known: readonly string[] = OPTIONS
  const unknown = names.find((name) => !known.includes(name))
  if (unknown !== undefined) return `unknown option ${unknown}; expected one of ${known.join(', ')}`
  return findOptionConflict(names) ?? null
}

const parseCluster = (words: readonly string[]): Parsed<ScenarioCommand> => {
  const [ids, listed] = splitAt(words, 'with')
  const names = listed.map((name) => name.replace(/,$/, ''))
  const [initialVoters, joining] = splitAt(ids, 'joining')
  const servers = [...initialVoters, ...joining]
  const unknown = optionsError(names)
  if (unknown !== null) return E.left(unknown)
  const invalidId = servers.find((id) => !/^\w+$/.test(id))
  if (invalidId !== undefined)
    return E.left(`invalid server ID ${invalidId}; use only letters, digits, and underscores`)
  if (initialVoters.length === 0 || new Set(servers).size < servers.length)
    return usageError('a cluster needs at least one voter and unique server IDs')
  const constants = constantsOf(servers, { options: names, initialVoters })
  return E.right({ _tag: 'Cluster', constants })
}

const selector = (words: readonly string[]): Parsed<Selector> => {
  const [first, ...others] = words
  const ordinal = first === 'first' || first === 'last'
  const [source, dest, type, ...rest] = ordinal ? others : words
  if (source === undefined || dest === undefined || rest.length > 0)
    return usageError('select messages with FROM TO [TYPE]')
  const known = MESSAGE_TYPES.find((candidate) => candidate === type)
  if (type !== undefined && known === undefined)
    return E.left(`unknown message type ${type}; expected one of ${MESSAGE_TYPES.join(', ')}`)
  return E.right({
    which: ordinal ? first : 'all',
    source: source === '*' ? null : source,
    dest: dest === '*' ? null : dest,
    type: known ?? null,
  })
}

const CRASH_SUFFIX = / crash (before persisting|after persisting|after sending (\d+))$/

const crashPoint = (text: string): CrashPoint | null => {
  const [, point, count] = CRASH_SUFFIX.exec(text) ?? []
  if (point === undefined) return null
  if (count !== undefined) return { _tag: 'AfterSending', count: Number(count) }
  return { _tag: point === 'before persisting' ? 'BeforePersisting' : 'AfterPersisting' }
}

const withSelector = (
  words: readonly string[],
  make: (chosen: Selector) => ScenarioCommand,
): Parsed<ScenarioCommand> => pipe(selector(words), E.map(make))

/** Parses the arguments of a command such as `add learner s4 through s1`, or returns null. */
const parseMembershipRequest = (
  verb: 'add' | 'remove' | 'round',
  words: readonly string[],
): readonly [leader: ServerId, LeaderRequest] | null => {
  const isLearner = words[0] === 'learner' && verb !== 'round'
  const [server, through, leader, ...rest] = isLearner ? words.slice(1) : words
  if (server === undefined || through !== 'through' || leader === undefined || rest.length > 0)
    return null
  if (verb === 'round') return [leader, { _tag: 'StartRound', server }]
  if (isLearner) return [leader, { _tag: verb === 'add' ? 'AddLearner' : 'RemoveLearner', server }]
  return [leader, { _tag: verb === 'add' ? 'AddServer' : 'RemoveServer', server }]
}

/** Parses the arguments of `request s1 3.2 x`, which is request 2 of session 3, or returns null. */
const parseSessionRequest = (
  words: readonly string[],
): readonly [leader: ServerId, LeaderRequest] | null => {
  const [leader, number = '', value, ...rest] = words
  const [, clientId, sequenceNum] = /^(\d+)[.](\d+)$/.exec(number) ?? []
  if (leader === undefined || value === undefined || rest.length > 0) return null
  if (clientId === undefined || sequenceNum === undefined) return null
  const numbers = { clientId: Number(clientId), sequenceNum: Number(sequenceNum) }
  return [leader, { _tag: 'SessionRequest', ...numbers, value }]
}

const request = (
  verb: string,
  words: readonly string[],
): readonly [leader: ServerId, LeaderRequest] | null => {
  const [leader, to, ...ids] = words
  switch (verb) {
    case 'add':
    case 'remove':
    case 'round':
      return parseMembershipRequest(verb, words)
    case 'register':
      return leader === undefined || to !== undefined ? null : [leader, { _tag: 'RegisterClient' }]
    case 'request':
      return parseSessionRequest(words)
    case 'change':
      return leader === undefined || to !== 'to' || ids.length === 0
        ? null
        : [leader, { _tag: 'ChangeConfiguration', newVoters: ids }]
    case 'transfer': {
      const [target, ...rest] = ids
      return leader === undefined || to !== 'to' || target === undefined || rest.length > 0
        ? null
        : [leader, { _tag: 'TransferLeadership', to: target }]
    }
    default:
      return null
  }
}

const SINGLE_SERVER_COMMANDS = {
  timeout: 'Timeout',
  heartbeat: 'Heartbeat',
  lapse: 'Lapse',
  abort: 'Abort',
  snapshot: 'Snapshot',
  read: 'Read',
  expire: 'Expire',
  write: 'Write',
} as const

/** Parses a command that makes a server take a step. Returns null for any other input. */
const parseStepCommand = (
  verb: string,
  words: readonly string[],
  crash: CrashPoint | null,
): Parsed<ScenarioCommand> | null => {
  const [id, value, ...rest] = words
  if (verb === 'deliver')
    return words.length === 0
      ? E.right({ _tag: 'DeliverAll' })
      : withSelector(words, (chosen) => ({ _tag: 'Deliver', selector: chosen, crash }))
  const leaderRequest = request(verb, words)
  if (leaderRequest !== null)
    return E.right({ _tag: 'Ask', id: leaderRequest[0], request: leaderRequest[1], crash })
  if (id === undefined) return null
  if (verb === 'client' && value !== undefined && rest.length === 0)
    return E.right({ _tag: 'Client', id, value: decodeValue(value), crash })
  const entry = Object.entries(SINGLE_SERVER_COMMANDS).find(([name]) => name === verb)
  return value !== undefined || entry === undefined ? null : E.right({ _tag: entry[1], id, crash })
}

const parseOtherCommand = (
  verb: string,
  words: readonly string[],
): Parsed<ScenarioCommand> | null => {
  const [id, other] = words
  switch (verb) {
    case 'cluster':
      return parseCluster(words)
    case 'drop':
      return withSelector(words, (chosen) => ({ _tag: 'Drop', selector: chosen }))
    case 'duplicate':
      return withSelector(words, (chosen) => ({ _tag: 'Duplicate', selector: chosen }))
    case 'exchange':
      return id === undefined || other === undefined
        ? null
        : E.right({ _tag: 'Exchange', among: words })
    case 'partition':
      return id === undefined ? null : E.right({ _tag: 'Partition', ids: words })
    case 'heal':
      return id === undefined ? E.right({ _tag: 'Partition', ids: [] }) : null
    case 'crash':
      return id === undefined ? null : E.right({ _tag: 'Crash', id })
    case 'restart':
      return id === undefined ? null : E.right({ _tag: 'Restart', id })
    case 'strike':
      return id === undefined || other !== undefined
        ? null
        : isStrikableRuleName(id)
          ? E.right({ _tag: 'Strike', line: id })
          : E.left(
              `cannot disable unknown rule ${id}; expected one of ${Object.keys(strikableRules).join(', ')}`,
            )
    case 'show':
      return E.right({ _tag: 'Show', ids: words })
    case 'messages':
      return E.right({ _tag: 'Messages' })
    default:
      return null
  }
}

/** Parses one command. Returns Left with an error message if the command is invalid. */
export const parseCommand = (text: string): Parsed<ScenarioCommand> => {
  const crash = crashPoint(text)
  const [verb = '', ...words] = text.replace(CRASH_SUFFIX, '').trim().split(/\s+/)
  const command =
    parseStepCommand(verb, words, crash) ?? (crash === null ? parseOtherCommand(verb, words) : null)
  return command ?? usageError(`invalid command ${JSON.stringify(text)}`)
}
