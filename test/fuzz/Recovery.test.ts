/** Tests each phase of the recovery on the core, with and without a liveness bug. */
import test from 'ava'
import { none } from 'fp-ts/lib/Option.js'
import { finishStep, recover } from '../../src/fuzz/Recovery.ts'
import { handlerOf, type ScheduleView } from '../../src/fuzz/Schedule.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import { HandleInstallSnapshotRequest, InstallSnapshot } from '../../src/raft/Compaction.ts'
import { membersOf } from '../../src/raft/Configuration.ts'
import { BecomeLeader, HandleRequestVoteRequest } from '../../src/raft/LeaderElection.ts'
import { HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import { serverIds } from '../../src/sim/Config.ts'
import type { AdapterInput } from '../../src/trace/Adapter.ts'
import { onlyIf } from '../../scripts/mutants/Patch.ts'
import { uncheckedCore } from './uncheckedCore.ts'

type Cluster = ReturnType<typeof uncheckedCore>

const clusterOf = (size: number, options: readonly OptionName[], rules?: Rules): Cluster =>
  uncheckedCore({ servers: serverIds(size), options }, rules)

/** Returns the symptom and the outages of a stuck cluster, and otherwise the kind of the result. */
const outcomeOf = ({ run }: Cluster) => {
  const result = run(recover)
  if (result.kind !== 'stuck') return result.kind
  const outages = result.phases.map(({ down, cut }) => [...down, ...cut.map((it) => it.join('->'))])
  return { symptom: result.symptom, outages }
}

/** Lets the cluster elect a leader, and gives that leader inputs whose messages are lost. */
const withLeaderInputs = (cluster: Cluster, inputs: readonly Omit<AdapterInput, 'server'>[]) => {
  cluster.run(recover)
  cluster.run(function* ({ servers, statusOf }) {
    for (const server of servers.filter((id) => statusOf(id).role === 'Leader'))
      for (const input of inputs) yield { server, ...input }
  })
  return cluster
}

test('a candidate that needs every vote is stuck with a bare quorum', (t) => {
  const rules: Rules = {
    BecomeLeader: (constants, s, parameters) =>
      s.role._tag === 'Candidate' && s.role.votesGranted.length === constants.servers.length
        ? BecomeLeader(constants, s, parameters)
        : none,
  }
  t.deepEqual(outcomeOf(clusterOf(5, [], rules)), { symptom: 'no-leader', outages: [['s1', 's2']] })
  t.is(outcomeOf(clusterOf(2, [], rules)), 'recovered')
})

test('a voter that rejects every shorter log is stuck with the second bare quorum', (t) => {
  const rules: Rules = {
    HandleRequestVoteRequest: (constants, s, { m }) =>
      HandleRequestVoteRequest(constants, s, {
        m: 'lastLogIndex' in m && m.lastLogIndex < s.log.length ? { ...m, lastLogTerm: -1 } : m,
      }),
  }
  const commands = ['a', 'b'].map((v) => ({ action: 'ClientRequest', args: { v } }) as const)
  t.like(outcomeOf(withLeaderInputs(clusterOf(3, [], rules), commands)), {
    symptom: 'no-leader',
    outages: [['s2'], ['s1']],
  })
  t.is(outcomeOf(withLeaderInputs(clusterOf(3, []), commands)), 'recovered')
})

test('a leader that never steps down is stuck under a partial partition', (t) => {
  const rules: Rules = { QuorumContactLapsed: () => none }
  const options = ['PreVote', 'CheckQuorum'] as const
  t.deepEqual(outcomeOf(clusterOf(3, options, rules)), {
    symptom: 'leader-without-quorum',
    outages: [['s1'], ['s2->s1', 's1->s2', 's3->s2']],
  })
  t.deepEqual(outcomeOf(clusterOf(5, options, rules)), {
    symptom: 'leader-without-quorum',
    outages: [
      ['s1', 's2'],
      ['s4', 's3->s1', 's3->s2', 's1->s3', 's2->s3'],
    ],
  })
  for (const size of [3, 5]) t.is(outcomeOf(clusterOf(size, options)), 'recovered')
  t.is(outcomeOf(clusterOf(3, ['CheckQuorum'], rules)), 'recovered')
})

test('a follower that ignores leaderCommit is stuck once every server is up', (t) => {
  const rules: Rules = {
    HandleAppendEntriesRequest: (constants, s, { m }) =>
      HandleAppendEntriesRequest(constants, s, {
        m: 'leaderCommit' in m ? { ...m, leaderCommit: 0 } : m,
      }),
  }
  t.deepEqual(outcomeOf(clusterOf(3, [], rules)), {
    symptom: 'member-lags',
    outages: [['s1'], []],
  })
})

/** Returns a cluster whose leader has added a learner after taking a snapshot. */
const joiningAfterSnapshot = (rules: Rules, ...options: readonly OptionName[]): Cluster =>
  withLeaderInputs(
    uncheckedCore(
      {
        servers: serverIds(2),
        initialVoters: ['s1'],
        options: ['SingleServerChanges', 'Compaction', ...options],
      },
      rules,
    ),
    [{ action: 'TakeSnapshot' }, { action: 'AddLearner', args: { j: 's2' } }],
  )

const snapshotsIn = ({ lines }: Cluster): number =>
  lines.filter(({ action }) => action === 'TakeSnapshot').length

test('a recovery takes no snapshot for a new server that ignores one which omits it', (t) => {
  const ignoring: Rules = {
    HandleInstallSnapshotRequest: onlyIf(
      HandleInstallSnapshotRequest,
      (s, { m }) => 'configuration' in m && membersOf(m.configuration).includes(s.id),
    ),
  }
  const faulty = joiningAfterSnapshot(ignoring, 'ConfigurationAppliedLate')
  t.like(outcomeOf(faulty), { symptom: 'member-lags' })
  const correct = joiningAfterSnapshot({}, 'ConfigurationAppliedLate')
  t.is(outcomeOf(correct), 'recovered')
  t.deepEqual([faulty, correct].map(snapshotsIn), [1, 1])
})

test('with late configurations, a leader that holds back a snapshot which omits a member gets a new one', (t) => {
  const holdingBack: Rules = {
    InstallSnapshot: onlyIf(InstallSnapshot, ({ snapshot }, { j }) =>
      membersOf(snapshot.configuration).includes(j),
    ),
  }
  const late = joiningAfterSnapshot(holdingBack, 'ConfigurationAppliedLate')
  t.deepEqual([outcomeOf(late), snapshotsIn(late)], ['recovered', 2])
  t.like(outcomeOf(joiningAfterSnapshot(holdingBack)), { symptom: 'member-lags' })
})

test('a deadlock of the specification is not a stuck cluster', (t) => {
  // s1 commits and applies its own removal, but s2 never learns of the commit and needs its vote.
  const cluster = withLeaderInputs(
    clusterOf(2, ['SingleServerChanges', 'ConfigurationAppliedLate']),
    [{ action: 'RemoveServer', args: { j: 's1' } }],
  )
  cluster.run(function* (view) {
    yield { server: 's1', action: 'AppendEntries', args: { j: 's2', n: 1 } }
    yield { server: 's1', action: 'ClientRequest', args: { v: 'lost' } }
    for (let k = 0; k < 2; k++)
      for (const envelope of view.network.history().slice(-1)) yield handlerOf(envelope)
  })
  t.is(outcomeOf(cluster), 'unknown')
})

const dropsStaleRequests: Rules = {
  HandleRequestVoteRequest: onlyIf(HandleRequestVoteRequest, (s, { m }) => m.term >= s.currentTerm),
}

/** Has a leader send `n` entries to `j`, and delivers the response. */
function* sendEntries(view: ScheduleView, server: string, j: string, n: number) {
  yield { server, action: 'AppendEntries', args: { j, n } } as const
  for (const recipient of [j, server]) {
    for (const envelope of view.network.history().slice(-1)) yield handlerOf(envelope)
    yield* finishStep(view, recipient)
  }
}

for (const [when, steps] of [
  [
    'the others have applied',
    [
      ['s1', 1],
      ['s3', 1],
      ['s3', 0],
    ],
  ],
  ['is not committed', []],
] as const)
  test(`a recovery keeps the quorum of a late configuration that ${when}`, (t) => {
    const options = ['SingleServerChanges', 'ConfigurationAppliedLate'] as const
    const cluster = withLeaderInputs(clusterOf(3, options, dropsStaleRequests), [
      { action: 'RemoveServer', args: { j: 's1' } },
    ])
    cluster.run(function* (view) {
      for (const [j, n] of steps) yield* sendEntries(view, 's2', j, n)
    })
    const since = cluster.lines.length
    t.is(outcomeOf(cluster), 'recovered')
    // Leader s2 would be the first to go down, but s3 is no quorum without it.
    t.like(
      cluster.lines.slice(since).find(({ action }) => action === 'ClientRequest'),
      { server: 's2', state: { currentTerm: 1 } },
    )
  })

test('a candidate keeps timing out until it overtakes a voter that drops its stale requests', (t) => {
  // s1 restarts with the only copy of the entry that adds s2, which does not campaign until it has that entry.
  const cluster = withLeaderInputs(
    uncheckedCore(
      { servers: serverIds(2), initialVoters: ['s1'], options: ['SingleServerChanges'] },
      dropsStaleRequests,
    ),
    [{ action: 'AddServer', args: { j: 's2' } }, { action: 'Restart' }],
  )
  cluster.run(function* () {
    const message = {
      type: 'RequestVoteResponse',
      source: 's1',
      dest: 's2',
      term: 30,
      voteGranted: false,
    } as const
    yield { server: 's2', action: 'UpdateTerm', received: { message, note: message } }
  })
  t.is(outcomeOf(cluster), 'recovered')
})

test('a cluster that commits commands but stays joint has not recovered', (t) => {
  const change = { action: 'ChangeConfiguration', args: { newVoters: ['s1'] } } as const
  const outcomeWith = (rules: Rules) =>
    outcomeOf(withLeaderInputs(clusterOf(2, ['JointConsensus'], rules), [change]))
  t.like(outcomeWith({ AppendNewConfiguration: () => none }), { symptom: 'stays-joint' })
  t.is(outcomeWith({}), 'recovered')
})
