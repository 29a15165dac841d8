/**
 * Which model showed each mutant last, as `npm run verify -- mutants --update` wrote it down: tried first, it
 * saves the search through all the others. Where it shows the mutant no more, they are searched.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

type Models = Readonly<Record<string, string>>

interface ShownBy {
  readonly rules: Models
  readonly specification: Models
}

const file = fileURLToPath(new URL('../../../test/mutants/shownBy.json', import.meta.url))

export const shownBy = JSON.parse(readFileSync(file, 'utf8')) as ShownBy

export const writeShownBy = (models: ShownBy): void => {
  writeFileSync(file, `${JSON.stringify(models, null, 2)}\n`)
}
