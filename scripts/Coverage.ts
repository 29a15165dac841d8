/**
 * Coverage thresholds for `npm test -- --coverage`: 100% in `src/raft` and 90% in every other
 * directory of `src`, except that the `POOLED` directories share one 90% threshold.
 * `c8 check-coverage` has no per-directory thresholds, so this module adds up c8's JSON summary.
 */
import { spawnSync } from 'node:child_process'
import { readFileSync, readdirSync, rmSync } from 'node:fs'
import { relative, resolve, sep } from 'node:path'
import { printLine } from './running/CommandLine.ts'

const METRICS = ['lines', 'functions', 'branches'] as const

/**
 * The coverage of these directories is added up and checked as a whole, because parts of `conform`
 * and `fuzz` run only in the slow tests, which do not record coverage.
 */
const POOLED = ['check', 'conform', 'fuzz', 'mapping']

const groupOf = (directory: string): string =>
  POOLED.includes(directory) ? `{${POOLED.join()}}` : directory

/** Returns a file's directory in `src`. */
const directoryOf = (file: string): string => relative('src', file).split(sep)[0] ?? ''

type FileSummary = Record<(typeof METRICS)[number], { total: number; covered: number }>

/** Deletes old coverage data and returns the environment in which Node records new data. */
export const coverageEnvironment = (): NodeJS.ProcessEnv => {
  rmSync('coverage', { recursive: true, force: true })
  return { NODE_V8_COVERAGE: resolve('coverage/tmp') }
}

/**
 * Returns one message for each directory and metric that misses its threshold. A directory without
 * any data misses every threshold.
 *
 * @param summary c8's `json-summary` report, keyed by file path
 */
export const shortfalls = (
  summary: Readonly<Record<string, FileSummary>>,
  directories: readonly string[],
): readonly string[] =>
  [...new Set(directories.map(groupOf))].flatMap((group) => {
    const threshold = group === 'raft' ? 100 : 90
    const files = Object.entries(summary).filter(([file]) => groupOf(directoryOf(file)) === group)
    return METRICS.flatMap((metric) => {
      const sum = (key: 'total' | 'covered') =>
        files.reduce((count, [, file]) => count + file[metric][key], 0)
      const [covered, total] = [sum('covered'), sum('total')]
      return total > 0 && 100 * covered >= threshold * total
        ? []
        : [`src/${group}: ${covered} of ${total} ${metric} covered, expected ${threshold}%`]
    })
  })

/** Prints c8's report on the recorded data. Returns true if every threshold is met. */
export const isCovered = (): boolean => {
  const c8 = spawnSync(process.execPath, ['node_modules/c8/bin/c8.js', 'report'], {
    stdio: 'inherit',
  })
  if (c8.status !== 0) return false
  const text = readFileSync('coverage/coverage-summary.json', 'utf8')
  const missed = shortfalls(JSON.parse(text) as Record<string, FileSummary>, readdirSync('src'))
  missed.forEach(printLine)
  return missed.length === 0
}
