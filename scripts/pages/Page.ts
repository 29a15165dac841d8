/**
 * Expands the generated blocks in a Markdown page. The results are stored in the page, so that it
 * reads the same on GitHub as on the site. Each block is delimited by HTML comments:
 *
 *   <!-- region spec/LeaderElection.tla Timeout BecomeLeader -->   ...   <!-- /region -->
 *   <!-- pair with PreVote: TermComesFirst; IsOfNoTerm -->         ...   <!-- /pair -->
 *   <!-- api src/raft/Raft.ts -->                                  ...   <!-- /api -->
 *   <!-- deviations PRINCIPLE -->                                  ...   <!-- /deviations -->
 *   <!-- bounds -->                                                ...   <!-- /bounds -->
 *   <!-- run: raft-conformance check traces/x.ndjson -->           ...   <!-- /run -->
 *   <!-- run exit=1: raft-conformance check broken.ndjson -->      ...   <!-- /run -->
 *   <!-- run unseen: grep commits traces/x.scenario -->            ...   <!-- /run -->
 *
 * `region` quotes source code, `pair` shows definitions in both TLA+ and TypeScript (see Pair.ts),
 * and `api` inserts an API reference. `deviations` lists those of one principle, and `bounds` the
 * bounds of the models. `run` shows a command and its output, and `run unseen` only the output.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, left, right } from 'fp-ts/lib/Either.js'
import {
  type DeviationDescription,
  SAFE_DEVIATIONS,
} from '../../src/check/principles/Deviations.ts'
import { apiOf } from './Api.ts'
import { boundsTable } from './Bounds.ts'
import { type Pair, type PairSources, pairText, parsePair } from './Pair.ts'
import { extractRegion, fenced } from './Region.ts'

export type ShellResult = { readonly exit: number; readonly output: string }

export type PageSources = PairSources & {
  /** Returns the result of running a shell command in the repository root. */
  readonly run: (command: string) => ShellResult
}

export type ExpandedPage = {
  readonly text: string
  /** An error message for each block that could not be expanded, prefixed with its line number. */
  readonly problems: readonly string[]
}

type Block =
  | { readonly _tag: 'Region'; readonly file: string; readonly names: readonly string[] }
  | { readonly _tag: 'Pair'; readonly pair: Pair }
  | { readonly _tag: 'Api'; readonly file: string }
  | { readonly _tag: 'Deviations'; readonly principle: number }
  | { readonly _tag: 'Bounds' }
  | {
      readonly _tag: 'Run'
      readonly command: string
      readonly exit: number
      readonly unseen: boolean
    }

const REGION = /^<!-- region (\S+) (.+?) -->$/
const API = /^<!-- api (\S+) -->$/
const RUN = /^<!-- run(?: exit=(\d+))?( unseen)?: (.+?) -->$/
const CLOSE = {
  Region: '<!-- /region -->',
  Pair: '<!-- /pair -->',
  Api: '<!-- /api -->',
  Deviations: '<!-- /deviations -->',
  Bounds: '<!-- /bounds -->',
  Run: '<!-- /run -->',
} as const

const LANGUAGES: Readonly<Record<string, string>> = {
  tla: 'tla',
  cfg: 'tla',
  ts: 'ts',
  mjs: 'js',
  java: 'java',
  py: 'python',
  rs: 'rust',
  ndjson: 'json',
}

const blockOf = (line: string): Block | undefined => {
  const [, principle] = /^<!-- deviations (\d+) -->$/.exec(line) ?? []
  if (principle !== undefined) return { _tag: 'Deviations', principle: Number(principle) }
  const region = REGION.exec(line)
  if (region !== null)
    return { _tag: 'Region', file: region[1] ?? '', names: (region[2] ?? '').split(' ') }
  const pair = parsePair(line)
  if (pair !== undefined) return { _tag: 'Pair', pair }
  const api = API.exec(line)
  if (api !== null) return { _tag: 'Api', file: api[1] ?? '' }
  const run = RUN.exec(line)
  if (run !== null) {
    const [, exit = 0, unseen, command = ''] = run
    return { _tag: 'Run', command, exit: Number(exit), unseen: unseen !== undefined }
  }
  return line === '<!-- bounds -->' ? { _tag: 'Bounds' } : undefined
}

const regionText = (
  file: string,
  names: readonly string[],
  sources: PageSources,
): Either<string, string> => {
  const text = sources.read(file)
  if (text === undefined) return left(`${file}: no such file`)
  const parts: string[] = []
  for (const name of names) {
    const part = extractRegion(file, text, name)
    if (isLeft(part)) return left(`${file}: ${part.left}`)
    parts.push(part.right)
  }
  return right(fenced(LANGUAGES[file.replace(/.*\./, '')] ?? '', parts.join('\n\n')))
}

const deviationsText = (wanted: number): string =>
  [
    '',
    ...Object.entries<DeviationDescription>(SAFE_DEVIATIONS)
      .filter(([, { principle }]) => principle === wanted)
      .map(([name, { summary, suggests }]) =>
        suggests === undefined
          ? `- **\`${name}\`** (benign): ${summary}`
          : `- **\`${name}\`** (suspicious): ${summary} This suggests ${suggests}.`,
      ),
    '',
  ].join('\n')

/**
 * Returns a command's output as a code block. The states of a counterexample to a mutant are
 * collapsed, because the page summarizes them.
 */
