/** Groups trace files into runs. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import {
  combineIntoRun,
  coversEachServerOnce,
  isPerServerFile,
  previewOf,
  type RunFiles,
  type TracePreview,
} from './perServerRun.ts'
import { forScanning, type InputProblem, openSource, type TraceSource } from './TraceSources.ts'

/** Overrides for grouping files into runs. If neither is set, the files' contents decide. */
export interface GroupingOptions {
  readonly oneRun?: boolean
  readonly separateRuns?: boolean
}

/** A run, or the problem with its header. An unreadable file must not block the other runs. */
export interface NamedRun {
  readonly name: string
  readonly run: E.Either<InputProblem, RunFiles>
}

type Grouped = Promise<E.Either<InputProblem, readonly NamedRun[]>>

/** The number of lines that are read to find out which servers write to a file. */
const PREVIEW_LINES = 1000

const preview = async (
  source: TraceSource,
  maxLines = PREVIEW_LINES,
): Promise<E.Either<InputProblem, TracePreview>> => {
  const trace = await openSource(forScanning(source))
  if (E.isLeft(trace)) return trace
  const lines: TraceLine[] = []
  if (maxLines > 0)
    for await (const batch of trace.right.batches) {
      // The check reports an invalid line later, when it reaches the line.
      if (E.isLeft(batch)) break
      for (const { line } of batch.right.lines) lines.push(line)
      if (lines.length >= maxLines) break
    }
  await trace.right.close()
  return E.right(previewOf(source, trace.right.header, lines))
}

/**
 * Returns previews of the files if they appear to be per-server files of one run, and undefined
 * otherwise. Stops once there are more files than servers, because they cannot all belong to one
 * run.
 */
const previewPerServerFiles = async (
  sources: readonly TraceSource[],
): Promise<readonly TracePreview[] | undefined> => {
  const previews: TracePreview[] = []
  for (const source of sources) {
    const result = await preview(source)
    if (E.isLeft(result)) return undefined
    previews.push(result.right)
    const { servers } = result.right
    if (servers.length > 1 && !previews.some(isPerServerFile)) return undefined
    // The header of an etcd log lists only the servers that its own events mention.
    if (previews.length > new Set(previews.flatMap(({ header }) => header.servers)).size) break
  }
  return previews.some(isPerServerFile) || coversEachServerOnce(previews) ? previews : undefined
}

const asSeparateRuns = async (sources: readonly TraceSource[]): Grouped => {
  const runs: NamedRun[] = []
  for (const source of sources) {
    const name = source.file
    const toRun = ({ header }: TracePreview): RunFiles => ({ name, header, files: [{ source }] })
    runs.push({ name, run: pipe(await preview(source, 0), E.map(toRun)) })
  }
  return E.right(runs)
}

const asOneRun = (previews: readonly TracePreview[]): E.Either<InputProblem, readonly NamedRun[]> =>
  pipe(
    combineIntoRun(previews),
    E.map((run) => [{ name: run.name, run: E.right(run) }]),
  )

/** Returns one run if the files are per-server files, and otherwise one run per file. */
const runsAmong = async (sources: readonly TraceSource[]): Grouped => {
  const parts = sources.length === 1 ? undefined : await previewPerServerFiles(sources)
  return parts === undefined ? asSeparateRuns(sources) : asOneRun(parts)
}

const groupByDirectory = (sources: readonly TraceSource[]): readonly (readonly TraceSource[])[] => {
  const directories = new Map<string, TraceSource[]>()
  for (const source of sources) {
    const directory = source.file.replace(/^(\.\/)+/, '').replace(/[^\\/]*$/, '')
    directories.set(directory, [...(directories.get(directory) ?? []), source])
  }
  return [...directories.values()]
}

/** Returns one run if all files belong together, and otherwise groups them per directory. */
const runsByDirectory = async (sources: readonly TraceSource[]): Grouped => {
  const all = await runsAmong(sources)
  const directories = groupByDirectory(sources)
  const isOneRun = E.isRight(all) && all.right.length === 1
  if (isOneRun || directories.length === 1 || directories.every(({ length }) => length === 1))
    return all
  return pipe(
    directories,
    TE.traverseSeqArray((directory) => () => runsAmong(directory)),
    TE.map((runs) => runs.flat()),
  )()
}

/**
 * Groups trace files into runs. Returns a problem if files that appear to belong to one run are
 * inconsistent with each other.
 */
export const groupIntoRuns = (
  sources: readonly TraceSource[],
  { oneRun, separateRuns }: GroupingOptions,
): Grouped => {
  if (separateRuns) return asSeparateRuns(sources)
  if (!oneRun) return runsByDirectory(sources)
  return pipe(
    sources,
    TE.traverseSeqArray((source) => () => preview(source)),
    TE.flatMapEither(asOneRun),
  )()
}
