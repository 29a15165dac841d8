/** Chooses the text and the action that the trace viewer shows for a step. */
import type { RecentStep, TriedAction } from '../../../src/check/RecentHistory.ts'
import type { StepMark } from '../../../src/report/run/StepMarks.ts'

export const stepLabel = ({ line, server }: RecentStep): string => `Line ${line}, ${server}`

/**
 * Returns the action with the false condition that the verdict states, or else the action that the step's
 * findings name. Defaults to the first action that the line names, except that UpdateTerm comes last.
 */
export const openedAction = (
  { tried, actions }: RecentStep,
  marks: readonly StepMark[],
): string | undefined => {
  const names: readonly string[] = tried.map(({ action }) => action)
  const others = [...actions, ...names].filter((action) => action !== 'UpdateTerm')
  const named = [...marks.map(({ cause }) => cause), ...marks.map(({ action }) => action)]
  return [...named.flatMap((action) => action ?? []), ...others, ...names].find((action) =>
    names.includes(action),
  )
}

const caveatsOf = ({ after, divergence, states }: RecentStep, shown: TriedAction | undefined) => {
  if (divergence !== undefined) return ['No action of the specification matches this line.']
  if (after === undefined) return ['The check could not get past this line.']
  return [
    ...(states > 1
      ? [
          `${states} possible states match the trace. Values that differ between them appear as “?”, and any conditions below are for the first state.`,
        ]
      : []),
    ...(shown
      ? []
      : ['The line matches without an action of the specification, so it has no conditions.']),
    ...(shown?.isGuessed
      ? ['The line does not log its messages, so the conditions are for one that it may have sent.']
      : []),
  ]
}

/** Returns the step's label, followed by the limits of the panel that shows the action `shown`. */
export const captionOf = (step: RecentStep, shown: TriedAction | undefined): string =>
  [`${stepLabel(step)}.`, ...caveatsOf(step, shown)].join(' ')
