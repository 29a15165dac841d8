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
/** The options that your Raft uses, such as 'LeaderNoOp' or 'PreVote'. */
const OPTIONS: readonly string[] = []
/** The actions that a server takes on its own, in the same step as the input that enables them. */
const DOES = [
  'UpdateTerm',
  'BecomeLeader',
  'AdvanceCommitIndex',
  'ApplyEntry',
  'RequestVote',
  'AppendEntries',
]

/**
 * Creates one of your servers as a follower with empty storage. The server's transport must pass
 * each message to `send` instead of delivering it.
 */
const createServer = (
  _id: string,
  _cluster: Cluster,
  _send: (message: Message) => void,
): Server => {
  // STUB: Create the server, and the storage that survives its restarts.
  return {
    /** Fires the election timer. */
    timeout: () => stub('timeout'), // STUB

    /** Fires the leader's heartbeat timer. */
    heartbeat: () => stub('heartbeat'), // STUB

    /** Submits a command without waiting for it to commit. Returns false if it is rejected. */
    clientRequest: (_command) => stub('clientRequest'), // STUB

    /** Delivers a message. Returns false if the server drops it without any effect. */
    receive: (_message) => stub('receive'), // STUB

    /** Replaces the server with a new one that has only the old one's storage. */
    restart: () => stub('restart'), // STUB

    /** Returns the server's variables. Omit any that your Raft does not have. */
    state: () => stub('state'), // STUB
  }
}

// The rest of this file implements the protocol. Basic Raft needs no changes here.

/** Only `false` means that the server did not accept an input. */
type Accepted = boolean | undefined

interface Server {
  timeout: () => void | Promise<void>
  heartbeat: () => void | Promise<void>
  clientRequest: (command: string) => Accepted | Promise<Accepted>
  receive: (message: Message) => Accepted | Promise<Accepted>
  restart: () => void | Promise<void>
  state: () => Partial<State>
}

type Cluster = { servers: string[]; initialVoters?: string[]; options: string[] }
type Entry = { term: number; value: string }

interface State {
  role: 'Follower' | 'Candidate' | 'Leader'
  currentTerm: number
  votedFor: string | null
  log: Entry[]
  commitIndex: number
  lastApplied: number
  votesGranted: string[]
  nextIndex: Record<string, number>
  matchIndex: Record<string, number>
}

type Message = { source: string; dest: string; term: number; note?: unknown } & (
  | { type: 'RequestVoteRequest'; lastLogIndex: number; lastLogTerm: number }
  | { type: 'RequestVoteResponse'; voteGranted: boolean }
  | {
      type: 'AppendEntriesRequest'
      prevLogIndex: number
      prevLogTerm: number
      entries: Entry[]
      leaderCommit: number
    }
  | { type: 'AppendEntriesResponse'; success: boolean; matchIndex: number }
)

type Input = { server: string; action: string; args?: { v: string }; message?: Message }

const servers = new Map<string, Server>()
let sent: Message[] = []

/** Replaces all servers with new ones, and returns the response to init or reset. */
const start = (cluster: Cluster): object => {
  if (!FILLED_IN)
    return { refused: 'fill in each STUB in raft-adapter/adapter.ts, and then set FILLED_IN' }
  const unsupported = cluster.options.find((option) => !OPTIONS.includes(option))
  if (unsupported !== undefined) return { refused: `${unsupported} is not implemented` }
  const send = (message: Message) => void sent.push(message)
  servers.clear()
  for (const id of cluster.servers) servers.set(id, createServer(id, cluster, send))
  return { ready: true, does: DOES, options: OPTIONS }
}

/** Gives one input to one server, and returns the response. */
const step = async ({ server: id, action, args, message }: Input): Promise<object> => {
  const server = servers.get(id)
  if (server === undefined) throw new Error(`unknown server ${id}`)
  sent = []
  if (action.startsWith('Handle') && message) {
    if ((await server.receive(message)) === false) return { lost: 'the server dropped the message' }
  } else if (action === 'ClientRequest' && args) {
    if ((await server.clientRequest(args.v)) === false)
      return { refused: 'the server rejected the command' }
  } else if (action === 'Timeout' || action === 'BecomePreCandidate') await server.timeout()
  else if (action === 'AppendEntries') await server.heartbeat()
  else if (action === 'Restart') await server.restart()
  else stub(`a case for ${action}`)
  return { state: server.state(), sent }
}

/** Exits after an invalid response, so that `fuzz` blames the adapter and not your Raft. */
const stub = (name: string): never => {
  writeSync(process.stderr.fd, `fill in ${name} in raft-adapter/adapter.ts\n`)
  writeSync(process.stdout.fd, 'STUB\n')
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
