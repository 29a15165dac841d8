/**
 * Decides whether a line from a per-server trace file can be checked before more lines from the
 * other servers are.
 */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { matchesMessage } from '../observed/Observation.ts'
import { mayOmitMessage, receivedBy, shortenedRequests } from './Received.ts'
import { inferAcknowledgment } from './Responses.ts'
import type { CheckContext } from './CheckContext.ts'
import type { ServerView } from '../observed/ServerView.ts'
import { isComplete } from '../observed/Vocabulary.ts'

export type Readiness =
  /** Later steps by other servers cannot change the result of checking the line. */
  | 'Ready'
  /** The line receives a message that has not been sent yet. */
  | 'Waits'
  /** The line may depend on a later step, which sends its message or removes its server. */
  | 'Open'

/**
 * Returns whether a line can be checked now, given the messages sent so far.
 *
 * @param views Returns the possible states of the line's server.
 */
export const readinessOf = (
  context: CheckContext,
  line: TraceLine,
  views: () => readonly ServerView[],
): Readiness => {
  if (line.diskLost === true) return 'Open'
  const observed = receivedBy(line)
  if (observed === undefined) return mayOmitMessage(context, line) ? 'Open' : 'Ready'
  // A message addressed to another server can never match, so report the line immediately.
  if (observed.dest !== line.server) return 'Ready'
  const { sent, vocabulary, links } = context
  const arrives = (message: FunctionValue): boolean => links?.overtaken(message) === undefined
  if (observed.type === 'InstallSnapshotRequest') {
    const parts = sent.snapshotsTo(vocabulary.server(line.server))
    if (!isComplete({ ...observed, data: [] })) return 'Open'
    return parts.some((part) => matchesMessage(part, observed) && arrives(part)) ? 'Ready' : 'Waits'
  }
  const message = vocabulary.completeMessage(observed, inferAcknowledgment(observed, line, views))
  if (message === undefined) return 'Open'
  const isDeliverable =
    line.shortened === true
      ? shortenedRequests(context, vocabulary.server(line.server), observed).length > 0
      : sent.has(message) && arrives(message)
  return isDeliverable ? 'Ready' : 'Waits'
}
