/**
 * Interleaves the lines of per-server files. No order causes a false alarm, but the monitor can
 * check the most if it reads the sending of a request shortly before its receipt.
 */
import type { TraceLine } from '../trace/RaftTrace.ts'
import type { LoggedMessage } from './MonitoredStep.ts'
import type { MonitorState, ServerFacts } from './MonitorState.ts'
import { knownLess } from './Unknown.ts'

/** Returns a sort key within a term: the log's length, with a leader before its followers. */
const positionOf = ({ logLength = 0, state }: ServerFacts): number =>
  state.role === 'Leader' ? logLength - 0.5 : logLength

const isBehind = (a: ServerFacts | undefined, b: ServerFacts): boolean =>
  a !== undefined && (a.minTerm - b.minTerm || positionOf(a) - positionOf(b)) < 0

/** Returns true if a request has entries or commits that its leader's lines have not shown yet. */
const isAhead = ({ terms, logged }: MonitorState, m: LoggedMessage, term: number): boolean => {
  const { commitIndex = 0, logLength } = terms.get(term) ?? {}
  return (
    (logged.commitIndex && knownLess(commitIndex, m.leaderCommit ?? m.lastIncludedIndex)) ||
    knownLess(logLength?.index, (m.prevLogIndex ?? 0) + (m.entries?.length ?? 0))
  )
}

/** Returns the sender of a leader's request, if the sender's lines so far cannot have sent it. */
const awaitedServer = (monitor: MonitorState, m: LoggedMessage | undefined): string | undefined => {
  if (m?.type !== 'AppendEntriesRequest' && m?.type !== 'InstallSnapshotRequest') return undefined
  const { source = '', term = 0 } = m
  const sender = monitor.servers.get(source)
  if (sender === undefined) return undefined
  const { currentTerm, role } = sender.state
  const isEarly =
    !sender.hasLogged ||
    knownLess(currentTerm, term) ||
    (currentTerm === term && (role === 'Candidate' || isAhead(monitor, m, term)))
  return isEarly ? source : undefined
}

/** Returns the position of the line to read next, among the next lines of the unfinished files. */
export const pickLine = (monitor: MonitorState, lines: readonly TraceLine[]): number => {
  let first = 0
  let behind: ServerFacts | undefined
  for (let k = 0; k < lines.length; k++) {
    const server = monitor.servers.get((lines[k] as TraceLine).server)
    if (behind !== undefined && !isBehind(server, behind)) continue
    first = k
    behind = server
  }
  let picked = first
  // A chain that is longer than the number of files is a cycle, which only a false line can cause.
  for (let hops = 0; hops < lines.length; hops++) {
    const awaited = awaitedServer(monitor, lines[picked]?.message)
    const next = awaited === undefined ? -1 : lines.findIndex(({ server }) => server === awaited)
    if (next < 0) return picked
    picked = next
  }
  return first
}
