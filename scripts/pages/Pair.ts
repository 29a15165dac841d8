/**
 * The `pair` block, which shows definitions in TLA+ and in TypeScript with the same options:
 *
 *   <!-- pair in LeaderElection/Wins: Timeout; BeginElection -->
 *   <!-- pair with Compaction: Covered NumPresent | firstNew; LogMatches -->
 *
 * Semicolons separate the rows, which the site aligns. A row lists TLA+ names, a bar, and
 * TypeScript names. Without a bar, the names are the same, except that the core's helpers start in
 * lowercase. Either side of the bar may be empty.
 *
 * `with` enables options, as in `with JointConsensus + CatchUp`. Each definition that the last
 * option changes is shown as a diff.
 *
 * `in` makes this the block of the action that is named first, and links to the step at which a
 * scenario takes that action. A quoted phrase after the scenario selects a step by its narration.
 * The scenario must have the block's options, so that the playground shows the same code. The
 * paper's rule goes in a block quote just above the block.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ACTIONS, OPTIONS } from '../../src/trace/RaftTrace.ts'
import type { RaftVersion } from '../generate/Basic.ts'
import { diffLines } from './Diff.ts'
import { narrowTla, narrowTypeScript } from './Narrow.ts'
import { extractRegion, fenced } from './Region.ts'
import { stepLink } from './StepLink.ts'

/** The width of the code. Two such columns fit beside the sidebar in a window of 1280 pixels. */
export const COLUMNS = 62

type Language = keyof RaftVersion

export interface Pair {
  readonly options: readonly string[]
  /** The name of a scenario in `traces/scenarios`, if this is the block of an action. */
  readonly scenario: string | undefined
  /** Text that the narration of the linked step must contain. */
  readonly phrase: string
  readonly rows: readonly Readonly<Record<Language, readonly string[]>>[]
}

export interface PairSources {
  /** Returns the text at a path from the repository root, or undefined if there is no such file. */
  readonly read: (file: string) => string | undefined
  /** Returns Raft with exactly these options, or undefined if that version was not loaded. */
  readonly version: (options: readonly string[]) => RaftVersion | undefined
}

const MARKER = /^<!-- pair(?: with (\w+(?: \+ \w+)*))?(?: in ([\w/]+)(?: "(.+)")?)?: (.+) -->$/

const nameInCore = (name: string): string =>
  ACTIONS.some((action) => action === name) ? name : name.charAt(0).toLowerCase() + name.slice(1)

/** Parses the line that opens a `pair` block. Returns undefined for any other line. */
export const parsePair = (line: string): Pair | undefined => {
  const [, options, scenario, phrase = '', names] = MARKER.exec(line) ?? []
  const rows = names?.split(';').map((row) => {
    const [tla = [], ts] = row.split('|').map((side): readonly string[] => side.match(/\w+/g) ?? [])
    return { tla, ts: ts ?? tla.map(nameInCore) }
  })
  return rows && { options: options?.split(' + ') ?? [], scenario, phrase, rows }
}

export const pairsIn = (page: string): readonly Pair[] =>
  page.split('\n').flatMap((line) => parsePair(line) ?? [])

/** Returns the action that a block presents, or undefined if it only shows helpers or changes. */
export const actionOf = ({ scenario, rows }: Pair): string | undefined =>
  scenario === undefined ? undefined : rows[0]?.tla[0]

const unknownOptionOf = ({ options }: Pair): string | undefined =>
  options.find((option) => !OPTIONS.some((known) => known === option))

/** Returns a block's options without and with the last one, or nothing if any is unknown. */
export const optionSetsOf = (pair: Pair): readonly (readonly string[])[] =>
  unknownOptionOf(pair) === undefined ? [pair.options.slice(0, -1), pair.options] : []

/** Returns a definition that fits in a column, or '' if the version has no such definition. */
const excerptOf = (version: RaftVersion, language: Language, name: string): string => {
  const text = E.getOrElse(() => '')(extractRegion(`Raft.${language}`, version[language], name))
  return (language === 'tla' ? narrowTla : narrowTypeScript)(text, COLUMNS)
}

/** Returns one side of a row as a code block, which is a diff if any of its definitions changed. */
const cellText = (
  before: RaftVersion,
  after: RaftVersion,
  language: Language,
  names: readonly string[],
): E.Either<string, string> => {
  const parts = names.map((name) => ({
    name,
    old: excerptOf(before, language, name),
    now: excerptOf(after, language, name),
  }))
  const missing = parts.find(({ now }) => now === '')
  if (missing !== undefined)
    return E.left(`with these options, Raft.${language} does not define ${missing.name}`)
  if (parts.every(({ old, now }) => old === '' || old === now))
    return E.right(fenced(language, parts.map(({ now }) => now).join('\n\n')))
  const diffs = parts.map(({ old, now }) =>
    old === '' || old === now ? now.replace(/^/gm, old === '' ? '+' : ' ') : diffLines(old, now),
  )
  return E.right(fenced(`diff ${language}`, diffs.join('\n\n')))
}

/** Returns a block's Markdown, or Left if an option, a definition or its step does not exist. */
export const pairText = (pair: Pair, sources: PairSources): E.Either<string, string> => {
  const { options, scenario = '', phrase, rows } = pair
  const [before, after] = optionSetsOf(pair).map(sources.version)
  if (before === undefined || after === undefined)
    return E.left(`unknown option ${unknownOptionOf(pair) ?? options.join(' + ')}`)
  const cells = rows.flatMap((row) =>
    (['tla', 'ts'] as const)
      .filter((language) => row[language].length > 0)
      .map((language) => cellText(before, after, language, row[language])),
  )
  const action = actionOf(pair)
  const links =
    action === undefined ? [] : [stepLink(sources.read, { scenario, options, action, phrase })]
  return E.map((parts: readonly string[]) => parts.join('\n'))(
    E.sequenceArray([...cells, ...links]),
  )
}
