/**
 * Plain Raft: the core as it is without any option, beside Raft.tla. It is made of src/raft by
 * `npm run generate`, and not to be changed here.
 */
import { type Option, some, none } from 'fp-ts/lib/Option.js'

/**
 * The state of one server: Figure 2 of the extended Raft paper, box "State". Each field has a
 * variable of the same name in `spec/RaftState.tla`; there is nothing else in it: no timer, no
 * clock, no knowledge that the specification does not have.
 */

/** Any text that no other server of the cluster has. */
type ServerId = string
/** The logical clock (5.1), from 1; 0 stands for "before the first". */
type Term = number
/** A place in the log (5.3), from 1; 0 stands for "before the first". */
type Index = number
/** What a client asks of the state machine, opaque to Raft. */
type Command = string

/** One value for each other server of the cluster, by its id. */
type PerPeer<A> = Readonly<Record<ServerId, A>>

/** What a server is in its term (5.1), and what it knows only as that. */
type Role =
  /** What every server is at first. */
  | { readonly _tag: 'Follower' }
  /** votesGranted is sorted and holds no server twice. */
  | {
      readonly _tag: 'Candidate'
      readonly votesGranted: readonly ServerId[]
    }
  | Leader

/** Figure 2, "Volatile state on leaders". */
interface Leader {
  readonly _tag: 'Leader'
  /** The entry to be sent next. */
  readonly nextIndex: PerPeer<Index>
  /** The last entry that is known to be on disk there. */
  readonly matchIndex: PerPeer<Index>
}

/** What survives a crash (Figure 2, "Persistent state on all servers"). */
interface Disk {
  readonly currentTerm: Term
  /** In the current term. */
  readonly votedFor: ServerId | null
  /** All entries (5.3). */
  readonly log: Log
  /** In a crash what was applied is lost, and these begin anew. */
  readonly commitIndex: Index
  readonly lastApplied: Index
  readonly machine: AppliedState
}

/** A value: `step` makes another of it, and never changes one. */
interface Server extends Disk {
  readonly id: ServerId
  readonly role: Role
}

const follower: Role = { _tag: 'Follower' }

/** What the specification calls CONSTANTS: the same for every server of a cluster. */
interface Constants {
  /** All servers, sorted. */
  readonly servers: readonly ServerId[]
  /** What every server replicates. */
  readonly machine: StateMachine
}

/** Every other server, sorted. */
const peersOf = (constants: Constants, id: ServerId): readonly ServerId[] =>
  constants.servers.filter((other) => other !== id)

/** The same value for each peer. */
const forEachPeer = <A,>(constants: Constants, id: ServerId, value: A): PerPeer<A> =>
  Object.fromEntries(peersOf(constants, id).map((peer) => [peer, value]))

const ofPeer = <A,>(perPeer: PerPeer<A>, peer: ServerId): A =>
  perPeer[peer] ?? brokenInvariant(`${peer} is no peer`)

/** The messages of Figure 2. Field names are the paper's, and those of the specification. */

/** What every message says of itself. */
interface Envelope {
  readonly source: ServerId
  readonly dest: ServerId
  readonly term: Term
}

/** A candidate asks for a vote (5.2). */
interface RequestVoteRequest extends Envelope {
  readonly type: 'RequestVoteRequest'
  readonly lastLogIndex: Index
  readonly lastLogTerm: Term
}

/** The answer to it. */
interface RequestVoteResponse extends Envelope {
  readonly type: 'RequestVoteResponse'
  readonly voteGranted: boolean
}

/** A leader replicates its log, and is heard (5.3). */
interface AppendEntriesRequest extends Envelope {
  readonly type: 'AppendEntriesRequest'
  /** Of the entry before `entries`, which the receiver must have. */
  readonly prevLogIndex: Index
  readonly prevLogTerm: Term
  /** Empty in a heartbeat. */
  readonly entries: readonly Entry[]
  readonly leaderCommit: Index
}

/** Whether the receiver had that entry, and so has taken the others. */
interface AppendEntriesResponse extends Envelope {
  readonly type: 'AppendEntriesResponse'
  readonly success: boolean
  /** Index of the last entry that the request covered; 0 in a refusal. */
  readonly matchIndex: Index
}

