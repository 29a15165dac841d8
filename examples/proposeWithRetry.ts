import { setTimeout } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import type { NodeResult, RaftNode, SessionPosition } from 'raft-conformance/node'

/** Sends a command to each server in turn until the result is final. Executes it at most once. */
export const proposeWithRetry = async <C, R>(
  servers: readonly Pick<RaftNode<unknown, C, R>, 'propose'>[],
  command: C,
  session: SessionPosition,
  signal: AbortSignal,
): NodeResult<R> => {
  while (!signal.aborted) {
    for (const server of servers) {
      // Every attempt has the same sequence number, so the servers can detect a duplicate.
      const result = await server.propose(command, session)
      if (E.isRight(result)) return result
      if (result.left._tag !== 'Rejected' && result.left._tag !== 'OutcomeUnknown') return result
    }
    await setTimeout(100)
  }
  // Even if the last attempt was rejected, an earlier one may have been executed.
  return E.left({ _tag: 'OutcomeUnknown', leader: null })
}
