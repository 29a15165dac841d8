/**
 * Collects the effect of each entry on the state machine, from `applied` and `executed`, and passes the
 * committed entries on in log order. A committed command is not taken to be executed unless a line says so,
 * because a state machine may detect a retry by an ID within the command.
 */
import { hashOfJson, hashOfText } from '../trace/Digest.ts'
import { show } from '../trace/explain.ts'
import type { AppliedEntry } from '../trace/Requests.ts'
import type { CommandIndex } from './Commands.ts'
import { check, locationOf, type TraceLocation } from './Findings.ts'
import type { MonitoredStep } from './MonitoredStep.ts'
import type { MonitorState } from './MonitorState.ts'
import { createWindow, WINDOW_SIZE } from './Window.ts'

/** A JSON value, reduced to a constant size. */
export interface OpaqueValue {
  readonly hash: number
  readonly shown: string
  readonly at: TraceLocation
}

export const opaque = (value: unknown, at: TraceLocation): OpaqueValue => ({
  hash: hashOfJson(value),
  // A slice would keep the whole of a long string in memory.
  shown: show(value).split('').join(''),
  at,
})

export interface Execution {
  readonly index: number
  readonly skipped: boolean
  response: OpaqueValue | undefined
  readonly at: TraceLocation
}

/** Receives a committed entry. `followsUnknown` is true if the effect of the preceding command is unknown. */
export type ExecutionListener = (
  entry: AppliedEntry & { readonly at: TraceLocation },
  followsUnknown: boolean,
  step: MonitoredStep,
) => void

export interface Executions {
  /** Reads a step. Call it after the step's commits are recorded. */
  readonly add: (step: MonitoredStep) => void
  readonly find: (index: number) => Execution | undefined
  /** Returns true if the listener has received the last command at or before `index`, or a later one. */
  readonly reaches: (index: number) => boolean
}

const describe = ({ skipped, response }: Execution): string =>
  `${skipped ? 'skipped' : 'executed'}${response ? ` with the response ${response.shown}` : ''}`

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
  monitor: MonitorState,
  commands: CommandIndex,
  listener: ExecutionListener,
): Executions => {
  const known = createWindow<Execution>()
  const findExecuted = createLastExecuted(commands)
  /** The entries that wait for a line to show their commit, by ascending index. */
  const uncommitted = new Map<number, Parameters<ExecutionListener>[0]>()
  let highest = 0
  let through = 0
  const reaches = (index: number): boolean => {
    while (through < index && commands.committedAt(through + 1)?.hash === null) through++
    return through >= index
  }
  const record = (entry: AppliedEntry, at: TraceLocation): void => {
    const { index, skipped = false } = entry
    const response = entry.response === undefined ? undefined : opaque(entry.response, at)
    const execution = { index, skipped, response, at }
    const first = known.get(index)
    if (first === undefined) known.set(index, execution)
    else {
      first.response ??= response
      if (first.skipped !== skipped || (response && first.response?.hash !== response.hash))
        check(monitor.findings, 'StateMachineDigest', false, () => [
          `Entry ${index} was ${describe(first)} by one state machine, but ${describe(execution)} by another.`,
          first.at,
          first.response?.at,
          at,
        ])
    }
    // Every server applies an entry, and may apply it again after a restart, but it counts only once.
    if (index > highest && uncommitted.size < WINDOW_SIZE) uncommitted.set(index, { ...entry, at })
    highest = Math.max(highest, index)
  }
  const add = (step: MonitoredStep): void => {
    const { applied, executed, state } = step.line
    for (const entry of applied ?? []) record(entry, locationOf(step.at))
    const index =
      executed === undefined ? undefined : findExecuted(state?.lastApplied ?? 0, executed)
    if (index !== undefined) record({ index }, locationOf(step.at))
    for (const [index, entry] of uncommitted) {
      if (index > (monitor.committed?.index ?? 0)) return
      uncommitted.delete(index)
      const followsUnknown = !reaches(index - 1)
      through = Math.max(through, index)
      listener(entry, followsUnknown, step)
    }
  }
  return { add, find: known.get, reaches }
}
