/**
 * What is handed to the state machine (5.3). The specification speaks of lastApplied alone, so that
 * a core which counts right but applies the wrong entry would agree with it.
 */
import type { ClientResponse } from '../../raft/ClientSessions.ts'
import type { Effect } from '../../raft/Effect.ts'
import {
  type Entry,
  entryAt,
  isConfigurationEntry,
  isRegistration,
  isSessionRequest,
} from '../../raft/Log.ts'
import type { Index, Server } from '../../raft/Server.ts'
import { sameStructure } from '../../mapping/sameStructure.ts'

type Apply = Effect & { readonly _tag: 'Apply' }

const isApply = (effect: Effect): effect is Apply => effect._tag === 'Apply'

/**
 * What the client of an entry that was applied by itself is to be answered, read off the machine before and after it, on which
 * both sides agree; the machine of the specification is a register, which answers with its state.
 */
const answerDue = (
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
  return session.sequenceNum === entry.sequenceNum
    ? { _tag: 'Executed', response: session.response }
    : { _tag: 'Superseded' }
}

/**
 * The Apply effects hand over the entry at each index that lastApplied has passed, once and in
 * order, and nothing else.
 *
 * @returns what is wrong; undefined if nothing is
 */
export const wronglyApplied = (
  before: Server,
  after: Server,
  effects: readonly Effect[],
): string | undefined => {
  const applied = effects.filter(isApply)
  // Installing a snapshot passes entries without applying them.
  const passed =
    after.snapshot.lastIncludedIndex > before.lastApplied
      ? 0
      : Math.max(0, after.lastApplied - before.lastApplied)
  if (applied.length !== passed) {
    return `lastApplied grows by ${String(passed)}, but ${String(applied.length)} entries are applied`
  }
  for (const [k, { index, entry, answer }] of applied.entries()) {
    const wanted = before.lastApplied + k + 1
    if (index !== wanted) return `index ${String(index)} is applied, not ${String(wanted)}`
    if (index > after.log.length) return `index ${String(index)} is applied, which the log has not`
    if (!sameStructure(entry, entryAt(after.log, index))) {
      return `what is applied at index ${String(index)} is not the entry of the log there`
    }
    const due = passed === 1 ? answerDue(before, after, entry, index) : answer
    if (!sameStructure(answer, due)) {
      return `at index ${String(index)} the answer is ${JSON.stringify(answer)}, not ${JSON.stringify(due)}`
    }
  }
  return undefined
}
