/** Reads the members of a logged configuration. */
import type { ServerId } from '../raft/Scalars.ts'
import type { VoterSets } from '../safety/Voters.ts'
import type { ObservedState } from '../trace/Observed.ts'

/** A leader's latest logged configuration. Either part is undefined if the trace does not show it. */
export interface LoggedMembers {
  readonly voters: VoterSets | undefined
  readonly learners: readonly ServerId[] | undefined
}

/** Returns the voters of a logged configuration, if it shows them. */
export const votersOf = (configuration: ObservedState['configuration']): VoterSets | undefined =>
  configuration?.voters && {
    voters: configuration.voters,
    newVoters: configuration.newVoters ?? [],
  }

/** Returns the voters, including both sets of a joint configuration. */
export const allVoters = (sets: VoterSets | undefined): readonly ServerId[] =>
  sets === undefined ? [] : [...sets.voters, ...sets.newVoters]
