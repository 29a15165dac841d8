/** Loads and caches parsed modules by name. */
import type { ModuleSyntax } from '../syntax/Ast.ts'
import { TlaError, reject } from '../syntax/Diagnostic.ts'
import type { Grammar } from '../syntax/Grammar.ts'
import { maximumModules } from '../syntax/Limits.ts'
import { parseModule } from '../syntax/Parse.ts'
import { expandTabs, laterModule } from '../syntax/Source.ts'
import type { SourceText } from '../syntax/Span.ts'

/** The source of a module. If `syntax` is present, it is used instead of parsing the text. */
export interface ModuleText extends SourceText {
  readonly syntax?: ModuleSyntax
}

/**
 * Returns the source of the module with the given name, or undefined if it is not found. The caller
 * decides where to look, for example in the specification's directory and a library path.
 */
export type ReadModule = (name: string) => ModuleText | undefined

export interface Modules {
  /** Returns the parsed module, or undefined if it is not found. Throws a TlaError beyond `maximumModules`. */
  readonly find: (name: string) => ModuleSyntax | undefined
  readonly root: (name: string) => ModuleSyntax
  /** The source text of each loaded file, with tabs expanded so that columns match spans. */
  readonly sources: ReadonlyMap<string, string>
}

const checkName = (module: ModuleSyntax, name: string): ModuleSyntax =>
  module.name.text === name
    ? module
    : reject(
        'TLA115',
        `Expected module \`${name}\` in this file, but found \`${module.name.text}\`.`,
        module.name.span,
      )

/**
 * A cache of parsed modules for each grammar. Different models of one specification share almost
 * all of their modules.
 */
const parsed = new WeakMap<Grammar, Map<string, ModuleSyntax>>()
const MAX_CACHED_MODULES = 100

const parse = (grammar: Grammar | undefined, source: SourceText): ModuleSyntax => {
  if (grammar === undefined)
    throw new Error(`cannot parse ${source.file}: neither a grammar nor a syntax tree was provided`)
  const known = parsed.get(grammar) ?? new Map<string, ModuleSyntax>()
  parsed.set(grammar, known)
  const key = `${source.file}\n${source.text}`
  const module = known.get(key) ?? parseModule(grammar, source)
  if (known.size === MAX_CACHED_MODULES) known.clear()
  known.set(key, module)
  return module
}

/** Creates a loader that looks for a module with `read` and then in the file of the root module. */
export const modulesOf = (grammar: Grammar | undefined, read: ReadModule): Modules => {
  const known = new Map<string, ModuleSyntax>()
  const sources = new Map<string, string>()
  const findInRootFile = (name: string): ModuleText | undefined => {
    const [root] = sources
    return root && laterModule({ file: root[0], text: root[1] }, name)
  }
  const find = (name: string): ModuleSyntax | undefined => {
    const module = known.get(name)
    if (module !== undefined) return module
    const source = read(name) ?? findInRootFile(name)
    if (source === undefined) return undefined
    if (known.size >= maximumModules)
      throw new TlaError({
        code: 'TLA005',
        message: `Loading \`${name}\` exceeds the limit of ${String(maximumModules)} modules.`,
      })
    if (!sources.has(source.file)) sources.set(source.file, expandTabs(source.text))
    const parsed = checkName(source.syntax ?? parse(grammar, source), name)
    known.set(name, parsed)
    return parsed
  }
  return {
    find,
    root: (name) => {
      const module = find(name)
      if (module !== undefined) return module
      const message = `Cannot find the root module \`${name}\`.`
      throw new TlaError({ code: 'TLA114', message })
    },
    sources,
  }
}
