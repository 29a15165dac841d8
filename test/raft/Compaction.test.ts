import test from 'ava'
import { resetElectionTimer } from '../../src/raft/Effect.ts'
import {
  HandleInstallSnapshotRequest,
  HandleInstallSnapshotResponse,
  InstallSnapshot,
  TakeSnapshot,
} from '../../src/raft/Compaction.ts'
import { stable } from '../../src/raft/Configuration.ts'
import type { InstallSnapshotRequest, InstallSnapshotResponse } from '../../src/raft/Message.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import type { Snapshot } from '../../src/raft/Server.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import type { AppliedState, SnapshotChunk } from '../../src/raft/StateMachine.ts'
import {
  aCandidate,
  aFollower,
  aLeader,
  configurationEntry,
  entries,
  fromPlain,
  leaderRole,
  type PlainServer,
  run,
  threeServers,
} from './Fixtures.ts'

const compacting: Constants = threeServers({ Compaction: true })

const machineWith = (state: string | null): AppliedState => ({ state, sessions: [] })

/** Returns a snapshot of a three-server cluster with the given last index and term. */
const snapshotAt = (
  lastIncludedIndex: number,
  lastIncludedTerm: number,
  fields: Partial<Snapshot> = {},
): Snapshot => ({
  lastIncludedIndex,
  lastIncludedTerm,
  configuration: stable(['s1', 's2', 's3']),
  machine: machineWith('x'),
  ...fields,
})

const persisted = (snapshot: Snapshot) => ({ _tag: 'Persist', change: { snapshot } }) as const

const sessionsChunk: SnapshotChunk = { sessions: [] }
const stateChunk: SnapshotChunk = { state: 'x' }

// §7
test('TakeSnapshot replaces the applied entries with a snapshot and keeps later entries', (t) => {
  const s = aFollower({
    currentTerm: 2,
    log: entries(1, 1, 2),
    commitIndex: 3,
    lastApplied: 2,
    machine: machineWith('x'),
  })
  const snapshot = snapshotAt(2, 1)
  t.deepEqual(run(TakeSnapshot, s, {}, compacting), {
    server: { ...s, snapshot, log: entries(1, 1, 2).slice(2) },
    effects: [persisted(snapshot)],
  })
})

test('TakeSnapshot requires Compaction and an applied entry that is not yet compacted', (t) => {
  const applied = aFollower({ log: entries(1), commitIndex: 1, lastApplied: 1 })
  t.is(run(TakeSnapshot, applied, {}), null)
  t.is(run(TakeSnapshot, aFollower({ log: entries(1), commitIndex: 1 }), {}, compacting), null)
  const compacted = aFollower({ snapshot: snapshotAt(1, 1), commitIndex: 1, lastApplied: 1 })
  t.is(run(TakeSnapshot, compacted, {}, compacting), null)
})

test('bug 30: a snapshot records the configuration as of its last index, not a later one', (t) => {
  const [covered, later] = [stable(['s1', 's2']), stable(['s1'])]
  const s = aFollower({
    log: [configurationEntry(1, covered), ...entries(1), configurationEntry(1, later)],
    commitIndex: 2,
    lastApplied: 2,
  })
  t.deepEqual(run(TakeSnapshot, s, {}, compacting)?.server.snapshot?.configuration, covered)
})

test('taking a snapshot restarts any snapshot transfer in progress', (t) => {
  const s = aLeader(
    { s2: 3, s3: 1 },
    { s2: 2, s3: 0 },
    { currentTerm: 1, log: entries(1, 1), commitIndex: 2, lastApplied: 2, snapshot: null },
  )
  const sending: PlainServer = {
    ...s,
    role: leaderRole({
      nextIndex: { s2: 3, s3: 1 },
      matchIndex: { s2: 2, s3: 0 },
      snapshotOffset: { s2: 0, s3: 1 },
    }),
  }
  t.deepEqual(run(TakeSnapshot, sending, {}, compacting)?.server.role, s.role)
})

