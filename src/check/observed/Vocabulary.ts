/** The words of a trace as values of the specification: server ids, commands, messages. */
import type { Configuration } from '../../raft/Configuration.ts'
import type { Entry } from '../../raft/Log.ts'
import { optionsNamed, type Options } from '../../raft/Server.ts'
import type { FunctionValue, Interner } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type {
  ObservedConfiguration,
  ObservedEntry,
  ObservedMessage,
  ObservedPiece,
  ObservedSession,
  ObservedState,
} from '../../trace/Observed.ts'
import {
  allMessageFields,
  forEachKind,
  type Kind,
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
import { textOf } from './Records.ts'
import type { ServerView } from './ServerView.ts'

export interface Vocabulary {
  readonly interner: Interner
  readonly nil: Value
  readonly servers: readonly Value[]
  readonly server: (id: string) => Value
  readonly peersOf: (server: Value) => readonly Value[]
  readonly command: (text: string | null) => Value
  readonly serverSet: (ids: readonly string[]) => Value
  /** Stands for the command of an entry as long as no line shows it; equal to no command. */
  readonly unknownCommand: (term: number, index: number) => Value
  readonly isUnknownCommand: (command: Value) => boolean
  readonly entry: (term: number, command: Value) => Value
  /** Its lists that were not observed are empty. */
  readonly configuration: (observed: ObservedConfiguration) => Value
  /** An entry of which every field was observed, but perhaps some lists of its configuration. */
  readonly observedEntry: (observed: ObservedEntry) => Value
  /** A message of which every field was observed, as a value. */
  readonly message: (observed: ObservedMessage) => FunctionValue
  /**
   * The same if every field was observed, or has one value under the options; undefined if not.
   *
   * @param more what else is known of it
   */
  readonly whole: (observed: ObservedMessage, more?: Fields) => FunctionValue | undefined
  /** A message with what was observed in its place, if all of that is known that differs. */
  readonly messageLike: (
    message: FunctionValue,
    observed: ObservedMessage,
  ) => FunctionValue | undefined
  /** The variables of a server with what was shown of them in their place, of a peer or of all. */
  readonly withShown: (view: ServerView, shown: ObservedState) => VariableValues
}

type Fields = Readonly<Record<string, unknown>>

type VariableValues = Readonly<Record<keyof Variables, Value>>

const isCompleteConfiguration = (observed: ObservedConfiguration): boolean =>
  observed.voters !== undefined &&
  observed.newVoters !== undefined &&
  observed.learners !== undefined

/** Whether every field of an entry was observed; one without a session's fields is of none. */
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

const isCompletePiece = ({ sessions, state }: ObservedPiece): boolean =>
  sessions === undefined ? state !== undefined : sessions.every(isCompleteSession)

/** Whether all of a field was observed that is there. */
const isWhole = ({ kind }: Kind<unknown>, given: unknown): boolean => {
  if (kind === 'entries') return (given as readonly ObservedEntry[]).every(isCompleteEntry)
  if (kind === 'data') return (given as readonly ObservedPiece[]).every(isCompletePiece)
  return kind !== 'configuration' || isCompleteConfiguration(given as ObservedConfiguration)
}

const kindsOf = new Map(
  messageTypes.map((type) => [type, Object.entries<Kind<unknown>>(messageFields[type])]),
)

/** Those of the envelope, which every message has, and of all that some have. */
const allKinds = new Map<string, Kind<unknown>>([
  ['dest', { kind: 'server', nothing: () => null }],
  ['term', { kind: 'number', nothing: () => 0 }],
  ...Object.entries<Kind<unknown>>(allMessageFields),
])

/** Whether every field of a message was observed. */
export const isComplete = (observed: ObservedMessage): boolean => {
  const fields = observed as Readonly<Record<string, unknown>>
  if (!('type' in observed)) return false
  const { type, source, dest, term } = observed
  if (source === undefined || dest === undefined || term === undefined) return false
  return (kindsOf.get(type) ?? []).every(
    ([name, kind]) => fields[name] !== undefined && isWhole(kind, fields[name]),
  )
}

const withAllLists = (observed: ObservedConfiguration): Configuration => ({
  ...{ voters: [], newVoters: [], learners: [] },
  ...observed,
})

/** Each line asks for this, some several times: one pass over the fields, and no copy of the message. */
const createWhole = (
  interner: Interner,
  { ofKind }: KindProjection,
  options: Options,
): Vocabulary['whole'] => {
  const partOf = (name: string, kind = allKinds.get(name)) => ({
    name,
    kind,
    alpha: (kind === undefined ? interner.string : ofKind(kind).alpha) as (given: unknown) => Value,
    implied: kind?.option === undefined || options[kind.option] ? undefined : kind.nothing(),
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
      if (given === undefined || (kind !== undefined && !isWhole(kind, given))) return undefined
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
  const whole = createWhole(interner, kinds, options)
  const servers: readonly Value[] = ids.map(interner.string)
  const peers = new Map(servers.map((i) => [i, servers.filter((j) => j !== i)]))
  const withShown = (view: ServerView, shown: ObservedState): VariableValues =>
    forEachKind(variables, (kind, name) => {
      const given = shown[name]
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
    observedEntry: (observed) => {
      const { configuration } = observed
      const listed = configuration && { ...observed, configuration: withAllLists(configuration) }
      return kinds.entry.alpha((listed ?? observed) as Entry)
    },
    message: (observed) => whole(observed) as FunctionValue,
    whole,
    messageLike: (message, observed) => {
      const differing = messageDifferences(message, observed).map(({ field }) => field)
      const given: Readonly<Record<string, unknown>> = { ...observed }
      const values = message.domain.items.map((key, k): Value | undefined => {
        const name = textOf(key) ?? ''
        if (!differing.includes(name)) return message.values[k]
        const kind = allKinds.get(name)
        if (kind === undefined) return undefined
        return isWhole(kind, given[name]) ? kinds.ofKind(kind).alpha(given[name]) : undefined
      })
      const isKnown = values.every((value) => value !== undefined)
      return isKnown ? (interner.fn(message.domain, values) as FunctionValue) : undefined
    },
    withShown,
  }
}
