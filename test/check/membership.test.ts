/** Trace validation of elections and membership changes, including steps that are not logged. */
import test from 'ava'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { isFullRun, sweep } from '../Sweep.ts'
import { clusters, createTraceChecker, unexplainedLine } from './TestTraces.ts'
import { randomRun } from './randomRun.ts'

test('random runs with membership changes conform', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  const actions = new Set<string>()
  for (const [k, cluster] of sweep([...clusters, ...clusters, ...clusters].entries(), 2)) {
    const { header, steps } = randomRun({
      servers: ['s1', 's2', 's3', 's4', 's5'],
      initialVoters: ['s1', 's2', 's3'],
      ...cluster,
      steps: 400,
      seed: k + 1,
    })
    const lines = steps.map(({ line }) => line)
    t.deepEqual(check({ header, lines }), { conformance: 'conforms' }, `run ${String(k + 1)}`)
    for (const { action, actions: several = [] } of lines)
      for (const name of action === undefined ? several : [action]) actions.add(name)
  }
  if (!isFullRun) return
  for (const action of ['AddLearner', 'StartRound', 'ChangeConfiguration', 'AddServer'])
    t.true(actions.has(action), action)
  for (const action of ['AppendNewConfiguration', 'StepDown', 'TransferLeadership', 'TimeoutNow'])
    t.true(actions.has(action), action)
})

const deviatingLine = async (cluster: Partial<TraceHeader>, lines: readonly TraceLine[]) => {
  const header: TraceHeader = {
    format: 'raft-trace',
    version: 1,
    servers: ['s1', 's2', 's3'],
    ...cluster,
  }
  return unexplainedLine(createTraceChecker(await raftSpecification())({ header, lines }))
}

const vote = { type: 'RequestVoteRequest', lastLogIndex: 0, lastLogTerm: 0 } as const
const voteRequest = (dest: string) =>
  ({ ...vote, source: 's1', dest, term: 1, leadershipTransfer: false }) as const
const heartbeat = {
  type: 'AppendEntriesRequest',
  source: 's1',
  dest: 's2',
  term: 1,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [],
  leaderCommit: 0,
  readRound: 0,
} as const

/** s1 wins term 1 with the vote of s3 and sends a heartbeat to s2. */
const s1Leads: readonly TraceLine[] = [
  { server: 's1', action: 'Timeout', sent: [voteRequest('s2'), voteRequest('s3')] },
  { server: 's3', action: 'HandleRequestVoteRequest', message: voteRequest('s3') },
  {
    server: 's1',
    actions: ['HandleRequestVoteResponse', 'BecomeLeader', 'AppendEntries'],
    sent: [heartbeat],
  },
  { server: 's2', action: 'HandleAppendEntriesRequest', message: heartbeat },
]
const checkQuorum: Partial<TraceHeader> = { options: ['CheckQuorum'] }

test('leader contact may time out before an election without being logged', async (t) => {
  const timesOut: TraceLine = { server: 's2', action: 'Timeout', state: { role: 'Candidate' } }
  t.is(await deviatingLine(checkQuorum, [...s1Leads, timesOut]), null)
})

test('a follower that still hears from its leader cannot start an election', async (t) => {
  const hears: TraceLine = { server: 's2', state: { heardFromLeader: true } }
  const campaigns: TraceLine = { server: 's2', state: { heardFromLeader: true, currentTerm: 2 } }
  t.is(await deviatingLine(checkQuorum, [...s1Leads, hears]), null)
  t.is(await deviatingLine(checkQuorum, [...s1Leads, hears, campaigns]), 7)
})

const s3VoteRequest = {
  ...vote,
  source: 's3',
  dest: 's2',
  term: 2,
  leadershipTransfer: false,
} as const
const s3Campaigns: TraceLine = { server: 's3', action: 'Timeout', sent: [s3VoteRequest] }
const handled: TraceLine = {
  server: 's2',
  action: 'HandleRequestVoteRequest',
  message: s3VoteRequest,
  state: { currentTerm: 2 },
}
const disregarded: TraceLine = { ...handled, state: { currentTerm: 1 }, sent: [] }

test('with CheckQuorum, a vote request may be disregarded, or handled after an unlogged timeout', async (t) => {
  t.is(await deviatingLine(checkQuorum, [...s1Leads, s3Campaigns, disregarded]), null)
  t.is(await deviatingLine(checkQuorum, [...s1Leads, s3Campaigns, handled]), null)
  // A request that the server disregarded can be delivered again and then handled.
  const both = [...s1Leads, s3Campaigns, disregarded, handled]
  t.is(await deviatingLine(checkQuorum, both), null)
})

