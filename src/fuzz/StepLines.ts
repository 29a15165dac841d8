/** Decides which trace lines describe a step, if the server did something other than the requested action. */
import { type AdapterInput, isForward, type StepResponse } from '../trace/Adapter.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import { isFollowerRequest } from './ClientRequests.ts'
import { READS, sideEffectsOf, WRITES } from './ForbiddenRequests.ts'
import { createQueuedReads } from './QueuedReads.ts'
import { createQueuedWrites } from './QueuedWrites.ts'
import { isLoneHeartbeat, reportedState, type ScheduleView, timerOf } from './Schedule.ts'
import { asContactLapse, hasNoEffect, type Transcript } from './Transcript.ts'

/**
 * Returns true if an election timeout ends a follower's contact with its leader, but starts no election.
 * A server with one timer does so whenever it may not campaign, for example because it is not a voter.
 */
const onlyLosesContact = (view: ScheduleView, input: AdapterInput, { state }: StepResponse) =>
  timerOf(view, input.action) === 'election' &&
  input.crash === undefined &&
  reportedState(view, input.server).heardFromLeader === true &&
  state.heardFromLeader === false &&
  state.role === 'Follower'

const withoutAction = ({ action: _action, ...line }: TraceLine): TraceLine => line

/** Returns the line of a postponed request, whose server did not take the requested action. */
const withoutInput = ({ args: _args, note: _note, ...line }: TraceLine): TraceLine =>
  withoutAction(line)

/** Returns true if a step answers a command. That needs a line even if the step does not. */
const answersCommand = ({ results = {} }: StepResponse): boolean =>
  [results.succeeded, results.failed, results.unknown].some((commands) => commands?.length)

const answersRead = ({ reads = {} }: StepResponse): boolean =>
  [reads.served, reads.refused].some((ids) => ids?.length)

/** Removes a request's own command from the failures. In a trace, it would pass for the result of an earlier attempt. */
const withoutRefusal = ({ args }: AdapterInput, response: StepResponse): StepResponse => {
  const { results } = response
  const position = results?.failed?.findIndex((command) => command === args?.v)
  const failed = results?.failed?.filter((_, k) => k !== position)
  return failed ? { ...response, results: { ...results, failed } } : response
}

/** @param isRequired returns true if a server must act on an input */
export const createStepLines = (
  view: ScheduleView,
  isRequired: (input: AdapterInput) => boolean,
  observe: Transcript['observe'],
) => {
  const [reads, writes] = [createQueuedReads(view), createQueuedWrites(view)]
  return {
    hidesRounds: reads.hidesRounds,
    hasQueuedWrite: writes.has,
    /** Stores the lasting effects of a withheld request. Returns their line, if it needs one. */
    observeWithheld: (input: AdapterInput, response: StepResponse): TraceLine | undefined => {
      const state = sideEffectsOf(view, input.server, response.state)
      const others = withoutRefusal(input, response)
      const results = answersCommand(others)
        ? { results: view.sessions.heard(others.results ?? {}) }
        : undefined
      if (state) observe(input, { state, sent: [] })
      // The server did not take the requested action, so the checker must infer what it did instead.
      return (state ?? results) && { server: input.server, ...(state && { state }), ...results }
    },
    /**
     * Stores a response. Returns it as the trace shows it, with its lines. There are none if the server
     * only ignored a stale timer.
     */
    observe: (input: AdapterInput, given: StepResponse, isPostponed: boolean) => {
      const { server, action } = input
      // From now on, a leader can append a command or begin a read round in any step.
      if (isFollowerRequest(view, input) || given.sent.some(isForward)) {
        reads.hideAllRounds()
        writes.expectForwarded()
      }
      if (isPostponed && READS.includes(action)) reads.add(server, given)
      if (isPostponed && WRITES.includes(action)) writes.add(server)
      const response = reads.withoutHiddenRounds(server, given)
      const ignoresStaleTimer =
        timerOf(view, action) !== undefined &&
        hasNoEffect(view.latest(server), response) &&
        !isRequired(input)
      const isLone = response.sent.length === 0 && isLoneHeartbeat(view, input)
      const isLapse = onlyLosesContact(view, input, response) && !isRequired(input)
      const splitWrites = writes.splitterFor(input, response)
      const step = observe(input, reads.withoutCrashedRounds(input, response))
      const ignored = (answersCommand(response) || answersRead(response) ? step : []).map(
        (line) => ({
          ...withoutInput(line),
          note: { requested: { action } },
        }),
      )
      const stepLines = (ignoresStaleTimer ? ignored : step)
        .map((line) => (isLapse ? asContactLapse(line) : line))
        .map((line) => (isPostponed ? withoutInput(line) : line))
        .flatMap(splitWrites)
        .flatMap(reads.split)
        .map((line) => (isLone ? withoutAction(line) : line))
      return { response, stepLines }
    },
  }
}
