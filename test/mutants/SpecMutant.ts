import type { Options } from '../../src/raft/Constants.ts'
import type { PaperSection } from '../../scripts/mutants/Mutant.ts'

/**
 * The specification with one passage changed. `conform` must detect the change, because the core
 * still has the correct rule. If a safety or liveness property depends on the passage, the model
 * checker must also find a violation of that property.
 */
export interface SpecMutant {
  /** A unique name in PascalCase. */
  readonly name: string
  /** The number of the mutant's bug in the catalog. Absent if the bug is not cataloged. */
  readonly catalogNumber?: number
  /** A description of the bug, as one lowercase sentence without a final period. */
  readonly describe: string
  readonly section: PaperSection
  /** The name of a file in `spec/`, such as `LeaderElection.tla`. */
  readonly module: string
  /** The text to replace. It must occur exactly once in the module. */
  readonly passage: string
  readonly replacement: string
  /** The options that must be set for the change to have any effect. */
  readonly options?: Partial<Options>
  /** The violation that the model checker must find. Absent if no violation is expected. */
  readonly breaks?: {
    readonly property: string
    /** The name of a model in `spec/models/expected.json`. */
    readonly model: string
    /** The number of states in the shortest counterexample, including the initial state. */
    readonly depth: number
  }
  /** The liveness violation that the model checker must find. Absent if none is expected. */
  readonly stalls?: {
    readonly property: string
    /** The name of a model in `spec/models/liveness`. */
    readonly model: string
  }
}
