/** The messages that the playground shows above everything else. */
import { lastOf, type ScenarioRun } from '../../../src/sim/scenario/Run.ts'
import { isActionMoment } from './Counterexample.ts'
import { hasLaterSteps, momentIndexOf, type Player } from './Player.ts'

export interface Notice {
  readonly title: string
  readonly detail: string
  /** A button that opens a link's fragment. */
  readonly offer?: { readonly label: string; readonly fragment: string }
}

/** A reason quotes the link, which can be thousands of characters long. */
const MAX_REASON_LENGTH = 160

const DAMAGED = 'This link is damaged:'

const asSentence = (reason: string): string =>
  reason.length > MAX_REASON_LENGTH ? `${reason.slice(0, MAX_REASON_LENGTH)}…` : `${reason}.`

/** Returns the notice for a link that opens no run. */
export const damagedLink = (reason: string): Notice => ({
  title: DAMAGED,
  detail: `${asSentence(reason)} If it was cut off, ask its sender for the whole link.`,
  offer: { label: 'Start the tour', fragment: '' },
})

/** Returns the notice for a link that opens its run, but not its step or action. */
export const missedStep = (reason: string): Notice => ({
  title: DAMAGED,
  detail: asSentence(reason),
})

export const NOT_LOADED: Notice = {
  title: 'The scenario could not be loaded.',
  detail: 'Check your connection, and reload the page.',
}

/** Returns the notice for an action that is not part of the tour, whose link is `fragment`. */
export const leftTour = (fragment: string): Notice => ({
  title: 'You have left the tour,',
  detail: 'because that action was not its next step.',
  offer: { label: 'Return to the tour', fragment },
})

/** Returns the notice for a counterexample that has gone on with other steps than its own. */
export const bugNoticeOf = (played: ScenarioRun): Notice | null => {
  const name = played[0].command
  const steps = played.filter(isActionMoment).length
  if (!name.startsWith('break/') || steps === played.length - 1) return null
  return {
    title: 'The bug is off,',
    detail: 'because only the recorded steps have it. Any other step follows the correct rules.',
    offer: { label: 'Return to the counterexample', fragment: `#step+${steps};${name};end` },
  }
}

/**
 * Returns the notice for a command that has disabled a rule or replaced the rest of a scenario, and
 * null for any other command.
 *
 * @param fragment the link to the view before the command
 */
export const commandNoticeOf = (before: Player, after: Player, fragment: string): Notice | null => {
  const index = momentIndexOf(before)
  const { command, cluster } = lastOf(after.run)
  const isReplaced = hasLaterSteps(before) && before.run[index + 1]?.line !== 0
  if (command.startsWith('strike '))
    return {
      title: 'The rule is disabled from this step on.',
      detail: `${isReplaced ? 'That replaced the rest of the scenario. ' : ''}Try to violate a safety property, or watch a run that does.`,
      offer: {
        label: 'Open the counterexample',
        fragment: `#Safety/Without${cluster.disabledRule}`,
      },
    }
  if (!isReplaced) return null
  return (
    bugNoticeOf(after.run) ?? {
      title: 'You have left the scenario,',
      detail: 'because your action replaced its remaining steps.',
      offer: { label: 'Return to the scenario', fragment },
    }
  )
}
