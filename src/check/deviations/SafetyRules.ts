/**
 * The safety rules of `spec/Promises.tla`, which a Raft implementation must satisfy even if it
 * deviates from the paper. They are checked on deviating lines and on every later line that leaves
 * its server in a single possible state.
 *
 * Each rule returns `notApplicable`, `holds`, or a violation. A rule that needs information missing
 * from the trace is meant to return `notApplicable` instead of a violation.
 */
import {
  commonLength,
  type FunctionValue,
  prefix,
  type SequenceValue,
} from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { CheckerState } from '../state/CheckerState.ts'
import type { PropertyViolation } from '../state/Properties.ts'
import {
  logEndOf,
  field,
  fieldOf,
  isUpToDate,
  termAt,
  textOf,
  type LogEnd,
} from '../observed/Records.ts'
import { isMembershipFixed } from '../search/CheckContext.ts'
import { oneChangeAtATime, ownTermFirst, quorumsMeet } from './MembershipRules.ts'
import {
  remainsLeader,
  isLeader,
  formatServers,
  type StepRule,
  type ServerStep,
} from './ServerStep.ts'

const showEnd = ([term, index]: LogEnd): string =>
  `lastLogIndex = ${index} and lastLogTerm = ${term}`

const messages = ({ sent }: ServerStep, type: string): readonly FunctionValue[] =>
  sent.filter((message) => textOf(field(message, 'type')) === type)

/**
 * A server's term never decreases (§5.1). Only logged terms count, because the checker may have
 * inferred a term that the implementation never adopted.
 */
const termNeverFalls: StepRule = ({ loggedTerms }, { at, server, before, after }) => {
  if (after.currentTerm === before.currentTerm) return 'notApplicable'
  const loggedTerm = loggedTerms.get(server) ?? 0
  return after.currentTerm >= loggedTerm
    ? 'holds'
    : {
        because: `${at.server} went from term ${loggedTerm} back to term ${after.currentTerm}, but currentTerm must never decrease`,
      }
}

interface Vote {
  readonly candidate: Value
  readonly term: number
}

/** Returns the votes that a step casts, whether through votedFor or in a RequestVote response. */
const votesCast = (checkerState: CheckerState, step: ServerStep): readonly Vote[] => {
  const { before, after } = step
  const { nil } = checkerState.context.vocabulary
  const isNew = after.votedFor !== before.votedFor || after.currentTerm !== before.currentTerm
  return [
    ...(isNew && after.votedFor !== nil
      ? [{ candidate: after.votedFor, term: after.currentTerm }]
      : []),
    ...messages(step, 'RequestVoteResponse')
      .filter((message) => field(message, 'voteGranted') === true)
      .map((message) => ({
        candidate: fieldOf(message, 'dest'),
        term: fieldOf(message, 'term') as number,
      })),
  ]
}

/** A server votes for at most one candidate per term (§5.2). */
const oneVote: StepRule = (checkerState, step) => {
  const { at, server } = step
  const votes = votesCast(checkerState, step)
  for (const { candidate, term } of votes) {
    const earlier = checkerState.history.voteOf(server, term)
    if (earlier !== undefined && earlier !== candidate)
      return {
        because: `${at.server} voted for ${textOf(candidate)} in term ${term}, but it had already voted for ${textOf(earlier)} in that term`,
      }
  }
  return votes.length === 0 ? 'notApplicable' : 'holds'
}

/** A server that votes in a term must be in that term or a later one. */
const voteBinds: StepRule = (checkerState, step) => {
  const votes = votesCast(checkerState, step)
  const later = votes.find(({ term }) => term > step.after.currentTerm)
  if (later === undefined) return votes.length === 0 ? 'notApplicable' : 'holds'
  return {
    because: `${step.at.server} voted in term ${later.term} without adopting that term: its currentTerm is still ${step.after.currentTerm}`,
  }
}

