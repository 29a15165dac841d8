/**
 * Applies `"complete":["changes"]` to the lines that the search reads. Under that declaration, an omitted
 * variable is unchanged rather than unknown. If it were left unknown, a server that enters a new term and
 * forgets to clear its vote would pass, because its line has no reason to mention the vote.
 */
import type { LoggedFields } from '../../safety/LoggedFields.ts'
import { INITIAL_STATE } from '../../safety/MonitorState.ts'
import { mayHideChanges } from '../../safety/MonitoredStep.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../../trace/RaftTrace.ts'
import { PER_PEER } from '../../trace/UnusedValues.ts'
import { roleVariables } from '../../trace/Variables.ts'
import { LOG_FIELDS, observedLastIndex } from '../observed/Observation.ts'
import { receivedBy } from '../search/Received.ts'

/** Implementations log these only in the role that has them, so they are unknown after a change of role. */
const ROLE_FIELDS: ReadonlySet<string> = new Set(
  Object.values(roleVariables).flatMap((kinds) => Object.keys(kinds)),
)

/** A line may show these for only some of the peers. */
const PER_PEER_FIELDS: ReadonlySet<string> = new Set(PER_PEER)

/** Returns true if a restart cannot change a variable. The configuration follows the log or lastApplied. */
const survivesRestart = ({ options = [] }: TraceHeader, name: string): boolean =>
  name === 'configuration'
    ? !options.includes('AsynchronousStorage') && !options.includes('ConfigurationAppliedLate')
    : ['currentTerm', 'votedFor', 'snapshot'].includes(name)

type LogEnd = Pick<ObservedState, 'lastLogIndex' | 'lastLogTerm'>

/** A server's latest logged values. An absent one is unknown. */
interface LatestValues {
  variables: Record<string, unknown> & ObservedState
  logEnd: LogEnd
  /** The first index of each term in the log, as far back as the latest `logTail` values reach. */
  termStarts: { readonly index: number; readonly term: number | undefined }[]
}

/** Returns a server's values before its first line, for the variables that the run is known to log. */
const initialValues = (given: ObservedState | undefined, logged: LoggedFields): LatestValues => ({
  variables: Object.fromEntries(
    Object.entries(given ?? INITIAL_STATE).filter(
      ([name]) => name in INITIAL_STATE && logged[name as keyof LoggedFields],
    ),
  ),
  logEnd: given === undefined && logged.lastLogIndex ? { lastLogIndex: 0 } : {},
  termStarts: [],
})

const forget = (latest: LatestValues, isForgotten: (name: string) => boolean): void => {
  latest.variables = Object.fromEntries(
    Object.entries(latest.variables).filter(([name]) => !isForgotten(name)),
  )
}

/** Forgets the variables that a step can change without the implementation being in a position to log it. */
const forgetHiddenChanges = (latest: LatestValues, line: TraceLine, header: TraceHeader): void => {
  if (mayHideChanges(header, line)) {
    latest.variables = {}
    latest.logEnd = {}
  }
  // A restarted server logs the state that it has recovered, and cannot know what it has lost.
  else if (namesOf(line).includes('Restart'))
    forget(latest, (name) => !survivesRestart(header, name))
  // An apply thread restores a received snapshot, and logs lastApplied, only after this step, whereas the
  // specification does so at once. The monitor keeps the old value, because a read in between is stale.
  else if (receivedBy(line)?.type === 'InstallSnapshotRequest')
    forget(latest, (name) => name === 'lastApplied')
}

/** Records the variables that a line shows. Returns true if it omits one whose value is known. */
const recordVariables = (latest: LatestValues, state: ObservedState): boolean => {
  const role = state.role ?? latest.variables.role
  if (role !== latest.variables.role) forget(latest, (name) => ROLE_FIELDS.has(name))
  const { variables } = latest
  const ofRole = role === undefined ? {} : roleVariables[role]
  let shown = 0
  for (const name in state) {
    if (ROLE_FIELDS.has(name) ? !(name in ofRole) : LOG_FIELDS.includes(name)) continue
    const value = state[name as keyof ObservedState]
    variables[name] = PER_PEER_FIELDS.has(name) ? Object.assign({}, variables[name], value) : value
    shown++
  }
  return shown < Object.keys(variables).length
}

/** Returns the end of the log, as far as a line shows it. */
const shownLogEnd = (state: ObservedState, snapshotIndex: number | undefined): LogEnd => {
  const { log, logTail, lastLogTerm = (log ?? logTail?.entries)?.at(-1)?.term } = state
  // A whole log starts after the snapshot, so its length says nothing while the snapshot is unknown.
  const lastLogIndex =
    log === undefined || snapshotIndex !== undefined
      ? observedLastIndex(state, snapshotIndex)
      : (state.lastLogIndex ?? state.logLength)
  if (lastLogTerm === undefined) return lastLogIndex === undefined ? {} : { lastLogIndex }
  return lastLogIndex === undefined ? { lastLogTerm } : { lastLogIndex, lastLogTerm }
}