/** What servers send each other: plain JSON, told apart by `type`. */
type Message =
  RequestVoteRequest | RequestVoteResponse | AppendEntriesRequest | AppendEntriesResponse

/** What a rule asks of the world around it, in the order in which it is to be done. */

/** What a host is to do, in the order of the list that it stands in. */
type Effect =
  /**
   * Put this on stable storage, whole or not at all, before anything behind it is done (Figure 2,
   * 5.5). Those of one step may be written together.
   */
  | { readonly _tag: 'Persist'; readonly change: DiskChange }
  /** It may be lost, repeated, late or overtaken, but arrives as it is or not at all (5.1, 5.5). */
  | { readonly _tag: 'Send'; readonly message: Message }
  /** Begin a new election timeout, of a new random length (5.2). */
  | { readonly _tag: 'ResetElectionTimer' }
  /**
   * A committed entry has been applied to the state machine (5.3): whoever waits for the entry of
   * this index and term gets the answer; null: the entry is nobody's.
   */
  | {
      readonly _tag: 'Apply'
      readonly index: Index
      readonly entry: Entry
      readonly answer: ClientResponse | null
    }

/** The log keeps its entries up to index `keep` and continues with `append`. */
interface LogChange {
  readonly keep: Index
  readonly append: readonly Entry[]
}

/** What changes on disk; what is absent stays. It is plain JSON. */
interface DiskChange {
  readonly currentTerm?: Term
  readonly votedFor?: ServerId | null
  readonly log?: LogChange
}

const persist = (change: DiskChange): Effect => ({ _tag: 'Persist', change })

const send = (message: Message): Effect => ({ _tag: 'Send', message })

const resetElectionTimer: Effect = { _tag: 'ResetElectionTimer' }

/**
 * A rule is a reducer with the name of an action of the specification. It sees the constants, one
 * server and the action's other parameters, under their names, and nothing else.
 */

interface Step {
  readonly server: Server
  /** At most one Persist, and it comes first. */
  readonly effects: readonly Effect[]
}

/** none: the rule is not enabled in this state, with this argument. */
type Rule<A> = (constants: Constants, server: Server, argument: A) => Option<Step>

/** The server is the action's only parameter. */
type NoParameters = object

/** A message whose dest is the server and whose source is one of its peers. */
interface Received {
  readonly m: Message
}

const taken = (server: Server, effects: readonly Effect[]): Option<Step> =>
  some({ server, effects })

/** A set of servers: sorted, each once. */
const serverSet = (servers: readonly ServerId[]): readonly ServerId[] =>
  [...new Set(servers)].toSorted()

const withServer = (servers: readonly ServerId[], id: ServerId): readonly ServerId[] =>
  serverSet([...servers, id])

const isMajority = (servers: readonly ServerId[], voters: readonly ServerId[]): boolean =>
  voters.filter((id) => servers.includes(id)).length * 2 > voters.length

/**
 * Section 5.1: terms are a logical clock. Whoever learns of a later term takes it, and is a follower
 * from then on, whatever it was before.
 */

/** Whoever gets a message of a later term takes the term before it handles the message. */
const termComesFirst = (s: Server, m: Message): boolean => m.term > s.currentTerm

/** Internal. The vote of the old term goes with it; the handler of the message comes next. */
export const UpdateTerm: Rule<Received> = (_constants, s, { m }) => {
  if (!termComesFirst(s, m)) return none
  const changes = { currentTerm: m.term, votedFor: null }
  return taken({ ...s, ...changes, role: follower }, [persist(changes)])
}

/**
 * Sections 5.2 and 5.4.1: a follower that hears from no leader starts an election; a candidate that
 * gathers the votes of a majority leads its term.
 */

/** To begin an election, a server increments its term and votes for itself. */
const beginElection = (s: Server): Option<Step> => {
  const changes = { currentTerm: s.currentTerm + 1, votedFor: s.id }
  const role: Role = { _tag: 'Candidate', votesGranted: [s.id] }
  return taken({ ...s, ...changes, role }, [persist(changes), resetElectionTimer])
}

/** A candidate whose election timed out begins another one. */
export const Timeout: Rule<NoParameters> = (_constants, s) => {
  if (s.role._tag !== 'Follower' && s.role._tag !== 'Candidate') return none
  return beginElection(s)
}

