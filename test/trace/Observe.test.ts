import test from 'ava'
import { emptyDisk, initialServer, recover } from '../../src/raft/Disk.ts'
import { fromEntries } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { constantsOf, type Server } from '../../src/raft/Server.ts'
import { type Outcome, step } from '../../src/raft/step.ts'
import { lineOf, restartLine, stateOf } from '../../src/trace/Observe.ts'
import { leaderRole } from '../raft/Fixtures.ts'

const constants: Constants = constantsOf(['s1', 's2', 's3'])

const fresh = initialServer(constants, 's1')

const line = (before: Server, { server: after, effects, labels }: Outcome) =>
  lineOf(constants, { before, after, effects, labels })

const received = (before: Server, message: Message) =>
  line(before, step(constants, before, { _tag: 'Receive', message }))

const leader: Server = {
  ...recover(constants, 's1', {
    ...emptyDisk(constants),
    currentTerm: 2,
    votedFor: 's1',
    log: fromEntries([
      { term: 1, value: 'a' },
      { term: 2, value: 'b' },
    ]),
  }),
  role: leaderRole({ nextIndex: { s2: 3, s3: 2 }, matchIndex: { s2: 0, s3: 0 } }),
}

test('a step with several actions logs consecutive repeats of an action once', (t) => {
  const { server, actions, state, sent } = line(
    fresh,
    step(constants, fresh, { _tag: 'ElectionTimeout' }),
  )
  t.is(server, 's1')
  t.deepEqual(actions, ['Timeout', 'RequestVote'])
  t.deepEqual(state, { currentTerm: 1, votedFor: 's1', role: 'Candidate', votesGranted: ['s1'] })
  t.deepEqual(
    sent?.map(({ dest }) => dest),
    ['s2', 's3'],
  )
})

test('a step with a single action logs its arguments', (t) => {
  const labels = [{ action: 'AppendEntries', i: 's1', j: 's3', n: 1 }] as const
  t.deepEqual(lineOf(constants, { before: leader, after: leader, effects: [], labels }), {
    server: 's1',
    action: 'AppendEntries',
    args: { j: 's3', n: 1 },
    sent: [],
  })
  const committed = { ...leader, commitIndex: 2 }
  t.deepEqual(
    lineOf(constants, {
      before: leader,
      after: committed,
      effects: [],
      labels: [{ action: 'AdvanceCommitIndex', i: 's1', N: 2 }],
    }),
    {
      server: 's1',
      action: 'AdvanceCommitIndex',
      args: { N: 2 },
      state: { commitIndex: 2 },
      sent: [],
    },
  )
})

test('a client request logs its command and the appended entries', (t) => {
  const { actions, args, state } = line(
    leader,
    step(constants, leader, { _tag: 'ClientRequest', value: 'c' }),
  )
  t.deepEqual(actions, ['ClientRequest', 'AppendEntries'])
  t.deepEqual(args, { v: 'c' })
  t.deepEqual(state, { logTail: { from: 3, entries: [{ term: 2, value: 'c' }] } })
})

test('nextIndex and matchIndex are logged only for peers whose value changed', (t) => {
  const message: Message = {
    type: 'AppendEntriesResponse',
    source: 's3',
    dest: 's1',
    term: 2,
    success: true,
    matchIndex: 2,
    conflictTerm: 0,
    conflictIndex: 0,
    readRound: 0,
  }
  const logged = received(leader, message)
  t.deepEqual(logged.message, message)
  t.deepEqual(logged.state, {
    commitIndex: 2,
    lastApplied: 2,
    nextIndex: { s3: 3 },
    matchIndex: { s3: 2 },
  })
})

test('a leader that steps down logs the reset of its leader variables', (t) => {
  const logged = received(leader, {
    type: 'RequestVoteRequest',
    source: 's3',
    dest: 's1',
    term: 3,
    lastLogIndex: 0,
    lastLogTerm: 0,
    leadershipTransfer: false,
  })
  t.deepEqual(logged.actions, ['UpdateTerm', 'HandleRequestVoteRequest'])
  t.deepEqual(logged.state, {
    currentTerm: 3,
    votedFor: null,
    role: 'Follower',
    nextIndex: { s2: 1, s3: 1 },
  })
})

test('a truncated log is logged from the first replaced index', (t) => {
  const follower = recover(constants, 's1', { ...leader, currentTerm: 3, votedFor: null })
  const logged = received(follower, {
    type: 'AppendEntriesRequest',
    source: 's2',
    dest: 's1',
    term: 3,
    prevLogIndex: 1,
    prevLogTerm: 1,
    entries: [{ term: 3, value: 'x' }],
    leaderCommit: 0,
    readRound: 0,
  })
  t.deepEqual(logged.state, { logTail: { from: 2, entries: [{ term: 3, value: 'x' }] } })
})

test('a restart logs the recovered persistent state and the reset volatile state', (t) => {
  const after = recover(constants, 's1', { ...leader })
  t.deepEqual(restartLine(constants, { ...leader, commitIndex: 2 }, after), {
    server: 's1',
    action: 'Restart',
    state: {
      nextIndex: { s2: 1, s3: 1 },
      currentTerm: 2,
      votedFor: 's1',
      logLength: 2,
      lastLogTerm: 2,
      role: 'Follower',
      commitIndex: 0,
      lastApplied: 0,
    },
    sent: [],
  })
})

test('stateOf includes every variable, with defaults for those of other roles', (t) => {
  t.deepEqual(stateOf(constants, fresh), {
    currentTerm: 0,
    votedFor: null,
    role: 'Follower',
    log: [],
    snapshot: {
      lastIncludedIndex: 0,
      lastIncludedTerm: 0,
      configuration: { voters: ['s1', 's2', 's3'], newVoters: [], learners: [] },
    },
    commitIndex: 0,
    lastApplied: 0,
    heardFromLeader: false,
    votesGranted: [],
    leadershipTransfer: false,
    nextIndex: { s2: 1, s3: 1 },
    matchIndex: { s2: 0, s3: 0 },
    snapshotOffset: { s2: 0, s3: 0 },
    roundEnd: { s2: 0, s3: 0 },
    transferTarget: null,
    readRound: 0,
    readIndex: 0,
    readAcks: [],
    leaseWindow: 'Closed',
  })
  t.like(stateOf(constants, leader), {
    role: 'Leader',
    log: [
      { term: 1, value: 'a' },
      { term: 2, value: 'b' },
    ],
    nextIndex: { s2: 3, s3: 2 },
  })
})
