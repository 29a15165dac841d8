/**
 * `npm test`: runs ava, prints failures and progress, and ends with `N passed, N failed`.
 *
 * ava can fail without a failed test, for example when a file crashes or times out. Such a run
 * counts as one failure, and so do a run without any test and each skipped test.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { parseArgs, stripVTControlCharacters } from 'node:util'
import { writeBatches } from './batches/writeBatches.ts'
import { coverageEnvironment, isCovered } from './Coverage.ts'
import { printLine, reportError } from './running/CommandLine.ts'
import { main as buildSite } from './site.ts'

const AVA = 'node_modules/ava/entrypoints/cli.mjs'
const PROGRESS_INTERVAL_MS = 10_000

/** Returns the arguments that select each suite. The browser tests are not compiled. */
const SUITES = {
  quick: () => writeBatches('quick'),
  slow: () => ['build/test/**/*.slow.test.js', ...writeBatches('slow')],
  browser: () => ['--config', 'test/browser/ava.config.mjs'],
}

/** Converts a test file or directory to a pattern for its compiled files. */
const compiled = (name: string): string => {
  const path = name.replace(/^(\.\/)?(test|private)\b/, 'build/$2').replace(/\.ts$/, '.js')
  return path.endsWith('.js') ? path : join(path, '**')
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
  const flag = { type: 'boolean', default: false } as const
  const { values, positionals } = parseArgs({
    args: [...args],
    options: { slow: flag, browser: flag, coverage: flag },
    allowPositionals: true,
  })
  const missing = positionals.find((name) => !existsSync(compiled(name).replace(/\*\*$/, '')))
  if (missing !== undefined) return reportError(`${missing}: no such test file or directory`)
  if (values.browser && (await buildSite([])) !== 0) return 1
  const suite = SUITES[values.browser ? 'browser' : values.slow ? 'slow' : 'quick']
  const isQuickTier = suite === SUITES.quick && positionals.length === 0
  const counts = await runAva(positionals.length > 0 ? positionals.map(compiled) : suite(), {
    ...(values.coverage ? coverageEnvironment() : {}),
    SWEEPS: isQuickTier ? 'sample' : 'full',
  })
  if (values.coverage) counts[isCovered() ? 'passed' : 'failed']++
  printLine(`${counts.passed} passed, ${counts.failed} failed`)
  return counts.failed === 0 ? 0 : 1
}