/** A candidate asks for a vote, and asks again as often as it likes. */
export const RequestVote: Rule<{ readonly j: ServerId }> = (_constants, s, { j }) => {
  if (s.role._tag !== 'Candidate') return none
  if (j === s.id) return none
  return taken(s, [
    send({
      type: 'RequestVoteRequest',
      source: s.id,
      dest: j,
      term: s.currentTerm,
      lastLogIndex: s.log.length,
      lastLogTerm: lastTerm(s.log),
    }),
  ])
}

/**
 * Of two logs, the one with the later last term is more up to date; with the same last term, the
 * longer one is (5.4.1).
 */
const upToDate = (m: RequestVoteRequest, log: Log): boolean =>
  m.lastLogTerm > lastTerm(log) || (m.lastLogTerm === lastTerm(log) && m.lastLogIndex >= log.length)

/**
 * One vote per term, first come first served, to a candidate whose log is at least as up to date.
 * The vote is on disk before the answer leaves.
 */
export const HandleRequestVoteRequest: Rule<Received> = (_constants, s, { m }) => {
  if (m.type !== 'RequestVoteRequest') return none
  if (termComesFirst(s, m)) return none
  const grant =
    m.term === s.currentTerm &&
    upToDate(m, s.log) &&
    (s.votedFor === null || s.votedFor === m.source)
  const response = send({
    type: 'RequestVoteResponse',
    source: s.id,
    dest: m.source,
    term: s.currentTerm,
    voteGranted: grant,
  })
  if (!grant) return taken(s, [response])
  const vote = { votedFor: m.source }
  return taken({ ...s, ...vote }, [
    ...(s.votedFor === null ? [persist(vote)] : []),
    resetElectionTimer,
    response,
  ])
}

/** A vote counts in the term that it was given in, once for each server. */
export const HandleRequestVoteResponse: Rule<Received> = (_constants, s, { m }) => {
  if (m.type !== 'RequestVoteResponse') return none
  if (m.term > s.currentTerm) return none
  if (s.role._tag !== 'Candidate' || m.term !== s.currentTerm || !m.voteGranted) return taken(s, [])
  const votesGranted = withServer(s.role.votesGranted, m.source)
  return taken({ ...s, role: { ...s.role, votesGranted } }, [])
}

/**
 * Internal. A leader initialises nextIndex to the index just after the last entry that it had when
 * elected.
 */
export const BecomeLeader: Rule<NoParameters> = (constants, s) => {
  if (s.role._tag !== 'Candidate') return none
  if (!isMajority(s.role.votesGranted, constants.servers)) return none
  const leader: Server = {
    ...s,
    role: {
      _tag: 'Leader',
      nextIndex: forEachPeer(constants, s.id, s.log.length + 1),
      matchIndex: forEachPeer(constants, s.id, 0),
    },
  }
  return taken(leader, [])
}

/**
 * Section 5.3: the leader appends the client's command to its log and replicates it with
 * AppendEntries; a follower accepts entries only after one that it shares with the leader.
 */

/** The leader appends the command; it does not answer the client before the entry is applied. */
export const ClientRequest: Rule<{ readonly v: Command }> = (_constants, s, { v }) => {
  if (s.role._tag !== 'Leader') return none
  return appendEntry(s, { term: s.currentTerm, value: v })
}

/**
 * The leader sends n entries from nextIndex on; none makes it a heartbeat, which carries the same
 * consistency check.
 */
export const AppendEntries: Rule<{ readonly j: ServerId; readonly n: number }> = (
  _constants,
  s,
  { j, n },
) => {
  if (s.role._tag !== 'Leader') return none
  if (j === s.id) return none
  const prevLogIndex = ofPeer(s.role.nextIndex, j) - 1
  if (prevLogIndex + n > s.log.length) return none
  return taken(s, [
    send({
      type: 'AppendEntriesRequest',
      source: s.id,
      dest: j,
      term: s.currentTerm,
      prevLogIndex,
      prevLogTerm: termAt(s.log, prevLogIndex),
      entries: slice(s.log, prevLogIndex + 1, prevLogIndex + n),
      leaderCommit: s.commitIndex,
    }),
  ])
}

