/**
 * Works out the results of commands in each step, for a trace. It looks only at the host's inputs, steps
 * and replies, so the trace shows what clients were told.
 */
import * as E from 'fp-ts/lib/Either.js'
import { countAppended, type HostEffect, type HostInput } from './HostState.ts'
import { hasCommand, isProposal, type Proposal, type Submission } from './Requests.ts'

/** The proposals that a host has received since it started, and that have no reply yet. */
export interface TracedResults<Id> {
  /** The proposals that are not in the log yet, oldest first. */
  readonly queued: readonly Submission<Id, Proposal>[]
  readonly appended: readonly Submission<Id, Proposal>[]
  /** The `results` field for the step that the last input caused. */
  readonly marks: { readonly succeeded?: readonly string[]; readonly failed?: readonly string[] }
}

/** The proposals of a host that has just started. */
export const noTracedResults: TracedResults<never> = { queued: [], appended: [], marks: {} }

/**
 * Returns the proposals after the host has handled `input` and returned `effects`. To trace results, call
 * this function after every `advance`, and pass the result's `marks` to `stepLines`.
 *
 * A command has succeeded if it was executed, and has failed if it was rejected after it had been appended.
 */
export const traceResults = <Id>(
  before: TracedResults<Id>,
  input: HostInput<Id>,
  effects: readonly HostEffect<Id>[],
): TracedResults<Id> => {
  const replies = effects.filter((effect) => effect._tag === 'Reply')
  const arrived = input._tag === 'Submit' ? input.submissions.filter(isProposal) : []
  const count = countAppended(effects)
  if (replies.length + arrived.length + count === 0) return { ...before, marks: {} }
  const outcomes = new Map(replies.map(({ id, result }) => [id, E.toUnion(result)._tag]))
  const appended = before.appended.concat(before.queued.slice(0, count))
  const having = (outcome: 'Executed' | 'Rejected'): readonly string[] =>
    appended.flatMap(({ id, request }) =>
      outcomes.get(id) === outcome && hasCommand(request) ? request.value : [],
    )
  const [succeeded, failed] = [having('Executed'), having('Rejected')]
  const isWaiting = ({ id }: Submission<Id>): boolean => !outcomes.has(id)
  return {
    queued: before.queued.slice(count).concat(arrived).filter(isWaiting),
    appended: appended.filter(isWaiting),
    marks: { ...(succeeded.length > 0 && { succeeded }), ...(failed.length > 0 && { failed }) },
  }
}
