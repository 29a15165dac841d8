/**
 * Reads the trace log that `go.etcd.io/raft/v3` writes when it is built with the `with_tla` tag.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import type { NumberedEvent, UnknownEvent } from './Event.ts'
import { eventOf, isTagged, isTornEvent, type ParsedEvent } from './LogLine.ts'
import { describeUnknown, type SkippedEvent } from './Unknown.ts'
import { traceOfEtcd } from './Translator.ts'
import type { Lines, NumberedText, TraceProblem } from '../Lines.ts'
import type { OpenTrace } from '../OpenTrace.ts'

/**
 * The maximum number of events, which bounds memory use. An etcd log has no header, so it must be
 * read in full to find all servers.
 */
export const MAX_EVENTS = 1_000_000
/**
 * The maximum number of entries in all messages together. This bounds memory use, because the
 * translation allocates a placeholder for each entry.
 */
export const MAX_ENTRIES = 10_000_000

const TOO_MANY_EVENTS: TraceProblem = {
  message: `the file has more than ${MAX_EVENTS} events, the limit for an etcd log; check a shorter prefix of the file`,
}

/** After this many events, the file's events are counted, which is much cheaper than keeping them. */
const EVENTS_BEFORE_COUNTING = 10_000

/** The memory that the translation allocates, in addition to the events themselves. */
const BYTES_PER_EVENT = 600
const BYTES_PER_ENTRY = 64

/** Lets the reader reject a log that is too large before it has loaded the log. */
export interface LogAccess {
  /** Reads the log again from its start. */
  readonly reread?: () => AsyncIterable<Lines<NumberedText>>
  /** Throws if so many more bytes do not fit in memory. */
  readonly reserveMemory?: ((bytes: number) => void) | undefined
}

const hasTooManyEvents = async ({ reread }: LogAccess): Promise<boolean> => {
  let events = 0
  for await (const batch of reread?.() ?? []) {
    if (E.isRight(batch)) events += batch.right.lines.filter(({ text }) => isTagged(text)).length
    if (events > MAX_EVENTS) return true
  }
  return false
}

/** Adds an earlier skipped event to a problem, because it may be a misspelling of the expected event. */
const mentioning =
  (skipped: SkippedEvent | undefined) =>
  (problem: TraceProblem): TraceProblem =>
    skipped === undefined || skipped.line > (problem.line ?? 0)
      ? problem
      : {
          ...problem,
          message: `${problem.message} (the unknown event ${skipped.name} on line ${skipped.line} was skipped)`,
        }

/** Collects the events of a log, and attaches each unknown event to its server's next known event. */
const createEventList = () => {
  const events: NumberedEvent[] = []
  const skipped: SkippedEvent[] = []
  /** The unknown events since each server's last known event. */
  const pending = new Map<unknown, UnknownEvent[]>()
  const add = (number: number, parsed: ParsedEvent): void => {
    if ('known' in parsed) {
      const { known: event } = parsed
      const before = pending.get(event.nid) ?? []
      events.push({ number, event, ...(before.length > 0 && { skipped: before }) })
      pending.set(event.nid, [])
      return
    }
    const { unknown } = parsed
    skipped.push({ line: number, name: describeUnknown(unknown) })
    // An event that names no server may belong to any of them.
    for (const [id, since] of pending)
      if (id === unknown.nid || typeof unknown.nid !== 'string') since.push(unknown)
  }
  return { events, skipped, add }
}

/**
 * Reads an entire etcd log, including its first line, and translates it to a raft-trace. Returns an
 * error if the log is malformed, too large, or still being written.
 */
export const openEtcd = async (
  texts: AsyncIterable<Lines<NumberedText>>,
  access: LogAccess,
): Promise<E.Either<TraceProblem, Omit<OpenTrace, 'close'>>> => {
  const { events, skipped, add } = createEventList()
  let entries = 0
  let isCounted = false
  let end: { readonly tornLine?: number } = {}
  for await (const batch of texts) {
    if (E.isLeft(batch)) return batch
    const { lines, pauses, ...rest } = batch.right
    if (pauses)
      return E.left({
        message: 'an etcd log must be read in full before it can be checked; run without --follow',
      })
    end = rest
    for (const line of lines) {
      if (isTornEvent(line)) {
        end = { tornLine: line.number }
        break
      }
      const event = eventOf(line.text)
      if (E.isLeft(event)) return E.left({ line: line.number, message: event.left })
      if (event.right === undefined) continue
      add(line.number, event.right)
      if ('known' in event.right) entries += event.right.known.msg?.entries ?? 0
      if (entries > MAX_ENTRIES)
        return E.left({
          line: line.number,
          message: `the messages up to this line contain more than ${MAX_ENTRIES} entries, the limit for an etcd log; truncate the file before this line`,
        })
    }
    const count = events.length + skipped.length
    if (count > MAX_EVENTS) return E.left(TOO_MANY_EVENTS)
    if (!isCounted && count > EVENTS_BEFORE_COUNTING) {
      if (await hasTooManyEvents(access)) return E.left(TOO_MANY_EVENTS)
      isCounted = true
    }
    access.reserveMemory?.(count * BYTES_PER_EVENT + entries * BYTES_PER_ENTRY)
  }
  const [unknown] = skipped
  if (unknown !== undefined && events.length === 0)
    return E.left({
      line: unknown.line,
      message: `the event ${unknown.name} is unknown and so are all others, expected the events of state_trace.go in etcd-io/raft; write a raft-trace instead`,
    })
  return pipe(
    traceOfEtcd(events),
    E.mapLeft(mentioning(unknown)),
    E.map(({ header, lines, changes }) => ({
      header: unknown === undefined ? header : { ...header, mayLoseLines: true },
      batches: [E.right({ lines, ...end })],
      skipped,
      changes,
    })),
  )
}
