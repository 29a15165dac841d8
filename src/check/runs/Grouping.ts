/** Groups trace files into runs. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { FORMAT, type TraceLine } from '../../trace/RaftTrace.ts'
import {
  combineIntoRun,
  isWholeRun,
  previewOf,
  type RunFiles,
  showPartsOfRun,
  type TracePreview,
} from './PerServerRun.ts'
import { leadingField } from './SharedFile.ts'
import { forScanning, type InputProblem, openSource, type TraceSource } from './TraceSources.ts'

/** Overrides for grouping files into runs. If neither is set, the files' contents decide. */
export interface GroupingOptions {
  readonly oneRun?: boolean
  readonly separateRuns?: boolean
}

/** A run, or the problem with its files, which must not block the other runs. */
export interface NamedRun {
  readonly name: string
  readonly run: E.Either<InputProblem, RunFiles>
}

type Grouped = E.Either<InputProblem, readonly NamedRun[]>

/** The number of lines that are read to find out which servers write to a file. */
const PREVIEW_LINES = 1000

/** This many logs of one server each are likely one run, even if some do not mention every server. */
const USUAL_CLUSTER = 5

/** A file's preview, or the problem with its header or first event. */
interface Previewed {
  readonly file: string
  readonly preview: E.Either<InputProblem, TracePreview>
}

const SERVER_FIELDS = /"(?:server|source)"\s*:\s*"(?:[^"\\]|\\.)*"/g
/** JSON can spell a key's letters as escapes, which would hide it from `SERVER_FIELDS`. */
const ESCAPED_LETTER = /\\u00[67]/

/**
 * Lets a preview skip each line that names the same servers as an earlier one. It would otherwise decode most
 * of a large suite on one thread before any check starts. A log in another format is read in full.
 */
const createPreviewFilter = () => {
  const seen = new Set<string>()
  let isRaftTrace: boolean | undefined
  let count = 0
  const skips = (text: string): boolean => {
    isRaftTrace ??= leadingField('format')(text) === FORMAT
    if (count++ === 0 || !isRaftTrace) return false
    if (count > PREVIEW_LINES + 1) return true
    const servers = text.match(SERVER_FIELDS)?.join()
    if (servers === undefined || ESCAPED_LETTER.test(text)) return false
    return seen.size === seen.add(servers).size
  }
  return { skips, isFull: () => count > PREVIEW_LINES }
}

const previewSource = async (
  source: TraceSource,
  needsLines: boolean,
  fileCount: number,
): Promise<Previewed> => {
  const { file } = source
  const { skips, isFull } = createPreviewFilter()
  const trace = await openSource({ ...forScanning(source), skips })
  if (E.isLeft(trace)) return { file, preview: trace }
  const { header, batches, changes, close } = trace.right
  const isTranslated = changes !== undefined
  let lines: readonly TraceLine[] = []
  if (needsLines || isTranslated)
    for await (const batch of batches) {
      // A file whose first event is invalid must not pass for that of an idle server. The check
      // reports any later invalid line when it reaches the line.
      if (E.isLeft(batch) && lines.length === 0)
        return { file, preview: E.left({ file, ...batch.left }) }
      if (E.isLeft(batch)) break
      lines = [...lines, ...batch.right.lines.map(({ line }) => line)].slice(0, PREVIEW_LINES)
      if (isFull() || header.servers.every((id) => lines.some(({ server }) => server === id))) break
    }
  await close()
  const preview = previewOf(source, trace.right, lines)
  // The check of one run needs all of its translations at once anyway. Those of a suite might not fit in memory.
  const filesInRun = preview.servers.length > 1 ? 1 : Math.max(header.servers.length, USUAL_CLUSTER)
  const isKept = isTranslated && source.peek === undefined && fileCount <= filesInRun
  const kept = isKept ? { ...source, decoded: trace.right } : source
  return { file, preview: E.right({ ...preview, source: kept }) }
}

const asSeparateRuns = (files: readonly Previewed[]): readonly NamedRun[] =>
  files.map(({ file: name, preview }) => ({
    name,
    run: pipe(
      preview,
      E.map(({ header, source }): RunFiles => ({ name, header, files: [{ source }] })),
    ),
  }))

const combine = (files: readonly Previewed[]) =>
  pipe(
    files,
    E.traverseArray(({ preview }) => preview),
    E.flatMap(combineIntoRun),
  )

const previewsOf = (files: readonly Previewed[]): readonly TracePreview[] =>
  files.flatMap(({ preview }) => (E.isRight(preview) ? [preview.right] : []))

const belongTogether = (files: readonly Previewed[]): boolean =>
  files.length > 1 && showPartsOfRun(previewsOf(files))

/** The files of each run. */
type Groups = readonly (readonly Previewed[])[]

/** Groups files by the first directory in which their paths differ. */
const byDirectory = (files: readonly Previewed[]): Groups => {
  const paths = files.map(({ file }) =>
    file
      .replace(/^(\.\/)+/, '')
      .split(/[\\/]/)
      .slice(0, -1),
  )
  const [first = []] = paths
  const differing = first.findIndex((name, k) => paths.some((path) => path[k] !== name))
  const depth = differing < 0 ? first.length : differing
  return [...Map.groupBy(files, (_, k) => paths[k]?.[depth]).values()]
}

