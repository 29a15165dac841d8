/** Compares the verdicts of `check` with a file that has one line per run. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { isLeft } from 'fp-ts/lib/Either.js'
import { failsRun } from '../../../src/check/ConformanceResult.ts'
import type { CheckedRun } from '../../../src/check/runs/checkRun.ts'
import { checkRuns } from '../../../src/check/runs/checkRuns.ts'
import { textSource, type TraceSource } from '../../../src/check/runs/TraceSources.ts'

export interface PinnedRun {
  readonly name: string
  readonly sources: readonly TraceSource[]
}

/** Matches a file that is named after a server, such as `s1.ndjson` or `a.ndjson`. */
const SERVER_FILE = /^([a-z]|[a-z]?\d+)\.ndjson$/

/** Returns every run below a directory. A run is a trace, or a directory with a file per server. */
export const runsBelow = (directory: string): readonly PinnedRun[] => {
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ndjson'))
    .map((name) => join(directory, name))
    .sort()
  const runOf = (file: string) => (SERVER_FILE.test(basename(file)) ? dirname(file) : file)
  return [...new Set(files.map(runOf))].map((name) => ({
    name,
    sources: files
      .filter((file) => runOf(file) === name)
      .map((file) => textSource(file, readFileSync(file, 'utf8'))),
  }))
}

/** Formats the verdict, the violated rules and the first deviation that fails the run. */
const showVerdict = ({ verdict, safety, conformance }: CheckedRun): string => {
  const rules = new Set(safety.violations.map(({ rule }) => rule))
  const deviation = conformance?.deviations.find((each) => failsRun(each))
  return [verdict, ...rules, ...(deviation ? [deviation.name] : [])].join(' ')
}

export const verdictOf = async (sources: readonly TraceSource[]): Promise<string> => {
  const groups = await checkRuns(sources)
  if (isLeft(groups)) return 'unusable'
  const verdicts: string[] = []
  for (const { check } of groups.right) {
    const checked = await check()
    verdicts.push(isLeft(checked) ? 'unusable' : showVerdict(checked.right))
  }
  return verdicts.join(', ')
}

/** Asserts that `file` lists the current verdicts. With UPDATE_VERDICTS set, rewrites it first. */
export const assertPinned = async (
  t: ExecutionContext,
  file: string,
  runs: Iterable<PinnedRun>,
): Promise<void> => {
  const current: string[] = []
  for (const { name, sources } of runs) current.push(`${name}: ${await verdictOf(sources)}`)
  if (process.env['UPDATE_VERDICTS']) writeFileSync(file, `${current.join('\n')}\n`)
  const pinned = readFileSync(file, 'utf8').trimEnd().split('\n')
  t.deepEqual(
    current.filter((line) => !pinned.includes(line)),
    pinned.filter((line) => !current.includes(line)),
    `the verdicts differ from ${file}`,
  )
}
