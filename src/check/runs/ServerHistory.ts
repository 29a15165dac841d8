/** Summarizes the lines of each server so far, in constant space. */
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import type { MessageType } from '../../trace/Variables.ts'
import type { CheckedLine } from '../Checker.ts'
import { receivedBy } from '../search/Received.ts'

type FieldsByType = Readonly<Partial<Record<MessageType, readonly string[]>>>

export interface ServerHistory {
  readonly latest: TraceLine
  readonly previous: TraceLine | undefined
  readonly hasRestarted: boolean
  /** True if the search has matched a line that names no action with a Restart, and with nothing else. */
  readonly hasGuessedRestart: boolean
  readonly hasNamedAction: boolean
  /** True if the server has received an AppendEntriesResponse. */
  readonly hasReceivedResponse: boolean
  /** For each type, the fields that every sent message logs. Undefined if a send or its type is unlogged. */
  readonly sentFields: FieldsByType | undefined
}

const commonFields = (past: FieldsByType | undefined, { sent }: TraceLine) =>
  sent?.reduce((common, message) => {
    const { type } = message
    if (common === undefined || type === undefined) return undefined
    const isLogged = (field: string): boolean => field in message
    if (common[type]?.every(isLogged)) return common
    return { ...common, [type]: common[type]?.filter(isLogged) ?? Object.keys(message) }
  }, past)

const guessesRestart = ({ line, nodes }: CheckedLine): boolean =>
  namesOf(line).length === 0 &&
  nodes.length > 0 &&
  nodes.every(({ actions }) => actions.includes('Restart'))

export const extendHistory = (
  past: ServerHistory | undefined,
  checked: CheckedLine,
): ServerHistory => {
  const { line } = checked
  return {
    latest: line,
    previous: past?.latest,
    sentFields: commonFields(past ? past.sentFields : {}, line),
    hasRestarted: past?.hasRestarted === true || namesOf(line).includes('Restart'),
    hasGuessedRestart: past?.hasGuessedRestart === true || guessesRestart(checked),
    hasNamedAction: past?.hasNamedAction === true || namesOf(line).length > 0,
    hasReceivedResponse:
      past?.hasReceivedResponse === true || receivedBy(line)?.type === 'AppendEntriesResponse',
  }
}
