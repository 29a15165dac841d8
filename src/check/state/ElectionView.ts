/** Extracts the variables that determine elections from a server's possible states. */
import { type Configuration, isVoter } from '../../raft/Configuration.ts'
import type { Index, ServerId, Term } from '../../raft/Server.ts'
import type { RoleTag } from '../../trace/Variables.ts'
import { textOf } from '../observed/Records.ts'
import { lastIndex, termOfEntry } from '../observed/ServerView.ts'
import { observable } from '../search/CheckContext.ts'
import { type CheckerState, statesOf } from './CheckerState.ts'

export interface ElectionView {
  readonly role: RoleTag
  readonly currentTerm: Term
  readonly votedFor: ServerId | null
  readonly heardFromLeader: boolean
  /** The term and index of the server's last entry, which may be in its snapshot. */
  readonly end: readonly [Term, Index]
  /** The server's effective configuration. */
  readonly configuration: Configuration
  /** Set if the server may not campaign. A voter still may until its removal is committed. */
  readonly isNonVoter?: true
}

/** Returns one `ElectionView` for each of the server's possible states. */
export const electionViewsOf = (
  checkerState: CheckerState,
  id: ServerId,
): readonly ElectionView[] => {
  const { context } = checkerState
  const { viewOf, vocabulary } = context
  const server = vocabulary.server(id)
  return statesOf(checkerState, id).map((state) => {
    const view = viewOf(state, server)
    const configuration = vocabulary.fromConfiguration(
      observable(context, { server, state, view }).configuration(),
    )
    const isNonVoter =
      !isVoter(configuration, id) && context.evaluate('MayCampaign', [server], state) !== true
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
