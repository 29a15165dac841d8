/**
 * Whether several files are one run, of which each server has written its own log, or a run each. It
 * is told by what stands in them: a file that has the lines of one server alone, and yet messages
 * that it received from others, can only be that server's part of a run. ADR 0009 says why.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import { defaultMaxSessions } from '../../raft/Server.ts'
import { sameStructure } from '../../mapping/sameStructure.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import type { Problem } from '../Problem.ts'

/** What the first lines of a file show. */
export interface FirstLines {
  readonly file: string
  readonly header: TraceHeader
  /** The servers that have lines there. */
  readonly servers: readonly string[]
  /** Whether one of them received a message of a server that has none. */
  readonly hearsOthers: boolean
}

export const firstLinesOf = (
  file: string,
  header: TraceHeader,
  lines: readonly TraceLine[],
): FirstLines => {
  const servers = [...new Set(lines.map(({ server }) => server))]
  const hearsOthers = lines.some(({ message }) => {
    const source = message?.source
    return source !== undefined && !servers.includes(source)
  })
  return { file, header, servers, hearsOthers }
}

/** The log of one server; of one that did nothing the file has a header only. */
export interface ServerFile {
  readonly file: string
  readonly server: string
}

export interface OneRun {
  readonly header: TraceHeader
  readonly logs: readonly ServerFile[]
  readonly starts: Starts
}

/** By server, where it starts, and a file whose header says so: its own log, if that does. */
type Starts = ReadonlyMap<string, { readonly state: ObservedState; readonly file: string }>

/** What a run is called that several files tell. */
export const nameOf = ({ logs }: OneRun): string => logs.map(({ file }) => file).join(' + ')

const separately = 'or give --separate-runs if each file is a run of its own'

/** What the logs of one run must say alike, with what a header means that does not say it. */
const shared = (header: TraceHeader) => ({
  servers: header.servers.toSorted(),
  initialVoters: (header.initialVoters ?? header.servers).toSorted(),
  options: (header.options ?? []).toSorted(),
  maxSessions: header.maxSessions ?? defaultMaxSessions,
  network: header.network ?? 'unordered',
  inFlight: header.inFlight ?? 'none',
  logMayLoseTail: header.logMayLoseTail ?? false,
  seed: header.seed ?? null,
})

const contradiction = (first: FirstLines, other: FirstLines): Problem | undefined => {
  const given = Object.entries(shared(other.header))
  for (const [field, expected] of Object.entries(shared(first.header))) {
    const [a, b] = [expected, given.find(([name]) => name === field)?.[1]].map((value) =>
      JSON.stringify(value),
    )
    if (a !== b)
      return {
        file: other.file,
        line: 1,
        message: `${field} is ${b ?? ''}, but ${a ?? ''} in ${first.file}, expected the same in all logs of one run; correct it, ${separately}`,
      }
  }
  return undefined
}

/** A file that is not the log of one server, or the second log of a server. */
const misfit = (files: readonly FirstLines[]): Problem | undefined => {
  const seen = new Map<string, string>()
  for (const { file, servers } of files) {
    const [server, another] = servers
    if (server === undefined) continue
    if (another !== undefined)
      return {
        file,
        message: `the file has lines of ${server} and of ${another}, expected the log of one server beside those of others; write a file for each server, ${separately}`,
      }
    const earlier = seen.get(server)
    if (earlier !== undefined)
      return {
        file,
        message: `the file is a log of ${server}, as ${earlier} is, expected one file for each server; join the two, put the logs of each run into a folder of its own, ${separately}`,
      }
    seen.set(server, file)
  }
  return undefined
}

/** The initial states that any of the headers gives; none may give another than the others. */
const startsIn = (files: readonly FirstLines[]): Either<Problem, Starts> => {
  const starts = new Map<string, { readonly state: ObservedState; readonly file: string }>()
  for (const { file, header, servers } of files)
    for (const [server, state] of Object.entries(header.initial ?? {})) {
      const known = starts.get(server)
      if (known !== undefined && !sameStructure(known.state, state))
        return left({
          file,
          line: 1,
          message: `initial.${server} is another than in ${known.file}, expected the same or none; correct it, ${separately}`,
        })
      if (known === undefined || servers.includes(server)) starts.set(server, { state, file })
    }
  return right(starts)
}

/** The header that all share, with these initial states. */
const withInitial = (header: TraceHeader, starts: Starts): TraceHeader =>
  starts.size === 0
    ? header
    : {
        ...header,
        initial: Object.fromEntries(Array.from(starts, ([id, { state }]) => [id, state])),
      }

/**
 * All files as the logs of one run.
 *
 * @returns what contradicts it, if something does
 */
export const asOneRun = (files: readonly FirstLines[]): Either<Problem, OneRun> => {
  const [first, ...others] = files
  if (first === undefined) return left({ message: 'no file is given' })
  for (const other of others) {
    const problem = contradiction(first, other)
    if (problem !== undefined) return left(problem)
  }
  const starts = startsIn(files)
  if (starts._tag === 'Left') return starts
  const problem = misfit(files)
  if (problem !== undefined) return left(problem)
  const { servers: ids } = first.header
  const absent = ids.filter((id) => !files.some(({ servers }) => servers.includes(id)))
  const idle = files.filter(({ servers }) => servers.length === 0)
  if (absent.length !== idle.length)
    return left({
      message: `no file is the log of ${absent.slice(idle.length).join(' or ')}, expected one for each server of the header; give the file, with its header alone if the server did nothing, ${separately}`,
    })
  const idleServers = absent[Symbol.iterator]()
  return right({
    header: withInitial(first.header, starts.right),
    starts: starts.right,
    logs: files.map(({ file, servers }) => ({
      file,
      server: servers[0] ?? idleServers.next().value ?? '',
    })),
  })
}

/** Whether a file can only be the log of one server among others. */
export const isPart = ({ servers, hearsOthers }: FirstLines): boolean =>
  servers.length === 1 && hearsOthers