/** The log has the entry that the new ones are to follow. */
const logMatches = (m: AppendEntriesRequest, { log }: Server): boolean =>
  m.prevLogIndex <= log.length && termAt(log, m.prevLogIndex) === m.prevLogTerm

/** The entries of the request, and the index that they follow. */
const following = (m: AppendEntriesRequest) => ({ keep: m.prevLogIndex, append: m.entries })

/**
 * Every entry is in the log already: a repeated or delayed request, which must not shorten a log that
 * has grown since.
 */
const hasAll = (log: Log, keep: Index, append: readonly Entry[]): boolean => {
  const known = slice(log, keep + 1, keep + append.length)
  return append.every((entry, k) => known[k]?.term === entry.term)
}

const respond = (
  s: Server,
  m: AppendEntriesRequest,
  result: Pick<AppendEntriesResponse, 'success' | 'matchIndex'>,
): Effect =>
  send({
    type: 'AppendEntriesResponse',
    source: s.id,
    dest: m.source,
    term: s.currentTerm,
    ...result,
  })

/** An accepted request: only a conflict removes what follows, and commitIndex never goes back. */
const accept = (s: Server, m: AppendEntriesRequest): Server => {
  const { keep, append } = following(m)
  const lastNew = m.prevLogIndex + m.entries.length
  return {
    ...(hasAll(s.log, keep, append) ? s : withLog(s, appendAll(truncate(s.log, keep), append))),
    // Not the last index of the log: what lies behind the request may differ from the leader's.
    commitIndex: Math.max(s.commitIndex, Math.min(m.leaderCommit, lastNew)),
  }
}

/** What an accepted request leaves on disk. */
const newOnDisk = (before: Server, { log }: Server, m: AppendEntriesRequest): readonly Effect[] => {
  const change = log === before.log ? null : following(m)
  return change === null ? [] : [writeLog(change)]
}

/** Whoever hears from the leader of its term follows it. */
const heardFrom = (): Role => ({
  _tag: 'Follower',
})

/**
 * The whole of the receiver's rules in Figure 2. There is no leader of its own term that a leader
 * could hear from (Election Safety). Any leader of the current term restarts the election timer,
 * whether the logs match or not.
 */
export const HandleAppendEntriesRequest: Rule<Received> = (_constants, s, { m }) => {
  if (m.type !== 'AppendEntriesRequest') return none
  if (m.term > s.currentTerm) return none
  if (m.term < s.currentTerm) return taken(s, [respond(s, m, { success: false, matchIndex: 0 })])
  if (s.role._tag === 'Leader') return none
  const heard: Server = { ...s, role: heardFrom() }
  if (!logMatches(m, s)) {
    return taken(heard, [resetElectionTimer, respond(s, m, { success: false, matchIndex: 0 })])
  }
  const after = accept(heard, m)
  const lastNew = m.prevLogIndex + m.entries.length
  return taken(after, [
    ...newOnDisk(s, after, m),
    resetElectionTimer,
    respond(s, m, {
      success: true,
      matchIndex: lastNew,
    }),
  ])
}

/**
 * matchIndex never goes back within one leadership, and nextIndex stays above it, however old the
 * response is.
 */
export const HandleAppendEntriesResponse: Rule<Received> = (_constants, s, { m }) => {
  if (m.type !== 'AppendEntriesResponse') return none
  if (m.term > s.currentTerm) return none
  if (s.role._tag !== 'Leader' || m.term !== s.currentTerm) return taken(s, [])
  const j = m.source
  const next = ofPeer(s.role.nextIndex, j)
  const match = ofPeer(s.role.matchIndex, j)
  const nextIndex = m.success ? Math.max(next, m.matchIndex + 1) : Math.max(next - 1, match + 1)
  const matchIndex = m.success ? Math.max(match, m.matchIndex) : match
  return taken(
    {
      ...s,
      role: {
        ...s.role,
        nextIndex: { ...s.role.nextIndex, [j]: nextIndex },
        matchIndex: { ...s.role.matchIndex, [j]: matchIndex },
      },
    },
    [],
  )
}

/** The server with another log, the write of which begins. */
const withLog = (s: Server, log: Log): Server => ({
  ...s,
  log,
})

