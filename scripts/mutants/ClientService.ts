/**
 * An application that serves clients at every server. A follower forwards commands and asks the leader for a read
 * index (dissertation §6.2 and §6.4), and every request gets a response. Each mistake is named after the gallery test that
 * must detect it.
 */
import type { Index, ServerId, Term } from '../../src/raft/Scalars.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import { type CommandValue, type ReadValue, servedIds } from '../../src/trace/Requests.ts'
import type { Application, ApplicationEvent, ApplicationResponse } from './faultyApplications.ts'

export const SERVICE_MISTAKES = [
  'ReadServedBeforeApply',
  'ReadWaitsForCommand',
  'RetryAcknowledgedBeforeCommit',
  'FollowerAcknowledgesCommand',
  'ForwardedCommandExecutedTwice',
  'FollowerServesStaleRead',
  'ClientGetsWrongValue',
  'BatchedRequestNeverAnswered',
  'DeposedLeaderNeverAnswers',
] as const

/** Further forms of those mistakes. */
type Variant =
  | 'WaitingReadReplaced'
  | 'LocalRead'
  | 'ReadIdsRestart'
  | 'ValueFromArrival'
  | 'RetryGetsCurrentValue'

export type ServiceMistake = (typeof SERVICE_MISTAKES)[number] | Variant

interface Request {
  readonly id: string
  readonly event: ApplicationEvent
  /** The server at which the client waits. */
  readonly origin: ServerId
  readonly arrivalValue: string | null
  /** The number of heartbeats since its arrival. */
  age: number
  isSent?: boolean
  /** The position of a command's entry, or the index that a read must wait for. */
  index?: Index
  term?: Term
  /** The ID of the leader's read round. */
  round?: string
}

/** The contents of a Forward message: a request for the leader of a term, or the response to one. */
type Note =
  | { readonly id: string; readonly term: Term; readonly event: ApplicationEvent }
  | { readonly id: string; readonly value?: unknown; readonly index?: Index }

interface Frontend {
  state?: ObservedState
  executed: string | null
  leader?: ServerId | undefined
  requests: Request[]
  /** The IDs of the forwarded requests that have arrived since the server started. */
  readonly seen: Set<string>
  issued: number
}

/** One step of one server, with the response so far. */
interface Step {
  readonly server: ServerId
  readonly frontend: Frontend
  readonly mistake: ServiceMistake | undefined
  readonly forward: (event: ApplicationEvent) => ApplicationResponse
  readonly sent: object[]
  readonly results: { readonly succeeded: CommandValue[]; readonly unknown: string[] }
  readonly reads: {
    readonly begun: string[]
    readonly served: ReadValue[]
    readonly refused: string[]
  }
}

const TIMEOUT_HEARTBEATS = 8

const isRead = ({ action }: ApplicationEvent): boolean => action.includes('Read')

const send = ({ sent }: Step, dest: ServerId, note: Note): void => {
  sent.push({ type: 'Forward', dest, note })
}

/** Answers a request, which has failed unless there is a value. */
const answer = (step: Step, request: Request, value?: unknown): void => {
  const { frontend, results, reads } = step
  const { id, event, origin } = request
  const command = event.args?.v ?? ''
  frontend.requests = frontend.requests.filter((each) => each !== request)
  if (origin !== step.server) {
    const index = frontend.state?.commitIndex ?? 0
    send(step, origin, { id, ...(value !== undefined && (isRead(event) ? { index } : { value })) })
  } else if (!isRead(event))
    if (value === undefined) results.unknown.push(command)
    else results.succeeded.push({ command, value })
  else if (value === undefined) reads.refused.push(id)
  else
    reads.served.push({
      id,
      value: step.mistake === 'ValueFromArrival' ? request.arrivalValue : value,
    })
}

/** Answers the commands whose entries the core has just applied. */
const answerCommands = (step: Step, { replies = [] }: ApplicationResponse): void => {
  const { frontend, mistake } = step
  for (const { index, term, value } of replies)
    for (const request of frontend.requests) {
      if (isRead(request.event) || request.index !== index) continue
      const isLast = index === frontend.state?.commitIndex
      const isCurrent =
        mistake === 'RetryGetsCurrentValue'
          ? request.event.args?.v !== frontend.executed
          : mistake === 'ClientGetsWrongValue' && !isLast
      if (mistake === 'BatchedRequestNeverAnswered' && !isLast) request.age = -Infinity
      else if (request.term !== term || value === undefined) answer(step, request)
      else answer(step, request, isCurrent ? frontend.executed : value)
    }
}

/** Answers the reads that the core has served, and the requests that can no longer succeed. */
const answerOthers = (
  step: Step,
  { reads, state }: ApplicationResponse,
  isDeposed: boolean,
): void => {
  const { frontend, mistake } = step
  const isAsleep = mistake === 'ReadWaitsForCommand' && frontend.executed === null
  const isHasty = mistake === 'ReadServedBeforeApply' && (state?.readAcks ?? []).length > 0
  for (const request of frontend.requests) {
    const { round, term, age } = request
    const isConfirmed = round !== undefined && (isHasty || servedIds(reads).includes(round))
    const isLost = isDeposed && (term ?? round) !== undefined
    if (isConfirmed && !isAsleep) answer(step, request, frontend.executed)
    else if (isLost && mistake === 'DeposedLeaderNeverAnswers') request.age = -Infinity
    else if (isLost || age > TIMEOUT_HEARTBEATS) answer(step, request)
  }
}

/** Notes the entry or the read round that the core has just begun for a request. */
const track = (request: Request, { state = {}, reads }: ApplicationResponse): void => {
  const { currentTerm: term, log = [], snapshot } = state
  const index = (snapshot?.lastIncludedIndex ?? 0) + log.length
  Object.assign(request, isRead(request.event) ? { round: reads?.begun?.[0] } : { term, index })
}

