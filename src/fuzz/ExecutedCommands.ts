/**
 * Compares each server's `executed` command with the entries that it has applied. Digests show only that
 * the servers agree, so they miss a mistake in the session rules (dissertation §6.3) that all servers share.
 */
import type { Index, ServerId } from '../raft/Scalars.ts'
import { defaultMaxSessions } from '../raft/Server.ts'
import type { AdapterInput, StepResponse } from '../trace/Adapter.ts'
import type { ObservedEntry } from '../trace/Observed.ts'
import { reportedEntriesAfter, type ScheduleView } from './Schedule.ts'

/** The commands that may be the last one executed. Null stands for none. */
type LastCommands = readonly (string | null)[]

export interface WrongExecution {
  readonly lastApplied: Index
  readonly executed: string | null
  readonly expected: LastCommands
}

interface OpenSession {
  readonly used: Set<number>
  /** The highest sequence number that the session has used. */
  highest: number
  mayHaveExpired: boolean
}

/**
 * Returns a function that applies the entries of a log in order, and tells whether each one executes its
 * command. The choice of the session that expires is left to the implementation.
 */
const createSessions = (maxSessions: number) => {
  const sessions = new Map<Index, OpenSession>()
  return (entry: ObservedEntry, index: Index): 'yes' | 'no' | 'maybe' => {
    const { registration, value, clientId, sequenceNum = 0 } = entry
    if (registration) {
      if (sessions.size >= maxSessions)
        for (const session of sessions.values()) session.mayHaveExpired = true
      sessions.set(index, { used: new Set([0]), highest: 0, mayHaveExpired: false })
    }
    if (typeof value !== 'string') return 'no'
    if (clientId === undefined) return 'yes'
    const session = sessions.get(clientId)
    if (session === undefined || session.used.has(sequenceNum)) return 'no'
    session.used.add(sequenceNum)
    // A session that allows concurrent requests executes one that a later request has overtaken.
    const isOvertaken = sequenceNum < session.highest
    session.highest = Math.max(session.highest, sequenceNum)
    return session.mayHaveExpired || isOvertaken ? 'maybe' : 'yes'
  }
}

/**
 * Returns the check of one run. After an applied entry that the server did not report in full, it checks only
 * earlier indexes.
 */
export const createExecutionCheck = (view: ScheduleView, maxSessions = defaultMaxSessions) => {
  const executes = createSessions(maxSessions)
  /** The commands that were submitted within a session. */
  const sessionCommands = new Set<string | undefined>()
  /** The correct values of `executed` for each value of lastApplied. */
  const expectations: LastCommands[] = [[null]]
  let lacksEntries = false
  const isComplete = ({ value, clientId, sequenceNum, ...entry }: ObservedEntry): boolean => {
    if (value === undefined) return (entry.registration ?? entry.configuration) !== undefined
    if (value === null || !sessionCommands.has(value)) return true
    return clientId !== undefined && sequenceNum !== undefined
  }
  const learn = (server: ServerId, lastApplied: Index): void => {
    if (lastApplied < expectations.length || !view.isStatusKnown(server)) return
    for (const { entry, index } of reportedEntriesAfter(view, server, expectations.length - 1)) {
      if (index !== expectations.length || index > lastApplied || !isComplete(entry)) break
      const [before = [], command = null] = [expectations.at(-1), entry.value]
      const outcomes = { yes: [command], no: before, maybe: [...before, command] }
      expectations.push(outcomes[executes(entry, index)])
    }
    lacksEntries ||= expectations.length <= lastApplied
  }
  /** Returns the mistake in the `executed` field of a step, if any. */
  const add = (
    input: AdapterInput,
    { state, executed }: StepResponse,
  ): WrongExecution | undefined => {
    if (input.action === 'SessionRequest') sessionCommands.add(input.args?.v)
    const { lastApplied } = state
    if (executed === undefined || lastApplied === undefined) return undefined
    learn(input.server, lastApplied)
    const expected = expectations[lastApplied]
    if (expected === undefined) return undefined
    if (!expected.includes(executed)) return { lastApplied, executed, expected }
    // Where the rules leave a choice, the first server to make it decides for the others and for later entries.
    expectations[lastApplied] = [executed]
    return undefined
  }
  return { add, lacksEntries: () => lacksEntries }
}
