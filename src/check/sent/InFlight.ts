/** Messages that were sent before the trace began (`"inFlight": "unknown"`). */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { TraceHeader } from '../../trace/RaftTrace.ts'
import { fieldOf, textOf } from '../observed/Records.ts'

/** Whether a message can have been sent before the trace began. */
export type MayBeOlder = (message: FunctionValue) => boolean

/** A pre-vote is of a term that its sender need not have. */
const isOfNoTerm = (type: string | undefined): boolean => type?.startsWith('PreVote') === true

/** A server sends nothing of a later term than its own, which the header tells as it was then. */
export const olderMessages =
  ({ inFlight, initial = {} }: TraceHeader): MayBeOlder =>
  (message) => {
    if (inFlight !== 'unknown') return false
    const sender = textOf(fieldOf(message, 'source')) ?? ''
    const term = initial[sender]?.currentTerm ?? Infinity
    return (
      (fieldOf(message, 'term') as number) <= term || isOfNoTerm(textOf(fieldOf(message, 'type')))
    )
  }
