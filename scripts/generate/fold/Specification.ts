/**
 * The specification with its options chosen: what is left of its modules, in their order. Its models
 * are folded with it, so that what is left can be explored.
 */
import type { Grammar } from '../../../src/tla/Tla.ts'
import { constantOf, type Definition } from './Facts.ts'
import { declarations } from './Declarations.ts'
import { foldAll, type Folded } from './Fold.ts'
import { narrowed, refilled } from './Layout.ts'
import { without } from './Lists.ts'
import { boxed, type Clean, cleanOf, commentAbove, headerOf } from './Remarks.ts'
import { childIn, inPlaceOf, readUnits, replacedIn, showUnit, type Unit } from './Tree.ts'

/** The modules that Raft extends, in the order in which the paper has what they say, and itself. */
const RAFT = `RaftState Log Configuration AsynchronousStorage Network Terms LeaderElection PreVote
  ReadIndex CheckQuorum LeaseRead LeadershipTransfer LogReplication StateMachine ClientSessions
  Commitment Compaction Membership JointConsensus SingleServerChanges Restart Raft`

/** Each module that comes out, and what it is made of. */
const MODULES: Readonly<Record<string, readonly string[]>> = {
  Raft: RAFT.split(/\s+/).map((name) => `spec/${name}.tla`),
  Safety: ['spec/Safety.tla'],
  MCRaft: ['spec/models/MCRaft.tla'],
  MCSafety: ['spec/models/MCSafety.tla'],
}

/** Where the membership never changes, every server votes. */
const givenWith = (options: readonly string[]): ReadonlyMap<string, string> => {
  const set = `{ ${options.map((one) => `"${one}"`).join(' , ')} }`.replace('  ', ' ')
  const changes = options.includes('JointConsensus') || options.includes('SingleServerChanges')
  return new Map([['Options', set], ...(changes ? [] : [['InitialVoters', 'Server'] as const])])
}

const WIDTH = 78
const LINE = `${'-'.repeat(WIDTH)}\n`
const END = `${'='.repeat(WIDTH)}\n`

const NOTICE = 'What is left of spec where no option is on. Written by `npm run generate`.'

const titleOf = (name: string): string => {
  const dashes = (WIDTH - name.length - 9) / 2
  return `${'-'.repeat(Math.floor(dashes))} MODULE ${name} ${'-'.repeat(Math.ceil(dashes))}\n`
}

const importsOf = (text: string): string => /^EXTENDS .*\n/m.exec(text)?.[0] ?? ''

const isDefinition = ({ node }: Unit): boolean => node.type === 'operator_definition'

const definitionOf = ({ node }: Unit): readonly [string, Definition] => {
  const parameters = node.children.filter(({ named, field }) => named && field === 'parameter')
  const body = childIn(node, 'definition')
  return [childIn(node, 'name').words, { parameters: parameters.map(({ words }) => words), body }]
}

/** All that is reached from these names, through what definitions have become. */
const wordsFrom = (
  names: readonly string[],
  define: (name: string) => Folded | undefined,
): ReadonlySet<string> => {
  const words = new Set<string>()
  const visit = (word: string): void => {
    if (words.has(word)) return
    const folded = define(word)
    if (folded?.isShort === true) return
    words.add(word)
    folded?.body.words.split(' ').forEach(visit)
  }
  names.forEach(visit)
  return words
}

/** A definition as it has become, in the layout that it had, or on one line if it fits there. */
const showDefinition = ({ node }: Unit, { parameters, body }: Definition): string => {
  const before = childIn(node, 'definition')
  const kept = without(node, ([one]) => !parameters.includes(one?.words ?? ''))
  const text = showUnit(replacedIn(kept, before, inPlaceOf(before, body)))
  const line = text.replace(/\s+/g, ' ')
  const fits = text.includes('\n') && line.length <= 80 && !/\\\/|\/\\/.test(line)
  return fits && body.words !== before.words ? line : text
}

interface Left {
  readonly define: (name: string) => Folded | undefined
  readonly isThere: (name: string) => boolean
  readonly clean: Clean
}

