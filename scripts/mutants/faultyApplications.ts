/**
 * Applications that stand between the core and `fuzz`. They have the bugs that lie outside the core's rules: in
 * answering clients, in handing snapshots to a state machine, and in serving a new server.
 */
import type { ActionName } from '../../src/raft/Actions.ts'
import { membersOf } from '../../src/raft/Configuration.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { Index, ServerId, Term } from '../../src/raft/Scalars.ts'
import type { AdapterCapability, InitRequest } from '../../src/trace/Adapter.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import type { ObservedArguments } from '../../src/trace/RaftTrace.ts'
import type { CommandResults, ReadMarks } from '../../src/trace/Requests.ts'

export interface ApplicationEvent {
  readonly server: ServerId
  readonly action: ActionName
  readonly args?: ObservedArguments
  readonly message?: Message
  readonly crash?: number
}

/** The fields of a response to an event that an application reads or writes. */
export interface ApplicationResponse {
  readonly lost?: string
  readonly refused?: string
  readonly state?: ObservedState
  readonly sent?: readonly Message[]
  readonly executed?: string | null | undefined
  readonly results?: CommandResults
  readonly reads?: ReadMarks
  /** The core's response for each entry that it applied. Only an application with capabilities gets these. */
  readonly replies?: readonly { index: Index; term: Term; value?: unknown }[]
}

/** Gives an event to the core. By default, it is the event that the application got. */
type Forward = (event?: ApplicationEvent) => ApplicationResponse

export interface Application {
  /** Starts the application for a cluster. Returns the function that responds to each event. */
  (cluster: InitRequest): (event: ApplicationEvent, forward: Forward) => ApplicationResponse
  /** The capabilities that it adds to the adapter. */
  readonly can?: readonly AdapterCapability[]
}

/** Puts an application, if there is one, in front of a function that maps request lines to response lines. */
export const withApplication = (
  respond: (line: string) => string,
  application: Application | undefined,
): typeof respond => {
  if (application === undefined) return respond
  let cluster: InitRequest = { servers: [], options: [] }
  let handle = application(cluster)
  return (line) => {
    const { init, event } = JSON.parse(line) as { init?: InitRequest; event?: ApplicationEvent }
    const forward: Forward = (given = event) =>
      JSON.parse(respond(JSON.stringify({ event: given }))) as ApplicationResponse
    if (event !== undefined)
      return JSON.stringify({ ...handle(event, forward), replies: undefined })
    cluster = init ?? cluster
    handle = application(cluster)
    return respond(line)
  }
}

/** A server's view of a command whose client is waiting. */
interface Waiter {
  readonly state: ObservedState
  readonly index: Index
  /** The entry at the command's index is its own, is missing or another one, or lies within the snapshot. */
  readonly entry: 'own' | 'deleted' | 'compacted'
}

/** Returns the result for a waiting client, or undefined if the client must keep waiting. */
export type ClientAnswer = (waiter: Waiter) => keyof CommandResults | 'unknown' | undefined

/** Returns the correct result, as soon as the given variable has reached the command's index. */
export const answerAt =
  (variable: 'commitIndex' | 'lastApplied'): ClientAnswer =>
  ({ state, index, entry }) => {
    if (index > (state[variable] ?? 0)) return undefined
    return ({ own: 'succeeded', deleted: 'failed', compacted: 'unknown' } as const)[entry]
  }

const entryOf = ({ log = [], snapshot }: ObservedState, index: Index, term: Term) => {
  const position = index - (snapshot?.lastIncludedIndex ?? 0) - 1
  if (position < 0) return 'compacted'
  return log[position]?.term === term ? 'own' : 'deleted'
}

/** Returns an application that reports the results of commands. A result from `mistake` replaces the correct one. */
export const answeringClients =
  (mistake?: ClientAnswer, correct = answerAt('lastApplied')): Application =>
  () => {
    const waiting = new Set<{ server: ServerId; value: string; index: Index; term: Term }>()
    return ({ server, action, args, crash }, forward) => {
      const response = forward()
      const { state } = response
      if (state?.log === undefined) return response
      const end = (state.snapshot?.lastIncludedIndex ?? 0) + state.log.length
      if (action === 'ClientRequest' && args?.v !== undefined)
        waiting.add({ server, value: args.v, index: end, term: state.currentTerm ?? 0 })
      const answers = { succeeded: [] as string[], failed: [] as string[] }
      for (const command of [...waiting].filter((each) => each.server === server)) {
        const { value, index, term } = command
        const waiter: Waiter = { state, index, entry: entryOf(state, index, term) }
        const hasRestarted = action === 'Restart' || crash !== undefined
        const answer = hasRestarted ? 'unknown' : (mistake?.(waiter) ?? correct(waiter))
        if (answer !== undefined) waiting.delete(command)
        if (answer === 'succeeded' || answer === 'failed') answers[answer].push(value)
      }
      return { ...response, results: answers }
    }
  }

