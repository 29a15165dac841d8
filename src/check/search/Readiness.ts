/** Whether a line can be checked before the other servers go on, each of which has its own log. */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { matchesMessage } from '../observed/Observation.ts'
import { mayHideMessage, receivedBy } from './Received.ts'
import { acknowledgedIn } from './Answers.ts'
import type { CheckContext } from './Scene.ts'
import type { ServerView } from '../observed/ServerView.ts'
import { isComplete } from '../observed/Vocabulary.ts'

export type Readiness =
  /** Whatever others do later, the line can stand for the same. */
  | 'Ready'
  /** It received a message that is not sent yet. */
  | 'Waits'
  /** It may have received one of several messages, of which some may not be sent yet. */
  | 'Open'

/** @param views the states that the line's server may be in */
export const readinessOf = (
  scene: CheckContext,
  line: TraceLine,
  views: () => readonly ServerView[],
): Readiness => {
  const observed = receivedBy(line)
  if (observed === undefined) return mayHideMessage(scene, line) ? 'Open' : 'Ready'
  // Nobody will ever send that to this server: it can as well be said at once.
  if (observed.dest !== line.server) return 'Ready'
  const { sent, vocabulary, links } = scene
  const arrives = (message: FunctionValue): boolean => links?.overtaken(message) === undefined
  if ('type' in observed && observed.type === 'InstallSnapshotRequest') {
    const parts = sent.snapshotsTo(vocabulary.server(line.server))
    if (!isComplete({ ...observed, data: [] })) return 'Open'
    return parts.some((part) => matchesMessage(part, observed) && arrives(part)) ? 'Ready' : 'Waits'
  }
  const message = vocabulary.whole(observed, acknowledgedIn(observed, line, views))
  if (message === undefined) return 'Open'
  return sent.has(message) && arrives(message) ? 'Ready' : 'Waits'
}
