/** Describes a server's step in English, using the terms of the Raft paper. */
import {
  type Configuration,
  isJoint,
  isVoter,
  sameConfiguration,
} from '../../raft/Configuration.ts'
import { type Effect, logChangeOf } from '../../raft/Effect.ts'
import type { Label } from '../../raft/Actions.ts'
import { latestConfigurationIndex, type Log, slice, termAt } from '../../raft/Log.ts'
import type { Message } from '../../raft/Message.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import { follower, type Leader, type Server } from '../../raft/Server.ts'
import { configurationOf } from '../../raft/ServerConfiguration.ts'
import { durableIndex } from '../../raft/Storage.ts'
import { sentIn } from '../../trace/Observe.ts'
import { describeDecision } from './describeDecision.ts'
import { narrateReads } from './narrateReads.ts'
import { narrateSessions } from './narrateSessions.ts'
import {
  showChunkCount,
  showRange,
  showConfiguration,
  showMessage,
  showEntriesAt,
} from '../../trace/RaftValues.ts'
import type { NarratedStep } from './NarratedStep.ts'

const tookAction = ({ labels }: NarratedStep, action: Label['action']): boolean =>
  labels.some((label) => label.action === action)

const when = (condition: boolean, text: string): readonly string[] => (condition ? [text] : [])

/**
 * Describes adopting a higher term and stepping down. A leader that steps down because it was
 * removed is described by the function `removal` instead.
 */
const roleChange = (step: NarratedStep): readonly string[] => {
  const { before, after } = step
  const steppedDown = before.role._tag !== 'Follower' && after.role._tag === 'Follower'
  return [
    ...step.labels.flatMap((label) =>
      label.action === 'UpdateTerm' ? [`adopts term ${label.m.term}`] : [],
    ),
    ...when(steppedDown && !tookAction(step, 'StepDown'), 'steps down to follower'),
  ]
}

const contact = ({ before, after, labels }: NarratedStep): readonly string[] => {
  const heard = ({ role }: Server): boolean => role._tag === 'Follower' && role.heardFromLeader
  // Starting an election already implies that the server has lost contact with the leader.
  const isImplied = labels.some(({ action }) => /^Become|Timeout/.test(action))
  if (heard(before) && !heard(after))
    return when(!isImplied, 'is no longer in contact with a leader')
  return when(!heard(before) && heard(after), 'is now in contact with a leader')
}

const logChange = (before: Log, after: Log, effects: readonly Effect[]): readonly string[] => {
  const keep = effects.reduce(
    (least, effect) => Math.min(least, logChangeOf(effect)?.keep ?? least),
    before.length,
  )
  if (before === after) return []
  const deleted = slice(before, keep + 1, before.length)
  const appended = slice(after, keep + 1, after.length)
  return [
    ...(deleted.length > 0 ? [`deletes ${showEntriesAt(deleted, keep + 1)}`] : []),
    ...(appended.length > 0 ? [`appends ${showEntriesAt(appended, keep + 1)}`] : []),
  ]
}

/** Describes a change of the effective configuration, which reverts if its entry is deleted. */
const configurationChange = ({ constants, before, after }: NarratedStep): readonly string[] => {
  const previous = configurationOf(constants, before)
  const current = configurationOf(constants, after)
  if (sameConfiguration(previous, current)) return []
  const isRevert = latestConfigurationIndex(after.log) < latestConfigurationIndex(before.log)
  return [`${isRevert ? 'reverts' : 'switches'} to configuration ${showConfiguration(current)}`]
}

