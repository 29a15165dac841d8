/**
 * Decides whether an `accept` list covers a deviation. The list can name a safe deviation for every
 * action, as in `message-ignored`, or for one, as in `HandleRequestVoteResponse.message-ignored`.
 */
import { namesOf } from '../../trace/RaftTrace.ts'
import type { CheckedLine } from '../Checker.ts'
import { handlerOf } from '../search/Received.ts'
import { mainAction } from './DeviationNames.ts'

/**
 * Returns the action for which a line's deviations can be accepted. The handler of a logged message
 * comes first, so that the name is the same whether or not the line lists its actions.
 */
const subjectOf = ({ line, nodes }: CheckedLine): string => {
  const type = line.message?.type
  if (type !== undefined) return handlerOf(type)
  const named = namesOf(line)
  const actions = named.length > 0 ? named : (nodes[0]?.actions ?? [])
  return actions.find((name) => name.startsWith('Handle')) ?? mainAction(actions) ?? 'Server'
}

/** Returns the name that accepts a safe deviation only for the action of the given line. */
export const narrowName = (checked: CheckedLine, name: string): string =>
  `${subjectOf(checked)}.${name}`

/** Returns true if `accept` covers the deviation `name` on the given line. */
export const isAccepted = (
  accept: ReadonlySet<string>,
  checked: CheckedLine,
  name: string,
): boolean => accept.has(name) || (accept.size > 0 && accept.has(narrowName(checked, name)))
