import { readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { type Grammar, loadGrammar } from '../../tla/Tla.ts'
import { PACKAGE_ROOT } from '../io/PackagePaths.ts'

const load = async (): Promise<Grammar> => {
  const [runtime, tlaplus] = await Promise.all([
    readFile(fileURLToPath(import.meta.resolve('web-tree-sitter/web-tree-sitter.wasm'))),
    readFile(new URL('build/grammar/tree-sitter-tlaplus.wasm', PACKAGE_ROOT)),
  ])
  return loadGrammar({ runtime, tlaplus })
}

let loaded: Promise<Grammar> | undefined

/**
 * Loads the TLA+ grammar from `build/grammar/` and the runtime from web-tree-sitter. The result is
 * cached, because the runtime must not be initialized twice concurrently.
 */
export const readGrammar = (): Promise<Grammar> => (loaded ??= load())
