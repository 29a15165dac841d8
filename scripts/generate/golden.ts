/** Generates the golden traces from the specification. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { readGrammar } from '../../src/cli/spec/Grammar.ts'
import { compileSpecification, loadSpecification } from '../../src/tla/Embedding.ts'
import { goldenTraces } from './GoldenTraces.ts'

/** Returns a module's source, or undefined for a standard module built into the model checker. */
const readModule = (name: string) => {
  const file = join('spec', name.startsWith('MC') ? 'models' : '', `${name}.tla`)
  return existsSync(file) ? { file, text: readFileSync(file, 'utf8') } : undefined
}

export const golden = async (): Promise<ReadonlyMap<string, string>> => {
  const grammar = await readGrammar()
  return goldenTraces((text) =>
    compileSpecification(
      loadSpecification({
        grammar,
        read: readModule,
        root: 'MCRaft',
        config: { file: 'golden.cfg', text },
      }),
    ),
  )
}
