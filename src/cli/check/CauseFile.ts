/** Implements `check --cause`, which saves a minimized trace with a run's first failing deviation. */
import * as E from 'fp-ts/lib/Either.js'
import { createChecker } from '../../check/Checker.ts'
import { failsRun } from '../../check/ConformanceResult.ts'
import { createSpecCache } from '../../check/RaftModel.ts'
import { raftSpecification } from '../../check/raftSpecification.ts'
import type { CheckedRun } from '../../check/runs/checkRun.ts'
import { limitsOf, MAX_PREFIX_LINES, type RunSearchOptions } from '../../check/runs/SearchRun.ts'
import { createTolerantMonitor } from '../../check/runs/TolerantMonitor.ts'
import { MAX_CHECKED_LINES, shrink, type ShrinkResult } from '../../check/shrink/Shrink.ts'
import { searchHeaderOf } from '../../check/state/PendingReads.ts'
import type { WrittenTrace } from '../../report/Check.ts'
import { count } from '../../report/Format.ts'
import type { TraceHeader } from '../../trace/RaftTrace.ts'
import { headerText, lineText } from '../../trace/Write.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'

/** Returns the header for one file. The order of a merge says nothing about the real order of steps. */
const singleFileHeader = ({ run, header: resolved }: CheckedRun): TraceHeader => {
  const header = searchHeaderOf(run.header, resolved)
  if (run.files.length === 1) return header
  const complete = (header.complete ?? []).filter((kind) => kind !== 'steps')
  return { ...header, order: 'per-server', complete }
}

const violatedIn = ({ header, lines }: ShrinkResult): readonly string[] => {
  const monitor = createTolerantMonitor(header, header.order ?? 'causal', () => ({
    file: '',
    line: 1,
  }))
  lines.forEach((line, k) => monitor.add(line, { file: '', line: k + 2 }))
  return monitor.finish().violations.map(({ rule }) => rule)
}

/** Returns the minimized trace, or the reason why there is none. */
const causeOf = async (
  checked: CheckedRun,
  options: RunSearchOptions,
): Promise<E.Either<string, ShrinkResult>> => {
  const { conformance, policy, safety, prefix = [] } = checked
  const deviation = conformance?.deviations.find((each) => failsRun(each, policy.strict))
  if (deviation === undefined) return E.left('the run has no failing deviation')
  if (deviation.divergence?.event === 0) return E.left('the deviation is in the header')
  if (prefix.length > MAX_PREFIX_LINES)
    return E.left(`cannot minimize more than ${count(MAX_PREFIX_LINES)} events`)
  const specFor = createSpecCache(await raftSpecification())
  const shrunk = shrink(
    (each) => createChecker(specFor(each), each, limitsOf(options)),
    { header: singleFileHeader(checked), lines: prefix },
    { name: deviation.name, strict: policy.strict === true },
  )
  if (shrunk === undefined)
    return E.left('the deviation does not recur when the lines are checked as a single file')
  // The safety monitor takes the removed steps as never having happened, which can violate further rules.
  const violated: readonly string[] = safety.violations.map(({ rule }) => rule)
  const isMisleading = violatedIn(shrunk).some((rule) => !violated.includes(rule))
  const header = isMisleading ? { ...shrunk.header, mayLoseLines: true } : shrunk.header
  return E.right({ ...shrunk, header })
}

/** Writes the minimized trace, if there is one. Returns a problem if the write fails. */
export const writeCauseFile = async (
  io: Io,
  file: string,
  checked: CheckedRun,
  options: RunSearchOptions,
): Promise<E.Either<Problem, WrittenTrace>> => {
  const cause = await causeOf(checked, options)
  if (E.isLeft(cause)) return E.right({ file, events: 0, note: cause.left })
  const { header, lines, limitReached } = cause.right
  const sink = await io.createText(file)
  if (E.isLeft(sink)) return sink
  await sink.right.write(`${headerText(header)}\n`)
  for (const line of lines) await sink.right.write(`${lineText(line)}\n`)
  const caveat = `, which may not be minimal (minimization stopped after ${count(MAX_CHECKED_LINES)} lines)`
  const note = `to reproduce the deviation${limitReached ? caveat : ''}`
  return E.as(await sink.right.commit(), { file, events: lines.length, note })
}
