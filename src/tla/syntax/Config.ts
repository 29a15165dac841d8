/**
 * A recursive descent parser for TLC's configuration (`.cfg`) files. Each section begins with a
 * keyword and may span several lines. A section that takes a list may be empty.
 */
import type { Name } from './Ast.ts'
import { tokenize } from './ConfigTokens.ts'
import type { Token } from './ConfigTokens.ts'
import { TlaError } from './Diagnostic.ts'
import { maximumDepth } from './Limits.ts'
import type { SourceText } from './Span.ts'

/** A value assigned to a constant by the configuration file or by the caller. */
export type ConfigValue =
  | { readonly kind: 'Number'; readonly value: number }
  | { readonly kind: 'String'; readonly value: string }
  | { readonly kind: 'Boolean'; readonly value: boolean }
  | { readonly kind: 'ModelValue'; readonly name: string }
  | { readonly kind: 'Set'; readonly items: readonly ConfigValue[] }

/** `C = 3`, or `C = [Module] 3` to assign the constant in that module only. */
export interface Assignment {
  readonly name: Name
  readonly module: Name | undefined
  readonly value: ConfigValue
}

/** `Op <- Other`, or `Op <- [Module] Other` to replace the operator in that module only. */
export interface Replacement {
  readonly name: Name
  readonly module: Name | undefined
  readonly target: Name
}

/** A parsed configuration file. Its names have not been resolved yet. */
export interface ModelConfig {
  readonly file: string
  readonly assignments: readonly Assignment[]
  readonly replacements: readonly Replacement[]
  readonly specification: Name | undefined
  readonly init: Name | undefined
  readonly next: Name | undefined
  readonly invariants: readonly Name[]
  readonly properties: readonly Name[]
  readonly constraints: readonly Name[]
  readonly actionConstraints: readonly Name[]
  readonly view: Name | undefined
  readonly symmetry: Name | undefined
  /** The ALIAS operator, which affects only how TLC prints a trace. */
  readonly alias: Name | undefined
  readonly postconditions: readonly Name[]
  readonly checkDeadlock: boolean
  /**
   * If true, the temporal conjuncts of properties are skipped. Set by the caller, not by the file.
   */
  readonly isSafetyOnly?: boolean
}

type Section =
  | 'constants'
  | 'invariants'
  | 'properties'
  | 'constraints'
  | 'actionConstraints'
  | 'specification'
  | 'init'
  | 'next'
  | 'view'
  | 'symmetry'
  | 'alias'
  | 'checkDeadlock'
  | 'postconditions'

const keywords: ReadonlyMap<string, Section> = new Map<string, Section>([
  ['CONSTANT', 'constants'],
  ['CONSTANTS', 'constants'],
  ['INVARIANT', 'invariants'],
  ['INVARIANTS', 'invariants'],
  ['PROPERTY', 'properties'],
  ['PROPERTIES', 'properties'],
  ['CONSTRAINT', 'constraints'],
  ['CONSTRAINTS', 'constraints'],
  ['ACTION_CONSTRAINT', 'actionConstraints'],
  ['ACTION_CONSTRAINTS', 'actionConstraints'],
  ['SPECIFICATION', 'specification'],
  ['INIT', 'init'],
  ['NEXT', 'next'],
  ['VIEW', 'view'],
  ['SYMMETRY', 'symmetry'],
  ['ALIAS', 'alias'],
  ['CHECK_DEADLOCK', 'checkDeadlock'],
  ['POSTCONDITION', 'postconditions'],
  ['POSTCONDITIONS', 'postconditions'],
])

/** The tokens of a file and the index of the next token to read. */
interface Cursor {
  readonly tokens: readonly Token[]
  at: number
}

const peek = (cursor: Cursor): Token | undefined => cursor.tokens[cursor.at]

const reject = (token: Token, message: string): never => {
  throw new TlaError({ code: 'CFG001', message, span: token.span })
}

const expected = (cursor: Cursor, description: string): never => {
  const token = peek(cursor)
  const last = cursor.tokens.at(-1)
  if (token !== undefined)
    return reject(token, `Unexpected \`${token.text}\`. Expected ${description}.`)
  if (last !== undefined) return reject(last, `Unexpected end of file. Expected ${description}.`)
  throw new TlaError({ code: 'CFG001', message: `Expected ${description}.` })
}

const sectionOf = (token: Token | undefined): Section | undefined =>
  token?.kind === 'word' ? keywords.get(token.text) : undefined

const isName = (token: Token | undefined): token is Token =>
  token?.kind === 'word' && !keywords.has(token.text)

const name = (cursor: Cursor, description: string): Name => {
  const token = peek(cursor)
  if (!isName(token)) return expected(cursor, description)
  cursor.at += 1
  return { text: token.text, span: token.span }
}

const symbol = (cursor: Cursor, text: string): Token => {
  const token = peek(cursor)
  if (token?.kind !== 'symbol' || token.text !== text) return expected(cursor, `\`${text}\``)
  cursor.at += 1
  return token
}

const nextIs = (cursor: Cursor, text: string): boolean => {
  const token = peek(cursor)
  return token?.kind === 'symbol' && token.text === text
}

