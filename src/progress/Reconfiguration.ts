/** Follows the membership changes that a leader has not finished, by its own lines (§6, dissertation §4.2.1). */
import type { Index, ServerId } from '../raft/Scalars.ts'
import type { TraceLocation } from '../safety/Findings.ts'
import { sameVoters, type VoterSets } from '../safety/Voters.ts'
import { namesOf, type TraceLine } from '../trace/RaftTrace.ts'
import { allVoters, type LoggedMembers } from './Members.ts'
import { LAG_REQUESTS } from './ProgressResult.ts'
import { extend, lengthOf, newWait, type Wait } from './Waits.ts'

/** The facts about a line of the leader, and about the leader after it. */
export interface ChangeContext extends LoggedMembers {
  readonly at: TraceLocation
  /** The server with which the line completes an exchange. A leader without followers stands for itself. */
  readonly partner: ServerId | undefined
  /** True if `voters` and `learners` are known to reflect every entry of the log. */
  readonly isCurrent: boolean
  /** Whether the line appends an entry, or undefined if the trace does not show it. */
  readonly hasAppended: boolean | undefined
  readonly lastLogIndex: Index
  readonly commitIndex: Index
  /** True if the leader has committed its whole log and an entry of its term, and is not transferring leadership. */
  readonly mayChange: boolean
  /** Returns true if a server has acknowledged the leader's whole log. */
  readonly hasCaughtUp: (id: ServerId) => boolean
}

/** A request that the leader has logged without appending its entry. */
interface WaitingChange extends Wait {
  readonly action: string
  /** The server that the request names, or the new voters of a joint change. Empty if the line omits `args`. */
  readonly servers: readonly ServerId[]
  /** The first members that are known to precede the change. */
  before: LoggedMembers | undefined
  /** The requested voters to which the leader did not replicate before the request. */
  readonly newcomers: readonly ServerId[]
  /** True once the newcomers have taken so long that the leader may have given up on them. */
  mayBeAborted: boolean
  /** The time since the newcomers caught up and nothing else has held up the change. */
  ready: Wait | undefined
}

interface JointConfiguration {
  readonly voters: VoterSets
  /** The highest index that its entry can have. */
  readonly index: Index
  /** True if only a request shows it. Any later entry may then be the one that leaves it. */
  readonly isInferred?: boolean
  /** The time since it was committed. */
  committed?: Wait
}

export interface Reconfiguration {
  joint: JointConfiguration | undefined
  /** The members after the leader's previous line, if they reflect its whole log. */
  current: LoggedMembers | undefined
  /** The waiting changes, by the server that they name. The key is `null` for a joint change or an unknown server. */
  readonly waiting: Map<ServerId | null, WaitingChange>
  /** The servers that are known to have been members during this term. */
  readonly members: Set<ServerId>
  /** The exchanges with each server that has caught up without ever being a member. */
  readonly outsiders: Map<ServerId, Wait>
}

export const newReconfiguration = (): Reconfiguration => ({
  joint: undefined,
  current: undefined,
  waiting: new Map(),
  members: new Set(),
  outsiders: new Map(),
})

export const CHANGE_ACTIONS: readonly string[] = [
  'AddServer',
  'RemoveServer',
  'AddLearner',
  'RemoveLearner',
  'ChangeConfiguration',
]

export const COMMAND_ACTIONS: readonly string[] = [
  'ClientRequest',
  'SessionRequest',
  'RegisterClient',
]

/** Records the voters that a leader has since the entry at `index` at the latest. */
export const recordVoters = (state: Reconfiguration, voters: VoterSets, index: Index): void => {
  if (voters.newVoters.length === 0) state.joint = undefined
  else if (state.joint === undefined || !sameVoters(state.joint.voters, voters))
    state.joint = { voters, index }
}

/** Returns the voters that remain once a joint configuration has ended. */
const targetOf = ({ voters, newVoters }: VoterSets): readonly ServerId[] =>
  newVoters.length > 0 ? newVoters : voters

const sameServers = (a: readonly ServerId[], b: readonly ServerId[]): boolean =>
  sameVoters({ voters: a, newVoters: [] }, { voters: b, newVoters: [] })

/** Returns true if a configuration has the effect of a request, or omits the part that would show it. */
const fulfills = (
  { voters, learners }: LoggedMembers,
  { action, servers }: WaitingChange,
): boolean => {
  if (voters === undefined) return false
  const target = targetOf(voters)
  if (action === 'ChangeConfiguration') return sameServers(target, servers)
  const [id = ''] = servers
  const isAddition = action.startsWith('Add')
  if (action.endsWith('Server')) return target.includes(id) === isAddition
  return learners === undefined || target.includes(id) || learners.includes(id) === isAddition
}

/**
 * Records the request on a line, which replaces an earlier one for the same server.
 *
 * @param followers the servers to which the leader replicated before the line
 */
