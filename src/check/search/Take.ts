/** The edges of the search graph: taking one action, and matching the messages that it sends. */
import type { ActionName } from '../../raft/Actions.ts'
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { isSend } from '../../trace/RaftTrace.ts'
import { alternativesTo } from '../principles/Alternatives.ts'
import { sendFreely } from '../principles/Messages.ts'
import type { ActionOutcome, PartialStep } from '../principles/Step.ts'
import { matchesMessage } from '../observed/Observation.ts'
import { field, textOf, typeOf } from '../observed/Records.ts'
import { SMALL_BATCH } from './Batches.ts'
import { type LineSearch, stepFrom } from './CheckContext.ts'
import { BENIGN } from './Strategy.ts'
import { type Mismatch, type PathStep, type SearchNode, withDeviations } from './Path.ts'

/** Returns the position of the logged send that `message` most likely corresponds to, or -1. */
const counterpartOf = (observed: readonly ObservedMessage[], message: FunctionValue): number => {
  const hasType = (m: ObservedMessage) => !('type' in m) || m.type === typeOf(message)
  const at = observed.findIndex((m) => hasType(m) && m.dest === textOf(field(message, 'dest')))
  return at < 0 ? observed.findIndex(hasType) : at
}

/**
 * Returns the logged sends to compare with a message. Send actions take them in order, so of a long list, only
 * the first that can be theirs. Comparing each wrong message with all others would take quadratic time.
 */
const comparedSends = (
  observed: readonly ObservedMessage[],
  { action }: PathStep,
  message: FunctionValue,
) => {
  if (observed.length <= SMALL_BATCH || !isSend(action)) return observed
  const [type, dest] = [typeOf(message), textOf(field(message, 'dest'))]
  const first = observed.find((m) => (m.type ?? type) === type && (m.dest ?? dest) === dest)
  return first === undefined ? observed : [first]
}

/**
 * Returns the node after `step`. If the step sends a message that the line does not log, records a
 * mismatch and returns no nodes, unless the search tolerates mismatches.
 */
const follow = (
  { context, budget, strategy }: LineSearch,
  node: SearchNode,
  step: PathStep,
  { state, sends }: ActionOutcome,
): readonly SearchNode[] => {
  let { unmatchedSends, mismatches } = node
  for (const message of sends) {
    if (unmatchedSends === undefined) break
    const observed = comparedSends(unmatchedSends, step, message)
    const match = observed.find((logged) => matchesMessage(message, logged))
    let at = match === undefined ? -1 : unmatchedSends.indexOf(match)
    if (at < 0) {
      const mismatch: Mismatch = { _tag: 'SendsOther', ...step, message, observed }
      budget.mismatches.push(mismatch)
      if (!strategy.mayMismatch) return []
      mismatches = [...mismatches, mismatch]
      at = counterpartOf(unmatchedSends, message)
    }
    if (at >= 0) unmatchedSends = unmatchedSends.toSpliced(at, 1)
  }
  const { server, start, sent, actions, deviations } = node
  return [
    {
      server,
      start,
      state,
      view: state === node.state ? node.view : context.viewOf(state, server),
      sent: sends.length === 0 ? sent : [...sent, ...sends],
      unmatchedSends,
      actions: actions.at(-1) === step.action ? actions : [...actions, step.action],
      last: step,
      deviations,
      mismatches,
    },
  ]
}

/**
 * Evaluates one action instance and charges it to the budget. Returns the successor in the
 * specification, if there is one, followed by the safe deviations that the search tolerates.
 */
const take = (
  search: LineSearch,
  node: SearchNode,
  action: ActionName,
  args: readonly Value[],
): readonly SearchNode[] => {
  const { context, budget } = search
  if (budget.left <= 0) return []
  budget.left--
  const step = { action, args, state: node.state, before: node.last }
  const expected = context.run(action, args, node.state)
  if (expected === undefined) budget.mismatches.push({ _tag: 'NotEnabled', ...step })
  const reached = expected === undefined ? [] : follow(search, node, step, expected)
  if (!search.strategy.mayDeviate) return reached
  // A deviation must match exactly, so that mismatches are always relative to the specification.
  const exactly: LineSearch = {
    ...search,
    strategy: BENIGN,
    budget: { left: 0, mismatches: [] },
  }
  const received = action.startsWith('Handle') ? (args[0] as FunctionValue) : undefined
  const others = alternativesTo(() => stepFrom(search, node, received), action, args, expected)
  return [
    ...reached,
    ...others.flatMap((other) =>
      follow(exactly, withDeviations(node, other.deviations), step, other),
    ),
  ]
}

/** Returns the node after a step that consists only of deviations. The caller matches its sends. */
export const deviate = (node: SearchNode, { state, view, sends, deviations }: PartialStep) =>
  withDeviations({ ...node, state, view, sent: [...node.sent, ...sends] }, deviations)

/** Takes an action on the line's server. Returns the successor nodes, or no nodes on failure. */
export const attempt = (
  search: LineSearch,
  node: SearchNode,
  action: ActionName,
  ...args: readonly Value[]
): readonly SearchNode[] => take(search, node, action, [search.i, ...args])

/** Takes an action that receives message `m`. Returns the successor nodes, or none on failure. */
export const receive = (
  search: LineSearch,
  node: SearchNode,
  action: ActionName,
  m: Value,
): readonly SearchNode[] => take(search, node, action, [m])

/** Matches the unmatched send `logged` by a safe deviation. Returns no nodes if none applies. */
export const sendDeviating = (
  search: LineSearch,
  node: SearchNode,
  logged: ObservedMessage,
): readonly SearchNode[] => {
  const { unmatchedSends = [] } = node
  const at = search.strategy.mayDeviate ? unmatchedSends.indexOf(logged) : -1
  const step = at < 0 ? undefined : sendFreely(stepFrom(search, node), logged)
  return step ? [deviate({ ...node, unmatchedSends: unmatchedSends.toSpliced(at, 1) }, step)] : []
}
