/** Validates the output paths of `check` and `fuzz`, and removes old reports, before the work starts. */
import { parseArgs } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import { findForeignFile, type OwnOutput } from '../ForeignFile.ts'
import { isGzipName } from '../Gzip.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { findSharedOutput } from '../SharedOutput.ts'
import { findTraces } from '../TraceFiles.ts'

const OUTPUT_OPTIONS = ['cause', 'junit', 'html'] as const

/** Matches our JUnit report, and one without results. Another tool's report may be the only copy of its results. */
const JUNIT_START =
  /^(<\?xml[^>]*>\s*)?<testsuites\b[^>]*(\/>|>\s*<testsuite name="raft-conformance")/
const PAGE_START = /^<!doctype html>.*<meta name="generator" content="raft-conformance">/s

const REPORT: OwnOutput = {
  rejection: 'a report of check or fuzz; give the report another name',
  recognizes: (start, file) =>
    start === ''
      ? !/\.(ndjson|jsonl?)$/.test(file)
      : JUNIT_START.test(start) || PAGE_START.test(start),
}

/**
 * Returns a problem if an option would replace a file other than an old report. Otherwise, a command
 * such as `check --junit *.log` would overwrite the first trace, and `--junit *.xml` a pom.xml.
 */
const findProtectedFile = async (
  io: Io,
  option: string,
  file: string,
): Promise<Problem | undefined> => {
  if (isGzipName(file))
    return { file, message: `${option} does not compress its output; remove .gz from the name` }
  if (option === '--cause' && (await io.isFile(file)))
    return { file, message: 'the file already exists; remove it or choose another name' }
  return findForeignFile(io, [file], REPORT)
}

/**
 * Returns the first problem with an output path. Removes the old report at every valid path, even if
 * another path is invalid, so that a CI job cannot publish the results of an earlier check.
 */
export const prepareOutputs = async (
  io: Io,
  paths: readonly string[],
  options: Partial<Record<(typeof OUTPUT_OPTIONS)[number], string>>,
): Promise<Problem | undefined> => {
  const outputs = OUTPUT_OPTIONS.flatMap((name) => {
    const file = options[name]
    return file === undefined ? [] : [[`--${name}`, file] as const]
  })
  if (outputs.length === 0) return undefined
  const found = await Promise.all(paths.map((path) => findTraces(io, path)))
  const inputs = found.flatMap((traces) => (E.isRight(traces) ? traces.right.files : []))
  let first = await findSharedOutput(io, outputs)
  for (const [option, file] of outputs) {
    const problem =
      (await findSharedOutput(io, [[option, file]], inputs)) ??
      (await findProtectedFile(io, option, file))
    const cleared = problem === undefined ? await io.clearOutput(file) : E.left(problem)
    if (E.isLeft(cleared)) first ??= cleared.left
  }
  return first
}

/** Runs `action`, and then prints a note for each old report that it removed and did not replace. */
export const notingRemovedReports = async <A>(
  io: Io,
  { junit, html }: Partial<Record<'junit' | 'html', string>>,
  action: () => Promise<A>,
): Promise<A> => {
  const existing: string[] = []
  for (const file of new Set([junit, html]))
    if (file !== undefined && (await io.isFile(file))) existing.push(file)
  const result = await action()
  for (const file of existing)
    if (!(await io.isFile(file)))
      io.stderr([`${file}: removed the earlier report, so that it is not mistaken for this result`])
  return result
}

/**
 * Removes the old reports that an invalid command line names. The arguments are parsed again, because
 * Commander stops at the first error, and so never reads the path in `--require Typo --junit raft.xml`.
 */
export const removeOldReports = async (io: Io, args: readonly string[]): Promise<void> => {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: { junit: { type: 'string' }, html: { type: 'string' } },
    strict: false,
  })
  const { junit, html } = values
  const reports = {
    ...(typeof junit === 'string' && { junit }),
    ...(typeof html === 'string' && { html }),
  }
  await notingRemovedReports(io, reports, () => prepareOutputs(io, positionals, reports))
}
