/**
 * A Raft as students write it, with the recorder of `init --lab`: a right one, and the same with
 * errors that the tests of such a lab do not find. Needs Go.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { compiled, withRecorder } from './go.ts'
import type { Bug, LibraryCluster, GoTest, Peer } from './Peer.ts'
import { recorded } from './tools.ts'

const LAB = join('test', 'integrations', 'recorders', 'lab')

type Replaced = readonly [text: string, by: string]

/** What `init --lab` says is left to the author. */
const RECORDED: readonly Replaced[] = [
  ['mu        sync.Mutex', 'mu        labrpc.Mutex'],
  ['\tgo rf.ticker()', '\trf.mu.Record(rf)\n\tgo rf.ticker()'],
]

interface Wrong extends Bug {
  readonly name: string
  readonly shows: RegExp
  readonly errors: readonly Replaced[]
}

const WRONG: readonly Wrong[] = [
  {
    name: 'vote-not-persisted',
    what: 'the vote is not on disk',
    errors: [['{rf.currentTerm, rf.votedFor, rf.log}', '{rf.currentTerm, -1, rf.log}']],
    shows: /Restart.votedFor/,
    seed: 1,
  },
  {
    name: 'vote-forgotten',
    what: 'the vote is forgotten when the leader is heard',
    errors: [['rf.role = Follower\n', 'rf.role, rf.votedFor = Follower, -1\n']],
    shows: /HandleAppendEntriesRequest.votedFor/,
    seed: 1,
  },
  {
    name: 'match-kept',
    what: 'a new leader keeps matchIndex of its last term',
    errors: [['\t\t\trf.matchIndex[j] = 0\n', '']],
    shows: /NextIndexAboveMatchIndex/,
    seed: 25,
  },
  {
    name: 'match-falls',
    what: 'a late answer lowers matchIndex',
    errors: [
      [
        'max(rf.matchIndex[i], args.PrevLogIndex+len(args.Entries))',
        'args.PrevLogIndex + len(args.Entries)',
      ],
    ],
    shows: /MatchIndexMonotonic/,
    seed: 1,
  },
  {
    name: 'old-term-counted',
    what: 'an entry of an earlier term is committed by counting',
    errors: [[' && rf.log[n].Term == rf.currentTerm; n--', '; n--']],
    shows: /CommitsOwnTerm/,
    seed: 25,
  },
  {
    name: 'truncated',
    what: 'a late request removes what it does not know of',
    errors: [
      ['Term != entry.Term {', 'Term != entry.Term || index > rf.commitIndex {'],
      // So that the leader sends it again.
      [
        'max(rf.matchIndex[i]+1, min(rf.nextIndex[i], args.PrevLogIndex))',
        'max(1, args.PrevLogIndex)',
      ],
    ],
    shows: /KeepsAcknowledged/,
    seed: 1,
  },
]

const replaceIn = (file: string, replaced: readonly Replaced[]): void => {
  const text = readFileSync(file, 'utf8')
  const missing = replaced.find(([part]) => text.split(part).length !== 2)
  if (missing !== undefined) throw new Error(`${file} has not once: ${missing[0]}`)
  writeFileSync(
    file,
    replaced.reduce((now, [part, by]) => now.replace(part, by), text),
  )
}

/** The verdict is told though `-run` does not ask for it. */
const flags = ['-test.skip=', '-test.run=TestRaft', '-test.v']

/** Makes a lab as a student would, and compiles its tests. */
const built = async (
  name: string,
  errors: readonly Replaced[],
  verdict?: Pick<GoTest, 'passes' | 'says'>,
): Promise<LibraryCluster> => {
  const folder = await withRecorder(LAB, `lab-${name}`, '--lab')
  replaceIn(join(folder, 'raft', 'raft.go'), [...RECORDED, ...errors])
  const program = await compiled(folder, 'tests', 'raft')
  const args = (seed: number, steps: number) => [
    program,
    // The runs of all seeds are checked together afterwards; `goTest` tries that test.
    '-test.skip=Conformance',
    `-seed=${String(seed)}`,
    `-rounds=${String(Math.ceil(steps / 50))}`,
  ]
  return {
    name: `lab-${name}`,
    log: recorded(args),
    ...(verdict && { goTest: { args: (steps) => args(1, steps), flags, ...verdict } }),
  }
}

export const lab: Peer = {
  name: 'lab',
  prepare: async () => {
    const clusters = [await built('right', [], { passes: true, says: ': conforms' })]
    for (const { name, errors, ...bug } of WRONG) {
      const verdict =
        name === 'vote-forgotten' ? { passes: false, says: bug.shows.source } : undefined
      clusters.push({ ...(await built(name, errors, verdict)), bugs: [bug] })
    }
    return clusters
  },
}
