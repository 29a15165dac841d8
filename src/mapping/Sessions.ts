/** Converts client IDs to TLA+ values, and computes the session table of a snapshot (dissertation §6.3). */
import { at, type Interner, prefix, type SequenceValue } from '../tla/Embedding.ts'
import type { Value } from '../tla/Tla.ts'
import type { ClientId } from '../trace/ClientIds.ts'
import { number, recordOf } from './Bijection.ts'
import { elementsOf, fieldOf, findField, mappingOf, numberOf } from './ReadValue.ts'

/**
 * Converts a client ID. A string becomes a model value whose name is the string in quotes, because
 * TLA+ cannot compare a string with an integer, and a run may have IDs of both kinds.
 */
export const clientValue = (interner: Interner, id: ClientId): Value =>
  typeof id === 'number' ? id : interner.modelValue(JSON.stringify(id))

/** Is the inverse of `clientValue`. */
export const clientIdOf = (value: Value): ClientId =>
  typeof value === 'object' && value.kind === 'ModelValue'
    ? (JSON.parse(value.name) as string)
    : numberOf(value)

/** Returns each client's session. A table whose IDs are 1..n is a sequence. */
export const sessionsOf = (table: Value): ReadonlyMap<ClientId, Value> => {
  if (typeof table === 'object' && table.kind === 'Sequence')
    return new Map(elementsOf(table).map((session, k) => [k + 1, session]))
  const { domain, images } = mappingOf(table)
  return new Map(domain.map((id, k) => [clientIdOf(id), images[k] as Value]))
}

/** Is the inverse of `sessionsOf`, given a conversion of each session. */
export const tableOf = <A>(
  interner: Interner,
  sessions: ReadonlyMap<ClientId, A>,
  convert: (session: A) => Value,
): Value => {
  const ids = interner.set(Array.from(sessions.keys(), (id) => clientValue(interner, id)))
  return interner.fn(
    ids,
    ids.items.map((id) => convert(sessions.get(clientIdOf(id)) as A)),
  )
}

interface OpenSession {
  readonly sequenceNum: number
  readonly response: Value
  readonly lastIndex: number
}

/** The state machine of a snapshot after some of the entries that follow it. */
interface Replay {
  entries: SequenceValue
  state: Value
  /** The sessions from the least to the most recently used, or undefined if they are unknown. */
  sessions: Map<ClientId, OpenSession> | undefined
  /** True if a client has an ID that is not the index of its registration. */
  hasOpaqueIds: boolean
}

/** Does what `Applied` in spec/StateMachine.tla does, if every command leaves Nil as its state and response. */
const apply = (replay: Replay, entry: Value, index: number, nil: Value, maxSessions: number) => {
  const { sessions } = replay
  const client = findField(entry, 'clientId')
  const isRegistration = findField(entry, 'registration') !== undefined
  const isCommand = (findField(entry, 'value') ?? nil) !== nil
  if (isCommand && (client === undefined || sessions === undefined)) replay.state = nil
  if (sessions === undefined || (client === undefined && !isRegistration)) return
  const id = client === undefined ? index : clientIdOf(client)
  const known = isRegistration ? undefined : sessions.get(id)
  // No entry shows which registration gave out an opaque ID, so its first request opens its session.
  if (typeof id === 'string') replay.hasOpaqueIds = true
  else if (known === undefined && !isRegistration) return
  const sequenceNum = isRegistration ? 0 : numberOf(fieldOf(entry, 'sequenceNum'))
  const isRetry = known !== undefined && sequenceNum <= known.sequenceNum
  if (!isRetry && !isRegistration) replay.state = nil
  sessions.delete(id)
  sessions.set(id, { ...(isRetry ? known : { sequenceNum, response: nil }), lastIndex: index })
  if (sessions.size <= maxSessions) return
  // For the same reason, it is unknown which session expires.
  if (replay.hasOpaqueIds) replay.sessions = undefined
  else sessions.delete(sessions.keys().next().value as ClientId)
}

/** Returns the state machine of a snapshot after it applies the entries that follow the snapshot. */
export type MachineAfter = (snapshot: Value, entries: SequenceValue) => Value

/**
 * Creates a `MachineAfter`, which yields Nil for a session table that is unknown. The specification copies the
 * table for each entry. This function builds it once, and resumes from its last call for the same snapshot.
 */
export const createMachineAfter = (interner: Interner, maxSessions: number): MachineAfter => {
  const nil = interner.modelValue('Nil')
  const session = recordOf<OpenSession>(interner, {
    sequenceNum: number,
    response: { alpha: (value) => value, gamma: (value) => value },
    lastIndex: number,
  })
  const start = (machine: Value): Replay => {
    const table = fieldOf(machine, 'sessions')
    const open = Array.from(
      table === nil ? [] : sessionsOf(table),
      ([id, value]) => [id, session.gamma(value)] as const,
    ).toSorted(([, a], [, b]) => a.lastIndex - b.lastIndex)
    return {
      entries: interner.empty,
      state: fieldOf(machine, 'state'),
      sessions: table === nil ? undefined : new Map(open),
      hasOpaqueIds: open.some(([id]) => typeof id === 'string'),
    }
  }
  const latest = new WeakMap<object, Replay>()
  return (snapshot, entries) => {
    const last = latest.get(snapshot as object)
    const isResumed =
      last !== undefined &&
      last.entries.length <= entries.length &&
      prefix(entries, last.entries.length) === last.entries
    const replay = isResumed ? last : start(fieldOf(snapshot, 'machine'))
    const covered = numberOf(fieldOf(snapshot, 'lastIncludedIndex'))
    for (let k = replay.entries.length + 1; k <= entries.length; k++)
      apply(replay, at(entries, k), covered + k, nil, maxSessions)
    replay.entries = entries
    latest.set(snapshot as object, replay)
    return interner.record([
      ['state', replay.state],
      [
        'sessions',
        replay.sessions === undefined ? nil : tableOf(interner, replay.sessions, session.alpha),
      ],
    ])
  }
}