const showUnits = (lines: readonly string[], units: readonly Unit[], left: Left): string => {
  const { define, isThere, clean } = left
  let last = 0
  const shown = units.map((unit) => {
    if (/^(constant|variable)_declaration$/.test(unit.node.type)) {
      const text = lines.slice(unit.line - 1).join('\n')
      const [, word = '', block = ''] = /^(\w+)\n((?:(?: +.*)?\n)+)/.exec(text) ?? []
      const declared = declarations(block, isThere, clean)
      return declared === '' ? '' : `\n${word}\n${declared}`
    }
    const [name] = isDefinition(unit) ? definitionOf(unit) : ['']
    const folded = isThere(name) ? define(name) : undefined
    if (folded === undefined) return ''
    const isApart = lines.slice(last, unit.line - 1).includes('')
    last = unit.line
    const comment = commentAbove(lines, unit.line, clean)
    return `${isApart ? '\n' : ''}${comment}${showDefinition(unit, folded)}\n`
  })
  return shown.join('')
}

/** A model without the constants, the properties and the actions that are gone. */
const showModel = (text: string, isThere: (name: string) => boolean): string =>
  text
    .split('\n')
    .filter((line) => !line.startsWith('  ') || isThere(/\w+/.exec(line)?.[0] ?? ''))
    .join('\n')

interface Module {
  readonly name: string
  /** Its own text, and that of the modules that it takes in. */
  readonly parts: readonly { readonly text: string; readonly units: readonly Unit[] }[]
}

const showModule = ({ name, parts }: Module, left: Left): string => {
  const shown = parts.map(({ text, units }, k) => {
    const lines = text.split('\n')
    const body = showUnits(lines, units, left)
    const header = body === '' ? [] : headerOf(lines, left.clean)
    if (k === 0) return `${titleOf(name)}${boxed([NOTICE, ...header])}${importsOf(text)}${body}`
    return header.length === 0 ? body : `\n${LINE}${boxed(header)}${body}`
  })
  return refilled(narrowed(`${shown.join('')}${END}`))
}

const declaredIn = (units: readonly Unit[], type: string): ReadonlySet<string> =>
  new Set(
    units
      .filter(({ node }) => node.type === type)
      .flatMap(({ node }) => node.children.filter((child) => child.type === 'identifier'))
      .map(({ words }) => words),
  )

export interface Plain {
  /** Modules and configurations, by the names of their files. */
  readonly texts: ReadonlyMap<string, string>
  /** What is gone, by its name: where it was always the same, with its value as tokens; or ''. */
  readonly gone: ReadonlyMap<string, string>
  /** For comments on the same things. */
  readonly clean: Clean
}

/**
 * @param read the text of a file, by its path from the root
 * @param models configurations to be folded with it, by their names
 * @param options those that are on
 */
export const foldedSpecification = (
  grammar: Grammar,
  read: (file: string) => string,
  models: ReadonlyMap<string, string>,
  options: readonly string[] = [],
): Plain => {
  const modules = Object.entries(MODULES).map(([name, files]): Module => {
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
  const words = wordsFrom(roots, define)
  const isThere = (name: string): boolean => words.has(name)
  const fields = [...facts.keys()].flatMap((name) => /^\.(.*)/.exec(name)?.[1] ?? [])
  const gone = new Map(
    [...definitions.keys(), ...constants, ...variables, ...fields]
      .filter((name) => !isThere(name))
      .map((name) => [name, constantOf(facts, name) ?? constantOf(facts, `.${name}`)] as const)
      .map(([name, value]) => [name, value?.words ?? ''] as const),
  )
  const clean = cleanOf([...gone.keys()])
  const texts = new Map([
    ...modules.map(
      (one) => [`${one.name}.tla`, showModule(one, { define, isThere, clean })] as const,
    ),
    ...[...models].map(([name, text]) => [`${name}.cfg`, showModel(text, isThere)] as const),
  ])
  return { texts, gone, clean }
}
