/**
 * Works out the arrivals and results of commands in each step, for a trace. It looks only at the host's
 * inputs, steps and replies, so the trace shows what clients were told.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { Json } from '../raft/EncodedMachine.ts'
import { countAppended, type HostEffect, type HostInput } from './HostState.ts'
import { hasCommand, isProposal, type Proposal, type Submission } from './Requests.ts'
import { hasStep, withoutEmptyLists } from './TracedReads.ts'

interface ResultMarks {
  readonly arrived?: readonly string[]
  readonly succeeded?: readonly { readonly command: string; readonly value: Json }[]
  readonly failed?: readonly string[]
  readonly unknown?: readonly string[]
}

/** The proposals that a host has received since it started, and whose replies are not recorded yet. */
export interface TracedResults<Id> {
  /** The proposals that are not in the log yet, oldest first. */
  readonly queued: readonly Submission<Id, Proposal>[]
  /** The number of proposals at the end of `queued` that have arrived since the last step. */
  readonly unrecorded: number
  readonly appended: readonly Submission<Id, Proposal>[]
  /** The results that have been given since the last step. */
  readonly given: ResultMarks
  /** The `results` field for the step that the last input caused. */
  readonly marks: ResultMarks
}

/** The proposals of a host that has just started. */
export const noTracedResults: TracedResults<never> = {
  queued: [],
  unrecorded: 0,
  appended: [],
  given: {},
  marks: {},
}

const commandsOf = (proposals: readonly Submission<unknown, Proposal>[]): readonly string[] =>
  proposals.flatMap(({ request }) => (hasCommand(request) ? request.value : []))

/**
 * Returns the proposals after the host has handled `input` and returned `effects`. To trace results, call
 * this function after every `advance`, and pass the result's `marks` to `stepLines`.
 *
 * A command has succeeded if it was executed, and has failed if it was rejected after it had been appended.
 * Any other reply is listed as unknown. An arrival or a reply between steps is listed in the next step, but a
 * command that is both received and rejected between two steps is omitted.
 */
export const traceResults = <Id>(
  before: TracedResults<Id>,
  input: HostInput<Id>,
  effects: readonly HostEffect<Id>[],
): TracedResults<Id> => {
  const replies = effects.filter((effect) => effect._tag === 'Reply')
  const arrived = input._tag === 'Submit' ? input.submissions.filter(isProposal) : []
  const count = countAppended(effects)
  const isStep = hasStep(effects)
  if (replies.length + arrived.length + count + (isStep ? before.unrecorded : 0) === 0)
    return isStep ? { ...before, given: {}, marks: before.given } : { ...before, marks: {} }
  const outcomes = new Map(replies.map(({ id, result }) => [id, E.toUnion(result)]))
  const isWaiting = ({ id }: Submission<Id>): boolean => !outcomes.has(id)
  const all = before.queued.concat(arrived)
  const recorded = before.queued.length - before.unrecorded
  const appended = before.appended.concat(all.slice(0, count))
  const tagOf = ({ id }: Submission<Id>) => outcomes.get(id)?._tag
  const succeeded = appended.flatMap(({ id, request }) => {
    const outcome = outcomes.get(id)
    return outcome?._tag === 'Executed' && hasCommand(request)
      ? { command: request.value, value: outcome.response }
      : []
  })
  const unknown = appended
    .filter((each) => tagOf(each) !== 'Executed' && tagOf(each) !== 'Rejected')
    .concat(all.slice(count, isStep ? undefined : recorded))
    .filter((each) => !isWaiting(each))
  const failed = appended.filter((each) => tagOf(each) === 'Rejected')
  const given = withoutEmptyLists({
    arrived: isStep ? commandsOf(all.slice(recorded)) : [],
    succeeded: succeeded.concat(before.given.succeeded ?? []),
    failed: commandsOf(failed).concat(before.given.failed ?? []),
    unknown: commandsOf(unknown).concat(before.given.unknown ?? []),
  })
  return {
    queued: all.slice(count).filter(isWaiting),
    unrecorded: isStep ? 0 : all.slice(recorded).filter(isWaiting).length,
    appended: appended.filter(isWaiting),
    given: isStep ? {} : given,
    marks: isStep ? given : {},
  }
}
