/**
 * Reads a membership change that the application rejects as a command (docs/reference/trace-format.md).
 * A server learns of the rejection only when it applies the entry, so earlier lines show a configuration.
 */
import { CHANGE_ACTIONS } from '../../progress/Reconfiguration.ts'
import type { Index } from '../../raft/Scalars.ts'
import type { ObservedEntry, ObservedMessage, ObservedState } from '../../trace/Observed.ts'
import { namesOf, type RejectedChange, type TraceLine } from '../../trace/RaftTrace.ts'
import { mapFiles, type RunFiles } from './PerServerRun.ts'
import { scanLines } from './TraceSources.ts'

const COMMAND = 'rejected membership change'

interface Rejections {
  readonly has: (index: Index, term: number | undefined) => boolean
  readonly firstIndex: Index
}

/**
 * Returns the entries from index `from` on, with a command for each rejected change.
 *
 * @param ownTerm the term that the logging server leads, if these are the entries of its log
 */
const correctEntries = (
  rejections: Rejections,
  entries: readonly ObservedEntry[],
  from: Index,
  ownTerm?: number,
): readonly ObservedEntry[] =>
  entries.map((entry, k) => {
    const { configuration, ...rest } = entry
    if (rejections.has(from + k, entry.term)) return { ...rest, value: COMMAND }
    // A server that has not applied the rejected change yet computes later configurations as if it
    // had taken effect. Only the leader that appends a change is sure to have applied the previous one.
    const mayBeWrong = from + k > rejections.firstIndex && entry.term !== ownTerm
    return configuration !== undefined && mayBeWrong ? rest : entry
  })

const correctMessage = (rejections: Rejections, message: ObservedMessage): ObservedMessage => {
  const { entries, prevLogIndex } = message
  return entries === undefined || prevLogIndex === undefined
    ? message
    : { ...message, entries: correctEntries(rejections, entries, prevLogIndex + 1) }
}

const correctState = (rejections: Rejections, state: ObservedState): ObservedState => {
  const { role, currentTerm, logTail, log, snapshot } = state
  const correct = (entries: readonly ObservedEntry[], from: Index) =>
    correctEntries(rejections, entries, from, role === 'Leader' ? currentTerm : undefined)
  return {
    ...state,
    ...(logTail && { logTail: { ...logTail, entries: correct(logTail.entries, logTail.from) } }),
    ...(log && { log: correct(log, (snapshot?.lastIncludedIndex ?? 0) + 1) }),
  }
}

/** Returns true if the latest configuration entry that a state shows is a rejected change. */
const endsWithRejection = (rejections: Rejections, state: ObservedState = {}): boolean => {
  const { log = [], snapshot } = state
  const { from, entries } = state.logTail ?? {
    from: (snapshot?.lastIncludedIndex ?? 0) + 1,
    entries: log,
  }
  const k = entries.findLastIndex(({ configuration }) => configuration !== undefined)
  return k >= 0 && rejections.has(from + k, entries[k]?.term)
}

/** Replaces the action that appends a rejected change. */
const correctAction = (rejections: Rejections, line: TraceLine): TraceLine => {
  const isRequest = namesOf(line).some((name) => CHANGE_ACTIONS.includes(name))
  if (!isRequest || !endsWithRejection(rejections, line.state)) return line
  const { args: _args, actions, ...rest } = line
  return actions === undefined
    ? { ...rest, action: 'ClientRequest' }
    : {
        ...rest,
        actions: actions.map((name) => (CHANGE_ACTIONS.includes(name) ? 'ClientRequest' : name)),
      }
}

/** Returns a line without the rejections that it has been corrected for. Any other one is an obstacle. */
const correctLine = (rejections: Rejections, given: TraceLine): TraceLine => {
  const { rejectedChanges = [], ...line } = correctAction(rejections, given)
  const { state, message, sent } = line
  const others = rejectedChanges.filter(({ index, term }) => !rejections.has(index, term))
  return {
    ...line,
    ...(state && { state: correctState(rejections, state) }),
    ...(message && { message: correctMessage(rejections, message) }),
    ...(sent && { sent: sent.map((each) => correctMessage(rejections, each)) }),
    ...(others.length > 0 && { rejectedChanges: others }),
  }
}

/** Returns true if a line of text is neither a header nor a rejection, so that it need not be decoded. */
const isIrrelevant = (text: string): boolean =>
  !text.includes('"rejectedChanges"') && !text.includes('"raft-trace"')

const keyOf = (index: Index, term: number | undefined): string => `${index} ${String(term)}`

/** Returns the run with each wholly rejected change as a command, on every server. */
export const withRejectedChanges = async (run: RunFiles): Promise<RunFiles> => {
  if (run.header.membership !== 'on-apply') return run
  const found: RejectedChange[] = []
  for (const { source } of run.files)
    for await (const { line } of scanLines({ ...source, skips: isIrrelevant }))
      found.push(...(line.rejectedChanges ?? []).filter(({ partly }) => partly !== true))
  if (found.length === 0) return run
  const keys = new Set(found.map(({ index, term }) => keyOf(index, term)))
  const rejections: Rejections = {
    has: (index, term) => keys.has(keyOf(index, term)),
    firstIndex: found.reduce((first, { index }) => Math.min(first, index), Infinity),
  }
  return mapFiles(run, (source) => ({
    ...source,
    correct: (line) => correctLine(rejections, line),
  }))
}