/** What writes a change of the log: before anything else is done, or in its own time. */
const writeLog = (change: LogChange): Effect => persist({ log: change })

/** The server with one more entry in its log. */
const appendEntry = (s: Server, entry: Entry): Option<Step> =>
  some({
    server: withLog(s, append(s.log, entry)),
    effects: [writeLog({ keep: s.log.length, append: [entry] })],
  })

/**
 * Sections 5.3 and 5.4.2: an entry of the leader's own term that is on a majority is committed, and
 * with it every entry before it; each server applies committed entries in order.
 */

/**
 * Internal. Only an entry of the current term is committed by counting replicas (Figure 8 shows
 * why).
 */
export const AdvanceCommitIndex: Rule<{ readonly N: Index }> = (constants, s, { N }) => {
  if (s.role._tag !== 'Leader') return none
  if (N <= s.commitIndex) return none
  if (N > s.log.length) return none
  if (termAt(s.log, N) !== s.currentTerm) return none
  const { matchIndex } = s.role
  const replicas = peersOf(constants, s.id).filter((j) => ofPeer(matchIndex, j) >= N)
  const itself = s.log.length >= N ? [s.id] : []
  if (!isMajority([...itself, ...replicas], constants.servers)) return none
  const change = { commitIndex: N }
  return taken({ ...s, ...change }, [])
}

/** Internal. One entry at a time, so that each is applied once and in order. */
export const ApplyEntry: Rule<NoParameters> = (constants, s) => {
  if (s.lastApplied >= s.commitIndex) return none
  const index = s.lastApplied + 1
  const entry = entryAt(s.log, index)
  const { machine, answer } = applied(constants, s.machine, entry)
  const change = { lastApplied: index, machine }
  return taken({ ...s, ...change }, [{ _tag: 'Apply', index, entry, answer }])
}

/** What a client is answered when its entry has been applied. */
type ClientResponse =
  /** The command was executed, now or before; this is what the state machine said to it. */
  { readonly _tag: 'Executed'; readonly response: Json }

/** The machine behind an entry, and what the client of the entry is answered, if it has one. */
interface Applied {
  readonly machine: AppliedState
  readonly answer: ClientResponse | null
}

const applied = (constants: Constants, machine: AppliedState, entry: Entry): Applied => {
  if (entry.value === null) return { machine, answer: null }
  const { state, response } = constants.machine.apply(machine.state, entry.value)
  return { machine: { ...machine, state }, answer: { _tag: 'Executed', response } }
}

/**
 * The state machine that every server replicates (2). Raft needs no more of it than that it is
 * deterministic: its commands and its state are opaque, and it is one of the cluster's constants.
 */

/** What can be written down: the state of a machine, for one. */
type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json }

/**
 * Pure in all that it does: from the same state the same command leads to the same state and
 * response, on every server and at any time. A command that makes no sense needs an answer too: to
 * throw is to stop every server that applies it.
 */
interface StateMachine {
  /** The state before the first command. */
  readonly initial: Json
  /** The state after a command, and what the client is answered. */
  readonly apply: (
    state: Json,
    command: Command,
  ) => { readonly state: Json; readonly response: Json }
}

/** A server's copy of the state machine, as volatile as `lastApplied`. */
interface AppliedState {
  readonly state: Json
}

const initialMachine = ({ machine }: Pick<Constants, 'machine'>): AppliedState => ({
  state: machine.initial,
})

/**
 * Section 5.5 and Figure 2: a server that crashes and restarts knows what is on stable storage and
 * nothing else. It resumes as a follower.
 */

export const Restart: Rule<NoParameters> = (constants, s) =>
  taken(recover(s.id, diskOf(constants, s)), [])

/**
 * Stable storage (Figure 2, 5.5): what a server's Persist effects leave behind, and all that it
 * knows after a crash.
 */

/** A disk that nothing has been written to. */
const emptyDisk = (constants: Constants): Disk => ({
  currentTerm: 0,
  votedFor: null,
  log: emptyLog,
  commitIndex: 0,
  lastApplied: 0,
  machine: initialMachine(constants),
})

