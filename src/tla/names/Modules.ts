/** Reads modules by name, each once. */
import type { ModuleSyntax } from '../syntax/Ast.ts'
import { TlaError } from '../syntax/Diagnostic.ts'
import type { Grammar } from '../syntax/Grammar.ts'
import { maximumModules } from '../syntax/Limits.ts'
import { parseModule } from '../syntax/parse.ts'
import { expandTabs, laterModule } from '../syntax/Source.ts'
import type { SourceText } from '../syntax/Span.ts'
import { refuse } from './Context.ts'

/** A module, and its syntax where this very text has been parsed before. */
export interface ModuleText extends SourceText {
  readonly syntax?: ModuleSyntax
}

/** Finds the text of a module; the caller knows folders and libraries. */
export type ReadModule = (name: string) => ModuleText | undefined

export interface Modules {
  /** undefined if there is no such file. */
  readonly find: (name: string) => ModuleSyntax | undefined
  readonly root: (name: string) => ModuleSyntax
  /** By file; the text that the spans refer to. */
  readonly sources: ReadonlyMap<string, string>
}

const checkName = (module: ModuleSyntax, name: string): ModuleSyntax =>
  module.name.text === name
    ? module
    : refuse(
        'TLA115',
        `This file should hold module \`${name}\`, but it holds \`${module.name.text}\`.`,
        module.name.span,
      )

/** What each grammar has parsed last: the models of one specification share nearly all of their modules. */
const parsed = new WeakMap<Grammar, Map<string, ModuleSyntax>>()
const MOST_PARSED = 100

const parse = (grammar: Grammar | undefined, source: SourceText): ModuleSyntax => {
  if (grammar === undefined)
    throw new Error(`${source.file} was not parsed before, and no grammar was given`)
  const known = parsed.get(grammar) ?? new Map<string, ModuleSyntax>()
  parsed.set(grammar, known)
  const key = `${source.file}\n${source.text}`
  const module = known.get(key) ?? parseModule(grammar, source)
  if (known.size === MOST_PARSED) known.clear()
  known.set(key, module)
  return module
}

export const modulesOf = (grammar: Grammar | undefined, read: ReadModule): Modules => {
  const known = new Map<string, ModuleSyntax>()
  const sources = new Map<string, string>()
  const behindRoot = (name: string): ModuleText | undefined => {
    const [root] = sources
    return root && laterModule({ file: root[0], text: root[1] }, name)
  }
  const find = (name: string): ModuleSyntax | undefined => {
    const module = known.get(name)
    if (module !== undefined) return module
    const source = known.size < maximumModules ? (read(name) ?? behindRoot(name)) : undefined
    if (source === undefined) return undefined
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
      const message = `There is no module \`${name}\` to begin with.`
      throw new TlaError({ code: 'TLA114', message })
    },
    sources,
  }
}
