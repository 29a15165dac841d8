/**
 * Implements `check --prefix` and `check --cause`, which save the part of a trace before a
 * divergence and a minimized trace that reproduces the divergence. The checker does not retain
 * trace lines, so both options read the input files a second time.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, map, right } from 'fp-ts/lib/Either.js'
import type { Checker } from '../../check/Checker.ts'
import type { Verdict } from '../../check/Verdict.ts'
import type { Divergence } from '../../check/reasons/Divergence.ts'
import { defaultLimits } from '../../check/state/CheckerState.ts'
import { shrink, shrinkLimits } from '../../check/shrink/Shrink.ts'
import type { FollowUp, WrittenTrace } from '../../report/FollowUp.ts'
import type { OptionName, TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import { headerText, lineText } from '../../trace/write.ts'
import type { FileIo } from '../io/Io.ts'
import type { TraceLineStream } from './reread.ts'
import type { Problem } from '../Problem.ts'

export interface DivergenceOptions {
  readonly prefix?: string
  readonly cause?: string
}

/** The maximum number of trace lines held in memory to minimize or reorder a trace. */
export const MAX_BUFFERED_LINES = 50_000

/** A run that diverges, with functions to reread its trace lines and check them again. */
export interface DivergentRun {
  readonly header: TraceHeader
  readonly divergence: Divergence
  readonly newChecker: (header: TraceHeader) => Checker
  readonly reread: () => TraceLineStream
}

/**
 * Validates `--prefix` and `--cause` before checking starts. Returns a problem if there are several
 * runs, if the trace comes from standard input, or if an output file already exists or is named
 * twice. Otherwise, returns undefined.
 */
export const validateOutputFiles = async (
  io: FileIo,
  { prefix, cause }: DivergenceOptions,
  files: readonly string[],
  runs: number,
): Promise<Problem | undefined> => {
  const outputs = [prefix, cause].filter((file) => file !== undefined)
  const [option] = prefix === undefined ? ['--cause'] : ['--prefix']
  if (outputs.length === 0) return undefined
  if (runs > 1)
    return {
      message: `${option} supports only one run, but ${runs} were given; check each run separately`,
    }
  if (files.includes('-'))
    return {
      message: `${option} must read the trace twice, so it cannot use standard input; save the trace to a file first`,
    }
  for (const file of outputs)
    if (await io.isFile(file))
      return { file, message: 'the file already exists; remove it or choose another name' }
  return outputs.length === 2 && prefix === cause
    ? { message: '--prefix and --cause name the same file; use a different file for each' }
    : undefined
}

/** Output is buffered and written in chunks of about this many characters. */
const CHUNK_CHARS = 1 << 16

const notWritten = (file: string, reason: string): WrittenTrace => ({
  ...{ file, events: 0 },
  note: `not written: ${reason}`,
})

const writePrefix = async (
  io: FileIo,
  file: string,
  { header, divergence, reread }: DivergentRun,
): Promise<Either<Problem, WrittenTrace>> => {
  if (divergence.event <= 1)
    return right(notWritten(file, 'the trace has no events before the divergence'))
  const sink = await io.createText(file)
  if (isLeft(sink)) return sink
  let chunk = `${headerText(header)}\n`
  let events = 0
  for await (const line of reread()) {
    if (isLeft(line)) {
      await sink.right.discard()
      return line
    }
    chunk += `${lineText(line.right)}\n`
    if (chunk.length >= CHUNK_CHARS) {
      await sink.right.write(chunk)
      chunk = ''
    }
    if (++events === divergence.event - 1) break
  }
  await sink.right.write(chunk)
  return map((): WrittenTrace => ({ file, events }))(await sink.right.commit())
}

const readUpTo = async (
  { reread }: DivergentRun,
  count: number,
): Promise<Either<Problem, readonly TraceLine[]>> => {
  const lines: TraceLine[] = []
  for await (const line of reread()) {
    if (isLeft(line)) return line
    if (lines.push(line.right) === count) break
  }
  return right(lines)
}

