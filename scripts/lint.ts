/**
 * `npm run lint`: runs the static checks. Prints one line per check, followed by the output of the
 * check if it fails.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { checkLanguage, LANGUAGES, selectFiles } from './lint/NewFiles.ts'
import { inspectLock, inspectText, showFinding } from './lint/Tree.ts'
import { projectFiles } from './running/projectFiles.ts'

type CheckResult = { readonly passed: boolean; readonly output: string }

type Check = { readonly name: string; readonly execute: () => CheckResult }

/** Returns a check that runs a program, given its path relative to node_modules. */
const tool = (program: string, ...args: readonly string[]): (() => CheckResult) => {
  return () => {
    const { status, stdout, stderr, error } = spawnSync(
      process.execPath,
      [`node_modules/${program}`, ...args],
      { encoding: 'utf8', maxBuffer: 1 << 26 },
    )
    return { passed: status === 0, output: stdout + stderr + (error?.message ?? '') }
  }
}

const { newFiles, staleExemptions } = selectFiles('.')

const resultOf = (problems: readonly string[]): CheckResult => ({
  passed: problems.length === 0,
  output: problems.join('\n'),
})

const inspectTree = (): CheckResult => {
  const localPaths = [process.cwd(), homedir()]
  const findings = projectFiles().flatMap((file) => {
    const text = readFileSync(file, 'utf8')
    if (text.includes('\0')) return []
    return [
      ...inspectText(file, text, localPaths),
      ...(file.endsWith('package-lock.json') ? inspectLock(file, text) : []),
    ]
  })
  return resultOf([...findings.map(showFinding), ...staleExemptions])
}

const checks: readonly Check[] = [
  { name: 'format (prettier)', execute: tool('prettier/bin/prettier.cjs', '--check', '.') },
  { name: 'style (eslint)', execute: tool('eslint/bin/eslint.js', '--max-warnings', '0', '.') },
  { name: 'use of types (oxlint)', execute: tool('oxlint/bin/oxlint') },
  { name: 'site types (tsc)', execute: tool('typescript-7/bin/tsc', '-p', 'docs/site') },
  {
    name: 'import rules (dependency-cruiser)',
    execute: tool(
      'dependency-cruiser/bin/dependency-cruiser.mjs',
      'src',
      'test',
      'scripts',
      'examples',
      'integrations',
      'docs/site',
      ...(existsSync('private') ? ['private'] : []),
    ),
  },
  { name: 'unused code and dependencies (knip)', execute: tool('knip/bin/knip.js') },
  { name: 'lockfiles, exemptions and forbidden text', execute: inspectTree },
  ...LANGUAGES.map((language) => ({
    name: `new files in ${language.name}`,
    execute: () => resultOf(checkLanguage(language, newFiles)),
  })),
]

const run = ({ name, execute }: Check): boolean => {
  const startMs = performance.now()
  const { passed, output } = execute()
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1)
  process.stdout.write(`${passed ? '✔' : '✗'} ${name} (${seconds} s)\n`)
  if (!passed) process.stdout.write(`${output.trim().replace(/^/gm, '    ')}\n\n`)
  return passed
}

/** Runs all checks. Returns the exit code: 0 if they all pass, and 1 otherwise. */
export const main = (): number => {
  // The build has already type-checked the project, which counts as the first check.
  process.stdout.write('✔ types (tsc)\n')
  const failed = checks.filter((check) => !run(check)).length
  process.stdout.write(`${checks.length + 1 - failed} passed, ${failed} failed\n`)
  return failed === 0 ? 0 : 1
}
