/**
 * A mutant is the core with one injected bug, given as replacements for one or more rules. The
 * conformance check must detect every mutant. A mutant that survives reveals a gap in the check.
 */
import type { Rules } from '../../src/raft/Actions.ts'
import type { Options } from '../../src/raft/Constants.ts'

/** A section of the paper, or of the dissertation if it starts with 'D'. */
export type PaperSection =
  | '5.1'
  | '5.2'
  | '5.3'
  | '5.4.1'
  | '5.4.2'
  | '5.5'
  | '6'
  | '7'
  | '8'
  | 'D 3.10'
  | 'D 4.1'
  | 'D 4.2'
  | 'D 6.2'
  | 'D 6.3'
  | 'D 6.4'
  | 'D 9.6'
  | 'D 10.2'

/** The options that must be set for a mutant to behave differently from the core. */
export interface RequiredOptions {
  readonly options: Partial<Options>
}

export const noRequirements: RequiredOptions = { options: {} }

export interface Mutant extends RequiredOptions {
  /** A unique name in PascalCase. */
  readonly name: string
  /** The number of the mutant's bug in the catalog. Absent if the bug is not cataloged. */
  readonly catalogNumber?: number
  readonly section: PaperSection
  /** A description of the bug, as one lowercase sentence without a final period. */
  readonly describe: string
  /** True if only the entries passed to the state machine or the responses to clients are wrong. */
  readonly affectsOnlyApplication?: true
  /** The faulty rules, which run instead of the core's rules of the same names. */
  readonly replaces: Rules
}
