/**
 * `npm test`: runs ava, prints failures and progress, and ends with `N passed, N failed`.
 *
 * ava can fail without a failed test, for example when a file crashes or times out. Such a run
 * counts as one failure, and so do a run without any test and each skipped test.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, globSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { stripVTControlCharacters } from 'node:util'
import { writeBatches } from './batches/writeBatches.ts'
import { coverageEnvironment, isCovered } from './Coverage.ts'
import { printLine, reportError } from './running/CommandLine.ts'
import { parseTestOptions, TEST_USAGE } from './running/TestOptions.ts'
import { main as buildSite } from './site.ts'

const AVA = 'node_modules/ava/entrypoints/cli.js'
const PROGRESS_INTERVAL_MS = 10_000

/** Returns the compiled files of a test file or directory, or none if it does not exist. */
const compiled = (name: string): readonly string[] => {
  const path = name.replace(/^(\.\/)?(test|private)\b/, 'build/$2').replace(/\.ts$/, '.js')
  if (!existsSync(path)) return []
  if (path.endsWith('.js')) return [path]
  if (!statSync(path).isDirectory()) return []
  return readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.test.js'))
    .map((file) => join(path, file))
    .sort()
}

const slowTests = () => compiled('test').filter((file) => file.endsWith('.slow.test.js'))

/** Returns the files of each suite. The browser tests are not compiled. */
const SUITES = {
  quick: () => writeBatches('quick'),
  slow: () => [...slowTests(), ...writeBatches('slow')],
  browser: () => globSync('{test,private}/**/*.browser.mjs').sort(),
}

const BROWSER_OPTIONS = ['--config', 'test/browser/ava.config.mjs']

/** Returns every Nth file, starting with the Kth, or undefined if `shard` is not of the form "K/N". */
const inShard = (files: readonly string[], shard: string): readonly string[] | undefined => {
  const [k = 0, n = 0] = /^(\d+)\/(\d+)$/.exec(shard)?.slice(1).map(Number) ?? []
  return 1 <= k && k <= n ? files.filter((_, at) => at % n === k - 1) : undefined
}

/** Runs ava, counts its result lines, and forwards all output except that of passed tests. */
const runAva = async (args: readonly string[], env: NodeJS.ProcessEnv) => {
  const child = spawn(process.execPath, [AVA, ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, ...env },
  })
  const closed = once(child, 'close')
  let [passed, failed] = [0, 0]
  let isInPassedTest = false
  const progress = setInterval(() => {
    printLine(`testing ... ${passed + failed} done${failed > 0 ? `, ${failed} failed` : ''}`)
  }, PROGRESS_INTERVAL_MS)
  for await (const line of createInterface(child.stdout)) {
    const text = stripVTControlCharacters(line)
    const isPass = /^ {2}[✔√] /.test(text)
    if (isPass) passed++
    if (/^ {2}(?:[✘×]|- \[(?:skip|todo)\]) /.test(text)) failed++
    if (args.includes('--tap')) {
      if (/^not ok |^ok .* # SKIP$/.test(text)) failed++
      else if (text.startsWith('ok ')) passed++
    }
    // ava indents the output of `t.log` below the test's line.
    isInPassedTest = isPass || (isInPassedTest && text.startsWith('    '))
    if (!isInPassedTest) printLine(line)
  }
  await closed
  clearInterval(progress)
  return { passed, failed: child.exitCode === 0 && passed > 0 ? failed : Math.max(failed, 1) }
}

/**
 * Runs the named test files and directories, or the quick tests if none is named. `--slow` and
 * `--browser` select another suite. `--coverage` also checks coverage, which counts as one test.
 *
 * @returns the exit code: 0 if every test passed, 1 if not, and 2 if a named file does not exist
 */
export const main = async (args: readonly string[]): Promise<number> => {
  const { values, positionals, avaOptions } = parseTestOptions(args)
  if (values.help) {
    printLine(TEST_USAGE)
    return 0
  }
  const missing = positionals.find((name) => compiled(name).length === 0)
  if (missing !== undefined) return reportError(`${missing}: no such test file or directory`)
  if (values.browser && (await buildSite([])) !== 0) return 1
  const suite = SUITES[values.browser ? 'browser' : values.slow ? 'slow' : 'quick']
  const isQuickTier = suite === SUITES.quick && positionals.length === 0
  const selection = inShard(
    positionals.length > 0 ? positionals.flatMap(compiled) : suite(),
    values.shard,
  )
  if (selection === undefined)
    return reportError(`--shard is "${values.shard}", expected K/N with 1 <= K <= N, such as 2/4`)
  // Without any file, ava would run the quick tests from source.
  if (selection.length === 0) return reportError('The selected suite has no test files')
  const isBrowserSuite = values.browser && positionals.length === 0
  const counts = await runAva(
    [...selection, ...(isBrowserSuite ? BROWSER_OPTIONS : []), ...avaOptions],
    {
      ...(values.coverage ? coverageEnvironment() : {}),
      SWEEPS: isQuickTier ? 'sample' : 'full',
    },
  )
  if (values.coverage) counts[isCovered() ? 'passed' : 'failed']++
  printLine(`${counts.passed} passed, ${counts.failed} failed`)
  return counts.failed === 0 ? 0 : 1
}