/** Returns a leader of term 2 with a snapshot through index 2 and one entry after it. */
const sender = (snapshotOffset: Readonly<Record<string, number>>): PlainServer =>
  aLeader(
    {},
    {},
    {
      currentTerm: 2,
      snapshot: snapshotAt(2, 1),
      log: [{ term: 2, value: 'y' }],
      commitIndex: 2,
      lastApplied: 2,
      role: leaderRole({
        nextIndex: { s2: 4, s3: 2 },
        matchIndex: { s2: 3, s3: 0 },
        snapshotOffset,
      }),
    },
  )

const firstChunk = (fields: Partial<InstallSnapshotRequest> = {}): InstallSnapshotRequest => ({
  type: 'InstallSnapshotRequest',
  source: 's2',
  dest: 's1',
  term: 2,
  lastIncludedIndex: 2,
  lastIncludedTerm: 1,
  configuration: stable(['s1', 's2', 's3']),
  offset: 0,
  data: [sessionsChunk],
  done: false,
  ...fields,
})
const lastChunk = (fields: Partial<InstallSnapshotRequest> = {}): InstallSnapshotRequest =>
  firstChunk({ offset: 1, data: [stateChunk], done: true, ...fields })

const sent = (message: InstallSnapshotRequest | InstallSnapshotResponse) =>
  ({ _tag: 'Send', message }) as const

// Figure 13: offset, data[] and done
test('bug 32: a leader sends snapshot chunks in order, starting at snapshotOffset', (t) => {
  const to = { source: 's1', dest: 's3' }
  const first = sender({ s2: 0, s3: 0 })
  t.deepEqual(run(InstallSnapshot, first, { j: 's3', n: 1 }, compacting), {
    server: first,
    effects: [sent(firstChunk(to))],
  })
  const second = sender({ s2: 0, s3: 1 })
  t.deepEqual(run(InstallSnapshot, second, { j: 's3', n: 1 }, compacting)?.effects, [
    sent(lastChunk(to)),
  ])
  t.deepEqual(run(InstallSnapshot, first, { j: 's3', n: 2 }, compacting)?.effects, [
    sent(firstChunk({ ...to, data: [sessionsChunk, stateChunk], done: true })),
  ])
})

test('InstallSnapshot sends at least one chunk and no more than remain', (t) => {
  const s = sender({ s2: 0, s3: 1 })
  t.is(run(InstallSnapshot, s, { j: 's3', n: 2 }, compacting), null)
  t.is(run(InstallSnapshot, s, { j: 's3', n: 0 }, compacting), null)
})

test('only a leader sends a snapshot, and only to a member that needs a compacted entry', (t) => {
  const s = sender({ s2: 0, s3: 0 })
  t.is(run(InstallSnapshot, s, { j: 's2', n: 1 }, compacting), null)
  t.is(run(InstallSnapshot, s, { j: 's1', n: 1 }, compacting), null)
  const follower = aFollower({ snapshot: snapshotAt(2, 1), commitIndex: 2, lastApplied: 2 })
  t.is(run(InstallSnapshot, follower, { j: 's3', n: 1 }, compacting), null)
  const alone = { ...s, snapshot: snapshotAt(2, 1, { configuration: stable(['s1', 's2']) }) }
  t.is(run(InstallSnapshot, alone, { j: 's3', n: 1 }, compacting), null)
})

const response = (fields: Partial<InstallSnapshotResponse>) =>
  sent({
    type: 'InstallSnapshotResponse',
    source: 's1',
    dest: 's2',
    term: 2,
    lastIncludedIndex: 2,
    offset: 0,
    done: false,
    ...fields,
  })

const handleRequest = (s: PlainServer, m: InstallSnapshotRequest) =>
  run(HandleInstallSnapshotRequest, s, { m }, compacting)

const followerWithChunks = (data: readonly SnapshotChunk[], fields: Partial<PlainServer> = {}) =>
  aFollower({
    currentTerm: 2,
    incoming: { term: 2, lastIncludedIndex: 2, data },
    ...fields,
  })

test('bug 32: a follower stores the first chunk and resets its election timer', (t) => {
  const s = aFollower({ currentTerm: 2 })
  t.deepEqual(handleRequest(s, firstChunk()), {
    server: followerWithChunks([sessionsChunk]),
    effects: [resetElectionTimer, response({ offset: 1 })],
  })
})

