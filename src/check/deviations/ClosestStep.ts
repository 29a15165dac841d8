/** Handles a line that neither Raft nor a benign deviation allows. */
import {
  at,
  type FunctionValue,
  prefix,
  type SequenceValue,
  type SetValue,
} from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import { lastIndex, type ServerView } from '../observed/ServerView.ts'
import { fieldOf, hasEntry, termAt } from '../observed/Records.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import { type LineLocation, namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import {
  endsWith,
  type FieldDifference,
  LOG_FIELDS,
  observedLastIndex,
  stateDifferences,
} from '../observed/Observation.ts'
import { trueMessage } from '../principles/Messages.ts'
import {
  type Divergence,
  type Reason,
  reasonOf,
  reasonsFor,
  showView,
} from '../reasons/Divergence.ts'
import { createLineSearch, observable, rootNode, stepFrom } from '../search/CheckContext.ts'
import type { Mismatch, SearchNode } from '../search/Path.ts'
import { receivedBy, reconstructMessage } from '../search/Received.ts'
import { CLOSEST } from '../search/Strategy.ts'
import { type AcceptedLine, acceptLine } from '../state/AcceptLine.ts'
import { type CheckerState, startSearch, statesOf, viewsOf } from '../state/CheckerState.ts'
import { search } from '../state/CurrentSearch.ts'
import { deviationNamesOf, withCauseFirst } from './DeviationNames.ts'
import { setFallbackState } from './FallbackState.ts'
import { losesOwnEntries, startsMatchAtSnapshot } from './KnownDesigns.ts'
import { resynchronize } from './Resynchronize.ts'
import { blameOneField } from './WrongMessages.ts'
import { emptyStep } from '../principles/Step.ts'

/**
 * Returns the number of logged fields and messages that a path fails to match. A restart that the line does
 * not name counts for more than one field, because it resets enough of them to fit by chance.
 */
const distance = (line: TraceLine, { actions, mismatches }: SearchNode): number =>
  mismatches.reduce(
    (sum, mismatch) =>
      sum +
      (mismatch._tag === 'OtherState' ? stateDifferences(mismatch.of, line.state ?? {}).length : 1),
    actions.includes('Restart') && !namesOf(line).includes('Restart') ? 1.5 : 0,
  )

/** Returns the path with the fewest mismatches, or undefined if the line's input is not enabled. */
const closestStep = (checkerState: CheckerState, line: TraceLine): SearchNode | undefined => {
  const [closest] = search(checkerState, line, CLOSEST)
    .nodes.map((node) => ({ node, distance: distance(line, node) }))
    .toSorted(
      (a, b) => a.distance - b.distance || a.node.deviations.length - b.node.deviations.length,
    )
  return closest?.node
}

/** The variables that only a restart or a received message can decrease. */
const GROWING_FIELDS = ['currentTerm', 'commitIndex', 'lastApplied', ...LOG_FIELDS]

/**
 * Returns the state differences that a disabled action could not have caused even if it were
 * enabled. They get their own name, so that accepting the disabled action does not accept them.
 */
const decreasesOf = (checkerState: CheckerState, line: TraceLine): readonly Reason[] => {
  const { context } = checkerState
  const actions = namesOf(line)
  if (receivedBy(line) !== undefined || actions.includes('Restart')) return []
  const isDecrease = ({ field, direction }: FieldDifference): boolean =>
    GROWING_FIELDS.includes(field) && (direction === 'lower' || direction === 'shorter')
  const [differences = []] = startSearch(checkerState, line)
    .starts.map((node) => stateDifferences(observable(context, node), line.state ?? {}))
    .map((all) => all.filter(isDecrease))
    .toSorted((a, b) => a.length - b.length)
  return differences.length === 0 ? [] : [{ _tag: 'OtherState', actions, differences }]
}

export const distinctByName = (all: Divergence['unexplained']): Divergence['unexplained'] =>
  all.filter(({ name }, k) => all.findIndex((other) => other.name === name) === k)

/**
 * Describes the latest line, or the header before any line.
 *
 * @param differences the reasons that become the line's unexplained deviations
 * @param views the server's possible states before the line
 */
