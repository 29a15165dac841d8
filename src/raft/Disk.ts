/**
 * A model of stable storage (Figure 2). A disk holds the result of a server's Persist effects, and
 * is the only state that survives a crash.
 */
import type { DiskChange, Effect, LogChange } from './Effect.ts'
import { appendAll, truncate, emptyLog, type Log, discardThrough } from './Log.ts'
import type { ServerId } from './Scalars.ts'
import type { Constants } from './Constants.ts'
import {
  type Disk,
  follower,
  followerWithLeaderContact,
  noSnapshot,
  type Server,
} from './Server.ts'
import { initialMachine } from './StateMachine.ts'

/** Returns the disk of a server that has never run. */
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

/** Returns the disk that results from performing all of the server's effects so far. */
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

const applyLogChange = (log: Log, { keep, append }: LogChange): Log =>
  appendAll(truncate(log, keep), append)

const logAfter = (log: Log, change: DiskChange): Log => {
  if (change.snapshot !== undefined)
    return discardThrough(log, change.snapshot.lastIncludedIndex, change.snapshot.lastIncludedTerm)
  return change.log === undefined ? log : applyLogChange(log, change.log)
}

/**
 * Returns the disk after one change from a rule, which never has both a snapshot and a log change.
 * The public function of this name, in Replay.ts, takes any change and checks it.
 *
 * A snapshot also raises commitIndex and lastApplied to its last index, because it covers only
 * entries that were committed and applied.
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

/** Returns the disk with one more log write in progress. */
const startWrite = (disk: Disk, change: LogChange): Disk => ({
  ...disk,
  stored: [...disk.stored, applyLogChange(disk.stored.at(-1) ?? disk.log, change)],
})

/** Returns the disk after its oldest write in progress completes, or unchanged if there is none. */
export const afterWrite = (disk: Disk): Disk => {
  const [, ...stored] = disk.stored
  const [log] = stored
  return log === undefined ? disk : { ...disk, log, stored }
}

/** Returns the disk after a crash, which loses all writes in progress. */
export const afterCrash = (disk: Disk): Disk => ({ ...disk, stored: disk.stored.slice(0, 1) })

/**
 * Returns the disk after performing the Persist effects and starting the Write effects, in order.
 */
export const diskAfter = (disk: Disk, effects: readonly Effect[]): Disk =>
  effects.reduce((before, effect) => {
    if (effect._tag === 'Persist') return applyChange(before, effect.change)
    return effect._tag === 'Write' ? startWrite(before, effect.change) : before
  }, disk)

/**
 * Returns the state in which a server starts, both for the first time and after a crash: a follower
 * that knows only the contents of its disk (Figure 2). With LeaseRead, it assumes that it has just
 * heard from a leader, because a lease may depend on a response that it sent before the crash.
 */
export const recover = (constants: Constants, id: ServerId, disk: Disk): Server => ({
  id,
  ...disk,
  stored: constants.options.AsynchronousStorage ? [disk.log] : [],
  incoming: null,
  role: constants.options.LeaseRead ? followerWithLeaderContact : follower,
})

/** Returns a server's initial state, as defined by `Init` in the specification. */
export const initialServer = (constants: Constants, id: ServerId): Server =>
  recover(constants, id, emptyDisk(constants))
