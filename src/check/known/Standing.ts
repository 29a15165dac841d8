/** What elections depend on, of a server as a check knows it. */
import { type Configuration, serverSet } from '../../raft/Configuration.ts'
import type { Index, ServerId, Term } from '../../raft/Server.ts'
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { RoleName } from '../../trace/Variables.ts'
import { endOf, field, type End, textOf } from '../observed/Records.ts'
import { includedTerm, lastIndex } from '../observed/ServerView.ts'
import { type CheckerState, statesOf } from './Memory.ts'

export interface ElectionView {
  readonly role: RoleName
  readonly currentTerm: Term
  readonly votedFor: ServerId | null
  readonly heardFromLeader: boolean
  /** The term and the index of its last entry. */
  readonly end: readonly [Term, Index]
  /** By which it goes. */
  readonly configuration: Configuration
}

const serversIn = (configuration: Value, name: keyof Configuration): readonly ServerId[] => {
  const set = field(configuration as FunctionValue, name)
  const items = typeof set === 'object' && set.kind === 'Set' ? set.items : []
  return serverSet(items.flatMap((item) => textOf(item) ?? []))
}

/** One for each state that fits what was observed of the server. */
export const standingsOf = (memory: CheckerState, id: ServerId): readonly ElectionView[] => {
  const { viewOf, vocabulary, configurations } = memory.scene
  const server = vocabulary.server(id)
  return statesOf(memory, id).map((state) => {
    const view = viewOf(state, server)
    const [term] = endOf(view.log)
    const configuration = configurations.of({ server, state })
    const end: End = [view.log.length > 0 ? term : (includedTerm(view) as Term), lastIndex(view)]
    return {
      role: textOf(view.role) as RoleName,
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
