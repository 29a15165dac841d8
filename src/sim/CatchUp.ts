/**
 * Tracks the rounds in which a new server catches up (dissertation §4.2.1). Each round replicates
 * the entries that the leader had when the round started. The server has caught up once a round
 * completes quickly enough. The core has no clock, so the simulator makes that decision.
 */
import type { Label } from '../raft/Actions.ts'
import { type Leader, ofPeer, type Server, type ServerId } from '../raft/Server.ts'

/** A learner's most recent catch-up round. */
export interface Round {
  /** The round's number, starting at 1. */
  readonly number: number
  readonly startedAtUs: number
  /** The time at which the round ended, or null while it is in progress. */
  readonly endedAtUs: number | null
}

/** One leader's catch-up rounds, by learner. A learner that has not started a round is absent. */
export type Rounds = ReadonlyMap<ServerId, Round>

/** The leader gives up on a learner that is still too slow after this many rounds. */
const MAX_ROUNDS = 10

export type CatchUpProgress = 'NextRound' | 'InProgress' | 'CaughtUp' | 'TooSlow'

/**
 * Returns a learner's progress, given its most recent catch-up round. The learner has caught up if
 * that round took less than `limitUs`. Its log is then so close to the leader's that making it a
 * voter cannot delay commitment for long.
 */
export const progressOf = (round: Round | undefined, limitUs: number): CatchUpProgress => {
  if (round === undefined) return 'NextRound'
  if (round.endedAtUs === null) return 'InProgress'
  if (round.endedAtUs - round.startedAtUs < limitUs) return 'CaughtUp'
  return round.number < MAX_ROUNDS ? 'NextRound' : 'TooSlow'
}

const hasEnded = ({ matchIndex, roundEnd }: Leader, id: ServerId): boolean =>
  ofPeer(matchIndex, id) >= ofPeer(roundEnd, id)

const startRounds = (rounds: Rounds, labels: readonly Label[], nowUs: number): Rounds => {
  const after = new Map(rounds)
  for (const label of labels) {
    if (label.action === 'AddLearner') after.delete(label.j)
    if (label.action === 'StartRound') {
      const number = (after.get(label.j)?.number ?? 0) + 1
      after.set(label.j, { number, startedAtUs: nowUs, endedAtUs: null })
    }
  }
  return after
}

/**
 * Returns each learner's latest catch-up round, updated for the step that the server just took.
 * Earlier rounds are forgotten when the server becomes leader, and the result is empty if it is not
 * the leader.
 */
export const roundsAfter = (
  rounds: Rounds,
  { role }: Server,
  labels: readonly Label[],
  nowUs: number,
): Rounds => {
  if (role._tag !== 'Leader') return new Map()
  const isNew = labels.some(({ action }) => action === 'BecomeLeader')
  return new Map(
    [...startRounds(isNew ? new Map() : rounds, labels, nowUs)].map(([id, round]) => [
      id,
      round.endedAtUs === null && hasEnded(role, id) ? { ...round, endedAtUs: nowUs } : round,
    ]),
  )
}
