/**
 * What is answered to who reads (8). The specification speaks of the rounds alone, so that a core
 * which counts them right but answers before its time, or from another index, would agree with it.
 */
import { answerRead, type Effect } from '../../raft/Effect.ts'
import type { Label } from '../../raft/Actions.ts'
import type { Server } from '../../raft/Server.ts'
import { sameStructure } from '../../mapping/sameStructure.ts'

/** The answer that a rule must give, if any: the actions that serve reads give one each. */
const answerOf = (action: Label['action'], { role, lastApplied }: Server): readonly Effect[] => {
  if (role._tag !== 'Leader') return []
  if (action === 'ServeRead') return [answerRead(role.readRound, role.readIndex)]
  return action === 'ServeLeaseRead' ? [answerRead(role.readRound, lastApplied)] : []
}

/** @returns what is wrong with the answers of a rule; undefined if nothing is */
export const wronglyAnswered = (
  action: Label['action'],
  before: Server,
  effects: readonly Effect[],
): string | undefined => {
  const answers = effects.filter(({ _tag }) => _tag === 'AnswerRead')
  const wanted = answerOf(action, before)
  return sameStructure(answers, wanted)
    ? undefined
    : `reads are answered by ${JSON.stringify(answers)}, not by ${JSON.stringify(wanted)}`
}
