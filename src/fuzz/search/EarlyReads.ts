/**
 * Keeps a new leader from its first commit while clients read (dissertation §6.4). Any other exchange commits
 * an entry of the leader's term within a few steps, and a read that is served after that commit is fresh.
 */
import type { ServerId } from '../../raft/Scalars.ts'
import type { AdapterEnvelope } from '../../trace/Adapter.ts'
import { isForbidden } from '../ForbiddenRequests.ts'
import { sendHeartbeats } from '../Recovery.ts'
import { type Inputs, isLeader, isRequestable, reportedState, shorten } from '../Schedule.ts'
import type { Chooser } from './Choices.ts'
import { exchange, offer, take } from './Exchanges.ts'

/** A leader may need a heartbeat for each entry that it goes back in a follower's log. */
const MAX_HEARTBEATS = 3

/** Has a leader commit a command with `peers`, which do not learn of that commit. */
export function* commitUnnoticed(
  run: Chooser,
  server: ServerId,
  peers: readonly ServerId[],
): Inputs {
  const { view } = run
  const since = view.network.history().length
  yield* offer(run, { server, action: 'ClientRequest', args: { v: run.nextCommand() } })
  const [, index] = view.statusOf(server).end
  const isUncommitted = (): boolean => (reportedState(view, server).commitIndex ?? 0) < index
  const untilCommit = (sent: AdapterEnvelope) => (isUncommitted() ? sent : undefined)
  yield* exchange(run, server, peers, since, untilCommit)
  for (let k = 0; k < MAX_HEARTBEATS && isLeader(view, server) && isUncommitted(); k++) {
    const start = view.network.history().length
    yield* sendHeartbeats(view, server)
    yield* exchange(run, server, peers, start, untilCommit)
  }
}

/**
 * Gives reads to a new leader, and lets all servers respond to it in every way but one: the leader gets no
 * acknowledgment of an entry from its own term.
 */
export function* readBeforeCommit(run: Chooser, server: ServerId): Inputs {
  const { view, rng } = run
  const read = { server, action: 'BeginReadRound', isForbidden: true } as const
  const isEarly = (): boolean => !view.isEnabled(read) && isForbidden(view, read)
  if (!isRequestable(view, read.action) || !isEarly()) return
  const { currentTerm, end } = view.statusOf(server)
  const inherited = end[1] - Number(end[0] === currentTerm)
  const peers = view.servers.filter((j) => j !== server)
  const withoutCommit = (sent: AdapterEnvelope): AdapterEnvelope | undefined => {
    const { success, matchIndex = Infinity, prevLogIndex = 0, entries = [] } = sent.message
    if (success === true && matchIndex > inherited) return undefined
    const isShortened = entries.length > 0 && view.canShorten(sent) && rng.happens(0.5)
    return isShortened ? shorten(sent, Math.max(0, inherited - prevLogIndex)) : sent
  }
  yield* offer(run, { server, action: 'TakeSnapshot' })
  for (let k = 0; k < 2 * MAX_HEARTBEATS && isEarly(); k++) {
    const since = view.network.history().length
    yield* take(run, read)
    if (k % 2 === 1) yield* sendHeartbeats(view, server)
    yield* exchange(run, server, peers, since, withoutCommit)
  }
}
