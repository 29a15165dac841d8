import { readFileSync } from 'node:fs'
import { readGrammar } from '../../../src/cli/spec/Grammar.ts'
import { compile } from '../../../src/tla/Tla.ts'
import type { CompiledSpec } from '../../../src/tla/Tla.ts'

const directory = 'test/tla/compile/models'

/** Compiles a module and its configuration from source strings. Throws if compilation fails. */
export const compileSource = async (
  root: string,
  spec: string,
  config: string,
): Promise<CompiledSpec> => {
  const compiled = compile({
    grammar: await readGrammar(),
    read: (module) => (module === root ? { file: `${module}.tla`, text: spec } : undefined),
    root,
    config: { file: `${root}.cfg`, text: config },
  })
  if (compiled._tag === 'Left') throw new Error(compiled.left.message)
  return compiled.right
}

/** Compiles the named model from test/tla/compile/models. */
export const compileModel = (name: string): Promise<CompiledSpec> =>
  compileSource(
    name,
    readFileSync(`${directory}/${name}.tla`, 'utf8'),
    readFileSync(`${directory}/${name}.cfg`, 'utf8'),
  )
