/** What the specification itself says of configurations, asked where a line depends on it. */
import type { CompiledSpec, Value } from '../../tla/Tla.ts'
import type { SearchNode } from './Path.ts'
import { lastIndex } from '../observed/ServerView.ts'

export interface Configurations {
  /** The configuration that the server of a point goes by. */
  readonly of: (point: Pick<SearchNode, 'server' | 'state'>) => Value
  /** Whether these servers are a quorum of that. */
  readonly isQuorum: (
    point: Pick<SearchNode, 'server' | 'state'>,
    servers: readonly Value[],
  ) => boolean
  /** Whether the latest configuration that the server's log has is joint: a change is under way. */
  readonly isJointIn: (point: Pick<SearchNode, 'server' | 'state' | 'view'>) => boolean
}

export const createConfigurations = ({ evaluate, interner }: CompiledSpec): Configurations => ({
  of: ({ server, state }) => evaluate('ConfigurationOf', [server], state),
  isQuorum: ({ server, state }, servers) =>
    evaluate(
      'IsQuorum',
      [interner.set(servers), evaluate('ConfigurationOf', [server], state)],
      state,
    ) === true,
  isJointIn: ({ server, state, view }) => {
    const latest = evaluate('LatestConfiguration', [server, lastIndex(view)], state)
    return evaluate('IsJoint', [latest]) === true
  },
})