export const divergenceAt = (
  checkerState: CheckerState,
  { server, line }: LineLocation,
  reasons: readonly Reason[],
  differences: readonly Reason[],
  views = viewsOf(checkerState, server),
): Divergence => {
  const { context, initial, events: event } = checkerState
  const before = views.slice(0, 1).flatMap(showView)
  const atStart = new Map(
    showView(context.viewOf(initial[0] ?? [], context.vocabulary.server(server))),
  )
  const named = differences.flatMap((reason) =>
    deviationNamesOf(reason).map((name) => ({ name, reason: withCauseFirst(reason, name) })),
  )
  return {
    server,
    line,
    event,
    before,
    reasons,
    fitting: views.length,
    asAtStart: before.filter(([name, value]) => atStart.get(name) === value).map(([name]) => name),
    unexplained: distinctByName(named),
  }
}

/** Returns true if the sender of `m` logs its sends, and the principles would have let it send `m`. */
const fitsSender = (checkerState: CheckerState, m: ObservedMessage): boolean => {
  const { context } = checkerState
  const { type, source, term } = m
  if (source === undefined || term === undefined) return false
  const sender = context.vocabulary.server(source)
  const record = context.terms.get(sender, type === 'PreVoteRequest' ? term - 1 : term)
  if (record === undefined || record.unloggedSender !== undefined) return false
  const past = record.asFollower && context.stateOf(record.asFollower, sender)
  return [...statesOf(checkerState, source), past].some(
    (state) => state && trueMessage(emptyStep(context, source, state), m),
  )
}

/**
 * Drops the comparison with another message if only the send is missing. An unlogged heartbeat, for
 * example, differs from the previous request, but none of its fields is wrong.
 */
const blameMissingSend = (checkerState: CheckerState, reason: Reason): Reason =>
  reason._tag === 'NeverSent' && fitsSender(checkerState, reason.message)
    ? { _tag: 'NeverSent', message: reason.message, fitsSender: true }
    : reason

/** Returns true for a wrong role, which is reported first because it causes the wrong sends. */
const hasOtherRole = (reason: Reason): boolean =>
  reason._tag === 'OtherState' && reason.differences.some(({ field }) => field === 'role')

/** Returns true if `reason` is a message that the line's step did not send because of a crash. */
const isPreventedSend = (line: TraceLine, reason: Reason): boolean =>
  line.interrupted === true && reason._tag === 'SendsOther' && reason.differences.length === 0

/**
 * Returns true if a line declares that a server lost its disk after its removal was committed. That is how
 * operators replace a server, whereas the disk of a member is something that Raft relies on.
 */
const wipesRemovedServer = (checkerState: CheckerState, line: TraceLine): boolean => {
  const { context, committed, states } = checkerState
  if (line.diskLost !== true) return false
  const { evaluate, viewOf, vocabulary } = context
  const isMember = (configuration: Value): boolean =>
    (evaluate('Members', [configuration]) as SetValue).items.includes(
      vocabulary.server(line.server),
    )
  const lastRemovalIn = (log: SequenceValue): number => {
    const index = evaluate('LastConfigurationIn', [log]) as number
    return index > 0 && isMember(fieldOf(at(log, index) as FunctionValue, 'configuration'))
      ? lastRemovalIn(prefix(log, index - 1))
      : index
  }
  const removal = lastRemovalIn(committed)
  if (removal === 0) return false
  const hasRejoined = (i: Value, state: State): boolean => {
    const end = [i, lastIndex(viewOf(state, i))]
    const index = evaluate('LatestConfigurationIndex', end, state) as number
    return index > removal && isMember(evaluate('LatestConfiguration', end, state))
  }
  const isStillOut =
    removal === evaluate('LastConfigurationIn', [committed]) &&
    ![...states].some(([i, possible]) => possible.some((state) => hasRejoined(i, state)))
  // In a merge of per-server files, the others may be ahead of this line, and may have added the
  // server again. That is harmless if it has stored no entry and voted for no other server since.
  const hasNotTakenPart = (view: ServerView): boolean =>
    lastIndex(view) <= removal &&
    (view.currentTerm <= termAt(committed, removal) ||
      view.votedFor === vocabulary.server(line.server))
  const isMerged = context.header.order === 'per-server'
  return isStillOut || (isMerged && viewsOf(checkerState, line.server).every(hasNotTakenPart))
}

const LOSSES: readonly string[] = ['lower', 'shorter', 'cleared']

/** Returns true if a state differs from the expected one only in having lost something. */
const isLoss = (reason: Reason): boolean =>
  reason._tag === 'OtherState' &&
  reason.differences.every(
    ({ field, direction }) => field === 'configuration' || LOSSES.includes(direction),
  )