const progress = (
  j: ServerId,
  { nextIndex: oldNextIndex, matchIndex: oldMatchIndex, snapshotOffset: oldSnapshotOffset }: Leader,
  { nextIndex, matchIndex, snapshotOffset, roundEnd }: Leader,
): readonly string[] => {
  const match = matchIndex[j] ?? 0
  const oldMatch = oldMatchIndex[j] ?? 0
  const end = roundEnd[j] ?? 0
  if (match !== oldMatch)
    return [
      `sets matchIndex[${j}] to ${match}`,
      ...when(oldMatch < end && match >= end, `completes the catch-up round for ${j}`),
    ]
  const offset = snapshotOffset[j] ?? 0
  return [
    ...when(nextIndex[j] !== oldNextIndex[j], `sets nextIndex[${j}] to ${nextIndex[j] ?? 0}`),
    ...when(offset !== oldSnapshotOffset[j], `will send ${j} snapshot chunk ${offset + 1} next`),
  ]
}

const peerChanges = ({ before, after }: NarratedStep): readonly string[] => {
  const { role: previous } = before
  const { role: current } = after
  if (previous._tag !== 'Leader' || current._tag !== 'Leader') return []
  return Object.keys(current.nextIndex).flatMap((j) => progress(j, previous, current))
}

/** Describes the start or abort of a leadership transfer, and the start of a catch-up round. */
const administration = ({ before, labels, after }: NarratedStep): readonly string[] =>
  labels.flatMap((label) => {
    switch (label.action) {
      case 'TransferLeadership':
        return [`starts the transfer to ${label.j} and stops accepting client commands`]
      case 'AbortTransfer': {
        const to = before.role._tag === 'Leader' ? before.role.transferTarget : null
        return [`aborts the transfer to ${to ?? 'its successor'} and remains leader`]
      }
      case 'StartRound':
        return [`starts a catch-up round that ends when ${label.j} has entry ${after.log.length}`]
      default:
        return []
    }
  })

const votesOf = ({ role }: Server): readonly ServerId[] =>
  'votesGranted' in role ? role.votesGranted : []

const votes = ({ before, after }: NarratedStep): readonly string[] =>
  before.role._tag === after.role._tag && before.currentTerm === after.currentTerm
    ? votesOf(after)
        .filter((id) => !votesOf(before).includes(id))
        .map((id) =>
          after.role._tag === 'PreCandidate'
            ? `counts the pre-vote from ${id}`
            : `counts the vote from ${id}`,
        )
    : []

const installs = ({ commitIndex }: Server, { snapshot }: Server): boolean =>
  snapshot.lastIncludedIndex > commitIndex

const commitment = (before: Server, after: Server): readonly string[] =>
  when(
    !installs(before, after) && after.commitIndex > before.commitIndex,
    `advances commitIndex to ${after.commitIndex}`,
  )

const application = (before: Server, after: Server): readonly string[] =>
  when(
    !installs(before, after) && after.lastApplied > before.lastApplied,
    `applies ${showRange(before.lastApplied + 1, after.lastApplied)}`,
  )

/** Describes taking, receiving, or installing a snapshot, and the effect on the log. */
const snapshotChange = ({ before, after }: NarratedStep): readonly string[] => {
  const { lastIncludedIndex: last, lastIncludedTerm } = after.snapshot
  if (before.snapshot === after.snapshot)
    return when(
      after.incoming !== before.incoming,
      `now has ${showChunkCount(after.incoming?.data.length ?? 0)} of the snapshot`,
    )
  const extent = `up to entry ${last} (term ${lastIncludedTerm})`
  if (!installs(before, after)) return [`takes a snapshot ${extent}`]
  const kept = after.log.length > last
  const conflicts = last <= before.log.length && termAt(before.log, last) !== lastIncludedTerm
  return [
    `installs the snapshot ${extent}`,
    ...when(kept, `keeps ${showRange(last + 1, after.log.length)} after the snapshot`),
    ...when(conflicts, 'discards its log, which conflicts with the snapshot'),
  ]
}

const quorum = (configuration: Configuration): string =>
  isJoint(configuration) ? 'separate majorities of the old and new voters' : 'a majority'

