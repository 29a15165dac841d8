/** Narrates the effects of a step on client sessions. */
import type { Index } from '../../raft/Scalars.ts'
import type { Json } from '../../raft/EncodedMachine.ts'
import type { NarratedStep } from './NarratedStep.ts'
import { isRegistration, isSessionRequest, type SessionRequestEntry } from '../../raft/Log.ts'

const describeRequest = (
  { clientId, sequenceNum, value }: SessionRequestEntry,
  last: number | undefined,
  response: Json,
): string => {
  const request = `request ${sequenceNum} of session ${clientId}`
  if (last === undefined) return `does not execute ${value}: session ${clientId} is unknown`
  if (sequenceNum > last)
    return `executes ${request} (${value}), with result ${JSON.stringify(response)}`
  return sequenceNum === last
    ? `skips duplicate ${request} and reuses the cached result ${JSON.stringify(response)}`
    : `skips ${request}: a later request was already executed`
}

/** Returns a line for each registration and session request that the step applied, in log order. */
export const narrateSessions = ({ before, effects }: NarratedStep): readonly string[] => {
  const last = new Map<Index, number>(
    before.machine.sessions.map(({ clientId, sequenceNum }) => [clientId, sequenceNum]),
  )
  return effects.flatMap((effect) => {
    if (effect._tag !== 'Apply') return []
    const { entry, index, reply } = effect
    if (isRegistration(entry)) {
      last.set(index, 0)
      return [`opens session ${index}`]
    }
    if (!isSessionRequest(entry)) return []
    const lastSequenceNum = last.get(entry.clientId)
    if (lastSequenceNum !== undefined)
      last.set(entry.clientId, Math.max(lastSequenceNum, entry.sequenceNum))
    return [
      describeRequest(entry, lastSequenceNum, reply?._tag === 'Executed' ? reply.response : null),
    ]
  })
}
