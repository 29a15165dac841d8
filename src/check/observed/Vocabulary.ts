/** Converts the server IDs, commands, entries and messages in a trace to TLA+ values. */
import type { Configuration } from '../../raft/Configuration.ts'
import type { Entry } from '../../raft/Log.ts'
import type { Message } from '../../raft/Message.ts'
import type { Options } from '../../raft/Constants.ts'
import { optionsNamed } from '../../raft/Server.ts'
import type { FunctionValue, Interner } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type {
  ObservedConfiguration,
  ObservedEntry,
  ObservedMessage,
  ObservedChunk,
  ObservedSession,
  ObservedState,
} from '../../trace/Observed.ts'
import {
  allMessageFields,
  forEachKind,
  type ValueKind,
  messageFields,
  type MessageType,
  messageTypes,
  type Variables,
  variables,
} from '../../trace/Variables.ts'
import { namesInTraces } from '../../mapping/Atoms.ts'
import { orNil } from '../../mapping/Bijection.ts'
import { kindProjection, type KindProjection } from '../../mapping/KindProjection.ts'
import { messageDifferences } from './Observation.ts'
import { field, textOf, withFields } from './Records.ts'
import type { ServerView } from './ServerView.ts'

export interface Vocabulary {
  readonly interner: Interner
  readonly nil: Value
  readonly servers: readonly Value[]
  readonly server: (id: string) => Value
  readonly peersOf: (server: Value) => readonly Value[]
  readonly command: (text: string | null) => Value
  readonly serverSet: (ids: readonly string[]) => Value
  /** Returns a placeholder for an entry's unlogged command. It differs from every real command. */
  readonly unknownCommand: (term: number, index: number) => Value
  readonly isUnknownCommand: (command: Value) => boolean
  readonly entry: (term: number, command: Value) => Value
  /** Converts a configuration. Server lists that were not logged are treated as empty. */
  readonly configuration: (observed: ObservedConfiguration) => Value
  readonly fromConfiguration: (value: Value) => Configuration
  /**
   * Converts a logged entry to a TLA+ value. Every field must be logged, except for a
   * configuration's server lists.
   */
  readonly observedEntry: (observed: ObservedEntry) => Value
  /**
   * Converts a message, or returns undefined if a field is neither logged nor implied by the
   * options.
   *
   * @param more Inferred values for fields that were not logged.
   */
  readonly completeMessage: (observed: ObservedMessage, more?: Fields) => FunctionValue | undefined
  /** Converts a message. Its type, source, dest and term must be logged. Other fields default to 0. */
  readonly withDefaults: (observed: ObservedMessage) => FunctionValue
  /** Builds a request from a logged type, source, dest and term, and the values of all other fields. */
  readonly request: (
    observed: ObservedMessage,
    fields: Readonly<Record<string, Value>>,
  ) => FunctionValue
  /**
   * Returns `message` with its fields replaced by the logged ones. Returns undefined if the type or
   * source differs, or if a differing field was only partially logged.
   */
  readonly withObservedFields: (
    message: FunctionValue,
    observed: ObservedMessage,
  ) => FunctionValue | undefined
  /**
   * Returns a server's variables with the logged values substituted. Per-peer variables, such as
   * nextIndex, change only for the peers that were logged.
   */
  readonly withObserved: (view: ServerView, logged: ObservedState) => VariableValues
}

type Fields = Readonly<Record<string, unknown>>

type VariableValues = Readonly<Record<keyof Variables, Value>>

const isCompleteConfiguration = (observed: ObservedConfiguration): boolean =>
  observed.voters !== undefined &&
  observed.newVoters !== undefined &&
  observed.learners !== undefined

/**
 * Returns true if every field of an entry was logged. An entry with neither clientId nor
 * sequenceNum is assumed not to belong to a session.
 */
export const isCompleteEntry = (observed: ObservedEntry): boolean => {
  const { term, value, clientId, sequenceNum, configuration, registration } = observed
  if (term === undefined) return false
  if (configuration !== undefined) return isCompleteConfiguration(configuration)
  if (registration !== undefined) return true
  return value !== undefined && (clientId === undefined) === (sequenceNum === undefined)
}

const isCompleteSession = (observed: ObservedSession): boolean =>
  observed.clientId !== undefined &&
  observed.sequenceNum !== undefined &&
  observed.response !== undefined &&
  observed.lastIndex !== undefined

const isCompleteChunk = ({ sessions, state }: ObservedChunk): boolean =>
  sessions === undefined ? state !== undefined : sessions.every(isCompleteSession)

/** Returns true if a logged field includes all of its nested fields. */
const isCompleteField = ({ kind }: ValueKind<unknown>, given: unknown): boolean => {
  if (kind === 'entries') return (given as readonly ObservedEntry[]).every(isCompleteEntry)
  if (kind === 'data') return (given as readonly ObservedChunk[]).every(isCompleteChunk)
  return kind !== 'configuration' || isCompleteConfiguration(given as ObservedConfiguration)
}

/** For each message type, the fields other than type, source, dest and term. */
export const kindsOf = new Map(
  messageTypes.map((type) => [type, Object.entries<ValueKind<unknown>>(messageFields[type])]),
)

