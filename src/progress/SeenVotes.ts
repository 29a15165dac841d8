/** Remembers how each server has responded to each candidate since the candidate last had a leader. */
import type { ServerId, Term } from '../raft/Scalars.ts'
import type { ObservedMessage } from '../trace/Observed.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import { ignoredTermOn, receivedType } from './Received.ts'

/** The latest consecutive responses in which one voter gave a candidate the same answer. */
export interface SeenVotes {
  readonly server: ServerId
  readonly isPreVote: boolean
  readonly isGranted: boolean
  readonly responses: number
  /** The term of the last response, if it is logged. */
  readonly term: Term | undefined
  /** True if the candidate received the last denial and stayed in a lower term, contrary to §5.1. */
  readonly isTermIgnored: boolean
}

type Tally = Map<ServerId, Map<ServerId, SeenVotes>>

const record = (tally: Tally, response: ObservedMessage, isTermIgnored: boolean): void => {
  const { type, source: server, dest: candidate, term, voteGranted: isGranted } = response
  if (type === undefined || isGranted === undefined) return
  if (server === undefined || candidate === undefined) return
  const isPreVote = type === 'PreVoteResponse'
  const byVoter = tally.get(candidate) ?? new Map<ServerId, SeenVotes>()
  const before = byVoter.get(server)
  const repeats = before?.isPreVote === isPreVote && before.isGranted === isGranted
  const responses = repeats ? before.responses + 1 : 1
  byVoter.set(server, { server, isPreVote, isGranted, responses, term, isTermIgnored })
  tally.set(candidate, byVoter)
}

/** @param isOrdered true if the lines of different servers come in the order of their steps */
export const createSeenVotes = (isOrdered: boolean) => {
  // A trace can log a response at both ends, so the two are counted separately.
  const sent: Tally = new Map()
  const received: Tally = new Map()
  return {
    add: (line: TraceLine): void => {
      // Without that order, a voter's line may be from before the candidate last had a leader.
      if (isOrdered)
        for (const message of line.sent ?? [])
          record(sent, { ...message, source: line.server }, false)
      const type = receivedType(line)
      if (type !== 'PreVoteResponse' && type !== 'RequestVoteResponse') return
      const isTermIgnored = ignoredTermOn(line) !== undefined
      record(received, { ...line.message, type, dest: line.server }, isTermIgnored)
    },
    forget: (candidate: ServerId): void => {
      sent.delete(candidate)
      received.delete(candidate)
    },
    /** Returns the responses that the candidate received, or else those that the voter sent. */
    of: (candidate: ServerId, voter: ServerId): SeenVotes | undefined =>
      received.get(candidate)?.get(voter) ?? sent.get(candidate)?.get(voter),
  }
}
