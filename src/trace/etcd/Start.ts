/** Derives the initial state of an etcd server from its first events. */
import * as E from 'fp-ts/lib/Either.js'
import type { EtcdEvent, NumberedEvent } from './Event.ts'
import type { TraceProblem } from '../Lines.ts'
import type { ObservedEntry, ObservedState } from '../Observed.ts'

export interface EtcdStart {
  /** The last event of the start, which shows the initial state. */
  readonly event: EtcdEvent
  /** Undefined if the server starts in Raft's initial state. */
  readonly initial: ObservedState | undefined
  /** The initial voters. Empty for a server that joins later. */
  readonly voters: readonly string[]
  /** The server's events after its start. */
  readonly steps: readonly NumberedEvent[]
}

/** Limits an initial snapshot, because the translation allocates a placeholder for each entry. */
export const MAX_INITIAL_ENTRIES = 100_000

export const RECORD_FROM_CREATION = 'record the trace from the creation of the cluster'

const configurationEntry = (voters: readonly string[]): ObservedEntry => ({
  configuration: { voters, newVoters: [], learners: [] },
})

const stateWith = ({ state }: EtcdEvent, log: readonly ObservedEntry[]): ObservedState => ({
  currentTerm: state.term,
  votedFor: state.vote === '0' ? null : state.vote,
  role: 'Follower',
  log,
  commitIndex: state.commit,
  lastApplied: log.length,
})

/** Returns the start of a server that calls `Bootstrap`, or undefined if the server does not. */
const bootstrapped = (events: readonly NumberedEvent[]): EtcdStart | undefined => {
  const [start, follower, first] = events.slice(0, 3).map(({ event }) => event)
  if (start?.log !== 0 || follower?.name !== 'BecomeFollower' || first?.name !== 'ApplyConfChange')
    return undefined
  const lists = events.slice(2, 2 + first.log).map(({ event }) => event.prop?.cc?.newconf ?? [])
  const log = lists.map((voters) => ({ term: first.state.term, ...configurationEntry(voters) }))
  return {
    event: first,
    initial: stateWith(first, log),
    voters: lists.at(-1) ?? [],
    steps: events.slice(2 + first.log),
  }
}

/**
 * Returns the terms that messages show for the entries through index `last`. A server's events do
 * not show the terms in its own log.
 */
const termsThrough = (all: readonly NumberedEvent[], last: number): ReadonlySet<number> => {
  const terms = new Set<number>()
  for (const { event } of all) {
    const { msg } = event
    if ((msg?.type === 'MsgApp' || msg?.type === 'MsgVote') && msg.index > 0 && msg.index <= last)
      terms.add(msg.logTerm)
  }
  return terms
}

/**
 * Returns a server's start. An initial snapshot becomes committed entries that all have the
 * snapshot's term, or no term if no message shows it. Returns an error if the server has run before.
 *
 * @param events the server's surviving events, beginning with `first`
 * @param all the events of all servers in the file
 */
export const startOfServer = (
  first: NumberedEvent,
  events: readonly NumberedEvent[],
  all: readonly NumberedEvent[],
): E.Either<TraceProblem, EtcdStart> => {
  const { event, number } = first
  const { name, nid, state, log, conf } = event
  const problem = (what: string) =>
    E.left({ line: number, message: `server ${nid} starts with ${what}; ${RECORD_FROM_CREATION}` })
  if (name !== 'InitState') return problem(`the event ${name}, expected InitState`)
  if (log !== state.commit)
    return problem(`last log index ${log}, expected its commit index, ${state.commit}`)
  if (log > MAX_INITIAL_ENTRIES)
    return problem(`last log index ${log}, expected at most ${MAX_INITIAL_ENTRIES}`)
  const [voters, outgoing] = conf
  if (outgoing.length > 0) return problem('a joint configuration, expected a simple one')
  const [term, another] = termsThrough(all, log)
  if (another !== undefined) return problem('entries of several terms, expected only a snapshot')
  const entries = Array.from({ length: log }, (_, k) => ({
    ...(term !== undefined && { term }),
    ...(k === log - 1 && configurationEntry(voters)),
  }))
  const initial = log === 0 && state.term === 0 ? undefined : stateWith(event, entries)
  const bootstrap = bootstrapped(events)
  const changes = bootstrap ? events.slice(2, events.length - bootstrap.steps.length) : []
  if (changes.some((change) => change.event.name !== 'ApplyConfChange'))
    return problem('an incomplete bootstrap, expected an ApplyConfChange event for each entry')
  return E.right(bootstrap ?? { event, initial, voters, steps: events.slice(1) })
}
