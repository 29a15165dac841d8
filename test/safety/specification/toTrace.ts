/**
 * Converts a behavior of `spec/SafetyRules.tla` to the trace that a cluster would log for it.
 *
 * The rules have no roles and no messages, so the conversion adds them. A server is a leader while it
 * has the term and the log that it leads with. It receives votes just before it becomes leader, and
 * acknowledgments just before it commits. A leader serves a read whenever the
 * rules allow one. A step that no single input explains is logged without an action.
 */
import deepEqual from 'deep-eql'
import type { SafetyRule } from '../../../src/safety/Rules.ts'
import type { ObservedMessage, ObservedState } from '../../../src/trace/Observed.ts'
import { FORMAT, type TraceHeader, type TraceLine, VERSION } from '../../../src/trace/RaftTrace.ts'
import { monitorLines } from '../ScriptedTraces.ts'
import type { RuleLog, RuleRun, RuleState, RuleVote } from './RuleState.ts'

export interface RuleTrace {
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

interface Transition {
  readonly before: RuleState
  readonly after: RuleState
}

/** One step of a behavior, as the server that takes it logs it. */
interface LoggedStep extends Pick<TraceLine, 'server' | 'action' | 'message' | 'sent' | 'state'> {
  /** The responses that the server receives before the step. */
  readonly responses?: readonly ObservedMessage[]
}

const isPrefix = (a: RuleLog, b: RuleLog): boolean => deepEqual(a, b.slice(0, a.length))

const leaderOf = ({ leaders }: RuleState, term: number): string | undefined =>
  leaders.find(([led]) => led === term)?.[1]

const peersOf = ({ log }: RuleState, server: string): readonly string[] =>
  Object.keys(log).filter((id) => id !== server)

/** Returns the key at which two records or lists differ, if there is one. */
const changedKey = (before: object = {}, after: object = {}): string | undefined =>
  Object.keys(after).find((key) => !deepEqual(Reflect.get(before, key), Reflect.get(after, key)))

const changedTerm = (before: readonly unknown[], after: readonly unknown[]): number | undefined => {
  const key = changedKey(before, after)
  return key === undefined ? undefined : Number(key) + 1
}

const voteRequest = ({ candidate, end }: RuleVote, term: number, dest: string): ObservedMessage => {
  const [lastLogTerm, lastLogIndex] = end
  return { type: 'RequestVoteRequest', source: candidate, dest, term, lastLogIndex, lastLogTerm }
}

const grant = (source: string, dest: string, term: number): ObservedMessage => ({
  type: 'RequestVoteResponse',
  source,
  dest,
  term,
  voteGranted: true,
})

/** Returns the request in which `source`, the leader of `term`, sends its first `length` entries. */
const appendRequest = (
  { leaderLog, leaderCommit }: RuleState,
  { source, dest, term }: { readonly source: string; readonly dest: string; readonly term: number },
  length: number,
): ObservedMessage => ({
  type: 'AppendEntriesRequest',
  source,
  dest,
  term,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: leaderLog[term - 1]?.slice(0, length) ?? [],
  leaderCommit: leaderCommit[term - 1] ?? 0,
})

/** Returns a request to each peer for each prefix of the leader's log, any of which may arrive. */
const broadcast = (state: RuleState, source: string, term: number): readonly ObservedMessage[] =>
  peersOf(state, source).flatMap((dest) =>
    Array.from({ length: (state.leaderLog[term - 1]?.length ?? 0) + 1 }, (_, length) =>
      appendRequest(state, { source, dest, term }, length),
    ),
  )

const acknowledgment = (state: RuleState, source: string, term: number): ObservedMessage => {
  const dest = leaderOf(state, term)
  const matchIndex = state.acknowledged[term - 1]?.[source] ?? 0
  const type = 'AppendEntriesResponse'
  return { type, source, ...(dest !== undefined && { dest }), term, success: true, matchIndex }
}

/** Returns the input in which the leader of the server's term sends it `entries`, if there is one. */
const receiving = (state: RuleState, dest: string, entries: RuleLog) => {
  const term = state.currentTerm[dest] ?? 0
  const source = leaderOf(state, term)
  if (source === undefined || source === dest) return undefined
  if (!isPrefix(entries, state.leaderLog[term - 1] ?? [])) return undefined
  const message = appendRequest(state, { source, dest, term }, entries.length)
  return { action: 'HandleAppendEntriesRequest', message } as const
}

/** Returns the step of a transition if it is of one kind, and otherwise undefined. */
type StepReader = (transition: Transition) => LoggedStep | undefined

const vote: StepReader = ({ before, after }) => {
  const term = changedTerm(before.votes, after.votes) ?? 0
  const server = changedKey(before.votes[term - 1], after.votes[term - 1])
  const cast = server === undefined ? undefined : after.votes[term - 1]?.[server]
  if (server === undefined || !cast) return undefined
  if (cast.candidate === server) {
    const sent = peersOf(after, server).map((dest) => voteRequest(cast, term, dest))
    // The server campaigns even if its request does not describe its log.
    const state = after.currentTerm[server] === term ? { role: 'Candidate' as const } : {}
    return { server, action: 'Timeout', state, sent }
  }
  const [message, sent] = [voteRequest(cast, term, server), [grant(server, cast.candidate, term)]]
  return { server, action: 'HandleRequestVoteRequest', message, sent }
}

const becomeLeader: StepReader = ({ before, after }) => {
  const elected = after.leaders.find((a) => !before.leaders.some((b) => deepEqual(a, b)))
  if (elected === undefined) return undefined
  const [term, server] = elected
  const responses = peersOf(after, server)
    .filter((id) => after.votes[term - 1]?.[id]?.candidate === server)
    .map((id) => grant(id, server, term))
  return { server, responses, action: 'AppendEntries', sent: broadcast(after, server, term) }
}

const createEntries: StepReader = ({ before, after }) => {
  const term = changedTerm(before.leaderLog, after.leaderLog) ?? 0
  const server = leaderOf(after, term)
  if (server === undefined) return undefined
  // A leader that has given up its term or its log first takes its old log back.
  const leads =
    before.currentTerm[server] === term && deepEqual(before.log[server], before.leaderLog[term - 1])
  const isChange = after.leaderLog[term - 1]?.at(-1)?.configuration !== undefined
  const action = isChange ? 'ChangeConfiguration' : 'ClientRequest'
  return { server, ...(leads && { action }), sent: broadcast(after, server, term) }
}

const replaceLog: StepReader = ({ before, after }) => {
  const server = changedKey(before.log, after.log)
  if (server === undefined) return undefined
  const log = after.log[server] ?? []
  const term = after.currentTerm[server] ?? 0
  const losesEntries = isPrefix(log, before.log[server] ?? []) && !leaderOf(after, term)
  return { server, ...(losesEntries ? { action: 'Restart' } : receiving(after, server, log)) }
}

const acknowledge: StepReader = ({ before, after }) => {
  const term = changedTerm(before.acknowledged, after.acknowledged) ?? 0
  const server = changedKey(before.acknowledged[term - 1], after.acknowledged[term - 1])
  if (server === undefined) return undefined
  // A leader acknowledges its own entries without a message.
  if (leaderOf(after, term) === server) return { server, action: 'AppendEntries' }
  const entries = after.leaderLog[term - 1]?.slice(0, after.acknowledged[term - 1]?.[server]) ?? []
  return {
    server,
    ...receiving(after, server, entries),
    sent: [acknowledgment(after, server, term)],
  }
}

const commit: StepReader = ({ before, after }) => {
  const term = changedTerm(before.leaderCommit, after.leaderCommit) ?? 0
  const server = leaderOf(after, term)
  if (server === undefined) return undefined
  const responses = peersOf(after, server)
    .filter((id) => after.acknowledged[term - 1]?.[id] !== 0)
    .map((id) => acknowledgment(after, id, term))
  return { server, responses, action: 'AppendEntries', sent: broadcast(after, server, term) }
}

const setCommitIndex: StepReader = ({ before, after }) => {
  const server = changedKey(before.commitIndex, after.commitIndex)
  if (server === undefined) return undefined
  const leaderCommit = after.leaderCommit[(after.currentTerm[server] ?? 0) - 1] ?? 0
  const committed = after.log[server]?.slice(0, after.commitIndex[server]) ?? []
  return { server, ...(committed.length <= leaderCommit && receiving(after, server, committed)) }
}

/** The order matters, because BecomeLeader also changes leaderLog, and CreateEntries changes log. */
const READERS = [vote, becomeLeader, createEntries, replaceLog, acknowledge, commit, setCommitIndex]

const stepOf = (transition: Transition): LoggedStep => {
  for (const read of READERS) {
    const step = read(transition)
    if (step !== undefined) return step
  }
  throw new Error('the transition is not an action of MCSafetyRules')
}

const stateOf = (state: RuleState, server: string): ObservedState => {
  const [currentTerm = 0, log = []] = [state.currentTerm[server], state.log[server]]
  const cast = state.votes[currentTerm - 1]?.[server]
  const hasLed = state.leaders.some(([term, id]) => term === currentTerm && id === server)
  const leads = hasLed && deepEqual(log, state.leaderLog[currentTerm - 1])
  const [lastLogTerm, lastLogIndex] = [log.at(-1)?.term ?? 0, log.length]
  const campaigns =
    !hasLed && cast?.candidate === server && deepEqual(cast.end, [lastLogTerm, lastLogIndex])
  const counted = leads ? (state.leaderCommit[currentTerm - 1] ?? 0) : 0
  return {
    currentTerm,
    votedFor: cast?.candidate ?? null,
    role: leads ? 'Leader' : campaigns ? 'Candidate' : 'Follower',
    log,
    lastLogIndex,
    lastLogTerm,
    commitIndex: Math.max(state.commitIndex[server] ?? 0, counted),
  }
}

const readsIn = (state: RuleState): readonly TraceLine[] =>
  state.leaders.flatMap(([term, server]) => {
    const shown = stateOf(state, server)
    const leads = shown.role === 'Leader' && shown.currentTerm === term
    return leads && state.readableTerms.includes(term)
      ? [{ server, action: 'ServeLeaseRead', state: shown, sent: [] }]
      : []
  })

const linesOf = ({ before, after }: Transition): readonly TraceLine[] => {
  const { responses = [], ...step } = stepOf({ before, after })
  const { server } = step
  return [
    ...responses.map((message) => ({ server, message, state: stateOf(before, server), sent: [] })),
    { sent: [], ...step, state: { ...stateOf(after, server), ...step.state } },
    ...readsIn(after),
  ]
}

/** Returns the trace of a run. It logs everything, and its header makes every declaration. */
export const toTrace = ({ header, states }: RuleRun): RuleTrace => ({
  header: {
    format: FORMAT,
    version: VERSION,
    ...header,
    complete: ['changes', 'steps', 'received'],
    order: 'real-time',
  },
  lines: states.flatMap((after, k) => {
    const before = states[k - 1]
    return before === undefined ? [] : linesOf({ before, after })
  }),
})

/** Returns the rules that the safety monitor reports as violated in a trace. */
export const reportedRules = ({ header, lines }: RuleTrace): readonly SafetyRule[] =>
  monitorLines(lines, header).violations.map(({ rule }) => rule)
