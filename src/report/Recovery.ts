/** Formats the conditions under which a cluster was stuck. */
import type { RecoveryPhase } from '../fuzz/Recovery.ts'
import { plural } from './Format.ts'

const showPhase = ({ line, down, cut }: RecoveryPhase): string => {
  const list = new Intl.ListFormat('en-US')
  const servers =
    down.length === 0
      ? 'every server is up'
      : `only ${list.format(down)} ${down.length === 1 ? 'is' : 'are'} down`
  const links = list.format(cut.map(([source, dest]) => `${source}->${dest}`))
  return `From line ${line}, ${servers} and ${cut.length === 0 ? 'no link is' : `the links ${links} are`} cut.`
}

/** Formats a hint about the messages that the adapter dropped in a recovery, given their types. */
export const showDropped = (types: readonly string[]): readonly string[] =>
  types.length === 0
    ? []
    : [
        `The adapter reported ${plural(types.length, 'message')} as "lost" during the recovery (${[...new Set(types)].join(', ')}), which the chart omits.`,
        'That discards any response. Report "lost", or return false from a skeleton\'s receive, only for a message that has no effect.',
      ]

/** Formats the phases of a recovery that follows `scheduled` steps. */
export const showRecovery = (
  scheduled: number,
  phases: readonly RecoveryPhase[],
): readonly string[] => [
  `The recovery begins at line ${scheduled + 2}. Earlier messages are lost, and working links deliver the rest in order.`,
  ...phases.map(showPhase),
  'The specification can make progress in this situation.',
]
