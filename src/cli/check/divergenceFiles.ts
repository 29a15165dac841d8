/**
 * Implements `check --prefix` and `check --cause`, which save the part of a run before its first
 * failing deviation, and a minimized trace that reproduces that deviation.
 */
import * as E from 'fp-ts/lib/Either.js'
import { createChecker } from '../../check/Checker.ts'
import { type DeviationGroup, failsRun } from '../../check/ConformanceResult.ts'
import { createSpecCache } from '../../check/RaftModel.ts'
import { raftSpecification } from '../../check/raftSpecification.ts'
import type { CheckedRun } from '../../check/runs/checkRun.ts'
import { limitsOf, MAX_PREFIX_LINES, type RunSearchOptions } from '../../check/runs/searchRun.ts'
import { createTolerantMonitor } from '../../check/runs/tolerantMonitor.ts'
import { shrink, shrinkLimits, type ShrinkResult } from '../../check/shrink/Shrink.ts'
import type { WrittenTrace } from '../../report/Check.ts'
import { count } from '../../report/Format.ts'
import type { TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import { headerText, lineText } from '../../trace/write.ts'
import type { FileIo } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'

export interface DivergenceOptions {
  readonly prefix?: string
  readonly cause?: string
}

/** The maximum number of lines that `--cause` minimizes. */
export const MAX_MINIMIZED_LINES = 50_000

/**
 * Validates `--prefix` and `--cause` before checking starts. Returns a problem if there are several
 * runs, or if an output file already exists or is named
 * twice. Otherwise, returns undefined.
 */
export const validateOutputFiles = async (
  io: FileIo,
  { prefix, cause }: DivergenceOptions,
  runs: number,
): Promise<Problem | undefined> => {
  const outputs = [prefix, cause].filter((file) => file !== undefined)
  const [option] = prefix === undefined ? ['--cause'] : ['--prefix']
  if (outputs.length === 0) return undefined
  if (runs > 1)
    return {
      message: `${option} supports only one run, but ${runs} were given; check each run separately`,
    }
  for (const file of outputs)
    if (await io.isFile(file))
      return { file, message: 'the file already exists; remove it or choose another name' }
  return outputs.length === 2 && prefix === cause
    ? { message: '--prefix and --cause name the same file; use a different file for each' }
    : undefined
}

/** The lines of a run through its first failing deviation. */
interface FailingPrefix {
  readonly header: TraceHeader
  readonly lines: readonly string[]
  readonly deviation: DeviationGroup
  /** The safety rules that the whole run violates. */
  readonly violated: readonly string[]
}

/** The contents of a file to write, or only a note if there is nothing to write. */
interface Excerpt {
  readonly header?: TraceHeader
  readonly lines?: readonly string[]
  readonly note: string
}

/** Returns the run's failing prefix, or the reason why there is none. */
const failingPrefix = ({
  run,
  header,
  conformance,
  policy,
  safety,
  prefix = [],
}: CheckedRun): FailingPrefix | string => {
  const deviation = conformance?.deviations.find((each) => failsRun(each, policy.strict))
  if (deviation === undefined) return 'the run has no failing deviation'
  if (deviation.divergence?.event === 0) return 'the deviation is in the header'
  if (prefix.length === MAX_PREFIX_LINES)
    return `the deviation comes after ${count(MAX_PREFIX_LINES)} events`
  // The order in which per-server files were merged says nothing about the real order of steps.
  return {
    header:
      run.files.length > 1
        ? {
            ...header,
            order: 'per-server',
            complete: (header.complete ?? []).filter((kind) => kind !== 'steps'),
          }
        : header,
    lines: prefix,
    deviation,
    violated: safety.violations.map(({ rule }) => rule),
  }
}

const prefixOf = ({ header, lines }: FailingPrefix): Excerpt =>
  lines.length < 2
    ? { note: 'the run has no events before the deviation' }
    : { header, lines: lines.slice(0, -1), note: 'from before the deviation' }

const violatedIn = ({ header, lines }: ShrinkResult): readonly string[] => {
  const monitor = createTolerantMonitor(header, header.order ?? 'causal', () => ({
    file: '',
    line: 1,
  }))
  lines.forEach((line, k) => monitor.add(line, { file: '', line: k + 2 }))
  return monitor.finish().violations.map(({ rule }) => rule)
}

const causeOf = async (
  { header, lines, deviation, violated }: FailingPrefix,
  options: RunSearchOptions,
): Promise<Excerpt> => {
  if (lines.length > MAX_MINIMIZED_LINES)
    return { note: `cannot minimize more than ${count(MAX_MINIMIZED_LINES)} events` }
  const specFor = createSpecCache(await raftSpecification())
  const shrunk = shrink(
    (each) => createChecker(specFor(each), each, limitsOf(options)),
    { header, lines: lines.map((text) => JSON.parse(text) as TraceLine) },
    { name: deviation.name, strict: options.strict === true },
  )
  if (shrunk === undefined)
    return { note: 'the deviation does not recur when the lines are checked as a single file' }
  const caveat = `, which may not be minimal (minimization stopped after ${count(shrinkLimits.checked)} lines)`
  // The safety monitor takes the removed steps as never having happened, which can violate further rules.
  const isMisleading = violatedIn(shrunk).some((rule) => !violated.includes(rule))
  return {
    header: isMisleading ? { ...shrunk.header, mayLoseLines: true } : shrunk.header,
    lines: shrunk.lines.map(lineText),
    note: `to reproduce the deviation${shrunk.limitReached ? caveat : ''}`,
  }
}

const LINES_PER_WRITE = 1_000

const write = async (
  io: FileIo,
  file: string,
  { header, lines = [], note }: Excerpt,
): Promise<E.Either<Problem, WrittenTrace>> => {
  const written = { file, events: lines.length, note }
  if (header === undefined) return E.right(written)
  const sink = await io.createText(file)
  if (E.isLeft(sink)) return sink
  await sink.right.write(`${headerText(header)}\n`)
  for (let at = 0; at < lines.length; at += LINES_PER_WRITE)
    await sink.right.write(`${lines.slice(at, at + LINES_PER_WRITE).join('\n')}\n`)
  return E.as(await sink.right.commit(), written)
}

/** Writes the files that `--prefix` and `--cause` request. Returns a problem if a write fails. */
export const writeDivergenceFiles = async (
  io: FileIo,
  checked: CheckedRun,
  options: DivergenceOptions & RunSearchOptions,
): Promise<E.Either<Problem, readonly WrittenTrace[]>> => {
  const failing = failingPrefix(checked)
  const written: WrittenTrace[] = []
  for (const [file, excerptOf] of [
    [options.prefix, prefixOf],
    [options.cause, causeOf],
  ] as const) {
    if (file === undefined) continue
    const excerpt =
      typeof failing === 'string' ? { note: failing } : await excerptOf(failing, options)
    const result = await write(io, file, excerpt)
    if (E.isLeft(result)) return result
    written.push(result.right)
  }
  return E.right(written)
}
