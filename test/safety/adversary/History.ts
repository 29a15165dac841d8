/** The facts that the oracle remembers about a run. They come from true state, not from the trace. */
import type { TrueResults } from './Results.ts'
import type { TrueEntry, TrueMessage, TrueServer } from './World.ts'

export interface TrueStep extends TrueResults {
  /** The number of the step, starting at 1. */
  readonly at: number
  readonly server: TrueServer
  /** A shallow copy of the server before the step. */
  readonly before: TrueServer
  readonly received: TrueMessage | undefined
  readonly sent: readonly TrueMessage[]
  readonly restarts: boolean
  /** The IDs of the reads that the step begins and serves. */
  readonly begun: readonly string[]
  readonly served: readonly string[]
}

/** A step, and the server that took it. */
export interface Origin {
  readonly at: number
  readonly id: string
}

type Fact<A> = Origin & { readonly value: A }

/** A map that keeps the first value for each key, and the step in which it was recorded. */
const createFacts = <K, A = true>() => {
  const facts = new Map<K | undefined, Fact<A>>()
  return {
    get: (key: K | undefined) => facts.get(key),
    add: (key: K, value: A, { at, server }: TrueStep): void => {
      if (!facts.has(key)) facts.set(key, { at, id: server.id, value })
    },
  }
}

const createServerHistory = () => ({
  restartedAt: 0,
  /** The terms that the server has been in. */
  terms: createFacts<number>(),
  /** The highest term in which a leader's request has reached the server. */
  leaderTerm: 0,
  /** The first vote in each term. */
  votes: createFacts<number, string>(),
  /** The last entry that the server claimed to have in each election. */
  claims: createFacts<number, TrueMessage>(),
  stored: createFacts<TrueEntry>(),
  /** The entries that it had at some point in each term, and so can have acknowledged in it. */
  held: new Map<number, Set<TrueEntry | undefined>>(),
  /** The indexes that its log and its state machine have reached. */
  logged: createFacts<number>(),
  applied: createFacts<number>(),
  /** The entries that it must keep, each with the term of the latest acknowledgment. */
  acknowledged: new Map<TrueEntry, Fact<number>>(),
  /** Its highest commitIndex as a leader. */
  committed: undefined as Fact<number> | undefined,
  /** The index that each of its reads must reflect. */
  reads: new Map<string, Fact<number> | undefined>(),
})

export const createHistory = () => {
  const servers = new Map<string, ReturnType<typeof createServerHistory>>()
  return {
    servers,
    of: (id: string) => {
      const known = servers.get(id) ?? createServerHistory()
      servers.set(id, known)
      return known
    },
    /** The first leader of each term. */
    leaders: createFacts<number>(),
    leaderLogs: new Map<number, readonly TrueEntry[]>(),
    /** The last step that elected a leader other than the first one of the run. */
    reelectedAt: 0,
    /** Every vote, by voter, term and candidate. */
    votes: new Set<string>(),
    /** An entry and its predecessor, by index and term. */
    entries: createFacts<string, readonly (TrueEntry | undefined)[]>(),
    /** The first entry committed at each index, and the term in which that happened. */
    committed: [] as Fact<{ readonly entry: TrueEntry; readonly term: number }>[],
    /** The entries whose clients were given a failure. */
    failed: createFacts<TrueEntry>(),
    machines: createFacts<number, readonly string[]>(),
    /** The highest index that a leader has applied or a read has reflected. */
    visible: undefined as Fact<number> | undefined,
  }
}

export type RunHistory = ReturnType<typeof createHistory>

export const becomesLeader = ({ server, before }: TrueStep): boolean =>
  server.role === 'Leader' && (before.role !== 'Leader' || before.term !== server.term)

/** Returns true if the server leads in this step. A leader that removes itself also steps down. */
export const leads = ({ server, before, restarts, received }: TrueStep): boolean =>
  server.role === 'Leader' ||
  (before.role === 'Leader' && before.term === server.term && !restarts && !isFromLeader(received))

export const isFromLeader = (m: TrueMessage | undefined): m is TrueMessage =>
  m?.fields.prevLogIndex !== undefined || m?.chunk !== undefined

