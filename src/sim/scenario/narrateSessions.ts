/** What a step did about the sessions of clients, in words. */
import type { Index } from '../../raft/Server.ts'
import type { Json } from '../../raft/StateMachine.ts'
import type { ToldStep } from './narrate.ts'
import { isRegistration, isSessionRequest, type SessionRequestEntry } from '../../raft/Log.ts'

const showAnswer = (response: Json): string =>
  response === null ? 'nothing' : JSON.stringify(response)

const told = (
  { clientId, sequenceNum, value }: SessionRequestEntry,
  last: number | undefined,
  response: Json,
): string => {
  const which = `request ${sequenceNum} of session ${clientId}`
  if (last === undefined) return `knows no session ${clientId}: it does not execute ${value}`
  if (sequenceNum > last)
    return `executes ${which}, ${value}: the answer is ${showAnswer(response)}`
  return sequenceNum === last
    ? `has executed ${which} before: the answer is still ${showAnswer(response)}`
    : `is past ${which}`
}

/** What became of registrations and requests as their entries were applied, one after the other. */
export const sessions = ({ before, effects }: ToldStep): readonly string[] => {
  const last = new Map<Index, number>(
    before.machine.sessions.map(({ clientId, sequenceNum }) => [clientId, sequenceNum]),
  )
  return effects.flatMap((effect) => {
    if (effect._tag !== 'Apply') return []
    const { entry, index, answer } = effect
    if (isRegistration(entry)) {
      last.set(index, 0)
      return [`opens session ${index}`]
    }
    if (!isSessionRequest(entry)) return []
    const known = last.get(entry.clientId)
    if (known !== undefined) last.set(entry.clientId, Math.max(known, entry.sequenceNum))
    return [told(entry, known, answer?._tag === 'Executed' ? answer.response : null)]
  })
}
