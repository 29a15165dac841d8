/** Raft specialized to a set of options. The site's build generates it for the rule panel. */
import type { Constants } from '../../../src/raft/Constants.ts'
import type { ModuleText } from '../../../src/tla/Tla.ts'
import { OPTIONS } from '../../../src/trace/RaftTrace.ts'

export interface SpecializedRaft {
  /** The specification as one parsed module. */
  readonly module: ModuleText
  /** The source text of the core. */
  readonly core: string
}

/** Returns the names of a cluster's options, always in the same order. */
export const optionNamesOf = ({ options }: Pick<Constants, 'options'>) =>
  OPTIONS.filter((name) => options[name])

/** Returns the name of the file in `build/specialized` for a result of `optionNamesOf`. */
export const specializedFileOf = (options: readonly string[]): string =>
  `${['Raft', ...options].join('-')}.json`
