/** Extracts the variables that determine elections from a server's possible states. */
import { isVoter } from '../../raft/Configuration.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import type { RoleTag } from '../../trace/Variables.ts'
import { textOf } from '../observed/Records.ts'
import { lastIndex, termOfEntry } from '../observed/ServerView.ts'
import { type CheckerState, statesOf } from './CheckerState.ts'
import type { ElectionView } from '../../progress/ElectionView.ts'

/** Returns one `ElectionView` for each of the server's possible states. */
export const electionViewsOf = (
  checkerState: CheckerState,
  id: ServerId,
): readonly ElectionView[] => {
  const { evaluate, viewOf, vocabulary } = checkerState.context
  const server = vocabulary.server(id)
  return statesOf(checkerState, id).map((state) => {
    const view = viewOf(state, server)
    const configuration = vocabulary.fromConfiguration(evaluate('ConfigurationOf', [server], state))
    const isNonVoter =
      !isVoter(configuration, id) && evaluate('MayCampaign', [server], state) !== true
    return {
      role: textOf(view.role) as RoleTag,
      currentTerm: view.currentTerm,
      votedFor: textOf(view.votedFor) ?? null,
      heardFromLeader: view.heardFromLeader === true,
      end: [termOfEntry(view, lastIndex(view)) ?? 0, lastIndex(view)],
      configuration,
      ...(isNonVoter && { isNonVoter }),
    }
  })
}