/** Returns the server as its message handler saw it, after UpdateTerm adopted any higher term. */
const asHandled = ({ constants, before, labels }: NarratedStep): Server =>
  labels.reduce<Server>(
    (s, label) =>
      label.action === 'UpdateTerm'
        ? {
            ...s,
            currentTerm: label.m.term,
            votedFor: null,
            role: constants.options.LeaseRead && s.role._tag === 'Follower' ? s.role : follower,
          }
        : s,
    before,
  )

const candidacy = (step: NarratedStep): readonly string[] => {
  const { constants, before, after } = step
  const term = after.currentTerm
  const candidate = `becomes a candidate in term ${term} and votes for itself`
  const isTransferElection =
    tookAction(step, 'HandleTimeoutNowRequest') && term > asHandled(step).currentTerm
  const voters = quorum(configurationOf(constants, before))
  return [
    ...when(
      tookAction(step, 'BecomePreCandidate'),
      `becomes a pre-candidate for term ${after.role._tag === 'PreCandidate' ? term + 1 : term}`,
    ),
    ...when(
      tookAction(step, 'BecomeCandidate'),
      `has pre-votes from ${voters}, so it ${candidate}`,
    ),
    ...when(tookAction(step, 'Timeout') || isTransferElection, candidate),
  ]
}

const elected = (step: NarratedStep): readonly string[] =>
  when(
    tookAction(step, 'BecomeLeader'),
    `has votes from ${quorum(configurationOf(step.constants, step.before))} and becomes leader of term ${step.after.currentTerm}`,
  )

/** Describes how much of the log is durable after a background write completes. */
const storage = (step: NarratedStep): readonly string[] => {
  if (!tookAction(step, 'CompleteWrite')) return []
  const index = durableIndex(step.after)
  return index === durableIndex(step.before)
    ? [`still has its log on disk through index ${index}`]
    : [`now has its log on disk through index ${index}`]
}

const removal = (step: NarratedStep): readonly string[] =>
  when(
    tookAction(step, 'StepDown') &&
      !isVoter(configurationOf(step.constants, step.after), step.after.id),
    'steps down to follower because it is no longer a voter',
  )

/** Lists the sent messages, with one line for all recipients of the same message. */
const sends = (sent: readonly Message[]): readonly string[] => {
  const byText = new Map<string, readonly ServerId[]>()
  for (const m of sent) {
    const shown = showMessage(m)
    byText.set(shown, [...(byText.get(shown) ?? []), m.dest])
  }
  return [...byText].map(([shown, to]) => `-> ${to.join(', ')}: ${shown}`)
}

const indent = (text: string): string => `  ${text}`

const decisionOf = (step: NarratedStep, message: Message | null): readonly string[] => {
  if (message === null || !step.labels.some(({ action }) => action.startsWith('Handle'))) return []
  const response = sentIn(step.effects).find(({ dest }) => dest === message.source)
  return describeDecision(step.constants, asHandled(step), message, response)
}

/**
 * Returns the narration of a step: `opening`, then an indented line for each decision and state
 * change, and finally the sent messages.
 *
 * @param message the message that the server handled, or null if it handled another kind of event
 */
export const narrate = (
  opening: string,
  message: Message | null,
  step: NarratedStep,
): readonly string[] => {
  const { before, after, effects, sent } = step
  const log = [...logChange(before.log, after.log, effects), ...configurationChange(step)]
  const lines = [
    ...roleChange(step),
    ...contact(step),
    ...decisionOf(step, message),
    ...votes(step),
    ...candidacy(step),
    ...elected(step),
    ...administration(step),
    ...snapshotChange(step),
    ...(tookAction(step, 'AppendNewConfiguration') ? [] : log),
    ...storage(step),
    ...peerChanges(step),
    ...commitment(before, after),
    // The leader appends C-new because C-old,new was committed, so report the commit first.
    ...(tookAction(step, 'AppendNewConfiguration') ? log : []),
    ...application(before, after),
    ...narrateSessions(step),
    ...narrateReads(step),
    ...removal(step),
    ...sends(sent),
  ]
  return [opening, ...(lines.length === 0 ? ['changes nothing'] : lines).map(indent)]
}
