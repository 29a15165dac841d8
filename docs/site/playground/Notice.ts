/** The messages that the playground shows above everything else. */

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