/** The value type and default value of every message field except `type` and `source`. */
const allKinds = new Map<string, ValueKind<unknown>>([
  ['dest', { kind: 'server', defaultValue: () => null }],
  ['term', { kind: 'number', defaultValue: () => 0 }],
  ...Object.entries<ValueKind<unknown>>(allMessageFields),
])

const DEFAULT_FIELDS = forEachKind(allMessageFields, ({ defaultValue }) => defaultValue())

/** Returns true if every field of a message was logged, including nested fields. */
export const isComplete = (observed: ObservedMessage): boolean => {
  const fields = observed as Readonly<Record<string, unknown>>
  if (!('type' in observed)) return false
  const { type, source, dest, term } = observed
  if (source === undefined || dest === undefined || term === undefined) return false
  return (kindsOf.get(type) ?? []).every(
    ([name, kind]) => fields[name] !== undefined && isCompleteField(kind, fields[name]),
  )
}

const withAllLists = (observed: ObservedConfiguration): Configuration => ({
  voters: [],
  newVoters: [],
  learners: [],
  ...observed,
})

/**
 * Builds `Vocabulary.completeMessage`. That function runs at least once for most lines, so it makes
 * a single pass over the fields and does not copy the message.
 */
const createCompleteMessage = (
  interner: Interner,
  { ofKind }: KindProjection,
  options: Options,
): Vocabulary['completeMessage'] => {
  const partOf = (name: string, kind = allKinds.get(name)) => ({
    name,
    kind,
    alpha: (kind === undefined ? interner.string : ofKind(kind).alpha) as (given: unknown) => Value,
    implied: kind?.option === undefined || options[kind.option] ? undefined : kind.defaultValue(),
  })
  const layouts = new Map(
    Array.from(kindsOf, ([type, fields]) => {
      const own = new Map(fields)
      const domain = interner.set(
        ['type', 'source', 'dest', 'term', ...own.keys()].map(interner.string),
      )
      interner.pin(domain)
      const parts = domain.items
        .flatMap((key) => textOf(key) ?? [])
        .map((name) => partOf(name, own.get(name)))
      return [type, { domain, parts }]
    }),
  )
  return (observed, more) => {
    const fields = observed as Fields
    const layout = layouts.get(fields['type'] as MessageType)
    if (layout === undefined) return undefined
    const values: Value[] = []
    for (const { name, kind, alpha, implied } of layout.parts) {
      const given = fields[name] ?? implied ?? more?.[name]
      if (given === undefined || (kind !== undefined && !isCompleteField(kind, given)))
        return undefined
      values.push(alpha(given))
    }
    return interner.fn(layout.domain, values) as FunctionValue
  }
}

export const createVocabulary = (
  interner: Interner,
  ids: readonly string[],
  options = optionsNamed([]),
): Vocabulary => {
  const names = namesInTraces(interner)
  const kinds = kindProjection(names, interner)
  const completeMessage = createCompleteMessage(interner, kinds, options)
  const servers: readonly Value[] = ids.map(interner.string)
  const peers = new Map(servers.map((i) => [i, servers.filter((j) => j !== i)]))
  const withObserved = (view: ServerView, logged: ObservedState): VariableValues =>
    forEachKind(variables, (kind, name) => {
      const given = logged[name]
      if (given === undefined) return view[name]
      const { alpha, gamma } = kinds.ofKind(kind)
      return alpha(kind.kind === 'perPeer' ? Object.assign({}, gamma(view[name]), given) : given)
    })
  return {
    interner,
    nil: names.nil,
    servers,
    server: names.server.alpha,
    peersOf: (i) => peers.get(i) ?? [],
    command: orNil(names.nil, names.command).alpha,
    serverSet: names.servers.alpha,
    unknownCommand: (term, index) =>
      interner.record([
        ['term', term],
        ['index', index],
      ]),
    isUnknownCommand: (value) => typeof value === 'object' && value.kind === 'Function',
    entry: (term, command) =>
      interner.record([
        ['term', term],
        ['value', command],
      ]),
    configuration: (observed) => kinds.configuration.alpha(withAllLists(observed)),
    fromConfiguration: kinds.configuration.gamma,
    observedEntry: (observed) => {
      const { configuration } = observed
      const listed = configuration && { ...observed, configuration: withAllLists(configuration) }
      return kinds.entry.alpha((listed ?? observed) as Entry)
    },
    completeMessage,
    withDefaults: (observed) => completeMessage(observed, DEFAULT_FIELDS) as FunctionValue,
    request: (observed, fields) => {
      const { type, source, dest, term } = observed as Message
      return interner.record([
        ...Object.entries({ type, source, dest }).map(
          ([name, text]) => [name, interner.string(text)] as const,
        ),
        ...Object.entries({ term, ...fields }),
      ]) as FunctionValue
    },
    withObservedFields: (message, observed) => {
      const fields: Record<string, Value> = {}
      for (const { field: name } of messageDifferences(message, observed)) {
        if (field(message, name) === undefined) continue
        const [kind, given] = [allKinds.get(name), (observed as Fields)[name]]
        if (kind === undefined || !isCompleteField(kind, given)) return undefined
        fields[name] = kinds.ofKind(kind).alpha(given)
      }
      return withFields(interner, message, fields)
    },
    withObserved,
  }
}
