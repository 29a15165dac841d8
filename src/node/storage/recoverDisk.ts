/** Rebuilds a server's persistent state from its stored changes, which are untrusted. */
import * as E from 'fp-ts/lib/Either.js'
import * as O from 'fp-ts/lib/Option.js'
import * as t from 'io-ts'
import { TakeSnapshot } from '../../raft/Compaction.ts'
import type { Constants } from '../../raft/Constants.ts'
import { diskAfter, emptyDisk, recover } from '../../raft/Disk.ts'
import type { DiskChange } from '../../raft/Effect.ts'
import { slice } from '../../raft/Log.ts'
import { replayChange } from '../../raft/Replay.ts'
import type { Index } from '../../raft/Scalars.ts'
import type { Disk } from '../../raft/Server.ts'
import { applied } from '../../raft/StateMachine.ts'
import { decode } from '../decode.ts'
import { freeze } from '../machine/freeze.ts'
import { applyError } from '../machine/MachineCheck.ts'
import { piecesOf } from './Pieces.ts'
import { addChange, type RestartCost } from './RestartCost.ts'
import { hasValidChunks } from './SnapshotCheck.ts'
import type { StoredChange } from './Storage.ts'

const markerCodec = t.type({ snapshotAt: t.Int })

const decodeChange = (
  constants: Constants,
  codec: t.Type<DiskChange>,
  stored: unknown,
): E.Either<string, StoredChange> => {
  if (markerCodec.is(stored) && Object.keys(stored).length === 1) return E.right(stored)
  const decoded = decode(codec, stored)
  return E.isLeft(decoded) && hasValidChunks(constants, codec, stored) ? E.right(stored) : decoded
}

/** Applies the entries through `index`, and takes the same snapshot as the server did before it stopped. */
const retakeSnapshot = (constants: Constants, disk: Disk, index: Index): E.Either<string, Disk> => {
  const first = disk.lastApplied + 1
  const problem = `has a snapshot at index ${index}, expected ${first} to ${disk.log.length}`
  if (index > disk.log.length) return E.left(problem)
  const machine = slice(disk.log, first, index).reduce((before, entry, k) => {
    try {
      return applied(constants, before, entry, first + k).machine
    } catch (cause) {
      throw applyError(first + k, cause)
    }
  }, disk.machine)
  const server = {
    ...recover(constants, '', disk),
    commitIndex: index,
    lastApplied: index,
    machine,
  }
  const taken = TakeSnapshot(constants, server, {})
  return O.isSome(taken) ? E.right(diskAfter(disk, taken.value.effects)) : E.left(problem)
}

const sizeOf = (change: StoredChange): number => {
  let bytes = 0
  for (const { size } of piecesOf([change])) bytes += size
  return bytes
}

/**
 * Returns the disk with its state frozen, and the cost of recovering it again.
 *
 * @throws Error if a change is invalid or cannot follow the earlier ones
 */
export const recoverDisk = (
  constants: Constants,
  name: string,
  changes: readonly unknown[],
  codec: t.Type<DiskChange>,
): { readonly disk: Disk; readonly cost: RestartCost } => {
  let disk = emptyDisk(constants)
  const cost = { stateBytes: 0, obsoleteBytes: 0, replayMs: 0, hasNewSnapshot: false }
  for (const [k, stored] of changes.entries()) {
    const decoded = decodeChange(constants, codec, stored)
    if (E.isLeft(decoded))
      throw new Error(
        `${name}: change ${k + 1} is invalid: ${decoded.left}. ` +
          'Start the server with the state machine that wrote the data, or with codecs that accept it.',
      )
    const change = decoded.right
    const startMs = performance.now()
    const after =
      'snapshotAt' in change
        ? retakeSnapshot(constants, disk, change.snapshotAt)
        : replayChange(disk, change)
    if (E.isLeft(after))
      throw new Error(
        `${name}: change ${k + 1} ${after.left}. ` +
          'The storage has lost data, so replace this server with one that has a new id.',
      )
    if ('snapshotAt' in change) cost.replayMs += performance.now() - startMs
    if ('snapshot' in change) {
      cost.stateBytes = sizeOf(change)
      freeze(change.snapshot.machine.state)
    }
    addChange(cost, change, disk.log)
    disk = after.right
  }
  return { disk, cost }
}