const consoleText = (command: string, output: string): string => {
  const [, summary, count = '', states = ''] =
    /^(Bug: [^]*)\nThe shortest counterexample has (\d+) states.*\n+([^]*)/.exec(output) ?? []
  const visible = fenced('console', `$ ${command}\n${summary ?? output}`)
  if (summary === undefined) return visible
  const title = `The model’s shortest counterexample (${count} states, changed values only)`
  const hidden = fenced('text', states)
  return `${visible}\n<details><summary>${title}</summary>\n\n${hidden}\n\n</details>\n`
}

const runText = (
  { command, exit, unseen }: Extract<Block, { readonly _tag: 'Run' }>,
  sources: PageSources,
): Either<string, string> => {
  const result = sources.run(command)
  if (result.exit !== exit)
    return left(`"${command}" exited with code ${result.exit}, expected ${exit}:\n${result.output}`)
  const output = result.output.trimEnd()
  return right(unseen ? fenced('text', output) : consoleText(command, output))
}

/** Masks times, memory sizes and rates, which vary from run to run. */
const withoutMeasurements = (text: string): string =>
  text
    .replace(/(?:\d[\d,.]*\s?(?:ms|s|min|h)\b ?)+/g, '# time')
    .replace(/\d[\d,.]*\s?(?:kB|MB|GB|KiB|MiB|GiB)\b/g, '# memory')
    .replace(/\d[\d,.]*(?= (?:\w+ ){0,3}(?:a second|per second))/g, '#')
    .replace(/\d[\d,.]*(?=\s?(?:[\w ]+)?\/s\b)/g, '#')
    .replace(/[ \t]+/g, ' ')

/**
 * Returns a command's old output if the new output differs only in times, memory sizes or rates, so
 * that reruns do not change the page. Otherwise, returns the new text.
 */
const keepIfSame = (block: Block, before: string, after: string): string =>
  block._tag === 'Run' && withoutMeasurements(before) === withoutMeasurements(after)
    ? before
    : after

const expandBlock = (block: Block, sources: PageSources): Either<string, string> => {
  switch (block._tag) {
    case 'Region':
      return regionText(block.file, block.names, sources)
    case 'Pair':
      return pairText(block.pair, sources)
    case 'Api':
      return apiOf(block.file, sources.read)
    case 'Deviations':
      return right(deviationsText(block.principle))
    case 'Bounds':
      return right(boundsTable(sources.read))
    case 'Run':
      return runText(block, sources)
  }
}

/** Returns the page with every block expanded. A block that fails keeps its existing content. */
export const expandPage = (page: string, sources: PageSources): ExpandedPage => {
  const lines = page.split('\n')
  const out: string[] = []
  const problems: string[] = []
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at] ?? ''
    out.push(line)
    const block = blockOf(line)
    if (block === undefined) continue
    const end = lines.indexOf(CLOSE[block._tag], at)
    const nextOpen = lines.findIndex((other, n) => n > at && blockOf(other) !== undefined)
    if (end < 0 || (nextOpen >= 0 && nextOpen < end)) {
      problems.push(`${at + 1}: the block has no closing "${CLOSE[block._tag]}"`)
      continue
    }
    const before = lines.slice(at + 1, end).join('\n')
    const expanded = expandBlock(block, sources)
    if (isLeft(expanded)) problems.push(`${at + 1}: ${expanded.left}`)
    out.push(isLeft(expanded) ? before : keepIfSame(block, before, expanded.right))
    at = end - 1
  }
  return { text: out.join('\n'), problems }
}

/** Returns the file and name of each definition that a page shows in a `region` or `pair` block. */
export const shownRegions = (page: string): readonly { file: string; name: string }[] =>
  page.split('\n').flatMap((line) => {
    const block = blockOf(line)
    if (block?._tag === 'Pair')
      return block.pair.rows.flatMap(({ tla, ts }) => [
        ...tla.map((name) => ({ file: 'Raft.tla', name })),
        ...ts.map((name) => ({ file: 'Raft.ts', name })),
      ])
    return block?._tag === 'Region' ? block.names.map((name) => ({ file: block.file, name })) : []
  })

/** Returns the commands of a page's `run` blocks. */
export const runBlockCommands = (page: string): readonly string[] =>
  page.split('\n').flatMap((line) => {
    const block = blockOf(line)
    return block?._tag === 'Run' ? [block.command] : []
  })

/**
 * Returns the commands that a reader might type: the lines of shell code blocks, and the `$` lines
 * of `console` code blocks.
 */
const typedCommands = (page: string): readonly string[] =>
  [...page.matchAll(/^```(sh|bash|shell|console)\n([^]*?)^```$/gm)].flatMap(
    ([, language, body = '']) =>
      body
        .split('\n')
        .filter((line) => (language === 'console' ? line.startsWith('$ ') : line.trim() !== ''))
        .map((line) =>
          line
            .replace(/^\$ /, '')
            .replace(/\s+#.*$/, '')
            .trim(),
        )
        .filter((line) => line !== '' && !line.startsWith('#')),
  )

/**
 * Returns the commands between a heading, such as `## Commands`, and the next heading, in order.
 */
export const commandsBelow = (page: string, heading: string): readonly string[] =>
  typedCommands(page.split(/^(?=##)/m).find((part) => part.startsWith(`${heading}\n`)) ?? '')

/** Returns the commands that a page shows but that none of its `run` blocks executes. */
export const commandsNotRun = (page: string): readonly string[] => {
  const ran = new Set(runBlockCommands(page))
  return [...new Set(typedCommands(page))].filter((command) => !ran.has(command))
}