const writeCause = async (
  io: FileIo,
  file: string,
  diverged: DivergentRun,
): Promise<Either<Problem, WrittenTrace>> => {
  const { header, divergence, newChecker } = diverged
  if (divergence.event === 0)
    return right(
      notWritten(file, 'the divergence is in the header, so there are no events to minimize'),
    )
  if (divergence.event > MAX_BUFFERED_LINES)
    return right(notWritten(file, `cannot minimize more than ${MAX_BUFFERED_LINES} events`))
  const lines = await readUpTo(diverged, divergence.event)
  if (lines._tag === 'Left') return lines
  const shrunk = shrink(newChecker, { header, lines: lines.right }, divergence)
  if (shrunk === undefined)
    return right(
      notWritten(file, 'the divergence does not recur when the lines are checked as a single file'),
    )
  // Without `mayLoseLines`, the safety monitor would conclude that the removed steps never happened.
  const texts = [
    headerText({ ...shrunk.header, mayLoseLines: true }),
    ...shrunk.lines.map(lineText),
  ]
  const written = await io.writeText(file, `${texts.join('\n')}\n`)
  if (written._tag === 'Left') return written
  const note = `but the trace may not be minimal (minimization stopped after checking ${shrinkLimits.checked} lines)`
  return right({
    ...{ file, events: shrunk.lines.length },
    ...(shrunk.limitReached ? { note } : {}),
  })
}

/** Returns a `raft-conformance check` command line with its arguments quoted for a POSIX shell. */
const commandOf = (...words: readonly string[]): string =>
  ['raft-conformance', 'check', ...words]
    .map((word) => (/^[\w./:=@%+,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`))
    .join(' ')

const writeAll = async (
  io: FileIo,
  { prefix, cause }: DivergenceOptions,
  diverged: DivergentRun,
): Promise<Either<Problem, Omit<FollowUp, 'command'>>> => {
  const prefixFile = prefix === undefined ? undefined : await writePrefix(io, prefix, diverged)
  if (prefixFile?._tag === 'Left') return prefixFile
  const minimized = cause === undefined ? undefined : await writeCause(io, cause, diverged)
  if (minimized?._tag === 'Left') return minimized
  return right({
    ...(prefixFile === undefined ? {} : { prefix: prefixFile.right }),
    ...(minimized === undefined ? {} : { cause: minimized.right }),
  })
}

/**
 * The `--prefix` and `--cause` paths, plus the options to include in the printed command that
 * reproduces a divergence.
 */
interface VerdictOptions extends DivergenceOptions {
  readonly perLine: number
  readonly states: number
  readonly itfOptions: readonly OptionName[]
}

const nonDefaultFlags = ({ perLine, states, itfOptions }: VerdictOptions): readonly string[] => [
  ...(perLine === defaultLimits.perLine ? [] : ['--per-line', String(perLine)]),
  ...(states === defaultLimits.states ? [] : ['--states', String(states)]),
  ...(itfOptions.length === 0 ? [] : ['--itf-options', itfOptions.join(',')]),
]

/**
 * If the verdict is `diverges`, writes the files requested by `--prefix` and `--cause` and builds a
 * command that reproduces the divergence. Returns an empty object for any other verdict, or a
 * problem if a file cannot be read or written.
 *
 * @param files the run's trace files
 */
export const followUpOf = async (
  io: FileIo,
  options: VerdictOptions,
  files: readonly string[],
  verdict: Verdict,
  run: Omit<DivergentRun, 'divergence'>,
): Promise<Either<Problem, { readonly followUp?: FollowUp }>> => {
  if (verdict.verdict !== 'diverges') return right({})
  const written = await writeAll(io, options, { ...run, divergence: verdict.divergence })
  if (written._tag === 'Left') return written
  const { cause } = written.right
  const inputs = cause === undefined || cause.events === 0 ? files : [cause.file]
  const command = files.includes('-')
    ? {}
    : { command: commandOf(...inputs, ...nonDefaultFlags(options)) }
  return right({ followUp: { ...written.right, ...command } })
}
