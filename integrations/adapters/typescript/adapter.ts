/**
 * Connects your Raft implementation to `raft-conformance fuzz`.
 *
 * Fill in each STUB, and then set FILLED_IN. Each function of a server must finish its work before
 * it returns or its promise resolves, without real timers or a real network.
 * docs/reference/adapter-protocol.md in raft-conformance defines the states and messages.
 */
import { Console } from 'node:console'
import { writeSync } from 'node:fs'
import process from 'node:process'
import { createInterface } from 'node:readline'

const FILLED_IN = false as boolean
/** The options that your Raft uses, such as 'LeaderNoOp', 'Compaction' or 'SingleServerChanges'. */
const OPTIONS: readonly string[] = []
/** The actions that a server takes on its own, in the same step as the input that enables them. */
const DOES = [
  'UpdateTerm',
  'BecomeLeader',
  'AdvanceCommitIndex',
  'ApplyEntry',
  'RequestVote',
  'AppendEntries',
  'RequestPreVote',
  'BecomeCandidate',
  'LeaderContactLapsed',
  'InstallSnapshot',
  'AppendNewConfiguration',
  'StepDown',
]
/** The requests that a server may reject, and the actions that it may postpone. */
const MAY_DECLINE = ['AddLearner', 'RemoveLearner']

/**
 * Creates a follower with empty storage, and starts its election timer. `cluster.servers` lists the
 * IDs of all servers, and `cluster.initialVoters`, if present, those of the first configuration.
 * See createHost below.
 */
const createServer = (_id: string, _cluster: Cluster, _host: Host): Server => {
  // STUB: Create the server, and the storage that survives its restarts.
  return {
    /** Fires the election timer. */
    timeout: () => stub('timeout'), // STUB

    /** Fires the leader's heartbeat timer. */
    heartbeat: () => stub('heartbeat'), // STUB

    /**
     * Submits a command without waiting for it to commit. Returns false if it is rejected. If your
     * Raft later tells the client the outcome, pass that to one of the host's report functions.
     */
    clientRequest: (_command) => stub('clientRequest'), // STUB

    /** Delivers a message. Returns false if the server drops it without any effect. */
    receive: (_message) => stub('receive'), // STUB

    /** Replaces the server with a new one that has only the old one's storage and host. */
    restart: () => stub('restart'), // STUB

    /** Returns the server's variables. Omit any that your Raft does not have. */
    state: () => stub('state'), // STUB

    /**
     * Returns every command that the state machine has executed, in order. A snapshot must include
     * this list, and an InstallSnapshotRequest can carry it in its "note".
     */
    commands: () => stub('commands'), // STUB

    // The remaining stubs are called only with the options that they name. With Compaction, add
    // "snapshot" to the state. Its lastIncludedIndex and lastIncludedTerm start at 0. With
    // membership changes, add "configuration" to the state, and also to its snapshot and to each
    // InstallSnapshotRequest. A configuration entry executes no command. If your Raft uses a
    // configuration only once it is applied, also list ConfigurationAppliedLate.
    //
    // PreVote needs no further stub. During a pre-vote, report the role "PreCandidate", and the
    // pre-votes in "votesGranted". A PreVoteRequest has the next term, and so does a
    // PreVoteResponse that grants it. With PreVote or CheckQuorum, a follower may trust its leader
    // until its election timer fires. Only if a separate clock ends that trust, remove
    // LeaderContactLapsed from the list of actions above, and add a case below that advances this
    // clock.

    /**
     * Takes a snapshot at lastApplied, and compacts the log (Compaction). Returns false if the
     * server rejects the request.
     */
    takeSnapshot: () => stub('takeSnapshot'), // STUB

    /**
     * Proposes to add a voter (SingleServerChanges). Returns false if the server rejects the
     * request.
     */
    addServer: (_server) => stub('addServer'), // STUB

    /**
     * Proposes to remove a voter (SingleServerChanges). Returns false if the server rejects the
     * request.
     */
    removeServer: (_server) => stub('removeServer'), // STUB

    /**
     * Proposes a new set of voters (JointConsensus). Returns false if the server rejects the
     * request.
     */
    changeConfiguration: (_voters) => stub('changeConfiguration'), // STUB
  }
}

// The rest of this file implements the protocol. Only further options need changes here.

const servers = new Map<string, { server: Server; timers: Set<Timer> }>()
const sent: Message[] = []
let results: Record<string, unknown[]> | undefined
let electionTimerReset = false
/** The number of writes and sends until the server crashes. */
let effectsLeft = Infinity
/** The server's last use of its host in this step, in words. */
let lastEffect: string | undefined

