/**
 * Matches a step that a crash interrupted (`"interrupted": true`). The specification's steps are
 * atomic, so the search tries two cases: the step made all of its writes, or it made none.
 */
import type { State } from '../../tla/Tla.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { CheckContext } from './CheckContext.ts'
import { type LineSearchOptions, type LineSearchResult, searchLine } from './Search.ts'

/** Returns true if a line has an interrupted action that sent nothing, and the Restart after it. */
export const mayBeUndone = ({ interrupted, sent, actions }: TraceLine): boolean =>
  interrupted === true && sent?.length === 0 && actions?.length === 2 && actions[1] === 'Restart'

/** Searches for paths in which the crash came after all of the step's writes, or before any. */
export const searchInterruptedStep = (
  context: CheckContext,
  states: readonly State[],
  { server, actions: [action = 'Restart'] = [], args, message, shortened, state = {} }: TraceLine,
  options: LineSearchOptions,
): LineSearchResult => {
  const input = {
    server,
    action,
    ...(args && { args }),
    ...(message && { message }),
    ...(shortened && { shortened }),
  }
  const step = searchLine(context, states, input, options)
  // The server may have ignored a disabled action, but it cannot receive a message that was never sent.
  if (step.nodes.length === 0 && step.mismatches.some(({ _tag }) => _tag !== 'NotEnabled'))
    return step
  const written = new Map(step.nodes.map((node) => [node.state, node]))
  const restart = { server, action: 'Restart', state, sent: [] } as const
  const restarted = searchLine(context, [...written.keys(), ...states], restart, options)
  const nodes = restarted.nodes.map((node) => {
    const before = written.get(node.start)
    return before === undefined
      ? node
      : { ...node, start: before.start, actions: [...before.actions, ...node.actions] }
  })
  const limitReached = step.limitReached || restarted.limitReached
  return { ...step, nodes, mismatches: restarted.mismatches, limitReached }
}