/** What a server's Persist effects have left on its disk. */
const diskOf = (constants: Constants, s: Server): Disk => ({
  currentTerm: s.currentTerm,
  votedFor: s.votedFor,
  log: s.log,
  commitIndex: 0,
  lastApplied: 0,
  machine: initialMachine(constants),
})

/**
 * The only way in which a server starts, for the first time or after a crash: from its disk, as a
 * follower that knows nothing more (5.5).
 */
const recover = (id: ServerId, disk: Disk): Server => ({
  id,
  ...disk,
  role: follower,
})

/** The server as `Init` of the specification has it. */
export const initialServer = (constants: Constants, id: ServerId): Server =>
  recover(id, emptyDisk(constants))

/**
 * The log of a server (5.3): a sequence of entries, in which `length` is the index of the last one.
 * It is persistent: append shares the whole log that it started from and takes constant time; an
 * entry is found, or the log cut, in O(log n), so that a long run stays linear. The shape is the
 * random-access stack of Myers (1983): beside the log before its last entry, each node holds a
 * `jump` to a shorter one, at distances that a skew binary number system gives. Where it leads
 * depends alone on how many entries there are, so equal entries always make equal logs.
 */

/** A client's command (5.3). */
interface CommandEntry {
  readonly term: Term
  /** What it asks. */
  readonly value: Command | null
}

/** What a log holds at each index. */
type Entry = CommandEntry

/** Before the first entry. */
interface Start {
  readonly length: Index
  readonly entry: null
  /** 0 if there never was an entry. */
  readonly term: Term
}

interface NonEmpty {
  readonly length: number
  /** The last entry. */
  readonly entry: Entry
  readonly previous: Log
  readonly jump: Log
}

/** Opaque but for its `length`, the index of its last entry. */
type Log = Start | NonEmpty

const startAfter = (lastIncludedIndex: Index, lastIncludedTerm: Term): Log => ({
  length: lastIncludedIndex,
  entry: null,
  term: lastIncludedTerm,
})

const emptyLog: Log = startAfter(0, 0)

const jumpOf = (log: Log): Log => (log.entry === null ? log : log.jump)

/** O(1). */
const append = (log: Log, entry: Entry): Log => {
  const once = jumpOf(log)
  const twice = jumpOf(once)
  const jump = log.length - once.length === once.length - twice.length ? twice : log
  return { length: log.length + 1, entry, previous: log, jump }
}

const appendAll = (log: Log, entries: readonly Entry[]): Log => entries.reduce(append, log)

/**
 * The log up to index `keep`, in O(log n); the whole log where it is not longer, and its start where
 * nothing up to there is left.
 */
const truncate = (log: Log, keep: Index): Log => {
  let node = log
  while (node.entry !== null && node.length > keep)
    node = node.jump.length >= keep ? node.jump : node.previous
  return node
}

/** The entry at an index that the log still has, in O(log n). */
const entryAt = (log: Log, index: Index): Entry => {
  const upTo = truncate(log, index)
  return upTo.entry !== null && upTo.length === index
    ? upTo.entry
    : brokenInvariant(`the log, whose last index is ${log.length}, has no entry at ${index}`)
}

/** 0 for the empty log. */
const lastTerm = (log: Log): Term => (log.entry === null ? log.term : log.entry.term)

/** The term of the entry at an index from the last discarded one on; 0 before the first of all. */
const termAt = (log: Log, index: Index): Term => {
  if (index === 0) return 0
  const upTo = truncate(log, index)
  return upTo.length === index
    ? lastTerm(upTo)
    : brokenInvariant(`the log, whose last index is ${log.length}, knows no term at ${index}`)
}

/** The entries that the log has from one index to another, both included, in O(to - from + log n). */
const slice = (log: Log, from: Index, to: Index): readonly Entry[] => {
  const mutableBackwards: Entry[] = []
  let node = truncate(log, to)
  while (node.entry !== null && node.length >= from) {
    mutableBackwards.push(node.entry)
    node = node.previous
  }
  return mutableBackwards.reverse()
}

/**
 * A state that no run of the rules reaches: a defect of this program, never of its input, so it is
 * not a value to handle but an end.
 */
const brokenInvariant = (what: string): never => {
  throw new Error(`broken invariant: ${what}`)
}
