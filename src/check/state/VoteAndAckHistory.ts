/**
 * The history of votes and acknowledgments that the safety rules refer to (`spec/Promises.tla`). A
 * vote or acknowledgment binds its sender even if the message is lost or the sender restarts.
 */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import { fieldOf, textOf } from '../observed/Records.ts'
import { restoreAll, saveMaps, type Restore } from '../Restore.ts'

/**
 * `certain` if the trace shows a vote or acknowledgment, and `possible` if the trace only fails to
 * rule it out.
 */
export type Certainty = 'certain' | 'possible'

export interface RecordedVote {
  readonly voter: Value
  readonly candidate: Value
  readonly certainty: Certainty
}

export interface VoteAndAckHistory {
  /**
   * Records the vote or acknowledgment in a message, if any. A vote request is a vote for oneself.
   */
  readonly record: (message: FunctionValue, certainty: Certainty) => void
  /** Records a vote in `term`. A certain vote replaces an identical possible one. */
  readonly vote: (vote: RecordedVote, term: number) => void
  /**
   * Records that a server may have acknowledged entries through `index` to the leader of `term`.
   */
  readonly mayAcknowledge: (server: Value, term: number, index: number) => void
  /** Returns the candidate that a server certainly voted for in `term`, or undefined. */
  readonly voteOf: (voter: Value, term: number) => Value | undefined
  /** Returns the servers that may have voted for a candidate in `term`. */
  readonly votersFor: (candidate: Value, term: number) => readonly Value[]
  /** Returns the servers that may have acknowledged entries through `index` in `term`. */
  readonly acknowledging: (term: number, index: number) => readonly Value[]
  /** Returns, for each term, the highest indexes that a server acknowledged to the leader. */
  readonly acknowledgedBy: (server: Value) => ReadonlyMap<number, Acknowledged>
  readonly save: () => Restore
}

/**
 * The highest index that a server certainly acknowledged in a term, and the highest index that it
 * may have acknowledged.
 */
interface Acknowledged {
  readonly certain: number
  readonly possible: number
}

export const createVoteAndAckHistory = (): VoteAndAckHistory => {
  const votes = new Map<number, readonly RecordedVote[]>()
  /** Keyed by server, then by term. */
  const acknowledged = new Map<Value, Map<number, Acknowledged>>()
  const recordVote = (vote: RecordedVote, term: number): void => {
    const known = votes.get(term) ?? []
    const same = known.find(
      ({ voter, candidate }) => voter === vote.voter && candidate === vote.candidate,
    )
    if (same?.certainty === 'certain' || same?.certainty === vote.certainty) return
    votes.set(term, [...known.filter((one) => one !== same), vote])
  }
  const recordAck = (server: Value, term: number, index: number, certainty: Certainty): void => {
    const ofServer = acknowledged.get(server) ?? new Map<number, Acknowledged>()
    const { certain, possible } = ofServer.get(term) ?? { certain: 0, possible: 0 }
    // Responses to heartbeats repeat the same index, so most acknowledgments change nothing.
    if (index <= (certainty === 'certain' ? certain : possible)) return
    acknowledged.set(server, ofServer)
    ofServer.set(term, {
      possible: Math.max(possible, index),
      certain: certainty === 'certain' ? index : certain,
    })
  }
  return {
    record: (message, certainty) => {
      const get = (name: string): Value => fieldOf(message, name)
      const votesFor = (candidate: Value): void => {
        recordVote({ voter: get('source'), candidate, certainty }, get('term') as number)
      }
      const acknowledges = (index: Value): void => {
        recordAck(get('source'), get('term') as number, index as number, certainty)
      }
      const type = textOf(get('type'))
      if (type === 'RequestVoteRequest') votesFor(get('source'))
      if (type === 'RequestVoteResponse' && get('voteGranted') === true) votesFor(get('dest'))
      if (type === 'AppendEntriesResponse' && get('success') === true)
        acknowledges(get('matchIndex'))
      if (type === 'InstallSnapshotResponse' && get('done') === true)
        acknowledges(get('lastIncludedIndex'))
    },
    vote: recordVote,
    mayAcknowledge: (server, term, index) => {
      recordAck(server, term, index, 'possible')
    },
    voteOf: (server, term) =>
      votes.get(term)?.find(({ voter, certainty }) => voter === server && certainty === 'certain')
        ?.candidate,
    votersFor: (server, term) =>
      (votes.get(term) ?? [])
        .filter(({ candidate }) => candidate === server)
        .map(({ voter }) => voter),
    acknowledging: (term, index) =>
      [...acknowledged]
        .filter(([, ofServer]) => (ofServer.get(term)?.possible ?? -1) >= index)
        .map(([server]) => server),
    acknowledgedBy: (server) => acknowledged.get(server) ?? new Map(),
    save: () =>
      restoreAll(saveMaps(votes), saveMaps(acknowledged), saveMaps(...acknowledged.values())),
  }
}
