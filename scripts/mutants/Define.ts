import type { Mutant } from './Mutant.ts'

type Defaults = Pick<Mutant, 'breaks' | 'options'>

/** Returns a mutant with defaults filled in: it breaks 'correspondence' and needs no options. */
export const defineMutant = (fields: Omit<Mutant, keyof Defaults> & Partial<Defaults>): Mutant => ({
  breaks: 'correspondence',
  options: {},
  ...fields,
})
