/**
 * A host: the core with a disk, a network and a clock. The duties that comments number are those of
 * docs/Hosting.md. The constants must have the option AsynchronousStorage, and not LeaseRead.
 */
import { applyChange, emptyDisk, recover, type step, toEntries } from 'raft-conformance'
import type { Constants, DiskChange, Event, LogChange, Message } from 'raft-conformance'
import type { Outcome, Policy, Server, ServerId } from 'raft-conformance'
import { admit, answer, type Clients, propose, type Result } from './Clients.ts'
import { append, appendNow, type Journal, openJournal, replace } from './Journal.ts'
import { elapsed, keepTime, startTimers, type Timers } from './Timers.ts'
import { type Due, openTrace, type Trace } from './Trace.ts'
import { listen, type Network, sender } from './Wire.ts'

export interface Settings extends Network {
  readonly id: ServerId
  readonly constants: Constants
  /** The core's; a test may give one with a bug. */
  readonly step: typeof step
  /** Where the journal lies. */
  readonly folder: string
  /** The minimum, in milliseconds. */
  readonly electionTimeout: number
  /** Milliseconds from one batch to the next, at least: fewer batches, for later answers. */
  readonly batchInterval: number
  /** After so many applied entries a snapshot takes their place. */
  readonly snapshotEvery: number
}

interface Written {
  readonly changes: readonly DiskChange[]
  readonly due?: Due | undefined
}

export interface Host extends Settings {
  server: Server
  /** Who last spoke as the leader of the server's term. */
  leader?: ServerId
  readonly journal: Journal<Written>
  readonly trace: Trace | undefined
  readonly timers: Timers
  readonly clients: Clients
  readonly send: (message: Message) => void
  /** The last message to each peer since the last tick. */
  readonly lastSent: Map<ServerId, Message>
}

const POLICY: Policy = { maxEntries: 16, maxPieces: 2 }
const TICKS_PER_TIMEOUT = 5

/** All of a server that is durable, as changes of an empty disk. */
const whole = ({ currentTerm, votedFor, snapshot, log }: Server): readonly DiskChange[] => [
  { currentTerm, votedFor, snapshot },
  { log: { keep: snapshot.lastIncludedIndex, append: toEntries(log) } },
]

/** Term, vote and snapshot: the server waits for these. With a snapshot the journal begins anew. */
const persist = ({ journal, trace }: Host, before: Server, outcome: Outcome): void => {
  const changes = outcome.effects.flatMap((one) => (one._tag === 'Persist' ? [one.change] : []))
  if (changes.length === 0) return
  const due = trace?.due(before, outcome)
  if (changes.every(({ snapshot }) => snapshot === undefined)) appendNow(journal, { changes, due })
  else replace(journal, { changes: whole(outcome.server), due })
}

/** Entries: the server goes on meanwhile. A follower then hears the request again, to acknowledge it. */
const write = (host: Host, log: LogChange, cause: Event): void => {
  append(host.journal, { changes: [{ log }] }, () => {
    tell(host, { _tag: 'WriteCompleted' }) // Duty 3: once for each Write, in their order.
    if (cause._tag === 'Receive' && cause.message.type === 'AppendEntriesRequest') tell(host, cause)
  })
}

/** The core sends all that is not acknowledged yet: whether that is only what is under way. */
const repeats = (last: Message | undefined, m: Message): boolean =>
  last?.type === 'AppendEntriesRequest' && m.type === last.type
    ? m.prevLogIndex > last.prevLogIndex &&
      m.prevLogIndex + m.entries.length === last.prevLogIndex + last.entries.length &&
      m.entries.length > 0 &&
      m.readRound === last.readRound
    : last?.type === 'InstallSnapshotRequest' && m.type === last.type

/** Any message may be lost, so two kinds are left out: an answer that `write` will better, a repetition. */
const send = (host: Host, message: Message, { effects }: Outcome): void => {
  const { type, dest } = message
  if (type === 'AppendEntriesResponse' && effects.some(({ _tag }) => _tag === 'Write')) return
  if (repeats(host.lastSent.get(dest), message)) return
  host.lastSent.set(dest, message)
  host.send(message)
}

/** @returns whether the server took any action */
const tell = (host: Host, event: Event): boolean => {
  const before = host.server
  const outcome = host.step(host.constants, before, event, POLICY) // Duty 2: one event at a time.
  if (outcome.labels.length === 0) return false
  host.server = outcome.server // Duty 2: go on with the new server.
  persist(host, before, outcome) // Duty 3: on stable storage before anything is sent.
  host.trace?.write(before, outcome)
  for (const effect of outcome.effects) {
    if (effect._tag === 'Write') write(host, effect.change, event)
    if (effect._tag === 'Send') send(host, effect.message, outcome)
  }
  keepTime(host.timers, host.constants, outcome)
  answer(host.clients, outcome)
  setImmediate(admit, host.clients)
  return true
}

const tick = (host: Host): void => {
  host.lastSent.clear()
  for (const timeout of elapsed(host.timers, host.constants, host.server)) tell(host, timeout)
  const applied = host.server.lastApplied - host.server.snapshot.lastIncludedIndex
  if (applied >= host.snapshotEvery) tell(host, { _tag: 'TakeSnapshot' })
}

const receive = (host: Host, message: Message): void => {
  tell(host, { _tag: 'Receive', message })
  const leads = message.type === 'AppendEntriesRequest' || message.type === 'InstallSnapshotRequest'
  if (leads && message.term === host.server.currentTerm) host.leader = message.source
}

/**
 * Starts a server, which runs until the process ends: to crash is the only way to stop.
 *
 * @throws Error if its address is taken, or its journal cannot be used
 */
export const start = async (settings: Settings): Promise<Host> => {
  const { id, constants, electionTimeout, batchInterval } = settings
  // The port comes first: a server that is started twice fails before it touches the journal.
  await listen(id, settings, (message) => receive(host, message))
  const journal = openJournal<Written>(settings.folder)
  const changes = journal.found.flatMap((record) => record.changes)
  const disk = changes.reduce(applyChange, emptyDisk(constants))
  const server = recover(constants, id, disk) // Duty 1: from the disk, and nothing else.
  const host: Host = {
    ...settings,
    server,
    journal,
    trace: openTrace(constants, server, journal.found.at(-1)?.due),
    timers: startTimers(electionTimeout), // Duty 1: the election timer begins.
    clients: {
      ...{ server: () => host.server, tell: (event) => tell(host, event) },
      ...{ batchInterval, isResting: false },
      ...{ commands: [], entries: new Map(), batchesUnderWay: 0, round: [], nextRound: [] },
    },
    send: sender(settings),
    lastSent: new Map(),
  }
  // Each tick comes at a random time, lest servers that start together stand for election together.
  const between = electionTimeout / TICKS_PER_TIMEOUT
  setInterval(() => setTimeout(tick, between * Math.random(), host), between) // Duty 4: heartbeats.
  return host
}

/** What a client asks. The command of a ClientRequest is one line. Never rejects. */
export const ask = ({ clients }: Host, event: Event): Promise<Result> =>
  new Promise((reply) => {
    if (event._tag === 'ClientRequest') clients.commands.push({ command: event.value, reply })
    else if (event._tag === 'Read') clients.nextRound.push(reply)
    else propose(clients, event, reply)
    setImmediate(admit, clients) // After all requests that have arrived with this one.
  })
