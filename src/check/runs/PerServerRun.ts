/** Recognizes trace files that are parts of one run, and combines them (ADR 0009). */
import deepEqual from 'deep-eql'
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as RA from 'fp-ts/lib/ReadonlyArray.js'
import * as RNEA from 'fp-ts/lib/ReadonlyNonEmptyArray.js'
import { map as mapRecord } from 'fp-ts/lib/ReadonlyRecord.js'
import { numericConstantsOf } from '../../trace/NumericConstants.ts'
import { ETCD_NOTE, etcdHeaderCompletion } from '../../trace/etcd/Header.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import type { OpenTrace } from '../../trace/OpenTrace.ts'
import {
  type LineLocation,
  MAX_SERVERS,
  type TraceHeader,
  type TraceLine,
} from '../../trace/RaftTrace.ts'
import { findPolicyError } from '../Verdict.ts'
import type { InputProblem, TraceSource } from './TraceSources.ts'
import type { TraceLocation } from '../../safety/Findings.ts'

/** A summary of a trace file's header and first lines. */
export interface TracePreview extends Pick<OpenTrace, 'header'> {
  readonly source: TraceSource
  readonly file: string
  /** The servers that logged at least one of the previewed lines. */
  readonly servers: readonly string[]
  /** The senders of the previewed lines' received messages, other than those in `servers`. */
  readonly otherSenders: readonly string[]
}

/** Summarizes which servers appear in a trace file's first lines. */
export const previewOf = (
  source: TraceSource,
  { header }: OpenTrace,
  lines: readonly TraceLine[],
): TracePreview => {
  const servers = [...new Set(lines.map(({ server }) => server))]
  const senders = new Set(lines.flatMap(({ message }) => message?.source ?? []))
  const otherSenders = [...senders].filter((id) => !servers.includes(id))
  return { source, file: source.file, header, servers, otherSenders }
}

export interface RunFile<Source = TraceSource> {
  readonly source: Source
  /** The only server whose lines the file may contain, if each server has its own file. */
  readonly server?: string
}

/** The files of one run: a single file, or one per server. */
export interface RunFiles<Source = TraceSource> {
  /** The name for reports, such as `run.ndjson`, `traces/run1` or `s1.ndjson + s2.ndjson`. */
  readonly name: string
  /** The header of the single file, or the combined header of the per-server files. */
  readonly header: TraceHeader
  readonly files: RNEA.ReadonlyNonEmptyArray<RunFile<Source>>
  /** The Raft group whose lines the run consists of, if the lines name groups. */
  readonly group?: string
  /** The groups whose lines one pass over the files keeps in memory. Empty if this group is streamed. */
  readonly pass?: readonly string[]
  readonly initialStates?: DeclaredStates
}

/**
 * Each server's declared initial state and the file whose header declares it. If several headers
 * do, the server's own file is preferred.
 */
type DeclaredStates = ReadonlyMap<string, { readonly state: ObservedState; readonly file: string }>

/** Returns the run with the source of each file replaced. */
export const mapFiles = <A, B>(run: RunFiles<A>, replace: (source: A) => B): RunFiles<B> => ({
  ...run,
  files: pipe(
    run.files,
    RNEA.map((file) => ({ ...file, source: replace(file.source) })),
  ),
})

/** Returns the file and line of a server's line. Line 1 is the header that declares its state. */
export const locate = (
  { files, initialStates }: RunFiles,
  { server, line }: LineLocation,
): TraceLocation => {
  const { source } = files.find((each) => each.server === server) ?? files[0]
  return { file: (line === 1 ? initialStates?.get(server)?.file : undefined) ?? source.file, line }
}

export const SEPARATE_RUNS_HINT = 'or pass --separate-runs if each file is a separate run'

/** Returns the header fields that all files of a run must agree on, with defaults filled in. */
const sharedFields = (header: TraceHeader) => ({
  servers: header.servers.toSorted(),
  initialVoters: (header.initialVoters ?? header.servers).toSorted(),
  options: (header.options ?? []).toSorted(),
  ...numericConstantsOf(header),
  network: header.network ?? 'unordered',
  inFlight: header.inFlight ?? 'none',
  logMayLoseTail: header.logMayLoseTail ?? false,
  mayLoseLines: header.mayLoseLines ?? false,
  complete: (header.complete ?? []).toSorted(),
  membership: header.membership ?? null,
  initialValue: header.initialValue ?? null,
  seed: header.seed ?? null,
})

