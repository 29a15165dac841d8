/** Remembers the requests that the clients of a run have sent within sessions, so that they can retry them (dissertation §6.3). */
import type { AdapterInput } from '../trace/Adapter.ts'
import type { ClientId } from '../trace/ClientIds.ts'
import type { ObservedArguments } from '../trace/RaftTrace.ts'
import { commandOf, type CommandResults } from '../trace/Requests.ts'

export interface SessionClients {
  readonly add: (input: AdapterInput) => void
  /** Returns the distinct requests of a client, in the order in which it first sent them. */
  readonly requestsOf: (clientId: ClientId | undefined) => readonly ObservedArguments[]
  /** Returns true if a client has sent a request with this sequence number before. */
  readonly isRetry: (input: AdapterInput) => boolean
  readonly isInSession: (command: string) => boolean
  /**
   * Returns the results with an unknown outcome for each command whose client has moved on to a higher sequence
   * number. A session keeps only its latest response, so a correct server may give that one to a delayed request.
   */
  readonly heard: (results: CommandResults) => CommandResults
}

export const createSessionClients = (): SessionClients => {
  const sessions = new Map<ClientId | undefined, readonly ObservedArguments[]>()
  const commands = new Set<string | undefined>()
  const superseded = new Set<string | undefined>()
  const requestsOf = (clientId: ClientId | undefined) => sessions.get(clientId) ?? []
  const isRetry = ({ action, args = {} }: AdapterInput): boolean =>
    action === 'SessionRequest' && requestsOf(args.c).some(({ n }) => n === args.n)
  return {
    requestsOf,
    isRetry,
    isInSession: (command) => commands.has(command),
    add: (input) => {
      const { action, args = {} } = input
      if (action === 'SessionRequest') commands.add(args.v)
      if (action !== 'SessionRequest' || isRetry(input)) return
      const requests = [...requestsOf(args.c), args]
      const highest = requests.reduce((max, { n = 0 }) => Math.max(max, n), 0)
      for (const { n, v } of requests) if (n !== highest) superseded.add(v)
      sessions.set(args.c, requests)
    },
    heard: (results) => {
      const { succeeded = [], unknown = [] } = results
      const ignored = succeeded.map(commandOf).filter((command) => superseded.has(command))
      if (ignored.length === 0) return results
      return {
        ...results,
        succeeded: succeeded.filter((result) => !superseded.has(commandOf(result))),
        unknown: [...unknown, ...ignored],
      }
    },
  }
}
