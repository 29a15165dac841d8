/**
 * Works out which reads begin and are served in each step, for a trace. It looks only at the host's
 * inputs and replies, so the trace shows what clients were told.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { HostEffect, HostInput } from './HostState.ts'

/** The reads that a host has received since it started. They are numbered from 1 in order of arrival. */
export interface TracedReads<Id> {
  /** The reads that have no reply yet. */
  readonly pending: readonly { readonly id: Id; readonly number: number }[]
  readonly received: number
  /** The number of reads that had been received at the time of the last recorded step. */
  readonly recorded: number
  /** The `reads` field for the step that the last input caused. */
  readonly marks: { readonly begun?: readonly string[]; readonly served?: readonly string[] }
}

/** The reads of a host that has just started. */
export const noTracedReads: TracedReads<never> = {
  pending: [],
  received: 0,
  recorded: 0,
  marks: {},
}

const nameOf = ({ number }: { readonly number: number }): string => `r${number}`

/**
 * Returns the reads after the host has handled `input` and returned `effects`. To trace reads, call this
 * function after every `advance`, and pass the result's `marks` to `stepLines`.
 *
 * The arrival of a read is not a step, so the read begins in the server's next step. That is at the
 * latest the step that starts its read round, or that serves it under a lease. A read that is rejected
 * by then is omitted.
 */
export const traceReads = <Id>(
  reads: TracedReads<Id>,
  input: HostInput<Id>,
  effects: readonly HostEffect<Id>[],
): TracedReads<Id> => {
  const arrived = (input._tag === 'Submit' ? input.submissions : [])
    .filter(({ request }) => request._tag === 'Read')
    .map(({ id }, k) => ({ id, number: reads.received + k + 1 }))
  const all = [...reads.pending, ...arrived]
  if (all.length === 0) return { ...reads, marks: {} }
  const replies = effects.filter((effect) => effect._tag === 'Reply')
  const results = new Map(replies.map(({ id, result }) => [id, E.isRight(result)]))
  const accepted = all.filter(({ id }) => results.get(id) ?? true)
  const isStep = effects.some(({ _tag }) => _tag === 'Record')
  const begun = isStep ? accepted.filter(({ number }) => number > reads.recorded).map(nameOf) : []
  const served = accepted.filter(({ id }) => results.has(id)).map(nameOf)
  const received = reads.received + arrived.length
  return {
    pending: accepted.filter(({ id }) => !results.has(id)),
    received,
    recorded: isStep ? received : reads.recorded,
    marks: { ...(begun.length > 0 && { begun }), ...(served.length > 0 && { served }) },
  }
}
