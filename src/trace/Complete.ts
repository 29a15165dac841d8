/**
 * The traces of the simulator and Recording.ts. They add everything else that the safety monitor can
 * use to the lines of Observe.ts: digests, reads, results, configurations and recovered snapshots.
 */
import { sameConfiguration } from '../raft/Configuration.ts'
import type { Effect } from '../raft/Effect.ts'
import { isSessionRequest, slice, termAt } from '../raft/Log.ts'
import type { Constants } from '../raft/Constants.ts'
import type { Server } from '../raft/Server.ts'
import { configurationOf } from '../raft/ServerConfiguration.ts'
import { applied, type AppliedState } from '../raft/StateMachine.ts'
import { abridged, digestOf } from './Digest.ts'
import { type LoggedStep, restartLine, snapshotOf, stepLines } from './Observe.ts'
import type { ObservedState } from './Observed.ts'
import type { LineOrder, TraceHeader, TraceLine } from './RaftTrace.ts'
import { type AppliedEntry, type CommandResults, readIdOf, type ReadMarks } from './Requests.ts'

const changesMembership = ({ options }: Constants): boolean =>
  options.JointConsensus || options.SingleServerChanges

/** Returns the header declarations for a trace that has the lines of every step and every restart. */
export const declarationsOf = (
  constants: Constants,
  order: LineOrder,
): Pick<TraceHeader, 'complete' | 'order' | 'membership'> => ({
  complete: ['changes', 'steps', 'received'],
  order,
  ...(changesMembership(constants) && {
    membership: constants.options.ConfigurationAppliedLate ? 'on-apply' : 'on-append',
  }),
})

/** Returns the effect of a command's entry, or nothing for any other entry. The whole state is one key. */
const effectOf = (
  { index, entry, reply }: Extract<Effect, { readonly _tag: 'Apply' }>,
  before: AppliedState,
  after: AppliedState,
): readonly AppliedEntry[] => {
  // The line must stay valid if a faulty rule applies the index 0.
  if (reply === null || reply._tag === 'Registered' || index < 1) return []
  const response = reply._tag === 'Executed' && { response: abridged(reply.response) }
  const latestIn = ({ sessions }: AppliedState, id: number) =>
    sessions.find(({ clientId }) => clientId === id)?.sequenceNum
  const isSkipped =
    isSessionRequest(entry) && latestIn(before, entry.clientId) === latestIn(after, entry.clientId)
  const change = isSkipped ? { skipped: true } : { writes: { '': abridged(after.state) } }
  return [{ index, ...response, ...change }]
}

/**
 * Returns a digest for each entry that a step applied, and the effect of each command. Servers apply entries
 * in different batches, so digests at the ends of steps alone would often have nothing to be compared with. The
 * step keeps only its final state machine, so this function applies the earlier entries again.
 */
const machineFields = (
  constants: Constants,
  { before, after, effects }: LoggedStep,
  logsEffects: boolean,
): Pick<TraceLine, 'digest' | 'earlierDigests' | 'applied'> => {
  let { machine } = before
  // Keyed by index, so that the line stays valid if a faulty rule applies an entry twice.
  const digests = new Map<number, string>()
  const commands: AppliedEntry[] = []
  for (const effect of effects) {
    if (effect._tag !== 'Apply') continue
    const [previous, isLast] = [machine, effect.index === after.lastApplied]
    machine = isLast
      ? after.machine
      : applied(constants, previous, effect.entry, effect.index).machine
    const digest = digestOf(machine, previous)
    if (!isLast) digests.set(effect.index, digest)
    if (logsEffects) commands.push(...effectOf(effect, previous, machine))
  }
  return {
    ...(digests.size > 0 && { earlierDigests: [...digests.values()] }),
    digest: digestOf(after.machine, before.machine),
    ...(commands.length > 0 && { applied: commands }),
  }
}

/** Returns a success or a served read with its value in the form that `applied` has. */
const withShortValue = <A extends { readonly value: unknown }>(item: string | A): string | A =>
  typeof item === 'string' ? item : { ...item, value: abridged(item.value) }

/** Returns the variables that `"complete":["changes"]` could otherwise leave out of a whole run. */
const initialValues = (constants: Constants, server: Server): ObservedState => ({
  ...restartLine(constants, server, server).state,
  ...(constants.options.Compaction && { snapshot: snapshotOf(server) }),
})

/**
 * Returns the lines for a step. The last one has the reads, the results, and the configuration if it changed. If the
 * step applied entries or served a read, that line also has lastApplied and digests, and with `results` the effects of its commands. A step from term 0
 * logs its unchanged variables too, which tells the monitor that they are logged at all.
 */
export const completeStepLines = (
  constants: Constants,
  step: LoggedStep,
  reads: ReadMarks | undefined,
  results?: CommandResults,
): readonly TraceLine[] => {
  const { before, after } = step
  const configuration = configurationOf(constants, after)
  const reconfigures = !sameConfiguration(configurationOf(constants, before), configuration)
  const isFirst = before.currentTerm === 0
  const showsMachine =
    before.lastApplied !== after.lastApplied || reads?.served !== undefined || isFirst
  // The digests come first, because they cache the hash of the state that a read returns.
  const machine = showsMachine && machineFields(constants, step, results !== undefined)
  // The initial state need not be null, which a trace assumes of a key that no entry has written.
  const isInitial = after.machine.state === constants.machine.initial
  const served = reads?.served?.map(isInitial || results === undefined ? readIdOf : withShortValue)
  const succeeded = results?.succeeded?.map(withShortValue)
  const completed = (line: TraceLine): TraceLine => ({
    ...line,
    ...((reconfigures || showsMachine) && {
      state: {
        ...(isFirst && initialValues(constants, after)),
        ...line.state,
        ...(reconfigures && { configuration }),
        ...(showsMachine && { lastApplied: after.lastApplied }),
      },
    }),
    ...machine,
    ...(isFirst && constants.options.ReadIndex && reads && { reads: { served: [] } }),
    ...(reads &&
      Object.keys(reads).length > 0 && { reads: { ...reads, ...(served && { served }) } }),
    ...(results &&
      Object.keys(results).length > 0 && {
        results: { ...results, ...(succeeded && { succeeded }) },
      }),
  })
  const lines = stepLines(constants, step)
  return lines.map((line, k) => (k === lines.length - 1 ? completed(line) : line))
}

/** Returns the entries that a restart brought back, because the write that deleted them was lost. */
const restoredTail = (before: Server, { log, snapshot }: Server): ObservedState => {
  const compacted = Math.max(before.snapshot.lastIncludedIndex, snapshot.lastIncludedIndex)
  let kept = Math.min(before.log.length, log.length)
  while (kept > compacted && termAt(before.log, kept) !== termAt(log, kept)) kept--
  const from = Math.max(kept, snapshot.lastIncludedIndex) + 1
  return from > log.length ? {} : { logTail: { from, entries: slice(log, from, log.length) } }
}

/**
 * Returns the line for a restart, with the recovered snapshot, configuration and digest.
 *
 * @param before the state before the crash, or null if it is unknown
 */
export const completeRestartLine = (
  constants: Constants,
  before: Server | null,
  after: Server,
): TraceLine => {
  const line = restartLine(constants, before, after)
  const state = {
    ...line.state,
    ...(before !== null && restoredTail(before, after)),
    ...(constants.options.Compaction && { snapshot: snapshotOf(after) }),
    ...(changesMembership(constants) && { configuration: configurationOf(constants, after) }),
  }
  return { ...line, state, digest: digestOf(after.machine) }
}