/** A server votes only for a log that is at least as up-to-date as its own (§5.4.1). */
const voteForUpToDate: StepRule = (checkerState, step) => {
  const { at, line, logs, server } = step
  const m = line.message ?? {}
  const request = 'lastLogTerm' in m && 'lastLogIndex' in m ? m : {}
  const { lastLogTerm, lastLogIndex, source } = request
  if (lastLogTerm === undefined || lastLogIndex === undefined) return 'notApplicable'
  const isGranted = votesCast(checkerState, step)
    .filter(({ candidate, term }) => checkerState.history.voteOf(server, term) !== candidate)
    .some(({ candidate }) => candidate !== server && textOf(candidate) === source)
  if (!isGranted || !checkerState.logEndKnown.has(server)) return 'notApplicable'
  const [theirs, own]: readonly [LogEnd, LogEnd] = [
    [lastLogTerm, lastLogIndex],
    logEndOf(logs.before),
  ]
  // Also compare with the log after the step, because the server may have truncated its log before
  // voting. The KeepsAcknowledged rule checks whether that truncation was safe.
  return isUpToDate(theirs, own) || isUpToDate(theirs, logEndOf(logs.after))
    ? 'holds'
    : {
        because: `${at.server} voted for ${source}, but the log of ${source} (${showEnd(theirs)}) is less up-to-date than the log of ${at.server} (${showEnd(own)})`,
      }
}

/** A vote request carries the true index and term of the candidate's last entry (§5.4.1). */
const asksTruly: StepRule = ({ logEndKnown }, step) => {
  const requests = messages(step, 'RequestVoteRequest')
  if (requests.length === 0 || !logEndKnown.has(step.server)) return 'notApplicable'
  const own = logEndOf(step.logs.after)
  for (const request of requests) {
    const claimed = [fieldOf(request, 'lastLogTerm'), fieldOf(request, 'lastLogIndex')] as const
    if (claimed[0] !== own[0] || claimed[1] !== own[1])
      return {
        because: `${step.at.server} requested votes with ${showEnd(claimed as LogEnd)}, but its log has ${showEnd(own)}`,
      }
  }
  return 'holds'
}

/**
 * Returns the term in which the server starts to act as leader in this step, or undefined. Sending
 * an AppendEntries request counts as acting as leader, regardless of the logged role.
 */
const newLeaderTerm = ({ properties }: CheckerState, step: ServerStep): number | undefined => {
  const { at, after } = step
  if (isLeader(after)) return remainsLeader(step) ? undefined : after.currentTerm
  return messages(step, 'AppendEntriesRequest')
    .map((message) => fieldOf(message, 'term') as number)
    .find((term) => properties.leaderOf(term) !== at.server)
}

/** A server acts as leader only with votes from a quorum in that term (§5.2). */
const ledByVotes: StepRule = (checkerState, step) => {
  const { at, server } = step
  const term = newLeaderTerm(checkerState, step)
  if (term === undefined) return 'notApplicable'
  // Votes cast before the trace began are unknown.
  const isOlder = checkerState.serverStarts.some(({ start }) => start.currentTerm >= term)
  if (isOlder && checkerState.properties.leaderOf(term) === undefined) return 'notApplicable'
  const voters = checkerState.history.votersFor(server, term)
  return checkerState.context.configurations.isQuorum(step, [...voters, server])
    ? 'holds'
    : {
        because: `${at.server} acted as leader of term ${term} without a quorum: only ${formatServers([...new Set([...voters, server])])} could have voted for it`,
      }
}

