/**
 * Commands that entered a log unseen: a line says that a leader took a client's request, but not what
 * was asked for, which only a later line shows. Until then an unknown stands in the entry. Which
 * command it is follows from the entry's term and index alone (Log Matching), so the first line that
 * shows a value for both tells it, whatever server the line is of.
 */
import {
  at,
  type FunctionValue,
  type Interner,
  prefix,
  type SequenceValue,
} from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { field, fieldOf } from '../observed/Records.ts'
import { inTurn, savedMaps, savedSet, type Restore } from '../Restore.ts'
import type { Vocabulary } from '../observed/Vocabulary.ts'
import { commandsShown, valuesShown, type ShownOrNothing } from '../observed/Commands.ts'

/** An entry whose command is unknown, and the same once the command was shown. */
export interface Learnt {
  readonly term: number
  readonly index: number
  readonly unknown: Value
  readonly known: Value
}

export interface UnknownCommands {
  /**
   * Takes a log whose last entry is a client's request, be its command known or not; a configuration
   * that the leader appended by itself may follow.
   *
   * @param before the index before the first entry of the log
   * @param mayBeNothing whether the entry may be no request after all, but hold nothing
   */
  readonly note: (log: SequenceValue, before: number, mayBeNothing?: boolean) => void
  /** What the line tells of entries whose command was unknown; it is known from now on. */
  readonly learn: (line: TraceLine) => readonly Learnt[]
  /** Whether the line shows a command that may be an unknown one, but not where it stands. */
  readonly isUnsure: (line: TraceLine) => boolean
  readonly save: () => Restore
  /** The values that are held on to. */
  readonly roots: () => readonly Value[]
}

const keyOf = (term: number, index: number): string => `${term}/${index}`

/** @param logsAreWhole whether no snapshot takes the place of entries */
export const createUnknownCommands = (
  { entry, command, isUnknownCommand }: Vocabulary,
  logsAreWhole: boolean,
): UnknownCommands => {
  const covered = logsAreWhole ? 0 : undefined
  const unknown = new Map<string, Value>()
  /** The keys of those that may hold nothing. */
  const perhapsNothing = new Set<string>()
  const learnt = ({ term, index, value }: ShownOrNothing): Learnt | undefined => {
    if (term === undefined || index === undefined) return undefined
    const key = keyOf(term, index)
    const found = unknown.get(key)
    if (found === undefined || (value === null && !perhapsNothing.has(key))) return undefined
    unknown.delete(key)
    return { term, index, unknown: found, known: entry(term, command(value)) }
  }
  return {
    note: (log, before, mayBeNothing = false) => {
      const request = field(log.last as FunctionValue, 'value') === undefined ? log.parent : log
      const last = request.last as FunctionValue
      if (!isUnknownCommand(fieldOf(last, 'value'))) return
      const key = keyOf(fieldOf(last, 'term') as number, before + request.length)
      unknown.set(key, last)
      if (mayBeNothing) perhapsNothing.add(key)
    },
    learn: (line) =>
      unknown.size === 0
        ? []
        : valuesShown(line, covered)
            .map(learnt)
            .filter((one) => one !== undefined),
    isUnsure: (line) =>
      unknown.size > 0 &&
      (perhapsNothing.size > 0 ? valuesShown : commandsShown)(line, covered).some(
        ({ term, index }) => term === undefined || index === undefined,
      ),
    save: () => inTurn(savedMaps(unknown), savedSet(perhapsNothing)),
    roots: () => [...unknown.values()],
  }
}

/** Puts the commands that were learnt into a log, whose first entry comes after the index `before`. */
export type Rewrite = (log: SequenceValue, before?: number) => SequenceValue

/** In time of what follows the first of these commands. */
export const rewriting = ({ append }: Interner, learnt: readonly Learnt[]): Rewrite => {
  const known = new Map(learnt.map((one) => [one.unknown, one.known]))
  const done = new Map<SequenceValue, SequenceValue>()
  const rewrite = (log: SequenceValue, before: number): SequenceValue => {
    const here = learnt.map(({ index, unknown }) => ({ index: index - before, unknown }))
    const concerned = here.filter(
      ({ index, unknown }) => index >= 1 && index <= log.length && at(log, index) === unknown,
    )
    if (concerned.length === 0) return log
    const first = concerned.reduce((least, { index }) => Math.min(least, index), log.length)
    let rewritten = prefix(log, first - 1)
    for (let k = first; k <= log.length; k++) {
      const entry = at(log, k)
      rewritten = append(rewritten, known.get(entry) ?? entry)
    }
    return rewritten
  }
  return (log, before = 0) => {
    const rewritten = done.get(log) ?? rewrite(log, before)
    done.set(log, rewritten)
    return rewritten
  }
}
