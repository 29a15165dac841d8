/** Checks that a host can restart a server from its storage (docs/reference/storage-contract.md). */
import { isSome, tryCatch } from 'fp-ts/lib/Option.js'
import type { Constants } from '../../raft/Constants.ts'
import { diskOf, emptyDisk, recover } from '../../raft/Disk.ts'
import type { DiskChange, Effect } from '../../raft/Effect.ts'
import { applyChange, checkpointOf } from '../../raft/Replay.ts'
import type { Disk, Server } from '../../raft/Server.ts'
import { differingData } from '../DifferingField.ts'
import { type CoreFault, firstFault } from '../Fault.ts'
import { withLogContents } from '../ServerStates.ts'
import { type CodecChecks, throughJson } from './CodecChecks.ts'

/** Returns the changes that a host appends to its journal for these effects. */
export const changesIn = (effects: readonly Effect[]): readonly DiskChange[] =>
  effects.flatMap((effect) => {
    if (effect._tag === 'Write') return [{ log: effect.change }]
    return effect._tag === 'Persist' ? [effect.change] : []
  })

/** Returns the disk after changes that have been stored as JSON. */
export const replayed = (disk: Disk, changes: readonly DiskChange[]): Disk =>
  changes.map(throughJson).reduce(applyChange, disk)

/** Returns the disk that a server's checkpoint recreates. */
export const checkpointed = (constants: Constants, server: Server): Disk =>
  replayed(emptyDisk(constants), checkpointOf(constants, server))

const APPLY_CHANGE = { module: 'Replay', name: 'applyChange' }

/**
 * Checks that a server recovers the same state as in the Restart rule, if it crashes once its writes have
 * completed. It may recover from `journal`, from its checkpoint, or from that checkpoint as one change.
 */
export const checkRecovery = (
  constants: Constants,
  codecs: CodecChecks,
  server: Server,
  journal: Disk,
): CoreFault | undefined => {
  const restarted = (disk: Disk) => withLogContents(recover(constants, server.id, disk))
  const expected = restarted({ ...diskOf(constants, server), log: server.log })
  const checkFrom = (source: string, disk: Disk, suspect = APPLY_CHANGE) => {
    const field = differingData(server.id, expected, restarted(disk))
    return field && { what: `a server recovers the wrong state from ${source}`, field, suspect }
  }
  const checkpoint = checkpointOf(constants, server)
  const merged = checkpoint.reduce((all, change) => ({ ...all, ...change }))
  const empty = emptyDisk(constants)
  return (
    checkFrom('its journal', journal) ??
    firstFault(checkpoint, codecs.checkChange) ??
    checkFrom('its checkpoint', replayed(empty, checkpoint), {
      module: 'Replay',
      name: 'checkpointOf',
    }) ??
    checkFrom('a single change', replayed(empty, [merged]))
  )
}

/** Returns changes that cannot follow `disk`, and so show that a journal has lost or reordered writes. */
const impossibleChanges = (disk: Disk): readonly DiskChange[] => {
  const { currentTerm, votedFor, log, snapshot, commitIndex, lastApplied, machine } = disk
  const { lastIncludedIndex } = snapshot
  return [
    { currentTerm: currentTerm - 1 },
    ...(votedFor === null ? [] : [{ votedFor: null }, { votedFor: `not-${votedFor}` }]),
    { log: { keep: log.length + 1, append: [] } },
    { log: { keep: commitIndex - 1, append: [] } },
    { log: { keep: log.length, append: [{ term: currentTerm + 1, value: null }] } },
    { log: { keep: log.length, append: [{ term: 0, value: null }] } },
    { snapshot: { ...snapshot, lastIncludedIndex: lastIncludedIndex - 1 } },
    { snapshot: { ...snapshot, lastIncludedTerm: currentTerm + 1 } },
    { commitIndex: log.length + 1 },
    { lastApplied: commitIndex + 1, machine },
    { lastApplied },
  ]
}

/** Checks that `applyChange` throws for changes that no server could store after `disk`. */
export const checkDamageDetected = (disk: Disk): CoreFault | undefined =>
  firstFault(impossibleChanges(disk), (change) =>
    isSome(tryCatch(() => applyChange(disk, change)))
      ? {
          what: `applyChange accepts ${JSON.stringify(change)}, which cannot follow the stored changes`,
          suspect: APPLY_CHANGE,
        }
      : undefined,
  )
