/**
 * Where each line shows the whole log, nearly all of a trace is entries that were read before. So a long log
 * that begins with the very text of an earlier one is decoded from there on, and shares its entries.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, right } from 'fp-ts/lib/Either.js'
import { endOfList } from './Json.ts'
import type { NumberedText, TraceProblem } from './lines.ts'
import type { ObservedEntry } from './Observed.ts'
import type { TraceLine } from './RaftTrace.ts'

type Decode = (numbered: NumberedText) => Either<TraceProblem, TraceLine>

/** A log that is not empty, and what stood between its brackets. */
interface Read {
  readonly text: string
  readonly entries: readonly ObservedEntry[]
}

/** A shorter line is decoded faster as it is. */
const LEAST_CHARACTERS = 1_000
const LOGS_KEPT = 16

/** Only `state` has a list of that name, and what stands in a `note`, which may be anything. */
const LOG_BEGINS = /[{,]\s*"log"\s*:\s*\[/

/** The entries that stand behind `LOG_BEGINS` for certain. */
const logOf = ({ state, note }: TraceLine): readonly ObservedEntry[] =>
  typeof note === 'object' ? [] : (state?.log ?? [])

/** Decodes to the same lines, and refuses with the same words. */
export const sharingLogs = (decode: Decode): Decode => {
  let recent: readonly Read[] = []
  return (numbered) => {
    const { text, number } = numbered
    const found = text.length < LEAST_CHARACTERS ? null : LOG_BEGINS.exec(text)
    if (found === null) return decode(numbered)
    const begin = found.index + found[0].length
    const known = recent.find((log) => text.slice(begin, begin + log.text.length) === log.text)
    const rest = begin + (known?.text.length ?? 0)
    // One entry stands for all that are known, so that what follows them is as right or wrong as it was.
    const short = known && { number, text: `${text.slice(0, begin)}{}${text.slice(rest)}` }
    const decoded = decode(short ?? numbered)
    if (isLeft(decoded) || logOf(decoded.right).length === 0)
      return short ? decode(numbered) : decoded
    const line = decoded.right
    const entries = known?.entries.concat(logOf(line).slice(1)) ?? logOf(line)
    if (entries.length !== known?.entries.length)
      recent = [{ text: text.slice(begin, endOfList(text, rest)), entries }, ...recent].slice(
        0,
        LOGS_KEPT,
      )
    return right({ ...line, state: { ...line.state, log: entries } })
  }
}
