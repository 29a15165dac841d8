/** Computes the causal past of a trace line under the happened-before relation. */
import type { ObservedMessage } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { messagesAgree } from '../merge/Blame.ts'
import { receivedBy } from '../search/Received.ts'

/**
 * Returns the last line and the lines that it depends on: earlier lines of the same server and,
 * transitively, the latest line that could have sent each received message. A line that does not
 * log its sends could have sent anything. Returns all lines if a message has an unknown source.
 *
 * @param lines A trace in which every message is received after it was sent.
 */
export const causalPast = (lines: readonly TraceLine[]): readonly TraceLine[] => {
  const includedServers = new Set<string>()
  const awaited = new Map<string, readonly ObservedMessage[]>()
  const past: TraceLine[] = []
  for (const line of lines.toReversed()) {
    const { server, sent } = line
    const messages = awaited.get(server) ?? []
    const missing =
      sent === undefined ? [] : messages.filter((m) => !sent.some((s) => messagesAgree(s, m)))
    const isCause = messages.length > missing.length
    if (past.length > 0 && !isCause && !includedServers.has(server)) continue
    past.push(line)
    includedServers.add(server)
    awaited.set(server, missing)
    const message = receivedBy(line)
    if (message === undefined) continue
    // Any server could have sent the message, so no line can be excluded.
    if (message.source === undefined) return lines
    awaited.set(message.source, [...(awaited.get(message.source) ?? []), message])
  }
  return past.reverse()
}
