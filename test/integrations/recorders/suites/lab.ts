/**
 * Tests the `init --lab` recorder on a sample solution to the course labs. The correct solution
 * must pass, and the checker must find each injected bug that the lab's own tests miss. Requires
 * Go.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runOrThrow } from '../../../../scripts/running/Process.ts'
import {
  endings,
  type ExpectedBug,
  type GoTest,
  recorded,
  type RecordedCluster,
  type RecorderSuite,
} from './RecorderSuite.ts'
import { compileGo, withRecorder } from './Tools.ts'

const LAB = join('test', 'integrations', 'recorders', 'lab')

type Replacement = readonly [text: string, by: string]

/** The two edits that `init --lab` asks the student to make. */
const RECORDER_EDITS: readonly Replacement[] = [
  ['mu        sync.Mutex', 'mu        labrpc.Mutex'],
  ['\tgo rf.ticker()', '\trf.mu.Record(rf)\n\tgo rf.ticker()'],
]

interface InjectedBug extends ExpectedBug {
  readonly name: string
  readonly errors: readonly Replacement[]
  /** The flags of the sample solution's tests that the bug needs. */
  readonly design?: readonly string[]
}

/** Makes the sample solution take snapshots, call from helper goroutines, and append no-ops. */
const FULL_DESIGN = ['-snapshot-every=4', '-helpers', '-no-ops']

export const INJECTED_BUGS: readonly InjectedBug[] = [
  {
    name: 'vote-not-persisted',
    what: 'votedFor is not persisted',
    errors: [['{rf.currentTerm, rf.votedFor, rf.log,', '{rf.currentTerm, -1, rf.log,']],
    pattern: /Restart.votedFor-cleared/,
    seed: 1,
  },
  {
    name: 'vote-forgotten',
    what: 'a follower clears votedFor when it hears from the leader',
    errors: [['rf.role = Follower\n', 'rf.role, rf.votedFor = Follower, -1\n']],
    pattern: /HandleAppendEntriesRequest.votedFor-cleared/,
    seed: 1,
  },
  {
    name: 'vote-not-recorded',
    what: 'a server grants a vote without setting votedFor',
    errors: [['\t\trf.votedFor = args.CandidateId\n', '']],
    pattern: /VoteRetention|HandleRequestVoteRequest.votedFor/,
    seed: 1,
  },
  {
    name: 'match-kept',
    what: 'a reelected leader does not reset matchIndex',
    errors: [['\t\t\trf.matchIndex[j] = 0\n', '']],
    pattern: /matchIndex-higher/,
    seed: 25,
  },
  {
    name: 'old-term-counted',
    what: 'a leader commits an entry from an earlier term by counting replicas',
    errors: [[' && rf.entry(n).Term == rf.currentTerm; n--', '; n--']],
    pattern: /CommitOwnTerm|earlier-commit-repeated|commitIndex-higher/,
    seed: 25,
  },
  {
    name: 'truncated',
    what: 'a stale request truncates newer entries',
    errors: [
      ['Term != entry.Term {', 'Term != entry.Term || index > rf.commitIndex {'],
      // Let nextIndex drop below matchIndex, so that the leader resends the truncated entries.
      [
        'max(rf.matchIndex[i]+1, min(rf.nextIndex[i], args.PrevLogIndex))',
        'max(1, args.PrevLogIndex)',
      ],
    ],
    pattern: /AcknowledgedEntriesKept|log-shorter/,
    seed: 1,
  },
  {
    name: 'stale-snapshot',
    what: 'a follower installs a duplicate snapshot and lowers its commitIndex',
    errors: [
      ['args.LastIncludedIndex > rf.commitIndex', 'args.LastIncludedIndex >= rf.lastIncludedIndex'],
    ],
    pattern: /commit-index-lowered|HandleInstallSnapshotRequest.commitIndex-lower/,
    design: FULL_DESIGN,
    seed: 17,
  },
]

const replaceIn = (file: string, replacements: readonly Replacement[]): void => {
  const text = readFileSync(file, 'utf8')
  const missing = replacements.find(([part]) => text.split(part).length !== 2)
  if (missing !== undefined)
    throw new Error(`${file}: expected exactly one occurrence of ${missing[0]}`)
  writeFileSync(
    file,
    replacements.reduce((now, [part, by]) => now.replace(part, by), text),
  )
}

/** These flags select only TestRaft, to verify that the recorder still runs TestConformance. */
const flags = ['-test.skip=', '-test.run=TestRaft', '-test.v']