const setOf = (cursor: Cursor, depth: number): ConfigValue => {
  symbol(cursor, '{')
  const items: ConfigValue[] = []
  while (!nextIs(cursor, '}')) {
    if (items.length > 0) symbol(cursor, ',')
    items.push(valueOf(cursor, depth + 1))
  }
  symbol(cursor, '}')
  return { kind: 'Set', items }
}

const valueOf = (cursor: Cursor, depth: number): ConfigValue => {
  const token = peek(cursor)
  if (token === undefined) return expected(cursor, 'a value')
  if (depth > maximumDepth)
    return reject(token, `Sets are nested more than ${String(maximumDepth)} levels deep.`)
  if (nextIs(cursor, '{')) return setOf(cursor, depth)
  const { text } = token
  if (token.kind === 'symbol' || keywords.has(text))
    return expected(cursor, 'a number, a string, TRUE, FALSE, a model value, or a set of these')
  cursor.at += 1
  if (token.kind === 'number' && !Number.isSafeInteger(token.value))
    return reject(token, `${text} is too large to be represented exactly. Use a smaller number.`)
  if (token.kind === 'number') return { kind: 'Number', value: token.value }
  if (token.kind === 'string') return { kind: 'String', value: token.value }
  if (text === 'TRUE' || text === 'FALSE') return { kind: 'Boolean', value: text === 'TRUE' }
  return { kind: 'ModelValue', name: text }
}

interface Draft {
  readonly assignments: Assignment[]
  readonly replacements: Replacement[]
  readonly lists: Map<Section, Name[]>
  readonly single: Map<Section, Name>
}

/** Parses an optional `[Module]` qualifier. */
const qualifier = (cursor: Cursor): Name | undefined => {
  if (!nextIs(cursor, '[')) return undefined
  cursor.at += 1
  const module = name(cursor, 'a module')
  symbol(cursor, ']')
  return module
}

const constant = (cursor: Cursor, draft: Draft): void => {
  const lhs = name(cursor, 'a constant')
  if (nextIs(cursor, '('))
    reject(
      symbol(cursor, '('),
      `Assigning \`${lhs.text}\` a value for particular arguments is not supported, although TLC allows it. Define an operator such as \`MC${lhs.text}\` in the module, and write \`${lhs.text} <- MC${lhs.text}\`.`,
    )
  const assigned = nextIs(cursor, '=')
  if (!assigned && !nextIs(cursor, '<-'))
    return expected(cursor, '`=` and a value, or `<-` and an operator')
  cursor.at += 1
  const module = qualifier(cursor)
  if (assigned) draft.assignments.push({ name: lhs, module, value: valueOf(cursor, 0) })
  else draft.replacements.push({ name: lhs, module, target: name(cursor, 'an operator') })
}

const single = (cursor: Cursor, keyword: Token, section: Section, draft: Draft): void => {
  if (draft.single.has(section)) reject(keyword, `\`${keyword.text}\` may appear only once.`)
  draft.single.set(section, name(cursor, 'a name'))
}

const listSections: ReadonlySet<Section> = new Set<Section>([
  'invariants',
  'properties',
  'constraints',
  'actionConstraints',
  'postconditions',
])

const section = (cursor: Cursor, draft: Draft): void => {
  const keyword = peek(cursor)
  const found = sectionOf(keyword)
  if (keyword === undefined || found === undefined)
    return expected(cursor, 'a keyword such as SPECIFICATION, CONSTANTS or INVARIANT')
  cursor.at += 1
  if (found === 'constants') {
    while (isName(peek(cursor))) constant(cursor, draft)
  } else if (listSections.has(found)) {
    const names = draft.lists.get(found) ?? []
    draft.lists.set(found, names)
    while (isName(peek(cursor))) {
      names.push(name(cursor, 'a name'))
      if (nextIs(cursor, ',')) cursor.at += 1
    }
  } else single(cursor, keyword, found, draft)
}

const deadlock = (value: Name | undefined): boolean => {
  if (value === undefined || value.text === 'TRUE') return true
  if (value.text === 'FALSE') return false
  throw new TlaError({
    code: 'CFG001',
    message: `CHECK_DEADLOCK takes TRUE or FALSE, not \`${value.text}\`.`,
    span: value.span,
  })
}

/** Parses a configuration file. Throws a TlaError with the location of the first syntax error. */
export const parseConfig = (source: SourceText): ModelConfig => {
  const cursor: Cursor = { tokens: tokenize(source), at: 0 }
  const draft: Draft = {
    assignments: [],
    replacements: [],
    lists: new Map(),
    single: new Map(),
  }
  while (peek(cursor) !== undefined) section(cursor, draft)
  return {
    file: source.file,
    assignments: draft.assignments,
    replacements: draft.replacements,
    specification: draft.single.get('specification'),
    init: draft.single.get('init'),
    next: draft.single.get('next'),
    invariants: draft.lists.get('invariants') ?? [],
    properties: draft.lists.get('properties') ?? [],
    constraints: draft.lists.get('constraints') ?? [],
    actionConstraints: draft.lists.get('actionConstraints') ?? [],
    view: draft.single.get('view'),
    symmetry: draft.single.get('symmetry'),
    alias: draft.single.get('alias'),
    postconditions: draft.lists.get('postconditions') ?? [],
    checkDeadlock: deadlock(draft.single.get('checkDeadlock')),
  }
}