/** A leader only appends to its log, and each new entry has its current term (§5.3). */
const madeByLeader: StepRule = (_, step) => {
  const { at, after, logs } = step
  if (!remainsLeader(step) || logs.before === logs.after) return 'notApplicable'
  const kept = commonLength(logs.before, logs.after)
  if (kept < logs.before.length)
    return {
      because: `Leader ${at.server} overwrote or deleted its entry at index ${kept + 1} in term ${after.currentTerm}, but a leader may only append to its log`,
    }
  for (let k = kept + 1; k <= logs.after.length; k++)
    if (termAt(logs.after, k) !== after.currentTerm)
      return {
        because: `Leader ${at.server} appended an entry with term ${termAt(logs.after, k) as number} at index ${k}, but new entries must have its current term, ${after.currentTerm}`,
      }
  return 'holds'
}

/** Returns the last known log of the leader of `term`, or undefined if no such log is known. */
const logOfLeader = (
  { context, properties, recorded }: CheckerState,
  term: number,
): SequenceValue | undefined => {
  const id = properties.leaderOf(term)
  if (id === undefined) return undefined
  const leader = context.vocabulary.server(id)
  const now = recorded.get(leader)
  const isLeading = now !== undefined && isLeader(now.view) && now.view.currentTerm === term
  return isLeading ? now.log : context.sent.leaderLog(leader, term)
}

/** A non-leader's log is a prefix of the log of the leader that created its last entry (§5.3). */
const fromALeader: StepRule = (checkerState, step) => {
  const { at, after, logs } = step
  if (isLeader(after) || logs.before === logs.after || logs.after.length === 0)
    return 'notApplicable'
  const [term, index] = logEndOf(logs.after)
  const log = logOfLeader(checkerState, term)
  if (log === undefined || log.length < index) return 'notApplicable'
  return prefix(log, index) === logs.after
    ? 'holds'
    : {
        because: `${at.server} has an entry with term ${term} at index ${index}, but its log up to that index differs from the log of that term's leader`,
      }
}

/**
 * A server never removes an entry that it acknowledged, unless the leader of its current term lacks
 * that entry.
 */
const keepsAcknowledged: StepRule = (checkerState, step) => {
  const { at, server, after, logs } = step
  const kept = commonLength(logs.before, logs.after)
  if (kept === logs.before.length || !checkerState.logEndKnown.has(server)) return 'notApplicable'
  const ofTerm = logOfLeader(checkerState, after.currentTerm)
  if (ofTerm !== undefined && kept >= commonLength(logs.before, ofTerm)) return 'holds'
  const isRequest = 'prevLogIndex' in (step.line.message ?? {})
  let result: 'holds' | 'notApplicable' = 'holds'
  for (const [term, { certain, possible }] of checkerState.history.acknowledgedBy(server)) {
    const log = logOfLeader(checkerState, term)
    if (log === undefined || kept >= Math.min(possible, commonLength(logs.before, log))) continue
    const removal = `${at.server} removed the entry at index ${kept + 1} from its log`
    if (kept < certain)
      return {
        because: `${removal}, but it had acknowledged entries through index ${certain} in term ${term}`,
      }
    // The server may never have acknowledged the removed entries: if responses are not logged, a
    // crash may have lost the entries first. The removal is therefore a violation only if it was
    // caused by a request from the same leader that sent the entries.
    if (isRequest && term === after.currentTerm)
      return {
        because: `${removal}, but it had accepted entries through index ${possible} from the leader of term ${term}`,
      }
    result = 'notApplicable'
  }
  return result
}

/** A server acknowledges only in its current term, and only entries that match the leader's log. */
const acknowledgesWhatItHas: StepRule = (checkerState, step) => {
  const { at, after, logs } = step
  const responses = messages(step, 'AppendEntriesResponse').filter(
    (message) => field(message, 'success') === true,
  )
  if (responses.length === 0 || !checkerState.logEndKnown.has(step.server)) return 'notApplicable'
  for (const response of responses) {
    const term = fieldOf(response, 'term') as number
    const index = fieldOf(response, 'matchIndex') as number
    if (term !== after.currentTerm)
      return {
        because: `${at.server} acknowledged entries in term ${term}, but its currentTerm is ${after.currentTerm}`,
      }
    const log = logOfLeader(checkerState, term)
    const stored =
      log === undefined || log.length < index ? logs.after.length : commonLength(logs.after, log)
    if (index > stored)
      return {
        because: `${at.server} acknowledged entries through index ${index} in term ${term}, but it has ${stored === 0 ? 'none' : `only ${stored}`} of them`,
      }
  }
  return 'holds'
}

