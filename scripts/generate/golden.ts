/**
 * Generates the golden traces: short behaviors of the specification, each of which shows what its name
 * says. They are made by the `generate` command, which records its command line in each header.
 */
import type { Io } from '../../src/cli/io/Io.ts'
import { nodeIo } from '../../src/cli/io/nodeIo.ts'
import { main } from '../../src/cli/program.ts'

const tla = String.raw

/** The arguments of `generate` for one trace. */
interface GoldenTrace {
  /** The value of `--options`. */
  readonly options?: string
  /** The lines of the goal, which are joined with spaces. */
  readonly goal: readonly string[]
}

/** The traces, keyed by their paths in `traces/golden` without the extension. */
const GOLDEN_TRACES: Readonly<Record<string, GoldenTrace>> = {
  'elections/first-leader': { goal: [tla`\E i \in Server : BecomeLeader(i)`] },
  'elections/split-vote': {
    goal: [tla`\A i \in Server : role[i] = "Candidate" /\ currentTerm[i] = 1`],
  },
  'elections/two-leaders': {
    goal: [tla`\E i, j \in Server : i # j /\ role[i] = "Leader" /\ role[j] = "Leader"`],
  },
  'elections/pre-vote': { options: 'PreVote', goal: [tla`\E i \in Server : BecomeLeader(i)`] },
  'replication/commit': { goal: [tla`\E i \in Server : commitIndex[i] > 0`] },
  'replication/applied-everywhere': { goal: [tla`\A i \in Server : lastApplied[i] > 0`] },
  'replication/truncation': {
    goal: [
      tla`\E i \in Server : \E k \in 1..Len(log[i]) :`,
      tla`k > Len(log'[i]) \/ log'[i][k] # log[i][k]`,
    ],
  },
  // §5.4.1: a server that has not voted denies its vote to a candidate with a shorter log.
  'safety/election-restriction': {
    goal: [
      tla`\E m \in DOMAIN messages : HandleRequestVoteRequest(m) /\ m.term = currentTerm[m.dest]`,
      tla`/\ votedFor'[m.dest] = Nil`,
    ],
  },
  // Figure 8(c): an entry from an earlier term is on a majority, but could still be overwritten.
  'safety/figure-8': {
    goal: [
      tla`\E i, j \in Server : \E k \in 1..Min(Len(log[i]), Len(log[j])) : role[i] = "Leader"`,
      tla`/\ log[i][k].term < log[j][k].term /\ log[j][k].term < currentTerm[i] /\ commitIndex[i] < k`,
      tla`/\ IsQuorum({i} \cup {p \in Peers(i) : matchIndex[i][p] >= k}, InitialConfiguration)`,
    ],
  },
  'membership/joint-consensus': {
    options: 'JointConsensus',
    goal: [tla`\E i \in Server : IsJoint(LatestConfiguration(i, commitIndex[i]))`],
  },
  'membership/leader-removed': {
    options: 'JointConsensus',
    goal: [tla`\E i \in Server : StepDown(i)`],
  },
  'membership/single-server-removed': {
    options: 'SingleServerChanges',
    goal: [tla`\E i \in Server : Voters(LatestConfiguration(i, commitIndex[i])) # Server`],
  },
  'compaction/snapshot-installed': {
    options: 'Compaction',
    goal: [tla`\E i \in Server : InstallsSnapshot(i)`],
  },
  'compaction/snapshot-over-conflict': {
    options: 'Compaction',
    goal: [
      tla`\E i \in Server : LET s == snapshot'[i] IN InstallsSnapshot(i)`,
      tla`/\ s.lastIncludedIndex <= LastIndex(i) /\ TermAt(i, s.lastIncludedIndex) # s.lastIncludedTerm`,
    ],
  },
}

/** Runs `generate` and returns its standard output. Throws if the command fails. */
const generate = async (io: Io, { options, goal }: GoldenTrace): Promise<string> => {
  const trace: string[] = []
  const messages: string[] = []
  const args = [...(options === undefined ? [] : ['--options', options]), '--goal', goal.join(' ')]
  const code = await main(['generate', ...args], {
    ...io,
    stdout: (lines) => Promise.resolve(void trace.push(...lines)),
    stderr: (lines) => void messages.push(...lines),
  })
  if (code !== 0) throw new Error(`generate ${args.join(' ')} failed:\n${messages.join('\n')}`)
  return `${trace.join('\n')}\n`
}

/** Returns the content of every golden trace, keyed by its path in `traces/golden`. */
export const golden = async (): Promise<ReadonlyMap<string, string>> => {
  const io = nodeIo()
  const texts = new Map<string, string>()
  for (const [name, trace] of Object.entries(GOLDEN_TRACES))
    texts.set(`${name}.ndjson`, await generate(io, trace))
  return texts
}
