/**
 * Specializes the specification to a set of options and merges its modules into one. The models are
 * specialized too, so that the result can be model checked.
 */
import { standardModules } from '../../../src/tla/Embedding.ts'
import type { Grammar } from '../../../src/tla/Tla.ts'
import { constantOf, type Definition } from './Facts.ts'
import { filterDeclarations } from './Declarations.ts'
import { foldAll, type FoldedDefinition } from './Fold.ts'
import { realignColumns, rewrapUnchanged } from './Layout.ts'
import { removeItems } from './Lists.ts'
import {
  boxComment,
  type CommentFilter,
  commentFilter,
  commentAbove,
  headerOf,
} from './Comments.ts'
import { childIn, inPlaceOf, readUnits, replacedIn, showUnit, type Unit } from './Tree.ts'

/** Returns the names of the modules in `spec` that a module extends, dependencies first, and its own. */
export const withDependencies = (
  name: string,
  read: (file: string) => string,
): readonly string[] => {
  if (standardModules.has(name)) return []
  const [, list = ''] = /^EXTENDS\s+(\w+(?:\s*,\s*\w+)*)/m.exec(read(`spec/${name}.tla`)) ?? []
  const extended = list.match(/\w+/g) ?? []
  return [...new Set([...extended.flatMap((each) => withDependencies(each, read)), name])]
}

/** Maps each output module to the source files that are merged into it. */
const sourcesOf = (read: (file: string) => string) => ({
  Raft: withDependencies('Raft', read).map((name) => `spec/${name}.tla`),
  Safety: ['spec/Safety.tla'],
  MCRaft: ['spec/models/MCRaft.tla'],
  MCSafety: ['spec/models/MCSafety.tla'],
})

/**
 * Returns the values of the TLA+ constants that `options` determines. Without membership changes,
 * these include InitialVoters, because every server is a voter.
 */
const givenWith = (options: readonly string[]): ReadonlyMap<string, string> => {
  const set = `{ ${options.map((one) => `"${one}"`).join(' , ')} }`.replace('  ', ' ')
  const changes = options.includes('JointConsensus') || options.includes('SingleServerChanges')
  return new Map([['Options', set], ...(changes ? [] : [['InitialVoters', 'Server'] as const])])
}

const WIDTH = 78
const LINE = `${'-'.repeat(WIDTH)}\n`
const END = `${'='.repeat(WIDTH)}\n`

const NOTICE = 'Generated from spec/ with all options disabled by `npm run generate`. Do not edit.'

const titleOf = (name: string): string => {
  const dashes = (WIDTH - name.length - 9) / 2
  return `${'-'.repeat(Math.floor(dashes))} MODULE ${name} ${'-'.repeat(Math.ceil(dashes))}\n`
}

const importsOf = (text: string): string => /^EXTENDS .*\n/m.exec(text)?.[0] ?? ''

/** Adds SequencesExt to a merged module that needs it. Basic Raft uses only standard modules. */
const withCommunityModules = (text: string): string =>
  text.includes('SelectLastInSeq(') ? text.replace(/^EXTENDS .*/m, '$&, SequencesExt') : text

const isDefinition = ({ node }: Unit): boolean => node.type === 'operator_definition'

const definitionOf = ({ node }: Unit): readonly [string, Definition] => {
  const parameters = node.children.filter(({ named, field }) => named && field === 'parameter')
  const body = childIn(node, 'definition')
  return [
    childIn(node, 'name').tokens,
    { parameters: parameters.map(({ tokens }) => tokens), body },
  ]
}

/** Returns all tokens reachable from `names` through folded definitions that are not inlined. */
const reachableTokens = (
  names: readonly string[],
  define: (name: string) => FoldedDefinition | undefined,
): ReadonlySet<string> => {
  const tokens = new Set<string>()
  const visit = (word: string): void => {
    if (tokens.has(word)) return
    const folded = define(word)
    if (folded?.isInlined === true) return
    tokens.add(word)
    folded?.body.tokens.split(' ').forEach(visit)
  }
  names.forEach(visit)
  return tokens
}

/** Prints a folded definition in its original layout, or on one line if it changed and now fits. */
const showDefinition = ({ node }: Unit, { parameters, body }: Definition): string => {
  const before = childIn(node, 'definition')
  const kept = removeItems(node, ([one]) => !parameters.includes(one?.tokens ?? ''))
  const text = showUnit(replacedIn(kept, before, inPlaceOf(before, body)))
  const line = text.replace(/\s+/g, ' ')
  const fits = text.includes('\n') && line.length <= 80 && !/\\\/|\/\\/.test(line)
  return fits && body.tokens !== before.tokens ? line : text
}

interface OutputContext {
  readonly define: (name: string) => FoldedDefinition | undefined
  readonly isKept: (name: string) => boolean
  readonly filterComment: CommentFilter
}