test('a follower installs the snapshot when the last chunk arrives', (t) => {
  const installed: Partial<PlainServer> = {
    currentTerm: 2,
    snapshot: snapshotAt(2, 1),
    commitIndex: 2,
    lastApplied: 2,
    machine: machineWith('x'),
  }
  t.deepEqual(handleRequest(followerWithChunks([sessionsChunk]), lastChunk()), {
    server: aFollower(installed),
    effects: [persisted(snapshotAt(2, 1)), resetElectionTimer, response({ done: true })],
  })
})

test('an installed snapshot replaces an older snapshot, its state and its configuration', (t) => {
  const machine = machineWith('old')
  const older = { snapshot: snapshotAt(1, 1, { machine }), commitIndex: 1, lastApplied: 1, machine }
  const configuration = stable(['s1', 's2'])
  const snapshot = snapshotAt(2, 1, { configuration })
  const installed = { snapshot, commitIndex: 2, lastApplied: 2, machine: machineWith('x') }
  const s = followerWithChunks([sessionsChunk], older)
  const after = handleRequest(s, lastChunk({ configuration }))
  t.deepEqual(after, {
    server: aFollower({ ...installed, currentTerm: 2 }),
    effects: [persisted(snapshot), resetElectionTimer, response({ done: true })],
  })
  t.deepEqual(configurationOf(compacting, fromPlain(after?.server ?? s)), configuration)
})

test('bug 32: an out-of-order or duplicate chunk only resets the election timer', (t) => {
  const s = followerWithChunks([sessionsChunk])
  t.deepEqual(handleRequest(aFollower({ currentTerm: 2 }), lastChunk()), {
    server: aFollower({ currentTerm: 2 }),
    effects: [resetElectionTimer, response({ offset: 0 })],
  })
  t.deepEqual(handleRequest(s, firstChunk()), {
    server: s,
    effects: [resetElectionTimer, response({ offset: 1 })],
  })
})

test('chunks of different snapshots never mix, and a new first chunk restarts the transfer', (t) => {
  const s = followerWithChunks([sessionsChunk])
  const other = { lastIncludedIndex: 3, lastIncludedTerm: 2 }
  t.deepEqual(handleRequest(s, lastChunk(other)), {
    server: s,
    effects: [resetElectionTimer, response({ lastIncludedIndex: 3, offset: 0 })],
  })
  t.deepEqual(handleRequest(s, firstChunk(other))?.server.incoming, {
    term: 2,
    lastIncludedIndex: 3,
    data: [sessionsChunk],
  })
})

test('bug 32: a new leader starts its transfer over, even for a snapshot at the same index', (t) => {
  const s = followerWithChunks([sessionsChunk], { currentTerm: 3 })
  t.deepEqual(handleRequest(s, lastChunk({ term: 3 })), {
    server: s,
    effects: [resetElectionTimer, response({ term: 3, offset: 0 })],
  })
  t.deepEqual(handleRequest(s, firstChunk({ term: 3 })), {
    server: { ...s, incoming: { term: 3, lastIncludedIndex: 2, data: [sessionsChunk] } },
    effects: [resetElectionTimer, response({ term: 3, offset: 1 })],
  })
})

test('bug 27: installing a snapshot of a prefix of the log keeps the later entries', (t) => {
  const log = entries(1, 1, 2)
  const after = handleRequest(followerWithChunks([sessionsChunk], { log }), lastChunk())
  t.deepEqual(after?.server.log, log.slice(2))
  t.is(after?.server.commitIndex, 2)
})

test('bug 26: installing a snapshot whose last entry conflicts with the log discards the entire log', (t) => {
  const after = handleRequest(
    followerWithChunks([sessionsChunk], { log: entries(1, 2, 2) }),
    lastChunk(),
  )
  t.deepEqual(after?.server.log, [])
  t.deepEqual(after?.server.snapshot, snapshotAt(2, 1))
})

