/**
 * Follows the commands that are held or forwarded, and the requests that a leader postpones in a replay. The
 * specification has no queue of requests, and a line has only one input, so each entry that the leader appends for such
 * a request gets a line of its own. The checker then confirms that the request's time has come.
 */
import type { ServerId } from '../raft/Scalars.ts'
import type { AdapterInput, StepResponse } from '../trace/Adapter.ts'
import type { ObservedEntry, ObservedMessage, ObservedState } from '../trace/Observed.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import { COMMANDS } from './ClientRequests.ts'
import { growthOf, WRITES } from './ForbiddenRequests.ts'
import { isLeader, type ScheduleView } from './Schedule.ts'

/** Returns the request for a command's entry. The checker infers any other request, which takes a search. */
const requestFor = ({ value: v, clientId: c, sequenceNum: n }: ObservedEntry = {}) => {
  if (typeof v !== 'string') return {}
  return c === undefined || n === undefined
    ? ({ action: 'ClientRequest', args: { v } } as const)
    : ({ action: 'SessionRequest', args: { c, n, v } } as const)
}

const entriesOf = ({ logTail, log = logTail?.entries ?? [] }: ObservedState) => log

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
  const queued = (k: number) => ({
    server,
    ...requestFor(entriesOf(state).at(k - writes)),
    note: { queued: true },
  })
  // The commit that releases a membership change must come before its entry.
  const { commitIndex = Infinity } = state
  const committed = commitIndex < first && { commitIndex }
  return [
    { ...input, state: { lastLogIndex: first - 1, ...committed }, sent: sent.slice(0, earlier) },
    ...Array.from({ length: writes - 1 }, (_, k) => ({
      ...queued(k),
      state: { lastLogIndex: first + k },
    })),
    { ...queued(writes - 1), ...outputs, state, sent: sent.slice(earlier) },
  ]
}

/** Returns the number of commands among the last `growth` entries of a log. */
const countCommands = (state: ObservedState, growth: number): number =>
  entriesOf(state).filter(
    ({ value }, k, log) => k >= log.length - growth && typeof value === 'string',
  ).length

export const createQueuedWrites = (view: ScheduleView) => {
  const queueLengths = new Map<ServerId, number>()
  let mayBeForwarded = false
  return {
    /** Allows any leader to append further commands in any step. The safety monitor compares them with the arrivals. */
    expectForwarded: (): void => {
      mayBeForwarded = true
    },
    has: (server: ServerId): boolean =>
      (queueLengths.get(server) ?? 0) > 0 && isLeader(view, server),
    add: (server: ServerId): void => {
      queueLengths.set(server, (queueLengths.get(server) ?? 0) + 1)
    },
    /** Returns a function that splits the line for a step. Call it before the view changes. */
    splitterFor: ({ server, action, crash, received }: AdapterInput, { state }: StepResponse) => {
      if (queueLengths.has(server) && !isLeader(view, server)) queueLengths.delete(server)
      const queueLength = queueLengths.get(server) ?? 0
      const mayWrite = queueLength > 0 || (mayBeForwarded && state.role !== undefined)
      if (!mayWrite || crash !== undefined || (state.role ?? 'Leader') !== 'Leader')
        return (line: TraceLine) => [line]
      const { configuration, end } = view.statusOf(server)
      const growth = growthOf(view, server, state)
      // A leader leaves a joint configuration without a request.
      const own = Number(WRITES.includes(action) || configuration.newVoters.length > 0)
      const postponed = Math.max(0, Math.min(queueLength, growth - own))
      queueLengths.set(server, queueLength - postponed)
      const forwarded = mayBeForwarded
        ? countCommands(state, growth) - Number(COMMANDS.includes(action) && received === undefined)
        : 0
      const writes = Math.max(postponed, forwarded)
      const first = end[1] + 1 + (writes > postponed ? growth - writes : own)
      return (line: TraceLine) =>
        writes > 0 && line.state === state ? splitWrites(line, first, writes) : [line]
    },
  }
}
