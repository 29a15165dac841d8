/** The benign deviations in which an action has another outcome than in the specification. */
import type { ActionName } from '../../raft/Actions.ts'
import {
  type FunctionValue,
  prefix,
  type SequenceValue,
  type SetValue,
} from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import type { ObservedEntry, ObservedMessage } from '../../trace/Observed.ts'
import { matchesEntry, observedLastIndex } from '../observed/Observation.ts'
import { field, fieldOf, numberAt, textOf } from '../observed/Records.ts'
import {
  durableIndex,
  lastIncluded,
  lastIndex,
  peerIndex,
  termOfEntry,
} from '../observed/ServerView.ts'
import type { BenignDeviation } from './Catalog.ts'
import type { ActionOutcome, Situation } from './CatalogContext.ts'

/** An attempt to take an action. */
export interface AttemptedAction extends Situation {
  readonly action: ActionName
  readonly args: readonly Value[]
  /** The outcome in the specification, or undefined if the action is not enabled. */
  readonly expected: ActionOutcome | undefined
}

/** Returns the outcome of a benign deviation, or undefined if its condition does not hold. */
type Variant = (attempt: AttemptedAction) => ActionOutcome | undefined

/** Returns the message that the action handles. */
const messageOf = ({ args }: AttemptedAction): FunctionValue => args[0] as FunctionValue

const isCurrent = (attempt: AttemptedAction): boolean =>
  numberAt(messageOf(attempt), 'term') === attempt.view.currentTerm

/** Returns a field of the response that the specification sends, if it sends one. */
const responseField = ({ expected }: AttemptedAction, name: string): Value | undefined => {
  const response = expected?.sends[0]
  return response && field(response, name)
}

/** Returns a response to the handled message. Fields that are not given have neutral values. */
const respond = (attempt: AttemptedAction, fields: ObservedMessage): readonly FunctionValue[] => [
  attempt.context.vocabulary.response({
    source: attempt.line.server,
    dest: textOf(fieldOf(messageOf(attempt), 'source')) ?? '',
    term: attempt.view.currentTerm,
    ...fields,
  }),
]

/** Handles the AppendEntries request as if it were a heartbeat that follows entry `index`. */
const handleAsHeartbeat = (attempt: AttemptedAction, index: number, term = 0) => {
  const { context, action, state } = attempt
  const fields = { prevLogIndex: index, prevLogTerm: term, entries: [], leaderCommit: 0 }
  const heartbeat = context.vocabulary.withObservedFields(messageOf(attempt), fields)
  return heartbeat && context.run(action, [heartbeat], state)
}

/** Returns `state` with another log, whose write has started. */
const withLog = ({ context, server }: Situation, state: State, log: SequenceValue): State => {
  const { stored } = context.viewOf(state, server)
  const { interner } = context.vocabulary
  return context.put(state, server, {
    log,
    stored: stored.length === 0 ? stored : interner.append(stored, log),
  })
}

const denyVote: Variant = (attempt) => {
  const { action, state, expected } = attempt
  const type = action === 'HandlePreVoteRequest' ? 'PreVoteResponse' : 'RequestVoteResponse'
  return expected === undefined || responseField(attempt, 'voteGranted') === false
    ? undefined
    : { state, sends: respond(attempt, { type, voteGranted: false }) }
}

const disregardVoteRequest: Variant = (attempt) => {
  const { context, server, state, view, expected } = attempt
  const record = context.terms.get(server, view.currentTerm)
  const knowsLeader = textOf(view.role) === 'Leader' || (record?.acknowledged ?? -1) >= 0
  return expected === undefined && knowsLeader
    ? { state, sends: respond(attempt, { type: 'RequestVoteResponse', voteGranted: false }) }
    : undefined
}

const grantPreVote: Variant = (attempt) => {
  const { context, server, state, view } = attempt
  const request = messageOf(attempt)
  const term = numberAt(request, 'term')
  return responseField(attempt, 'voteGranted') === false &&
    term >= view.currentTerm &&
    context.evaluate('UpToDate', [request, server], state) === true
    ? { state, sends: respond(attempt, { type: 'PreVoteResponse', term, voteGranted: true }) }
    : undefined
}

