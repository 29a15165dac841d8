/** The benign variants of the actions that elect a leader. */
import { at, type FunctionValue, type SetValue } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import type { ObservedEntry } from '../../trace/Observed.ts'
import { matchesEntry, observedLastIndex } from '../observed/Observation.ts'
import { field, fieldOf, numberAt, termAt, textOf } from '../observed/Records.ts'
import { lastIncluded, lastIndex } from '../observed/ServerView.ts'
import { preVoterOf } from '../sent/TermRecords.ts'
import {
  type ActionInSearch,
  isCurrent,
  messageOf,
  respond,
  responseField,
  type ActionVariant,
  withLog,
} from './ActionInSearch.ts'
import type { ActionOutcome, Situation } from './CatalogContext.ts'

export const denyVote: ActionVariant = (attempt) => {
  const { action, state, expected, line, view } = attempt
  // Without `sent`, a denial looks like a granted vote that the server forgot to record. Assume a
  // denial only if the server was already in this term, where it may know the leader.
  const isNewTerm = attempt.context.terms.get(attempt.server, view.currentTerm) === undefined
  if (line.sent === undefined && action === 'HandleRequestVoteRequest' && isNewTerm)
    return undefined
  const type = action === 'HandlePreVoteRequest' ? 'PreVoteResponse' : 'RequestVoteResponse'
  return expected === undefined || responseField(attempt, 'voteGranted') === false
    ? undefined
    : { state, sends: respond(attempt, { type, voteGranted: false }) }
}

export const repeatVote: ActionVariant = (attempt) =>
  responseField(attempt, 'voteGranted') === false &&
  isCurrent(attempt) &&
  attempt.view.votedFor === fieldOf(messageOf(attempt), 'source')
    ? {
        state: attempt.state,
        sends: respond(attempt, { type: 'RequestVoteResponse', voteGranted: true }),
      }
    : undefined

/**
 * Ignoring a learner's term protects no leader, because the learner rejects the next heartbeat with
 * that term. It is the symptom of hashicorp/raft#524, so it is not benign.
 */
export const disregardVoteRequest: ActionVariant = (attempt) => {
  const { context, server, state, view, expected } = attempt
  const configuration = context.evaluate('ConfigurationOf', [server], state) as FunctionValue
  const learners = fieldOf(configuration, 'learners') as SetValue
  if (learners.items.includes(fieldOf(messageOf(attempt), 'source'))) return undefined
  const record = context.terms.get(server, view.currentTerm)
  const knowsLeader = textOf(view.role) === 'Leader' || record?.hasResponded === true
  return expected === undefined && knowsLeader
    ? { state, sends: respond(attempt, { type: 'RequestVoteResponse', voteGranted: false }) }
    : undefined
}

export const grantPreVote: ActionVariant = (attempt) => {
  const { context, server, state, view } = attempt
  const request = messageOf(attempt)
  const term = numberAt(request, 'term')
  return responseField(attempt, 'voteGranted') === false &&
    term >= view.currentTerm &&
    context.evaluate('UpToDate', [request, server], state) === true
    ? { state, sends: respond(attempt, { type: 'PreVoteResponse', term, voteGranted: true }) }
    : undefined
}

export const ignorePreVoteDenial: ActionVariant = (attempt) =>
  numberAt(messageOf(attempt), 'term') > attempt.view.currentTerm &&
  field(messageOf(attempt), 'voteGranted') === false
    ? { state: attempt.state, sends: [] }
    : undefined

/** Treats the grant like a denial, which tells the pre-candidate that the term has begun. */
export const adoptPreVoteTerm: ActionVariant = (attempt) => {
  const { context, state } = attempt
  const grant = messageOf(attempt)
  const hasBegun =
    context.terms.get(fieldOf(grant, 'source'), numberAt(grant, 'term')) !== undefined
  const denial = context.vocabulary.withObservedFields(grant, { voteGranted: false })
  return field(grant, 'voteGranted') === true && hasBegun && denial !== undefined
    ? context.run('UpdateTerm', [denial], state)
    : undefined
}

/**
 * The previous round of pre-votes asked about the term that is now the current one. An older pre-vote
 * counts only if a line shows its arrival, because nearly every voter has granted one at some time.
 */
export const countStalePreVotes: ActionVariant = ({
  context,
  line,
  server,
  state,
  view,
  expected,
}) => {
  if (expected !== undefined || textOf(view.role) !== 'PreCandidate') return undefined
  const { vocabulary, sent, terms } = context
  const grant = {
    type: 'PreVoteResponse',
    dest: line.server,
    term: view.currentTerm,
    voteGranted: true,
  } as const
  const arrived = [
    preVoterOf(line, view),
    ...(terms.get(server, view.currentTerm)?.preVoters ?? []),
  ]
  const stale = vocabulary
    .peersOf(server)
    .filter(
      (j) =>
        arrived.includes(textOf(j)) ||
        sent.has(vocabulary.response({ ...grant, source: textOf(j) ?? '' })),
    )
  const votesGranted = vocabulary.interner.set([...view.votesGranted.items, ...stale])
  return context.run('BecomeCandidate', [server], context.put(state, server, { votesGranted }))
}

/** Starts a candidate's next election as if every server had granted its pre-vote. */
export const retryElection: ActionVariant = ({ context, server, view, expected }) => {
  if (expected === undefined || textOf(view.role) !== 'Candidate') return undefined
  const { interner, servers } = context.vocabulary
  const polled = context.put(expected.state, server, { votesGranted: interner.set([...servers]) })
  return context.run('BecomeCandidate', [server], polled)
}

