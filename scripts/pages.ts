/**
 * `npm run generate -- pages [PAGE...]`: updates the source excerpts and command output that are
 * embedded in the Markdown pages. A test fails if any page is out of date.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { delimiter, join, resolve } from 'node:path'
import type { SpecializedRaft } from '../docs/site/worker/SpecializedRaft.ts'
import { expandPage, runBlockCommands } from './pages/Page.ts'
import type { ShellResult, PageSources } from './pages/Page.ts'
import { optionSetsOf, pairsIn } from './pages/Pair.ts'
import { type RaftVersion, specificationWith } from './generate/Basic.ts'
import { run } from './running/Process.ts'
import { specializedJson } from './site/Specialize.ts'

/** Returns the paths of the Markdown files in the repository root and in docs, except docs/site. */
export const pages = (): readonly string[] => [
  ...readdirSync('.').filter((name) => name.endsWith('.md')),
  ...(existsSync('docs')
    ? readdirSync('docs', { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith('.md') && !name.startsWith('site/'))
        .map((name) => join('docs', name))
    : []),
]

const PROGRAMS = join('build', 'bin')

/**
 * Writes a `raft-conformance` wrapper script and returns a PATH that includes it, so that pages can
 * use the installed command's name. A shell function would not be portable, because some shells do
 * not allow hyphens in function names.
 */
const putOnPath = (): string => {
  mkdirSync(PROGRAMS, { recursive: true })
  const program = `#!/bin/sh\nexec "${process.execPath}" "${resolve('build/src/cli/bin.js')}" "$@"\n`
  writeFileSync(join(PROGRAMS, 'raft-conformance'), program, { mode: 0o755 })
  return `${resolve(PROGRAMS)}${delimiter}${process.env['PATH'] ?? ''}`
}

let path: string | undefined

/** Returns the environment for page commands, which disables color, CI output and npm's banner. */
const environment = (): readonly string[] => [
  // Write the wrapper only once, because a concurrent command could run it while it is empty.
  `PATH=${(path ??= putOnPath())}`,
  'NO_COLOR=1',
  'GITHUB_ACTIONS=',
  'npm_config_loglevel=silent',
  // Collecting coverage would slow the commands down.
  'NODE_V8_COVERAGE=',
]

/** The progress lines of `generate`, `conform` and `fuzz`, which depend on the machine's speed. */
const PROGRESS = /^(?:generating|searching|shrinking|replaying|\d+ s): .*\n/gm

const runCommand = async (command: string): Promise<ShellResult> => {
  const shell = ['sh', '-c', `exec 2>&1\n${command}`]
  const { status, stdout } = await run('env', [...environment(), ...shell])
  return { exit: status ?? -1, output: stdout.replace(PROGRESS, '') }
}

/** Returns Raft with exactly the given options. The core takes seconds, so it comes from the site's cache. */
const raftWith = async (options: readonly string[]): Promise<RaftVersion> => {
  const { texts } = await specificationWith(options)
  const { core } = JSON.parse(await specializedJson(options)) as SpecializedRaft
  return { tla: ['Raft.tla', 'Safety.tla'].map((file) => texts.get(file)).join(''), ts: core }
}

/** Returns the versions of Raft that the pages' `pair` blocks quote, keyed by their options. */
const loadVersions = async (
  wanted: readonly string[],
): Promise<ReadonlyMap<string, RaftVersion>> => {
  const versions = new Map<string, RaftVersion>()
  const pairs = wanted.flatMap((page) => pairsIn(readFileSync(page, 'utf8')))
  for (const options of pairs.flatMap(optionSetsOf))
    if (!versions.has(options.join())) versions.set(options.join(), await raftWith(options))
  return versions
}

const CONCURRENCY = 2

/**
 * Runs the commands in the given pages, and returns the data needed to expand the pages' generated
 * blocks. Each distinct command runs once. Pages are processed concurrently, and each page's
 * commands run in order.
 */
export const loadSources = async (wanted: readonly string[]): Promise<PageSources> => {
  const results = new Map<string, ShellResult>()
  const started = new Set<string>()
  const queue = [...wanted]
  const work = async (): Promise<void> => {
    for (let page = queue.shift(); page !== undefined; page = queue.shift())
      for (const command of runBlockCommands(readFileSync(page, 'utf8'))) {
        if (started.has(command)) continue
        started.add(command)
        results.set(command, await runCommand(command))
      }
  }
  const [versions] = await Promise.all([
    loadVersions(wanted),
    ...Array.from({ length: CONCURRENCY }, work),
  ])
  return {
    version: (options) => versions.get(options.join()),
    read: (file) => (existsSync(file) ? readFileSync(file, 'utf8') : undefined),
    run: (command) => results.get(command) ?? { exit: -1, output: 'the command was not run' },
  }
}

/**
 * Updates the named pages, or all pages if none is named.
 *
 * @returns the exit code: 0 on success, 1 if a block cannot be expanded, and 2 for an unknown page
 */
export const updatePages = async (named: readonly string[]): Promise<number> => {
  const missing = named.find((page) => !existsSync(page))
  if (missing !== undefined) {
    process.stderr.write(`${missing}: no such page. Expected a path such as docs/learn/terms.md.\n`)
    return 2
  }
  const wanted = named.length === 0 ? pages() : named
  const sources = await loadSources(wanted)
  const problems = wanted.flatMap((page) => {
    const before = readFileSync(page, 'utf8')
    const { text, problems } = expandPage(before, sources)
    if (text !== before) {
      writeFileSync(page, text)
      process.stdout.write(`${page}: updated\n`)
    }
    return problems.map((problem) => `${page}:${problem}`)
  })
  process.stdout.write(problems.map((problem) => `${problem}\n`).join(''))
  return problems.length === 0 ? 0 : 1
}
