/** Reads the files of one run line by line, and rejects lines that do not belong in the run. */
import * as E from 'fp-ts/lib/Either.js'
import { findContradiction } from '../../safety/Contradictions.ts'
import type { TraceLocation } from '../../safety/Findings.ts'
import { endsInCrash } from '../../safety/MonitoredStep.ts'
import type { Lines } from '../../trace/Lines.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import type { NumberedLine, OpenTrace } from '../../trace/OpenTrace.ts'
import { type RunFile, type RunFiles, SEPARATE_RUNS_HINT } from './PerServerRun.ts'
import type { SkippedLine } from './Obstacles.ts'
import { type InputProblem, openSource } from './TraceSources.ts'

export interface FileReader extends RunFile {
  /** Returns the next line, or undefined at the current end of the file or after any problem. */
  readonly next: () => Promise<NumberedLine | undefined>
  /** Returns the next line without consuming it, or undefined if `fill` has to be called first. */
  readonly peek: () => TraceLine | undefined
  /** Consumes up to `limit` lines, starting with the one that `peek` returned. Returns none after any problem. */
  readonly take: (limit: number) => readonly NumberedLine[]
  /** Reads on until a line is available. Returns false at the current end of the file. */
  readonly fill: () => Promise<boolean>
}

export interface RunReader {
  readonly files: readonly FileReader[]
  /** Returns the first problem that any of the files has had. */
  readonly problem: () => InputProblem | undefined
  /** The incomplete last lines, which are ignored. */
  readonly tornLines: readonly TraceLocation[]
  readonly skipped: readonly SkippedLine[]
  readonly close: () => Promise<void>
}

const MIXED_GROUPS =
  'group does not match the earlier lines; set "group" on every line or on none, and save a long trace with several groups to a file instead of piping it'

async function* batchesOf({ batches }: OpenTrace): AsyncGenerator<Lines<NumberedLine>, void> {
  yield* batches
}

/**
 * Opens the files of a run. Returns a problem if one cannot be opened, or if its header has gained a
 * server since the run was assembled.
 *
 * @param onLines is called with the valid lines as they are consumed
 */
export const openRun = async (
  { header, files: runFiles }: RunFiles,
  onLines: (file: string, lines: readonly NumberedLine[]) => void,
): Promise<E.Either<InputProblem, RunReader>> => {
  const traces: OpenTrace[] = []
  const close = async (): Promise<void> => {
    for (const trace of traces) await trace.close()
  }
  const tornLines: TraceLocation[] = []
  let problem: InputProblem | undefined
  let first: TraceLine | undefined
  const crashed = new Set<string>()
  const withFile = new Set(runFiles.map(({ server }) => server))
  const isShared = withFile.has(undefined)
  const hasFile = (id: string): boolean => isShared || withFile.has(id)

  const errorIn = (line: TraceLine, server = line.server): string | undefined => {
    if (line.server !== server)
      return `server is "${line.server}", but the earlier lines are from ${server}; write one file per server, ${SEPARATE_RUNS_HINT}`
    const sender = line.message?.source
    if (sender !== undefined && !hasFile(sender))
      return `the message is from ${sender}, which has no trace file; add that server's file`
    if (crashed.size > 0 && crashed.delete(server) && !namesOf(line).includes('Restart'))
      return `the previous step of ${server} is interrupted, expected a Restart; log the Restart, or remove "interrupted"`
    if (endsInCrash(line) && header.mayLoseLines !== true) crashed.add(server)
    first ??= line
    return line.group === first.group ? findContradiction(line) : MIXED_GROUPS
  }

  const readerOf = (runFile: RunFile, trace: OpenTrace): FileReader => {
    const { file } = runFile.source
    const batches = batchesOf(trace)
    let lines: readonly NumberedLine[] = []
    let position = 0
    const readBatch = async (): Promise<boolean> => {
      const { done, value: batch } = await batches.next()
      if (done) return false
      if (E.isLeft(batch)) problem ??= { file, ...batch.left }
      if (E.isLeft(batch) || batch.right.pauses) return false
      if (batch.right.tornLine !== undefined) tornLines.push({ file, line: batch.right.tornLine })
      lines = batch.right.lines
      position = 0
      return true
    }
    const fill = async (): Promise<boolean> => {
      while (position === lines.length) if (!(await readBatch())) return false
      return true
    }
    const take: FileReader['take'] = (limit) => {
      const taken = lines.slice(position, position + limit)
      position += taken.length
      for (const { line, number } of taken) {
        const message = errorIn(line, runFile.server)
        if (message !== undefined) problem ??= { file, line: number, message }
      }
      if (problem === undefined) onLines(file, taken)
      return problem === undefined ? taken : []
    }
    const next = async () => (position < lines.length || (await fill()) ? take(1)[0] : undefined)
    return { ...runFile, next, peek: () => lines[position]?.line, take, fill }
  }

  const files: FileReader[] = []
  for (const runFile of runFiles) {
    const trace = await openSource(runFile.source)
    if (E.isLeft(trace)) {
      await close()
      return E.left(trace.left)
    }
    traces.push(trace.right)
    const joined = trace.right.header.servers.find((id) => !header.servers.includes(id))
    if (joined !== undefined) {
      await close()
      const message = `${joined} was added to the header during the check; run the check again`
      return E.left({ file: runFile.source.file, line: 1, message })
    }
    files.push(readerOf(runFile, trace.right))
  }
  const skipped = files.flatMap(({ source: { file } }, k) =>
    (traces[k]?.skipped ?? []).map((event) => ({ file, ...event })),
  )
  return E.right({ files, problem: () => problem, tornLines, skipped, close })
}

/**
 * Reads all files to their current ends.
 *
 * @param pick chooses among the next lines of the unfinished files, and returns a position
 */
export const readInStep = async (
  { files }: RunReader,
  pick: (lines: readonly TraceLine[]) => number,
): Promise<void> => {
  const open: FileReader[] = []
  for (const file of files) if (await file.fill()) open.push(file)
  const lines = open.map((file) => file.peek() as TraceLine)
  while (open.length > 0) {
    const [position, limit] = open.length === 1 ? [0, Infinity] : [pick(lines), 1]
    const file = open[position] as FileReader
    if (file.take(limit).length === 0) return
    if (file.peek() !== undefined || (await file.fill())) lines[position] = file.peek() as TraceLine
    else for (const list of [open, lines]) list.splice(position, 1)
  }
}
