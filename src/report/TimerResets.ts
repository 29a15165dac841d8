/** Formats the results of checking the resets of the election timer. */
import type { RunTotals } from '../fuzz/RunTotals.ts'
import { RESET_ON_DENIED_VOTE, type ResetMistake } from '../fuzz/TimerResets.ts'
import { plural } from './Format.ts'
import { labeled } from './Reach.ts'

const LABEL = 'timer resets'

/** For each mistake, the words that follow the server's ID in the headline, and then the explanation. */
export const RESET_MISTAKES: Readonly<Record<ResetMistake, readonly [string, ...string[]]>> = {
  'no-reset-on-election': [
    'did not reset its election timer when it started an election or a pre-vote',
    'Each attempt needs a new random timeout, or a split vote may never be resolved (§5.2).',
    'Next: reset the timer whenever the server becomes a candidate or a pre-candidate.',
  ],
  'no-reset-on-granted-vote': [
    'did not reset its election timer when it granted a vote',
    'The server may time out and depose the leader that it has just elected (Figure 2).',
    'Next: reset the timer for every granted vote, including a repeated one.',
  ],
  'no-reset-on-append-entries': [
    'did not reset its election timer on AppendEntries from the current leader',
    'The server will start elections although the leader is alive (§5.2).',
    'Next: reset the timer for every request of the current term, even if the logs do not match.',
  ],
  'no-reset-on-install-snapshot': [
    'did not reset its election timer on InstallSnapshot from the current leader',
    'The server will start elections although the leader is alive (§7).',
    'Next: reset the timer for every request of the current term, even if the snapshot is not needed.',
  ],
  [RESET_ON_DENIED_VOTE]: [
    'reset its election timer when it denied a vote or pre-vote, although its term did not change',
    'A candidate that cannot win can keep the other servers from starting an election (Figure 2).',
    'This is bug 1 in docs/results/common-bugs.md.',
    `Next: reset the timer only if the vote is granted. If the reset is intended, pass --accept ${RESET_ON_DENIED_VOTE}.`,
  ],
}

const countCompared = ({ resets }: RunTotals): number =>
  Object.values(resets).reduce((sum, n) => sum + n, 0) - (resets['unreported'] ?? 0)

/** Returns the rows for "Reached", with a note for each kind of reset that Raft does not need. */
export const showComparedResets = (totals: RunTotals): readonly string[] => {
  const compared = countCompared(totals)
  const extra = Object.keys(totals.extraResets).toSorted()
  const denied = totals.resets[RESET_ON_DENIED_VOTE]
  return labeled(
    LABEL,
    compared === 0 ? '' : `compared in ${plural(compared, 'step')}`,
    extra.length === 0
      ? ''
      : `note: extra resets, which can delay an election, in ${extra.join(', ')}`,
    denied === undefined ? '' : `note: ${RESET_ON_DENIED_VOTE} in ${plural(denied, 'step')}`,
  )
}

/** Returns the row for "Not reached", unless every reset was compared. */
export const showUntestedResets = (totals: RunTotals): readonly string[] => {
  const { unreported } = totals.resets
  const isTested = countCompared(totals) > 0
  if (unreported === undefined) return isTested ? [] : labeled(LABEL, 'untested')
  const extent = isTested ? ` in ${plural(unreported, 'step')}` : ''
  return labeled(
    LABEL,
    `untested${extent}: report "electionTimerReset" in every step, as true or false`,
  )
}