const report = (outcome: string, result: unknown) => {
  lastEffect = 'reported a result'
  if (effectsLeft > 0) results = { ...results, [outcome]: [...(results?.[outcome] ?? []), result] }
}

const takeEffect = (effect: string): boolean => {
  lastEffect = effect
  return effectsLeft-- > 0
}

const checkTimer = (name: string): void => {
  if (name !== 'election' && name !== 'heartbeat')
    misuse(`${name} is not a timer. Use election or heartbeat.`)
}

/**
 * A server's network, disk and clock. Your Raft must use it for every send, durable write and
 * timer.
 */
const createHost = (timers: Set<Timer>) => ({
  /** Reports a message instead of delivering it. */
  send: (message: Message) => {
    if (takeEffect('sent a message')) sent.push(message)
  },
  /**
   * Reports that a client is told that its command is committed, or that the entry which this
   * server appended for it never will be.
   */
  reportResult: (command: string, succeeded: boolean) =>
    report(succeeded ? 'succeeded' : 'failed', command),
  /**
   * Reports a success along with the client's value. A command must return the one that was
   * executed before it, or null.
   */
  reportValue: (command: string, value: string | null) => report('succeeded', { command, value }),
  /**
   * Reports that a client is told that the outcome is unknown. If your servers answer every client,
   * add "answers" to "can" in start.
   */
  reportUnknown: (command: string) => report('unknown', command),
  /**
   * Returns false if the server has crashed earlier in this step. Call it once before each atomic
   * write, and skip the write if it returns false. The server still runs to the end of the step, so
   * it must read its storage only when it restarts.
   */
  mayWrite: () => takeEffect('wrote to storage'),
  /**
   * Starts or resets the "election" or "heartbeat" timer. A timer fires only once, so its handler
   * must start it again.
   */
  startTimer: (name: Timer) => {
    checkTimer(name)
    lastEffect = 'started a timer'
    timers.add(name)
    electionTimerReset ||= name === 'election'
  },
  /** Cancels a timer, if it is pending. */
  stopTimer: (name: Timer) => {
    checkTimer(name)
    if (timers.delete(name)) lastEffect = 'stopped a timer'
  },
})

type Host = ReturnType<typeof createHost>
type Timer = 'election' | 'heartbeat'

/** Only `false` means that the server did not accept an input. */
type Accepted = boolean | undefined

interface Server {
  timeout: () => void | Promise<void>
  heartbeat: () => void | Promise<void>
  clientRequest: (command: string) => Accepted | Promise<Accepted>
  /**
   * May return nothing, because only `false` has a meaning. A message comes from one of your own
   * servers, so it has an optional field whenever your Raft sends that field.
   */
  receive: (message: Required<Message>) => unknown
  restart: () => void | Promise<void>
  state: () => Partial<State>
  commands: () => readonly string[]
  takeSnapshot: () => Accepted | Promise<Accepted>
  addServer: (server: string) => Accepted | Promise<Accepted>
  removeServer: (server: string) => Accepted | Promise<Accepted>
  changeConfiguration: (voters: string[]) => Accepted | Promise<Accepted>
}

type Cluster = { servers: string[]; initialVoters?: string[]; options: string[] }
type Configuration = { voters: string[]; newVoters?: string[]; learners?: string[] }
type Entry = { term: number; value?: string | null; configuration?: Configuration }
type Snapshot = {
  lastIncludedIndex: number
  lastIncludedTerm: number
  configuration?: Configuration
}

interface State {
  role: 'Follower' | 'PreCandidate' | 'Candidate' | 'Leader'
  currentTerm: number
  votedFor: string | null
  log: Entry[]
  commitIndex: number
  lastApplied: number
  votesGranted: string[]
  nextIndex: Record<string, number>
  matchIndex: Record<string, number>
  snapshot: Snapshot
  configuration: Configuration
}

type Message = { source: string; dest: string; term: number; note?: unknown } & (
  | { type: 'RequestVoteRequest'; lastLogIndex: number; lastLogTerm: number }
  | { type: 'RequestVoteResponse'; voteGranted: boolean }
  | { type: 'PreVoteRequest'; lastLogIndex: number; lastLogTerm: number }
  | { type: 'PreVoteResponse'; voteGranted: boolean }
  | {
      type: 'AppendEntriesRequest'
      // A separate heartbeat, as in etcd, has neither prevLogIndex nor prevLogTerm.
      prevLogIndex?: number
      prevLogTerm?: number
      entries: Entry[]
      leaderCommit: number
    }
  | { type: 'AppendEntriesResponse'; success?: boolean; matchIndex?: number }
  | ({ type: 'InstallSnapshotRequest'; done: boolean } & Snapshot)
  | { type: 'InstallSnapshotResponse'; lastIncludedIndex: number; done: boolean }
)

