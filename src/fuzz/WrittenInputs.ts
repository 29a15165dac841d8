/**
 * Tells the inputs that a user wrote from recorded steps. A recorded step says what another run did, and a
 * replay takes only its input. A written line asks for all that it says, so no part may be dropped silently.
 */
import type { ActionName } from '../raft/Actions.ts'
import type { AdapterInput } from '../trace/Adapter.ts'
import {
  namesOf,
  onlyReportsResults,
  type TraceHeader,
  type TraceLine,
} from '../trace/RaftTrace.ts'
import { originOf } from './Origin.ts'
import { isHeartbeat, isLeader, reportedState, type ScheduleView } from './Schedule.ts'
import { crashPointOf } from './Transcript.ts'

const showsOutcome = ({ state, sent }: TraceLine): boolean => (state ?? sent) !== undefined

/**
 * Returns true unless most steps show their outcome. One line cannot decide, because a recorder may omit a
 * state that did not change, and a user may add one to a scenario. It does decide if the header has
 * `complete`, which only a recorder has a reason to set.
 */
export const isScenario = ({ complete }: TraceHeader, lines: readonly TraceLine[]): boolean => {
  const steps = lines.filter((line) => !onlyReportsResults(line))
  return steps.filter(showsOutcome).length <= (complete === undefined ? steps.length / 2 : 0)
}

/** Returns a predicate for the lines of a scenario, and for the inputs that were added to a saved run. */
export const writtenIn = (header: TraceHeader, lines: readonly TraceLine[]) => {
  const [isAllWritten, isSaved] = [
    isScenario(header, lines),
    originOf(header).toolVersion !== undefined,
  ]
  return (line: TraceLine): boolean => isAllWritten || (isSaved && !showsOutcome(line))
}

/** Returns true if a request that a line's action would send is in flight. */
const hasSent = ({ network }: ScheduleView, { server, args }: TraceLine, action: ActionName) =>
  network
    .inFlight()
    .some(
      ({ message: { type, source, dest, entries } }) =>
        type === `${action}Request` &&
        source === server &&
        (args?.j ?? dest) === dest &&
        (entries === undefined || (args?.n ?? entries.length) === entries.length),
    )

/** Returns true if the responses show that a server has taken an automatic action. */
const hasTaken = (view: ScheduleView, line: TraceLine, action: ActionName): boolean => {
  const { server, args: { N } = {} } = line
  if (action === 'BecomeLeader') return isLeader(view, server)
  if (action !== 'AdvanceCommitIndex') return hasSent(view, line, action)
  return isLeader(view, server) && N !== undefined && reportedState(view, server).commitIndex === N
}

/** Returns the reason that one of a line's actions did not happen as it was written, if there is one. */
const whyNotTaken = (
  view: ScheduleView,
  line: TraceLine,
  action: ActionName,
  input?: AdapterInput,
): string | undefined => {
  const isDelivery = action === 'UpdateTerm' || action.startsWith('Handle')
  if (isDelivery && input?.received !== undefined) return undefined
  if (action === 'Restart' && input?.crash !== undefined) return undefined
  if (input !== undefined && isHeartbeat(view, action) && isHeartbeat(view, input.action))
    return line.args === undefined || hasSent(view, line, action)
      ? undefined
      : `the adapter lists ${action} in "does", so only the heartbeat timer fired, and no request fits "args"; remove "args"`
  if (action === input?.action) return undefined
  if (!view.does.has(action)) return `a line gives only one input; move ${action} to its own line`
  return hasTaken(view, line, action)
    ? undefined
    : `the adapter lists ${action} in "does", so it cannot be requested, and no response shows that ${line.server} took it`
}

/**
 * Returns the reason that a part of a written line had no effect, if there is one. Call it after the
 * line's `input`, if it has one, was given.
 */
export const findDroppedPart = (
  view: ScheduleView,
  line: TraceLine,
  input?: AdapterInput,
): string | undefined => {
  if (line.diskLost === true) return 'an adapter cannot lose a disk; remove "diskLost"'
  if (line.interrupted === true && crashPointOf(line) === undefined)
    return '"interrupted" needs a crash point; add "note":{"crash":N} to crash after N writes and sends'
  return namesOf(line)
    .map((action) => whyNotTaken(view, line, action, input))
    .find((why) => why !== undefined)
}
