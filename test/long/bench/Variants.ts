/** A trace as users would have written it who log less, or otherwise. */
import { closeSync, createReadStream, openSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { ActionName } from '../../../src/raft/Actions.ts'
import type { ObservedEntry, ObservedState } from '../../../src/trace/Observed.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../../../src/trace/RaftTrace.ts'

type Lines = AsyncIterable<TraceLine>

export interface Variant {
  readonly name: string
  /** Whether each server writes a file of its own. */
  readonly perServer?: true
  /** How much of the trace, where lines grow with it. */
  readonly most?: number
  readonly lines: (lines: Lines) => Lines
}

const each = (change: (line: TraceLine) => TraceLine): Variant['lines'] =>
  async function* (lines) {
    for await (const line of lines) yield change(line)
  }

/** Some fields of a state, those that it has. */
const only = (names: readonly (keyof ObservedState)[], state: ObservedState): ObservedState =>
  Object.fromEntries(Object.entries(state).filter(([name]) => names.some((one) => one === name)))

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

/** What a log within a mutex has: the state of Figure 2, and of an answer whether it was a success. */
const studentsLine = ({ server, message, state = {} }: TraceLine): TraceLine => {
  const shown = { ...message } as Readonly<Record<string, unknown>>
  const {
    readRound: _,
    conflictTerm: _t,
    conflictIndex: _i,
    leadershipTransfer: _l,
    ...rest
  } = shown
  const { matchIndex: _m, ...answer } = rest
  return {
    server,
    ...(message && { message: 'success' in rest ? answer : rest }),
    state: only(
      ['currentTerm', 'role', 'votedFor', 'commitIndex', 'lastApplied', 'logTail', 'matchIndex'],
      state,
    ),
  }
}

/** What a server does by itself once it can. */
const follows: ReadonlySet<ActionName> = new Set([
  ...(['RequestVote', 'BecomeLeader', 'AppendEntries'] as const),
  ...(['AdvanceCommitIndex', 'ApplyEntry'] as const),
])

/** A line for each input, with all that the server does until the next. */
const asReady: Variant['lines'] = async function* (lines) {
  const open = new Map<string, TraceLine>()
  for await (const whole of lines) {
    const { action: _, actions: _all, args: _args, ...line } = whole
    const begun = open.get(line.server)
    if (begun !== undefined && namesOf(whole).every((name) => follows.has(name))) {
      const state: ObservedState = { ...begun.state, ...line.state }
      open.set(line.server, {
        ...begun,
        state,
        sent: [...(begun.sent ?? []), ...(line.sent ?? [])],
      })
    } else {
      if (begun !== undefined) yield begun
      open.set(line.server, line)
    }
  }
  yield* open.values()
}

export const variants: readonly Variant[] = [
  { name: 'full', lines: (lines) => lines },
  {
    name: 'without action, args, sent',
    lines: each(({ action: _, actions: _all, args: _args, sent: _sent, ...line }) => line),
  },
  {
    name: 'state: term, role, commitIndex',
    lines: each(({ state = {}, ...line }) => ({
      ...line,
      state: only(['currentTerm', 'role', 'commitIndex'], state),
    })),
  },
  { name: 'the whole log in each line', most: 20_000, lines: withWholeLog },
  { name: 'a log for each server', perServer: true, lines: (lines) => lines },
  { name: "a student's Raft", perServer: true, lines: each(studentsLine) },
  { name: "a library's Ready", perServer: true, lines: asReady },
]

/** Text is handed to the disk in pieces of about this many characters. */
const PIECE = 1 << 20

const createFile = (path: string) => {
  const file = openSync(path, 'w')
  let piece = ''
  const flush = (): void => {
    writeSync(file, piece)
    piece = ''
  }
  return {
    add: (line: string): void => {
      piece += `${line}\n`
      if (piece.length > PIECE) flush()
    },
    close: (): void => {
      flush()
      closeSync(file)
    },
  }
}

const firstOf = async function* (texts: AsyncIterator<string>, most = Infinity): Lines {
  for (let k = 0; k < most; k++) {
    const next = await texts.next()
    if (next.done === true) return
    yield JSON.parse(next.value) as TraceLine
  }
}

/**
 * Writes a variant of a trace into a folder.
 *
 * @returns the paths of its files, and how many lines they have besides their headers
 */
export const derive = async (
  trace: string,
  folder: string,
  { perServer, most, lines }: Variant,
): Promise<{ readonly files: readonly string[]; readonly lines: number }> => {
  const input = createReadStream(trace)
  const texts = createInterface({ input })[Symbol.asyncIterator]()
  const header = String((await texts.next()).value)
  const { servers } = JSON.parse(header) as TraceHeader
  const names = perServer === true ? servers : ['all']
  const paths = names.map((name) => join(folder, `${name}.ndjson`))
  const files = paths.map(createFile)
  let written = 0
  for (const file of files) file.add(header)
  for await (const line of lines(firstOf(texts, most))) {
    files[perServer === true ? servers.indexOf(line.server) : 0]?.add(JSON.stringify(line))
    written++
  }
  for (const file of files) file.close()
  input.destroy()
  return { files: paths, lines: written }
}