/** Returns the candidates that the step votes for. */
export const votesIn = ({ server, before, sent }: TrueStep): readonly string[] => [
  ...(server.term > before.term && server.votedFor === server.id ? [server.id] : []),
  ...sent
    .filter((m) => typeOf(m) === 'RequestVoteResponse' && m.fields.voteGranted)
    .map((m) => m.dest),
]

export const typeOf = ({ fields }: TrueMessage) => ('type' in fields ? fields.type : undefined)

/** Returns the last index that the step acknowledges, or 0. */
export const acknowledgedIn = ({ sent }: TrueStep): number => {
  const response = sent.find((m) => m.chunk === undefined && (m.fields.success ?? m.fields.done))
  return response?.fields.matchIndex ?? response?.fields.lastIncludedIndex ?? 0
}

/** Returns the entries that the step adds to the log, with their indexes. */
export const storedIn = ({ server: { log }, before }: TrueStep) =>
  log === before.log
    ? []
    : log.flatMap((entry, k) => (entry === before.log[k] ? [] : [{ entry, index: k + 1 }]))

/** Returns the entries that the server treats as committed. */
export const committedBy = ({ log, commitIndex, snapshotIndex }: TrueServer) =>
  log.slice(0, Math.max(commitIndex, snapshotIndex))

const higher = (a: Fact<number> | undefined, b: Fact<number> | undefined) =>
  (b?.value ?? 0) > (a?.value ?? 0) ? b : a

const rememberElections = (history: RunHistory, step: TrueStep): void => {
  const { at, server, received, sent } = step
  const own = history.of(server.id)
  if (step.restarts) own.restartedAt = at
  own.terms.add(server.term, true, step)
  if (isFromLeader(received)) own.leaderTerm = Math.max(own.leaderTerm, received.term)
  for (const candidate of votesIn(step)) {
    own.votes.add(server.term, candidate, step)
    history.votes.add([server.id, server.term, candidate].join())
  }
  for (const m of sent) if (typeOf(m) === 'RequestVoteRequest') own.claims.add(m.term, m, step)
  if (becomesLeader(step) && history.leaderLogs.size > 0) history.reelectedAt = at
  if (!leads(step)) return
  history.leaders.add(server.term, true, step)
  history.leaderLogs.set(server.term, server.log)
}

const rememberEntries = (history: RunHistory, step: TrueStep): void => {
  const { at, server, received } = step
  const { id, term, log } = server
  const own = history.of(id)
  const stored = storedIn(step)
  for (const { entry, index } of stored) {
    own.stored.add(entry, true, step)
    own.logged.add(index, true, step)
    history.entries.add([index, entry.term].join(), [entry, log[index - 2]], step)
  }
  const held = own.held.get(term) ?? new Set(log)
  for (const { entry } of stored) held.add(entry)
  own.held.set(term, held)
  // A later leader releases the server from keeping the entries that this leader lacks.
  if (isFromLeader(received))
    for (const [entry, { value }] of own.acknowledged)
      if (value < received.term && !history.leaderLogs.get(received.term)?.includes(entry))
        own.acknowledged.delete(entry)
  for (const [k, entry] of log.slice(0, acknowledgedIn(step)).entries())
    if (entry === history.leaderLogs.get(term)?.[k] && own.acknowledged.get(entry)?.value !== term)
      own.acknowledged.set(entry, { at, id, value: term })
  for (const entry of committedBy(server).slice(history.committed.length))
    history.committed.push({ at, id, value: { entry, term } })
  own.applied.add(server.applied.length, true, step)
  history.machines.add(server.applied.length, server.machine, step)
}

const rememberReads = (history: RunHistory, step: TrueStep): void => {
  const { at, server } = step
  const { id } = server
  const own = history.of(id)
  for (const read of step.begun) {
    const others = [...history.servers.values()].filter((each) => each !== own)
    own.reads.set(read, others.map(({ committed }) => committed).reduce(higher, history.visible))
  }
  if (leads(step)) own.committed = higher(own.committed, { at, id, value: server.commitIndex })
  if (server.role === 'Leader' || step.served.length > 0)
    history.visible = higher(history.visible, { at, id, value: server.applied.length })
}

export const remember = (history: RunHistory, step: TrueStep): void => {
  rememberElections(history, step)
  rememberEntries(history, step)
  rememberReads(history, step)
  for (const { entry } of step.failed) history.failed.add(entry, true, step)
}
