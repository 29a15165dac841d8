/** The lines that a line of a trace can rest on: no other can have had an influence on it. */
import type { ObservedMessage } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { agree } from '../merge/Blame.ts'
import { receivedBy } from '../search/Received.ts'

/**
 * The last line, the lines of its server before it, those that sent what these received, and so on.
 * Where a line does not say what it sent, it may have sent anything.
 *
 * @param lines in an order in which each message is received after it was sent
 */
export const causalPast = (lines: readonly TraceLine[]): readonly TraceLine[] => {
  const concerned = new Set<string>()
  const awaited = new Map<string, readonly ObservedMessage[]>()
  const past: TraceLine[] = []
  for (const line of lines.toReversed()) {
    const { server, sent } = line
    const messages = awaited.get(server) ?? []
    const missing = sent === undefined ? [] : messages.filter((m) => !sent.some((s) => agree(s, m)))
    const isCause = messages.length > missing.length
    if (past.length > 0 && !isCause && !concerned.has(server)) continue
    past.push(line)
    concerned.add(server)
    awaited.set(server, missing)
    const message = receivedBy(line)
    if (message === undefined) continue
    // It may be from anybody.
    if (message.source === undefined) return lines
    awaited.set(message.source, [...(awaited.get(message.source) ?? []), message])
  }
  return past.reverse()
}
