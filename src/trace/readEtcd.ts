/**
 * Reads the trace log that `go.etcd.io/raft/v3` writes when it is built with the `with_tla` tag.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { EtcdEvent, EtcdLine, type NumberedEvent } from './EtcdEvent.ts'
import { traceOfEtcd } from './etcd.ts'
import { show } from './explain.ts'
import { jsonValue, parseJson } from './Json.ts'
import type { Lines, NumberedText, TraceProblem } from './lines.ts'
import type { OpenTrace } from './read.ts'

/**
 * The maximum number of events, which bounds memory use. An etcd log has no header, so it must be
 * read in full to find all servers.
 */
const MAX_EVENTS = 1_000_000
/**
 * The maximum number of entries in all messages together. This bounds memory use, because the
 * translation allocates a placeholder for each entry.
 */
const MAX_ENTRIES = 10_000_000

/** Returns true if a line of text is an etcd trace event. */
export const isEtcdLine = (text: string): boolean => EtcdLine.is(jsonValue(text))

const KEYS =
  'name, nid, state, role, log, and conf as written by state_trace.go in etcd-io/raft, with no integer above 1000000000'

/** Matches text that may be a damaged trace event. Skipping an event could cause a false alarm. */
const EVENT_LIKE = /^\s*\{|"tag":\s*"trace"|"nid":/

/** Parses a line of an etcd log. Returns undefined for a line that is not a trace event. */
const eventOf = ({
  number,
  text,
}: NumberedText): E.Either<TraceProblem, NumberedEvent | undefined> => {
  const line = jsonValue(text)
  // Skip other log lines before checking for duplicate keys, which etcd's logger can produce.
  if (line === undefined ? !EVENT_LIKE.test(text) : !EtcdLine.is(line)) return E.right(undefined)
  const parsed = parseJson(text)
  if (E.isLeft(parsed)) return E.left({ line: number, message: parsed.left })
  const event = EtcdLine.is(line) ? line.event : undefined
  return EtcdEvent.is(event)
    ? E.right({ number, event })
    : E.left({
        line: number,
        message: `event is ${show(event)}, expected ${KEYS}; correct or remove the line`,
      })
}

/**
 * Reads an entire etcd log, including its first line, and translates it to a raft-trace. Returns an
 * error if the log is malformed, too large, or still being written.
 */
export const openEtcd = async (
  texts: AsyncIterable<Lines<NumberedText>>,
): Promise<E.Either<TraceProblem, Omit<OpenTrace, 'close'>>> => {
  const events: NumberedEvent[] = []
  let entries = 0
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
      const event = eventOf(line)
      if (E.isLeft(event)) return event
      if (event.right === undefined) continue
      events.push(event.right)
      entries += event.right.event.msg?.entries ?? 0
      if (entries > MAX_ENTRIES)
        return E.left({
          line: line.number,
          message: `the messages up to this line contain more than ${MAX_ENTRIES} entries, the limit for an etcd log; truncate the file before this line`,
        })
    }
    if (events.length > MAX_EVENTS)
      return E.left({
        message: `the file has more than ${MAX_EVENTS} events, the limit for an etcd log; check a shorter prefix of the file`,
      })
  }
  return pipe(
    traceOfEtcd(events),
    E.map(({ header, lines }) => ({ header, batches: [E.right({ lines, ...end })] })),
  )
}
