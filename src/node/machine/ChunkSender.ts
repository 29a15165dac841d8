/** Keeps a faulty state machine from damaging a follower, whose entries a snapshot replaces (ADR 35). */
import * as E from 'fp-ts/lib/Either.js'
import type { InstallSnapshotRequest } from '../../raft/Message.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import type { Snapshot } from '../../raft/Server.ts'
import { findNonJson } from './JsonValues.ts'
import { type CheckedMachine, findMergeMistake } from './MachineCheck.ts'
import { runInTurns } from './Steps.ts'
import type { Transport } from '../transport/Transport.ts'

/** The server that a check belongs to. */
export interface CheckedServer extends CheckedMachine {
  readonly stop: (error: Error) => void
  readonly isStopped: () => boolean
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
  transport: Pick<Transport, 'send'>,
): ChunkSender => {
  let latest: TransferCheck | undefined
  /** The latest request to each follower that had no part of the state. */
  const openings = new Map<ServerId, InstallSnapshotRequest>()
  const start = (snapshot: Snapshot): TransferCheck => {
    const index = snapshot.lastIncludedIndex
    const check: TransferCheck = { index, isPassed: false, endMs: Infinity, held: new Map() }
    const isCanceled = (): boolean => context.isStopped() || latest !== check
    const run = async (): Promise<void> => {
      const { state } = snapshot.machine
      const mistake =
        (await runInTurns(findNonJson({ state }), isCanceled)) ??
        (await runInTurns(findMergeMistake(context, state), isCanceled))
      if (isCanceled()) return
      check.isPassed = mistake === undefined
      check.endMs = performance.now()
      if (mistake === undefined) for (const request of check.held.values()) transport.send(request)
      else context.warn(`cannot send the snapshot at entry ${index} to a follower: ${mistake}`)
      check.held.clear()
    }
    run().catch((error: unknown) => context.stop(E.toError(error)))
    return check
  }
  return {
    send: (request, snapshot) => {
      // A dead follower never gets past the sessions, and must not cost a check of every snapshot.
      if (request.data.every((chunk) => 'sessions' in chunk)) {
        openings.set(request.dest, request)
        return transport.send(request)
      }
      if (latest?.index !== snapshot.lastIncludedIndex) latest = start(snapshot)
      if (latest.isPassed) return transport.send(request)
      latest.held.set(request.dest, request)
      // Checking a large state can take a minute. A duplicate gives a new server something to respond to
      // meanwhile, or the leader would take it for dead and give up the membership change.
      const opening = openings.get(request.dest)
      if (opening !== undefined && latest.endMs === Infinity) transport.send(opening)
    },
    hasHeldSince: (timeMs) => latest !== undefined && latest.endMs >= timeMs,
  }
}
