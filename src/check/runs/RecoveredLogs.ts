/**
 * Compares the log that a server recovers with the acknowledgments that its leader receives. Without
 * durableIndex, a crash after a partial sync and a crash that loses a synced entry look alike, and without
 * `sent`, only those acknowledgments tell them apart.
 */
import { namesOf } from '../../trace/RaftTrace.ts'
import type { CheckedLine } from '../Checker.ts'
import { lastIndex } from '../observed/ServerView.ts'
import { receivedBy } from '../search/Received.ts'

export interface RecoveredLogs {
  /** Takes each line in the order of checking. */
  readonly add: (checked: CheckedLine) => void
  /** Returns false if a server has restarted without an entry that it had acknowledged in the same term. */
  readonly keepAcknowledged: () => boolean
}

interface IndexInTerm {
  readonly term: number
  readonly index: number
}

/** Returns the one from the later term, or else the one with the higher index. */
const later = (past: IndexInTerm | undefined, next: IndexInTerm): IndexInTerm =>
  past !== undefined && (past.term - next.term || past.index - next.index) > 0 ? past : next

export const createRecoveredLogs = (): RecoveredLogs => {
  const acknowledged = new Map<string, IndexInTerm>()
  /** The term of each server's latest restart, and its longest log since. A resent entry counts as kept. */
  const recovered = new Map<string, IndexInTerm>()
  let areKept = true
  const compare = (server: string): void => {
    const [promised, held] = [acknowledged.get(server), recovered.get(server)]
    // A later leader may overwrite acknowledged entries, so only one term's indexes are comparable.
    if (promised && held?.term === promised.term && held.index < promised.index) areKept = false
  }
  const trackLog = ({ line, nodes }: CheckedLine): void => {
    const restarts = namesOf(line).includes('Restart')
    const past = restarts ? undefined : recovered.get(line.server)
    const term = restarts ? nodes[0]?.view.currentTerm : past?.term
    if (term === undefined) return
    const index = nodes.reduce((longest, { view }) => Math.max(longest, lastIndex(view)), 0)
    recovered.set(line.server, later(past, { term, index }))
    compare(line.server)
  }
  return {
    add: (checked) => {
      trackLog(checked)
      if (checked.line.message?.success !== true) return
      const { type, source, term, matchIndex: index } = receivedBy(checked.line) ?? {}
      if (type !== 'AppendEntriesResponse' || source === undefined) return
      if (term === undefined || index === undefined) return
      acknowledged.set(source, later(acknowledged.get(source), { term, index }))
      compare(source)
    },
    keepAcknowledged: () => areKept,
  }
}
