import test from 'ava'
import {
  LeaderContactLapsed,
  quorumContact,
  QuorumContactLapsed,
} from '../../src/raft/CheckQuorum.ts'
import { type Configuration, stable } from '../../src/raft/Configuration.ts'
import { emptyDisk, recover } from '../../src/raft/Disk.ts'
import { fromEntries } from '../../src/raft/Log.ts'
import { constantsOf, type Server } from '../../src/raft/Server.ts'
import {
  aCandidate,
  aFollower,
  aFollowerWithContact,
  aLeader,
  aPreCandidate,
  configurationEntry,
  entries,
  leaderRole,
  run,
  threeServers,
} from './Fixtures.ts'

const constants = threeServers({ CheckQuorum: true })

// Dissertation §4.2.3
test('LeaderContactLapsed clears heardFromLeader and does not reset the election timer', (t) => {
  const fields = { currentTerm: 2, votedFor: 's2', log: entries(1), commitIndex: 1 }
  t.deepEqual(run(LeaderContactLapsed, aFollowerWithContact(fields), {}, constants), {
    server: aFollower(fields),
    effects: [],
  })
})

test('LeaderContactLapsed is enabled only for a follower that has heard from a leader', (t) => {
  const leader = aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 })
  ;[aFollower(), aPreCandidate(['s1']), aCandidate(['s1']), leader].forEach((s) => {
    t.is(run(LeaderContactLapsed, s, {}, constants), null)
  })
})

// Dissertation §6.2
test('bug 11: a leader that loses contact with a quorum steps down and keeps its term and vote', (t) => {
  const kept = { currentTerm: 3, votedFor: 's1', log: entries(1, 3), commitIndex: 1 }
  const s = aLeader({ s2: 2, s3: 2 }, { s2: 1, s3: 0 }, kept)
  const transferring = {
    ...s,
    role: leaderRole({
      nextIndex: { s2: 2, s3: 2 },
      matchIndex: { s2: 1, s3: 0 },
      transferTarget: 's2',
    }),
  }
  const after = { server: aFollower(kept), effects: [] }
  t.deepEqual(run(QuorumContactLapsed, s, {}, constants), after)
  t.deepEqual(run(QuorumContactLapsed, transferring, {}, constants), after)
})

test('QuorumContactLapsed is enabled only for a leader with CheckQuorum', (t) => {
  const leader = aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 })
  t.is(run(QuorumContactLapsed, leader, {}, threeServers()), null)
  t.is(run(QuorumContactLapsed, aFollower(), {}, constants), null)
  t.is(run(QuorumContactLapsed, aCandidate(['s1']), {}, constants), null)
})

test('a leader that is the only voter never loses its quorum, but a non-voting leader can', (t) => {
  const alone = constantsOf(['s1'], { options: ['CheckQuorum'] })
  t.is(run(QuorumContactLapsed, aLeader({}, {}), {}, alone), null)
  const outside = aLeader(
    { s2: 1, s3: 1 },
    { s2: 0, s3: 0 },
    { currentTerm: 1, log: [configurationEntry(1, stable(['s2']))] },
  )
  t.not(run(QuorumContactLapsed, outside, {}, constants), null)
})

const ids = ['s1', 's2', 's3', 's4', 's5']
const five = constantsOf(ids)

const leaderOf = (configuration: Configuration): Server =>
  recover(five, 's1', {
    ...emptyDisk(five),
    log: fromEntries([{ term: 1, configuration }]),
  })

const contact = (configuration: Configuration, responseTimes: Readonly<Record<string, number>>) =>
  quorumContact(five, leaderOf(configuration), new Map(Object.entries(responseTimes)), 100)

test('quorumContact returns the latest time since which a quorum has responded', (t) => {
  t.is(contact(stable(ids), { s2: 10, s3: 40, s4: 30, s5: 20 }), 30)
  t.is(contact(stable(['s1', 's2', 's3']), { s2: 10, s3: 40, s4: 90, s5: 90 }), 40)
})

test('quorumContact returns the current time if the leader is a quorum by itself', (t) => {
  t.is(contact(stable(['s1']), { s2: 10 }), 100)
})

test('quorumContact requires both majorities of a joint configuration', (t) => {
  const joint = { voters: ['s1', 's2', 's3'], newVoters: ['s1', 's4', 's5'], learners: [] }
  t.is(contact(joint, { s2: 10, s3: 40, s4: 30, s5: 20 }), 30)
  t.is(contact(joint, { s2: 10, s3: 20, s4: 30, s5: 40 }), 20)
})

test('quorumContact counts neither learners nor a leader outside the configuration', (t) => {
  t.is(contact(stable(['s2', 's3', 's4']), { s2: 10, s3: 40, s4: 30, s5: 99 }), 30)
  const withLearner = { voters: ['s1', 's2', 's3'], newVoters: [], learners: ['s4'] }
  t.is(contact(withLearner, { s2: 10, s3: 20, s4: 99 }), 20)
})

test('quorumContact returns negative infinity if no quorum has ever responded', (t) => {
  t.is(contact(stable(['s1', 's2', 's3']), {}), Number.NEGATIVE_INFINITY)
})