const isIdle = ({ preview }: Previewed): boolean =>
  E.isRight(preview) && preview.right.servers.length === 0

/**
 * Returns true if the directories may be those of one run's servers, as in `node1/trace.ndjson`. At
 * least two must have events, because the files of a test that takes no step would fit into any run.
 */
const holdDifferentServers = (directories: Groups): boolean => {
  const active = directories
    .map((files) => [...new Set(previewsOf(files).flatMap(({ servers }) => servers))])
    .filter((servers) => servers.length > 0)
  return active.length > 1 && new Set(active.flat()).size === active.flat().length
}

/** Returns true if a server receives messages from others, or its header calls for their files. */
const needsOtherFiles = (file: TracePreview): boolean =>
  file.otherSenders.length > 0 || E.isLeft(combineIntoRun([file]))

/** Returns the directories that hold runs of their own. The others must be considered together. */
const runDirectories = (directories: Groups): Groups => {
  if (directories.length <= 1) return []
  const withParts = directories.filter(belongTogether)
  const others = directories
    .filter((files) => !withParts.includes(files))
    .flatMap((files) => files.filter((file) => !isIdle(file)))
  // A stray copy of one server's directory must not split a run, or two leaders of one term would pass.
  // One active file is enough: next to an idle test, it would otherwise be checked without its peers.
  const areParts = showPartsOfRun(previewsOf(others)) && previewsOf(others).some(needsOtherFiles)
  return areParts || holdDifferentServers(directories) ? withParts : directories
}

/** Splits files into runs. Files that appear to be parts of a run stay together, even if it is invalid. */
const split = (files: readonly Previewed[]): Groups => {
  const directories = byDirectory(files)
  const active = files.filter((file) => !isIdle(file))
  const hasParts = belongTogether(files)
  if (hasParts) {
    const mayBeOneRun = directories.length === 1 || holdDifferentServers(directories)
    if (mayBeOneRun && E.isRight(combine(files))) return [files]
    const previews = previewsOf(files)
    const whole = files.filter(
      ({ preview }) => E.isRight(preview) && isWholeRun(preview.right, previews),
    )
    const parts = files.filter((file) => !whole.includes(file))
    if (whole.length > 0 && belongTogether(parts))
      return [...whole.map((file) => [file]), ...split(parts)]
  }
  const runs = runDirectories(directories)
  const others = directories.filter((directory) => !runs.includes(directory))
  if (runs.length > 0) return [...runs, others.flat()].flatMap(split)
  const isInvalidRun = hasParts && (active.length <= 1 || belongTogether(active))
  return isInvalidRun ? [files] : files.map((file) => [file])
}

const directoryOf = (path: string): string => path.replace(/(^|[\\/])[^\\/]*$/, '')

/** Returns the deepest directory that contains all paths, or '' if they name none. */
const commonDirectory = (paths: readonly string[]): string => {
  const containsAll = (directory: string): boolean =>
    paths.every((path) => path.startsWith(`${directory}/`) || path.startsWith(`${directory}\\`))
  let directory = directoryOf(paths[0] ?? '')
  while (directory !== '' && !containsAll(directory)) directory = directoryOf(directory)
  return directory
}

/** Names a run by its directory, or by its files if that directory also has another run's files. */
const nameOf = (group: readonly Previewed[], all: readonly Previewed[]): string => {
  const paths = group.map(({ file }) => file)
  const directory = commonDirectory(paths)
  const isShared = all.some(
    ({ file }) =>
      file.startsWith(directory) && directoryOf(file) === directory && !paths.includes(file),
  )
  return paths.length === 1 || directory === '' || isShared ? paths.join(' + ') : directory
}

const namedRunOf = (group: readonly Previewed[], all: readonly Previewed[]): NamedRun => {
  const name = nameOf(group, all)
  return {
    name,
    run: pipe(
      combine(group),
      E.map((run) => ({ ...run, name })),
    ),
  }
}

const asOneRun = (files: readonly Previewed[]): Grouped => {
  const named = namedRunOf(files, files)
  return E.as(named.run, [named])
}

/** Returns the runs in the order of their first files. A problem names the files of its run. */
const detectRuns = (files: readonly Previewed[]): Grouped => {
  const groups = split(files)
  if (groups.length === 1) return asOneRun(files)
  const runsOf = (group: readonly Previewed[]): readonly NamedRun[] => {
    if (group.length === 1) return asSeparateRuns(group)
    const { name, run } = namedRunOf(group, files)
    return [{ name, run: E.isLeft(run) ? E.left({ file: name, ...run.left }) : run }]
  }
  return E.right(
    files.flatMap((file) => groups.filter(([first]) => first === file).flatMap(runsOf)),
  )
}

/**
 * Groups trace files into runs. Returns a problem if all files appear to belong to one run, but are
 * inconsistent with each other, or one of the run's files is missing or unreadable.
 */
export const groupIntoRuns = async (
  sources: readonly TraceSource[],
  { oneRun, separateRuns }: GroupingOptions,
): Promise<Grouped> => {
  const isSeparate = separateRuns === true || (sources.length === 1 && !oneRun)
  const files: Previewed[] = []
  for (const source of sources) files.push(await previewSource(source, !isSeparate, sources.length))
  return isSeparate ? E.right(asSeparateRuns(files)) : (oneRun ? asOneRun : detectRuns)(files)
}
