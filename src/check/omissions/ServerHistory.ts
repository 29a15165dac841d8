/** Summarizes the lines of each server so far, in constant space. */
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import type { MessageType } from '../../trace/Variables.ts'
import type { CheckedLine } from '../Checker.ts'
import { observedLastIndex } from '../observed/Observation.ts'
import { receivedBy } from '../search/Received.ts'

type FieldsByType = Readonly<Partial<Record<MessageType, readonly string[]>>>

/** An index in the log of a term's leader. */
export interface IndexInTerm {
  readonly term: number
  readonly index: number
}

/** The most that a server can have acknowledged of the entries from the latest term in its log. */
export interface Acknowledged extends IndexInTerm {
  /** The highest index that it can have acknowledged in any term. */
  readonly highest: number
}

export interface ServerHistory {
  hasRestarted?: boolean
  /** True if the search has matched a line that names no action with a Restart, and with nothing else. */
  hasGuessedRestart?: boolean
  hasNamedAction?: boolean
  /** True if the server has received several entries at once. */
  hasReceivedBatch?: boolean
  /** For each type, the fields that every sent message logs. Undefined if a send or its type is unlogged. */
  sentFields: FieldsByType | undefined
  /** True if a line omits the server's role, its term or the end of its log. */
  omitsPosition?: boolean
  /** The latest line on which the server is the leader. */
  leading?: TraceLine
  /** The matchIndex that the latest successful response logs. */
  loggedMatch?: number | undefined
  acknowledged?: Acknowledged
  /** For each follower, the most that the responses which this server has received can have acknowledged. */
  readonly responses: Map<string, Acknowledged | undefined>
}

export type ServerHistories = Map<string, ServerHistory>

/** Returns the one from the later term, or else the one with the higher index. */
export const later = (past: IndexInTerm | undefined, next: IndexInTerm): IndexInTerm =>
  past !== undefined && (past.term - next.term || past.index - next.index) > 0 ? past : next

const commonFields = (past: FieldsByType | undefined, { sent }: TraceLine) =>
  sent?.reduce((common, message) => {
    const { type } = message
    if (common === undefined || type === undefined) return undefined
    const isLogged = (field: string): boolean => field in message
    if (common[type]?.every(isLogged)) return common
    return { ...common, [type]: common[type]?.filter(isLogged) ?? Object.keys(message) }
  }, past)

const noteAcknowledgment = (history: ServerHistory, line: TraceLine): void => {
  const { state = {}, sent } = line
  // A leader must not count an entry that its follower has lost, whatever the follower had acknowledged.
  const restarts = namesOf(line).includes('Restart')
  const response = sent?.findLast(({ success }) => success === true)
  if (response !== undefined) history.loggedMatch = response.matchIndex
  else if (sent !== undefined && !restarts) return
  const index = response?.matchIndex ?? state.durableIndex ?? observedLastIndex(state)
  // A follower with a long log from an earlier term accepts a heartbeat, but has none of the leader's own entries.
  const term = state.lastLogTerm ?? response?.term ?? state.currentTerm
  if (term === undefined || index === undefined) return
  const past = history.acknowledged
  const highest = Math.max(past?.highest ?? 0, index)
  history.acknowledged = { ...later(restarts ? undefined : past, { term, index }), highest }
}

/** Adds a line to the history of its server. */
export const extendHistory = (histories: ServerHistories, { line, nodes }: CheckedLine): void => {
  const { server, state = {}, message = {} } = line
  const history: ServerHistory = histories.get(server) ?? { sentFields: {}, responses: new Map() }
  histories.set(server, history)
  const names = namesOf(line)
  history.hasNamedAction ||= names.length > 0
  history.hasRestarted ||= names.includes('Restart')
  history.hasGuessedRestart ||=
    names.length === 0 &&
    nodes.length > 0 &&
    nodes.every(({ actions }) => actions.includes('Restart'))
  history.hasReceivedBatch ||= (message.entries?.length ?? 0) > 1
  history.sentFields = commonFields(history.sentFields, line)
  history.omitsPosition ||= [state.role, state.currentTerm, observedLastIndex(state)].includes(
    undefined,
  )
  if (state.role === 'Leader') history.leading = line
  else noteAcknowledgment(history, line)
  const { type, source = '' } = receivedBy(line) ?? {}
  if (type === 'AppendEntriesResponse' && message.success !== false)
    history.responses.set(source, histories.get(source)?.acknowledged)
}
