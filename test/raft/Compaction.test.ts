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
import type { Constants, Snapshot } from '../../src/raft/Server.ts'
import type { AppliedState, SnapshotChunk } from '../../src/raft/StateMachine.ts'
import {
  aCandidate,
  aFollower,
  aLeader,
  change,
  entries,
  leading,
  type PlainServer,
  run,
  three,
} from './examples.ts'

const compacting: Constants = three({ Compaction: true })

const holding = (state: string | null): AppliedState => ({ state, sessions: [] })

/** A snapshot up to an index, of a cluster of three. */
const upTo = (
  lastIncludedIndex: number,
  lastIncludedTerm: number,
  fields: Partial<Snapshot> = {},
): Snapshot => ({
  lastIncludedIndex,
  lastIncludedTerm,
  configuration: stable(['s1', 's2', 's3']),
  machine: holding('x'),
  ...fields,
})

const persisted = (snapshot: Snapshot) => ({ _tag: 'Persist', change: { snapshot } }) as const

const sessionsPiece: SnapshotChunk = { sessions: [] }
const statePiece: SnapshotChunk = { state: 'x' }

// 7: the snapshot takes the place of all that is applied, and of nothing else
test('a server that has applied entries replaces them by a snapshot of its state machine', (t) => {
  const s = aFollower({
    currentTerm: 2,
    log: entries(1, 1, 2),
    commitIndex: 2,
    lastApplied: 2,
    machine: holding('x'),
  })
  const snapshot = upTo(2, 1)
  t.deepEqual(run(TakeSnapshot, s, {}, compacting), {
    server: { ...s, snapshot, log: entries(1, 1, 2).slice(2) },
    effects: [persisted(snapshot)],
  })
})

test('nothing is compacted twice, before it is applied, or without the option', (t) => {
  const applied = aFollower({ log: entries(1), commitIndex: 1, lastApplied: 1 })
  t.is(run(TakeSnapshot, applied, {}), null)
  t.is(run(TakeSnapshot, aFollower({ log: entries(1), commitIndex: 1 }), {}, compacting), null)
  const compacted = aFollower({ snapshot: upTo(1, 1), commitIndex: 1, lastApplied: 1 })
  t.is(run(TakeSnapshot, compacted, {}, compacting), null)
})

test('bug 30: the snapshot has the latest configuration that it covers, not a later one', (t) => {
  const [covered, later] = [stable(['s1', 's2']), stable(['s1'])]
  const s = aFollower({
    log: [change(1, covered), ...entries(1), change(1, later)],
    commitIndex: 2,
    lastApplied: 2,
  })
  t.deepEqual(run(TakeSnapshot, s, {}, compacting)?.server.snapshot?.configuration, covered)
})

test('a leader begins anew to send what it has just taken', (t) => {
  const s = aLeader(
    { s2: 3, s3: 1 },
    { s2: 2, s3: 0 },
    { currentTerm: 1, log: entries(1, 1), commitIndex: 2, lastApplied: 2, snapshot: null },
  )
  const sending: PlainServer = {
    ...s,
    role: leading({
      nextIndex: { s2: 3, s3: 1 },
      matchIndex: { s2: 2, s3: 0 },
      snapshotOffset: { s2: 0, s3: 1 },
    }),
  }
  t.deepEqual(run(TakeSnapshot, sending, {}, compacting)?.server.role, s.role)
})

/** A leader of term 2 whose snapshot covers two entries and which has one more. */
const sender = (snapshotOffset: Readonly<Record<string, number>>): PlainServer =>
  aLeader(
    {},
    {},
    {
      currentTerm: 2,
      snapshot: upTo(2, 1),
      log: [{ term: 2, value: 'y' }],
      commitIndex: 2,
      lastApplied: 2,
      role: leading({
        nextIndex: { s2: 4, s3: 2 },
        matchIndex: { s2: 3, s3: 0 },
        snapshotOffset,
      }),
    },
  )

const part = (fields: Partial<InstallSnapshotRequest> = {}): InstallSnapshotRequest => ({
  type: 'InstallSnapshotRequest',
  source: 's2',
  dest: 's1',
  term: 2,
  lastIncludedIndex: 2,
  lastIncludedTerm: 1,
  configuration: stable(['s1', 's2', 's3']),
  offset: 0,
  data: [sessionsPiece],
  done: false,
  ...fields,
})
const lastPart = (fields: Partial<InstallSnapshotRequest> = {}): InstallSnapshotRequest =>
  part({ offset: 1, data: [statePiece], done: true, ...fields })

