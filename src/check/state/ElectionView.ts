/** Extracts the variables that determine elections from a server's possible states. */
import { type Configuration, serverSet } from '../../raft/Configuration.ts'
import type { Index, ServerId, Term } from '../../raft/Server.ts'
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { RoleTag } from '../../trace/Variables.ts'
import { field, type LogEnd, textOf } from '../observed/Records.ts'
import { lastIndex, termOfEntry } from '../observed/ServerView.ts'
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
}

const serversIn = (configuration: Value, name: keyof Configuration): readonly ServerId[] => {
  const set = field(configuration as FunctionValue, name)
  const items = typeof set === 'object' && set.kind === 'Set' ? set.items : []
  return serverSet(items.flatMap((item) => textOf(item) ?? []))
}

/** Returns one `ElectionView` for each of the server's possible states. */
export const electionViewsOf = (
  checkerState: CheckerState,
  id: ServerId,
): readonly ElectionView[] => {
  const { viewOf, vocabulary, configurations } = checkerState.context
  const server = vocabulary.server(id)
  return statesOf(checkerState, id).map((state) => {
    const view = viewOf(state, server)
    const configuration = configurations.of({ server, state })
    const end: LogEnd = [termOfEntry(view, lastIndex(view)) ?? 0, lastIndex(view)]
    return {
      role: textOf(view.role) as RoleTag,
      currentTerm: view.currentTerm,
      votedFor: textOf(view.votedFor) ?? null,
      heardFromLeader: view.heardFromLeader === true,
      end,
      configuration: {
        voters: serversIn(configuration, 'voters'),
        newVoters: serversIn(configuration, 'newVoters'),
        learners: serversIn(configuration, 'learners'),
      },
    }
  })
}
