/**
 * The state machine of the live servers, and the translation of the specification's values into its own.
 *
 * The specification replicates a register, which needs no encoding, fits in one chunk and has only small
 * responses. This machine behaves like that register, but has typed commands, a state that splits into
 * several chunks, and responses that a session may be unable to save.
 */
import * as t from 'io-ts'
import type { Label } from '../../raft/Actions.ts'
import type { Effect } from '../../raft/Effect.ts'
import type { Json } from '../../raft/EncodedMachine.ts'
import { type Entry, isSessionRequest } from '../../raft/Log.ts'
import type { Message } from '../../raft/Message.ts'
import type { Command } from '../../raft/Scalars.ts'
import { ofPeer, type Server } from '../../raft/Server.ts'
import type {
  AppliedState,
  ClientResponse,
  Session,
  SnapshotChunk,
} from '../../raft/StateMachine.ts'
import { toPlainState } from '../../raft/toPlainState.ts'
import { encodeCommand, type StateMachine } from '../../raft/TypedMachine.ts'
import { digestOf } from '../../trace/Digest.ts'

type Pieces = readonly string[]

/** Returns the state for a value of the register. Its pieces differ, so that their order matters. */
const piecesOf = (register: Json): Pieces =>
  typeof register === 'string' ? [1, 2, 3].map((k) => `${register}/${k}`) : []

/** Returns a response that identifies the previous state. Its first character takes two bytes. */
const receiptFor = (state: Pieces): string => `§${digestOf({ state, sessions: [] })}`

/** The size of every response, in bytes of JSON in UTF-8. */
export const RESPONSE_BYTES = new TextEncoder().encode(JSON.stringify(receiptFor([]))).length

export const application: StateMachine<Pieces, { readonly set: string }, string> = {
  codecs: {
    state: t.readonlyArray(t.string),
    command: t.type({ set: t.string }),
    response: t.string,
  },
  initial: [],
  apply: (state, { set }) => ({ state: piecesOf(set), response: receiptFor(state) }),
  chunks: { split: (state) => state.map((piece) => [piece]), merge: (chunks) => chunks.flat() },
}

export const commandFor = (value: Command): Command => encodeCommand(application, { set: value })

const entryFor = (entry: Entry): Entry =>
  'value' in entry && entry.value !== null ? { ...entry, value: commandFor(entry.value) } : entry

/** Returns the chunks of a state. The empty state has no pieces, but still takes one chunk. */
const stateChunksFor = (register: Json): readonly SnapshotChunk[] =>
  register === null ? [{ state: [] }] : piecesOf(register).map((piece) => ({ state: [piece] }))

/** The number of chunks in a snapshot of the specification: the sessions, and then the register. */
const SPECIFIED_CHUNKS = 2

/** Returns true if a request repeats the latest one that its session has executed. */
const isRetry = ({ sessions }: AppliedState, entry: Entry): boolean =>
  isSessionRequest(entry) &&
  sessions.some((s) => s.clientId === entry.clientId && s.sequenceNum === entry.sequenceNum)

/**
 * Returns the functions that translate from the register to the application.
 *
 * @param savesResponses false if the application's responses are too large for a session
 */
export const makeTranslation = (savesResponses: boolean) => {
  const session = ({ response = null, ...rest }: Session): Session => {
    if (rest.sequenceNum === 0) return { ...rest, response }
    return savesResponses ? { ...rest, response: receiptFor(piecesOf(response)) } : rest
  }

  const machine = ({ state, sessions }: AppliedState): AppliedState => ({
    state: piecesOf(state),
    sessions: sessions.map(session),
  })

  const chunks = (chunk: SnapshotChunk): readonly SnapshotChunk[] =>
    'state' in chunk ? stateChunksFor(chunk.state) : [{ sessions: chunk.sessions.map(session) }]

  const message = (m: Message): Message => {
    if (m.type === 'AppendEntriesRequest') return { ...m, entries: m.entries.map(entryFor) }
    return m.type === 'InstallSnapshotRequest' ? { ...m, data: m.data.flatMap(chunks) } : m
  }

  const reply = (before: Server, entry: Entry, given: ClientResponse): ClientResponse => {
    if (given._tag !== 'Executed') return given
    if (!savesResponses && isRetry(before.machine, entry)) return { _tag: 'ResponseNotSaved' }
    return { ...given, response: receiptFor(piecesOf(given.response)) }
  }

  return {
    /** Translates an action of `before`. A request for the register's chunk gets all of its pieces. */
    label: (before: Server, label: Label): Label => {
      if ('m' in label) return { ...label, m: message(label.m) }
      if ('v' in label) return { ...label, v: commandFor(label.v) }
      if (label.action !== 'InstallSnapshot' || before.role._tag !== 'Leader') return label
      if (ofPeer(before.role.snapshotOffset, label.j) + label.n < SPECIFIED_CHUNKS) return label
      return { ...label, n: label.n - 1 + stateChunksFor(before.snapshot.machine.state).length }
    },

    /** Translates an effect of an action of `before`, unless it is a write to the disk. */
    effect: (before: Server, effect: Effect): Effect => {
      if (effect._tag === 'Send') return { ...effect, message: message(effect.message) }
      if (effect._tag !== 'Apply') return effect
      const { entry } = effect
      return {
        ...effect,
        entry: entryFor(entry),
        reply: effect.reply && reply(before, entry, effect.reply),
      }
    },

    /** Translates a server, and returns it as plain data. */
    plainState: (server: Server) => {
      const plain = toPlainState(server)
      const { log, snapshot, incoming } = plain
      return {
        ...plain,
        log: log.map(entryFor),
        machine: machine(plain.machine),
        snapshot: { ...snapshot, machine: machine(snapshot.machine) },
        incoming: incoming && { ...incoming, data: incoming.data.flatMap(chunks) },
      }
    },
  }
}

export type Translation = ReturnType<typeof makeTranslation>
