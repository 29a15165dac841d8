/** Selects the conditions that decided an action's outcome, which the rule panel expands. */
import type { ActionExplanation } from '../worker/ActionExplanation.ts'
import type { Condition } from '../worker/Condition.ts'

/** Returns the parts that give a condition its value. None stands out in a true conjunction. */
const decidingParts = ({ connective, holds, parts }: Condition): readonly Condition[] => {
  if (connective === 'not') return holds === false ? parts : []
  if (holds === true && (connective === 'and' || connective === 'implies')) return []
  return parts.filter((part) => part.holds === holds)
}

const withDecidingParts = (condition: Condition): readonly Condition[] => [
  condition,
  ...decidingParts(condition).flatMap(withDecidingParts),
]

const isUnnamedConjunction = ({ connective, definition }: Condition): boolean =>
  connective === 'and' && definition === undefined

/**
 * Returns the deciding conditions, each followed by the parts that give it its value. They are the
 * action's first branch and any later branch that is true, because a later false branch is a
 * special case that does not apply. An unnamed conjunction is included even if it is false, because
 * only its parts say what it tests. Without branches, they are the guards that enable or disable
 * the action.
 */
export const decidingConditions = (explanation: ActionExplanation): readonly Condition[] => {
  const { isEnabled, guards, branches } = explanation
  const outermost =
    branches.length > 0
      ? branches.filter((each, k) => k === 0 || each.holds === true || isUnnamedConjunction(each))
      : guards.filter(({ holds }) => holds === isEnabled)
  return outermost.flatMap(withDecidingParts)
}
