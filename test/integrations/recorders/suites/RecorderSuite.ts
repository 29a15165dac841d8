/** Describes a test of a recorder or a trace reader, in which a real program writes the traces. */
import { resolve } from 'node:path'
import { runOrThrow } from '../../../../scripts/running/Process.ts'

/** A bug that the program has, and that its trace must show. */
export interface ExpectedBug {
  readonly what: string
  /** Matches the names of the deviations and the violated safety rules that the bug causes. */
  readonly pattern: RegExp
  /** A seed that reproduces the bug. It always runs, regardless of `--seeds`. */
  readonly seed: number
}

/** A Go test that runs the checker itself, which exercises the recorder's `go test` integration. */
export interface GoTest {
  /** Returns the `env` arguments that run the test for the given number of steps. */
  readonly args: (steps: number) => readonly string[]
  readonly flags: readonly string[]
  readonly passes: boolean
  /** A string that the test's output must contain. */
  readonly expectedOutput: string
}

/** A fixed run. */
export interface Scenario {
  /** The `env` arguments that run the program. */
  readonly args: readonly string[]
  /** The safety rule that the run must violate. Without this or `inconclusive`, the run must pass. */
  readonly violates?: string
  /** Matches the reason for which the run must be inconclusive. */
  readonly inconclusive?: RegExp
  /** Whether the run must pass `progress` or must not. By default, `progress` does not run. */
  readonly passesProgress?: boolean
}

/**
 * Returns two scenarios for `progress`, in which three servers first commit a command. In `idle`, they
 * then exchange only heartbeats. In `dead-majority`, both followers stop, and the leader appends 12 commands.
 */
export const endings = (
  args: (ending: 'idle' | 'dead-majority') => readonly string[],
): Readonly<Record<string, Scenario>> => ({
  idle: { args: args('idle'), passesProgress: true },
  'dead-majority': { args: args('dead-majority'), passesProgress: false },
})

export interface RecordedCluster {
  /** The cluster's name, which is also the name of its trace directory. */
  readonly name: string
  /** Runs the cluster and writes its trace to an empty directory, as one file or one per server. */
  readonly log?: (directory: string, seed: number, steps: number) => Promise<unknown>
  /** Without a bug, every trace must pass. */
  readonly bug?: ExpectedBug
  /** For each feature or fault that the runs must exercise, a pattern that some trace must match. */
  readonly features?: Readonly<Record<string, RegExp>>
  /** The number of seeds that run regardless of `--seeds`, so that all `features` occur. */
  readonly minSeeds?: number
  /** Runs in addition to those of the seeds, keyed by the names of their trace directories. */
  readonly scenarios?: Readonly<Record<string, Scenario>>
  readonly goTest?: GoTest
}

export interface RecorderSuite {
  readonly name: string
  /** Builds the program and returns its clusters. Throws if a tool fails. */
  readonly prepare: () => Promise<readonly RecordedCluster[]>
}

/** Runs `env` with the given arguments, and records to a directory. Throws if the program fails. */
export const runRecorded = (directory: string, args: readonly string[]): Promise<string> =>
  runOrThrow('env', [`RAFT_TRACE=${resolve(directory)}`, ...args])

/**
 * Returns a function that runs a program with its recorder enabled.
 *
 * @param args Returns the `env` arguments that run the program.
 */
export const recorded =
  (args: (seed: number, steps: number) => readonly string[]) =>
  (directory: string, seed: number, steps: number): Promise<string> =>
    runRecorded(directory, args(seed, steps))
