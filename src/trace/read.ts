/**
 * Reads a raft-trace as a stream: text comes in pieces, decoded lines go out in batches, and
 * nothing is kept, so that a trace may be longer than the memory.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, isRight, left, map, right } from 'fp-ts/lib/Either.js'
import { misplaced } from './Arguments.ts'
import type { Codec } from './Codec.ts'
import { contradictionIn } from '../raft/Combination.ts'
import { decodeValue, show } from './explain.ts'
import { startOf } from './initial.ts'
import { parseJson } from './Json.ts'
import { linesOf, type Lines, type NumberedText, type TraceProblem } from './lines.ts'
import type { ObservedMessage, ObservedState } from './Observed.ts'
import { FORMAT, TraceHeader, TraceLine, VERSION } from './RaftTrace.ts'
import { isEtcdLine, openEtcd } from './readEtcd.ts'
import { sharingLogs } from './sharingLogs.ts'
import { type Kind, variables } from './Variables.ts'

export interface NumberedLine {
  readonly number: number
  readonly line: TraceLine
}

export interface OpenTrace {
  readonly header: TraceHeader
  /** To be read once, with `for await`; reading to the end, or breaking off, closes the text. */
  readonly batches: AsyncIterable<Lines<NumberedLine>> | readonly Lines<NumberedLine>[]
  /** For who does not read the batches at all. */
  readonly close: () => Promise<void>
}

const kinds: Readonly<Partial<Record<string, Kind<unknown>>>> = variables

/** In UTF-16 units. */
export const LONGEST_LINE = 1 << 24

const decode = <A>(
  codec: Codec<A>,
  whole: string,
  { text, number }: NumberedText,
): Either<TraceProblem, A> => {
  const value = parseJson(text, 'one JSON object on the line')
  if (isLeft(value)) return left({ line: number, message: `${value.left}; correct or remove it` })
  const decoded = decodeValue(codec, whole, value.right)
  return isLeft(decoded) ? left({ line: number, message: decoded.left }) : decoded
}

/** The servers that a value of a state names. */
const namedBy = (name: string, value: unknown): readonly (string | null)[] => {
  switch (kinds[name]?.kind) {
    case 'server':
      return [value as string | null]
    case 'servers':
      return value as readonly string[]
    case 'perPeer':
      return Object.keys(value as object)
    default:
      return []
  }
}

const strangerIn = (servers: ReadonlySet<string>, state: ObservedState): string | null => {
  for (const name in state) {
    const value = state[name as keyof ObservedState]
    if (typeof value === 'number') continue
    const unknown = namedBy(name, value).find((id) => id !== null && !servers.has(id))
    if (unknown !== undefined)
      return `state.${name} ${unknown === value ? 'is' : 'names'} ${show(unknown)}`
  }
  return null
}

/** Of what a leader keeps for each peer, many systems have one for the leader itself. It says nothing. */
const withoutItself = (line: TraceLine): TraceLine => {
  const { server, state } = line
  const own = Object.keys(state ?? {}).filter(
    (name) => kinds[name]?.kind === 'perPeer' && server in (state?.[name as 'nextIndex'] ?? {}),
  )
  if (own.length === 0) return line
  const others = own.map((name) => {
    const { [server]: _, ...peers } = state?.[name as 'nextIndex'] ?? {}
    return [name, peers]
  })
  return { ...line, state: { ...state, ...(Object.fromEntries(others) as ObservedState) } }
}

/** The first server that the header does not name, with where it is. */
const stranger = (servers: ReadonlySet<string>, line: TraceLine): string | null => {
  const unknown = (id: string | undefined): id is string => id !== undefined && !servers.has(id)
  const inMessage = (m: ObservedMessage): boolean => unknown(m.source) || unknown(m.dest)
  const which = (where: string, m: ObservedMessage): string =>
    unknown(m.source) ? `${where}.source is ${show(m.source)}` : `${where}.dest is ${show(m.dest)}`
  if (unknown(line.server)) return `server is ${show(line.server)}`
  const { j, newVoters = [] } = line.args ?? {}
  if (unknown(j)) return `args.j is ${show(j)}`
  const voter = newVoters.find(unknown)
  if (voter !== undefined) return `args.newVoters has ${show(voter)}`
  if (line.message !== undefined && inMessage(line.message)) return which('message', line.message)
  const sent = line.sent ?? []
  const at = sent.findIndex(inMessage)
  const wrong = sent[at]
  if (wrong !== undefined) return which(`sent[${at}]`, wrong)
  return line.state === undefined ? null : strangerIn(servers, line.state)
}

