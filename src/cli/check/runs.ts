/** Groups the trace files on the command line into runs. */
import type { Either } from 'fp-ts/lib/Either.js'
import { map, right } from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import type { FileIo } from '../io/Io.ts'
import { createPreviewer, type Previewer } from './preview.ts'
import {
  combineIntoRun,
  isPerServerFile,
  nameOf,
  type TracePreview,
  type PerServerRun,
} from './perServerRun.ts'
import type { Problem } from '../Problem.ts'
import { isSpecBehavior } from '../traceFiles.ts'

/** Overrides for grouping files into runs. If neither is set, the files' contents decide. */
export interface GroupingOptions {
  readonly oneRun?: boolean
  readonly separateRuns?: boolean
}

export interface NamedRun {
  /** The run's file name, or all of its file names if each server has its own file. */
  readonly name: string
  readonly run?: PerServerRun
}

export interface GroupedRuns {
  /** The file access to use for checking. It replays any bytes that were previewed from pipes. */
  readonly io: FileIo
  readonly runs: readonly NamedRun[]
}

/**
 * Returns previews of the files if they appear to be per-server files of one run, and undefined
 * otherwise. Stops once there are more files than servers, because they cannot all belong to one
 * run.
 */
const previewPerServerFiles = async (
  { preview }: Previewer,
  files: readonly string[],
): Promise<readonly TracePreview[] | undefined> => {
  const previews: TracePreview[] = []
  for (const file of files) {
    const result = await preview(file)
    // Treat the files as separate runs, so that an unreadable file does not block the others.
    if (result._tag === 'Left') return undefined
    previews.push(result.right)
    const { servers, header } = result.right
    if (servers.length > 1 && !previews.some(isPerServerFile)) return undefined
    if (previews.length > header.servers.length) break
  }
  return previews.some(isPerServerFile) ? previews : undefined
}

const asSeparateRuns = (files: readonly string[]): readonly NamedRun[] =>
  files.map((name) => ({ name }))

const asSingleRun = (run: PerServerRun): readonly NamedRun[] => [{ name: nameOf(run), run }]

const forceSingleRun = (
  { preview }: Previewer,
  files: readonly string[],
): Promise<Either<Problem, readonly NamedRun[]>> =>
  pipe(
    files,
    TE.traverseSeqArray((file) => () => preview(file)),
    TE.flatMapEither(combineIntoRun),
    TE.map(asSingleRun),
  )()

/** Returns one run if the files are per-server files, and otherwise one run per file. */
const runsAmong = async (
  previewer: Previewer,
  files: readonly string[],
): Promise<Either<Problem, readonly NamedRun[]>> => {
  const parts = files.length === 1 ? undefined : await previewPerServerFiles(previewer, files)
  return parts === undefined
    ? right(asSeparateRuns(files))
    : map(asSingleRun)(combineIntoRun(parts))
}

const groupByDirectory = (files: readonly string[]): readonly (readonly string[])[] => {
  const directories = new Map<string, string[]>()
  for (const file of files) {
    const directory = file.replace(/^(\.\/)+/, '').replace(/[^\\/]*$/, '')
    directories.set(directory, [...(directories.get(directory) ?? []), file])
  }
  return [...directories.values()]
}

/** Returns one run if all files belong together, and otherwise groups them per directory. */
const runsByDirectory = async (
  previewer: Previewer,
  files: readonly string[],
): Promise<Either<Problem, readonly NamedRun[]>> => {
  const all = await runsAmong(previewer, files)
  const directories = groupByDirectory(files)
  const isOneRun = all._tag === 'Right' && all.right.length === 1
  if (isOneRun || directories.length === 1 || directories.every(({ length }) => length === 1))
    return all
  return pipe(
    directories,
    TE.traverseSeqArray((directory) => () => runsAmong(previewer, directory)),
    TE.map((runs) => runs.flat()),
  )()
}

/**
 * Groups trace files into runs. Returns a problem if files that appear to belong to one run are
 * inconsistent with each other.
 */
export const groupIntoRuns = async (
  baseIo: FileIo,
  files: readonly string[],
  { oneRun = false, separateRuns = false }: GroupingOptions,
): Promise<Either<Problem, GroupedRuns>> => {
  const hasDocument = files.some((file) => isSpecBehavior(file))
  if (separateRuns || (!oneRun && (hasDocument || files.length === 1)))
    return right({ io: baseIo, runs: asSeparateRuns(files) })
  const previewer = createPreviewer(baseIo)
  const { io } = previewer
  const runs = await (oneRun ? forceSingleRun(previewer, files) : runsByDirectory(previewer, files))
  return map((found: readonly NamedRun[]): GroupedRuns => ({ io, runs: found }))(runs)
}
