/**
 * Interleaves the lines of per-server files. Any order is sound, but the monitor settles the most
 * rules if it reads a leader's request before the request's receipt, and keeps related lines close.
 */
import type { TraceLine } from '../trace/RaftTrace.ts'
import type { MonitorState, ServerFacts } from './MonitorState.ts'
import { knownLess } from './Unknown.ts'

/** Returns a server's progress within its term. A leader goes first, as it explains its followers. */
const positionOf = ({ logLength = 0, state }: ServerFacts): number =>
  state.role === 'Leader' ? logLength - 0.5 : logLength

const isBehind = (a: ServerFacts | undefined, b: ServerFacts): boolean =>
  a !== undefined && (a.minTerm - b.minTerm || positionOf(a) - positionOf(b)) < 0

/** Returns the sender of the line's request, if the sender's lines so far cannot have sent it. */
const awaitedServer = (
  { servers, terms, logged }: MonitorState,
  { message }: TraceLine,
): string | undefined => {
  if (message === undefined || !('type' in message)) return undefined
  if (message.type !== 'AppendEntriesRequest' && message.type !== 'InstallSnapshotRequest')
    return undefined
  const { source = '', term = 0, prevLogIndex = 0, entries } = message
  const leaderCommit = message.leaderCommit ?? message.lastIncludedIndex
  const sender = servers.get(source)
  if (sender === undefined) return undefined
  const { currentTerm, role } = sender.state
  const { commitIndex = 0, logLength } = terms.get(term) ?? {}
  const lacksContents =
    (logged.commitIndex && knownLess(commitIndex, leaderCommit)) ||
    knownLess(logLength?.index, prevLogIndex + (entries?.length ?? 0))
  const isEarly =
    !sender.hasLogged ||
    knownLess(currentTerm, term) ||
    (currentTerm === term && (role === 'Candidate' || lacksContents))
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
    const awaited = awaitedServer(monitor, lines[picked] as TraceLine)
    const next = awaited === undefined ? -1 : lines.findIndex(({ server }) => server === awaited)
    if (next < 0) return picked
    picked = next
  }
  return first
}
