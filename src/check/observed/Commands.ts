/** Extracts the client commands that appear in a trace line, along with their log positions. */
import type { ObservedEntry } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'

/** A command in a trace line, with its entry's term and index if the line determines them. */
export interface ObservedCommand {
  readonly term: number | undefined
  readonly index: number | undefined
  /** Never null, because a null value marks a no-op entry rather than a client command. */
  readonly value: string
}

/** An entry's value in a trace line: either a command, or null for a no-op entry. */
export type ObservedEntryValue = Omit<ObservedCommand, 'value'> & { readonly value: string | null }

/**
 * Returns the value of every entry in a line's state, received message and sent messages. Skips
 * entries that belong to a client session.
 *
 * @param covered The snapshot's last index, used if the line does not log it. If undefined, the
 *   indexes of the entries in `state.log` may be unknown.
 */
export const observedEntryValues = (
  { state, message, sent }: TraceLine,
  covered: number | undefined,
): readonly ObservedEntryValue[] => {
  const observed: ObservedEntryValue[] = []
  const take = (entries: readonly ObservedEntry[] | undefined, before: number | undefined): void =>
    entries?.forEach(({ term, value, clientId }, k) => {
      if (value !== undefined && clientId === undefined)
        observed.push({ term, index: before === undefined ? before : before + 1 + k, value })
    })
  take(state?.log, state?.snapshot?.lastIncludedIndex ?? covered)
  if (state?.logTail !== undefined) take(state.logTail.entries, state.logTail.from - 1)
  if (message !== undefined) take(message.entries, message.prevLogIndex)
  for (const { entries, prevLogIndex } of sent ?? []) take(entries, prevLogIndex)
  return observed
}

const isCommand = (observed: ObservedEntryValue): observed is ObservedCommand =>
  observed.value !== null

/** Returns the commands in a line's state and messages, excluding no-op and session entries. */
export const observedCommands = (
  line: TraceLine,
  covered: number | undefined,
): readonly ObservedCommand[] => observedEntryValues(line, covered).filter(isCommand)

/** A client session request whose fields all appear in a trace line. */
export interface ObservedSessionRequest {
  readonly clientId: number
  readonly sequenceNum: number
  readonly value: string
}

/** Returns the distinct, fully logged session requests in a line's log and sent messages. */
export const observedSessionRequests = ({
  state,
  sent,
}: TraceLine): readonly ObservedSessionRequest[] => {
  const entries = [
    ...(state?.log ?? []),
    ...(state?.logTail?.entries ?? []),
    ...(sent ?? []).flatMap((message) => message.entries ?? []),
  ]
  const observed = entries.flatMap(({ clientId, sequenceNum, value }) =>
    clientId === undefined || sequenceNum === undefined || typeof value !== 'string'
      ? []
      : [{ clientId, sequenceNum, value }],
  )
  return [...new Map(observed.map((request) => [JSON.stringify(request), request])).values()]
}
