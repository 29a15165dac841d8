/**
 * Describes a Raft library under test. The strings in a description are Markdown. The pages of
 * `docs/results` quote the public bugs, and summarize the `restrictions`.
 */
import type { ProcessResult } from '../../../scripts/running/Process.ts'
import type { RunResult } from '../../../src/fuzz/AdapterRun.ts'
import type { OptionName } from '../../../src/raft/Constants.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'

/** A harness for a library that can be run one step at a time. */
export interface SteppedHarness {
  /** The shell command that starts the adapter. */
  readonly adapter: string
  /**
   * True if the adapter runs the library's recorder from `integrations/recorders`. After each run, the
   * directory in `RAFT_TRACE` must hold the recorder's trace of that run and no other trace. A file
   * named `torn` exempts a run in which a crash separated two effects that the recorder treats as one.
   */
  readonly hasRecorder?: true
}

/** A harness for a library with its own threads. It drives the network, and records a trace. */
export interface ThreadedHarness {
  /** Runs a cluster under the faults that the seed selects, and writes its trace to an empty directory. */
  readonly record: (directory: string, seed: number) => Promise<unknown>
}

export interface LibraryBug {
  /** A sentence without a final period. */
  readonly title: string
  /**
   * `safety` if the bug can lose a committed entry, apply different entries or serve a stale read in
   * ordinary use, and `other` for any other harm. A finding with no observed harm has `none`. It
   * explains failed runs, but the pages do not count it as a bug.
   */
  readonly impact: 'safety' | 'other' | 'none'
  /**
   * `reading` if we learned of the bug from the source or an upstream report, even if a run showed
   * it later. `tool` needs a record of a failed run: a gallery test, a saved trace, a failure in
   * any version of `results.json` that only this bug explains, or the commit that added the bug.
   * Without one, use `unknown`.
   */
  readonly foundBy: 'tool' | 'reading' | 'unknown'
  /** Whether the latest release has the bug. For a `newerVersion`, `status` gives the evidence. */
  readonly latestRelease: 'affected' | 'fixed' | 'unknown'
  /**
   * True if a public upstream issue, pull request or commit describes both the bug and its impact.
   * Only then may the site and the package describe it (see `private/reports/README.md`). A trigger that
   * upstream does not know belongs in the report, because `title`, `details` and `code` are published.
   */
  readonly isPublic: boolean
  /** The conditions and the impact. It says whether the impact was observed or inferred. */
  readonly details: string
  /** The files and lines in the released package. */
  readonly code: string
  /** "No report found", or a link to the upstream issue. */
  readonly status: string
  /** Matches the first failure of a run that shows the bug: a safety rule, a deviation, `stuck` or `crash`. */
  readonly pattern?: RegExp
  /**
   * Returns true if a failed run of an adapter has this bug's cause. It narrows a `pattern` that other
   * bugs could match too, such as `stuck`.
   */
  readonly condition?: (run: RunResult) => boolean
  /** The same for a recorded trace. It gets the lines of one file, which end with the failing one. */
  readonly traceCondition?: (lines: readonly TraceLine[]) => boolean
  /** The gallery tests that show the bug. */
  readonly galleryTests?: readonly string[]
  /** The name of our report in `private/reports`, without the extension. */
  readonly report?: string
  /**
   * Runs the bug's stand-alone program against the released package, or against a copy with our
   * fix. The program exits with 1 and prints `REPRODUCED` if the bug occurs, and otherwise with 0.
   */
  readonly reproduce: (isFixed: boolean) => Promise<ProcessResult>
  /** True if we offer no fix. Only a finding whose `impact` is `none` may lack one. */
  readonly lacksFix?: true
}

/** The fields by which a search recognizes a finding in a failed run. */
export type KnownFailure = Pick<LibraryBug, 'pattern' | 'condition' | 'traceCondition'>

/**
 * A feature that a library can lack. `chunks` are snapshots that the Raft layer sends in several
 * messages, and `reordering` is a transport that can reorder or duplicate messages.
 */
export type LibraryFeature = OptionName | 'chunks' | 'reordering'

export interface Library {
  /** The library's directory in `private/libraries`, and its name on the command line. */
  readonly id: string
  readonly name: string
  readonly url: string
  readonly language: string
  readonly version: string
  /** The latest release, if it is not the tested one. */
  readonly newerVersion?: string
  /** The release date as YYYY-MM-DD, according to the package registry. */
  readonly released: string
  /** True if `build` returns a `ThreadedHarness`. A seed does not reproduce the runs of such a library. */
  readonly isThreaded?: true
  /** A short paragraph on the harness: the parts of the library that run, and the parts that it replaces. */
  readonly harness: string
  /** For each feature that the library lacks, the evidence. Features that share a string share a line. */
  readonly lacks: Partial<Record<LibraryFeature, string>>
  /** For each option that the library cannot turn off, the evidence. */
  readonly alwaysUses?: Partial<Record<OptionName, string>>
  /** The requests and faults that the harness avoids, each with its reason. */
  readonly restrictions: readonly string[]
  /**
   * For each accepted deviation or gallery symptom, the reason why we accept it. The reason for an
   * unexplained deviation also says why the step is outside the proof.
   */
  readonly accepted: Readonly<Record<string, string>>
  /**
   * The names in `accepted` that are harmless only under a condition like `traceCondition`. It must hold
   * at every occurrence. For a threaded library, only the first one is tested, and a name can be a safety rule.
   */
  readonly acceptedIf?: Readonly<Record<string, (lines: readonly TraceLine[]) => boolean>>
  /**
   * Returns true if a run of an adapter failed because of an input that the library cannot get in
   * practice. `restrictions` must give the evidence.
   */
  readonly isCausedByHarness?: (run: RunResult) => boolean
  readonly bugs: readonly LibraryBug[]
  /**
   * The findings that explain failed runs, but have no reproducer. Only `private/reports/README.md`
   * describes them, and no page counts them.
   */
  readonly uncountedFindings?: readonly KnownFailure[]
  /** Installs the library and builds the harness. Throws if a tool fails. */
  readonly build: () => Promise<SteppedHarness | ThreadedHarness>
}

/** Returns a Markdown link to a GitHub issue or pull request. */
export const issueLink = (repository: string, number: number): string =>
  `[${repository}#${number}](https://github.com/${repository}/issues/${number})`

/** Returns entries for `accepted` that share one reason. */
export const because = (reason: string, ...names: readonly string[]): Library['accepted'] =>
  Object.fromEntries(names.map((name) => [name, reason]))
