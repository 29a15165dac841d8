/** A real implementation of Raft under test/peers, and what is known of it. */

/** This program, as it is built. */
export const PROGRAM = 'build/src/cli/bin.js'

/** A bug that a released version has. */
export interface Bug {
  /** For the summary, in a few words. */
  readonly what: string
  /** A text that the explanation of its divergence contains, in JSON. */
  readonly shows: string
  /** A run that shows it, which is tried however few seeds are asked for. */
  readonly seed: number
}

export interface GoTest {
  readonly flags: readonly string[]
  readonly passes: boolean
  /** A text that it prints. */
  readonly says: string
}

/** A cluster of one version of it. The program writes a raft-trace to standard output, unless it has `logs`. */
export interface Cluster {
  /** Also the name of its traces. */
  readonly name: string
  readonly command: string
  /** The arguments for a seed and a number of steps. */
  readonly args: (seed: number, steps: number) => readonly string[]
  /** The folder below which the run of a seed lies, a file for each server. */
  readonly logs?: (seed: number) => string
  /** The kinds of difference from the paper that it has, which `docs/Differences.md` explains. */
  readonly differs: readonly string[]
  /**
   * The bugs that the version is known to have. Each must be found, and nothing else; where there
   * are none, every trace must conform, but for the kinds above.
   */
  readonly bugs?: readonly Bug[]
  /** Its logs leave nothing open, so that any figure that is changed in them must be found. */
  readonly showsAll?: boolean
  /** With these flags besides, it is a test of Go that asks for the verdict itself. */
  readonly goTest?: GoTest
  /** Its adapter, as a command line for `replay --adapter`. */
  readonly adapter?: string
}

export interface Peer {
  readonly name: string
  /** Its runs cannot be repeated, so CI leaves it out. */
  readonly onlyByName?: boolean
  /** Builds or installs what it needs. Throws with a text that says what is missing. */
  readonly prepare: () => Promise<readonly Cluster[]>
}