export const recordChangeRequest = (
  { waiting, current }: Reconfiguration,
  line: TraceLine,
  followers: ReadonlyMap<ServerId, unknown>,
  at: TraceLocation,
): void => {
  const action = namesOf(line).find((name) => CHANGE_ACTIONS.includes(name))
  if (action === undefined) return
  const { j, newVoters } = line.args ?? {}
  const [key, servers] =
    action === 'ChangeConfiguration' || j === undefined ? [null, newVoters ?? []] : [j, [j]]
  const before = waiting.get(key)
  // A client that keeps repeating its request must not restart the count.
  if (before?.action === action && before.servers.join() === servers.join()) return
  const addsVoters = action === 'AddServer' || action === 'ChangeConfiguration'
  const newcomers = servers.filter((id) => addsVoters && id !== line.server && !followers.has(id))
  const change = { action, servers, newcomers, mayBeAborted: false, ready: undefined }
  waiting.set(key, { ...newWait(at), ...change, before: current })
}

/** Returns true if a line that does not show the configuration may have appended the entry of a change. */
const mayHaveAppended = (line: TraceLine, { hasAppended }: ChangeContext): boolean => {
  const names = namesOf(line)
  if (names.some((name) => CHANGE_ACTIONS.includes(name))) return hasAppended !== false
  return hasAppended === true && !names.some((name) => COMMAND_ACTIONS.includes(name))
}

/** Returns whether the members have changed since a request, or undefined if the trace does not show it. */
const hasChanged = ({ action, before }: WaitingChange, now: LoggedMembers | undefined) => {
  if (before?.voters === undefined || now?.voters === undefined) return undefined
  if (!sameServers(targetOf(before.voters), targetOf(now.voters))) return true
  if (before.learners && now.learners) return !sameServers(before.learners, now.learners)
  return action.endsWith('Learner') ? undefined : false
}

/** Returns true if a line may finish a change. Any change of the members may be the one that omits its `args`. */
const mayFinish = (change: WaitingChange, line: TraceLine, context: ChangeContext): boolean => {
  const { isCurrent } = context
  return change.servers.length === 0
    ? (hasChanged(change, isCurrent ? context : undefined) ?? mayHaveAppended(line, context))
    : fulfills(context, change) || (!isCurrent && mayHaveAppended(line, context))
}

const recordWait = (change: WaitingChange, context: ChangeContext): void => {
  const { voters, learners = [], isCurrent, mayChange, hasCaughtUp, partner, at } = context
  extend(change, partner, at)
  const joining = change.servers.filter((id) => !allVoters(voters).includes(id))
  const isStable = isCurrent && voters?.newVoters.length === 0
  // A leader may replicate to a learner forever, whether or not it has rejected its promotion.
  const isUnderWay = (id: ServerId) => change.newcomers.includes(id) && !learners.includes(id)
  const isReady =
    isStable &&
    mayChange &&
    joining.length > 0 &&
    joining.every((id) => isUnderWay(id) && hasCaughtUp(id))
  change.mayBeAborted ||= !isReady && lengthOf(change, joining) >= LAG_REQUESTS
  if (!isReady || change.mayBeAborted) change.ready = undefined
  else if (change.ready === undefined) change.ready = newWait(at)
  else extend(change.ready, partner, at)
}

const recordJoint = (state: Reconfiguration, line: TraceLine, context: ChangeContext): void => {
  const { voters, hasAppended, lastLogIndex: index, commitIndex, partner, at } = context
  const { newVoters = namesOf(line).includes('ChangeConfiguration') ? [] : undefined } =
    line.args ?? {}
  if (voters !== undefined) recordVoters(state, voters, index)
  else if (hasAppended === true && newVoters !== undefined)
    state.joint = { voters: { voters: [], newVoters }, index, isInferred: true }
  else if (hasAppended === true && state.joint?.isInferred === true) state.joint = undefined
  const { joint } = state
  if (joint !== undefined && commitIndex >= joint.index)
    extend((joint.committed ??= newWait(at)), partner, at)
}

/** Counts the exchanges with a server that catches up to join, even if the trace omits the request. */
const recordOutsiders = ({ members, outsiders }: Reconfiguration, context: ChangeContext): void => {
  const { learners, isCurrent, hasCaughtUp, partner, at } = context
  if (partner === undefined || members.has(partner)) return
  if (learners === undefined || !isCurrent || !hasCaughtUp(partner)) return
  const wait = outsiders.get(partner) ?? newWait(at)
  extend(wait, partner, at)
  outsiders.set(partner, wait)
}

/** Records that servers are members, or were until now. */
export const recordMembership = (
  { members, outsiders }: Reconfiguration,
  ids: readonly ServerId[],
): void => {
  for (const id of ids) {
    members.add(id)
    outsiders.delete(id)
  }
}

/** Ends the changes that a line of the leader finishes, and counts its exchange against the others. */
export const recordReconfiguration = (
  state: Reconfiguration,
  line: TraceLine,
  context: ChangeContext,
): void => {
  recordJoint(state, line, context)
  recordOutsiders(state, context)
  const { isCurrent, voters, learners } = context
  state.current = isCurrent ? { voters, learners } : undefined
  for (const [key, change] of state.waiting)
    if (mayFinish(change, line, context)) state.waiting.delete(key)
    else {
      change.before ??= state.current
      recordWait(change, context)
    }
}
