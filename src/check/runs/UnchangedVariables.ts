/**
 * Applies `"complete":["changes"]` to the lines that the search reads. Under that declaration, an omitted
 * variable is unchanged rather than unknown. If it were left unknown, a server that enters a new term and
 * forgets to clear its vote would pass, because its line has no reason to mention the vote.
 */
import type { LoggedFields } from '../../safety/LoggedFields.ts'
import { INITIAL_STATE } from '../../safety/MonitorState.ts'
import { endsInCrash } from '../../safety/MonitoredStep.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../../trace/RaftTrace.ts'
import { roleVariables } from '../../trace/Variables.ts'
import { observedLastIndex } from '../observed/Observation.ts'

type StateField = keyof ObservedState

/** A server's latest logged values. An absent or undefined value is unknown. */
type LatestValues = { -readonly [F in StateField]?: ObservedState[F] | undefined }

const SERVER_FIELDS = [
  'currentTerm',
  'votedFor',
  'role',
  'commitIndex',
  'lastApplied',
  'durableIndex',
  'snapshot',
  'configuration',
] as const

/** Implementations log these only in the role that has them, so they are unknown after a change of role. */
const ROLE_FIELDS = [
  ...new Set(Object.values(roleVariables).flatMap((kinds) => Object.keys(kinds))),
] as readonly StateField[]

/** A line may show these for only some of the peers. */
const PER_PEER_FIELDS: ReadonlySet<string> = new Set(
  Object.entries(roleVariables.Leader).flatMap(([name, { kind }]) =>
    kind === 'perPeer' ? [name] : [],
  ),
)

const TRACKED_FIELDS: readonly StateField[] = [...SERVER_FIELDS, ...ROLE_FIELDS]

/** Records a field's value in `latest` if the line shows it, and otherwise copies it to `added`. */
const track = (
  field: StateField,
  latest: Partial<Record<StateField, unknown>>,
  state: ObservedState,
  added: Partial<Record<StateField, unknown>>,
): void => {
  const [before, shown] = [latest[field], state[field]]
  if (shown !== undefined)
    latest[field] = PER_PEER_FIELDS.has(field) ? Object.assign({}, before, shown) : shown
  else if (before !== undefined) added[field] = before
}

/** Returns a server's values before its first line, for the variables that the run is known to log. */
const initialValues = (given: ObservedState | undefined, logged: LoggedFields): LatestValues => {
  const start = given ?? { ...INITIAL_STATE, lastLogIndex: 0 }
  const fields = [...SERVER_FIELDS, 'lastLogIndex'] as const
  const isLogged = (field: string): boolean => logged[field as keyof LoggedFields]
  return Object.fromEntries(fields.filter(isLogged).map((field) => [field, start[field]]))
}

/** Returns the end of the log, as far as a line shows it. */
const shownLogEnd = (state: ObservedState, snapshotIndex: number | undefined): LatestValues => {
  const { log, logTail, lastLogIndex = state.logLength, lastLogTerm } = state
  // A whole log starts after the snapshot, so its length says nothing while the snapshot is unknown.
  const isPlaced = log === undefined || snapshotIndex !== undefined
  return {
    lastLogIndex: isPlaced ? observedLastIndex(state, snapshotIndex) : lastLogIndex,
    lastLogTerm: lastLogTerm ?? (log ?? logTail?.entries)?.at(-1)?.term,
  }
}

export interface UnchangedVariables {
  /** Returns the line with the variables that it omits. Pass each server's lines in their order. */
  readonly addTo: (line: TraceLine) => TraceLine
  /** Returns the fields that `addTo` has added to a line that it returned. */
  readonly addedTo: (line: TraceLine) => readonly string[]
}

/**
 * Creates the tracker for one search. It changes no line unless the header has the declaration.
 *
 * @param logged the fields that the run's first lines log. Other variables are unknown until a server logs them.
 */
export const createUnchangedVariables = (
  header: TraceHeader,
  logged: LoggedFields,
): UnchangedVariables => {
  if (!header.complete?.includes('changes') || header.mayLoseLines === true)
    return { addTo: (line) => line, addedTo: () => [] }
  const servers = new Map(
    header.servers.map((id) => [id, initialValues(header.initial?.[id], logged)]),
  )
  const originals = new WeakMap<TraceLine, ObservedState>()
  const mayCompact = header.options?.includes('Compaction') === true
  let logsEntries = logged.logTail

  /** Like `track`, for the end of the log, which a line can show in several ways. */
  const trackLogEnd = (latest: LatestValues, state: ObservedState, added: LatestValues): void => {
    const before = latest.snapshot?.lastIncludedIndex
    const snapshotIndex = (state.snapshot ?? latest.snapshot)?.lastIncludedIndex
    const showsEntries = (state.log ?? state.logTail) !== undefined
    const shown = shownLogEnd(state, snapshotIndex ?? (mayCompact ? undefined : 0))
    logsEntries ||= showsEntries
    // A new snapshot can move the end of a log that has no entries before or after the step.
    const mayHaveMoved =
      showsEntries ||
      snapshotIndex !== before ||
      (logsEntries && (shown.lastLogIndex ?? shown.lastLogTerm) !== undefined)
    for (const field of ['lastLogIndex', 'lastLogTerm'] as const)
      if (mayHaveMoved || shown[field] !== undefined) latest[field] = shown[field]
      else if (latest[field] !== undefined) added[field] = latest[field]
  }

  const addTo = (line: TraceLine): TraceLine => {
    const { server, state = {} } = line
    // The steps that a crash interrupts or removes from the file do not log their changes.
    const hidesChanges =
      endsInCrash(line) || (header.logMayLoseTail === true && namesOf(line).includes('Restart'))
    if (hidesChanges) servers.set(server, {})
    const latest = servers.get(server) ?? {}
    const added: LatestValues = {}
    trackLogEnd(latest, state, added)
    const keepsRole = latest.role !== undefined && latest.role === (state.role ?? latest.role)
    if (!keepsRole) for (const field of ROLE_FIELDS) latest[field] = undefined
    for (const field of TRACKED_FIELDS) track(field, latest, state, added)
    if (Object.keys(added).length === 0) return line
    const completed = { ...line, state: Object.assign(added, state) as ObservedState }
    originals.set(completed, state)
    return completed
  }

  return {
    addTo,
    addedTo: (line) => {
      const original = originals.get(line) ?? line.state ?? {}
      return Object.keys(line.state ?? {}).filter((field) => !(field in original))
    },
  }
}
