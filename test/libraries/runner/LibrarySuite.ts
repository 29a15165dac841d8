/**
 * Describes the Raft libraries under test: how to run them, and their known bugs and deviations.
 */
import type { TableSection } from './sections.ts'

/** The path of the compiled `raft-conformance` executable. */
export const PROGRAM = 'build/src/cli/bin.js'

/** The result of tracking a bug down in the library's source code. */
export interface BugAnalysis {
  readonly section: TableSection
  /** The file and line numbers of the bug in the released package. */
  readonly code: string
  /** True if the bug can lose a committed entry or make servers apply different entries. */
  readonly losesData: boolean
  /** The link to the upstream issue or to our own report, from `issueLink` or `reportLink`. */
  readonly report?: string
  /** The names of the matching bugs in the bug gallery. */
  readonly like?: readonly string[]
}

/**
 * A bug in a released version of a library. If it has no `seed` or `savedTrace`, the bug
 * gallery must reproduce it.
 */
export interface LibraryBug {
  /** A short description, for the summary and `docs/results/bugs-found.md`. */
  readonly what: string
  /** Matches the names of the deviations and the violated safety rules that the bug causes. */
  readonly pattern?: RegExp
  /** True if the bug causes no findings other than those that `pattern` matches. */
  readonly isContained?: boolean
  /** A seed that reproduces the bug. It always runs, regardless of `--seeds`. */
  readonly seed?: number
  /**
   * A trace that shows the bug, from `savedTracePath`. If the cluster has an adapter, the trace's
   * inputs are replayed and the new trace is checked.
   */
  readonly savedTrace?: string
  /**
   * For a liveness bug, the action that a server fails to take in the saved trace. That trace
   * still passes, so `fuzz` has to detect the bug instead of `check`.
   */
  readonly missingAction?: string
  /**
   * The bug's cause in the library's source code. Required if the cluster appears in the table.
   */
  readonly analysis?: BugAnalysis
}

/** Returns the path of one of our bug reports, relative to `docs/results`. */
export const reportLink = (name: string): string => `reports/${name}.md`

/** Returns the path of a saved trace, relative to the repository. */
export const savedTracePath = (name: string): string => `traces/peers/${name}.ndjson`

/** Returns the URL of a GitHub issue or pull request. */
export const issueLink = (repository: string, number: number): string =>
  `https://github.com/${repository}/issues/${number}`

export interface GoTest {
  /** Returns the `env` arguments that run the test for the given number of steps. */
  readonly args: (steps: number) => readonly string[]
  readonly flags: readonly string[]
  readonly passes: boolean
  /** A string that the test's output must contain. */
  readonly expectedOutput: string
}

/**
 * One version of a library, which corresponds to one row of the table in
 * `docs/results/implementations.md`.
 */
export interface Library {
  readonly name: string
  readonly version: string
  readonly language: string
  /**
   * True if the library assumes FIFO links. Passing a gallery run that reorders or duplicates
   * messages then proves nothing.
   */
  readonly isOrdered?: boolean
  /**
   * For each gallery bug whose symptom is harmless in this library, the reason why it is harmless.
   */
  readonly excused?: Readonly<Record<string, string>>
}

/** A runnable cluster of one library version, with its expected results. */
export interface LibraryCluster {
  /** The cluster's name, which is also the name of its trace directory. */
  readonly name: string
  /** The table row that this cluster's results count toward, if any. */
  readonly library?: Library
  /** Runs the cluster and writes its trace to an empty directory, as one file or one per server. */
  readonly log: (folder: string, seed: number, steps: number) => Promise<unknown>
  /** The deviations to accept that are intended and safe, but not in the catalog. */
  readonly accept?: readonly string[]
  /**
   * The known bugs of this version. Each bug's seed or saved trace must reproduce it, and every trace
   * must either pass or fail because of these bugs.
   */
  readonly bugs?: readonly LibraryBug[]
  /** For each feature or fault that the runs must exercise, a pattern that some trace must match. */
  readonly features?: Readonly<Record<string, RegExp>>
  /** The number of seeds that run regardless of `--seeds`, so that all `features` occur. */
  readonly minSeeds?: number
  /**
   * True if `drive` writes the traces. It logs every input itself, so its declarations are not
   * audited. The audit would mistake a library's wrong quorum for a missing line.
   */
  readonly isDriven?: boolean
  /** True if the traces record enough state for the checker to detect any corrupted value. */
  readonly logsFullState?: boolean
  /**
   * A Go test that runs the checker itself, which exercises the recorder's `go test` integration.
   */
  readonly goTest?: GoTest
  /** The command line of the cluster's adapter, for `fuzz --adapter`. */
  readonly adapter?: string
  /** True if the adapter must also pass a short run of `fuzz`. */
  readonly walks?: boolean
}

/** A group of clusters that can be selected by name on the command line. */
export interface LibrarySuite {
  readonly name: string
  /** Builds or installs the library and returns its clusters. Throws if a required tool fails. */
  readonly prepare: () => Promise<readonly LibraryCluster[]>
}