test('bug 30: installing a snapshot discards an uncommitted configuration that it replaces', (t) => {
  const s = followerWithChunks([sessionsChunk], { log: [configurationEntry(2, stable(['s1']))] })
  const configuration = stable(['s1', 's2'])
  const after = handleRequest(s, lastChunk({ configuration }))
  t.deepEqual(after?.server.log, [])
  t.deepEqual(after?.server.snapshot?.configuration, configuration)
})

test('bug 28: a snapshot that ends at or before commitIndex is acknowledged but not installed', (t) => {
  const s = aFollower({ currentTerm: 2, log: entries(1, 1, 2), commitIndex: 2, lastApplied: 1 })
  for (const m of [firstChunk(), lastChunk(), firstChunk({ lastIncludedIndex: 1 })])
    t.deepEqual(handleRequest(s, m), {
      server: s,
      effects: [
        resetElectionTimer,
        response({ lastIncludedIndex: m.lastIncludedIndex, done: true }),
      ],
    })
})

test('a chunk from an earlier term is rejected with the current term', (t) => {
  const s = aFollower({ currentTerm: 3 })
  t.deepEqual(handleRequest(s, firstChunk()), { server: s, effects: [response({ term: 3 })] })
})

test('bug 28: a chunk from a higher term is not handled until that term is adopted', (t) => {
  t.is(handleRequest(aFollower({ currentTerm: 1 }), firstChunk()), null)
})

test('a candidate that receives a chunk in its current term becomes a follower', (t) => {
  const candidate = aCandidate(['s1'], { currentTerm: 2, votedFor: 's1' })
  t.deepEqual(handleRequest(candidate, firstChunk())?.server.role, {
    _tag: 'Follower',
    heardFromLeader: false,
  })
  t.is(
    handleRequest(aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }, { currentTerm: 2 }), firstChunk()),
    null,
  )
  t.is(run(HandleInstallSnapshotRequest, candidate, { m: response({}).message }, compacting), null)
})

const handleResponse = (s: PlainServer, fields: Partial<InstallSnapshotResponse>) =>
  run(
    HandleInstallSnapshotResponse,
    s,
    { m: { ...response(fields).message, source: 's3', dest: 's1' } },
    compacting,
  )

const roleOf = (next: number, match: number, offset: number): PlainServer['role'] =>
  leaderRole({
    nextIndex: { s2: 4, s3: next },
    matchIndex: { s2: 3, s3: match },
    snapshotOffset: { s2: 0, s3: offset },
  })

test('a leader resumes a snapshot transfer at the offset in the response', (t) => {
  const s = sender({ s2: 0, s3: 0 })
  t.deepEqual(handleResponse(s, { offset: 1 }), {
    server: { ...s, role: roleOf(2, 0, 1) },
    effects: [],
  })
})

test('a leader advances matchIndex and nextIndex past an installed snapshot', (t) => {
  const s = sender({ s2: 0, s3: 1 })
  t.deepEqual(handleResponse(s, { done: true })?.server.role, roleOf(3, 2, 0))
  // If the follower installed an older snapshot, matchIndex advances only to that snapshot's index.
  t.deepEqual(handleResponse(s, { done: true, lastIncludedIndex: 1 })?.server.role, roleOf(2, 1, 0))
})

test('a snapshot response is ignored if its snapshot or term is stale or the server is not the leader', (t) => {
  const s = sender({ s2: 0, s3: 1 })
  t.deepEqual(handleResponse(s, { lastIncludedIndex: 1, offset: 0 })?.server, s)
  t.deepEqual(handleResponse(s, { term: 1, done: true })?.server, s)
  const follower = aFollower({ currentTerm: 2 })
  t.deepEqual(handleResponse(follower, { done: true }), { server: follower, effects: [] })
  t.is(handleResponse(s, { term: 3 }), null)
  t.is(run(HandleInstallSnapshotResponse, s, { m: firstChunk() }, compacting), null)
})

test('a delayed snapshot response does not lower matchIndex or nextIndex', (t) => {
  const ahead: PlainServer = { ...sender({ s2: 0, s3: 0 }), role: roleOf(4, 3, 0) }
  t.deepEqual(handleResponse(ahead, { done: true })?.server, ahead)
})
