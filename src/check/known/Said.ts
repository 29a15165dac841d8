/**
 * What the servers have said, by which `spec/Promises.tla` binds them: the votes that they gave, and how
 * much of a leader's log they acknowledged. It stays said, whatever becomes of the messages.
 */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import { fieldOf, textOf } from '../observed/Records.ts'
import { inTurn, savedMaps, type Restore } from '../Restore.ts'

/** Whether a server has said something for certain, or only may have, since nobody logged it. */
export type Certainty = 'sure' | 'possible'

export interface Vote {
  readonly voter: Value
  readonly candidate: Value
  readonly certainty: Certainty
}

export interface VoteAndAckHistory {
  /** Takes a message that a server sent, or may have sent. */
  readonly note: (message: FunctionValue, certainty: Certainty) => void
  /** Takes a vote that a server shows, or may have given. */
  readonly vote: (vote: Vote, term: number) => void
  /** Takes it that a server may have acknowledged the log of a term's leader up to an index. */
  readonly mayAcknowledge: (server: Value, term: number, index: number) => void
  /** For whom a server has voted in a term, if that is certain. */
  readonly voteOf: (voter: Value, term: number) => Value | undefined
  /** Who may have voted for a candidate in a term. */
  readonly votersFor: (candidate: Value, term: number) => readonly Value[]
  /** Who may have acknowledged the log of a term's leader up to an index. */
  readonly acknowledging: (term: number, index: number) => readonly Value[]
  /** By term, up to where a server has acknowledged the log of the leader. */
  readonly acknowledgedBy: (server: Value) => ReadonlyMap<number, Acknowledged>
  readonly save: () => Restore
}

/** Up to where a server has acknowledged the log of a term's leader. */
interface Acknowledged {
  readonly sure: number
  readonly possible: number
}

export const createSaid = (): VoteAndAckHistory => {
  const votes = new Map<number, readonly Vote[]>()
  /** By server and term. */
  const acknowledged = new Map<Value, Map<number, Acknowledged>>()
  const noteVote = (vote: Vote, term: number): void => {
    const known = votes.get(term) ?? []
    const same = known.find(
      ({ voter, candidate }) => voter === vote.voter && candidate === vote.candidate,
    )
    if (same?.certainty === 'sure' || same?.certainty === vote.certainty) return
    votes.set(term, [...known.filter((one) => one !== same), vote])
  }
  const noteAcknowledged = (
    server: Value,
    term: number,
    index: number,
    certainty: Certainty,
  ): void => {
    const ofServer = acknowledged.get(server) ?? new Map<number, Acknowledged>()
    const { sure, possible } = ofServer.get(term) ?? { sure: 0, possible: 0 }
    // Heartbeats acknowledge the same again and again.
    if (index <= (certainty === 'sure' ? sure : possible)) return
    acknowledged.set(server, ofServer)
    ofServer.set(term, {
      possible: Math.max(possible, index),
      sure: certainty === 'sure' ? index : sure,
    })
  }
  return {
    note: (message, certainty) => {
      const of = (name: string): Value => fieldOf(message, name)
      const votesFor = (candidate: Value): void => {
        noteVote({ voter: of('source'), candidate, certainty }, of('term') as number)
      }
      const acknowledges = (index: Value): void => {
        noteAcknowledged(of('source'), of('term') as number, index as number, certainty)
      }
      const type = textOf(of('type'))
      if (type === 'RequestVoteRequest') votesFor(of('source'))
      if (type === 'RequestVoteResponse' && of('voteGranted') === true) votesFor(of('dest'))
      if (type === 'AppendEntriesResponse' && of('success') === true) acknowledges(of('matchIndex'))
      if (type === 'InstallSnapshotResponse' && of('done') === true)
        acknowledges(of('lastIncludedIndex'))
    },
    vote: noteVote,
    mayAcknowledge: (server, term, index) => {
      noteAcknowledged(server, term, index, 'possible')
    },
    voteOf: (server, term) =>
      votes.get(term)?.find(({ voter, certainty }) => voter === server && certainty === 'sure')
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
      inTurn(savedMaps(votes), savedMaps(acknowledged), savedMaps(...acknowledged.values())),
  }
}
