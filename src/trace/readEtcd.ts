/** Reads the trace log of etcd's Raft (`go.etcd.io/raft/v3`, built with the tag `with_tla`). */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, left, right } from 'fp-ts/lib/Either.js'
import { EtcdEvent, EtcdLine } from './EtcdEvent.ts'
import { traceOfEtcd, type NumberedEvent } from './etcd.ts'
import { show } from './explain.ts'
import { jsonValue, parseJson } from './Json.ts'
import type { Lines, NumberedText, TraceProblem } from './lines.ts'
import { MOST_SERVERS } from './RaftTrace.ts'
import type { OpenTrace } from './read.ts'

/** The log names its servers as it goes, so it is read whole before the first line is given out. */
const MOST_EVENTS = 1_000_000
/** Something stands for each entry of each message. */
const MOST_ENTRIES = 10_000_000

/** Whether a text is a line of this log. */
export const isEtcdLine = (text: string): boolean => EtcdLine.is(jsonValue(text))

const KEYS =
  'name, nid, state, role, log and conf, as state_trace.go of the library writes them, and no number above 1000000000'

/** The event of a line; undefined for what else the same logger has written. */
const eventOf = ({
  number,
  text,
}: NumberedText): Either<TraceProblem, NumberedEvent | undefined> => {
  const line = jsonValue(text)
  // The logger writes a key as often as it is given: in lines of others that is no fault.
  if (line !== undefined && !EtcdLine.is(line)) return right(undefined)
  const parsed = parseJson(text)
  if (isLeft(parsed)) return left({ line: number, message: parsed.left })
  const event = line?.event
  return EtcdEvent.is(event)
    ? right({ number, event })
    : left({ line: number, message: `event is ${show(event)}, expected ${KEYS}` })
}

/** @param texts the whole text, from its first line on */
export const openEtcd = async (
  texts: AsyncIterable<Lines<NumberedText>>,
): Promise<Either<TraceProblem, Omit<OpenTrace, 'close'>>> => {
  const events: NumberedEvent[] = []
  let entries = 0
  let end: { readonly tornLine?: number } = {}
  for await (const batch of texts) {
    if (isLeft(batch)) return batch
    const { lines, pauses, ...rest } = batch.right
    if (pauses) return left({ message: 'the log of etcd is read whole; leave out --follow' })
    end = rest
    for (const line of lines) {
      const event = eventOf(line)
      if (event._tag === 'Left') return event
      if (event.right === undefined) continue
      events.push(event.right)
      entries += event.right.event.msg?.entries ?? 0
      if (entries > MOST_ENTRIES)
        return left({
          line: line.number,
          message: `the messages up to here have more than ${MOST_ENTRIES} entries; check a first part of the log`,
        })
    }
    if (events.length > MOST_EVENTS)
      return left({
        message: `the log has more than ${MOST_EVENTS} events; check a first part of it`,
      })
  }
  const trace = traceOfEtcd(events)
  if (trace._tag === 'Left') return trace
  const { header, lines } = trace.right
  if (header.servers.length > MOST_SERVERS)
    return left({
      message: `the log names ${header.servers.length} servers, expected at most ${MOST_SERVERS}`,
    })
  return right({ header, batches: [right({ lines, ...end })] })
}
