/** Runs of which a trace tells a part: it begins in the middle, or lacks what crashes took along. */
import { isDeepStrictEqual } from 'node:util'
import { initialServer } from '../../src/raft/Disk.ts'
import type { Server } from '../../src/raft/Server.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import { stateOf } from '../../src/trace/observe.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { clusters, type Trace } from './corrupted.ts'
import { randomRun } from './randomRun.ts'

/** A run of two servers and one that may join; every option is in one of some. */
export const changingRun = (seed: number, network?: 'ordered') =>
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
 * The run from behind its first `at` steps on.
 *
 * @param told what the header says of a server's state
 */
export const cutRun = (
  { header, constants, steps }: Run,
  at: number,
  told: (state: ObservedState) => ObservedState = (state) => state,
): Trace => {
  const servers = new Map<string, Server>(
    constants.servers.map((id) => [id, initialServer(constants, id)]),
  )
  for (const { server } of steps.slice(0, at)) servers.set(server.id, server)
  const initial = Object.fromEntries(
    Array.from(servers, ([id, server]) => [id, told(stateOf(constants, server))]),
  )
  const cut: TraceHeader = { ...header, initial, inFlight: 'unknown' }
  return { header: cut, lines: steps.slice(at).map(({ line }) => line) }
}

const leftOut: ReadonlySet<string> = new Set(['votedFor', 'commitIndex', 'lastApplied'])

/** Without what can be one of a few things, and without the commands of the log. */
export const lessOf = (state: ObservedState): ObservedState => ({
  ...Object.fromEntries(Object.entries(state).filter(([name]) => !leftOut.has(name))),
  log: (state.log ?? []).map((entry) =>
    entry.value === undefined || entry.clientId !== undefined ? entry : { term: entry.term ?? 0 },
  ),
})

/**
 * The run, in which restarted servers have lost their last lines, if nobody received what those sent;
 * and the lines that are lost.
 */
export const losingRun = ({
  header,
  constants,
  steps,
}: Run): Trace & { readonly lost: readonly TraceLine[] } => {
  const received = steps.flatMap(({ line }) => (line.message === undefined ? [] : [line.message]))
  const lost = new Set<TraceLine>()
  steps.forEach(({ line: restart }, at) => {
    if (restart.action !== 'Restart') return
    for (const { line } of steps.slice(0, at).reverse()) {
      if (line.server !== restart.server) continue
      const wasHeard = (line.sent ?? []).some((m) => received.some((r) => isDeepStrictEqual(m, r)))
      if (wasHeard || line.action === 'Restart') return
      lost.add(line)
    }
  })
  const lines = steps.flatMap(({ line, server }) => {
    if (lost.has(line)) return []
    return [line.action === 'Restart' ? { ...line, state: stateOf(constants, server) } : line]
  })
  return { header: { ...header, logMayLoseTail: true }, lines, lost: [...lost] }
}
