/** Makes sure that a snapshot can be read back, while the entries that it replaces are still stored. */
import { setImmediate } from 'node:timers/promises'
import deepEqual from 'deep-eql'
import * as E from 'fp-ts/lib/Either.js'
import * as O from 'fp-ts/lib/Option.js'
import type * as t from 'io-ts'
import { anyDiskChangeCodec } from '../../raft/Codecs.ts'
import type { Constants } from '../../raft/Constants.ts'
import type { DiskChange } from '../../raft/Effect.ts'
import type { Snapshot } from '../../raft/Server.ts'
import { decode } from '../decode.ts'
import { findNonJson } from '../machine/JsonValues.ts'
import { piecesOf } from './Pieces.ts'
import { MS_PER_TURN, type PauseContext, runInTurns, warnIfSlow } from '../machine/Steps.ts'

/** The size at which sending or receiving a chunk pauses a server for a good part of an election timeout. */
const LARGE_CHUNK_BYTES = 16 * 1024 * 1024

export interface SnapshotContext extends PauseContext {
  readonly codec: t.Type<DiskChange>
  /** True if the snapshot is no longer needed. */
  readonly isCanceled: () => boolean
}

/** Returns a snapshot of each chunk. A codec cannot be interrupted, so it must not get the whole state. */
const partsOf = ({ machine }: Constants, snapshot: Snapshot): readonly DiskChange[] =>
  machine.snapshot(snapshot.machine.state).map((state, k) => ({
    snapshot: {
      ...snapshot,
      machine: { state, sessions: k === 0 ? snapshot.machine.sessions : [] },
    },
  }))

/**
 * Returns true for a stored snapshot that passes the check that it passed before it was written. A codec
 * that limits the number of rows can accept every chunk and reject their sum, and the server must still start.
 */
export const hasValidChunks = (
  constants: Constants,
  codec: t.Type<DiskChange>,
  stored: unknown,
): stored is DiskChange => {
  if (!anyDiskChangeCodec.is(stored)) return false
  const { snapshot, ...rest } = stored
  if (snapshot === undefined) return false
  const { machine } = constants
  const { state } = snapshot.machine
  // An upgraded `split` may add a field that the stored state lacks, so the chunks must add up to that state.
  const isValid = O.tryCatch(
    () =>
      [rest, ...partsOf(constants, snapshot)].every(codec.is) &&
      deepEqual(machine.restore(machine.snapshot(state)), state),
  )
  return O.toNullable(isValid) ?? false
}

/** Splits a snapshot. Throws if `split` does, because that snapshot could never be sent to a follower. */
export const splitSnapshot = (
  context: SnapshotContext,
  snapshot: Snapshot,
): readonly DiskChange[] =>
  warnIfSlow(
    context,
    'Make chunks.split return existing parts of the state instead of copying them.',
    () => partsOf(context.settings.constants, snapshot),
  )

/** Visits each item, and lets I/O run every few milliseconds. */
const visitInTurns = async <A>(
  context: SnapshotContext,
  items: Iterable<A>,
  visit: (item: A) => void,
): Promise<void> => {
  const iterator = items[Symbol.iterator]()
  const takeTurn = (): boolean => {
    const untilMs = performance.now() + MS_PER_TURN
    for (let next = iterator.next(); next.done !== true; next = iterator.next()) {
      visit(next.value)
      if (performance.now() >= untilMs) return true
    }
    return false
  }
  const remedy =
    'Keep the state in parts of about 1 MB, and define chunks in the state machine to return them.'
  do {
    await setImmediate()
    if (context.isCanceled()) throw new Error('the check was canceled')
  } while (warnIfSlow(context, remedy, takeTurn))
}

/** Resolves to the approximate size of a snapshot in bytes, or rejects if a restart would refuse it. */
export const checkSnapshot = async (
  context: SnapshotContext,
  snapshot: Snapshot,
): Promise<number> => {
  const { codec, warn, isCanceled } = context
  const invalid = await runInTurns(findNonJson({ ...snapshot.machine }), isCanceled)
  if (invalid !== undefined) throw new Error(invalid)
  const parts = splitSnapshot(context, snapshot)
  const found = { bytes: 0, sessionBytes: 0 }
  await visitInTurns(context, piecesOf([{ snapshot }]), ({ path, size }) => {
    found.bytes += size
    if (path.join('.').startsWith('0.snapshot.machine.sessions')) found.sessionBytes += size
  })
  await visitInTurns(context, parts, (part) => {
    const decoded = decode(codec, part)
    if (E.isRight(decoded)) return
    // The name of a codec lists its types, and `t.type` rejects an absent key even if it allows undefined.
    const advice = decoded.left.includes('undefined')
      ? '. A state has no undefined properties, so use t.partial.'
      : ''
    throw new Error(
      `the state or one of its chunks does not match its codecs: ${decoded.left}${advice}`,
    )
  })
  if ((found.bytes - found.sessionBytes) / parts.length >= LARGE_CHUNK_BYTES)
    warn(
      'a chunk of the snapshot has over 16 MiB, and the server pauses while it checks or sends one. ' +
        'Define chunks in the state machine, with about 1 MB in each.',
    )
  return found.bytes
}
