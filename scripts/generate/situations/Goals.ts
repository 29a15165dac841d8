/**
 * Builds the goals of a scenario for `generate`. Each goal is only a step or two from the previous one,
 * which keeps the search from taking a detour that a later goal does not expect, such as another election.
 */
import type { OptionName } from '../../../src/raft/Constants.ts'
import type { ServerId } from '../../../src/raft/Scalars.ts'
import type { MessageType } from '../../../src/trace/Variables.ts'

const tla = String.raw

type Goals = readonly string[]

export interface SituationTrace {
  readonly shows: string
  /** The arguments of `generate` that describe the cluster. By default, it has three voters. */
  readonly cluster?: string
  readonly options?: readonly OptionName[]
  readonly goals: readonly (string | Goals)[]
}

/** Traces by their paths in `traces/golden`, without the suffix `-no-op` and the extension. */
export type SituationTraces = Readonly<Record<string, SituationTrace>>

const all = (...conjuncts: Goals): string => conjuncts.join(' /\\ ')

export const timeout = (i: ServerId): string => `Timeout("${i}")`
export const restart = (i: ServerId): string => `Restart("${i}")`
export const takeSnapshot = (i: ServerId): string => `TakeSnapshot("${i}")`
export const command = (i: ServerId, value: string): string => `ClientRequest("${i}", "${value}")`

export const change = (leader: ServerId, ...newVoters: readonly ServerId[]): string =>
  `ChangeConfiguration("${leader}", {"${newVoters.join('", "')}"})`

/** Has `dest` handle a message `m` that meets the conditions. */
export const receive = (
  source: ServerId,
  type: MessageType,
  dest: ServerId,
  ...conditions: Goals
): string =>
  all(
    tla`\E m \in DOMAIN messages : Handle${type}(m)`,
    `m.source = "${source}"`,
    `m.dest = "${dest}"`,
    ...conditions,
  )

/** Delivers a request from the sender's term. The recipient must not get to that term by campaigning. */
const request = (
  source: ServerId,
  type: MessageType,
  dest: ServerId,
  ...conditions: Goals
): string =>
  receive(
    source,
    type,
    dest,
    `m.term = currentTerm["${source}"]`,
    `role["${dest}"] = "Follower"`,
    ...conditions,
  )

/** Has a voter grant or deny its vote. The response stays in flight. */
export const requestVote = (candidate: ServerId, voter: ServerId): Goals => [
  `RequestVote("${candidate}", "${voter}")`,
  request(candidate, 'RequestVoteRequest', voter),
]

/** Has a candidate win with the votes of `voters`, in that order. */
export const win = (i: ServerId, ...voters: readonly ServerId[]): Goals => [
  ...voters.flatMap((j) => [...requestVote(i, j), tla`"${j}" \in votesGranted["${i}"]`]),
  `BecomeLeader("${i}")`,
]

/** Starts an election, and wins it. */
export const elect = (i: ServerId, ...voters: readonly ServerId[]): Goals => [
  timeout(i),
  ...win(i, ...voters),
]

/** Sends the entries from nextIndex through the index `last`, which is a formula. */
export const send = (leader: ServerId, j: ServerId, last = `LastIndex("${leader}")`): string =>
  `AppendEntries("${leader}", "${j}", (1 + ${last}) - nextIndex["${leader}"]["${j}"])`

/** Has `j` reject requests until the leader's next one starts after `index`, which is a formula. */
export const backUp = (leader: ServerId, j: ServerId, index: string): string =>
  all(`nextIndex["${leader}"]["${j}"] = 1 + ${index}`, `role["${leader}"] = "Leader"`)

/** Gives `j` the rest of the leader's log, and its commitIndex. The acknowledgment stays in flight. */
export const replicate = (leader: ServerId, j: ServerId): Goals => [
  send(leader, j),
  request(
    leader,
    'AppendEntriesRequest',
    j,
    `m.prevLogIndex + Len(m.entries) = LastIndex("${leader}")`,
  ),
]

/** Replicates the leader's log to `j`, and delivers the acknowledgment. */
export const acknowledge = (leader: ServerId, j: ServerId): Goals => [
  ...replicate(leader, j),
  `matchIndex["${leader}"]["${j}"] = LastIndex("${leader}")`,
]

/** Has the leader commit and apply its whole log, with the acknowledgments of `followers` in that order. */
export const commit = (leader: ServerId, ...followers: readonly ServerId[]): Goals => [
  ...followers.flatMap((j) => acknowledge(leader, j)),
  `AdvanceCommitIndex("${leader}", LastIndex("${leader}"))`,
  `lastApplied["${leader}"] = LastIndex("${leader}")`,
]

/** Has a leader learn of a later term, because `j` rejects its request. */
export const depose = (leader: ServerId, j: ServerId): Goals => [
  send(leader, j),
  receive(leader, 'AppendEntriesRequest', j),
  tla`\E m \in DOMAIN messages : UpdateTerm(m) /\ m.dest = "${leader}" /\ m.type = "AppendEntriesResponse"`,
]

/** Sends the next `count` chunks of the leader's snapshot, which has two. */
export const sendChunks = (leader: ServerId, j: ServerId, count: number): string =>
  `InstallSnapshot("${leader}", "${j}", ${count})`

/** Gives `j` the leader's whole snapshot. The acknowledgment stays in flight. */
export const install = (leader: ServerId, j: ServerId): Goals => [
  sendChunks(leader, j, 2),
  request(leader, 'InstallSnapshotRequest', j, `InstallsSnapshot("${j}")`),
]

export const FIRST_COMMAND = [...elect('s1', 's2'), command('s1', 'x')]
export const FIRST_COMMIT = [...FIRST_COMMAND, ...commit('s1', 's2')]
/** s2 replaces s1, which does not find out. */
export const TAKEOVER = [...elect('s2', 's3'), command('s2', 'y')]
