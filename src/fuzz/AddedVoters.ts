/** Recognizes the step in which a leader adds a voter, which can come long after the request (dissertation §4.2.1). */
import { observedLastIndex } from '../check/observed/Observation.ts'
import type { ActionName } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { ObservedConfiguration, ObservedState } from '../trace/Observed.ts'
import type { ObservedArguments } from '../trace/RaftTrace.ts'

interface TrackedInput {
  readonly server: ServerId
  readonly action: ActionName | undefined
  readonly args?: ObservedArguments | undefined
  readonly isForbidden?: boolean | undefined
}

interface StateChange {
  readonly before: ObservedState
  readonly state: ObservedState
}

const entriesOf = ({ log, logTail }: ObservedState) => log ?? logTail?.entries ?? []

/** Returns false if the step is known to have appended nothing, or only a no-op in place of its entry. */
export const mayAppend = ({ before, state }: StateChange): boolean =>
  (observedLastIndex(state) ?? Infinity) > (observedLastIndex(before) ?? -1) &&
  entriesOf(state).at(-1)?.value !== null

/** Returns the newest configuration whose voters a state shows, whether or not it has taken effect. */
const latestConfiguration = (state: ObservedState): ObservedConfiguration | undefined =>
  [state, ...entriesOf(state)].findLast(({ configuration }) => configuration?.voters)?.configuration

/** Returns the servers that a request would make voters, given the voters from before it. */
const newcomersOf = ({ action, args = {} }: TrackedInput, voters: readonly ServerId[]) => {
  if (action === 'AddServer') return args.j === undefined ? [] : [args.j]
  return (args.newVoters ?? []).filter((j) => !voters.includes(j))
}

/** Returns the configuration whose voters a step began with. A joint configuration still lists them. */
const configurationBefore = ({ before, state }: StateChange): ObservedConfiguration | undefined => {
  const latest = latestConfiguration(state)
  return latest?.newVoters?.length ? latest : latestConfiguration(before)
}

/** Returns the learner that a step adds, if the state would also show a promotion that the leader makes by itself. */
const learnersOf = ({ action, args }: TrackedInput, state: ObservedState): readonly ServerId[] =>
  action === 'AddLearner' && args?.j !== undefined && latestConfiguration(state) ? [args.j] : []

/**
 * Returns a function that takes each input of a run, with its server's state before and after. The latter is
 * undefined if the server refused the input.
 */
export const createAdditionTracker = (initialVoters: readonly ServerId[]) => {
  /** For each leader, the servers that it has agreed to add. */
  const joining = new Map<ServerId, readonly ServerId[]>()
  return (input: TrackedInput, before: ObservedState, state: ObservedState | undefined) => {
    if (input.isForbidden === true) return { asksForVoter: false, addsVoter: false }
    const { voters = initialVoters } = configurationBefore({ before, state: state ?? {} }) ?? {}
    const newcomers = newcomersOf(input, voters)
    const asksForVoter = newcomers.length > 0
    if (state === undefined) return { asksForVoter, addsVoter: false }
    const { server, action = '' } = input
    const awaited =
      (state.role ?? 'Leader') === 'Leader'
        ? [...(joining.get(server) ?? []), ...newcomers, ...learnersOf(input, state)]
        : []
    joining.set(server, awaited)
    const latest = latestConfiguration(state)
    // Without a configuration, any entry that no other request explains may be the change.
    const mayBeChange = asksForVoter || /^(Handle|AppendEntries)/.test(action)
    const isVoter = (j: ServerId): boolean =>
      latest === undefined
        ? mayBeChange && mayAppend({ before, state })
        : [latest.voters, latest.newVoters].flat().includes(j)
    return { asksForVoter, addsVoter: awaited.some(isVoter) }
  }
}