test('without CheckQuorum, disregarding a vote request is a benign deviation', async (t) => {
  t.is(
    await deviatingLine({}, [...s1Leads, s3Campaigns, disregarded]),
    'term-disregarded at line 7',
  )
})

const preVote = { ...voteRequest('s2'), type: 'PreVoteRequest' } as const
const { leadershipTransfer: _, ...preVoteRequest } = preVote
const grants = {
  type: 'PreVoteResponse',
  source: 's2',
  dest: 's1',
  term: 1,
  voteGranted: true,
} as const

test('a pre-candidate with a quorum of pre-votes may become a candidate without logging it', async (t) => {
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'BecomePreCandidate', sent: [preVoteRequest] },
    { server: 's2', action: 'HandlePreVoteRequest', message: preVoteRequest, sent: [grants] },
    { server: 's1', action: 'HandlePreVoteResponse', message: grants, sent: [] },
    { server: 's1', action: 'RequestVote', sent: [voteRequest('s3')] },
  ]
  t.is(await deviatingLine({ options: ['PreVote'] }, lines), null)
  t.is(await deviatingLine({ options: ['PreVote'] }, lines.toSpliced(2, 1)), 4)
  t.is(await deviatingLine({}, lines), 2)
})

const alone = { voters: ['s1'], newVoters: [], learners: [] }
const joint = { voters: ['s1'], newVoters: ['s1', 's2'], learners: [] }
const both = { voters: ['s1', 's2'], newVoters: [], learners: [] }
const joins: Partial<TraceHeader> = { options: ['JointConsensus'], initialVoters: ['s1'] }
const leads: TraceLine = { server: 's1', state: { role: 'Leader', configuration: alone } }
const changes: TraceLine = {
  server: 's1',
  action: 'ChangeConfiguration',
  args: { newVoters: ['s2', 's1'] },
  state: {
    configuration: joint,
    logTail: { from: 1, entries: [{ term: 1, configuration: joint }] },
  },
}
const completes: TraceLine = {
  server: 's1',
  action: 'HandleAppendEntriesResponse',
  state: { configuration: { voters: ['s2', 's1'], newVoters: [] }, commitIndex: 1 },
}
const s2Receives: TraceLine = {
  server: 's2',
  action: 'HandleAppendEntriesRequest',
  state: { configuration: { newVoters: ['s1', 's2'] } },
}

test('a leader may append the new configuration unlogged once the joint configuration commits', async (t) => {
  t.is(await deviatingLine(joins, [leads, changes, s2Receives, completes]), null)
  t.is(await deviatingLine(joins, [leads, changes, completes]), 4)
})

test('only the logged fields of a configuration are compared, and their order is ignored', async (t) => {
  const wrong: TraceLine = { ...changes, state: { configuration: { learners: ['s3'] } } }
  t.is(await deviatingLine(joins, [leads, wrong]), 3)
  const skips: TraceLine = { ...changes, state: { configuration: both } }
  t.is(await deviatingLine(joins, [leads, skips]), 'committed-by-earlier-voters at line 3')
})

test('the arguments of ChangeConfiguration may be omitted', async (t) => {
  const { args: _args, ...withoutArgs } = changes
  t.is(await deviatingLine(joins, [leads, withoutArgs, s2Receives, completes]), null)
})

test('a leader that removes itself may step down unlogged once the removal commits', async (t) => {
  const single: Partial<TraceHeader> = {
    options: ['SingleServerChanges', 'LeaderNoOp'],
    servers: ['s1', 's2'],
  }
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'Timeout' },
    { server: 's2', action: 'HandleRequestVoteRequest' },
    { server: 's1', action: 'HandleRequestVoteResponse', state: { role: 'Leader' } },
    { server: 's2', action: 'HandleAppendEntriesRequest', state: { logLength: 1 } },
    { server: 's1', action: 'HandleAppendEntriesResponse', state: { commitIndex: 1 } },
    { server: 's1', action: 'RemoveServer', args: { j: 's1' }, state: { logLength: 2 } },
    { server: 's2', action: 'HandleAppendEntriesRequest', state: { logLength: 2 } },
    { server: 's1', action: 'HandleAppendEntriesResponse', state: { role: 'Follower' } },
  ]
  t.is(await deviatingLine(single, lines), null)
  t.is(await deviatingLine(single, lines.toSpliced(6, 1)), 8)
})