/**
 * Sets up a copy of the lab as a student would, injects a bug by applying the replacements in
 * `errors`, and compiles the lab's tests. Returns the path of the executable.
 */
const buildLab = async (name: string, errors: readonly Replacement[]): Promise<string> => {
  const directory = await withRecorder(LAB, `lab-${name}`, '--lab')
  replaceIn(join(directory, 'raft', 'raft.go'), [...RECORDER_EDITS, ...errors])
  return compileGo(directory, 'tests', 'raft')
}

/** An expected result of `go test`, which runs with the given environment variables. */
type TestResult = Pick<GoTest, 'passes' | 'expectedOutput'> & { readonly env?: readonly string[] }

/** Returns the cluster that runs `command`, which is a compiled test followed by its flags. */
const clusterOf = (
  name: string,
  command: readonly string[],
  result?: TestResult,
): RecordedCluster => {
  const args = (seed: number, steps: number) => [
    ...command,
    // Skip the check inside the Go test, because the traces of all seeds are checked together
    // later. The separate `goTest` run exercises TestConformance.
    '-test.skip=Conformance',
    `-seed=${String(seed)}`,
    `-rounds=${String(Math.ceil(steps / 50))}`,
  ]
  const testArgs = (steps: number) => [...(result?.env ?? []), ...args(1, steps)]
  return {
    name: `lab-${name}`,
    log: recorded(args),
    ...(result && { goTest: { args: testArgs, flags, ...result } }),
  }
}

const TEST_RESULTS: Readonly<Record<string, TestResult>> = {
  'vote-forgotten': {
    passes: false,
    expectedOutput: 'HandleAppendEntriesRequest.votedFor-cleared',
  },
}

/** Lets a stale response lower matchIndex. That is benign, so it fails only with `--strict`. */
export const MATCH_FALLS: Replacement = [
  'max(rf.matchIndex[i], args.PrevLogIndex+len(args.Entries))',
  'args.PrevLogIndex + len(args.Entries)',
]

export const lab: RecorderSuite = {
  name: 'lab',
  prepare: async () => {
    const right = await buildLab('right', [])
    await runOrThrow(await compileGo(join(right, '..', '..'), 'tests', 'labrpc'), [])
    const inTerm1 = await buildLab('term-1', [['votedFor: -1,', 'currentTerm: 1, votedFor: -1,']])
    // The suite runs `check` on each scenario's trace, so TestConformance would only repeat that.
    const oneRun = ['-test.skip=Conformance', '-rounds=10']
    const clusters: RecordedCluster[] = [
      {
        ...clusterOf('right', [right], {
          passes: true,
          expectedOutput: 'warning: raft.AppendEntriesReply.Sender is unknown',
        }),
        scenarios: {
          'starts-in-term-1': { args: [inTerm1, ...oneRun] },
          kills: { args: [right, ...oneRun, '-kills'] },
          'kills-with-snapshots': { args: [right, ...oneRun, ...FULL_DESIGN, '-kills'] },
          ...endings((ending) => [right, ...oneRun, `-ending=${ending}`]),
        },
      },
      {
        ...clusterOf('right-full', [right, ...FULL_DESIGN]),
        features: {
          'a snapshot that a server takes': /"TakeSnapshot"/,
          'a snapshot that a leader sends': /"HandleInstallSnapshotResponse".*"done":true/,
          'a restart from a snapshot': /"Restart".*"lastIncludedIndex":[1-9]/,
          'the reply to a vote request': /"sent":.*"RequestVoteResponse"/,
          'the reply to entries': /"sent":.*"AppendEntriesResponse"/,
          'the reply to a snapshot': /"sent":.*"InstallSnapshotResponse"/,
          'a no-op': /"ClientRequest".*"value":"<nil>"/,
          'a vote that a helper goroutine receives': /"HandleRequestVoteResponse"/,
        },
      },
      clusterOf('match-falls', [await buildLab('match-falls', [MATCH_FALLS]), ...FULL_DESIGN], {
        env: ['RAFT_CHECK_FLAGS=--strict'],
        passes: false,
        expectedOutput: 'match-index-lowered',
      }),
    ]
    for (const { name, errors, design = [], ...bug } of INJECTED_BUGS) {
      const command = [await buildLab(name, errors), ...design]
      clusters.push({ ...clusterOf(name, command, TEST_RESULTS[name]), bug })
    }
    return clusters
  },
}