/** Decodes the lines after the header, and holds their servers to those of the header. */
const lineDecoder = (header: TraceHeader) => {
  const servers = new Set(header.servers)
  const decodeLine = sharingLogs((numbered) => decode(TraceLine, 'the line', numbered))
  return (numbered: NumberedText): Either<TraceProblem, NumberedLine> => {
    const decoded = decodeLine(numbered)
    if (decoded._tag === 'Left') return decoded
    const unknown = stranger(servers, decoded.right)
    const message =
      unknown === null
        ? misplaced(decoded.right)
        : `${unknown}, expected a server of the header: ${header.servers.join(', ')}; add it there or correct it here`
    return message === null
      ? right({ number: numbered.number, line: withoutItself(decoded.right) })
      : left({ line: numbered.number, message })
  }
}

const beginning = `a trace begins with {"format":"${FORMAT}","version":${VERSION},"servers":[...]}`

/** What the initial state of a server lacks, or has wrong, under the options of the header. */
export const lackingStart = (header: TraceHeader): string | undefined => {
  const wrong = header.servers.map((id) => startOf(header, id)).find(isLeft)
  return wrong?.left
}

const decodeHeader = (first: NumberedText): Either<TraceProblem, TraceHeader> => {
  const header = decode(TraceHeader, 'the header', first)
  if (header._tag === 'Left')
    return left({
      ...header.left,
      message: `${header.left.message}; ${beginning}`,
    })
  const { servers, initial = {}, initialVoters = [] } = header.right
  const mentioned: readonly (readonly [where: string, ids: readonly string[]])[] = [
    ['initial', Object.keys(initial)],
    ['initialVoters', initialVoters],
  ]
  for (const [where, ids] of mentioned) {
    const unknown = ids.find((id) => !servers.includes(id))
    if (unknown !== undefined)
      return left({
        line: first.number,
        message: `${where} has the unknown server ${show(unknown)}, expected only ${servers.join(', ')}`,
      })
  }
  const lacking = lackingStart(header.right)
  if (lacking !== undefined) return left({ line: first.number, message: lacking })
  const message = contradictionIn(header.right.options ?? [])
  return message === undefined ? header : left({ line: first.number, message })
}

/** @param first the text of the header, which a process may write again when it restarts */
async function* decoded(
  header: TraceHeader,
  first: string,
  texts: AsyncIterable<Lines<NumberedText>>,
): AsyncGenerator<Lines<NumberedLine>, void> {
  const decodeLine = lineDecoder(header)
  for await (const batch of texts) {
    if (isLeft(batch)) {
      yield batch
      return
    }
    const lines: NumberedLine[] = []
    for (const text of batch.right.lines) {
      if (text.text === first) continue
      const line = decodeLine(text)
      if (isRight(line)) lines.push(line.right)
      else {
        yield right({ lines })
        yield line
        return
      }
    }
    yield right({ ...batch.right, lines })
  }
}

/** What was read of a text, and the rest of it. */
async function* resumed(
  first: Lines<NumberedText>,
  rest: AsyncGenerator<Lines<NumberedText>, void>,
): AsyncGenerator<Lines<NumberedText>, void> {
  try {
    yield first
    yield* rest
  } finally {
    await rest.return()
  }
}

/** What was cut off at its first line, or tells of a start alone, is never to be taken for good. */
export const noEvent: TraceProblem = {
  message: 'the trace has no complete event, expected at least one; nothing could be checked',
}

const empty = left({
  message: 'the file is empty, expected a raft-trace: a header and at least one line',
})

const openAfter = async (
  batch: Lines<NumberedText>,
  rest: AsyncGenerator<Lines<NumberedText>, void>,
): Promise<Either<TraceProblem, Omit<OpenTrace, 'close'>>> => {
  if (isLeft(batch)) return batch
  const [first, ...lines] = batch.right.lines
  if (first === undefined) return left({ line: 1, message: `the header is cut off, ${beginning}` })
  if (isEtcdLine(first.text)) return openEtcd(resumed(batch, rest))
  return map((header: TraceHeader) => ({
    header,
    batches: decoded(header, first.text, resumed(right({ ...batch.right, lines }), rest)),
  }))(decodeHeader(first))
}

/**
 * Reads the header of a trace, and opens the rest of it. A text whose first line is one of the trace
 * log of etcd's Raft is read as such.
 *
 * @param pieces the text in UTF-8, cut anywhere
 * @param longestLine in UTF-16 units; a longer one is refused
 */
export const openTrace = async (
  pieces: AsyncIterable<Uint8Array>,
  longestLine = LONGEST_LINE,
): Promise<Either<TraceProblem, OpenTrace>> => {
  const texts = linesOf(pieces, longestLine)
  const close = async (): Promise<void> => void (await texts.return())
  const first = await texts.next()
  const opened = await openAfter(first.value ?? empty, texts)
  if (isLeft(opened)) await close()
  return map((trace: Omit<OpenTrace, 'close'>) => ({ ...trace, close }))(opened)
}
