/**
 * Stable storage (Figure 2, 5.5): what a server's Persist effects leave behind, and all that it
 * knows after a crash.
 */
import type { DiskChange, Effect, LogChange } from './Effect.ts'
import { appendAll, truncate, emptyLog, type Log, discardThrough } from './Log.ts'
import {
  type Constants,
  type Disk,
  follower,
  hearingFollower,
  noSnapshot,
  type Server,
  type ServerId,
} from './Server.ts'
import { initialMachine } from './StateMachine.ts'

/** A disk that nothing has been written to. */
export const emptyDisk = (constants: Constants): Disk => ({
  currentTerm: 0,
  votedFor: null,
  log: emptyLog,
  stored: constants.options.AsynchronousStorage ? [emptyLog] : [],
  snapshot: noSnapshot(constants),
  commitIndex: 0,
  lastApplied: 0,
  machine: initialMachine(constants),
})

/** What a server's Persist effects have left on its disk. */
export const diskOf = (constants: Constants, s: Server): Disk => ({
  currentTerm: s.currentTerm,
  votedFor: s.votedFor,
  log: s.stored[0] ?? s.log,
  stored: s.stored,
  snapshot: s.snapshot,
  ...(constants.options.ConfigurationAppliedLate
    ? { commitIndex: s.commitIndex, lastApplied: s.lastApplied, machine: s.machine }
    : {
        commitIndex: s.snapshot.lastIncludedIndex,
        lastApplied: s.snapshot.lastIncludedIndex,
        machine:
          s.snapshot.lastIncludedIndex === 0 ? initialMachine(constants) : s.snapshot.machine,
      }),
})

const changed = (log: Log, { keep, append }: LogChange): Log =>
  appendAll(truncate(log, keep), append)

const logAfter = (log: Log, change: DiskChange): Log => {
  if (change.snapshot !== undefined)
    return discardThrough(log, change.snapshot.lastIncludedIndex, change.snapshot.lastIncludedTerm)
  return change.log === undefined ? log : changed(log, change.log)
}

/**
 * The disk after one Persist, which is written whole or not at all. So a file of changes, in their
 * order, is a disk; a Write's is `{ log: change }`. What a snapshot covers is applied, and so
 * committed.
 */
export const applyChange = (disk: Disk, change: DiskChange): Disk => {
  const snapshot = change.snapshot ?? disk.snapshot
  const isAhead = snapshot.lastIncludedIndex > (change.lastApplied ?? disk.lastApplied)
  return {
    currentTerm: change.currentTerm ?? disk.currentTerm,
    votedFor: change.votedFor === undefined ? disk.votedFor : change.votedFor,
    log: logAfter(disk.log, change),
    stored: disk.stored.map((log) => logAfter(log, change)),
    snapshot,
    commitIndex: Math.max(change.commitIndex ?? disk.commitIndex, snapshot.lastIncludedIndex),
    lastApplied: isAhead ? snapshot.lastIncludedIndex : (change.lastApplied ?? disk.lastApplied),
    machine: isAhead ? snapshot.machine : (change.machine ?? disk.machine),
  }
}

/** The disk to which one more write is under way. */
const writing = (disk: Disk, change: LogChange): Disk => ({
  ...disk,
  stored: [...disk.stored, changed(disk.stored.at(-1) ?? disk.log, change)],
})

/** The disk when the oldest write that is under way has reached it. */
export const written = (disk: Disk): Disk => {
  const [, ...stored] = disk.stored
  const [log] = stored
  return log === undefined ? disk : { ...disk, log, stored }
}

/** The disk behind a crash, which loses the writes that are under way. */
export const crashed = (disk: Disk): Disk => ({ ...disk, stored: disk.stored.slice(0, 1) })

/** The disk after the effects that concern it among `effects`, in their order. */
export const diskAfter = (disk: Disk, effects: readonly Effect[]): Disk =>
  effects.reduce((before, effect) => {
    if (effect._tag === 'Persist') return applyChange(before, effect.change)
    return effect._tag === 'Write' ? writing(before, effect.change) : before
  }, disk)

/**
 * The only way in which a server starts, for the first time or after a crash: from its disk, as a
 * follower that knows nothing more (5.5). With LeaseRead it may have heard from a leader whose lease
 * rests on that, so it takes it that it has.
 */
export const recover = (constants: Constants, id: ServerId, disk: Disk): Server => ({
  id,
  ...disk,
  stored: constants.options.AsynchronousStorage ? [disk.log] : [],
  incoming: null,
  role: constants.options.LeaseRead ? hearingFollower : follower,
})

/** The server as `Init` of the specification has it. */
export const initialServer = (constants: Constants, id: ServerId): Server =>
  recover(constants, id, emptyDisk(constants))
