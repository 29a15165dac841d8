/** A test helper that model checks modules given as strings. */
import { compile, explore } from '../../src/tla/Tla.ts'
import type { Exploration, ExploreOptions } from '../../src/tla/Tla.ts'
import { grammar } from './Support.ts'

/**
 * Compiles and explores the root module M. If either step returns a diagnostic, throws an Error
 * with its code and message.
 */
export const exploreModules = (
  modules: Readonly<Record<string, string>>,
  config: string,
  options: ExploreOptions = {},
): Exploration => {
  const compiled = compile({
    grammar,
    read: (name) =>
      modules[name] === undefined ? undefined : { file: `${name}.tla`, text: modules[name] },
    root: 'M',
    config: { file: 'M.cfg', text: config },
  })
  const result = compiled._tag === 'Left' ? compiled : explore(compiled.right, options)
  if (result._tag === 'Left') throw new Error(`${result.left.code} ${result.left.message}`)
  return result.right
}
