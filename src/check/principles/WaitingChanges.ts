/**
 * Follows a membership change from the step that postpones it to the step that appends it (principle 5). The
 * specification has no variable for a waiting request, so the checker remembers the requests itself.
 */
import deepEqual from 'deep-eql'
import { CHANGE_ACTIONS } from '../../progress/Reconfiguration.ts'
import { type ActionName, actions } from '../../raft/Actions.ts'
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import { namesOf } from '../../trace/RaftTrace.ts'
import { matchesRecord } from '../observed/Observation.ts'
import { field, fieldOf, textOf } from '../observed/Records.ts'
import { lastIndex, peerIndex } from '../observed/ServerView.ts'
import { acknowledgedBy } from '../sent/TermRecords.ts'
import {
  append,
  entryWith,
  isSettled,
  isTooEarlyForChange,
  isUsualMoment,
  keepingLastVoter,
  latestSets,
  nextEntryShown,
  requestedBy,
  type ServerSets,
  votersIn,
  withDemotions,
  without,
} from './Entries.ts'
import { hasRole, type PartialStep, viewAtStart, type WaitingChange } from './Step.ts'

/** The number of waiting requests kept per server. A rejected request looks the same, and never ends. */
const MAX_WAITING = 16

/** Returns the logged argument of a request, or else each argument that can lead to `newVoters`. */
const argumentsOf = (
  { context: { vocabulary } }: PartialStep,
  { action, args = {} }: WaitingChange,
  newVoters: readonly Value[],
): readonly Value[] => {
  if (actions[action].parameters.includes('j'))
    return args.j === undefined ? vocabulary.servers : [vocabulary.server(args.j)]
  if (args.newVoters !== undefined) return [vocabulary.serverSet(args.newVoters)]
  return newVoters.length > 0 ? [vocabulary.interner.set([...newVoters])] : []
}

/** Returns true if a configuration is the result of a request, or is the joint one that leads to it. */
const fulfills = (step: PartialStep, sets: ServerSets, action: ActionName, argument: Value) => {
  const final =
    sets.newVoters.length > 0 ? { ...sets, voters: sets.newVoters, newVoters: [] } : sets
  return entryWith(step, requestedBy(action, argument, final)) === entryWith(step, final)
}

const setsAtStart = (step: PartialStep): ServerSets =>
  latestSets({ ...step, state: step.start, view: viewAtStart(step) })

/** Returns the requests without the first one that the step has carried out. */
const withoutEnded = (step: PartialStep, waiting: readonly WaitingChange[]) => {
  if (waiting.length === 0 || viewAtStart(step).log === step.view.log) return waiting
  const [before, after] = [setsAtStart(step), latestSets(step)]
  const ended = waiting.findIndex((change) =>
    argumentsOf(step, change, after.newVoters).some(
      (argument) =>
        !fulfills(step, before, change.action, argument) &&
        fulfills(step, after, change.action, argument),
    ),
  )
  return ended < 0 ? waiting : waiting.toSpliced(ended, 1)
}

/**
 * Returns a server's waiting requests after a step that matches its line.
 *
 * @param postponedAt the number of the line, if it may postpone a request
 */
export const waitingAfter = (step: PartialStep, postponedAt: number | undefined) => {
  const { context, line } = step
  const waiting = withoutEnded(step, context.waitingChanges.get(line.server) ?? [])
  const action = namesOf(line).find((name) => CHANGE_ACTIONS.includes(name))
  if (postponedAt === undefined || action === undefined) return waiting
  const { args } = line
  // A client that retries a rejected request still asks for only one change.
  const others = waiting.filter(
    (each) => !args || !deepEqual([each.action, each.args], [action, args]),
  )
  const awaitsCatchUp = !isTooEarlyForChange(step, action)
  return [...others, { action, args, line: postponedAt, awaitsCatchUp }].slice(-MAX_WAITING)
}

/** A configuration that a leader has appended in place of the ones that were requested. */
export interface UnrequestedChange {
  readonly appended: Readonly<Record<keyof ServerSets, readonly string[]>>
  readonly requests: readonly WaitingChange[]
}

/** Returns the configuration that the step appends, if requests are waiting and it carries out none of them. */
export const unrequestedChangeOf = (step: PartialStep): UnrequestedChange | undefined => {
  const requests = step.context.waitingChanges.get(step.line.server) ?? []
  if (requests.length === 0 || withoutEnded(step, requests) !== requests) return undefined
  const sets = latestSets(step)
  if (entryWith(step, sets) === entryWith(step, setsAtStart(step))) return undefined
  const idsIn = (name: keyof ServerSets) => sets[name].flatMap((j) => textOf(j) ?? [])
  return {
    appended: {
      voters: idsIn('voters'),
      newVoters: idsIn('newVoters'),
      learners: idsIn('learners'),
    },
    requests,
  }
}

/** A configuration that a waiting request asks for. */
interface Requested {
  readonly change: WaitingChange
  readonly argument: Value
  readonly sets: ServerSets
}

