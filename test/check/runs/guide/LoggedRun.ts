/** A run whose lines have every known variable, and the helpers that rewrite it in another style. */
import type {
  ObservedEntry,
  ObservedMessage,
  ObservedState,
} from '../../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../../src/trace/RaftTrace.ts'

/** Lets a rewrite remove a field by setting it to undefined, which JSON leaves out. */
export type Removable<A> = { readonly [K in keyof A]?: A[K] | undefined }

export interface FullLine extends Removable<Omit<TraceLine, 'server' | 'state'>> {
  readonly server: string
  readonly state: Removable<ObservedState>
  /** The entries after the snapshot, if they are known. This field is not written to the trace. */
  readonly wholeLog?: readonly ObservedEntry[] | undefined
}

export interface LoggedRun {
  readonly header: Omit<TraceHeader, 'options' | 'order'> &
    Removable<Pick<TraceHeader, 'options' | 'order'>>
  readonly lines: readonly FullLine[]
  /** True if the core produced the run. A scripted run may lack the fields that a rewrite needs. */
  readonly isGenerated: boolean
  readonly hasFilePerServer?: boolean
}

/** Returns the run in another style, or undefined if the style does not apply to it. */
export type RunRewrite = (run: LoggedRun) => LoggedRun | undefined

export const actionsOf = ({ action, actions }: FullLine): readonly string[] =>
  actions ?? (action === undefined ? [] : [action])

export const uses = ({ header }: LoggedRun, option: string): boolean =>
  header.options?.some((name) => name === option) === true

export const inOrder =
  (...rewrites: readonly RunRewrite[]): RunRewrite =>
  (run) =>
    rewrites.reduce<LoggedRun | undefined>((result, rewrite) => result && rewrite(result), run)

export const onlyIf =
  (applies: (run: LoggedRun) => boolean, rewrite: RunRewrite): RunRewrite =>
  (run) =>
    applies(run) ? rewrite(run) : undefined

/** Replaces each line with any number of lines. */
export const eachLine =
  (
    change: (line: FullLine, k: number, run: LoggedRun) => FullLine | readonly FullLine[],
  ): RunRewrite =>
  (run) => ({ ...run, lines: run.lines.flatMap((line, k) => change(line, k, run)) })

export const eachMessage = (change: (message: ObservedMessage) => ObservedMessage): RunRewrite =>
  eachLine((line) => ({
    ...line,
    message: line.message && change(line.message),
    sent: line.sent?.map(change),
  }))

export const inHeader =
  (change: (header: LoggedRun['header']) => Partial<LoggedRun['header']>): RunRewrite =>
  (run) => ({ ...run, header: { ...run.header, ...change(run.header) } })

type JsonObject = Readonly<Record<string, unknown>>

/** Returns a copy of a JSON value in which every object, at any depth, has been changed. */
export const mapObjects = <A>(value: A, change: (object: JsonObject) => JsonObject): A =>
  JSON.parse(JSON.stringify(value), (_key, part: unknown) =>
    typeof part === 'object' && part !== null && !Array.isArray(part)
      ? change(part as JsonObject)
      : part,
  ) as A

/** Returns the position of the same server's previous line, or -1. */
export const previousOf = (lines: readonly (FullLine | undefined)[], k: number): number =>
  lines.findLastIndex((line, at) => at < k && line?.server === lines[k]?.server)

/** Returns the position of the same server's next line, or -1. */
export const nextOf = (lines: readonly (FullLine | undefined)[], k: number): number =>
  lines.findIndex((line, at) => at > k && line?.server === lines[k]?.server)

const textOf = (header: LoggedRun['header'], lines: readonly FullLine[]): string =>
  [header, ...lines.map((line) => ({ ...line, wholeLog: undefined }))]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('')

/** Returns the contents of a run's files, by name. */
export const filesOf = ({ header, lines, hasFilePerServer }: LoggedRun): Record<string, string> =>
  hasFilePerServer
    ? Object.fromEntries(
        header.servers.map((id) => [
          `${id}.ndjson`,
          textOf(
            { ...header, order: undefined },
            lines.filter(({ server }) => server === id),
          ),
        ]),
      )
    : { 'run.ndjson': textOf(header, lines) }
