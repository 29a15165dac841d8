/**
 * Runs the applied entries on the register that serves as the state machine under `fuzz`, and compares each server's
 * `executed` with it. Digests show only that the servers agree, so they miss a mistake in the session rules
 * (dissertation §6.3) that all servers share.
 */
import type { Index, ServerId } from '../raft/Scalars.ts'
import { defaultMaxSessions } from '../raft/Server.ts'
import type { StepResponse } from '../trace/Adapter.ts'
import type { ClientId } from '../trace/ClientIds.ts'
import type { ObservedEntry } from '../trace/Observed.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import type { AppliedEntry } from '../trace/Requests.ts'
import { reportedEntriesAfter, type ScheduleView } from './Schedule.ts'

/** The commands that may be the last one executed. Null stands for none. */
type LastCommands = readonly (string | null)[]

export interface WrongExecution {
  readonly lastApplied: Index
  readonly executed: string | null
  readonly expected: LastCommands
}

/** The effect of one applied entry. */
interface Execution {
  readonly command: string | null
  /** Whether the command is executed. A server's `executed` can settle a `maybe`. */
  outcome: 'yes' | 'no' | 'maybe'
  /** The contents of the register afterward. */
  contents: LastCommands
  /** For a retry, the index of the entry whose response its session must have saved. */
  readonly original?: Index
}

interface Session {
  /** The indexes of the entries for each sequence number. */
  readonly attempts: Map<number, Index[]>
  highest: number
  /** False if the client has not registered, or if its session may have expired. */
  isOpen: boolean
}

/**
 * Returns a function that decides whether the entry after `executions` executes its command. It leaves these choices
 * to the implementation: which session expires, whether clients must register, whether a session allows gaps or
 * concurrent requests, and whether the state machine removes the duplicates of a forwarded command.
 */
const createSessionRules = (executions: readonly Execution[], maxSessions: number) => {
  const sessions = new Map<ClientId, Session>()
  const commands = new Set<string>()
  const sessionOf = (clientId: ClientId): Session => {
    const known = sessions.get(clientId)
    if (known !== undefined) return known
    if (sessions.size >= maxSessions) for (const each of sessions.values()) each.isOpen = false
    const session: Session = { attempts: new Map(), highest: 0, isOpen: false }
    sessions.set(clientId, session)
    return session
  }
  const lastWith = (outcome: Execution['outcome'], indexes: readonly Index[] = []) =>
    indexes.findLast((index) => executions[index]?.outcome === outcome)
  return (entry: ObservedEntry): Pick<Execution, 'outcome' | 'original'> => {
    const { registration, value, clientId, sequenceNum = 0 } = entry
    if (registration) sessionOf(executions.length).isOpen = true
    if (typeof value !== 'string') return { outcome: 'no' }
    const isRepeated = commands.has(value)
    commands.add(value)
    if (clientId === undefined) return { outcome: isRepeated ? 'maybe' : 'yes' }
    const session = sessionOf(clientId)
    const { attempts, highest, isOpen } = session
    const earlier = attempts.get(sequenceNum) ?? []
    const original = lastWith('yes', earlier)
    attempts.set(sequenceNum, [...earlier, executions.length])
    session.highest = Math.max(highest, sequenceNum)
    const isLatest = isOpen && sequenceNum >= highest
    if (original !== undefined) return { outcome: 'no', ...(isLatest && { original }) }
    const isNext = sequenceNum === 1 || lastWith('yes', attempts.get(sequenceNum - 1)) !== undefined
    const mustExecute = isLatest && isNext && lastWith('maybe', earlier) === undefined
    return { outcome: mustExecute ? 'yes' : 'maybe' }
  }
}

/** Describes an entry's effect for the safety monitor, as far as it is certain. */
const effectOf = (executions: readonly Execution[], index: Index): readonly AppliedEntry[] => {
  const { command = null, outcome, original } = executions[index] ?? {}
  if (command === null || outcome === 'maybe') return []
  const answered = outcome === 'yes' ? index : (original ?? 0)
  const before = executions[answered - 1]?.contents ?? []
  const effect = outcome === 'yes' ? { writes: { '': command } } : { skipped: true }
  return [{ index, ...effect, ...(before.length === 1 && { response: before[0] }) }]
}

const hasValues = ({ results, reads }: TraceLine): boolean =>
  [results?.succeeded, reads?.served].some((all) => all?.some((it) => typeof it !== 'string'))

/**
 * Returns the check of one run. After an applied entry that the server did not report in full, it checks only
 * earlier indexes.
 */
export const createExecutionCheck = (view: ScheduleView, maxSessions = defaultMaxSessions) => {
  /** The effect of the entry at each index. */
  const executions: Execution[] = [{ command: null, outcome: 'no', contents: [null] }]
  const decide = createSessionRules(executions, maxSessions)
  let lacksEntries = false
  let nextToDescribe = 1
  const isComplete = ({ value, clientId, sequenceNum, ...entry }: ObservedEntry): boolean => {
    if (value === undefined) return (entry.registration ?? entry.configuration) !== undefined
    if (value === null || !view.sessions.isInSession(value)) return true
    return clientId !== undefined && sequenceNum !== undefined
  }
  const learn = (server: ServerId, lastApplied: Index): void => {
    for (const { entry, index } of reportedEntriesAfter(view, server, executions.length - 1)) {
      if (index !== executions.length || index > lastApplied || !isComplete(entry)) break
      const [before = [], command = null] = [executions.at(-1)?.contents, entry.value]
      const decision = decide(entry)
      const contents = { yes: [command], no: before, maybe: [...new Set([...before, command])] }
      executions.push({ command, ...decision, contents: contents[decision.outcome] })
    }
  }
  /** Where the rules leave a choice, the first server to make it decides for the others and for later entries. */
  const settle = (execution: Execution, before: LastCommands, executed: string | null): void => {
    execution.contents = [executed]
    if (execution.outcome !== 'maybe') return
    if (executed !== execution.command) execution.outcome = 'no'
    else if (!before.includes(executed)) execution.outcome = 'yes'
  }
  return {
    /** Executes the entries that a server has applied. Call it once the view reflects the step that ends with `line`. */
    add: ({ server, state: { lastApplied = 0 } = {}, executed }: TraceLine): void => {
      const isNew = lastApplied >= executions.length && view.isStatusKnown(server)
      if (isNew) learn(server, lastApplied)
      if (executed === undefined) return
      const execution = executions[lastApplied]
      lacksEntries ||= isNew && execution === undefined
      if (execution?.contents.includes(executed))
        settle(execution, executions[lastApplied - 1]?.contents ?? [], executed)
    },
    /** Returns the mistake in the `executed` field of the step that was added last, if any. */
    check: ({
      state: { lastApplied = -1 },
      executed,
    }: StepResponse): WrongExecution | undefined => {
      const expected = executions[lastApplied]?.contents
      if (executed === undefined || expected === undefined || expected.includes(executed))
        return undefined
      return { lastApplied, executed, expected }
    },
    /** If a line has a client's value, returns the effects that the trace does not have yet. The monitor compares them. */
    effectsFor: (line: TraceLine): readonly AppliedEntry[] => {
      if (!hasValues(line)) return []
      const indexes = [...executions.keys()].slice(nextToDescribe)
      nextToDescribe = executions.length
      return indexes.flatMap((index) => effectOf(executions, index))
    },
    lacksEntries: () => lacksEntries,
  }
}
