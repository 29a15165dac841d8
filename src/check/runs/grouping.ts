/** Groups trace files into runs. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import {
  combineIntoRun,
  previewOf,
  type RunFiles,
  showPartsOfRun,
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

type Grouped = E.Either<InputProblem, readonly NamedRun[]>

/** The number of lines that are read to find out which servers write to a file. */
const PREVIEW_LINES = 1000

/** A file's preview, or the problem with its header. */
interface Previewed {
  readonly file: string
  readonly preview: E.Either<InputProblem, TracePreview>
}

const previewSource = async (source: TraceSource, maxLines: number): Promise<Previewed> => {
  const { file } = source
  const trace = await openSource(forScanning(source))
  if (E.isLeft(trace)) return { file, preview: trace }
  const { header, batches, close } = trace.right
  const lines: TraceLine[] = []
  const silent = new Set(header.servers)
  if (maxLines > 0)
    for await (const batch of batches) {
      // The check reports an invalid line later, when it reaches the line.
      if (E.isLeft(batch)) break
      for (const { line } of batch.right.lines) {
        lines.push(line)
        silent.delete(line.server)
      }
      if (lines.length >= maxLines || silent.size === 0) break
    }
  await close()
  return { file, preview: E.right(previewOf(source, header, lines)) }
}

const asSeparateRuns = (files: readonly Previewed[]): readonly NamedRun[] =>
  files.map(({ file: name, preview }) => ({
    name,
    run: pipe(
      preview,
      E.map(({ header, source }): RunFiles => ({ name, header, files: [{ source }] })),
    ),
  }))

const asOneRun = (files: readonly Previewed[]): Grouped =>
  pipe(
    files,
    E.traverseArray(({ preview }) => preview),
    E.flatMap(combineIntoRun),
    E.map((run) => [{ name: run.name, run: E.right(run) }]),
  )

const belongTogether = (files: readonly Previewed[]): boolean =>
  files.length > 1 &&
  showPartsOfRun(files.flatMap(({ preview }) => (E.isRight(preview) ? [preview.right] : [])))

const groupByDirectory = (files: readonly Previewed[]): readonly (readonly Previewed[])[] => {
  const directories = new Map<string, Previewed[]>()
  for (const each of files) {
    const directory = each.file.replace(/^(\.\/)+/, '').replace(/[^\\/]*$/, '')
    directories.set(directory, [...(directories.get(directory) ?? []), each])
  }
  return [...directories.values()]
}

/** Returns one run if all files belong together, and otherwise groups them per directory. */
const runsByDirectory = (files: readonly Previewed[]): Grouped => {
  const all = belongTogether(files) ? asOneRun(files) : undefined
  if (all !== undefined && E.isRight(all)) return all
  const directories = groupByDirectory(files)
  const runs = directories.filter(belongTogether)
  // If each server has its own directory, no directory shows that its files are parts of a run.
  const others = directories.filter((directory) => !runs.includes(directory))
  const groups = belongTogether(others.flat()) ? [...runs, others.flat()] : directories
  return pipe(
    groups,
    E.traverseArray((group) =>
      belongTogether(group) ? asOneRun(group) : E.right(asSeparateRuns(group)),
    ),
    E.map((found) => found.flat()),
  )
}

/**
 * Groups trace files into runs. Returns a problem if files that appear to belong to one run are
 * inconsistent with each other, or if one of the run's files is missing or unreadable.
 */
export const groupIntoRuns = async (
  sources: readonly TraceSource[],
  { oneRun, separateRuns }: GroupingOptions,
): Promise<Grouped> => {
  const isSeparate = separateRuns === true || (sources.length === 1 && !oneRun)
  const files: Previewed[] = []
  for (const source of sources)
    files.push(await previewSource(source, isSeparate ? 0 : PREVIEW_LINES))
  if (isSeparate) return E.right(asSeparateRuns(files))
  return oneRun ? asOneRun(files) : runsByDirectory(files)
}
