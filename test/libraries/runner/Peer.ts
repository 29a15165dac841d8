/** A real implementation of Raft under test/libraries, and what is known of it. */
import type { Section } from './sections.ts'

/** This program, as it is built. */
export const PROGRAM = 'build/src/cli/bin.js'

/** What the code of a library says of a bug that a run has shown. */
export interface Reading {
  readonly section: Section
  /** File and lines, in the released package. */
  readonly code: string
  /** Whether a committed entry can be lost by it, or servers apply different ones. */
  readonly losesData: boolean
  /** A link in Markdown, from `docs`: to the report that there is, or to ours. */
  readonly report: string
  /** Its names in the bug gallery. */
  readonly like?: readonly string[]
}

/** A bug that a released version has. Without `seed` and `schedule`, the gallery has to show it. */
export interface Bug {
  /** For the summary, in a few words. */
  readonly what: string
  /** What the explanation of its divergence contains, in JSON. */
  readonly shows?: RegExp
  /** A run that shows it, which is tried however few seeds are asked for. */
  readonly seed?: number
  /** Or a run that is written down: `test/libraries/NAME.schedule`, for the adapter. */
  readonly schedule?: string
  /** The action that a server fails to take in that schedule: no trace is wrong for that, but `replay` tells it. */
  readonly undone?: string
  /** Every bug of a library has one. */
  readonly read?: Reading
}

/** The link to a report in `docs/reports`. */
export const ours = (name: string): string => `[new](reports/${name}.md)`

/** The link to an issue, or to a pull request. */
export const issue = (repository: string, number: number): string =>
  `[${number}](https://github.com/${repository}/issues/${number})`

export interface GoTest {
  /** The arguments of `env` that run it, for a number of steps. */
  readonly args: (steps: number) => readonly string[]
  readonly flags: readonly string[]
  readonly passes: boolean
  /** A text that it prints. */
  readonly says: string
}

/** A row of the tables in `docs/Implementations.md`. */
export interface Library {
  readonly name: string
  readonly version: string
  readonly language: string
  /** Why it has no adapter. */
  readonly noAdapter?: string
  /** Its links keep the order of messages, so a run of the gallery that does not says nothing. */
  readonly isOrdered?: boolean
  /** By bug of the gallery, why its symptom is no bug here. */
  readonly excused?: Readonly<Record<string, string>>
}

/** A cluster of one version of it. */
export interface LibraryCluster {
  /** Also the name of its traces. */
  readonly name: string
  /** What it counts for in the tables, if it does. */
  readonly library?: Library
  /** Runs it, and leaves its trace in a folder that is empty: one file, or one for each server. */
  readonly log: (folder: string, seed: number, steps: number) => Promise<unknown>
  /** The kinds of difference from the paper that it has, beside those that its recorder accepts. */
  readonly differs?: readonly string[]
  /**
   * The bugs that the version is known to have. Each must be found, and nothing else; where there
   * are none, every trace must conform, but for the kinds above.
   */
  readonly bugs?: readonly Bug[]
  /** Its logs leave nothing open, so that any figure that is changed in them must be found. */
  readonly showsAll?: boolean
  /** It is also a test of Go that asks for the verdict itself. */
  readonly goTest?: GoTest
  /** Its adapter, as a command line for `replay --adapter`. */
  readonly adapter?: string
  /** The adapter must also pass random walks of the specification. */
  readonly walks?: boolean
}

export interface Peer {
  readonly name: string
  /** Builds or installs what it needs. Throws with a text that says what is missing. */
  readonly prepare: () => Promise<readonly LibraryCluster[]>
}
