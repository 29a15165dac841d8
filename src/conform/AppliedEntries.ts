/**
 * Checks the entries that the core passes to the state machine (§5.3). The specification does not
 * model the core's `Effect` values, so comparing states would not catch a core that advances
 * lastApplied correctly but emits the wrong entry.
 */
import type { Effect } from '../raft/Effect.ts'
import {
  type Entry,
  entryAt,
  isConfigurationEntry,
  isRegistration,
  isSessionRequest,
} from '../raft/Log.ts'
import type { Index } from '../raft/Scalars.ts'
import type { Server } from '../raft/Server.ts'
import type { ClientResponse } from '../raft/StateMachine.ts'
import { sameStructure } from './sameStructure.ts'

type Apply = Effect & { readonly _tag: 'Apply' }

const isApply = (effect: Effect): effect is Apply => effect._tag === 'Apply'

/**
 * Returns the expected client response for a step that applies exactly one entry, or null if no
 * response is due. The response is derived from the state machine before and after the step. The
 * specification's state machine is a register that responds with its previous value.
 */
const expectedResponse = (
  before: Server,
  after: Server,
  entry: Entry,
  index: Index,
): ClientResponse | null => {
  if (isConfigurationEntry(entry)) return null
  if (isRegistration(entry)) return { _tag: 'Registered', clientId: index }
  if (!isSessionRequest(entry))
    return entry.value === null ? null : { _tag: 'Executed', response: before.machine.state }
  const session = after.machine.sessions.find(({ clientId }) => clientId === entry.clientId)
  if (session === undefined) return { _tag: 'UnknownSession' }
  if (session.sequenceNum !== entry.sequenceNum) return { _tag: 'Superseded' }
  return { _tag: 'Executed', response: session.response ?? null }
}

/**
 * Checks that a step emits one Apply effect for each index that lastApplied advances over, in order
 * and with the log's entry at that index. Returns an error message, or undefined if the effects are
 * correct.
 */
export const checkAppliedEntries = (
  before: Server,
  after: Server,
  effects: readonly Effect[],
): string | undefined => {
  const applied = effects.filter(isApply)
  // Installing a snapshot advances lastApplied without applying entries.
  const advanced =
    after.snapshot.lastIncludedIndex > before.lastApplied
      ? 0
      : Math.max(0, after.lastApplied - before.lastApplied)
  if (applied.length !== advanced) {
    return `lastApplied advanced by ${String(advanced)}, but the number of applied entries is ${String(applied.length)}`
  }
  for (const [k, { index, entry, reply }] of applied.entries()) {
    const expectedIndex = before.lastApplied + k + 1
    if (index !== expectedIndex)
      return `the core applied index ${String(index)}, expected index ${String(expectedIndex)}`
    if (index > after.log.length)
      return `the core applied index ${String(index)}, which is past the end of the log`
    if (!sameStructure(entry, entryAt(after.log, index))) {
      return `the entry applied at index ${String(index)} does not match the entry in the log`
    }
    const expected = advanced === 1 ? expectedResponse(before, after, entry, index) : reply
    if (!sameStructure(reply, expected)) {
      return `the client response for index ${String(index)} is ${JSON.stringify(reply)}, expected ${JSON.stringify(expected)}`
    }
  }
  return undefined
}
