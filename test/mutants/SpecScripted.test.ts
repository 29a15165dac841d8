import test from 'ava'
import { type ClusterSettings, constantsSection } from '../../src/mapping/ModelConstants.ts'
import { serverIds } from '../../src/sim/Config.ts'
import type { State } from '../../src/tla/Tla.ts'
import { type Edit, loadSafetyModel } from '../spec/loadModel.ts'
import { sweep } from '../Sweep.ts'
import { editOf } from './Kill.ts'
import { largeClusterMutant, scriptedSpecMutants } from './SpecScripted.ts'

interface Script {
  readonly options: string
  /** The servers and the voters. By default, there are three servers, and all of them vote. */
  readonly cluster?: ClusterSettings
  /** TLA+ actions, in which the name of a server needs no quotes. */
  readonly steps: readonly (readonly string[])[]
}

/** Delivers a message. Its recipient first adopts its term, if that term is higher. */
const deliver = (type: string): readonly string[] =>
  [
    'IF m.term > currentTerm[m.dest] THEN UpdateTerm(m) ELSE UNCHANGED vars',
    `Handle${type}(m)`,
  ].map((action) => String.raw`\E m \in DOMAIN messages : m.type = "${type}" /\ ${action}`)
const rpc = (name: string, args: string): readonly string[] => [
  `${name}(${args})`,
  ...deliver(`${name}Request`),
  ...deliver(`${name}Response`),
]
const replicate = (i: string, count: number, ...followers: readonly string[]): readonly string[] =>
  followers.flatMap((j) => rpc('AppendEntries', `${i}, ${j}, ${count}`))
const win = (i: string, ...voters: readonly string[]): readonly string[] => [
  ...voters.flatMap((j) => rpc('RequestVote', `${i}, ${j}`)),
  `BecomeLeader(${i})`,
]
const elect = (i: string, ...voters: readonly string[]): readonly string[] => [
  `Timeout(${i})`,
  ...win(i, ...voters),
]
const commit = (index: number): readonly string[] => [
  `AdvanceCommitIndex(s1, ${index})`,
  'ApplyEntry(s1)',
]

const APPLIED_LATE = 'SingleServerChanges, ConfigurationAppliedLate, LeaderNoOp'
const COMMIT_NO_OP = [...elect('s1', 's2'), ...replicate('s1', 1, 's2'), ...commit(1)]

/** s1 removes s3 and s2, and commits a command alone. s2 has both changes but applies neither. */
const TWO_REMOVALS = [
  'RemoveServer(s1, s3)',
  ...replicate('s1', 2, 's3'),
  ...commit(2),
  'RemoveServer(s1, s2)',
  ...replicate('s1', 2, 's2'),
  ...commit(3),
  'ClientRequest(s1, "x")',
  ...commit(4),
]

const SCRIPTS: Readonly<Record<string, Script>> = {
  AcknowledgesUnwrittenReplacement: {
    options: 'AsynchronousStorage',
    steps: [
      [...elect('s1', 's3'), 'ClientRequest(s1, "x")', 'CompleteWrite(s1)'],
      [...elect('s3', 's2'), 'ClientRequest(s3, "y")', 'CompleteWrite(s3)'],
      [...replicate('s3', 1, 's1'), 'AdvanceCommitIndex(s3, 1)'],
      ['Restart(s1)', ...elect('s1', 's2')],
    ],
  },
  LeaderCommitCappedAtMatchIndex: {
    options: APPLIED_LATE,
    steps: [COMMIT_NO_OP, TWO_REMOVALS, elect('s2', 's3')],
  },
  TransferTargetCampaignsBeforeApplying: {
    options: `${APPLIED_LATE}, LeadershipTransfer`,
    steps: [
      COMMIT_NO_OP,
      ['TransferLeadership(s1, s2)', 'TimeoutNow(s1)', 'AbortTransfer(s1)'],
      TWO_REMOVALS,
      deliver('TimeoutNowRequest'),
      win('s2', 's3'),
    ],
  },
  JointConfigurationFollowsJoint: {
    options: 'JointConsensus',
    cluster: { servers: serverIds(4), initialVoters: ['s1'] },
    steps: [
      [...elect('s1'), 'ChangeConfiguration(s1, {s2, s3, s4})'],
      replicate('s1', 1, 's2', 's3', 's4'),
      [...commit(1), ...replicate('s1', 0, 's2')],
      [...elect('s2', 's1', 's3'), 'AppendNewConfiguration(s2)'],
      [...elect('s1', 's3', 's4'), 'ChangeConfiguration(s1, {s3})'],
      [...replicate('s1', 1, 's3'), ...commit(2)],
      ['Restart(s2)', 'Timeout(s2)', ...elect('s2', 's4')],
    ],
  },
  VoterIgnoresSnapshotLength: {
    options: 'Compaction',
    steps: [
      [...elect('s1', 's2'), 'ClientRequest(s1, "x")', 'ClientRequest(s1, "y")'],
      [...replicate('s1', 2, 's2'), ...replicate('s1', 1, 's3'), ...commit(2)],
      ['TakeSnapshot(s1)', ...elect('s3', 's1')],
    ],
  },
  LargeChangeSkipsOldVoters: {
    options: 'JointConsensus',
    cluster: { servers: serverIds(9), initialVoters: serverIds(3) },
    steps: [
      [...elect('s1', 's2'), 'ChangeConfiguration(s1, Server \\ {s3})'],
      [...replicate('s1', 1, 's4', 's5', 's6', 's7'), ...commit(1)],
      elect('s2', 's3'),
    ],
  },
}

const quoteServers = (text: string): string => text.replace(/\bs\d\b/g, '"$&"')

/** Returns true if every step of a script is enabled, and the last state violates the property. */
const violatesLeaderCompleteness = async (script: Script, edit?: Edit): Promise<boolean> => {
  const { options, cluster = { servers: serverIds(3) } } = script
  const steps = script.steps
    .flat()
    .map((step, k) => `Step${k} == (${quoteServers(step)}) /\\ Record`)
  const module = ['---- MODULE MCSafety ----', 'EXTENDS Safety', ...steps, '===='].join('\n')
  const constants = constantsSection(
    { ...cluster, options: options.split(', ') },
    { commands: ['x', 'y'] },
  )
  const model = await loadSafetyModel(`INIT SafetyInit  NEXT Step0  ${constants}`, (file, text) =>
    file === 'MCSafety.tla' ? module : (edit?.(file, text) ?? text),
  )
  return steps
    .reduce<readonly State[]>(
      (states, _, k) =>
        states.flatMap((state) => model.action(`Step${k}`).run([], state).slice(0, 1)),
      model.initialStates(),
    )
    .some((state) => !model.predicate('LeaderCompleteness')(state))
}

for (const mutant of sweep([...scriptedSpecMutants, largeClusterMutant], 1))
  test(`a script violates Leader Completeness only if ${mutant.describe}`, async (t) => {
    const script = SCRIPTS[mutant.name]
    if (script === undefined) throw new Error(`${mutant.name} has no script`)
    t.true(await violatesLeaderCompleteness(script, editOf(mutant)))
    t.false(await violatesLeaderCompleteness(script))
  })
