/** Rewrites a complete trace to imitate implementations that log less or log differently. */
import { closeSync, createReadStream, openSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { ActionName } from '../../../src/raft/Actions.ts'
import type { ObservedEntry, ObservedState } from '../../../src/trace/Observed.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../../../src/trace/RaftTrace.ts'

type Lines = AsyncIterable<TraceLine>

export interface Variant {
  readonly name: string
  /** If true, each server's lines go to a separate file. */
  readonly perServer?: true
  /**
   * The maximum number of lines to convert. Limits the file size if each line repeats the whole
   * log.
   */
  readonly maxLines?: number
  readonly lines: (lines: Lines) => Lines
}

const mapLines = (change: (line: TraceLine) => TraceLine): Variant['lines'] =>
  async function* (lines) {
    for await (const line of lines) yield change(line)
  }

/** Returns `state` with only the named fields. */
const pickFields = (names: readonly (keyof ObservedState)[], state: ObservedState): ObservedState =>
  Object.fromEntries(
    Object.entries(state).filter(([name]) => names.some((wanted) => wanted === name)),
  )

const withWholeLog: Variant['lines'] = async function* (lines) {
  const logs = new Map<string, readonly ObservedEntry[]>()
  for await (const { server, state: { logTail, ...state } = {}, ...line } of lines) {
    const log = logTail && [
      ...(logs.get(server) ?? []).slice(0, logTail.from - 1),
      ...logTail.entries,
    ]
    if (log !== undefined) logs.set(server, log)
    yield { ...line, server, state: { ...state, ...(log && { log }) } }
  }
}

/**
 * Imitates a typical student implementation, which logs the received message and some of the Figure
 * 2 state. Drops the message fields that Figure 2 lacks, including matchIndex in responses.
 */
const asStudentLine = ({ server, message, state = {} }: TraceLine): TraceLine => {
  const fields = { ...message } as Readonly<Record<string, unknown>>
  const {
    readRound: _,
    conflictTerm: _t,
    conflictIndex: _i,
    leadershipTransfer: _l,
    ...rest
  } = fields
  const { matchIndex: _m, ...response } = rest
  return {
    server,
    ...(message && { message: 'success' in rest ? response : rest }),
    state: pickFields(
      ['currentTerm', 'role', 'votedFor', 'commitIndex', 'lastApplied', 'logTail', 'matchIndex'],
      state,
    ),
  }
}

/** Actions that a server takes on its own as a consequence of an earlier input. */
const FOLLOW_UP_ACTIONS: ReadonlySet<ActionName> = new Set([
  'RequestVote',
  'BecomeLeader',
  'AppendEntries',
  'AdvanceCommitIndex',
  'ApplyEntry',
])

/** Merges each input with its follow-up actions into one line, like a Ready batch in etcd. */
const asReady: Variant['lines'] = async function* (lines) {
  const open = new Map<string, TraceLine>()
  for await (const original of lines) {
    const { action: _, actions: _all, args: _args, ...line } = original
    const pending = open.get(line.server)
    if (pending !== undefined && namesOf(original).every((name) => FOLLOW_UP_ACTIONS.has(name))) {
      const state: ObservedState = { ...pending.state, ...line.state }
      open.set(line.server, {
        ...pending,
        state,
        sent: [...(pending.sent ?? []), ...(line.sent ?? [])],
      })
    } else {
      if (pending !== undefined) yield pending
      open.set(line.server, line)
    }
  }
  yield* open.values()
}

export const variants: readonly Variant[] = [
  { name: 'full', lines: (lines) => lines },
  {
    name: 'without action, args, sent',
    lines: mapLines(({ action: _, actions: _all, args: _args, sent: _sent, ...line }) => line),
  },
  {
    name: 'state: term, role, commitIndex',
    lines: mapLines(({ state = {}, digest: _, earlierDigests: _earlier, ...line }) => ({
      ...line,
      state: pickFields(['currentTerm', 'role', 'commitIndex'], state),
    })),
  },
  { name: 'whole log in each line', maxLines: 20_000, lines: withWholeLog },
  { name: 'one file per server', perServer: true, lines: (lines) => lines },
  { name: 'student implementation', perServer: true, lines: mapLines(asStudentLine) },
  { name: 'etcd-style Ready batches', perServer: true, lines: asReady },
]

/** Output is flushed to the file once the buffer exceeds this many characters. */
const FLUSH_THRESHOLD = 1 << 20

const createFile = (path: string) => {
  const file = openSync(path, 'w')
  let buffer = ''
  const flush = (): void => {
    writeSync(file, buffer)
    buffer = ''
  }
  return {
    add: (line: string): void => {
      buffer += `${line}\n`
      if (buffer.length > FLUSH_THRESHOLD) flush()
    },
    close: (): void => {
      flush()
      closeSync(file)
    },
  }
}

const parseLines = async function* (rawLines: AsyncIterator<string>, maxLines = Infinity): Lines {
  for (let k = 0; k < maxLines; k++) {
    const next = await rawLines.next()
    if (next.done === true) return
    yield JSON.parse(next.value) as TraceLine
  }
}

/**
 * Writes a variant of the trace file `trace` into `directory`.
 *
 * @returns the paths of the new files
 */
export const writeVariant = async (
  trace: string,
  directory: string,
  { perServer, maxLines, lines }: Variant,
): Promise<readonly string[]> => {
  const input = createReadStream(trace)
  const rawLines = createInterface({ input })[Symbol.asyncIterator]()
  const header = String((await rawLines.next()).value)
  const { servers } = JSON.parse(header) as TraceHeader
  const names = perServer === true ? servers : ['all']
  const paths = names.map((name) => join(directory, `${name}.ndjson`))
  const files = paths.map(createFile)
  for (const file of files) file.add(header)
  for await (const line of lines(parseLines(rawLines, maxLines)))
    files[perServer === true ? servers.indexOf(line.server) : 0]?.add(JSON.stringify(line))
  for (const file of files) file.close()
  input.destroy()
  return paths
}
