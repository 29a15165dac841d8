/** Recognizes a line that shows another server's next term or entry, before that server's own line does. */
import type { TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import type { CheckedLine } from '../Checker.ts'
import { observedLastIndex } from '../observed/Observation.ts'
import { lastIndex, type ServerView } from '../observed/ServerView.ts'
import { receivedBy } from '../search/Received.ts'

export interface Foresight {
  /** Takes each line in the order of its file. */
  readonly add: (checked: CheckedLine) => void
  /** Call this before adding the line. */
  readonly isShownBy: (line: TraceLine) => boolean
}

export const createForesight = ({ initial = {} }: TraceHeader): Foresight => {
  const latest = new Map<string, CheckedLine['nodes']>()
  /** Returns the possible states of a server, or of all servers. */
  const viewsOf = (server?: string): readonly ServerView[] =>
    (server === undefined ? [...latest.values()].flat() : (latest.get(server) ?? [])).map(
      ({ view }) => view,
    )
  return {
    add: ({ line, nodes }) => void latest.set(line.server, nodes),
    isShownBy: (line) => {
      const { state = {} } = line
      const { type, source, term: sentIn, prevLogIndex = 0, entries = [] } = receivedBy(line) ?? {}
      // A pre-vote names a term that its sender has yet to reach.
      if (type?.endsWith('Response') === true || type === 'PreVoteRequest') return false
      if (line.message === undefined && state.role !== 'Follower') return false
      // A server without a line may have had the term or the entry from the start.
      if (Object.keys(initial).some((id) => id !== line.server && !latest.has(id))) return false
      const term = sentIn ?? state.currentTerm ?? 0
      const sender = source ?? state.votedFor ?? undefined
      const reaches = ({ currentTerm }: ServerView): boolean => currentTerm >= term
      if (!viewsOf(sender).some(reaches)) return term > 0
      const last = Math.max(observedLastIndex(state) ?? 0, prevLogIndex + entries.length)
      // The server's own entries, from an earlier term, can outnumber those of the present leader.
      if (viewsOf(line.server).some((view) => lastIndex(view) >= last)) return false
      return viewsOf().every((view) => !reaches(view) || lastIndex(view) < last)
    },
  }
}