const sent = (message: InstallSnapshotRequest | InstallSnapshotResponse) =>
  ({ _tag: 'Send', message }) as const

// Figure 13: offset, data[] and done
test('bug 32: a leader sends the pieces of its snapshot in order, from where it stands', (t) => {
  const to = { source: 's1', dest: 's3' }
  const first = sender({ s2: 0, s3: 0 })
  t.deepEqual(run(InstallSnapshot, first, { j: 's3', n: 1 }, compacting), {
    server: first,
    effects: [sent(part(to))],
  })
  const second = sender({ s2: 0, s3: 1 })
  t.deepEqual(run(InstallSnapshot, second, { j: 's3', n: 1 }, compacting)?.effects, [
    sent(lastPart(to)),
  ])
  t.deepEqual(run(InstallSnapshot, first, { j: 's3', n: 2 }, compacting)?.effects, [
    sent(part({ ...to, data: [sessionsPiece, statePiece], done: true })),
  ])
})

test('no piece is sent that is not there, nor none at all', (t) => {
  const s = sender({ s2: 0, s3: 1 })
  t.is(run(InstallSnapshot, s, { j: 's3', n: 2 }, compacting), null)
  t.is(run(InstallSnapshot, s, { j: 's3', n: 0 }, compacting), null)
})

test('a snapshot goes from a leader to a member that lacks what it covers, and to nobody else', (t) => {
  const s = sender({ s2: 0, s3: 0 })
  t.is(run(InstallSnapshot, s, { j: 's2', n: 1 }, compacting), null)
  t.is(run(InstallSnapshot, s, { j: 's1', n: 1 }, compacting), null)
  const follower = aFollower({ snapshot: upTo(2, 1), commitIndex: 2, lastApplied: 2 })
  t.is(run(InstallSnapshot, follower, { j: 's3', n: 1 }, compacting), null)
  const alone = { ...s, snapshot: upTo(2, 1, { configuration: stable(['s1', 's2']) }) }
  t.is(run(InstallSnapshot, alone, { j: 's3', n: 1 }, compacting), null)
})

const answer = (fields: Partial<InstallSnapshotResponse>) =>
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

const received = (s: PlainServer, m: InstallSnapshotRequest) =>
  run(HandleInstallSnapshotRequest, s, { m }, compacting)

const arrived = (data: readonly SnapshotChunk[], fields: Partial<PlainServer> = {}) =>
  aFollower({
    currentTerm: 2,
    incoming: { lastIncludedIndex: 2, lastIncludedTerm: 1, data },
    ...fields,
  })

test('bug 32: the first chunk is kept, and restarts the election timer', (t) => {
  const s = aFollower({ currentTerm: 2 })
  t.deepEqual(received(s, part()), {
    server: arrived([sessionsPiece]),
    effects: [resetElectionTimer, answer({ offset: 1 })],
  })
})

test('the last chunk puts the snapshot in the place of what it covers', (t) => {
  const installed: Partial<PlainServer> = {
    currentTerm: 2,
    snapshot: upTo(2, 1),
    commitIndex: 2,
    lastApplied: 2,
    machine: holding('x'),
  }
  t.deepEqual(received(arrived([sessionsPiece]), lastPart()), {
    server: aFollower(installed),
    effects: [persisted(upTo(2, 1)), resetElectionTimer, answer({ done: true })],
  })
})

test('bug 32: a chunk that does not come next changes nothing but the election timer', (t) => {
  const s = arrived([sessionsPiece])
  t.deepEqual(received(aFollower({ currentTerm: 2 }), lastPart()), {
    server: aFollower({ currentTerm: 2 }),
    effects: [resetElectionTimer, answer({ offset: 0 })],
  })
  t.deepEqual(received(s, part()), {
    server: s,
    effects: [resetElectionTimer, answer({ offset: 1 })],
  })
})

test('chunks of two snapshots are never mixed: the first of another one begins anew', (t) => {
  const s = arrived([sessionsPiece])
  const other = { lastIncludedIndex: 3, lastIncludedTerm: 2 }
  t.deepEqual(received(s, lastPart(other)), {
    server: s,
    effects: [resetElectionTimer, answer({ lastIncludedIndex: 3, offset: 0 })],
  })
  t.deepEqual(received(s, part(other))?.server.incoming, { ...other, data: [sessionsPiece] })
  // The same index in another term is another snapshot.
  t.deepEqual(received(s, lastPart({ lastIncludedTerm: 2 }))?.server, s)
})

