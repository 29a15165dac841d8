/**
 * Keeps a faulty state machine from damaging a snapshot (ADR 37). The server holds a private copy of each
 * snapshot, so later commands cannot change what it is writing or sending. A copy reuses parts of the previous
 * one, so it must be compared with its original before it replaces any entries, here or on a follower.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { Constants } from '../raft/Constants.ts'
import { invariantViolated } from '../raft/Invariant.ts'
import type { InstallSnapshotRequest } from '../raft/Message.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { Snapshot } from '../raft/Server.ts'
import type { AppliedState } from '../raft/StateMachine.ts'
import {
  type CheckContext,
  copyState,
  type StateCopier,
  findMergeMistake,
  findModification,
  runInTurns,
} from './MachineCheck.ts'
import type { Transport } from './Transport.ts'

/** The state from which each copy was made. */
const originals = new WeakMap<AppliedState, AppliedState>()

/** Returns a snapshot with a private copy of its state, or a Left if JSON cannot store that state. */
export const copySnapshot = (
  copier: StateCopier,
  snapshot: Snapshot,
): E.Either<Error, Snapshot> => {
  const copied = copyState(copier, snapshot.machine)
  if (E.isLeft(copied)) return E.left(new Error(copied.left.message))
  originals.set(copied.right.copy, snapshot.machine)
  return E.right({ ...snapshot, machine: copied.right.copy })
}

/**
 * Rejects if a snapshot's state has been modified in place. The server must then stop, because its current
 * state may be wrong too. A restart rebuilds that state from the stored entries.
 */
export const assertUnmodified = async (
  snapshot: Snapshot,
  isCanceled: () => boolean,
): Promise<void> => {
  const copy = snapshot.machine
  const original = originals.get(copy) ?? invariantViolated('a snapshot is not a private copy')
  const mistake = await runInTurns(findModification({ original, copy }), isCanceled)
  if (mistake !== undefined)
    throw new Error(`in the snapshot at entry ${snapshot.lastIncludedIndex}, ${mistake}`)
}

/** The check of a snapshot that a follower needs. */
interface TransferCheck {
  readonly index: number
  isPassed: boolean
  /** The latest request for each follower. Raft allows the network to delay or lose any of them. */
  readonly held: Map<ServerId, InstallSnapshotRequest>
}

/**
 * Returns a function that sends a request, given the leader's snapshot. It holds back chunks of the state
 * until it has checked that they add up to that state.
 */
export const createChunkSender = (
  { stop, isStopped }: CheckContext,
  constants: Constants,
  transport: Transport,
  warn: (warning: string) => void,
) => {
  let latest: TransferCheck | undefined
  const start = (snapshot: Snapshot): TransferCheck => {
    const index = snapshot.lastIncludedIndex
    const check: TransferCheck = { index, isPassed: false, held: new Map() }
    const isCanceled = (): boolean => isStopped() || latest !== check
    const run = async (): Promise<void> => {
      const merging = findMergeMistake(constants, snapshot.machine.state)
      const mistake = await runInTurns(merging, isCanceled)
      await assertUnmodified(snapshot, isCanceled)
      if (isCanceled()) return
      check.isPassed = mistake === undefined
      if (mistake === undefined) for (const request of check.held.values()) transport.send(request)
      else warn(`cannot send the snapshot at entry ${index} to a follower: ${mistake}`)
      check.held.clear()
    }
    run().catch((error: unknown) => stop(E.toError(error)))
    return check
  }
  return (request: InstallSnapshotRequest, snapshot: Snapshot): void => {
    if (latest?.index !== snapshot.lastIncludedIndex) latest = start(snapshot)
    if (latest.isPassed || request.data.every((chunk) => 'sessions' in chunk))
      transport.send(request)
    else latest.held.set(request.dest, request)
  }
}
