/**
 * Follows the commands and membership changes that a leader postpones in a replay. The specification has no
 * queue of requests, and a line has only one input, so each entry that the leader appends for such a request
 * gets a line without an action. The checker infers the request, and thereby checks that its time has come.
 */
import type { ServerId } from '../raft/Scalars.ts'
import type { AdapterInput, StepResponse } from '../trace/Adapter.ts'
import type { ObservedMessage } from '../trace/Observed.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import { growthOf, WRITES } from './ForbiddenRequests.ts'
import { isLeader, type ScheduleView } from './Schedule.ts'

/** Returns a line for a step's own input, and one for each of the entries that it appended from index `first` on. */
const splitWrites = (line: TraceLine, first: number, writes: number): readonly TraceLine[] => {
  const { server, action, args, message, note, state = {}, sent = [], ...outputs } = line
  const input = {
    server,
    ...(action && { action }),
    ...(args && { args }),
    ...(message && { message }),
    ...(note !== undefined && { note }),
  }
  const hasNewEntry = ({ prevLogIndex = 0, entries = [] }: ObservedMessage): boolean =>
    prevLogIndex + entries.length >= first
  const earlier = Math.max(0, sent.findIndex(hasNewEntry))
  const queued = { server, note: { queued: true } }
  // The commit that releases a membership change must come before its entry.
  const { commitIndex = Infinity } = state
  const committed = commitIndex < first && { commitIndex }
  return [
    { ...input, state: { lastLogIndex: first - 1, ...committed }, sent: sent.slice(0, earlier) },
    ...Array.from({ length: writes - 1 }, (_, k) => ({
      ...queued,
      state: { lastLogIndex: first + k },
    })),
    { ...queued, ...outputs, state, sent: sent.slice(earlier) },
  ]
}

export const createQueuedWrites = (view: ScheduleView) => {
  const queueLengths = new Map<ServerId, number>()
  return {
    has: (server: ServerId): boolean =>
      (queueLengths.get(server) ?? 0) > 0 && isLeader(view, server),
    add: (server: ServerId): void => {
      queueLengths.set(server, (queueLengths.get(server) ?? 0) + 1)
    },
    /** Returns a function that splits the line for a step. Call it before the view changes. */
    splitterFor: ({ server, action, crash }: AdapterInput, { state }: StepResponse) => {
      if (queueLengths.has(server) && !isLeader(view, server)) queueLengths.delete(server)
      const queueLength = queueLengths.get(server) ?? 0
      if (queueLength === 0 || crash !== undefined || (state.role ?? 'Leader') !== 'Leader')
        return (line: TraceLine) => [line]
      const { configuration, end } = view.statusOf(server)
      // A leader leaves a joint configuration without a request.
      const own = Number(WRITES.includes(action) || configuration.newVoters.length > 0)
      const writes = Math.max(0, Math.min(queueLength, growthOf(view, server, state) - own))
      queueLengths.set(server, queueLength - writes)
      return (line: TraceLine) =>
        writes > 0 && line.state === state ? splitWrites(line, end[1] + own + 1, writes) : [line]
    },
  }
}
