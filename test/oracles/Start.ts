/** Where servers start that do not start in the initial state: a line for each, before its first. */
import { valuesShown } from '../../src/check/observed/Commands.ts'
import type { ServerId } from '../../src/raft/Server.ts'
import { startOf, type ServerStart } from '../../src/trace/initial.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { record } from './Literal.ts'

/** Stands for a command that was not observed anywhere. */
export const NEVER_MENTIONED = 'never mentioned'

/** The commands of entries, by term and index, as the first line says that shows both. */
const commandsByPlace = (
  { options = [], initial = {} }: TraceHeader,
  lines: readonly TraceLine[],
): ReadonlyMap<string, string | null> => {
  const starts = Object.entries(initial).map(([server, state]) => ({ server, state }))
  const covered = (server: ServerId): number | undefined =>
    options.includes('Compaction') ? undefined : (initial[server]?.snapshot?.lastIncludedIndex ?? 0)
  const shown = [...starts, ...lines].flatMap((line) => valuesShown(line, covered(line.server)))
  return new Map(
    shown.toReversed().map(({ term, index, value }) => [`${String(term)}/${String(index)}`, value]),
  )
}

/** The log, in which an entry without its command has the one that is shown there later. */
const entriesOf = (
  { log, snapshot }: ServerStart,
  commands: ReadonlyMap<string, string | null>,
): readonly unknown[] =>
  log.map((entry, k) => {
    if (entry.configuration !== undefined || entry.registration !== undefined) return entry
    const shown = commands.get(`${entry.term}/${snapshot.lastIncludedIndex + k + 1}`)
    return { value: shown === undefined ? NEVER_MENTIONED : shown, ...entry }
  })

/** The snapshot, with the configuration that the server goes by where its log holds none. */
const snapshotOf = (
  { servers, initialVoters = servers }: TraceHeader,
  { log, snapshot, told }: ServerStart,
) => {
  const isInLog = log.some(({ configuration }) => configuration !== undefined)
  const known = snapshot.configuration ?? (isInLog ? undefined : told.configuration)
  const configuration = { voters: initialVoters, newVoters: [], learners: [], ...known }
  return { ...snapshot, configuration }
}

/** @returns the line of a server as a record of TLA+; none if it starts in the initial state */
export const startLines = (
  header: TraceHeader,
  lines: readonly TraceLine[],
  server: ServerId,
): readonly string[] => {
  const started = startOf(header, server)
  if (started._tag === 'Left') throw new Error(started.left)
  if (started.right === undefined) return []
  const { logTail: _logTail, ...told } = started.right.told
  const log = entriesOf(started.right, commandsByPlace(header, lines))
  const state = { ...told, log, snapshot: snapshotOf(header, started.right) }
  const line = { server, action: 'Start', state, sent: [] }
  return [record(Object.entries(line))]
}
