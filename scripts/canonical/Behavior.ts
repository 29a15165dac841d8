/** Recorded behaviors of Ongaro's raft.tla, and the file in which the repository keeps some. */
import { readFileSync, writeFileSync } from 'node:fs'
import { gunzipSync, gzipSync } from 'node:zlib'
import type { Entry } from '../../src/raft/Log.ts'
import type {
  AppendEntriesRequest,
  AppendEntriesResponse,
  RequestVoteRequest,
  RequestVoteResponse,
} from '../../src/raft/Message.ts'
import type { Command, Index, ServerId, Term } from '../../src/raft/Scalars.ts'
import type { PerPeer } from '../../src/raft/Server.ts'

/** One server's variables in raft.tla, without those that its role does not use. */
export interface CanonicalState {
  readonly role: string
  readonly currentTerm: Term
  readonly votedFor: ServerId | null
  readonly log: readonly Entry[]
  readonly commitIndex: Index
  readonly votesGranted?: readonly ServerId[]
  readonly votesResponded?: readonly ServerId[]
  readonly nextIndex?: PerPeer<Index>
  readonly matchIndex?: PerPeer<Index>
}

/** A message of raft.tla, with the core's field names. */
export type CanonicalMessage =
  | Omit<RequestVoteRequest, 'leadershipTransfer'>
  | RequestVoteResponse
  | Omit<AppendEntriesRequest, 'readRound'>
  | Omit<AppendEntriesResponse, 'readRound' | 'conflictTerm' | 'conflictIndex'>

/** An action for server `i` to try. A behavior's messages are numbered from 0 as they are sent. */
export type CanonicalAction = { readonly i: ServerId } & (
  | { readonly action: 'Restart' | 'Timeout' }
  | { readonly action: 'RequestVote' | 'AppendEntries'; readonly j: ServerId }
  | { readonly action: 'ClientRequest'; readonly v: Command }
  | { readonly action: 'Receive'; readonly message: number }
)

/** An action and its result. A disabled action leaves the state unchanged and sends nothing. */
export type CanonicalStep = CanonicalAction & {
  readonly state: CanonicalState
  readonly sent: readonly CanonicalMessage[]
}

export interface CanonicalBehavior {
  readonly seed: number
  readonly servers: readonly ServerId[]
  readonly steps: readonly CanonicalStep[]
}

export const COMMITTED_FILE = 'traces/canonical/behaviors.json.gz'

/** The committed behaviors have the seeds from 1 to this number. */
export const COMMITTED_SEEDS = 60

export const readCommitted = (): readonly CanonicalBehavior[] => {
  try {
    const behaviors: unknown = JSON.parse(gunzipSync(readFileSync(COMMITTED_FILE)).toString())
    if (!Array.isArray(behaviors) || behaviors.length === 0) throw new Error('it has no behaviors')
    return behaviors as CanonicalBehavior[]
  } catch (cause) {
    throw new Error(
      `${COMMITTED_FILE}: expected a gzipped JSON list of behaviors (${String(cause)}); restore the file with git`,
      { cause },
    )
  }
}

export const writeCommitted = (behaviors: readonly CanonicalBehavior[]): void =>
  writeFileSync(COMMITTED_FILE, gzipSync(JSON.stringify(behaviors), { level: 9 }))
