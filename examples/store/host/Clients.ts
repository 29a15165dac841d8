/**
 * Tracks pending client requests. Commands are batched into log entries, and concurrent reads share
 * one ReadIndex round (dissertation §6.4).
 */
import type {
  ClientResponse,
  Command,
  Event,
  Index,
  Outcome,
  Json,
  Server,
  Term,
} from 'raft-conformance'

export type RequestResult =
  | ClientResponse
  /**
   * The request's entry was committed. For a request that appends no entry, such as a leadership
   * transfer, this means only that the operation has started.
   */
  | { readonly _tag: 'Done' }
  /** A linearizable read: the state machine's state at some point during the request. */
  | { readonly _tag: 'Read'; readonly state: Json }
  /** The request had no effect and is safe to retry. */
  | { readonly _tag: 'Rejected' }
  /** The server lost leadership before applying the entry. The request may still take effect. */
  | { readonly _tag: 'InDoubt' }

export type ReplyCallback = (result: RequestResult) => void

export interface Clients {
  readonly server: () => Server
  /** Passes an event to the server. Returns true if the server took any action. */
  readonly dispatch: (event: Event) => boolean
  /** Commands waiting for the next batch. */
  readonly commands: { readonly command: Command; readonly reply: ReplyCallback }[]
  /** Requests whose entries are in the log but not yet applied, by log index. */
  readonly entries: Map<Index, { readonly term: Term; readonly reply: ReplyCallback }>
  batchesInFlight: number
  /** The minimum time between two command batches. */
  readonly batchIntervalMs: number
  isThrottled: boolean
  /** Reads waiting for the current ReadIndex round. Reads that arrive later go to `nextRound`. */
  readonly round: ReplyCallback[]
  readonly nextRound: ReplyCallback[]
}

/** The maximum number of unapplied batches. Further commands accumulate for the next batch. */
const MAX_BATCHES_IN_FLIGHT = 2
/** A batch takes no more commands once it has this many characters. */
const MAX_BATCH_LENGTH = 1 << 16

/**
 * Passes a client request to the server. If the server appends an entry, `reply` is called once the
 * entry is applied or the server loses leadership. Otherwise, `reply` is called immediately.
 */
export const propose = (clients: Clients, event: Event, reply: ReplyCallback): void => {
  const { log, currentTerm: term } = clients.server()
  if (!clients.dispatch(event)) reply({ _tag: 'Rejected' })
  else if (clients.server().log.length === log.length) reply({ _tag: 'Done' })
  else clients.entries.set(log.length + 1, { term, reply })
}

/**
 * Proposes queued commands as one log entry, with one command per line. The state machine returns a
 * list of responses, and each client receives the element for its own command.
 */
const proposeBatch = (clients: Clients): void => {
  const { commands } = clients
  let size = 0
  const last = commands.findIndex(({ command }) => (size += command.length) >= MAX_BATCH_LENGTH)
  const batch = commands.splice(0, last < 0 ? commands.length : last + 1)
  const value = batch.map(({ command }) => command).join('\n')
  clients.batchesInFlight++
  propose(clients, { _tag: 'ClientRequest', value }, (result) => {
    clients.batchesInFlight--
    for (const [k, { reply }] of batch.entries())
      if (result._tag !== 'Executed') reply(result)
      else reply({ ...result, response: (result.response as readonly Json[]).slice(k, k + 1) })
  })
}

const throttle = (clients: Clients): void => {
  clients.isThrottled = true
  setTimeout(() => {
    clients.isThrottled = false
    processQueues(clients)
  }, clients.batchIntervalMs)
}

/** Proposes queued commands as limits allow. Starts a round for queued reads if none is active. */
export const processQueues = (clients: Clients): void => {
  const { commands, round, nextRound } = clients
  while (
    commands.length > 0 &&
    clients.batchesInFlight < MAX_BATCHES_IN_FLIGHT &&
    !clients.isThrottled
  ) {
    proposeBatch(clients)
    if (clients.batchIntervalMs > 0) throttle(clients)
  }
  if (round.length > 0 || nextRound.length === 0) return
  for (const reply of nextRound.splice(0)) round.push(reply) // Duty 5: reads await a fresh round.
  if (!clients.dispatch({ _tag: 'Read' }))
    for (const reply of round.splice(0)) reply({ _tag: 'Rejected' })
}

/**
 * Replies to the clients whose reads or log entries a step completed. If the server is no longer
 * the leader, also rejects the reads in the current ReadIndex round and reports all unapplied
 * entries as in doubt.
 */
export const completeRequests = (
  { entries, round }: Clients,
  { server, effects }: Outcome,
): void => {
  for (const effect of effects) {
    if (effect._tag === 'AnswerRead')
      for (const reply of round.splice(0)) reply({ _tag: 'Read', state: server.machine.state })
    if (effect._tag !== 'Apply') continue
    const waiting = entries.get(effect.index)
    entries.delete(effect.index)
    const isOurs = effect.entry.term === waiting?.term // Duty 5: detect a replaced entry.
    waiting?.reply(isOurs ? (effect.reply ?? { _tag: 'Done' }) : { _tag: 'Rejected' })
  }
  if (server.role._tag === 'Leader') return
  for (const reply of round.splice(0)) reply({ _tag: 'Rejected' })
  for (const { reply } of entries.values()) reply({ _tag: 'InDoubt' }) // Duty 5: always reply.
  entries.clear()
}
