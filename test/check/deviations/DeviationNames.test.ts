/** Accepting a harmless deviation must not hide bugs that look similar. */
import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { headerOf } from '../../../src/sim/Simulation.ts'
import { configOf, linesOf } from '../../mutants/killByCheck.ts'
import { mutants } from '../../mutants/mutants.ts'

for (const [name, accepted, reported] of [
  [
    'AcknowledgesItsLastIndex',
    'AppendEntriesResponse.matchIndex',
    'AppendEntriesResponse.Acknowledged',
  ],
  ['PreVoteForAnyLog', 'PreVoteResponse.voteGranted', 'PreVoteResponse.UpToDate'],
  ['ElectionWithoutPreVotes', 'BecomeCandidate.servers', 'BecomeCandidate.voteGranted'],
  ['PreVoteRefusalCounts', 'BecomeCandidate.servers', 'BecomeCandidate.voteGranted'],
  ['UnionGrantsPreVotes', 'BecomeCandidate.servers', 'BecomeCandidate.voteGranted'],
  ['EqualLogRefused', 'RequestVoteResponse.voteGranted', 'RequestVoteResponse.Refused'],
  ['CampaignersRefuseOneAnother', 'PreVoteResponse.voteGranted', 'PreVoteResponse.Refused'],
] as const)
  test(`the bug ${name} is detected even if ${accepted} is accepted`, async (t) => {
    const mutant = mutants.find((one) => one.name === name) ?? t.fail(`no mutant is named ${name}`)
    const config = configOf(3, mutant)
    const header = { ...headerOf(config, { name }), accept: [accepted] }
    const lines = [header, ...linesOf(config, mutant.replaces)]
    const { explanation } = await checkTrace(lines.map((line) => JSON.stringify(line)).join('\n'))
    t.true(explanation.includes(`"accept":["${reported}"]`), explanation)
  })

test('a pre-vote granted despite a current leader is not blamed on an up-to-date log', async (t) => {
  const asks = { source: 's2', dest: 's1', term: 2, lastLogIndex: 1, lastLogTerm: 1 }
  const heartbeat = {
    source: 's3',
    dest: 's1',
    term: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [],
    leaderCommit: 0,
  }
  const initial = {
    s2: {
      currentTerm: 1,
      role: 'Follower',
      commitIndex: 0,
      lastApplied: 0,
      votedFor: 's3',
      log: [{ term: 1, value: 'x' }],
    },
    s3: { currentTerm: 2, role: 'Follower', votedFor: null, log: [] },
  }
  const lines = [
    {
      format: 'raft-trace',
      version: 1,
      servers: ['s1', 's2', 's3'],
      options: ['PreVote'],
      inFlight: 'unknown',
      initial,
    },
    { server: 's2', action: 'BecomePreCandidate' },
    { server: 's1', action: 'HandleAppendEntriesRequest', message: heartbeat },
    {
      server: 's1',
      action: 'HandlePreVoteRequest',
      message: asks,
      state: { heardFromLeader: true },
      sent: [{ type: 'PreVoteResponse', voteGranted: true }],
    },
  ]
  const { explanation } = await checkTrace(lines.map((line) => JSON.stringify(line)).join('\n'))
  t.true(explanation.includes('"accept":["PreVoteResponse.voteGranted"]'), explanation)
})

test('a witness conforms if it logs entries without commands, and the report suggests doing so', async (t) => {
  const leader = { currentTerm: 1, role: 'Leader', commitIndex: 0, log: [{ term: 1, value: 'x' }] }
  const s1 = { ...leader, nextIndex: { s2: 1 }, matchIndex: { s2: 0 } }
  const request = { source: 's1', term: 1, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0 }
  const receiving = (entry: object) =>
    checkTrace(
      [
        { format: 'raft-trace', version: 1, servers: ['s1', 's2'], initial: { s1 } },
        { server: 's1', action: 'AppendEntries' },
        {
          server: 's2',
          action: 'HandleAppendEntriesRequest',
          message: { ...request, entries: [entry] },
        },
      ]
        .map((line) => JSON.stringify(line))
        .join('\n'),
    )
  t.like(await receiving({ term: 1 }), { verdict: 'conforms' })
  t.regex((await receiving({ term: 1, value: 'metadata' })).explanation, /If s2 is a witness/)
})
