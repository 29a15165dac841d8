/** Queries about cluster configurations, computed by evaluating the specification's operators. */
import type { CompiledSpec, Value } from '../../tla/Tla.ts'
import type { SearchNode } from './Path.ts'
import { lastIndex } from '../observed/ServerView.ts'

export interface Configurations {
  /** Returns the effective configuration of the node's server. */
  readonly of: (node: Pick<SearchNode, 'server' | 'state'>) => Value
  /** Returns true if the latest configuration in the server's log is a joint configuration (§6). */
  readonly isJointIn: (node: Pick<SearchNode, 'server' | 'state' | 'view'>) => boolean
}

export const createConfigurations = ({ evaluate }: CompiledSpec): Configurations => ({
  of: ({ server, state }) => evaluate('ConfigurationOf', [server], state),
  isJointIn: ({ server, state, view }) => {
    const latest = evaluate('LatestConfiguration', [server, lastIndex(view)], state)
    return evaluate('IsJoint', [latest]) === true
  },
})
