/**
 * What `check` writes of a trace that diverges: the lines that conform, and the few that lead to the
 * divergence. The checker keeps no lines, so the files are read once more.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, map, right } from 'fp-ts/lib/Either.js'
import type { Checker, Verdict } from '../../check/Checker.ts'
import type { Divergence } from '../../check/reasons/Divergence.ts'
import { defaultLimits } from '../../check/known/Memory.ts'
import { shrink, shrinkLimits } from '../../check/shrink/Shrink.ts'
import type { FollowUp, WrittenTrace } from '../../report/FollowUp.ts'
import type { OptionName, TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import { headerText, lineText } from '../../trace/write.ts'
import type { FileIo } from '../io/Io.ts'
import type { LinesAgain } from './linesAgain.ts'
import type { Problem } from '../Problem.ts'

export interface DivergenceOptions {
  readonly prefix?: string
  readonly cause?: string
}

/** Most lines before a divergence that are held in memory to be made fewer. */
export const MOST_HELD = 50_000

/** A run that diverges, as it can be looked at again. */
export interface Diverged {
  readonly header: TraceHeader
  readonly divergence: Divergence
  readonly begin: (header: TraceHeader) => Checker
  readonly again: () => LinesAgain
}

/** What speaks against writing these files, before anything is checked. */
export const refusal = async (
  io: FileIo,
  { prefix, cause }: DivergenceOptions,
  files: readonly string[],
  runs: number,
): Promise<Problem | undefined> => {
  const wanted = [prefix, cause].filter((file) => file !== undefined)
  const [option] = prefix === undefined ? ['--cause'] : ['--prefix']
  if (wanted.length === 0) return undefined
  if (runs > 1)
    return { message: `${option} is for one run, but ${runs} are given; check them one by one` }
  if (files.includes('-'))
    return {
      message: `${option} reads the trace again, which standard input does not allow; write it to a file first`,
    }
  for (const file of wanted)
    if (await io.isFile(file))
      return { file, message: 'exists already; move it away, or name another file' }
  return wanted.length === 2 && prefix === cause
    ? { message: '--prefix and --cause name the same file; name two' }
    : undefined
}

/** Lines are handed on in pieces of about this many characters. */
const PIECE = 1 << 16

const notWritten = (file: string, why: string): WrittenTrace => ({
  ...{ file, events: 0 },
  note: `not written: ${why}`,
})

const writePrefix = async (
  io: FileIo,
  file: string,
  { header, divergence, again }: Diverged,
): Promise<Either<Problem, WrittenTrace>> => {
  if (divergence.event <= 1) return right(notWritten(file, 'no line comes before the divergence'))
  const sink = await io.createText(file)
  if (isLeft(sink)) return sink
  let piece = `${headerText(header)}\n`
  let events = 0
  for await (const line of again()) {
    if (isLeft(line)) {
      await sink.right.discard()
      return line
    }
    piece += `${lineText(line.right)}\n`
    if (piece.length >= PIECE) {
      await sink.right.write(piece)
      piece = ''
    }
    if (++events === divergence.event - 1) break
  }
  await sink.right.write(piece)
  return map((): WrittenTrace => ({ file, events }))(await sink.right.commit())
}

const readUpTo = async (
  { again }: Diverged,
  count: number,
): Promise<Either<Problem, readonly TraceLine[]>> => {
  const lines: TraceLine[] = []
  for await (const line of again()) {
    if (isLeft(line)) return line
    if (lines.push(line.right) === count) break
  }
  return right(lines)
}

const writeCause = async (
  io: FileIo,
  file: string,
  diverged: Diverged,
): Promise<Either<Problem, WrittenTrace>> => {
  const { header, divergence, begin } = diverged
  if (divergence.event === 0) return right(notWritten(file, 'the header diverges by itself'))
  if (divergence.event > MOST_HELD)
    return right(notWritten(file, `there are more than ${MOST_HELD} lines up to the divergence`))
  const lines = await readUpTo(diverged, divergence.event)
  if (lines._tag === 'Left') return lines
  const shrunk = shrink(begin, { header, lines: lines.right }, divergence)
  if (shrunk === undefined)
    return right(notWritten(file, 'read as one log, the lines do not diverge for this reason'))
  const texts = [headerText(shrunk.header), ...shrunk.lines.map(lineText)]
  const written = await io.writeText(file, `${texts.join('\n')}\n`)
  if (written._tag === 'Left') return written
  const note = `after ${shrinkLimits.checked} lines were checked for it; fewer may do`
  return right({
    ...{ file, events: shrunk.lines.length },
    ...(shrunk.limitReached ? { note } : {}),
  })
}

/** A command as it can be pasted into a shell. */
const commandOf = (...words: readonly string[]): string =>
  ['raft-conformance', 'check', ...words]
    .map((word) => (/^[\w./:=@%+,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`))
    .join(' ')

const writeAll = async (
  io: FileIo,
  { prefix, cause }: DivergenceOptions,
  diverged: Diverged,
): Promise<Either<Problem, Omit<FollowUp, 'command'>>> => {
  const before = prefix === undefined ? undefined : await writePrefix(io, prefix, diverged)
  if (before?._tag === 'Left') return before
  const least = cause === undefined ? undefined : await writeCause(io, cause, diverged)
  if (least?._tag === 'Left') return least
  return right({
    ...(before === undefined ? {} : { prefix: before.right }),
    ...(least === undefined ? {} : { cause: least.right }),
  })
}

/** What a verdict depends on besides the files. */
interface VerdictOptions extends DivergenceOptions {
  readonly perLine: number
  readonly states: number
  readonly itfOptions: readonly OptionName[]
}

const givenOptions = ({ perLine, states, itfOptions }: VerdictOptions): readonly string[] => [
  ...(perLine === defaultLimits.perLine ? [] : ['--per-line', String(perLine)]),
  ...(states === defaultLimits.states ? [] : ['--states', String(states)]),
  ...(itfOptions.length === 0 ? [] : ['--itf-options', itfOptions.join(',')]),
]

/**
 * Writes what was asked for of a run that diverges, and says how to see the divergence again.
 *
 * @param files of the run
 */
export const followUpOf = async (
  io: FileIo,
  options: VerdictOptions,
  files: readonly string[],
  verdict: Verdict,
  run: Omit<Diverged, 'divergence'>,
): Promise<Either<Problem, { readonly followUp?: FollowUp }>> => {
  if (verdict.verdict !== 'diverges') return right({})
  const written = await writeAll(io, options, { ...run, divergence: verdict.divergence })
  if (written._tag === 'Left') return written
  const { cause } = written.right
  const again = cause === undefined || cause.events === 0 ? files : [cause.file]
  const command = files.includes('-')
    ? {}
    : { command: commandOf(...again, ...givenOptions(options)) }
  return right({ followUp: { ...written.right, ...command } })
}
