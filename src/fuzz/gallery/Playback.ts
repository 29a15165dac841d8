/** Checks a gallery run like any other run, but takes the responses from a recording instead of the adapter. */
import * as E from 'fp-ts/lib/Either.js'
import type { ActionName } from '../../raft/Actions.ts'
import { invariantViolated } from '../../raft/Invariant.ts'
import type {
  AdapterEnvelope,
  AdapterInput,
  EventResponse,
  InitRequest,
  ReadyResponse,
} from '../../trace/Adapter.ts'
import type { RunPlan } from '../AdapterRun.ts'
import type { AdapterClient } from '../Client.ts'
import { isFollowerRequest } from '../ClientRequests.ts'
import { isForbidden } from '../ForbiddenRequests.ts'
import { sameObserved } from '../sameObserved.ts'
import { asSent, mayRequest, type ScheduleView, timerOf } from '../Schedule.ts'
import type { FuzzStage } from '../Stages.ts'
import { hasNoEffect } from '../Transcript.ts'

interface Exchange {
  readonly input: AdapterInput
  readonly response: EventResponse
}

/** The requests and responses of one run. */
export interface GalleryRecording {
  readonly cluster: InitRequest
  readonly ready: ReadyResponse
  readonly exchanges: Exchange[]
}

/** Returns true for the timeouts that a test gives just in case, without knowing whether their timer runs. */
export const isLapse = (action: ActionName): boolean =>
  action === 'LeaderContactLapsed' || action === 'LeaseLapsed'

/** Removes a message from the network. Returns false if an ordered network could not have delivered it. */
const takeMessage = ({ network }: ScheduleView, received: AdapterEnvelope): boolean => {
  const { message, note } = asSent(received)
  const sent = network
    .inFlight()
    .find((each) => each.note === note && sameObserved(each.message, message))
  if (sent !== undefined) network.remove(sent)
  return sent !== undefined || !network.isOrdered
}

/**
 * Returns true if an input cannot affect later steps. An unchanged state shows that only for a timeout,
 * because a leader may have queued a client's request.
 */
const isIgnored = (view: ScheduleView, { input, response }: Exchange): boolean => {
  if (!('state' in response)) return true
  const isTimeout = isLapse(input.action) || timerOf(view, input.action) !== undefined
  return isTimeout && hasNoEffect(view.latest(input.server), response)
}

/**
 * Returns the input to check for an exchange. A test does not consult the specification, so it can give an
 * input that the search never would, such as an election timeout on a server without that timer. A
 * correct server may act on that input, and the specification then cannot explain the rest of the run.
 */
const inputToCheck = (view: ScheduleView, exchange: Exchange): AdapterInput | 'skip' | 'stop' => {
  const { input } = exchange
  // The response to two concurrent inputs does not show which of them the server handled first.
  if (input.meanwhile !== undefined) return 'stop'
  if (input.received !== undefined && !takeMessage(view, input.received)) return 'stop'
  if (mayRequest(view, input) || isFollowerRequest(view, input)) return input
  if (isIgnored(view, exchange)) return 'skip'
  return isForbidden(view, input) ? { ...input, isForbidden: true } : 'stop'
}

/** Returns a plan that gives a run's inputs, and a client that answers that plan with the run's responses. */
export const createPlayback = (
  { cluster, ready, exchanges }: GalleryRecording,
  stage: FuzzStage | undefined,
): { readonly plan: RunPlan; readonly client: AdapterClient } => {
  let response: EventResponse | undefined
  return {
    plan: {
      cluster,
      stage,
      mode: 'schedule',
      isPlayback: true,
      *schedule(view) {
        for (const [k, exchange] of exchanges.entries()) {
          const input = view.hasPostponed() ? 'stop' : inputToCheck(view, exchange)
          if (input === 'stop') return exchanges.length - k
          response = exchange.response
          if (input !== 'skip') yield input
        }
        return 0
      },
    },
    client: {
      begin: () => Promise.resolve(E.right(ready)),
      send: () => Promise.resolve(E.right(response ?? invariantViolated('the plan gave no input'))),
      close: () => Promise.resolve(),
    },
  }
}