/** Returns a mistake that gives a result whenever a condition holds. */
export const answerIf =
  (answer: keyof CommandResults, holds: (waiter: Waiter) => boolean): ClientAnswer =>
  (waiter) =>
    holds(waiter) ? answer : undefined

/** A mistake for each gallery test of results. */
const CLIENT_MISTAKES: Readonly<Record<string, ClientAnswer>> = {
  SuccessBeforeCommit: () => 'succeeded',
  SuccessWithoutMajority: answerIf('succeeded', ({ state: { matchIndex = {} }, index }) =>
    Object.values(matchIndex).some((match) => match >= index),
  ),
  SuccessForReplacedEntry: answerIf(
    'succeeded',
    ({ state: { lastApplied = 0 }, index, entry }) => entry === 'deleted' && index <= lastApplied,
  ),
  FailureOnSteppingDown: answerIf('failed', ({ state }) => state.role !== 'Leader'),
  FailureOnTruncation: answerIf('failed', ({ entry }) => entry === 'deleted'),
  SnapshotDecidesWaitingCommand: answerIf('failed', ({ entry }) => entry === 'compacted'),
}

/** Reads the state machine only when it sends a snapshot's last chunk, which is the last executed command. */
const sendingCurrentContents: Application = () => (_event, forward) => {
  const response = forward()
  const { sent, executed = null } = response
  const withContents = (m: Message): Message =>
    m.type === 'InstallSnapshotRequest' && m.done
      ? { ...m, data: m.data.with(-1, { state: executed }) }
      : m
  return { ...response, ...(sent && { sent: sent.map(withContents) }) }
}

/** Finishes a restore only after it has applied the next entry, whose command it then overwrites. */
const restoringLate: Application = () => {
  const restored = new Map<ServerId, ApplicationResponse>()
  return ({ server, action }, forward) => {
    const response = forward()
    if (action === 'HandleInstallSnapshotRequest') restored.set(server, response)
    const { state, executed } = restored.get(server) ?? {}
    const isNext = response.state?.lastApplied === (state?.lastApplied ?? Infinity) + 1
    return isNext ? { ...response, executed } : response
  }
}

/** Keeps the last read round of an earlier term, and echoes it when it accepts the winner of its own election. */
const echoingOldRounds: Application = () => {
  const latest = new Map<ServerId, { readonly role?: string | undefined; readonly round: number }>()
  return ({ server, message }, forward) => {
    const response = forward()
    const { role, round = 0 } = latest.get(server) ?? {}
    const isRequest = message?.type === 'AppendEntriesRequest'
    if (response.state === undefined) return response
    latest.set(server, { role: response.state.role, round: isRequest ? message.readRound : round })
    if (!isRequest || role !== 'Candidate') return response
    return { ...response, sent: (response.sent ?? []).map((m) => ({ ...m, readRound: round })) }
  }
}

/** Has no connection to a server that was not a voter at the start. */
const ignoringNewServers: Application =
  ({ servers, initialVoters = servers }) =>
  (_event, forward) => {
    const response = forward()
    const sent = response.sent?.filter(({ dest }) => initialVoters.includes(dest))
    return { ...response, ...(sent && { sent }) }
  }

/** Accepts the request to promote a learner, and then forgets it. */
const forgettingPromotions: Application = () => {
  const learners = new Set<ServerId | undefined>()
  const states = new Map<ServerId, ObservedState>()
  return ({ server, action, args = {} }, forward) => {
    const { j, newVoters } = args
    const isChange = action === 'AddServer' || action === 'ChangeConfiguration'
    if (isChange && (newVoters ?? [j]).some((id) => learners.has(id)))
      return { state: states.get(server) ?? {}, sent: [] }
    if (action === 'AddLearner') learners.add(j)
    const response = forward()
    if (response.state !== undefined) states.set(server, response.state)
    return response
  }
}

/** Ignores a snapshot that does not list the server, and takes no new one for a server that joins. */
const ignoringOutdatedSnapshots: Application =
  () =>
  ({ server, message }, forward) =>
    message?.type === 'InstallSnapshotRequest' && !membersOf(message.configuration).includes(server)
      ? { lost: 'not in the configuration' }
      : forward()

/** The faulty applications, by the name of the gallery test that must detect each. */
export const faultyApplications: Readonly<Record<string, Application>> = {
  SnapshotContentsFromAnotherIndex: sendingCurrentContents,
  RestoreRacesWithApplying: restoringLate,
  NewServerNeverCatchesUp: ignoringNewServers,
  CaughtUpServerNeverAdded: forgettingPromotions,
  NewServerNeverGetsSnapshot: ignoringOutdatedSnapshots,
  LosingCandidateEchoesOldRound: echoingOldRounds,
  ...Object.fromEntries(
    Object.entries(CLIENT_MISTAKES).map(([bug, mistake]) => [bug, answeringClients(mistake)]),
  ),
}
