/** Explores modules that are given as texts. */
import { compile, explore } from '../../src/tla/Tla.ts'
import type { Exploration, ExploreOptions } from '../../src/tla/Tla.ts'
import { grammar } from './support.ts'

/** Of the module M; throws the code and message of what is refused. */
export const explored = (
  modules: Readonly<Record<string, string>>,
  config: string,
  options: ExploreOptions = {},
): Exploration => {
  const machine = compile({
    grammar,
    read: (name) =>
      modules[name] === undefined ? undefined : { file: `${name}.tla`, text: modules[name] },
    root: 'M',
    config: { file: 'M.cfg', text: config },
  })
  const result = machine._tag === 'Left' ? machine : explore(machine.right, options)
  if (result._tag === 'Left') throw new Error(`${result.left.code} ${result.left.message}`)
  return result.right
}
