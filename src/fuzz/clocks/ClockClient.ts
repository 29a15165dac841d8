/**
 * Drives an adapter that has the `clock` capability (docs/adr/0048-time-is-an-input.md). Its servers have real
 * timers, which nothing can fire directly. This client runs a server's clock until the timer has had its effect,
 * so the gallery, the search, the recovery and replays give the same inputs as to any other adapter.
 */
import * as E from 'fp-ts/lib/Either.js'
import { partition } from 'fp-ts/lib/ReadonlyArray.js'
import type { ServerId } from '../../raft/Scalars.ts'
import {
  type AdapterEnvelope,
  type AdapterInput,
  type ClockEvent,
  type EventResponse,
  isClockEvent,
  type StepResponse,
} from '../../trace/Adapter.ts'
import type { ObservedMessage, ObservedState } from '../../trace/Observed.ts'
import type { AdapterResult, ProcessClient } from '../Client.ts'
import { createDeferredWork, waitForHandling } from './DeferredWork.ts'
import { campaigns, hasSteppedDown, NEW_SERVER, type ClockWait, waitForTimer } from './Waits.ts'

/** A timer that has not fired after this much of its server's time never fires. */
const NEVER_MS = 60_000

/** Ends a wait for a server that keeps doing something else. */
const MAX_STEPS = 200

type Events<Result> = Generator<AdapterInput | ClockEvent, Result, EventResponse>

/**
 * Runs a server's clock until a wait is over, and returns the steps that it took. A server may be waiting for
 * responses that the network has lost, so its calls fail if time alone does not help.
 */
function* pursue(
  server: ServerId,
  wait: ClockWait,
  crash?: number,
): Events<readonly StepResponse[]> {
  const steps: StepResponse[] = []
  function* give(action: ClockEvent['action'], args: ClockEvent['args']): Events<boolean> {
    const response = yield { server, action, args, ...(crash !== undefined && { crash }) }
    return 'state' in response && steps.push(response) > 0
  }
  const isOver = () => wait.isOver(steps) || steps.length >= (crash === undefined ? MAX_STEPS : 1)
  function* passTime(ms: number): Events<void> {
    const since = steps.length
    while (ms > 0 && !isOver() && wait.repeats?.(steps.slice(since)) !== true)
      if (!(yield* give('PassTime', { ms }))) return
  }
  yield* passTime(wait.patienceMs)
  for (const j of wait.blockers(steps)) if (!isOver()) yield* give('FailCalls', { j })
  yield* passTime(wait.limitMs ?? NEVER_MS)
  return steps
}

/**
 * Splits a step that ends with an election, if something else came first: a message, or a step-down that showed
 * only with the server's next output. For example, a deposed leader campaigns at once if its timer has expired.
 */
const splitOffElection = (
  before: ObservedState,
  step: StepResponse,
  received?: ObservedMessage,
): readonly StepResponse[] => {
  const { role, currentTerm = 0 } = step.state
  const isElection =
    role === 'Candidate' && currentTerm > Math.max(before.currentTerm ?? 0, received?.term ?? 0)
  if (!isElection || (received === undefined && before.role !== 'Leader')) return [step]
  const { left, right } = partition(
    ({ message }: AdapterEnvelope) => message.type === 'RequestVoteRequest',
  )(step.sent)
  const state = received === undefined ? ({ role: 'Follower' } as const) : {}
  return [
    { state, sent: left },
    { ...step, sent: right },
  ]
}

/** Describes a change of role that the input did not ask for. */
const findDisturbance = (
  { server, action }: AdapterInput,
  before: ObservedState,
  steps: readonly StepResponse[],
): string | undefined => {
  const isElection = action === 'Timeout' || action === 'BecomePreCandidate'
  if (!isElection && campaigns(steps)) return `${server} started an election while time passed`
  return action !== 'QuorumContactLapsed' && hasSteppedDown(before, steps)
    ? `${server} stepped down while time passed`
    : undefined
}

/** Returns one response for consecutive steps. */
const merge = (first: StepResponse, later: readonly StepResponse[]): StepResponse => ({
  ...(later.at(-1) ?? first),
  sent: [first, ...later].flatMap(({ sent }) => sent),
})

/** Gives an input that is not a timeout. A response is handled only once the server has acted on it. */
function* giveDirectly(input: AdapterInput): Events<EventResponse> {
  const response = yield input
  if ('lost' in response)
    return { ...response, disturbance: `a message was lost: ${response.lost}` }
  if ('refused' in response || input.crash !== undefined) return response
  const wait = input.received && waitForHandling(input.received.message, response.state)
  return wait === undefined ? response : merge(response, yield* pursue(input.server, wait))
}

/** Returns the response for an input that led to the given steps. */
const responseFor = (input: AdapterInput, steps: readonly StepResponse[], disturbance?: string) => {
  const [first, ...later] = steps
  return first === undefined
    ? { refused: `no timer for ${input.action} fired in ${NEVER_MS / 1000} s` }
    : { ...merge(first, later), steps, ...(disturbance !== undefined && { disturbance }) }
}

/** Returns a function that translates each input of one cluster. */
const createTranslator = (servers: readonly ServerId[]) => {
  const states = new Map<ServerId, ObservedState>()
  const timerSteps = new Map<ServerId, readonly StepResponse[]>()
  const waitForWork = createDeferredWork(servers)
  function* passTime({ server, crash }: AdapterInput, start: ObservedState, wait: ClockWait) {
    const steps = yield* pursue(server, wait, crash)
    return steps.flatMap((step, k) => splitOffElection(steps[k - 1]?.state ?? start, step))
  }
  function* translate(input: AdapterInput, before: ObservedState): Events<EventResponse> {
    const timer = waitForTimer(input, before, servers, timerSteps.get(input.server) ?? [])
    if (timer !== undefined) {
      const steps = yield* passTime(input, before, timer)
      timerSteps.set(input.server, steps)
      const response = responseFor(input, steps, findDisturbance(input, before, steps))
      return 'state' in response ? { ...response, isTimed: true } : response
    }
    const response = yield* giveDirectly(input)
    if (!('state' in response) || input.crash !== undefined) return response
    const { state } = response
    const wait = waitForWork(input, before, state)
    const steps = [
      ...splitOffElection(before, response, input.received?.message),
      ...(wait === undefined ? [] : yield* passTime(input, state, wait)),
    ]
    return responseFor(input, steps, findDisturbance(input, state, steps.slice(1)))
  }
  return function* (input: AdapterInput): Events<EventResponse> {
    const response = yield* translate(input, states.get(input.server) ?? NEW_SERVER)
    if ('state' in response) states.set(input.server, response.state)
    return response
  }
}

/** Returns a client that builds timeouts from time if the adapter has clocks, and otherwise changes nothing. */
export const withClocks = (client: ProcessClient): ProcessClient => {
  let translate: ReturnType<typeof createTranslator> | undefined
  const exchange = async (events: Events<EventResponse>): AdapterResult<EventResponse> => {
    let next = events.next()
    while (next.done !== true) {
      const response = await client.send(next.value)
      if (E.isLeft(response)) return response
      next = events.next(response.right)
    }
    return E.right(next.value)
  }
  return {
    ...client,
    begin: async (cluster) => {
      const ready = await client.begin(cluster)
      const hasClocks =
        E.isRight(ready) && 'ready' in ready.right && ready.right.can?.includes('clock')
      translate = hasClocks ? createTranslator(cluster.servers) : undefined
      return ready
    },
    send: (input) =>
      translate === undefined || isClockEvent(input)
        ? client.send(input)
        : exchange(translate(input)),
  }
}