/** Returns true if the server already had every entry that the line shows. A shorter log can have new ones. */
const showsOnlyOldEntries = (
  { context }: CheckerState,
  { state = {} }: TraceLine,
  node: SearchNode,
): boolean => {
  const old = context.fullLogOf(node)
  const { log = [], logTail, lastLogTerm, snapshot = {} } = state
  const last = observedLastIndex(state) ?? old.length
  return (
    hasEntry(old, snapshot.lastIncludedIndex ?? 0, snapshot.lastIncludedTerm) &&
    (lastLogTerm === 0 || hasEntry(old, last, lastLogTerm)) &&
    endsWith(prefix(old, Math.min(last, old.length)), logTail?.entries ?? log)
  )
}

/** Returns the name of the known design that a deviation belongs to, or else the given name. */
const specificName = (
  checkerState: CheckerState,
  line: TraceLine,
  closest: SearchNode,
  name: string,
): string => {
  if (name.endsWith('.matchIndex-higher') && startsMatchAtSnapshot(line, closest))
    return name.replace(/higher$/, 'at-snapshot')
  const isOwnLoss =
    name === 'Restart.log-shorter' &&
    losesOwnEntries(checkerState.context, line, closest) &&
    showsOnlyOldEntries(checkerState, line, closest)
  return isOwnLoss ? 'Restart.own-entries-lost' : name
}

/**
 * Names the differences between a line and the closest valid step. Returns the end of that step as `closest`.
 *
 * @param mismatches the reasons why the search with Raft alone failed
 */
export const compareWithClosest = (
  checkerState: CheckerState,
  { line, number }: NumberedLine,
  mismatches: readonly Mismatch[],
) => {
  const { spec, context } = checkerState
  const [state = []] = statesOf(checkerState, line.server)
  const unmatched = createLineSearch(context, line, 0)
  const closest = closestStep(checkerState, line) ?? rootNode(unmatched, state)
  const failures = reasonsFor(spec, mismatches, line)
  const step = stepFrom(unmatched, closest)
  const blamed = closest.mismatches.map((mismatch) => blameOneField(spec, step, mismatch))
  const differences = closest.mismatches
    .map((mismatch, k) => blamed[k] ?? reasonOf(spec, mismatch, line))
    .toSorted((a, b) => Number(hasOtherRole(b)) - Number(hasOtherRole(a)))
  const fallback: Reason = failures[0] ?? {
    _tag: 'OtherState',
    actions: namesOf(line),
    differences: [],
  }
  const all = differences.length > 0 ? differences : [fallback, ...decreasesOf(checkerState, line)]
  const isWiped =
    wipesRemovedServer(checkerState, line) && showsOnlyOldEntries(checkerState, line, closest)
  // Without a closest step, nothing has been compared with the logged state, so a crash excuses nothing.
  const isExcused = (reason: Reason): boolean =>
    (differences.length > 0 && isPreventedSend(line, reason)) || (isWiped && isLoss(reason))
  // The specification's own objections would include the benign parts of the line, or of its wrong message.
  const isPartlySafe = closest.deviations.length > 0 || blamed.some((each) => each !== undefined)
  const divergence = divergenceAt(
    checkerState,
    { server: line.server, line: number },
    isPartlySafe && differences.length > 0 ? differences : failures,
    all
      .filter((reason) => !isExcused(reason))
      .map((reason) => blameMissingSend(checkerState, reason)),
  )
  const unexplained = divergence.unexplained.map(({ name, reason }) => ({
    name: specificName(checkerState, line, closest, name),
    reason,
  }))
  return { divergence: { ...divergence, unexplained }, closest }
}

/** Advances past an unexplained line, using the state that it logs. Returns that state as `node`. */
export const acceptDeviatingLine = (
  checkerState: CheckerState,
  numbered: NumberedLine,
  closest: SearchNode,
): AcceptedLine & { readonly node: SearchNode } => {
  const { context } = checkerState
  const { line, number } = numbered
  // The line's messages count as sent, so that they cause no further deviations.
  const unsent = closest.mismatches.some(({ _tag }) => _tag === 'NeverSent') && receivedBy(line)
  const received = unsent && reconstructMessage(context, unsent)
  if (received) context.sent.addDivergent(received)
  const { node, fallbackState, sent } = resynchronize(checkerState, closest, line)
  setFallbackState(checkerState, line, fallbackState, [node])
  const nodes = [line.sent === undefined ? node : { ...node, sent: [] }]
  const accepted = acceptLine(checkerState, numbered, { nodes, received: [] })
  for (const message of sent) {
    context.sent.addDivergent(message)
    context.links?.sent(message, number)
  }
  return { ...accepted, node }
}
