/**
 * Selects the part of a leader's progress that a vector may expect. The specification tracks every
 * server from the election on, but Raft requires a leader to track only the members.
 */
import { scanLeft } from 'fp-ts/lib/ReadonlyArray.js'
import type { Label } from '../../src/raft/Actions.ts'
import { membersOf } from '../../src/raft/Configuration.ts'
import { initialServer } from '../../src/raft/Disk.ts'
import type { Server } from '../../src/raft/Server.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import { core, type ReachableState, stepOf } from './Step.ts'

/** Returns the states along a run in which the server is the leader of `term`. */
const statesAsLeader = ({ setting, run, before }: ReachableState, term: number): Server[] => {
  const next = (server: Server, input: Label) => stepOf(core, setting, server, input).server
  const states = scanLeft(initialServer(setting.constants, before.id), next)(run)
  return states.filter(({ role, currentTerm }) => role._tag === 'Leader' && currentTerm === term)
}

/**
 * Returns the state `after`, which is one step from `start`, without a leader's progress for
 * non-members. Also omits nextIndex for a server that joined during the leader's term, because Raft
 * leaves its initial value open. ProgressReset defines that value, so its vectors keep it.
 */
export const withRequiredProgress = (start: ReachableState, after: Server): Server => {
  const { constants } = start.setting
  const { JointConsensus, SingleServerChanges, ProgressReset } = constants.options
  const { role } = after
  if (role._tag !== 'Leader' || !(JointConsensus || SingleServerChanges)) return after
  const forMembersIn = (states: readonly Server[], progress: Readonly<Record<string, number>>) =>
    Object.fromEntries(
      Object.entries(progress).filter(([j]) =>
        states.every((state) => membersOf(configurationOf(constants, state)).includes(j)),
      ),
    )
  const earlier = ProgressReset ? [] : statesAsLeader(start, after.currentTerm)
  return {
    ...after,
    role: {
      ...role,
      nextIndex: forMembersIn([...earlier, after], role.nextIndex),
      matchIndex: forMembersIn([after], role.matchIndex),
      snapshotOffset: forMembersIn([after], role.snapshotOffset),
      roundEnd: forMembersIn([after], role.roundEnd),
    },
  }
}
