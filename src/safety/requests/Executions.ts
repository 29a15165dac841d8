/**
 * Collects the effect of each entry on the state machine, from `applied` and `executed`, and passes the
 * committed entries on. A committed command is not taken to be executed unless a line says so,
 * because a state machine may detect a retry by an ID within the command.
 */
import TinyQueue from 'tinyqueue'
import { hashOfJson, hashOfText } from '../../trace/Digest.ts'
import type { AppliedEntry } from '../../trace/Requests.ts'
import type { CommandIndex } from './Commands.ts'
import { check, locationOf, type TraceLocation } from '../Findings.ts'
import type { MonitoredStep } from '../MonitoredStep.ts'
import type { ResultContext } from './ResultContext.ts'
import { type OpaqueValue, showDiffering } from './Values.ts'
import { createWindow, WINDOW_SIZE } from '../Window.ts'

export interface Execution {
  readonly skipped: boolean
  response: OpaqueValue | undefined
  writes: OpaqueValue | undefined
  readonly at: TraceLocation
}

export interface ExecutedEntry extends AppliedEntry {
  /** False if the entry has been passed on before, without its response or its writes. */
  readonly isFirst: boolean
  readonly at: TraceLocation
}

export interface Executions {
  /** Reads a step. Call it after the step's commits are recorded. */
  readonly add: (step: MonitoredStep) => void
  readonly find: (index: number) => Execution | undefined
}

const describe = ({ skipped, response, writes }: Execution, other: Execution): string =>
  (skipped ? 'skipped' : 'executed') +
  (response ? ` with the response ${showDiffering(response, other.response)}` : '') +
  (writes ? `${response ? ' and' : ' with'} the writes ${showDiffering(writes, other.writes)}` : '')

const differ = (a: OpaqueValue | undefined, b: OpaqueValue | undefined): boolean =>
  a !== undefined && b !== undefined && a.hash !== b.hash

/** Returns true if a line adds nothing to a known value. */
const repeats = (known: OpaqueValue | undefined, value: unknown): boolean =>
  value === undefined || known?.hash === hashOfJson(value)

/** Returns an entry without the values that earlier lines have shown. */
const newsIn = (entry: AppliedEntry, first: Execution | undefined, at: TraceLocation) => ({
  index: entry.index,
  skipped: entry.skipped ?? false,
  ...(!first?.response && { response: entry.response }),
  ...(!first?.writes && entry.writes && { writes: entry.writes }),
  isFirst: first === undefined,
  at,
})

/** Tracks the commands whose effect is known. They may be added in any order. */
export const createKnownEffects = (commands: CommandIndex) => {
  /** For an index, an earlier one such that the effect of every entry after it is known. */
  const knownAfter = createWindow<number>()
  /** Returns the last entry through `index` that may be a command with an unknown effect, or 0. */
  const lastUnknown = (index: number): number => {
    let last = index
    while (knownAfter.get(last) !== undefined || commands.committedAt(last)?.hash === null)
      last = knownAfter.get(last) ?? last - 1
    if (last < index) knownAfter.set(index, last)
    return last
  }
  return { lastUnknown, add: (index: number) => knownAfter.set(index, lastUnknown(index - 1)) }
}

/** Returns a function that finds the entry whose execution changed `executed`, if only one can have. */
const createLastExecuted = (commands: CommandIndex) => {
  let last: { readonly index: number; readonly command: string | null } = {
    index: 0,
    command: null,
  }
  return (index: number, command: string | null): number | undefined => {
    const before = last
    if (index <= before.index) return undefined
    last = { index, command }
    if (command === null || command === before.command) return undefined
    const hash = hashOfText(command)
    const copies: number[] = []
    for (let each = before.index + 1; each <= index; each++) {
      const content = commands.committedAt(each)
      if (content === undefined) return undefined
      if (content.hash === hash) copies.push(each)
    }
    return copies.length === 1 ? copies[0] : undefined
  }
}

export const createExecutions = (
  { monitor, commands, opaque }: ResultContext,
  listener: (entry: ExecutedEntry, step: MonitoredStep) => void,
): Executions => {
  const known = createWindow<Execution>()
  const findExecuted = createLastExecuted(commands)
  /** The entries that wait for a line to show their commit. One that never gets it must not hold up earlier ones. */
  const uncommitted = new TinyQueue<ExecutedEntry>([], (a, b) => a.index - b.index)
  const record = (entry: AppliedEntry, at: TraceLocation): void => {
    const { index, skipped = false } = entry
    const first = known.get(index)
    if (first === undefined && known.mayHaveForgotten(index)) return
    // Every server applies an entry, and may apply it again after a restart, but it counts only once.
    const isSame = first?.skipped === skipped && repeats(first.response, entry.response)
    if (isSame && repeats(first.writes, entry.writes)) return
    const [response, writes] = [entry.response, entry.writes].map((value) =>
      value === undefined ? undefined : opaque(value, at),
    )
    const execution = { skipped, response, writes, at }
    if (uncommitted.length < WINDOW_SIZE) uncommitted.push(newsIn(entry, first, at))
    if (first === undefined) return known.set(index, execution)
    if (
      first.skipped !== skipped ||
      differ(first.response, response) ||
      differ(first.writes, writes)
    )
      check(monitor.findings, 'StateMachineDigest', false, () => [
        `Entry ${index} was ${describe(first, execution)} on one line, but ${describe(execution, first)} on another.`,
        first.at,
        first.response?.at,
        first.writes?.at,
        at,
      ])
    first.response ??= response
    first.writes ??= writes
  }
  const add = (step: MonitoredStep): void => {
    const { applied, executed, state } = step.line
    for (const entry of applied ?? []) record(entry, locationOf(step.at))
    const index =
      executed === undefined ? undefined : findExecuted(state?.lastApplied ?? 0, executed)
    if (index !== undefined) record({ index }, locationOf(step.at))
    while ((uncommitted.peek()?.index ?? Infinity) <= (monitor.committed?.index ?? 0))
      listener(uncommitted.pop() as ExecutedEntry, step)
  }
  return { add, find: known.get }
}
