/**
 * Fills in message fields that need not be logged because they are constant when an option is off.
 */
import type { Options } from '../../raft/Constants.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { kindsOf } from './Vocabulary.ts'

/**
 * Returns the message with default values for any missing fields that belong to disabled options.
 */
export const withImpliedFields = (options: Options, message: ObservedMessage): ObservedMessage => {
  const fields = 'type' in message ? (kindsOf.get(message.type) ?? []) : []
  const missing = fields.filter(
    ([name, { option }]) => option && !options[option] && !(name in message),
  )
  if (missing.length === 0) return message
  // Object.assign is used because adding properties to an object created by spreading is slow.
  const filled: Record<string, unknown> = {}
  Object.assign(filled, message)
  for (const [name, { defaultValue }] of missing) filled[name] = defaultValue()
  return filled
}

/** Returns true if a request shows no entry and no position in the log, like a heartbeat in etcd. */
export const mayBeSeparateHeartbeat = (m: ObservedMessage): boolean =>
  m.type === 'AppendEntriesRequest' &&
  m.prevLogIndex === undefined &&
  m.prevLogTerm === undefined &&
  (m.entries ?? []).length === 0
