/**
 * Keeps a faulty state machine from damaging a snapshot (ADR 37). The server holds a private copy of each
 * snapshot, so later commands cannot change what it is writing or sending. A copy reuses parts of the previous
 * one, so it must be compared with its original before it replaces any entries, here or on a follower.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariantViolated } from '../raft/Invariant.ts'
import type { InstallSnapshotRequest } from '../raft/Message.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { Snapshot } from '../raft/Server.ts'
import type { AppliedState } from '../raft/StateMachine.ts'
import {
  type CheckedServer,
  copyState,
  type StateCopier,
  findMergeMistake,
  findModification,
  type MachineCheck,
  runAtOnce,
  runInTurns,
} from './MachineCheck.ts'
import type { Transport } from './Transport.ts'

/** The state from which each copy was made. */
const originals = new WeakMap<AppliedState, AppliedState>()

function* findModificationIn({ lastIncludedIndex, machine: copy }: Snapshot): MachineCheck {
  const original = originals.get(copy) ?? invariantViolated('a snapshot is not a private copy')
  const mistake = yield* findModification({ original, copy })
  return mistake && `in the snapshot at entry ${lastIncludedIndex}, ${mistake}`
}

/**
 * Returns a snapshot with a private copy of its state, or a Left if JSON cannot store that state.
 *
 * @throws Error if the state has been modified in place
 */
export const copySnapshot = (
  copier: StateCopier,
  snapshot: Snapshot,
): E.Either<Error, Snapshot> => {
  const isReused = copier.latest !== undefined
  const copied = copyState(copier, snapshot.machine)
  if (E.isLeft(copied)) return E.left(new Error(copied.left.message))
  originals.set(copied.right.copy, snapshot.machine)
  const result = { ...snapshot, machine: copied.right.copy }
  // If one command takes a lock in place and the next releases it, a snapshot between them reuses a copy
  // without the lock. A later comparison finds nothing, so compare as much as possible now.
  if (isReused) runAtOnce(findModificationIn(result))
  return E.right(result)
}

/**
 * Rejects if a snapshot's state has been modified in place. The server must then stop, because its current
 * state may be wrong too. A restart rebuilds that state from the stored entries.
 */
export const assertUnmodified = async (
  snapshot: Snapshot,
  isCanceled: () => boolean,
): Promise<void> => {
  const mistake = await runInTurns(findModificationIn(snapshot), isCanceled)
  if (mistake !== undefined) throw new Error(mistake)
}

/** The check of a snapshot that a follower needs. */
interface TransferCheck {
  readonly index: number
  isPassed: boolean
  /** The time at which the check ended, or Infinity if it is running. */
  endMs: number
  /** The latest request for each follower. Raft allows the network to delay or lose any of them. */
  readonly held: Map<ServerId, InstallSnapshotRequest>
}

/** Holds back chunks of a leader's state until it has checked that they add up to that state. */
export interface ChunkSender {
  readonly send: (request: InstallSnapshotRequest, snapshot: Snapshot) => void
  /** Returns true if a check has been running at any moment since the given time. */
  readonly hasHeldSince: (timeMs: number) => boolean
}

export const createChunkSender = (
  context: CheckedServer,
  transport: Transport,
  warn: (warning: string) => void,
): ChunkSender => {
  let latest: TransferCheck | undefined
  const start = (snapshot: Snapshot): TransferCheck => {
    const index = snapshot.lastIncludedIndex
    const check: TransferCheck = { index, isPassed: false, endMs: Infinity, held: new Map() }
    const isCanceled = (): boolean => context.isStopped() || latest !== check
    const run = async (): Promise<void> => {
      const merging = findMergeMistake(context, snapshot.machine.state)
      const mistake = await runInTurns(merging, isCanceled)
      await assertUnmodified(snapshot, isCanceled)
      if (isCanceled()) return
      check.isPassed = mistake === undefined
      check.endMs = performance.now()
      if (mistake === undefined) for (const request of check.held.values()) transport.send(request)
      else warn(`cannot send the snapshot at entry ${index} to a follower: ${mistake}`)
      check.held.clear()
    }
    run().catch((error: unknown) => context.stop(E.toError(error)))
    return check
  }
  return {
    send: (request, snapshot) => {
      // A dead follower never gets past the sessions, and must not cost a check of every snapshot.
      if (request.data.every((chunk) => 'sessions' in chunk)) return transport.send(request)
      if (latest?.index !== snapshot.lastIncludedIndex) latest = start(snapshot)
      if (latest.isPassed) transport.send(request)
      else latest.held.set(request.dest, request)
    },
    hasHeldSince: (timeMs) => latest !== undefined && latest.endMs >= timeMs,
  }
}
