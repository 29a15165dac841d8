/**
 * `npm run generate -- pages [PAGE...]`: puts the present sources and the present answers into the pages.
 * The tests do the same and fail where a page would change.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { delimiter, join, resolve } from 'node:path'
import { expandPage, ranCommands } from './pages/Page.ts'
import type { Answer, Sources } from './pages/Page.ts'
import { specificationWith } from './generate/basic.ts'
import { run } from './running/Process.ts'

/** Everything a reader may open: README, CONTRIBUTING and the pages of docs. */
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
 * In a clone the program is not on the path; a reader who installed it types its name. Not a
 * function of the shell: not every shell lets one have a hyphen in its name.
 */
const putOnPath = (): string => {
  mkdirSync(PROGRAMS, { recursive: true })
  const program = `#!/bin/sh\nexec "${process.execPath}" "${resolve('build/src/cli/bin.js')}" "$@"\n`
  writeFileSync(join(PROGRAMS, 'raft-conformance'), program, { mode: 0o755 })
  return `${resolve(PROGRAMS)}${delimiter}${process.env['PATH'] ?? ''}`
}

let path: string | undefined

/** Pages show what a reader sees, who is not in a step of CI; npm says else first what it runs. */
const environment = (): readonly string[] => [
  // Written once: who starts the program while it is written anew runs nothing, without a word.
  ...[
    `PATH=${(path ??= putOnPath())}`,
    'NO_COLOR=1',
    'GITHUB_ACTIONS=',
    'npm_config_loglevel=silent',
  ],
  // Coverage would slow it down.
  'NODE_V8_COVERAGE=',
]

const runCommand = async (command: string): Promise<Answer> => {
  const shell = ['sh', '-c', `exec 2>&1\n${command}`]
  const { status, stdout } = await run('env', [...environment(), ...shell])
  return { exit: status ?? -1, output: stdout }
}

const AT_ONCE = 2

/**
 * The repository as it lies in the current directory, with the answers to all commands of these
 * pages: those of a page one after the other, each command once.
 */
export const repository = async (wanted: readonly string[]): Promise<Sources> => {
  const answers = new Map<string, Answer>()
  const asked = new Set<string>()
  const left = [...wanted]
  const work = async (): Promise<void> => {
    for (let page = left.shift(); page !== undefined; page = left.shift())
      for (const command of ranCommands(readFileSync(page, 'utf8'))) {
        if (asked.has(command)) continue
        asked.add(command)
        answers.set(command, await runCommand(command))
      }
  }
  const [option] = await Promise.all([
    specificationWith(),
    ...Array.from({ length: AT_ONCE }, work),
  ])
  return {
    option,
    read: (file) => (existsSync(file) ? readFileSync(file, 'utf8') : undefined),
    run: (command) => answers.get(command) ?? { exit: -1, output: 'was not run' },
  }
}

/**
 * @param named pages to expand; none for all
 * @returns the exit code
 */
export const updatePages = async (named: readonly string[]): Promise<number> => {
  const missing = named.find((page) => !existsSync(page))
  if (missing !== undefined) {
    process.stderr.write(`${missing}: no such page, expected a path as docs/Terms.md\n`)
    return 2
  }
  const wanted = named.length === 0 ? pages() : named
  const sources = await repository(wanted)
  const problems = wanted.flatMap((page) => {
    const before = readFileSync(page, 'utf8')
    const { text, problems } = expandPage(before, sources)
    if (text !== before) {
      writeFileSync(page, text)
      process.stdout.write(`${page}: brought up to date\n`)
    }
    return problems.map((problem) => `${page}:${problem}`)
  })
  process.stdout.write(problems.map((problem) => `${problem}\n`).join(''))
  return problems.length === 0 ? 0 : 1
}
