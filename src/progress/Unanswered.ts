/**
 * Finds a request that a running server does not answer, if the header declares that every request is answered.
 *
 * A request may wait for as long as it takes to commit and apply the entries before it, so time is counted in
 * rounds. In a round, a server applies every entry that it knew of when the round began, and then hears again from
 * its leader, or from the same follower.
 */
import type { Index, ServerId, Term } from '../raft/Scalars.ts'
import type { TraceLocation } from '../safety/Findings.ts'
import { createWaitingRequests } from './WaitingRequests.ts'
import { namesOf, type TraceLine } from '../trace/RaftTrace.ts'
import { type LeaderTerm, quorumTestOf, responseOn, type RunTraits } from './LeaderTerm.ts'
import { LAG_REQUESTS, STALL_EXCHANGES, type UnansweredRequest } from './ProgressResult.ts'

/** The latest values that a server has logged. */
interface Position {
  readonly term: Term
  readonly lastLogIndex?: Index | undefined
  readonly commitIndex?: Index | undefined
}

interface ServerClock {
  term: Term
  lastApplied: Index | undefined
  /** The index that the server must apply to complete the current round. */
  target: Index
  /** The servers that it has heard from in the current round. */
  readonly partners: Set<ServerId | undefined>
  /** The lines that completed its latest rounds in `term`. */
  rounds: readonly TraceLocation[]
  /** The numbers of its latest lines. */
  readonly lines: number[]
}

const hasQuorum = (run: RunTraits, leader: LeaderTerm): boolean =>
  quorumTestOf(
    run,
    leader,
  )((id) => {
    const { response, unanswered = 0 } = leader.followers.get(id) ?? {}
    return id === leader.id || (response !== undefined && unanswered < LAG_REQUESTS)
  })

const isExchange = (line: TraceLine, term: Term): boolean => {
  const { message = {} } = line
  const isRequest =
    ('type' in message && message.type === 'AppendEntriesRequest') ||
    namesOf(line).includes('HandleAppendEntriesRequest')
  const isResponse = message.source !== undefined && responseOn(line) !== undefined
  return (isRequest || isResponse) && (message.term ?? term) === term
}

export const createUnansweredRequests = (run: RunTraits) => {
  const waiting = createWaitingRequests()
  const clocks = new Map<ServerId, ServerClock>()
  const overdueLines = STALL_EXCHANGES * run.servers.size
  const add = (line: TraceLine, at: TraceLocation, latest: Position, leader?: LeaderTerm): void => {
    const { server, state, message } = line
    const { term, lastLogIndex = Infinity, commitIndex = -1 } = latest
    waiting.add(line, at)
    const clock: ServerClock = clocks.get(server) ?? {
      term,
      lastApplied: undefined,
      target: 0,
      partners: new Set(),
      rounds: [],
      lines: [],
    }
    clocks.set(server, clock)
    if (clock.lines.push(at.line) > overdueLines) clock.lines.shift()
    clock.lastApplied = state?.lastApplied ?? clock.lastApplied
    // A new leader, or one that regains its quorum, needs time of its own.
    if (term !== clock.term || (leader?.term === term && !hasQuorum(run, leader))) clock.rounds = []
    clock.term = term
    if (!isExchange(line, term)) return
    const end = Math.max(lastLogIndex, message?.leaderCommit ?? 0)
    // The entries of a deposed leader may have been replaced with fewer.
    clock.target = Math.min(clock.target, end)
    if (clock.partners.has(message?.source) && (clock.lastApplied ?? commitIndex) >= clock.target) {
      clock.rounds = [...clock.rounds.slice(1 - STALL_EXCHANGES), at]
      clock.partners.clear()
      clock.target = end
    }
    clock.partners.add(message?.source)
  }
  /** Returns the oldest request of each server that has waited for a stall's number of rounds. */
  const warnings = (leader: LeaderTerm): readonly UnansweredRequest[] =>
    [...clocks].flatMap(([server, { term, rounds }]) => {
      const [oldest] = waiting.at(server)
      const until = rounds.at(-1)
      if (!oldest || !until || term !== leader.term || !hasQuorum(run, leader)) return []
      const { kind: request, name, since } = oldest
      const exchanges = rounds.filter(({ line }) => line > since.line).length
      return [
        {
          kind: 'request-unanswered',
          leader: leader.id,
          term,
          server,
          request,
          name,
          exchanges,
          since,
          until,
        },
      ]
    })
  /** Returns true if a request has waited as long as a stall would take, whatever the reason. */
  const hasOverdue = (): boolean =>
    [...clocks].some(([server, { lines }]) => {
      const [oldest] = waiting.at(server)
      return lines.length === overdueLines && (lines[0] ?? 0) > (oldest?.since.line ?? Infinity)
    })
  return { add, warnings, hasOverdue }
}
