import { readFileSync, readdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import { runScenario } from '../../../src/sim/scenario/Scenario.ts'
import { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { headerText, lineText } from '../../../src/trace/Write.ts'
import { PACKAGE_ROOT } from '../../../src/cli/io/PackagePaths.ts'

const traces = new URL('traces/scenarios/', PACKAGE_ROOT)

const files = readdirSync(fileURLToPath(traces), { recursive: true, encoding: 'utf8' })
  .map((name) => name.replaceAll('\\', '/'))
  .filter((name) => name.endsWith('.scenario'))
  .sort()

const output = (text: string): string => {
  const result = runScenario(text)
  return result._tag === 'Left' ? `${result.left.line}: ${result.left.message}` : result.right.text
}

test('scenario files exist for the main examples of the paper and the dissertation', (t) => {
  const required = [
    'LeaderElection/Wins',
    'LeaderElection/AnotherLeaderAppears',
    'LeaderElection/NobodyWins',
    'LeaderElection/SplitVote',
    'LogReplication/ConflictingSuffix',
    'LogReplication/ConflictingSuffixWithHint',
    'LogReplication/Figure7',
    'LogReplication/DuplicatedAndReordered',
    'Commitment/Figure8d',
    'Commitment/Figure8e',
    'Restart/LeaderWithUncommittedEntry',
    'PreVote/ReturnsWithPreVote',
    'PreVote/ReturnsWithoutPreVote',
    'PreVote/AloneMayBlock',
    'CheckQuorum/LeaderStepsDown',
    'CheckQuorum/RemovedServer',
    'CheckQuorum/RemovedServerUnchecked',
    'LeadershipTransfer/HandsOver',
    'LeadershipTransfer/TimesOut',
    'LeadershipTransfer/TimeoutNowComesLate',
    'Membership/ConfigurationRolledBack',
    'Membership/LeaderRemovesItself',
    'Membership/NewServerCatchesUp',
    'JointConsensus/Figure10',
    'JointConsensus/Figure11',
    'JointConsensus/RecoveredJointConfiguration',
    'SingleServerChanges/ChangeAfterOwnCommit',
  ]
  t.deepEqual(
    required.filter((name) => !files.includes(`${name}.scenario`)),
    [],
  )
})

for (const file of files) {
  const text = readFileSync(new URL(file, traces), 'utf8')

  test(`${file} produces a well-formed trace`, (t) => {
    const result = runScenario(text)
    if (result._tag === 'Left') return t.fail(result.left.message)
    t.true(TraceHeader.is(JSON.parse(headerText(result.right.header))))
    t.true(result.right.lines.length > 0)
    for (const line of result.right.lines) t.true(TraceLine.is(JSON.parse(lineText(line))))
  })
}

test('Figure 8: an entry from term 2 on a majority is committed only with an entry from term 4', (t) => {
  const committed = (file: string): readonly number[] => {
    const result = runScenario(readFileSync(new URL(file, traces), 'utf8'))
    const lines = result._tag === 'Right' ? result.right.lines : []
    return lines.flatMap(({ state }) => (state?.commitIndex ?? 0) || [])
  }
  t.is(Math.max(...committed('Commitment/Figure8d.scenario')), 1)
  t.is(Math.max(...committed('Commitment/Figure8e.scenario')), 3)
})

/** Returns the highest term in a scenario's trace, and the winner of each election in order. */
const elections = (file: string) => {
  const result = runScenario(readFileSync(new URL(file, traces), 'utf8'))
  const lines = result._tag === 'Right' ? result.right.lines : []
  return {
    term: Math.max(...lines.map(({ state }) => state?.currentTerm ?? 0)),
    leaders: lines.flatMap(({ server, state }) => (state?.role === 'Leader' ? [server] : [])),
  }
}

test('a server that rejoins after a partition deposes the leader only without PreVote', (t) => {
  t.deepEqual(elections('PreVote/ReturnsWithPreVote.scenario'), { term: 1, leaders: ['s1'] })
  t.deepEqual(elections('PreVote/ReturnsWithoutPreVote.scenario'), { term: 5, leaders: ['s1'] })
})

test('with PreVote alone, a leader that receives no responses prevents a new election', (t) => {
  t.deepEqual(elections('PreVote/AloneMayBlock.scenario'), { term: 1, leaders: ['s1'] })
})

test('a delayed TimeoutNow wastes a term, and its recipient does not become leader', (t) => {
  const late = elections('LeadershipTransfer/TimeoutNowComesLate.scenario')
  t.deepEqual(late, { term: 3, leaders: ['s1', 's1'] })
})

test('Figure 10: only one of two candidates in the same term becomes leader', (t) => {
  t.deepEqual(elections('JointConsensus/Figure10.scenario').leaders, ['s3', 's1'])
})

test('a removed server deposes the leader unless CheckQuorum is enabled', (t) => {
  t.deepEqual(elections('CheckQuorum/RemovedServer.scenario').leaders, ['s1'])
  t.deepEqual(elections('CheckQuorum/RemovedServerUnchecked.scenario').leaders, ['s1', 's1'])
})

const NO_EFFECT_CASES: readonly (readonly [text: string, output: RegExp])[] = [
  [
    'cluster s1 joining s2 with JointConsensus\nquietly timeout s1\nchange s1 to s1',
    /s1 is asked to change the voters to \{s1\}, with no effect: these servers are already the voters\n$/,
  ],
  [
    'cluster s1 s2\nquietly timeout s1; deliver\nremove s2 through s1',
    /s1 is asked to remove s2, with no effect: membership changes require JointConsensus or SingleServerChanges\n$/,
  ],
  [
    'cluster s1 s2 with SingleServerChanges\nremove s2 through s1',
    /s1 is asked to remove s2, with no effect: s1 is not the leader\n$/,
  ],
  [
    'cluster s1 joining s2 with SingleServerChanges\nquietly timeout s1\nadd learner s2 through s1',
    /s1 is asked to add learner s2, with no effect: s1 has not yet committed an entry from its own term\n$/,
  ],
  [
    'cluster s1 joining s2 with JointConsensus, CatchUp\nquietly timeout s1\nchange s1 to s1 s2',
    /change the voters to \{s1 s2\}, with no effect: s2 has not caught up\n$/,
  ],
  [
    'cluster s1 s2 with LeadershipTransfer\nquietly timeout s1; deliver; transfer s1 to s2\ntransfer s1 to s2',
    /s1 is asked to transfer leadership to s2, with no effect: s1 is transferring leadership to s2\n$/,
  ],
  [
    'cluster s1 s2 with LeadershipTransfer, JointConsensus\nquietly timeout s1; deliver; transfer s1 to s2\nchange s1 to s1',
    /change the voters to \{s1\}, with no effect: s1 is transferring leadership to s2\n$/,
  ],
  [
    'cluster s1 s2 with SingleServerChanges, LeaderNoOp\nquietly timeout s1; deliver; remove s1 through s1\nremove learner s2 through s1',
    /s1 is asked to remove learner s2, with no effect: s1 is no longer a voter\n$/,
  ],
  [
    'cluster s1 s2 joining s3 with JointConsensus\nquietly timeout s1; deliver; change s1 to s1 s3\nadd s3 through s1',
    /s1 is asked to add s3, with no effect: another membership change is in progress\n$/,
  ],
  [
    'cluster s1 joining s2 s3 with SingleServerChanges, LeaderNoOp, CatchUp\nquietly timeout s1\nadd s2 through s1',
    /s1 is asked to add s2, with no effect: s2 has not caught up\n$/,
  ],
  [
    'cluster s1\nquietly timeout s1\ntimeout s1',
    /s1 times out, with no effect: s1 is already the leader\n$/,
  ],
  [
    'cluster s1 joining s2\ntimeout s2',
    /s2 times out, with no effect: s2 is not a voter and cannot/,
  ],
  [
    'cluster s1 s2\nlapse s1',
    /minimum election timeout, with no effect: s1 has no recent contact with a leader\n$/,
  ],
  [
    'cluster s1 s2\nround s2 through s1',
    /a catch-up round for s2, with no effect: s1 is not the leader\n$/,
  ],
  ['cluster s1 s2 with ReadIndex, LeaderNoOp\nread s1', /no effect: s1 is not the leader\n$/],
  ['cluster s1\nquietly timeout s1\nlapse s1', /no effect: a leader steps down .* CheckQuorum\n$/],
  ['cluster s1 with CheckQuorum\nquietly timeout s1\nlapse s1', /s1 is a quorum by itself\n$/],
  ['cluster s1\nquietly timeout s1\nexpire s1', /no effect: s1 has no lease\n$/],
  ['cluster s1\nquietly timeout s1\nabort s1', /s1 is not transferring leadership\n$/],
]

test('the narration explains why a command has no effect', (t) => {
  NO_EFFECT_CASES.forEach(([text, message]) => t.regex(output(text), message, text))
})

test('a crash can interrupt the step that starts a membership change', (t) => {
  t.regex(
    output(
      'cluster s1 joining s2 with JointConsensus\nquietly timeout s1\nchange s1 to s1 s2 crash after persisting\nshow s1',
    ),
    /crashes after persisting its state, before sending any message\ns1 {2}term 1 {2}down .*\{s1\}\+\{s1 s2\}/,
  )
})

test('a step persists all of its changes before it sends, so a crash after a send loses none', (t) => {
  const late = (point: string): string =>
    output(
      `cluster s1 s2 with ConfigurationAppliedLate\nquietly timeout s1; deliver; client s1 x; deliver\nheartbeat s1\ndeliver s1 s2 crash ${point}\nrestart s2\nshow s2\nheartbeat s1\ndeliver s1 s2`,
    )
  const restarted = (point: string): string => late(point).replace(/^.*s2 restarts/s, '')
  t.regex(restarted('before persisting'), /commit 0 {2}\[1:x\]\n/)
  t.regex(restarted('after sending 1'), /commit 1 {2}\[1:x\]\n/)
  t.notRegex(restarted('after sending 1'), /applies/)
})

test('the trace header of a scenario lists its servers, initial voters, and options', (t) => {
  const result = runScenario('cluster s1 s2 joining s3 with PreVote, LeaderNoOp\nshow s3')
  t.true(result._tag === 'Right')
  if (result._tag === 'Right')
    t.like(result.right.header, {
      servers: ['s1', 's2', 's3'],
      initialVoters: ['s1', 's2'],
      options: ['LeaderNoOp', 'PreVote'],
    })
})

test('running a scenario preserves comments and blank lines and replaces the narration', (t) => {
  const scenario = '# One.\n\ncluster s1 s2\n----\nold\nolder\n\n# Two.\n\ncrash s1\nshow s1'
  t.is(
    output(scenario),
    `# One.

cluster s1 s2
----
2 servers start as followers in term 0 with empty logs

# Two.

crash s1
show s1
----
s1 crashes
s1  term 0  down  commit 0  []
`,
  )
  t.is(output(output(scenario)), output(scenario))
})

const ERROR_CASES: readonly (readonly [text: string, message: RegExp])[] = [
  ['', /^1: a scenario must start with: cluster ID\.\.\./],
  ['# prose\ntimeout s1\n', /^2: a scenario must start with/],
  [
    'cluster s1 s1',
    /^1: a cluster needs at least one voter and unique server IDs; expected one of:/,
  ],
  ['cluster s1 #', /^1: invalid server ID #; use only letters, digits, and underscores/],
  ['cluster s1 with Magic', /^1: unknown option Magic; expected one of ConflictHint, LeaderNoOp/],
  ['cluster s1\ncluster s2', /^2: a scenario can have only one cluster command/],
  ['cluster s1 s2\n\ntimeout s3', /^3: unknown server s3; expected one of s1, s2/],
  ['cluster s1 s2\nexplode s1', /^2: invalid command "explode s1"; expected one of:/],
  ['cluster s1 s2\ntimeout', /^2: invalid command/],
  ['cluster s1 s2\ntimeout s1 s2', /^2: invalid command/],
  ['cluster s1 s2\nshow s3', /^2: unknown server s3/],
  ['cluster s1 s2\nshow crash before persisting', /^2: invalid command/],
  [
    'cluster s1 s2\ndeliver',
    /^2: no matching message is in flight; the network contains:\nno messages in flight/,
  ],
  ['cluster s1 s2\ntimeout s1\ndeliver s2 s1', /^3: no matching message .*\ns1 -> s2: RequestVote/],
  ['cluster s1 s2\ntimeout s1\ndeliver s1 s2 Vote', /^3: unknown message type Vote/],
  ['cluster s1 s2\ndeliver s1', /^2: select messages with FROM TO/],
  ['cluster s1 s2\ncrash s1\ntimeout s1', /^3: s1 is down; restart it first/],
  ['cluster joining s1', /^1: a cluster needs at least one voter and unique server IDs/],
  ['cluster s1 joining s1', /^1: a cluster needs at least one voter and unique server IDs/],
  [
    'cluster s1 with JointConsensus, SingleServerChanges',
    /^1: JointConsensus and SingleServerChanges are mutually exclusive/,
  ],
  [
    'cluster s1 with AsynchronousStorage, ConfigurationAppliedLate',
    /^1: ConfigurationAppliedLate requires synchronous log writes/,
  ],
  ['cluster s1 s2\ntransfer s1 s2', /^2: invalid command/],
  ['cluster s1 s2\ntransfer s1 to s2 s3', /^2: invalid command/],
  ['cluster s1 s2\nchange s1 to', /^2: invalid command/],
  ['cluster s1 s2\nadd s2 to s1', /^2: invalid command/],
  ['cluster s1 s2\nadd learner through s1', /^2: invalid command/],
  ['cluster s1 s2\nround learner s2 through s1', /^2: invalid command/],
  ['cluster s1 s2\nabort', /^2: invalid command/],
  ['cluster s1 s2\nlapse s3', /^2: unknown server s3/],
  ['cluster s1\nstrike', /^2: invalid command/],
  [
    'cluster s1\nstrike Quorum',
    /^2: cannot disable unknown rule Quorum; expected one of SingleVote/,
  ],
  ['cluster s1\nstrike SingleVote\nstrike UpToDate', /^3: SingleVote is already disabled/],
  ['cluster s1 s2\nquietly timeout s1; explode', /^2: invalid command "explode"/],
]

test('an error in a scenario is reported with its line number', (t) => {
  ERROR_CASES.forEach(([text, message]) => t.regex(output(text), message, text))
})

test('a line can hold several commands, and quietly suppresses their narration', (t) => {
  t.is(
    output('cluster s1\n\nquietly timeout s1; client s1 x\n\nshow; messages\n'),
    `cluster s1
----
1 server starts as a follower in term 0 with an empty log

quietly timeout s1; client s1 x

show; messages
----
s1  term 1  leader  commit 1  [1:x]
no messages in flight
`,
  )
})

test('a heartbeat timeout is narrated by the requests that it sends', (t) => {
  const result = runScenario(
    [
      'cluster s1 s2 s3 with Compaction',
      'quietly timeout s1; deliver',
      'quietly client s1 x; exchange s1 s2',
      'quietly snapshot s1',
      '',
    ].join('\nheartbeat s1\n'),
  )
  t.deepEqual(result._tag === 'Right' && result.right.text.match(/^s1 .*/gm), [
    's1 reaches its heartbeat timeout, with no effect: s1 is not the leader',
    's1 sends heartbeats',
    's1 sends a heartbeat to s2 and unacknowledged entries to s3',
    's1 sends a heartbeat to s2 and a snapshot chunk to s3',
  ])
})

test('a command that enables no action is narrated but adds no trace line', (t) => {
  const result = runScenario('cluster s1 s2 s3\nclient s1 x\nheartbeat s1\n')
  t.true(result._tag === 'Right')
  if (result._tag === 'Right') {
    t.regex(result.right.text, /s1 receives client command x, with no effect: s1 is not the leader/)
    t.deepEqual(result.right.lines, [])
  }
})

testProp(
  'any scenario text either regenerates to a fixed point or reports an error with a line',
  [
    fc.array(
      fc.oneof(
        fc.constantFrom(
          'cluster s1 s2 s3',
          '',
          '----',
          '# x',
          'timeout s1',
          'timeout s2',
          'deliver',
          'lapse s1',
          'transfer s1 to s2',
          'abort s1',
          'change s1 to s1 s2',
          'add learner s3 through s1',
        ),
        fc.constantFrom(
          'client s1 x',
          'drop * *',
          'quietly timeout s3; deliver',
          'crash s1',
          'restart s1',
          'show',
          'messages',
        ),
        fc.string(),
      ),
    ),
  ],
  (t, lines) => {
    const options = 'PreVote, CheckQuorum, LeadershipTransfer, JointConsensus'
    const text = [`cluster s1 s2 s3 with ${options}`, ...lines].join('\n')
    const once = output(text)
    if (runScenario(text)._tag === 'Right') t.is(output(once), once)
    else t.regex(once, /^\d+: /)
  },
)
