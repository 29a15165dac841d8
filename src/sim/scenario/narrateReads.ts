/** Narrates the read rounds and leases of a step. */
import type { NarratedStep } from './NarratedStep.ts'

const newReadAcks = ({ before, after }: NarratedStep): readonly string[] => {
  const { role: previous } = before
  const { role: current } = after
  if (previous._tag !== 'Leader' || current._tag !== 'Leader') return []
  return current.readAcks.filter((id) => !previous.readAcks.includes(id))
}

const servedReads = ({ effects, labels }: NarratedStep): readonly string[] =>
  effects.flatMap((effect) => {
    if (effect._tag !== 'AnswerRead') return []
    return labels.some(({ action }) => action === 'ServeLeaseRead')
      ? [`serves the read immediately under its lease, at index ${effect.index}`]
      : [`serves the reads of round ${effect.round} at index ${effect.index}`]
  })

const rounds = ({ after: { role }, labels }: NarratedStep): readonly string[] =>
  labels.some(({ action }) => action === 'BeginReadRound') && role._tag === 'Leader'
    ? [`starts read round ${role.readRound} with readIndex ${role.readIndex}`]
    : []

const leases = ({ before, after }: NarratedStep): readonly string[] => {
  if (before.role._tag !== 'Leader' || after.role._tag !== 'Leader') return []
  const { leaseWindow: previous, readRound } = before.role
  const { leaseWindow: current } = after.role
  if (previous === current) return []
  if (current === 'GivenUp') return ['gives up leases for the rest of its term']
  return current === 'Closed' ? [`no longer holds the lease from read round ${readRound}`] : []
}

/** Returns a line for each change to the leader's read round or lease, and for each served read. */
export const narrateReads = (step: NarratedStep): readonly string[] => [
  ...rounds(step),
  ...newReadAcks(step).map((id) => `counts the response from ${id} toward the read round`),
  ...leases(step),
  ...servedReads(step),
]
