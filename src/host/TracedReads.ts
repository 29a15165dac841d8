/**
 * Works out which reads begin and are answered in each step, for a trace. It looks only at the host's
 * inputs and replies, so the trace shows what clients were told.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { Json } from '../raft/EncodedMachine.ts'
import type { HostEffect, HostInput } from './HostState.ts'

/** The reads that a host has received since it started. They are numbered from 1 in order of arrival. */
export interface TracedReads<Id> {
  /** The reads that have no reply yet. */
  readonly pending: readonly { readonly id: Id; readonly number: number }[]
  readonly received: number
  /** The number of reads that had been received at the time of the last recorded step. */
  readonly recorded: number
  /** The recorded reads that have been rejected since that step. */
  readonly refused: readonly string[]
  /** The `reads` field for the step that the last input caused. */
  readonly marks: {
    readonly begun?: readonly string[]
    readonly served?: readonly { readonly id: string; readonly value: Json }[]
    readonly refused?: readonly string[]
  }
}

/** The reads of a host that has just started. */
export const noTracedReads: TracedReads<never> = {
  pending: [],
  received: 0,
  recorded: 0,
  refused: [],
  marks: {},
}

/** Returns true if the effects record a step that has a line in a trace. */
export const hasStep = (effects: readonly HostEffect<unknown>[]): boolean =>
  effects.some((effect) => effect._tag === 'Record' && effect.step.labels.length > 0)

export const withoutEmptyLists = <A extends Record<string, readonly unknown[]>>(
  lists: A,
): Partial<A> =>
  Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0)) as Partial<A>

const nameOf = ({ number }: { readonly number: number }): string => `r${number}`

/**
 * Returns the reads after the host has handled `input` and returned `effects`. To trace reads, call this
 * function after every `advance`, and pass the result's `marks` to `stepLines`.
 *
 * The arrival of a read is not a step, so the read begins in the server's next step. That is at the
 * latest the step that starts its read round, or that serves it under a lease. A read that is rejected
 * by then is omitted. The value of a served read is the whole state that its client was given.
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
  if (all.length + reads.refused.length === 0) return { ...reads, marks: {} }
  const replies = effects.filter((effect) => effect._tag === 'Reply')
  const results = new Map(replies.map(({ id, result }) => [id, E.toUnion(result)]))
  const isRefused = ({ id }: { readonly id: Id }): boolean =>
    (results.get(id)?._tag ?? 'Read') !== 'Read'
  const isStep = hasStep(effects)
  const begun = all.filter((read) => read.number > reads.recorded && !isRefused(read)).map(nameOf)
  const served = all.flatMap((read) => {
    const result = results.get(read.id)
    return result?._tag === 'Read' ? { id: nameOf(read), value: result.machine.state } : []
  })
  const refused = reads.refused.concat(
    all.filter((read) => read.number <= reads.recorded && isRefused(read)).map(nameOf),
  )
  const received = reads.received + arrived.length
  return {
    pending: all.filter(({ id }) => !results.has(id)),
    received,
    recorded: isStep ? received : reads.recorded,
    refused: isStep ? [] : refused,
    marks: isStep ? withoutEmptyLists({ begun, served, refused }) : {},
  }
}
