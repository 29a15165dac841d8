/**
 * Fills in message fields that need not be logged because they are constant when an option is off.
 */
import type { Options } from '../../raft/Constants.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { type ValueKind, messageFields, messageTypes } from '../../trace/Variables.ts'

const optional = new Map(
  messageTypes.map((type) => [
    type,
    Object.entries<ValueKind<unknown>>(messageFields[type]).flatMap(
      ([field, { option, defaultValue: nothing }]) =>
        option === undefined ? [] : [{ field, option, nothing: nothing() }],
    ),
  ]),
)

/**
 * Returns the message with default values for any missing fields that belong to disabled options.
 */
export const withImpliedFields = (options: Options, message: ObservedMessage): ObservedMessage => {
  const fields = 'type' in message ? (optional.get(message.type) ?? []) : []
  const missing = fields.filter(({ field, option }) => !options[option] && !(field in message))
  if (missing.length === 0) return message
  // Object.assign is used because adding properties to an object created by spreading is slow.
  const filled: Record<string, unknown> = {}
  Object.assign(filled, message)
  for (const { field, nothing } of missing) filled[field] = nothing
  return filled
}

/** Returns true if a request shows no entry and no position in the log, like a heartbeat in etcd. */
export const mayBeSeparateHeartbeat = (m: ObservedMessage): boolean =>
  m.type === 'AppendEntriesRequest' &&
  m.prevLogIndex === undefined &&
  m.prevLogTerm === undefined &&
  (m.entries ?? []).length === 0