/** Gives an event to the core, and answers the requests that its step decides. */
const run = (step: Step, event: ApplicationEvent, request?: Request): ApplicationResponse => {
  const { frontend } = step
  const { action, message } = event
  const response = step.forward(event)
  const { state, sent = [], executed = null } = response
  if (state === undefined) return response
  const { role, currentTerm } = frontend.state ?? {}
  const isFromLeader =
    message?.type === 'AppendEntriesRequest' && message.term === state.currentTerm
  if (currentTerm !== state.currentTerm) frontend.leader = undefined
  if (isFromLeader) frontend.leader = message.source
  if (isFromLeader || action === 'AppendEntries') for (const each of frontend.requests) each.age++
  Object.assign(frontend, { state, executed })
  step.sent.push(...sent)
  if (request) track(request, response)
  answerCommands(step, response)
  answerOthers(step, response, role === 'Leader' && state.role !== 'Leader')
  return response
}

/** Submits, forwards or serves each request that is ready for that. A server that knows no leader holds them. */
const advance = (step: Step): void => {
  const { server, frontend, mistake } = step
  for (const request of frontend.requests) {
    const { id, event, index = Infinity } = request
    const { role, currentTerm: term = 0, lastApplied = 0 } = frontend.state ?? {}
    if (isRead(event) && index <= lastApplied) answer(step, request, frontend.executed)
    if (request.isSent === true || !frontend.requests.includes(request)) continue
    if (role === 'Leader') {
      request.isSent = true
      if (run(step, { ...event, server }, request).state === undefined) answer(step, request)
    } else if (frontend.leader !== undefined) {
      request.isSent = true
      send(step, frontend.leader, { id, term, event })
      if (mistake === (isRead(event) ? 'LocalRead' : 'FollowerAcknowledgesCommand'))
        answer(step, request, frontend.executed)
    }
  }
}

const receive = (step: Step, source: ServerId, note: Note): void => {
  const { server, frontend, mistake } = step
  if ('event' in note) {
    const { id, event, term } = note
    const isRepeated = frontend.seen.has(id) && mistake !== 'ForwardedCommandExecutedTwice'
    // A leader of a later term may have restarted, and forgotten that it has seen the request.
    if (isRepeated || frontend.state?.role !== 'Leader' || frontend.state.currentTerm !== term)
      return
    frontend.seen.add(id)
    frontend.requests.push({ id, event, origin: source, age: 0, arrivalValue: null })
    return
  }
  for (const request of frontend.requests.filter(({ origin }) => origin === server)) {
    const isShared =
      mistake === 'FollowerServesStaleRead' && isRead(request.event) && 'index' in note
    if (mistake === 'WaitingReadReplaced' && (request.index ?? NaN) === note.index)
      Object.assign(request, { index: Infinity, age: -Infinity })
    if (request.id !== note.id && !isShared) continue
    if (note.index === undefined) answer(step, request, note.value)
    else request.index = note.index
  }
}

/** Takes a client's request. Returns the core's response if the server leads, or must refuse it. */
const accept = (step: Step, event: ApplicationEvent): ApplicationResponse => {
  const { server, frontend, mistake } = step
  const { state, executed: arrivalValue } = frontend
  const id = `${server}.${++frontend.issued}`
  const request: Request = { id, event, origin: server, age: 0, arrivalValue }
  const isLeader = state?.role === 'Leader'
  if (!isLeader && (state === undefined || event.action === 'ServeLeaseRead'))
    return { refused: 'no leader' }
  frontend.requests.push(request)
  if (isRead(event)) step.reads.begun.push(id)
  if (!isLeader) return { state }
  request.isSent = true
  const isRetry = state.log?.some(({ value }) => value === event.args?.v && value !== undefined)
  if (isRetry && mistake === 'RetryAcknowledgedBeforeCommit') {
    answer(step, request, null)
    return { state }
  }
  const response = run(step, event, request)
  if (response.state === undefined) frontend.requests.pop()
  return response
}

const handle = (step: Step, event: ApplicationEvent): ApplicationResponse => {
  const { action, message } = event
  if (/Request$|Read/.test(action) && message === undefined) return accept(step, event)
  if (message === undefined || !('note' in message)) return run(step, event)
  receive(step, message.source, message.note as Note)
  return { state: step.frontend.state ?? {} }
}

/** Returns the application, with a mistake if one is given. It needs a core that reports `executed` and `reads`. */
export const servingClients = (mistake?: ServiceMistake): Application => {
  const start = () => {
    const frontends = new Map<ServerId, Frontend>()
    const fresh = (issued = 0): Frontend => ({
      executed: null,
      requests: [],
      seen: new Set(),
      issued,
    })
    return (event: ApplicationEvent, forward: Step['forward']): ApplicationResponse => {
      const { server, action, crash } = event
      const frontend = frontends.get(server) ?? fresh()
      frontends.set(server, frontend)
      if (action === 'Restart' || crash !== undefined) {
        const response = forward(event)
        const { state, executed = null } = response
        const issued = mistake === 'ReadIdsRestart' ? 0 : frontend.issued
        if (state) frontends.set(server, { ...fresh(issued), state, executed })
        return response
      }
      const results = { succeeded: [], unknown: [] }
      const reads = { begun: [], served: [], refused: [] }
      const step: Step = { server, frontend, mistake, forward, sent: [], results, reads }
      const response = handle(step, event)
      if (response.state === undefined) return response
      advance(step)
      const { state = {}, executed } = frontend
      return { ...response, state, executed, sent: step.sent as never[], results, reads }
    }
  }
  return Object.assign(start, { can: ['answers', 'anyRole'] as const })
}
