/** Message fields that a system need not log, since without an option they have one value. */
import type { Options } from '../../raft/Server.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { type Kind, messageFields, messageTypes } from '../../trace/Variables.ts'

const optional = new Map(
  messageTypes.map((type) => [
    type,
    Object.entries<Kind<unknown>>(messageFields[type]).flatMap(([field, { option, nothing }]) =>
      option === undefined ? [] : [{ field, option, nothing: nothing() }],
    ),
  ]),
)

/** The message with what follows from the options: it can then be known whole. */
export const determined = (options: Options, message: ObservedMessage): ObservedMessage => {
  const fields = 'type' in message ? (optional.get(message.type) ?? []) : []
  const missing = fields.filter(({ field, option }) => !options[option] && !(field in message))
  if (missing.length === 0) return message
  // What is copied by spreading is slow to take more fields.
  const whole: Record<string, unknown> = {}
  Object.assign(whole, message)
  for (const { field, nothing } of missing) whole[field] = nothing
  return whole
}
