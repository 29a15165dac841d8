/** Who waits for an answer. Commands go into the log in batches, and reads share rounds. */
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

export type Result =
  | ClientResponse
  /** What was asked for is committed, or, if it needs no entry, begun. */
  | { readonly _tag: 'Done' }
  /** The state of the machine at some time between the question and the answer. */
  | { readonly _tag: 'Read'; readonly state: Json }
  /** It has no effect, and may be asked again. */
  | { readonly _tag: 'Refused' }
  /** The leadership ended first: it may take effect, or not. */
  | { readonly _tag: 'InDoubt' }

export type Reply = (result: Result) => void

export interface Clients {
  readonly server: () => Server
  /** Whether the server took any action. */
  readonly tell: (event: Event) => boolean
  /** For the next batch. */
  readonly commands: { readonly command: Command; readonly reply: Reply }[]
  /** In the log, and not yet applied. */
  readonly entries: Map<Index, { readonly term: Term; readonly reply: Reply }>
  batchesUnderWay: number
  /** For so many milliseconds after a batch it rests, and begins no other. */
  readonly batchInterval: number
  isResting: boolean
  /** Reads that wait for the present round, and those that came after it began. */
  readonly round: Reply[]
  readonly nextRound: Reply[]
}

/** So many batches may be under way; while they are, the next one grows. */
const PIPELINE = 2
/** A batch is full with so many characters. */
const BATCH = 1 << 16

/** Tells the server of a request. If that becomes an entry, the reply waits until it is applied. */
export const propose = (clients: Clients, event: Event, reply: Reply): void => {
  const { log, currentTerm: term } = clients.server()
  if (!clients.tell(event)) reply({ _tag: 'Refused' })
  else if (clients.server().log.length === log.length) reply({ _tag: 'Done' })
  else clients.entries.set(log.length + 1, { term, reply })
}

/** A batch is one entry with a command on each line; the machine answers it with a list. */
const proposeBatch = (clients: Clients): void => {
  const { commands } = clients
  let size = 0
  const last = commands.findIndex(({ command }) => (size += command.length) >= BATCH)
  const batch = commands.splice(0, last < 0 ? commands.length : last + 1)
  const value = batch.map(({ command }) => command).join('\n')
  clients.batchesUnderWay++
  propose(clients, { _tag: 'ClientRequest', value }, (result) => {
    clients.batchesUnderWay--
    for (const [k, { reply }] of batch.entries())
      if (result._tag !== 'Executed') reply(result)
      else reply({ ...result, response: (result.response as readonly Json[]).slice(k, k + 1) })
  })
}

const rest = (clients: Clients): void => {
  clients.isResting = true
  setTimeout(() => {
    clients.isResting = false
    admit(clients)
  }, clients.batchInterval)
}

/** Begins the batches and the round of reads for which there is room. */
export const admit = (clients: Clients): void => {
  const { commands, round, nextRound } = clients
  while (commands.length > 0 && clients.batchesUnderWay < PIPELINE && !clients.isResting) {
    proposeBatch(clients)
    if (clients.batchInterval > 0) rest(clients)
  }
  if (round.length > 0 || nextRound.length === 0) return
  for (const reply of nextRound.splice(0)) round.push(reply) // Duty 5: a read joins no round under way.
  if (!clients.tell({ _tag: 'Read' }))
    for (const reply of round.splice(0)) reply({ _tag: 'Refused' })
}

/** Answers those whose wait a step has ended. */
export const answer = ({ entries, round }: Clients, { server, effects }: Outcome): void => {
  for (const effect of effects) {
    if (effect._tag === 'AnswerRead')
      for (const reply of round.splice(0)) reply({ _tag: 'Read', state: server.machine.state })
    if (effect._tag !== 'Apply') continue
    const waiting = entries.get(effect.index)
    entries.delete(effect.index)
    const isOurs = effect.entry.term === waiting?.term // Duty 5: applied, and of the same term.
    waiting?.reply(isOurs ? (effect.answer ?? { _tag: 'Done' }) : { _tag: 'Refused' })
  }
  if (server.role._tag === 'Leader') return
  for (const reply of round.splice(0)) reply({ _tag: 'Refused' })
  for (const { reply } of entries.values()) reply({ _tag: 'InDoubt' }) // Duty 5: nobody is left waiting.
  entries.clear()
}
