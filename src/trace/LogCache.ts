/**
 * Speeds up reading traces that include the full log on every line, where almost all of the input
 * repeats earlier entries. If a log starts with the exact text of a recent log, only the new suffix
 * is parsed and the earlier entry objects are reused.
 */
import * as E from 'fp-ts/lib/Either.js'
import { endOfArray } from './Json.ts'
import type { NumberedText, TraceProblem } from './Lines.ts'
import type { ObservedEntry } from './Observed.ts'
import type { TraceLine } from './RaftTrace.ts'

type Decode = (numbered: NumberedText) => E.Either<TraceProblem, TraceLine>

/** A cached non-empty log: the JSON between its brackets and the decoded entries. */
interface CachedLog {
  readonly text: string
  readonly entries: readonly ObservedEntry[]
}

/** Lines shorter than this many characters are faster to decode without the cache. */
const MIN_LINE_LENGTH = 1_000
const CACHE_SIZE = 16

/** Matches the start of a `log` array. In a valid line, only `state` and `note` can contain one. */
const LOG_START = /[{,]\s*"log"\s*:\s*\[/

/**
 * Returns `state.log`. Returns no entries, which bypasses the cache, if the line's `note` is an
 * object, because the text search for `"log":[` might have matched inside it.
 */
const logOf = ({ state, note }: TraceLine): readonly ObservedEntry[] =>
  typeof note === 'object' ? [] : (state?.log ?? [])

/** Wraps a line decoder with a cache of recent logs. Results and error messages are unchanged. */
export const withLogCache = (decode: Decode): Decode => {
  let recent: readonly CachedLog[] = []
  return (numbered) => {
    const { text, number } = numbered
    const found = text.length < MIN_LINE_LENGTH ? null : LOG_START.exec(text)
    if (found === null) return decode(numbered)
    const begin = found.index + found[0].length
    const known = recent.find((log) => text.slice(begin, begin + log.text.length) === log.text)
    const rest = begin + (known?.text.length ?? 0)
    // Replace the cached prefix with one empty entry, so that the shortened line is valid only if
    // the original line is.
    const short = known && { number, text: `${text.slice(0, begin)}{}${text.slice(rest)}` }
    const decoded = decode(short ?? numbered)
    if (E.isLeft(decoded) || logOf(decoded.right).length === 0)
      return short ? decode(numbered) : decoded
    const line = decoded.right
    const entries = known?.entries.concat(logOf(line).slice(1)) ?? logOf(line)
    if (entries.length !== known?.entries.length)
      recent = [{ text: text.slice(begin, endOfArray(text, rest)), entries }, ...recent].slice(
        0,
        CACHE_SIZE,
      )
    return E.right({ ...line, state: { ...line.state, log: entries } })
  }
}