const stepDown: Variant = (attempt) => {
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

/** Returns the entry at `index` as far as the line's state or sent requests show it. */
const shownEntry = ({ line, view }: Situation, index: number): ObservedEntry | undefined => {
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

/** Returns the state in which a new leader has appended `entry` as its first entry. */
export const withFirstEntry = (situation: Situation, state: State, entry: Value): State =>
  withLog(situation, state, situation.context.vocabulary.interner.append(situation.view.log, entry))

const startTermWith = (attempt: AttemptedAction, entry: Value): ActionOutcome | undefined => {
  const { expected, view } = attempt
  const shown = shownEntry(attempt, lastIndex(view) + 1)
  return expected !== undefined && shown !== undefined && matchesEntry(entry, shown)
    ? { state: withFirstEntry(attempt, expected.state, entry), sends: [] }
    : undefined
}

const startWithNoOp: Variant = (attempt) => {
  const { vocabulary, options } = attempt.context
  const noOp = vocabulary.entry(attempt.view.currentTerm, vocabulary.nil)
  return options.LeaderNoOp ? undefined : startTermWith(attempt, noOp)
}

const startWithConfiguration: Variant = (attempt) =>
  shownEntry(attempt, lastIndex(attempt.view) + 1)?.configuration === undefined
    ? undefined
    : startTermWith(attempt, repeatedConfiguration(attempt))

const acknowledgeCommitIndex: Variant = (attempt) => {
  const { view } = attempt
  return isCurrent(attempt) && numberAt(messageOf(attempt), 'prevLogIndex') < view.commitIndex
    ? handleAsHeartbeat(attempt, view.commitIndex, termOfEntry(view, view.commitIndex))
    : undefined
}

const understateMatchIndex: Variant = (attempt) => {
  const { context, line, expected } = attempt
  const matchIndex = line.sent?.find((m) => m.matchIndex !== undefined)?.matchIndex ?? Infinity
  const [response] = expected?.sends ?? []
  if (expected === undefined || response === undefined) return undefined
  const lower =
    matchIndex < numberAt(response, 'matchIndex') &&
    context.vocabulary.withObservedFields(response, { matchIndex })
  return lower ? { state: expected.state, sends: [lower] } : undefined
}

/** The first half of a delayed acknowledgment. `TruthfulMessages.ts` allows the second half. */
const withholdAcknowledgment: Variant = (attempt) => {
  const { context, server, expected } = attempt
  if (expected === undefined || responseField(attempt, 'success') !== true) return undefined
  const after = context.viewOf(expected.state, server)
  return durableIndex(after) < lastIndex(after) ? { state: expected.state, sends: [] } : undefined
}

const rejectInSnapshot: Variant = (attempt) => {
  const { view } = attempt
  const index = numberAt(messageOf(attempt), 'prevLogIndex')
  return isCurrent(attempt) && index > 0 && index <= lastIncluded(view)
    ? handleAsHeartbeat(attempt, lastIndex(view) + 1)
    : undefined
}

const truncateOnRejection: Variant = (attempt) => {
  const { view, expected } = attempt
  const index = numberAt(messageOf(attempt), 'prevLogIndex')
  const conflicts = isCurrent(attempt) && responseField(attempt, 'success') === false
  if (expected === undefined || !conflicts || index <= view.commitIndex || index > lastIndex(view))
    return undefined
  const log = prefix(view.log, index - 1 - lastIncluded(view))
  return { ...expected, state: withLog(attempt, expected.state, log) }
}

const acknowledgeSnapshotAsEntries: Variant = (attempt) => {
  const { context, server, line, expected } = attempt
  if (expected === undefined || responseField(attempt, 'done') !== true) return undefined
  // A follower that already has the snapshot's entries may acknowledge its commitIndex instead.
  const { commitIndex } = context.viewOf(expected.state, server)
  const matchIndex = line.sent?.some((m) => m.matchIndex === commitIndex)
    ? commitIndex
    : numberAt(messageOf(attempt), 'lastIncludedIndex')
  const sends = respond(attempt, { type: 'AppendEntriesResponse', success: true, matchIndex })
  return { state: expected.state, sends }
}

const commitStoredByAll: Variant = ({ context, server, state, view, args, expected }) => {
  const index = args[1] as number
  if (expected !== undefined || textOf(view.role) !== 'Leader') return undefined
  if (index <= view.commitIndex || index > durableIndex(view)) return undefined
  const configuration = context.evaluate('ConfigurationOf', [server], state)
  const voters = context.evaluate('Voters', [configuration], state) as SetValue
  return voters.items.every((j) => j === server || peerIndex(view.matchIndex, j) >= index)
    ? { state: context.put(state, server, { commitIndex: index }), sends: [] }
    : undefined
}

/**
 * Returns the states in which a restarted server has recovered an earlier commitIndex: the logged
 * one or, if the line logs none, the highest one.
 */
export const withRecoveredCommit = (situation: Situation, atLeast = 0): readonly State[] => {
  const { context, server, state, view, line } = situation
  const highest = Math.min(Math.max(context.terms.highestCommit(server), atLeast), lastIndex(view))
  const commitIndex = Math.min(line.state?.commitIndex ?? highest, highest)
  return commitIndex > view.commitIndex ? [context.put(state, server, { commitIndex })] : []
}

const keepCommitIndex: Variant = (attempt) => {
  const { context, server, expected } = attempt
  if (expected === undefined) return undefined
  const restarted = {
    ...attempt,
    state: expected.state,
    view: context.viewOf(expected.state, server),
  }
  const [state] = withRecoveredCommit(restarted, attempt.view.commitIndex)
  return state && { state, sends: [] }
}

const snapshotBeforeLastApplied: Variant = ({ context, line, server, state, view }) => {
  const index = line.state?.snapshot?.lastIncludedIndex ?? Infinity
  const { lastApplied } = view
  if (index >= lastApplied) return undefined
  const taken = context.run(
    'TakeSnapshot',
    [server],
    context.put(state, server, { lastApplied: index }),
  )
  return taken && { ...taken, state: context.put(taken.state, server, { lastApplied }) }
}

type NamedVariants = Partial<Record<BenignDeviation, Variant>>

/** The benign variants of each action. If several match a line, the first one names it. */
const VARIANTS: Partial<Record<ActionName, NamedVariants>> = {
  HandleRequestVoteRequest: {
    'vote-denied-without-need': denyVote,
    'vote-request-disregarded': disregardVoteRequest,
  },
  HandlePreVoteRequest: {
    'vote-denied-without-need': denyVote,
    'pre-vote-granted-without-need': grantPreVote,
  },
  HandleRequestVoteResponse: { 'candidate-steps-down': stepDown },
  HandlePreVoteResponse: { 'candidate-steps-down': stepDown },
  BecomeLeader: {
    'term-starts-with-no-op': startWithNoOp,
    'term-starts-with-configuration': startWithConfiguration,
  },
  HandleAppendEntriesRequest: {
    'commit-index-acknowledged': acknowledgeCommitIndex,
    'match-index-understated': understateMatchIndex,
    'acknowledgment-delayed': withholdAcknowledgment,
    'append-rejected-in-snapshot': rejectInSnapshot,
    'conflict-truncated-on-rejection': truncateOnRejection,
  },
  HandleInstallSnapshotRequest: {
    'snapshot-acknowledged-as-entries': acknowledgeSnapshotAsEntries,
  },
  AdvanceCommitIndex: { 'earlier-term-committed-by-all': commitStoredByAll },
  Restart: { 'commit-index-recovered': keepCommitIndex },
  TakeSnapshot: { 'snapshot-before-last-applied': snapshotBeforeLastApplied },
}

export interface VariantOutcome extends ActionOutcome {
  readonly benign: readonly BenignDeviation[]
}

const isRejection = (message: FunctionValue): boolean =>
  field(message, 'voteGranted') === false ||
  field(message, 'success') === false ||
  (field(message, 'done') === false &&
    field(message, 'data') === undefined &&
    numberAt(message, 'offset') === 0)

/** Returns every outcome of an action that the catalog allows in addition to the expected one. */
export const variantsOf = (attempt: AttemptedAction): readonly VariantOutcome[] => {
  const { action, expected, line } = attempt
  const variants = Object.entries(VARIANTS[action] ?? {}).flatMap(([name, variant]) => {
    const outcome = variant(attempt)
    return outcome === undefined ? [] : [{ ...outcome, benign: [name as BenignDeviation] }]
  })
  if (line.sent === undefined) return variants
  const silent = [...(expected ? [{ ...expected, benign: [] }] : []), ...variants]
    .filter(({ sends }) => sends.some(isRejection))
    .map(({ state, benign }): VariantOutcome => ({
      state,
      sends: [],
      benign: [...benign, 'rejection-omitted'],
    }))
  return [...variants, ...silent]
}
