import test from 'ava'
import { emptyDisk, recover } from '../../../src/raft/Disk.ts'
import { fromEntries } from '../../../src/raft/Log.ts'
import type { Message } from '../../../src/raft/Message.ts'
import { constantsOf, forEachPeer, type Server } from '../../../src/raft/Server.ts'
import { step } from '../../../src/raft/step.ts'
import { describeDecision } from '../../../src/sim/scenario/describeDecision.ts'
import { sentIn } from '../../../src/trace/Observe.ts'
import { leaderRole } from '../../raft/Fixtures.ts'

const constants = constantsOf(['s1', 's2', 's3'], {
  initialVoters: ['s1', 's2'],
  options: ['PreVote', 'CheckQuorum', 'LeadershipTransfer'],
})

const follower: Server = recover(constants, 's1', {
  ...emptyDisk(constants),
  currentTerm: 3,
  log: fromEntries([{ term: 2, value: 'x' }]),
})

const leader: Server = {
  ...follower,
  votedFor: 's1',
  role: leaderRole({
    nextIndex: forEachPeer(constants, 's1', 2),
    matchIndex: forEachPeer(constants, 's1', 0),
  }),
}

const inContact: Server = { ...follower, role: { _tag: 'Follower', heardFromLeader: true } }

const envelope = { source: 's2', dest: 's1', lastLogIndex: 1, lastLogTerm: 2 } as const

const preVote = (term: number, lastLogTerm = 2): Message => ({
  ...envelope,
  type: 'PreVoteRequest',
  term,
  lastLogTerm,
})

const vote = (term: number, lastLogTerm = 2): Message => ({
  ...envelope,
  type: 'RequestVoteRequest',
  term,
  lastLogTerm,
  leadershipTransfer: false,
})

const timeoutNow = (term: number): Message => ({
  type: 'TimeoutNowRequest',
  source: 's2',
  dest: 's1',
  term,
})

/** Delivers a message to the server, and returns the narration of the server's decision. */
const decisionOn = (server: Server, message: Message): string => {
  const { effects } = step(constants, server, { _tag: 'Receive', message })
  const response = sentIn(effects).find(({ type }) => /Response$/.test(type))
  return describeDecision(constants, server, message, response).join()
}

test('the narration explains why a pre-vote is denied', (t) => {
  t.is(decisionOn(follower, preVote(4)), 'grants a pre-vote to s2')
  t.is(decisionOn(follower, preVote(2)), 'denies the pre-vote: its own term 3 is higher')
  t.is(decisionOn(leader, preVote(4)), 'denies the pre-vote: it is the leader')
  t.is(decisionOn(inContact, preVote(4)), 'denies the pre-vote: it is in contact with a leader')
  const voted = { ...follower, votedFor: 's3' }
  t.is(decisionOn(voted, preVote(3)), 'denies the pre-vote: it already voted for s3')
  t.is(
    decisionOn(follower, preVote(4, 1)),
    'denies the pre-vote: its own log is more up-to-date (lastLogIndex 1, lastLogTerm 2)',
  )
})

test('the narration explains why a vote is denied', (t) => {
  t.is(decisionOn(follower, vote(3)), 'votes for s2')
  t.is(decisionOn(follower, vote(2)), 'denies its vote: its own term 3 is higher')
  t.is(
    decisionOn({ ...follower, votedFor: 's3' }, vote(3)),
    'denies its vote: it already voted for s3',
  )
  t.is(
    decisionOn(follower, vote(3, 1)),
    'denies its vote: its own log is more up-to-date (lastLogIndex 1, lastLogTerm 2)',
  )
})

test('the narration explains why a RequestVote request is disregarded', (t) => {
  t.is(
    decisionOn(inContact, vote(4)),
    'disregards the request and keeps its term: it is in contact with a leader',
  )
  t.is(decisionOn(leader, vote(4)), 'disregards the request and keeps its term: it is the leader')
})

test('the narration explains why TimeoutNow does not start an election', (t) => {
  t.is(decisionOn(follower, timeoutNow(3)), '')
  t.is(decisionOn(follower, timeoutNow(2)), 'does not start an election: its own term 3 is higher')
  t.is(decisionOn(leader, timeoutNow(3)), 'does not start an election: it is already the leader')
  const learner = { ...follower, id: 's3' }
  t.is(
    describeDecision(constants, learner, { ...timeoutNow(3), dest: 's3' }, undefined).join(),
    'does not start an election: it is not a voter',
  )
})