test('bug 27: a snapshot of what the log begins with keeps what follows', (t) => {
  const log = entries(1, 1, 2)
  const after = received(arrived([sessionsPiece], { log }), lastPart())
  t.deepEqual(after?.server.log, log.slice(2))
  t.is(after?.server.commitIndex, 2)
})

test('bug 26: where the log has another term at the last index covered, nothing of it is kept', (t) => {
  const after = received(arrived([sessionsPiece], { log: entries(1, 2, 2) }), lastPart())
  t.deepEqual(after?.server.log, [])
  t.deepEqual(after?.server.snapshot, upTo(2, 1))
})

test('bug 30: an uncommitted configuration that the snapshot covers is gone by no longer', (t) => {
  const s = arrived([sessionsPiece], { log: [change(2, stable(['s1']))] })
  const configuration = stable(['s1', 's2'])
  const after = received(s, lastPart({ configuration }))
  t.deepEqual(after?.server.log, [])
  t.deepEqual(after?.server.snapshot?.configuration, configuration)
})

test('bug 28: a snapshot of what is known to be committed changes nothing', (t) => {
  const s = aFollower({ currentTerm: 2, log: entries(1, 1, 2), commitIndex: 2, lastApplied: 1 })
  for (const m of [part(), lastPart(), part({ lastIncludedIndex: 1 })])
    t.deepEqual(received(s, m), {
      server: s,
      effects: [resetElectionTimer, answer({ lastIncludedIndex: m.lastIncludedIndex, done: true })],
    })
})

test('a part from a leader of an earlier term is refused, with the term', (t) => {
  const s = aFollower({ currentTerm: 3 })
  t.deepEqual(received(s, part()), { server: s, effects: [answer({ term: 3 })] })
})

test('bug 28: a part from a later term is not handled before that term is taken', (t) => {
  t.is(received(aFollower({ currentTerm: 1 }), part()), null)
})

test('whoever is sent a snapshot in its term follows its sender', (t) => {
  const candidate = aCandidate(['s1'], { currentTerm: 2, votedFor: 's1' })
  t.deepEqual(received(candidate, part())?.server.role, {
    _tag: 'Follower',
    heardFromLeader: false,
  })
  t.is(received(aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }, { currentTerm: 2 }), part()), null)
  t.is(run(HandleInstallSnapshotRequest, candidate, { m: answer({}).message }, compacting), null)
})

const answered = (s: PlainServer, fields: Partial<InstallSnapshotResponse>) =>
  run(
    HandleInstallSnapshotResponse,
    s,
    { m: { ...answer(fields).message, source: 's3', dest: 's1' } },
    compacting,
  )

const roleOf = (next: number, match: number, offset: number): PlainServer['role'] =>
  leading({
    nextIndex: { s2: 4, s3: next },
    matchIndex: { s2: 3, s3: match },
    snapshotOffset: { s2: 0, s3: offset },
  })

test('a leader goes on with the pieces where the answer says', (t) => {
  const s = sender({ s2: 0, s3: 0 })
  t.deepEqual(answered(s, { offset: 1 }), { server: { ...s, role: roleOf(2, 0, 1) }, effects: [] })
})

test('behind an installed snapshot a leader goes on with entries', (t) => {
  const s = sender({ s2: 0, s3: 1 })
  t.deepEqual(answered(s, { done: true })?.server.role, roleOf(3, 2, 0))
  // One that has been replaced by a later snapshot counts as far as it goes.
  t.deepEqual(answered(s, { done: true, lastIncludedIndex: 1 })?.server.role, roleOf(2, 1, 0))
})

test('an answer that says nothing of the present snapshot, term or role changes nothing', (t) => {
  const s = sender({ s2: 0, s3: 1 })
  t.deepEqual(answered(s, { lastIncludedIndex: 1, offset: 0 })?.server, s)
  t.deepEqual(answered(s, { term: 1, done: true })?.server, s)
  const follower = aFollower({ currentTerm: 2 })
  t.deepEqual(answered(follower, { done: true }), { server: follower, effects: [] })
  t.is(answered(s, { term: 3 }), null)
  t.is(run(HandleInstallSnapshotResponse, s, { m: part() }, compacting), null)
})

test('an old answer takes nothing back', (t) => {
  const ahead: PlainServer = { ...sender({ s2: 0, s3: 0 }), role: roleOf(4, 3, 0) }
  t.deepEqual(answered(ahead, { done: true })?.server, ahead)
})