/** Returns the first index at or after `from` whose entry has `term`, or undefined. */
const firstOfTerm = (log: SequenceValue, from: number, term: number): number | undefined => {
  for (let k = Math.max(1, from); k <= log.length; k++) if (termAt(log, k) === term) return k
  return undefined
}

/** Returns the highest index that the server treats as committed, applied, or compacted. */
const lastCommitted = ({ after, line }: ServerStep): number => {
  const { commitIndex, lastApplied, snapshot } = line.state ?? {}
  return Math.max(
    commitIndex ?? after.commitIndex,
    lastApplied ?? 0,
    snapshot?.lastIncludedIndex ?? 0,
  )
}

const advancesCommit = (step: ServerStep): boolean =>
  remainsLeader(step) && lastCommitted(step) > step.before.commitIndex

/**
 * Returns true if `peers` and the step's server are enough to commit an entry (`IsCommitQuorum` in
 * the specification). With fixed membership, any set that intersects every quorum is enough.
 */
const canCommit = (
  { context }: CheckerState,
  step: ServerStep,
  peers: readonly Value[],
): boolean => {
  const { configurations, options, vocabulary } = context
  const servers = [...peers, step.server]
  const others = vocabulary.servers.filter((j) => !servers.includes(j))
  return isMembershipFixed(options)
    ? !configurations.isQuorum(step, others)
    : configurations.isQuorum(step, servers)
}

/** Returns true if enough servers may have acknowledged `index` in the server's current term. */
const isAcknowledged = (checkerState: CheckerState, step: ServerStep, index: number): boolean =>
  canCommit(checkerState, step, checkerState.history.acknowledging(step.after.currentTerm, index))

/**
 * Returns true if enough servers may have acknowledged `index` under the configuration either
 * before or after the line. One line can commit an entry and then change the configuration.
 */
const wasAcknowledged = (checkerState: CheckerState, step: ServerStep, index: number): boolean => {
  if (isAcknowledged(checkerState, step, index)) return true
  const state = checkerState.context.put(step.state, step.server, step.before)
  return index <= step.logs.before.length && isAcknowledged(checkerState, { ...step, state }, index)
}

/** A leader commits only entries that a quorum has acknowledged in its term (§5.3). */
const commitsByQuorum: StepRule = (checkerState, step) => {
  const [term, index] = [step.after.currentTerm, lastCommitted(step)]
  if (!advancesCommit(step)) return 'notApplicable'
  if (wasAcknowledged(checkerState, step, index)) return 'holds'
  const peers = checkerState.history.acknowledging(term, index)
  const servers = peers.length === 0 ? 'no follower' : `only ${formatServers(peers)}`
  return {
    because: `Leader ${step.at.server} committed index ${index} in term ${term} without a quorum: ${servers} could have acknowledged that entry`,
  }
}

/**
 * A leader commits entries from earlier terms only by committing an entry from its own term
 * (§5.4.2, Figure 8).
 */
const commitsOwnTerm: StepRule = (checkerState, step) => {
  const { at, after, logs } = step
  const index = lastCommitted(step)
  if (!advancesCommit(step) || commitsByQuorum(checkerState, step) !== 'holds')
    return 'notApplicable'
  const own = firstOfTerm(logs.after, index, after.currentTerm)
  return own !== undefined && wasAcknowledged(checkerState, step, own)
    ? 'holds'
    : {
        because: `Leader ${at.server} committed index ${index} in term ${after.currentTerm}, but no quorum has acknowledged an entry from term ${after.currentTerm} at or after that index`,
      }
}