type Args = { v: string; j: string; newVoters: string[] }
type Input = {
  server: string
  action: string
  args: Args
  message?: Required<Message>
  crash?: number
}

/** Replaces all servers with new ones, and returns the response to init or reset. */
const start = (cluster: Cluster): object => {
  if (!FILLED_IN)
    return { refused: 'fill in each STUB in raft-adapter/adapter.ts, and then set FILLED_IN' }
  const unsupported = cluster.options.find((option) => !OPTIONS.includes(option))
  if (unsupported !== undefined) return { refused: `${unsupported} is not implemented` }
  servers.clear()
  for (const id of cluster.servers) {
    const timers = new Set<Timer>()
    servers.set(id, { server: createServer(id, cluster, createHost(timers)), timers })
  }
  return { ready: true, does: DOES, options: OPTIONS, mayDecline: MAY_DECLINE, can: ['crash'] }
}

/** Gives an input other than Restart to a server. */
const give = async (server: Server, timers: Set<Timer>, input: Input): Promise<unknown> => {
  const { action, args, message } = input
  if (action.startsWith('Handle') && message) return server.receive(message)
  switch (action) {
    case 'Timeout':
    case 'BecomePreCandidate':
      timers.delete('election')
      await server.timeout()
      return true
    case 'AppendEntries':
    case 'InstallSnapshot':
      timers.delete('heartbeat')
      await server.heartbeat()
      return true
    case 'ClientRequest':
      return server.clientRequest(args.v)
    case 'TakeSnapshot':
      return server.takeSnapshot()
    case 'AddServer':
      return server.addServer(args.j)
    case 'RemoveServer':
      return server.removeServer(args.j)
    case 'ChangeConfiguration':
      return server.changeConfiguration(args.newVoters)
    default:
      return MAY_DECLINE.includes(action) ? false : stub(`a case for ${action}`)
  }
}

/** Returns the response to an input that was not accepted. That response would hide any effect. */
const decline = ({ action, message }: Input, hasChanged: boolean): object => {
  const effect = lastEffect ?? (hasChanged ? 'changed its state' : undefined)
  const name = message ? 'receive' : action
  if (effect !== undefined)
    misuse(
      `${name} returned false, but the server ${effect}. ` +
        'Return false only for an input that has no effect.',
    )
  return message
    ? { lost: 'the server dropped the message' }
    : { refused: 'the server rejected the request' }
}

/** Runs one event, and returns the response. */
const step = async (input: Input): Promise<object> => {
  const found = servers.get(input.server)
  if (found === undefined) throw new Error(`unknown server ${input.server}`)
  const { server, timers } = found
  if (sent.length > 0)
    misuse('a server sent a message outside its step. Finish all work before returning.')
  const before = JSON.stringify(server.state())
  lastEffect = undefined
  electionTimerReset = false
  effectsLeft = input.crash ?? Infinity
  const isRestart = input.action === 'Restart'
  const accepted = isRestart || (await give(server, timers, input))
  effectsLeft = Infinity
  if (accepted === false) return decline(input, JSON.stringify(server.state()) !== before)
  if (isRestart || input.crash !== undefined) {
    timers.clear()
    await server.restart()
  }
  const commands = server.commands()
  const reported = results
  results = undefined
  return {
    state: server.state(),
    sent: sent.splice(0),
    timers: [...timers],
    electionTimerReset,
    digest: JSON.stringify(commands),
    executed: commands.at(-1) ?? null,
    results: reported,
  }
}

/** Exits after an invalid response, so that `fuzz` blames the adapter and not your Raft. */
const stub = (name: string): never => {
  writeSync(process.stderr.fd, `fill in ${name} in raft-adapter/adapter.ts\n`)
  writeSync(process.stdout.fd, 'STUB\n')
  process.exit(2)
}

/** Exits after telling `fuzz` that the adapter broke a rule of this file. */
const misuse = (message: string): never => {
  writeSync(process.stdout.fd, `MISUSE: ${message}\n`)
  process.exit(2)
}

// Standard output is reserved for responses, so console.log writes to standard error.
globalThis.console = new Console(process.stderr)

let cluster: Cluster = { servers: [], options: [] }
for await (const line of createInterface({ input: process.stdin })) {
  const { init, event } = JSON.parse(line) as { init?: Cluster; event?: Input }
  cluster = init ?? cluster
  const response = event ? await step(event) : start(cluster)
  process.stdout.write(`${JSON.stringify(response)}\n`)
}
