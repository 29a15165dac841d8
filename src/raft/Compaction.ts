/**
 * Section 7, and chapter 5 of the dissertation: each server by itself replaces the entries that it
 * has applied by a snapshot of its state machine. A leader that has discarded what a follower lacks
 * sends its snapshot instead, in chunks.
 */
import { none } from 'fp-ts/lib/Option.js'
import { type Effect, persist, resetElectionTimer, send } from './Effect.ts'
import { type Log, discardThrough, termAt } from './Log.ts'
import { heardFrom, isOtherMember } from './LogReplication.ts'
import type { InstallSnapshotRequest } from './Message.ts'
import { type NoParameters, type Received, type Rule, taken } from './Rule.ts'
import {
  type Constants,
  forEachPeer,
  type IncomingSnapshot,
  ofPeer,
  type Server,
  type ServerId,
  type Snapshot,
  type SnapshotData,
} from './Server.ts'
import { configurationUpTo } from './ServerConfiguration.ts'
import { dataOf, machineOf } from './StateMachine.ts'

/** The server behind a new snapshot. */
const behind = (s: Server, snapshot: Snapshot): Server => {
  const left = (log: Log): Log =>
    discardThrough(log, snapshot.lastIncludedIndex, snapshot.lastIncludedTerm)
  return { ...s, snapshot, log: left(s.log), stored: s.stored.map(left) }
}

/**
 * The configuration is the latest among what the snapshot covers. Whoever is being sent the snapshot
 * before is sent the new one, from its beginning.
 */
export const TakeSnapshot: Rule<NoParameters> = (constants, s) => {
  if (!constants.options.Compaction) return none
  const last = s.lastApplied
  if (last <= s.snapshot.lastIncludedIndex) return none
  const snapshot: Snapshot = {
    lastIncludedIndex: last,
    lastIncludedTerm: termAt(s.log, last),
    configuration: configurationUpTo(s, last),
    machine: s.machine,
  }
  const after = behind(s, snapshot)
  const role =
    s.role._tag === 'Leader'
      ? { ...s.role, snapshotOffset: forEachPeer(constants, s.id, 0) }
      : s.role
  return taken({ ...after, role }, [persist({ snapshot })])
}

/**
 * The leader sends the next n pieces of its snapshot to one that lacks an entry which the snapshot
 * covers.
 */
export const InstallSnapshot: Rule<{ readonly j: ServerId; readonly n: number }> = (
  constants,
  s,
  { j, n },
) => {
  if (s.role._tag !== 'Leader') return none
  if (!isOtherMember(constants, s, j)) return none
  const { lastIncludedIndex, lastIncludedTerm, configuration, machine } = s.snapshot
  if (ofPeer(s.role.nextIndex, j) > lastIncludedIndex) return none
  const data = dataOf(constants, machine)
  const offset = ofPeer(s.role.snapshotOffset, j)
  if (n <= 0 || offset + n > data.length) return none
  return taken(s, [
    send({
      type: 'InstallSnapshotRequest',
      source: s.id,
      dest: j,
      term: s.currentTerm,
      lastIncludedIndex,
      lastIncludedTerm,
      configuration,
      offset,
      data: data.slice(offset, offset + n),
      done: offset + n === data.length,
    }),
  ])
}

/**
 * What has arrived of this snapshot, and of no other: the index and the term of the last entry tell
 * them apart.
 */
const arrivedOf = (m: InstallSnapshotRequest, incoming: IncomingSnapshot | null): SnapshotData =>
  incoming !== null &&
  incoming.lastIncludedIndex === m.lastIncludedIndex &&
  incoming.lastIncludedTerm === m.lastIncludedTerm
    ? incoming.data
    : []

const respond = (s: Server, m: InstallSnapshotRequest, offset: number, done: boolean): Effect =>
  send({
    type: 'InstallSnapshotResponse',
    source: s.id,
    dest: m.source,
    term: s.currentTerm,
    lastIncludedIndex: m.lastIncludedIndex,
    offset,
    done,
  })

/** The snapshot in the place of what it covers; what is known is that all of it is applied. */
const installed = (
  constants: Constants,
  s: Server,
  { lastIncludedIndex, lastIncludedTerm, configuration }: InstallSnapshotRequest,
  data: SnapshotData,
): Server => {
  const machine = machineOf(constants, data)
  return {
    ...behind(s, { lastIncludedIndex, lastIncludedTerm, configuration, machine }),
    commitIndex: lastIncludedIndex,
    lastApplied: lastIncludedIndex,
    machine,
    incoming: null,
  }
}

/**
 * A chunk counts only behind those before it; the first one of another snapshot begins anew. The
 * answer says how much has arrived, so chunks may be lost, repeated and reordered. A snapshot that
 * covers only what is known to be committed changes nothing. Each chunk restarts the election timer.
 */
export const HandleInstallSnapshotRequest: Rule<Received> = (constants, s, { m }) => {
  if (m.type !== 'InstallSnapshotRequest') return none
  if (m.term > s.currentTerm) return none
  if (m.term < s.currentTerm) return taken(s, [respond(s, m, 0, false)])
  if (s.role._tag === 'Leader') return none
  const heard: Server = { ...s, role: heardFrom(constants) }
  if (m.lastIncludedIndex <= s.commitIndex)
    return taken(heard, [resetElectionTimer, respond(s, m, 0, true)])
  const arrived = arrivedOf(m, s.incoming)
  if (m.offset !== arrived.length)
    return taken(heard, [resetElectionTimer, respond(s, m, arrived.length, false)])
  const data = [...arrived, ...m.data]
  if (!m.done) {
    const { lastIncludedIndex, lastIncludedTerm } = m
    const incoming = { lastIncludedIndex, lastIncludedTerm, data }
    return taken({ ...heard, incoming }, [resetElectionTimer, respond(s, m, data.length, false)])
  }
  const after = installed(constants, heard, m, data)
  return taken(after, [
    persist({ snapshot: after.snapshot }),
    resetElectionTimer,
    respond(s, m, 0, true),
  ])
}

/**
 * Where the snapshot is installed, the leader goes on behind it: with what it has now, which may be
 * a later snapshot.
 */
export const HandleInstallSnapshotResponse: Rule<Received> = (_constants, s, { m }) => {
  if (m.type !== 'InstallSnapshotResponse') return none
  if (m.term > s.currentTerm) return none
  if (s.role._tag !== 'Leader' || m.term !== s.currentTerm) return taken(s, [])
  if (!m.done && m.lastIncludedIndex !== s.snapshot.lastIncludedIndex) return taken(s, [])
  const { nextIndex, matchIndex, snapshotOffset } = s.role
  const j = m.source
  const covered = m.done ? m.lastIncludedIndex : 0
  const role = {
    ...s.role,
    nextIndex: { ...nextIndex, [j]: Math.max(ofPeer(nextIndex, j), covered + 1) },
    matchIndex: { ...matchIndex, [j]: Math.max(ofPeer(matchIndex, j), covered) },
    snapshotOffset: { ...snapshotOffset, [j]: m.offset },
  }
  return taken({ ...s, role }, [])
}