/** Returns true if a line may change entries that its `logTail` does not show, given the previous end of the log. */
const skipsEntries = (end: LogEnd, { state = {} }: TraceLine): boolean => {
  if (state.logTail !== undefined) return state.logTail.from > (end.lastLogIndex ?? -1) + 1
  const { lastLogIndex = end.lastLogIndex, lastLogTerm = end.lastLogTerm } = shownLogEnd(state, 0)
  return lastLogIndex !== end.lastLogIndex || lastLogTerm !== end.lastLogTerm
}

/**
 * Records the terms that a line's `logTail` shows. Returns a follower's tail with the term of the unchanged entry
 * before it, unless the tail continues that term. Without that entry, a follower that keeps a conflicting entry and
 * appends the leader's later ones would conform, because the search would assume that it had replaced them all.
 */
const recordLogTail = (latest: LatestValues, line: TraceLine, header: TraceHeader) => {
  const { logTail } = line.state ?? {}
  if (
    skipsEntries(latest.logEnd, line) ||
    mayHideChanges(header, line) ||
    namesOf(line).includes('Restart')
  )
    latest.termStarts = []
  if (logTail === undefined) return undefined
  const { from, entries } = logTail
  const starts = latest.termStarts
  starts.length = starts.findLastIndex(({ index }) => index < from) + 1
  const term = starts.at(-1)?.term
  for (const [k, entry] of entries.entries())
    if (entry.term !== starts.at(-1)?.term) starts.push({ index: from + k, term: entry.term })
  const isAppend = receivedBy(line)?.type === 'AppendEntriesRequest'
  return isAppend && term !== undefined && term !== entries[0]?.term
    ? { from: from - 1, entries: [{ term }, ...entries] }
    : undefined
}

/** The key under which a completed line keeps the state as it was logged. JSON leaves it out. */
const AS_LOGGED = Symbol('as logged')

type CompletedLine = TraceLine & { readonly [AS_LOGGED]?: ObservedState }

/** Returns the state fields that have been added to a line because they are unchanged. */
export const addedFields = ({ state = {}, [AS_LOGGED]: logged = state }: CompletedLine) =>
  Object.keys(state).filter((name) => !(name in logged))

/**
 * Returns a function that adds the unchanged variables to a line. It must be given each server's lines in
 * their order, and changes none unless the header has the declaration.
 *
 * @param logged the fields that the run's first lines log. Other variables are unknown until a server logs them.
 */
export const createLineCompleter = (
  header: TraceHeader,
  logged: LoggedFields,
): ((line: TraceLine) => CompletedLine) => {
  if (!header.complete?.includes('changes') || header.mayLoseLines === true) return (line) => line
  const servers = new Map(
    header.servers.map((id) => [id, initialValues(header.initial?.[id], logged)]),
  )
  const mayCompact = header.options?.includes('Compaction') === true
  let logsEntries = logged.logTail

  /** Records the end of the log. Returns it if the line omits a part of it that is known. */
  const recordLogEnd = (latest: LatestValues, state: ObservedState): LogEnd | undefined => {
    const before = latest.variables.snapshot?.lastIncludedIndex
    const snapshotIndex = state.snapshot ? state.snapshot.lastIncludedIndex : before
    const shown = shownLogEnd(state, snapshotIndex ?? (mayCompact ? undefined : 0))
    const showsEntries = (state.log ?? state.logTail) !== undefined
    const showsEnd = (shown.lastLogIndex ?? shown.lastLogTerm) !== undefined
    const isComplete = shown.lastLogIndex !== undefined && shown.lastLogTerm !== undefined
    logsEntries ||= showsEntries
    // A new snapshot can move the end of a log that has no entries before or after the step.
    if (isComplete || showsEntries || snapshotIndex !== before || (logsEntries && showsEnd)) {
      latest.logEnd = shown
      return undefined
    }
    if (showsEnd) latest.logEnd = { ...latest.logEnd, ...shown }
    return latest.logEnd
  }

  return (line) => {
    const { server, state = {} } = line
    const latest = servers.get(server)
    if (latest === undefined) return line
    forgetHiddenChanges(latest, line, header)
    const longerTail = recordLogTail(latest, line, header)
    const logEnd = recordLogEnd(latest, state)
    const omitsVariable = recordVariables(latest, state)
    const omitsLogEnd = (logEnd?.lastLogIndex ?? logEnd?.lastLogTerm) !== undefined
    if (!omitsVariable && !omitsLogEnd && longerTail === undefined) return line
    // Object.assign is used because adding properties to an object created by spreading is slow.
    const completed = Object.assign({}, latest.variables, logEnd, state)
    if (longerTail !== undefined) Object.assign(completed, { logTail: longerTail })
    return Object.assign({}, line, { state: completed, [AS_LOGGED]: state })
  }
}
