/**
 * Reads a membership change that the application rejects as a command (docs/reference/trace-format.md).
 * A server learns of the rejection only when it applies the entry, so earlier lines show a configuration.
 */
import * as E from 'fp-ts/lib/Either.js'
import { CHANGE_ACTIONS } from '../../progress/Reconfiguration.ts'
import type { Index } from '../../raft/Scalars.ts'
import { ETCD_NOTE } from '../../trace/etcd/Header.ts'
import type { ObservedEntry, ObservedMessage, ObservedState } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { Doubt } from '../ConformanceResult.ts'
import { observedRanges } from '../observed/Commands.ts'
import { mapFiles, type RunFiles } from './PerServerRun.ts'
import { type LoggedRejection, matchRejections, requestsChange } from './RejectedEntries.ts'
import { type InputProblem, openSource, scanLines, type TraceSource } from './TraceSources.ts'
import { correctedLines } from '../../trace/etcd/Rejections.ts'
import { type OpenTrace } from '../../trace/OpenTrace.ts'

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
const endsWithRejection = (rejections: Rejections, { server, state = {} }: TraceLine): boolean => {
  const { before = 0, entries = [] } = observedRanges({ server, state }, 0).at(-1) ?? {}
  const k = entries.findLastIndex(({ configuration }) => configuration !== undefined)
  return k >= 0 && rejections.has(before + 1 + k, entries[k]?.term)
}

/** Replaces the action that appends a rejected change. */
const correctAction = (rejections: Rejections, line: TraceLine): TraceLine => {
  if (!requestsChange(line) || !endsWithRejection(rejections, line)) return line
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

/** Returns the first mention of each wholly rejected change, by its key. */
const findRejections = async ({ header, files }: RunFiles) => {
  const found = new Map<string, LoggedRejection>()
  if (header.membership === 'on-apply')
    for (const { source } of files)
      for await (const { line, number } of scanLines({ ...source, skips: isIrrelevant }))
        for (const { index, term, partly } of line.rejectedChanges ?? [])
          if (partly !== true && !found.has(keyOf(index, term)))
            found.set(keyOf(index, term), { index, term, file: source.file, line: number })
  return found
}

/**
 * Returns a run of etcd logs with its corrected translations in memory, or the first problem in one of its logs.
 * Only another server's log may show the fate of a change.
 */
const correctEtcdLogs = async (run: RunFiles): Promise<E.Either<InputProblem, RunFiles>> => {
  const traces = new Map<TraceSource, OpenTrace>()
  for (const { source } of run.files) {
    const opened = await openSource(source)
    if (E.isLeft(opened)) return opened
    // A raft-trace that was converted from an etcd log has been corrected already.
    if (opened.right.changes === undefined) await opened.right.close()
    else traces.set(source, opened.right)
  }
  const replacements = correctedLines([...traces.values()].flatMap(({ changes }) => changes ?? []))
  const correct = (line: TraceLine): TraceLine => replacements.get(line) ?? line
  return E.right(
    mapFiles(run, (source) => ({
      ...source,
      decoded: traces.get(source) ?? source.decoded,
      correct,
    })),
  )
}

interface CorrectedRun {
  readonly run: RunFiles
  /** Set if the step that appends a rejected change may have been left uncorrected. */
  readonly obstacle?: Doubt | undefined
}

/**
 * Returns the run with each wholly rejected change as a command, on every server. Returns a problem if a
 * rejection names the wrong entry.
 */
export const withRejectedChanges = async (
  run: RunFiles,
): Promise<E.Either<InputProblem, CorrectedRun>> => {
  if (run.header.note === ETCD_NOTE)
    return E.map((corrected: RunFiles) => ({ run: corrected }))(await correctEtcdLogs(run))
  const found = await findRejections(run)
  if (found.size === 0) return E.right({ run })
  const all = [...found.values()]
  const rejections: Rejections = {
    has: (index, term) => found.has(keyOf(index, term)),
    firstIndex: all.reduce((first, { index }) => Math.min(first, index), Infinity),
  }
  const corrected = mapFiles(run, (source) => ({
    ...source,
    correct: (line: TraceLine) => correctLine(rejections, line),
  }))
  const matched = await matchRejections(run, all)
  return E.isLeft(matched) ? matched : E.right({ run: corrected, obstacle: matched.right })
}
