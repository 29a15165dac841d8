import test from 'ava'
import { diskAfter, diskOf, emptyDisk, recover } from '../../src/raft/Disk.ts'
import { sameLog } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { step } from '../../src/raft/step.ts'
import { boundaries, interrupt } from '../../src/sim/Crash.ts'

const constants = constantsOf(['s1', 's2', 's3'])

const initialDisk = emptyDisk(constants)
const fresh = recover(constants, 's2', initialDisk)

const voteRequest: Message = {
  type: 'RequestVoteRequest',
  source: 's1',
  dest: 's2',
  term: 1,
  lastLogIndex: 0,
  lastLogTerm: 0,
  leadershipTransfer: false,
}

/** A step with three external effects: persist the term, persist the vote, and send the vote. */
const voting = step(constants, fresh, { _tag: 'Receive', message: voteRequest })

const crashAt = (boundary: number) => interrupt(constants, fresh, initialDisk, voting, boundary)

test('a step has a crash point before each external effect and after the last one', (t) => {
  t.is(boundaries(voting), 4)
})

test('a crash before the first Persist leaves no trace of the step', (t) => {
  t.deepEqual(crashAt(0), { completed: null, disk: initialDisk, sent: [] })
})

test('a crash between two Persist effects keeps only the first action', (t) => {
  const { completed, disk, sent } = crashAt(1)
  t.deepEqual(
    completed?.labels.map(({ action }) => action),
    ['UpdateTerm'],
  )
  t.is(completed?.server.currentTerm, 1)
  t.is(completed?.server.votedFor, null)
  t.deepEqual(disk, { ...initialDisk, currentTerm: 1 })
  t.deepEqual(sent, [])
})

test('a crash between the last Persist and the Send keeps the step but loses its message', (t) => {
  const { completed, disk, sent } = crashAt(2)
  t.is(completed, voting)
  t.deepEqual(disk, { ...initialDisk, currentTerm: 1, votedFor: 's1' })
  t.deepEqual(sent, [])
})

test('a crash after the last Send keeps all effects of the step', (t) => {
  const { completed, disk, sent } = crashAt(3)
  t.is(completed, voting)
  t.deepEqual(disk, diskOf(constants, voting.server))
  t.is(sent.length, 1)
})

test('a crash between two Send effects loses only the later messages', (t) => {
  const timeout = step(constants, fresh, { _tag: 'ElectionTimeout' })
  const sentAt = (boundary: number) =>
    interrupt(constants, fresh, initialDisk, timeout, boundary).sent.map(({ dest }) => dest)
  t.is(boundaries(timeout), 4)
  t.deepEqual([1, 2, 3].map(sentAt), [[], ['s1'], ['s1', 's3']])
})

test('at every crash point, the disk matches the actions that took effect', (t) => {
  for (let boundary = 0; boundary < boundaries(voting); boundary += 1) {
    const { completed, disk } = crashAt(boundary)
    const durable = completed === null ? initialDisk : diskOf(constants, completed.server)
    t.is(disk.currentTerm, durable.currentTerm)
    t.is(disk.votedFor, durable.votedFor)
    t.true(sameLog(disk.log, durable.log))
    t.deepEqual(disk, diskAfter(initialDisk, completed?.effects ?? []))
  }
})