const sharedTexts = ({ header }: TracePreview): Record<string, string> =>
  mapRecord(JSON.stringify)(sharedFields(header))

const findHeaderConflict = (first: TracePreview, other: TracePreview): InputProblem | undefined => {
  const given = sharedTexts(other)
  for (const [field, a] of Object.entries(sharedTexts(first))) {
    const b = given[field]
    if (a !== b)
      return {
        file: other.file,
        line: 1,
        message: `${field} is ${b} here but ${a} in ${first.file}, expected the same value in all files of a run; correct the header, ${SEPARATE_RUNS_HINT}`,
      }
  }
  return undefined
}

/** Returns a problem if a file has lines from several servers or a server has several files. */
const findServerConflict = (files: readonly TracePreview[]): InputProblem | undefined => {
  const seen = new Map<string, string>()
  for (const { file, servers } of files) {
    const [server, another] = servers
    if (server === undefined) continue
    if (another !== undefined)
      return {
        file,
        message: `the file has lines from both ${server} and ${another}, expected one file per server; split the file, ${SEPARATE_RUNS_HINT}`,
      }
    const earlier = seen.get(server)
    if (earlier !== undefined)
      return {
        file,
        message: `both this file and ${earlier} have lines from ${server}, expected one file per server; concatenate them, put each run in its own directory, ${SEPARATE_RUNS_HINT}`,
      }
    seen.set(server, file)
  }
  return undefined
}

/** Collects the initial states from all headers. Returns a problem if two headers conflict. */
const collectInitialStates = (
  files: readonly TracePreview[],
): E.Either<InputProblem, DeclaredStates> => {
  const declared = new Map<string, { readonly state: ObservedState; readonly file: string }>()
  for (const { file, header, servers } of files)
    for (const [server, state] of Object.entries(header.initial ?? {})) {
      const known = declared.get(server)
      if (known !== undefined && !deepEqual(known.state, state))
        return E.left({
          file,
          line: 1,
          message: `initial.${server} does not match its value in ${known.file}; make the two match or remove one, ${SEPARATE_RUNS_HINT}`,
        })
      if (known === undefined || servers.includes(server)) declared.set(server, { state, file })
    }
  return E.right(declared)
}

/**
 * Adds the servers of all files to each header, provided that all headers state their initial voters. A
 * server then needs to list only the ids that it has heard of. Without `initialVoters`, `servers` defines
 * the initial configuration, so a difference is an error.
 */
const withAllServers = (files: readonly TracePreview[]): readonly TracePreview[] => {
  if (files.some(({ header }) => header.initialVoters === undefined)) return files
  const servers = [...new Set(files.flatMap(({ header }) => header.servers))]
  return files.map((file) => ({ ...file, header: { ...file.header, servers } }))
}

/**
 * Returns true if the run can be checked without a file for each server, as when a member never starts.
 * Its logs must show every response that a server counts, so that the reader notices a forgotten file.
 */
const mayLackFiles = ({ initialVoters, complete = [] }: TraceHeader): boolean =>
  initialVoters !== undefined && complete.includes('received')

/** Returns the servers whose file may be missing. An empty file is not that of a message's sender. */
const missingAmong = (absent: readonly string[], files: readonly TracePreview[]) => {
  const senders = absent.filter((id) => files.some(({ otherSenders }) => otherSenders.includes(id)))
  return senders.length > 0 && files.some(({ servers }) => servers.length === 0) ? senders : absent
}

/** Returns each file with its server, or a problem if there are too many or too few files. */
const assignServers = (
  files: RNEA.ReadonlyNonEmptyArray<TracePreview>,
): E.Either<InputProblem, RunFiles['files']> => {
  const { header } = files[0]
  const active = files.filter(({ servers }) => servers.length > 0)
  const idle = files.filter(({ servers }) => servers.length === 0)
  const absent = header.servers.filter((id) => !active.some(({ servers }) => servers.includes(id)))
  const withServers = RNEA.map((file: TracePreview): RunFile => ({
    source: file.source,
    server: file.servers[0] ?? absent[idle.indexOf(file)] ?? '',
  }))
  if (idle.length === absent.length || !RA.isNonEmpty(active)) return E.right(withServers(files))
  const surplus = idle[absent.length]
  if (surplus !== undefined)
    return E.left({
      file: surplus.file,
      message: `the file has no events and every server already has a file, expected one file per server; remove the file, ${SEPARATE_RUNS_HINT}`,
    })
  // A header does not say who wrote it, so the idle files are left out. Otherwise, one of them
  // could stand in for the forgotten file of a server that sent messages.
  if (mayLackFiles(header)) return E.right(withServers(active))
  return E.left({
    message: `no trace file for ${missingAmong(absent, files).join(' or ')}, expected one per server in the header; add the file (a header is enough for an idle server), ${SEPARATE_RUNS_HINT}`,
  })
}

