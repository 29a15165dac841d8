/**
 * Checks the core's responses to read-only queries (§8). The specification models only read rounds,
 * so comparing states would not catch a core that responds too early or at the wrong index.
 */
import { answerRead, type Effect } from '../raft/Effect.ts'
import type { Label } from '../raft/Actions.ts'
import type { Server } from '../raft/Server.ts'
import { sameStructure } from './sameStructure.ts'

/**
 * Returns the read responses that an action must emit: one for ServeRead and ServeLeaseRead, and
 * none for other actions.
 */
const expectedReadResponses = (
  action: Label['action'],
  { role, lastApplied }: Server,
): readonly Effect[] => {
  if (role._tag !== 'Leader') return []
  if (action === 'ServeRead') return [answerRead(role.readRound, role.readIndex)]
  return action === 'ServeLeaseRead' ? [answerRead(role.readRound, lastApplied)] : []
}

/** Returns an error message if a rule emitted the wrong read responses, and undefined otherwise. */
export const checkReadResponses = (
  action: Label['action'],
  before: Server,
  effects: readonly Effect[],
): string | undefined => {
  const responses = effects.filter(({ _tag }) => _tag === 'AnswerRead')
  const expected = expectedReadResponses(action, before)
  return sameStructure(responses, expected)
    ? undefined
    : `the read responses are ${JSON.stringify(responses)}, expected ${JSON.stringify(expected)}`
}
