/** Generates traces/examples: two short traces that show a bug, and one correct counterpart. */
import type { Message } from '../../src/raft/Message.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import { mutants } from '../mutants/mutants.ts'
import { newToyCluster, type ToyCluster } from './ToyCluster.ts'

const bugOf = (name: string): Rules => {
  const mutant = mutants.find((one) => one.name === name)
  if (mutant === undefined) throw new Error(`scripts/mutants has no mutant named ${name}`)
  return mutant.replaces
}

/** Delivers a message. If `newTerm` is true, the recipient first adopts the message's term. */
const receive = (
  toy: ToyCluster,
  m: Message,
  newTerm: boolean,
  then: 'BecomeLeader' | null = null,
) => {
  toy.act(
    ...(newTerm ? [{ action: 'UpdateTerm', m } as const] : []),
    { action: `Handle${m.type}`, m } as const,
    ...(then === null ? [] : [{ action: then, i: m.dest } as const]),
  )
}

/** Elects server `i` with the vote of `voter`, which must be in an earlier term. */
const elect = (toy: ToyCluster, i: ServerId, voter: ServerId): void => {
  toy.act({ action: 'Timeout', i })
  toy.act({ action: 'RequestVote', i, j: voter })
  receive(toy, toy.sent(i, voter, 'RequestVoteRequest'), true)
  receive(toy, toy.sent(voter, i, 'RequestVoteResponse'), false, 'BecomeLeader')
}

/** Sends `n` entries from leader `i` to follower `j`, and delivers the response. */
const replicate = (toy: ToyCluster, i: ServerId, j: ServerId, n: number): void => {
  toy.act({ action: 'AppendEntries', i, j, n })
  receive(toy, toy.sent(i, j, 'AppendEntriesRequest'), false)
  receive(toy, toy.sent(j, i, 'AppendEntriesResponse'), false)
}

/** Elects server `i` after an extra timeout, which skips a term that already had a leader. */
const electLater = (toy: ToyCluster, i: ServerId, voter: ServerId): void => {
  toy.act({ action: 'Timeout', i })
  elect(toy, i, voter)
}

/**
 * Returns a trace of Figure 8 with three servers. In term 3, s1 commits an entry from term 1 by
 * counting replicas. That is unsafe, because s2 could overwrite that entry with one from term 2.
 */
const oldTermCommitted = (): string => {
  const toy = newToyCluster(bugOf('OldTermCommittedByCounting'))
  elect(toy, 's1', 's3')
  toy.act({ action: 'ClientRequest', i: 's1', v: 'x' })
  toy.act({ action: 'Restart', i: 's1' })
  electLater(toy, 's2', 's3')
  toy.act({ action: 'ClientRequest', i: 's2', v: 'y' })
  electLater(toy, 's1', 's3')
  replicate(toy, 's1', 's3', 0)
  replicate(toy, 's1', 's3', 1)
  toy.act({ action: 'AdvanceCommitIndex', i: 's1', N: 1 })
  return toy.text()
}

/**
 * Returns a trace in which s2 has an unreplicated entry from its own term as leader, and then
 * receives a later leader's heartbeat with leaderCommit = 1. A faulty s2 commits its own entry.
 */
const laterLeaderHeartbeat = (replaces: Rules): string => {
  const toy = newToyCluster(replaces)
  elect(toy, 's2', 's3')
  toy.act({ action: 'ClientRequest', i: 's2', v: 'y' })
  toy.act({ action: 'Restart', i: 's2' })
  electLater(toy, 's1', 's3')
  toy.act({ action: 'ClientRequest', i: 's1', v: 'x' })
  replicate(toy, 's1', 's3', 1)
  toy.act({ action: 'AdvanceCommitIndex', i: 's1', N: 1 })
  toy.act({ action: 'AppendEntries', i: 's1', j: 's2', n: 0 })
  receive(toy, toy.sent('s1', 's2', 'AppendEntriesRequest'), true)
  return toy.text()
}

export const examples = (): ReadonlyMap<string, string> =>
  new Map([
    [
      'follower-commits-too-far.ndjson',
      laterLeaderHeartbeat(bugOf('FollowerCommitsPastLastNewEntry')),
    ],
    ['follower-commits-rightly.ndjson', laterLeaderHeartbeat({})],
    ['old-term-committed.ndjson', oldTermCommitted()],
  ])