/**
 * Combines per-server trace files into one run. Returns a problem if the headers conflict or if the
 * files do not correspond one-to-one to the servers in the header.
 */
export const combineIntoRun = (
  given: readonly TracePreview[],
): E.Either<InputProblem, Omit<RunFiles, 'name'>> => {
  const completion = etcdHeaderCompletion(given.map(({ header }) => header))
  if (E.isLeft(completion)) return E.left({ message: completion.left })
  const files = withAllServers(
    given.map((file) => ({ ...file, header: completion.right(file.header) })),
  )
  const [first, ...others] = files
  if (first === undefined) return E.left({ message: 'no trace files were given' })
  for (const { file, header } of files) {
    const message = findPolicyError(header)
    if (message !== undefined) return E.left({ file, line: 1, message })
  }
  for (const other of others) {
    const problem = findHeaderConflict(first, other)
    if (problem !== undefined) return E.left(problem)
  }
  const declared = collectInitialStates(files)
  if (E.isLeft(declared)) return declared
  const problem = findServerConflict(files)
  if (problem !== undefined) return E.left(problem)
  const { servers: ids } = first.header
  if (ids.length > MAX_SERVERS)
    return E.left({
      message: `the headers list ${ids.length} servers, expected at most ${MAX_SERVERS}; record a run with fewer servers, ${SEPARATE_RUNS_HINT}`,
    })
  const assigned = assignServers([first, ...others])
  if (E.isLeft(assigned)) return assigned
  const initial = Array.from(declared.right, ([id, { state }]) => [id, state] as const)
  const accept = files.flatMap(({ header }) => header.accept ?? [])
  const waive = files.flatMap(({ header }) => header.waive ?? [])
  return E.right({
    header: {
      ...first.header,
      ...(initial.length > 0 && { initial: Object.fromEntries(initial) }),
      ...(accept.length > 0 && { accept }),
      ...(waive.length > 0 && { waive }),
    },
    initialStates: declared.right,
    files: assigned.right,
  })
}

const shareServer = (a: readonly string[], b: readonly string[]): boolean =>
  a.some((id) => b.includes(id))

/** Returns true if the files describe one cluster, and no server has lines in both. */
const areComplementary = (a: TracePreview, b: TracePreview): boolean =>
  a !== b && !shareServer(a.servers, b.servers) && shareServer(a.header.servers, b.header.servers)

const haveSameHeader = (a: TracePreview, b: TracePreview): boolean => {
  const [first = a, second = b] = withAllServers([a, b])
  return a.header.note === ETCD_NOTE || findHeaderConflict(first, second) === undefined
}

/** Returns true if both files have lines, of different servers, under the same header. */
const areParts = (a: TracePreview, b: TracePreview): boolean =>
  a.servers.length > 0 && b.servers.length > 0 && areComplementary(a, b) && haveSameHeader(a, b)

/** Returns true if file `a` has one server, and receives messages whose sends can be in file `b`. */
const dependsOn = (a: TracePreview, b: TracePreview): boolean =>
  a.servers.length === 1 &&
  a.header.inFlight !== 'unknown' &&
  shareServer(a.otherSenders, b.servers) &&
  haveSameHeader(a, b)

/** Returns true if a file has the lines of several servers, and no other file adds to them. */
export const isWholeRun = (file: TracePreview, files: readonly TracePreview[]): boolean =>
  file.servers.length > 1 && !files.some((other) => areParts(file, other))

/**
 * Returns true if some of the files appear to be parts of one run, whether or not the other parts are
 * present. The result does not depend on the order of the files.
 */
export const showPartsOfRun = (files: readonly TracePreview[]): boolean => {
  if (files.every(({ servers }) => servers.length <= 1))
    return files.some(
      (a) =>
        a.otherSenders.length > 0 ||
        (a.header.servers.length > 1 && files.some((b) => areComplementary(a, b))),
    )
  // Among traces of whole clusters, a short one can look like a part by chance, so headers must agree.
  return files.some((a) => files.some((b) => areParts(a, b) || dependsOn(a, b)))
}