/** Returns true unless the sender is known to have appended no change through `index` in its term. */
const mayHaveChangedMembership = (attempt: ActionInSearch, index: number): boolean => {
  const { currentTerm } = attempt.view
  const log = attempt.context.sent.leaderLog(fieldOf(messageOf(attempt), 'source'), currentTerm)
  if (log === undefined || index > log.length) return true
  for (let k = index; k > 0 && termAt(log, k) === currentTerm; k--)
    if (field(at(log, k) as FunctionValue, 'configuration') !== undefined) return true
  return false
}

/**
 * A new configuration could turn the candidate's votes into a quorum, so it must stay the same.
 * Changes from the leader's own term are unsafe even if they cancel out: the snapshot makes the
 * candidate's log up to date for voters that took no part in the leader's election. A pre-candidate
 * is not affected, because it campaigns for the next term.
 */
export const continueCampaign: ActionVariant = (attempt) => {
  const { context, server, state, view, expected } = attempt
  if (expected === undefined || !isCurrent(attempt) || textOf(view.role) === 'Follower')
    return undefined
  const installed = lastIncluded(context.viewOf(expected.state, server))
  if (textOf(view.role) === 'Candidate' && mayHaveChangedMembership(attempt, installed))
    return undefined
  const configurationIn = (each: State) => context.evaluate('ConfigurationOf', [server], each)
  const { role, votesGranted, leadershipTransfer, heardFromLeader } = view
  const candidate = { role, votesGranted, leadershipTransfer, heardFromLeader }
  return configurationIn(expected.state) === configurationIn(state)
    ? { ...expected, state: context.put(expected.state, server, candidate) }
    : undefined
}

export const stepDown: ActionVariant = (attempt) => {
  const { context, server, view, action, expected } = attempt
  const role = action === 'HandlePreVoteResponse' ? 'PreCandidate' : 'Candidate'
  const isDenied = field(messageOf(attempt), 'voteGranted') === false && isCurrent(attempt)
  if (expected === undefined || !isDenied || textOf(view.role) !== role) return undefined
  const { interner } = context.vocabulary
  const follower = {
    role: interner.string('Follower'),
    votesGranted: interner.emptySet,
    leadershipTransfer: false,
  }
  return { state: context.put(expected.state, server, follower), sends: [] }
}

/** Steps down as for a response from a later term, but keeps the term and the vote. */
export const resign: ActionVariant = ({ context, line, server, state, view }) => {
  if (context.options.CheckQuorum || textOf(view.role) !== 'Leader') return undefined
  const alone = context.vocabulary.interner.set([server])
  const configuration = context.evaluate('ConfigurationOf', [server], state)
  if (context.evaluate('IsQuorum', [alone, configuration], state) === true) return undefined
  const { currentTerm, votedFor } = view
  const later = context.vocabulary.response({
    ...{ type: 'AppendEntriesResponse', source: line.server, dest: line.server },
    term: currentTerm + 1,
  })
  const deposed = context.run('UpdateTerm', [later], state)
  return (
    deposed && { ...deposed, state: context.put(deposed.state, server, { currentTerm, votedFor }) }
  )
}

/** Returns the entry at `index` as far as the line's state or sent requests show it. */
export const shownEntry = ({ line, view }: Situation, index: number): ObservedEntry | undefined => {
  const { logTail, log } = line.state ?? {}
  const sent = line.sent?.find(
    ({ prevLogIndex, entries }) => prevLogIndex === index - 1 && entries?.length,
  )
  const isInLog = (observedLastIndex(line.state, lastIncluded(view)) ?? 0) >= index
  return (
    logTail?.entries[index - logTail.from] ??
    log?.[index - 1 - lastIncluded(view)] ??
    sent?.entries?.[0] ??
    (isInLog ? {} : undefined)
  )
}

/** Returns the entry with which a leader repeats its configuration. */
export const repeatedConfiguration = ({ context, server, state, view }: Situation): Value =>
  context.vocabulary.interner.record([
    ['term', view.currentTerm],
    ['configuration', context.evaluate('LatestConfiguration', [server, lastIndex(view)], state)],
  ])

/** Returns the state in which a leader has appended `entry`. */
export const withEntry = (situation: Situation, state: State, entry: Value): State =>
  withLog(situation, state, situation.context.vocabulary.interner.append(situation.view.log, entry))

const startTermWith = (attempt: ActionInSearch, entry: Value): ActionOutcome | undefined => {
  const { expected, view } = attempt
  const shown = shownEntry(attempt, lastIndex(view) + 1)
  return expected !== undefined && shown !== undefined && matchesEntry(entry, shown)
    ? { state: withEntry(attempt, expected.state, entry), sends: [] }
    : undefined
}

export const startWithNoOp: ActionVariant = (attempt) => {
  const { vocabulary, options } = attempt.context
  const noOp = vocabulary.entry(attempt.view.currentTerm, vocabulary.nil)
  return options.LeaderNoOp ? undefined : startTermWith(attempt, noOp)
}

export const startWithConfiguration: ActionVariant = (attempt) =>
  shownEntry(attempt, lastIndex(attempt.view) + 1)?.configuration === undefined
    ? undefined
    : startTermWith(attempt, repeatedConfiguration(attempt))

export const replaceChangeByNoOp: ActionVariant = (attempt) => {
  const { context, server, state, view } = attempt
  return shownEntry(attempt, lastIndex(view) + 1)?.value === null
    ? context.run('ClientRequest', [server, context.vocabulary.nil], state)
    : undefined
}

/** Covers a recorder that sees only the new entry, and so logs the replaced change as a ClientRequest. */
export const replaceUnloggedChangeByNoOp: ActionVariant = (attempt) => {
  const { SingleServerChanges, JointConsensus } = attempt.context.options
  return (SingleServerChanges || JointConsensus) && attempt.line.args?.v === undefined
    ? replaceChangeByNoOp(attempt)
    : undefined
}
