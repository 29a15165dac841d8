/** Which commands a line shows, and where in a log they stand. */
import type { ObservedEntry, ObservedMessage } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'

/** A command that a line shows, with the place of its entry as far as the line tells it. */
export interface Shown {
  readonly term: number | undefined
  readonly index: number | undefined
  /** Not nil: no client asks for that. */
  readonly value: string
}

/** The same where an entry may hold nothing. */
export type ShownOrNothing = Omit<Shown, 'value'> & { readonly value: string | null }

/**
 * Every value that a line shows in the state after it, or in a message.
 *
 * @param covered where the log begins behind a snapshot that the line does not show; undefined if
 *   that is not known
 */
export const valuesShown = (
  { state, message, sent }: TraceLine,
  covered: number | undefined,
): readonly ShownOrNothing[] => {
  const shown: ShownOrNothing[] = []
  const take = (entries: readonly ObservedEntry[] | undefined, before: number | undefined): void =>
    entries?.forEach(({ term, value, clientId }, k) => {
      if (value !== undefined && clientId === undefined)
        shown.push({ term, index: before === undefined ? before : before + 1 + k, value })
    })
  const takeMessage = (one: ObservedMessage): void => {
    if ('entries' in one) take(one.entries, one.prevLogIndex)
  }
  take(state?.log, state?.snapshot?.lastIncludedIndex ?? covered)
  if (state?.logTail !== undefined) take(state.logTail.entries, state.logTail.from - 1)
  if (message !== undefined) takeMessage(message)
  sent?.forEach(takeMessage)
  return shown
}

const isCommand = (shown: ShownOrNothing): shown is Shown => shown.value !== null

/** Every command that a line shows in the state after it, or in a message. */
export const commandsShown = (line: TraceLine, covered: number | undefined): readonly Shown[] =>
  valuesShown(line, covered).filter(isCommand)

/** A request of a session that a line shows whole. */
export interface SessionRequestShown {
  readonly clientId: number
  readonly sequenceNum: number
  readonly value: string
}

/** Every request of a session that a line shows in its server's log, or in what it sent; each once. */
export const requestsShown = ({ state, sent }: TraceLine): readonly SessionRequestShown[] => {
  const entries = [
    ...(state?.log ?? []),
    ...(state?.logTail?.entries ?? []),
    ...(sent ?? []).flatMap((message) => ('entries' in message ? (message.entries ?? []) : [])),
  ]
  const shown = entries.flatMap(({ clientId, sequenceNum, value }) =>
    clientId === undefined || sequenceNum === undefined || typeof value !== 'string'
      ? []
      : [{ clientId, sequenceNum, value }],
  )
  return [...new Map(shown.map((request) => [JSON.stringify(request), request])).values()]
}