const shownNewVoters = (step: PartialStep): readonly Value[] =>
  (nextEntryShown(step)?.configuration?.newVoters ?? []).map((id) =>
    step.context.vocabulary.server(id),
  )

/** Returns the configurations that the server's waiting requests ask for now. */
const requestedNow = (step: PartialStep): readonly Requested[] => {
  const current = latestSets(step)
  return (step.context.waitingChanges.get(step.line.server) ?? []).flatMap((change) =>
    argumentsOf(step, change, shownNewVoters(step))
      .map((argument) => ({
        change,
        argument,
        sets: keepingLastVoter(step, current, requestedBy(change.action, argument, current)),
      }))
      .filter(({ sets }) => entryWith(step, sets) !== entryWith(step, current)),
  )
}

const addedBy = (step: PartialStep, sets: ServerSets): readonly Value[] =>
  without(votersIn(sets), latestSets(step).voters)

/**
 * Returns true if every new voter has the latest configuration entry. The initial configuration has no entry, so each
 * one but `responder` must also have acknowledged something, or one response would excuse adding silent servers.
 */
const haveCaughtUp = (step: PartialStep, sets: ServerSets, responder?: Value): boolean => {
  const { context, server, state, view } = step
  const changed = Number(
    context.evaluate('LatestConfigurationIndex', [server, lastIndex(view)], state),
  )
  return addedBy(step, sets).every(
    (k) =>
      context.vocabulary.peersOf(server).includes(k) &&
      peerIndex(view.matchIndex, k) >= (k === responder ? changed : Math.max(1, changed)),
  )
}

/** Returns true if nothing that a request may have waited for still holds it back. */
const isDue = (step: PartialStep, { change, argument, sets }: Requested): boolean => {
  const { context, server, state } = step
  const isEnabled = context.run(change.action, [server, argument], state) !== undefined
  return (
    (isEnabled || isUsualMoment(step, change.action)) &&
    (!change.awaitsCatchUp || haveCaughtUp(step, sets))
  )
}

/** Appends a waiting change that the line shows, in any step after which the change is enabled. */
export const endWaiting = (step: PartialStep): readonly PartialStep[] => {
  const shown = hasRole(step, 'Leader') ? nextEntryShown(step) : undefined
  if (shown === undefined || !isSettled(step)) return []
  const due = requestedNow(step)
    .filter((requested) => isDue(step, requested))
    .flatMap(({ sets }) => [sets, ...withDemotions(step, latestSets(step), sets)])
    .map((sets) => entryWith(step, sets))
  // Another configuration is a suspicious end of the wait, but any other entry has nothing to do with it.
  const isChange =
    shown.configuration !== undefined || due.some((entry) => matchesRecord(entry, shown))
  return isChange ? append(step, due) : []
}

/** Returns the change that makes `j` a voter, if the line shows a configuration that can be that change. */
const promotionOf = (step: PartialStep, j: Value): ServerSets | undefined => {
  const { options, vocabulary } = step.context
  if (!hasRole(step, 'Leader') || nextEntryShown(step)?.configuration === undefined)
    return undefined
  if (options.SingleServerChanges) return requestedBy('AddServer', j, latestSets(step))
  // Raft itself appends C-new after a response, so only a joint configuration can end a postponed change.
  const newVoters = shownNewVoters(step)
  return options.JointConsensus && newVoters.length > 0
    ? requestedBy('ChangeConfiguration', vocabulary.interner.set([...newVoters]), latestSets(step))
    : undefined
}

/**
 * Returns true if a promotion was requested, or if the trace cannot show its request. A leader that has logged a
 * waiting request is assumed to log them all, but it may still promote a learner by itself.
 */
const mayBeRequested = (step: PartialStep, promotion: ServerSets): boolean => {
  if (!step.context.waitingChanges.has(step.line.server)) return true
  const additions = requestedNow(step).filter(({ sets }) => addedBy(step, sets).length > 0)
  if (additions.length > 0)
    return additions.some(({ sets }) => entryWith(step, sets) === entryWith(step, promotion))
  const { voters, learners } = latestSets(step)
  const { newVoters } = promotion
  const keepsVoters = newVoters.length === 0 || without(voters, newVoters).length === 0
  return keepsVoters && without(addedBy(step, promotion), learners).length === 0
}

/** Adds a voter in the step that handles its acknowledgment, which ends its catch-up (§6). */
export const promoteOnResponse = (step: PartialStep, m: FunctionValue): readonly PartialStep[] => {
  const j = fieldOf(m, 'source')
  const promotion = acknowledgedBy(m) < 0 ? undefined : promotionOf(step, j)
  if (promotion === undefined) return []
  const isUsual =
    addedBy(step, promotion).includes(j) &&
    haveCaughtUp(step, promotion, j) &&
    field(m, 'term') === step.view.currentTerm &&
    mayBeRequested(step, promotion)
  return append(step, isUsual ? [entryWith(step, promotion)] : [])
}
