/** Builds partial traces, which start in the middle of a run or lack the lines lost in crashes. */
import deepEqual from 'deep-eql'
import { initialServer } from '../../src/raft/Disk.ts'
import type { Server } from '../../src/raft/Server.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import { stateOf } from '../../src/trace/Observe.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { clusters, type InMemoryTrace } from './TestTraces.ts'
import { randomRun } from './randomRun.ts'

/**
 * Returns a random run that starts with two of three servers as voters. `seed` picks the options.
 */
export const membershipRun = (seed: number, network?: 'ordered') =>
  randomRun({
    servers: ['s1', 's2', 's3'],
    initialVoters: ['s1', 's2'],
    ...(clusters[seed % clusters.length] ?? { options: [] }),
    ...(network === undefined ? {} : { network }),
    steps: 100,
    seed,
  })

type Run = ReturnType<typeof randomRun>

/**
 * Returns a run's trace without its first `at` steps. The header holds the servers' states after
 * those steps.
 *
 * @param redact removes fields from each server's initial state
 */
export const suffixOfRun = (
  { header, constants, steps }: Run,
  at: number,
  redact: (state: ObservedState) => ObservedState = (state) => state,
): InMemoryTrace => {
  const servers = new Map<string, Server>(
    constants.servers.map((id) => [id, initialServer(constants, id)]),
  )
  for (const { server } of steps.slice(0, at)) servers.set(server.id, server)
  const initial = Object.fromEntries(
    Array.from(servers, ([id, server]) => [id, redact(stateOf(constants, server))]),
  )
  const cut: TraceHeader = { ...header, initial, inFlight: 'unknown' }
  return { header: cut, lines: steps.slice(at).map(({ line }) => line) }
}

const omitted: ReadonlySet<string> = new Set(['votedFor', 'commitIndex', 'lastApplied'])

/**
 * Removes votedFor, commitIndex, and lastApplied from an initial state. Command entries keep only
 * their term, unless they belong to a client session.
 */
export const withoutOptionalFields = (state: ObservedState): ObservedState => ({
  ...Object.fromEntries(Object.entries(state).filter(([name]) => !omitted.has(name))),
  log: (state.log ?? []).map((entry) =>
    entry.value === undefined || entry.clientId !== undefined ? entry : { term: entry.term ?? 0 },
  ),
})

/**
 * Returns a trace in which each crash loses the server's most recent lines, and also returns the
 * lost lines. A crash loses only the lines after the server's previous restart and after its last
 * line that sent a message that was received.
 */
export const runWithLostLines = ({
  header,
  constants,
  steps,
}: Run): InMemoryTrace & { readonly lost: readonly TraceLine[] } => {
  const received = steps.flatMap(({ line }) => (line.message === undefined ? [] : [line.message]))
  const lost = new Set<TraceLine>()
  steps.forEach(({ line: restart }, at) => {
    if (restart.action !== 'Restart') return
    for (const { line } of steps.slice(0, at).reverse()) {
      if (line.server !== restart.server) continue
      const wasReceived = (line.sent ?? []).some((m) => received.some((r) => deepEqual(m, r)))
      if (wasReceived || line.action === 'Restart') return
      lost.add(line)
    }
  })
  const lines = steps.flatMap(({ line, server }) => {
    if (lost.has(line)) return []
    return [line.action === 'Restart' ? { ...line, state: stateOf(constants, server) } : line]
  })
  return { header: { ...header, logMayLoseTail: true }, lines, lost: [...lost] }
}
