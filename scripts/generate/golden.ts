/** The golden traces, as the specification generates them today. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { readGrammar } from '../../src/cli/spec/grammar.ts'
import { goldenTraces } from '../../src/conform/generate/golden.ts'
import { createMachine, loadSpecification } from '../../src/tla/Embedding.ts'

/** Undefined: a module that the engine brings along. */
const readModule = (name: string) => {
  const file = join('spec', name.startsWith('MC') ? 'models' : '', `${name}.tla`)
  return existsSync(file) ? { file, text: readFileSync(file, 'utf8') } : undefined
}

export const golden = async (): Promise<ReadonlyMap<string, string>> => {
  const grammar = await readGrammar()
  return goldenTraces((text) =>
    createMachine(
      loadSpecification({
        grammar,
        read: readModule,
        root: 'MCRaft',
        config: { file: 'golden.cfg', text },
      }),
    ),
  )
}
