/** Reads the facts about a run that must be known before its first line is checked. */
import * as E from 'fp-ts/lib/Either.js'
import { map as mapRecord } from 'fp-ts/lib/ReadonlyRecord.js'
import { findHeaderContradiction } from '../../safety/Contradictions.ts'
import {
  createLoggedFields,
  hasBasicVariables,
  type LoggedFields,
  noteFields,
} from '../../safety/LoggedFields.ts'
import { createInferredOptions, withDeclaredMembership } from '../../trace/InferredOptions.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import type { TraceHeader } from '../../trace/RaftTrace.ts'
import { checkInitialStates } from '../../trace/Read.ts'
import type { Doubt } from '../ConformanceResult.ts'
import { observedLastIndex } from '../observed/Observation.ts'
import { type CheckPolicy, findPolicyError } from '../Verdict.ts'
import { mapFiles, type RunFiles } from './PerServerRun.ts'
import { withRejectedChanges } from './RejectedChanges.ts'
import { decodeSources, type InputProblem, scanLines } from './TraceSources.ts'

export interface Survey {
  /** The run. Its header has the inferred options, and the names that the caller accepts and waives. */
  readonly run: RunFiles
  /** The header as it was written. */
  readonly declared: TraceHeader
  readonly policy: CheckPolicy
  /**
   * The fields that the first lines log, if lines show only changes. The checks must know in advance that a
   * variable is logged, or they cannot assume that it has its initial value.
   */
  readonly logged: LoggedFields
  /** True if one of the first lines has a `message`. */
  readonly logsMessages: boolean
  /** True if all of the first lines have `sent`. */
  readonly logsSends: boolean
  /** True if each server has one of the first lines. */
  readonly logsAllServers: boolean
  /** The number of lines in a shared file that has each server's lines in one block, and otherwise 0. */
  readonly groupedLines: number
  /** Set if a rejected membership change may have been left uncorrected. */
  readonly obstacle: Doubt | undefined
}

/** The most text of one run that is kept in memory in decoded form. Other files are streamed. */
const MAX_DECODED_BYTES = 2 << 20

/** The number of lines of each file that show how it is logged. */
const FIRST_LINES = 2000

const withShortFilesDecoded = async (run: RunFiles): Promise<RunFiles> => {
  const sources = run.files.map(({ source }) => source)
  const decoded = await decodeSources(sources, MAX_DECODED_BYTES)
  return mapFiles(run, (source) => ({ ...source, decoded: source.decoded ?? decoded.get(source) }))
}

/** Reads each file once, and only as far as a fact is still open. */
const scan = async ({ header, files }: RunFiles) => {
  const inferred = header.options ? undefined : createInferredOptions(header.membership)
  const logged = createLoggedFields()
  const lacksFields = (): boolean =>
    header.complete?.includes('changes') === true && !hasBasicVariables(logged)
  const seen = new Set<string>()
  let previous: string | undefined
  let [logsMessages, logsSends, isGrouped, lines] = [false, true, files.length === 1, 0]
  for (const { source } of files)
    for await (const { line, number } of scanLines(source)) {
      inferred?.add(line)
      if (number <= FIRST_LINES && lacksFields()) noteFields(logged, line)
      logsMessages ||= line.message !== undefined
      logsSends &&= line.sent !== undefined
      isGrouped &&= line.server === previous || !seen.has(line.server)
      seen.add((previous = line.server))
      lines++
      const knowsFields = number >= FIRST_LINES || (logsMessages && !lacksFields())
      if (knowsFields && !isGrouped && inferred === undefined) break
    }
  const groupedLines = isGrouped && seen.size > 1 ? lines : 0
  return {
    inferred,
    logged,
    logsMessages,
    logsSends,
    logsAllServers: seen.size === header.servers.length,
    groupedLines,
  }
}

const NO_READS: ObservedState = { readRound: 0, readIndex: 0, readAcks: [], leaseWindow: 'Closed' }

/**
 * Adds the variables that the initial states need with an option that the header does not list. It had no reason
 * to give them, so each server starts with no write or read in progress.
 */
export const withIdleDefaults = (header: TraceHeader): TraceHeader => ({
  ...header,
  initial: mapRecord((state: ObservedState) => ({
    durableIndex: observedLastIndex(state) ?? state.snapshot?.lastIncludedIndex ?? 0,
    ...(state.role === 'Leader' && NO_READS),
    ...state,
  }))(header.initial ?? {}),
})

/** Surveys a run. Returns a problem if its header is invalid, or names a rejected change that it lacks. */
export const surveyRun = async (
  given: RunFiles,
  { strict = false, require = [], ...names }: CheckPolicy,
): Promise<E.Either<InputProblem, Survey>> => {
  const corrected = await withRejectedChanges(await withShortFilesDecoded(given))
  if (E.isLeft(corrected)) return corrected
  const { run, obstacle } = corrected.right
  const { inferred, ...facts } = await scan(run)
  const options = withDeclaredMembership(inferred?.names() ?? run.header.options ?? [], run.header)
  const accept = [...new Set([...(run.header.accept ?? []), ...(names.accept ?? [])])]
  const waive = [...new Set([...(run.header.waive ?? []), ...(names.waive ?? [])])]
  const resolved = {
    ...run.header,
    ...(options.length > 0 && { options }),
    ...(accept.length > 0 && { accept }),
    ...(waive.length > 0 && { waive }),
  }
  const header = inferred?.hidesWrites() ? withIdleDefaults(resolved) : resolved
  const message =
    findPolicyError(header) ?? checkInitialStates(header) ?? findHeaderContradiction(header)
  if (message !== undefined) return E.left({ file: run.files[0].source.file, line: 1, message })
  const policy = { accept, waive, strict, require }
  return E.right({ run: { ...run, header }, declared: given.header, policy, obstacle, ...facts })
}
