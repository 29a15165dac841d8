/** Converts the initial server states in a trace header into Start lines for spec/TraceRaft.tla. */
import { observedEntryValues } from '../../src/check/observed/Commands.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import { startOf, type ServerStart } from '../../src/trace/Initial.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { record } from './Literal.ts'

/** The placeholder for a command that does not appear anywhere in the trace. */
export const NEVER_MENTIONED = 'never mentioned'

/** Maps "term/index" to the first command that the trace logs for that entry. */
const commandsByPosition = (
  { options = [], initial = {} }: TraceHeader,
  lines: readonly TraceLine[],
): ReadonlyMap<string, string | null> => {
  const starts = Object.entries(initial).map(([server, state]) => ({ server, state }))
  const covered = (server: ServerId): number | undefined =>
    options.includes('Compaction') ? undefined : (initial[server]?.snapshot?.lastIncludedIndex ?? 0)
  const logged = [...starts, ...lines].flatMap((line) =>
    observedEntryValues(line, covered(line.server)),
  )
  return new Map(
    logged
      .toReversed()
      .map(({ term, index, value }) => [`${String(term)}/${String(index)}`, value]),
  )
}

/** Returns a server's initial log, filling in omitted commands from the rest of the trace. */
const entriesOf = (
  { log, snapshot }: ServerStart,
  commands: ReadonlyMap<string, string | null>,
): readonly unknown[] =>
  log.map((entry, k) => {
    if (entry.configuration !== undefined || entry.registration !== undefined) return entry
    const logged = commands.get(`${entry.term}/${snapshot.lastIncludedIndex + k + 1}`)
    return { value: logged === undefined ? NEVER_MENTIONED : logged, ...entry }
  })

/**
 * Returns a server's initial snapshot with a complete configuration. If the header omits the
 * snapshot's configuration, uses the server's declared configuration, unless the log contains a
 * configuration entry. Falls back to the initial voters.
 */
const snapshotOf = (
  { servers, initialVoters = servers }: TraceHeader,
  { log, snapshot, declared }: ServerStart,
) => {
  const isInLog = log.some(({ configuration }) => configuration !== undefined)
  const known = snapshot.configuration ?? (isInLog ? undefined : declared.configuration)
  const configuration = { voters: initialVoters, newVoters: [], learners: [], ...known }
  return { ...snapshot, configuration }
}

/**
 * Returns a one-element list with the server's Start line, a TLA+ record that gives TraceRaft.tla
 * the initial state declared in the header. Returns an empty list if none is declared. Throws if
 * the declared state is invalid.
 */
export const startLines = (
  header: TraceHeader,
  lines: readonly TraceLine[],
  server: ServerId,
): readonly string[] => {
  const started = startOf(header, server)
  if (started._tag === 'Left') throw new Error(started.left)
  if (started.right === undefined) return []
  const { logTail: _logTail, ...declared } = started.right.declared
  const log = entriesOf(started.right, commandsByPosition(header, lines))
  const state = { ...declared, log, snapshot: snapshotOf(header, started.right) }
  const line = { server, action: 'Start', state, sent: [] }
  return [record(Object.entries(line))]
}