/**
 * Returns true if some leader could have committed `log` through `index`, even if no trace line
 * shows that commit.
 */
const mayBeCommitted = (
  checkerState: CheckerState,
  step: ServerStep,
  log: SequenceValue,
  index: number,
): boolean =>
  checkerState.properties.terms().some((term) => {
    const ofLeader = logOfLeader(checkerState, term)
    if (ofLeader === undefined || commonLength(log, ofLeader) < index) return false
    const own = firstOfTerm(ofLeader, index, term)
    return (
      own !== undefined &&
      canCommit(checkerState, step, checkerState.history.acknowledging(term, own))
    )
  })

/** Returns true if every server has one possible state and no messages predate the trace. */
const areAllKnown = ({ states, context }: CheckerState): boolean =>
  !context.inFlightUnknown && [...states.values()].every(({ length }) => length === 1)

/** A server treats an entry as committed only if some leader has committed that entry. */
const knowsCommitted: StepRule = (checkerState, step) => {
  const { at, before, after, logs } = step
  // Ignore any part of commitIndex beyond the end of the log, which refers to no stored entry.
  const upTo = Math.max(logs.after.length, step.line.state?.lastApplied ?? 0)
  const index = Math.min(lastCommitted(step), upTo)
  const isSame = index <= before.commitIndex && logs.before === logs.after
  const isCertain = checkerState.logEndKnown.has(step.server) && areAllKnown(checkerState)
  if (isSame || advancesCommit(step) || !isCertain) return 'notApplicable'
  const known = commonLength(logs.after, checkerState.properties.committed())
  const committedAsLeader = isLeader(after) && isAcknowledged(checkerState, step, index)
  if (index <= known || committedAsLeader || mayBeCommitted(checkerState, step, logs.after, index))
    return 'holds'
  const isSetHere = index > before.commitIndex && index === step.line.state?.commitIndex
  const claim = isSetHere ? `set commitIndex to ${index}` : `treats index ${index} as committed`
  const truth =
    known === 0
      ? 'no entry in its log is known to be committed'
      : `its log is known to be committed only through index ${known}`
  return { because: `${at.server} ${claim}, but ${truth}` }
}

const safetyRules = {
  TermNeverFalls: termNeverFalls,
  OneVote: oneVote,
  VoteBinds: voteBinds,
  VoteForUpToDate: voteForUpToDate,
  AsksTruly: asksTruly,
  LedByVotes: ledByVotes,
  MadeByLeader: madeByLeader,
  FromALeader: fromALeader,
  KeepsAcknowledged: keepsAcknowledged,
  AcknowledgesWhatItHas: acknowledgesWhatItHas,
  CommitsByQuorum: commitsByQuorum,
  CommitsOwnTerm: commitsOwnTerm,
  KnowsCommitted: knowsCommitted,
  OneChangeAtATime: oneChangeAtATime,
  QuorumsMeet: quorumsMeet,
  OwnTermFirst: ownTermFirst,
} as const satisfies Readonly<Record<string, StepRule>>

export type SafetyRuleName = keyof typeof safetyRules
export const safetyRuleNames = Object.keys(safetyRules) as readonly SafetyRuleName[]

/** The safety rules that a step satisfied, up to the first violation, and that violation. */
export interface SafetyRuleResults {
  readonly satisfied: readonly SafetyRuleName[]
  readonly violation?: PropertyViolation
}

/** Checks the safety rules on a step in order, stopping at the first violation. */
export const checkSafetyRules = (
  checkerState: CheckerState,
  step: ServerStep,
): SafetyRuleResults => {
  const satisfied: SafetyRuleName[] = []
  for (const rule of safetyRuleNames) {
    const result = safetyRules[rule](checkerState, step)
    if (result === 'notApplicable') continue
    if (result !== 'holds') return { satisfied, violation: { property: rule, ...result } }
    satisfied.push(rule)
  }
  return { satisfied }
}
