/**
 * Caches the model that last killed each mutant, as recorded by `npm run verify -- mutants
 * --update`. Trying that model first avoids a search through all models. A stale entry only costs
 * time, because the search then falls back to the other models.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { PACKAGE_ROOT } from '../../src/cli/io/PackagePaths.ts'

type Models = Readonly<Record<string, string>>

interface KilledBy {
  readonly rules: Models
  readonly specification: Models
}

const file = fileURLToPath(new URL('test/mutants/killedBy.json', PACKAGE_ROOT))

export const killedBy = JSON.parse(readFileSync(file, 'utf8')) as KilledBy

export const writeKilledBy = (models: KilledBy): void => {
  writeFileSync(file, `${JSON.stringify(models, null, 2)}\n`)
}
