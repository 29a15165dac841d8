/** Handles messages that were sent before the trace began (`"inFlight": "unknown"`). */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { TraceHeader } from '../../trace/RaftTrace.ts'
import { fieldOf, numberAt, textOf, typeOf } from '../observed/Records.ts'

/** Returns true if a message could have been sent before the trace began. */
export type MayPredateTrace = (message: FunctionValue) => boolean

/** Returns true for PreVote messages, whose term can be higher than the sender's currentTerm. */
const isPreVote = (message: FunctionValue): boolean => typeOf(message).startsWith('PreVote')

/**
 * Returns a predicate for messages that could predate the trace. Except for PreVote messages, their
 * term cannot exceed the sender's initial term in the header.
 */
export const preTraceMessages =
  ({ inFlight, initial = {} }: TraceHeader): MayPredateTrace =>
  (message) => {
    if (inFlight !== 'unknown') return false
    const sender = textOf(fieldOf(message, 'source')) ?? ''
    const term = initial[sender]?.currentTerm ?? Infinity
    return numberAt(message, 'term') <= term || isPreVote(message)
  }
