/** Pairs the arrival of each command and read with its outcome, using only the lines of its own server. */
import { namesOf, type TraceLine } from '../trace/RaftTrace.ts'
import { commandOf, servedIds } from '../trace/Requests.ts'
import { locationOf, type TraceLocation } from '../safety/Findings.ts'
import { WINDOW_SIZE } from '../safety/Window.ts'

export interface WaitingRequest {
  readonly kind: 'command' | 'read'
  /** The command, or the read's ID. */
  readonly name: string
  /** The line on which the request arrived. */
  readonly since: TraceLocation
}

export interface WaitingRequests {
  /** Reads the next line. Each server's lines must be in order. */
  readonly add: (line: TraceLine, at: TraceLocation) => void
  /** Returns the requests that a server has received since it started and has not answered, oldest first. */
  readonly at: (server: string) => readonly WaitingRequest[]
}

/** A server's waiting requests by kind and name. Those from `first` on are unanswered. */
type Queues = Map<string, { readonly requests: WaitingRequest[]; first: number }>

/** The number of names that are kept per server, and of requests per name. Later arrivals are ignored. */
const MAX_WAITING = 2 * WINDOW_SIZE

const arrive = (queues: Queues, request: WaitingRequest): void => {
  const key = `${request.kind} ${request.name}`
  const queue = queues.get(key) ?? { requests: [], first: 0 }
  if (queues.size >= MAX_WAITING || queue.requests.length - queue.first >= MAX_WAITING) return
  queue.requests.push(request)
  queues.set(key, queue)
}

/** Removes the oldest request with this name, so that no request seems to wait longer than it has. */
const answer = (queues: Queues, key: string): void => {
  const queue = queues.get(key)
  if (queue === undefined) return
  if (++queue.first === queue.requests.length) queues.delete(key)
  else if (queue.first === MAX_WAITING) {
    queue.requests.splice(0, queue.first)
    queue.first = 0
  }
}

export const createWaitingRequests = (): WaitingRequests => {
  const servers = new Map<string, Queues>()
  return {
    add: (line, at) => {
      const { server, results, reads } = line
      if ((results ?? reads) !== undefined) {
        const queues: Queues = servers.get(server) ?? new Map()
        servers.set(server, queues)
        const { arrived = [], succeeded = [], failed = [], unknown = [] } = results ?? {}
        const since = locationOf(at)
        for (const name of arrived) arrive(queues, { kind: 'command', name, since })
        for (const name of reads?.begun ?? []) arrive(queues, { kind: 'read', name, since })
        for (const result of [...succeeded, ...failed, ...unknown])
          answer(queues, `command ${commandOf(result)}`)
        for (const id of [...servedIds(reads), ...(reads?.refused ?? [])])
          answer(queues, `read ${id}`)
      }
      // A crash may also have cut short a request that arrived on the same line.
      if (servers.size > 0 && (line.interrupted === true || namesOf(line).includes('Restart')))
        servers.delete(server)
    },
    at: (server) =>
      [...(servers.get(server)?.values() ?? [])]
        .flatMap(({ requests, first }) => requests.slice(first))
        .toSorted((a, b) => a.since.line - b.since.line),
  }
}