const showUnits = (
  lines: readonly string[],
  units: readonly Unit[],
  context: OutputContext,
): string => {
  const { define, isKept, filterComment } = context
  let last = 0
  const shown = units.map((unit) => {
    if (/^(constant|variable)_declaration$/.test(unit.node.type)) {
      const text = lines.slice(unit.line - 1).join('\n')
      const [, word = '', block = ''] = /^(\w+)\n((?:(?: +.*)?\n)+)/.exec(text) ?? []
      const declared = filterDeclarations(block, isKept, filterComment)
      return declared === '' ? '' : `\n${word}\n${declared}`
    }
    const [name] = isDefinition(unit) ? definitionOf(unit) : ['']
    const folded = isKept(name) ? define(name) : undefined
    if (folded === undefined) return ''
    const isApart = lines.slice(last, unit.line - 1).includes('')
    last = unit.line
    const comment = commentAbove(lines, unit.line, filterComment)
    return `${isApart ? '\n' : ''}${comment}${showDefinition(unit, folded)}\n`
  })
  return shown.join('')
}

/** Returns a model's configuration without the removed constants, properties and actions. */
const showModel = (text: string, isKept: (name: string) => boolean): string =>
  text
    .split('\n')
    .filter((line) => !line.startsWith('  ') || isKept(/\w+/.exec(line)?.[0] ?? ''))
    .join('\n')

interface Module {
  readonly name: string
  /** The source modules that are merged into this module. */
  readonly parts: readonly { readonly text: string; readonly units: readonly Unit[] }[]
}

const showModule = ({ name, parts }: Module, context: OutputContext): string => {
  const shown = parts.map(({ text, units }, k) => {
    const lines = text.split('\n')
    const body = showUnits(lines, units, context)
    const header = body === '' ? [] : headerOf(lines, context.filterComment)
    if (k === 0)
      return `${titleOf(name)}${boxComment([NOTICE, ...header])}${importsOf(text)}${body}`
    return header.length === 0 ? body : `\n${LINE}${boxComment(header)}${body}`
  })
  return rewrapUnchanged(realignColumns(withCommunityModules(`${shown.join('')}${END}`)))
}

const declaredIn = (units: readonly Unit[], type: string): ReadonlySet<string> =>
  new Set(
    units
      .filter(({ node }) => node.type === type)
      .flatMap(({ node }) => node.children.filter((child) => child.type === 'identifier'))
      .map(({ tokens }) => tokens),
  )

export interface SpecializedSpec {
  /** The text of each module and model, keyed by file name. */
  readonly texts: ReadonlyMap<string, string>
  /** Maps each removed name to the tokens of its constant value, or to '' if it has none. */
  readonly removed: ReadonlyMap<string, string>
  /** Filters a comment, dropping each sentence that mentions a removed name. */
  readonly filterComment: CommentFilter
}

/**
 * Returns the specification and its models, specialized to the given options.
 *
 * @param read returns a file's text, given its path relative to the repository root
 * @param models the text of each model's configuration, keyed by name
 * @param options the enabled options
 */
export const specializeSpec = (
  grammar: Grammar,
  read: (file: string) => string,
  models: ReadonlyMap<string, string>,
  options: readonly string[] = [],
): SpecializedSpec => {
  const modules = Object.entries(sourcesOf(read)).map(([name, files]): Module => {
    const texts = files.map((file) => ({ file, text: read(file) }))
    const parts = texts.map(({ file, text }) => ({ text, units: readUnits(grammar, file, text) }))
    return { name, parts }
  })
  const units = modules.flatMap(({ parts }) => parts.flatMap((part) => part.units))
  const definitions = new Map(units.filter(isDefinition).map(definitionOf))
  const constants = declaredIn(units, 'constant_declaration')
  const variables = declaredIn(units, 'variable_declaration')
  const named = [...models.values()].flatMap((text) => text.match(/\w+/g) ?? [])
  const roots = ['Spec', ...named.filter((name) => definitions.has(name))]
  const specification = { definitions, constants, variables, given: givenWith(options) }
  const { define, facts } = foldAll(specification, 'Init', roots)
  const tokens = reachableTokens(roots, define)
  const isKept = (name: string): boolean => tokens.has(name)
  const fields = [...facts.keys()].flatMap((name) => /^\.(.*)/.exec(name)?.[1] ?? [])
  const removed = new Map(
    [...definitions.keys(), ...constants, ...variables, ...fields]
      .filter((name) => !isKept(name))
      .map((name) => [name, constantOf(facts, name) ?? constantOf(facts, `.${name}`)] as const)
      .map(([name, value]) => [name, value?.tokens ?? ''] as const),
  )
  const filterComment = commentFilter([...removed.keys()])
  const texts = new Map([
    ...modules.map(
      (one) => [`${one.name}.tla`, showModule(one, { define, isKept, filterComment })] as const,
    ),
    ...[...models].map(([name, text]) => [`${name}.cfg`, showModel(text, isKept)] as const),
  ])
  return { texts, removed, filterComment }
}
