/** A change to the specification against which the proof is checked again. */
import type { SpecMutant } from '../mutants/SpecMutant.ts'

export interface ProofMutant extends Pick<
  SpecMutant,
  'name' | 'module' | 'passage' | 'replacement'
> {
  /** True if the proof must still succeed. */
  readonly isHarmless?: boolean
  /** The reason why the proof need not reject the mutant, which is then listed but not checked. */
  readonly exemption?: string | undefined
}
