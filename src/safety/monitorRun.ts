/** Runs the safety monitor on the files of one run. */
import { type Either, isLeft, left, right } from 'fp-ts/lib/Either.js'
import type { Lines, TraceProblem } from '../trace/lines.ts'
import type { TraceHeader, TraceLine } from '../trace/RaftTrace.ts'
import { noEvent, type NumberedLine, type OpenTrace } from '../trace/read.ts'
import { findContradiction, findHeaderContradiction } from './Contradictions.ts'
import type { TraceLocation } from './Findings.ts'
import { createMonitor, type SafetyMonitor } from './Monitor.ts'
import type { SafetyResult } from './SafetyResult.ts'

/** One file of a run. */
export interface MonitorSource {
  readonly file: string
  /** The only server whose lines the file may contain, if each server has its own file. */
  readonly server?: string
  readonly batches: OpenTrace['batches']
}

export interface MonitoredRun {
  /** One result per Raft group. `group` is absent if the lines do not name one. */
  readonly results: readonly (SafetyResult & { readonly group?: string })[]
  /** Incomplete last lines, which were ignored. */
  readonly tornLines: readonly TraceLocation[]
}

type SourceProblem = TraceProblem & { readonly file: string }

const MAX_GROUPS = 1_000

/** The reading position in one file. */
interface Cursor extends MonitorSource {
  readonly rest: AsyncGenerator<Lines<NumberedLine>, void>
  lines: readonly NumberedLine[]
  next: number
  progress: ReturnType<SafetyMonitor['progressOf']>
}

const cursorOf = (source: MonitorSource): Cursor => {
  async function* rest() {
    yield* source.batches
  }
  return { ...source, rest: rest(), lines: [], next: 0, progress: [0, 0] }
}

/**
 * Returns the cursor whose server is furthest behind. Any interleaving of the files is sound, but
 * reading them roughly in step keeps related facts within the monitor's windows.
 */
const furthestBehind = (cursors: Iterable<Cursor>): Cursor | undefined => {
  let best: Cursor | undefined
  for (const cursor of cursors) {
    const [term, index] = cursor.progress
    if (best === undefined || (term - best.progress[0] || index - best.progress[1]) < 0)
      best = cursor
  }
  return best
}

/** Returns the reason why a line does not belong in its run, or undefined if it does. */
const findLineProblem = (
  monitors: ReadonlyMap<string | undefined, SafetyMonitor>,
  { server }: MonitorSource,
  line: TraceLine,
): string | undefined => {
  if (server !== undefined && line.server !== server)
    return `server is "${line.server}", but the earlier lines are from ${server}; write one file per server`
  const contradiction = findContradiction(line)
  if (contradiction !== undefined) return contradiction
  if (monitors.size === 0 || monitors.has(line.group)) return undefined
  if (line.group === undefined || monitors.has(undefined))
    return 'only some lines have a group; set "group" on every line or on none'
  return monitors.size < MAX_GROUPS
    ? undefined
    : 'the trace has more than 1,000 Raft groups; filter it to fewer groups'
}

/**
 * Reads every source to its end and returns the results. Returns the first problem instead if a line
 * is invalid or the run has no events.
 *
 * @param sources a single file with the lines of all servers, or one file per server
 */
export const monitorRun = async (
  header: TraceHeader,
  sources: readonly MonitorSource[],
): Promise<Either<SourceProblem, MonitoredRun>> => {
  const order = sources.length > 1 ? 'per-server' : (header.order ?? 'causal')
  const headerAt = { file: sources[0]?.file ?? '', line: 1 }
  const headerProblem = findHeaderContradiction(header)
  const monitors = new Map<string | undefined, SafetyMonitor>()
  const tornLines: TraceLocation[] = []
  const cursors = new Set(sources.map(cursorOf))
  try {
    for (let cursor; (cursor = furthestBehind(cursors)) !== undefined;) {
      const { file } = cursor
      const numbered = cursor.lines[cursor.next++]
      if (numbered === undefined) {
        const { done, value: batch } = await cursor.rest.next()
        if (done) cursors.delete(cursor)
        else if (isLeft(batch)) return left({ file, ...batch.left })
        else {
          const { lines, tornLine } = batch.right
          if (tornLine !== undefined) tornLines.push({ file, line: tornLine })
          Object.assign(cursor, { lines, next: 0 })
        }
        continue
      }
      // The error is returned only now, because a source cannot be closed before its first read.
      if (headerProblem !== undefined) return left({ ...headerAt, message: headerProblem })
      const { line, number } = numbered
      const message = findLineProblem(monitors, cursor, line)
      if (message !== undefined) return left({ file, line: number, message })
      const monitor = monitors.get(line.group) ?? createMonitor(header, order, headerAt)
      monitors.set(line.group, monitor)
      monitor.add(line, { file, line: number })
      if (cursors.size > 1) cursor.progress = monitor.progressOf(line.server)
    }
  } finally {
    for (const { rest } of cursors) await rest.return()
  }
  if (monitors.size === 0) return left({ file: headerAt.file, ...noEvent })
  const results = Array.from(monitors, ([group, monitor]) => ({
    ...(group !== undefined && { group }),
    ...monitor.finish(),
  }))
  return right({ results, tornLines })
}
