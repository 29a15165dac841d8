import type { Mutant } from './Mutant.ts'

type Defaults = Pick<Mutant, 'options'>

/** Returns a mutant that needs no options, unless `fields` names some. */
export const defineMutant = (fields: Omit<Mutant, keyof Defaults> & Partial<Defaults>): Mutant => ({
  options: {},
  ...fields,
})
