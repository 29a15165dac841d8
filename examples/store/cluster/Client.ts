/** An HTTP client for a store cluster on the loopback interface. */
import { randomInt } from 'node:crypto'
import { request } from 'node:http'
import { setTimeout } from 'node:timers/promises'
import type { Status } from '../Api.ts'
import { type StoreCluster, LOOPBACK } from './Cluster.ts'

export type StoreRequest = readonly [method: string, path: string, body?: string]

export interface StoreResponse {
  /**
   * The HTTP status. A refused connection is reported as 503, because the request had no effect. A
   * timeout or any other network error is reported as 504, because the outcome is unknown.
   */
  readonly status: number
  readonly body: string
}

/** Sends a request to a port and follows redirects. Never retries. The promise always resolves. */
export const sendToPort = (
  port: number,
  storeRequest: StoreRequest,
  timeoutMs = 10_000,
): Promise<StoreResponse> =>
  new Promise((done) => {
    const [method, path, body] = storeRequest
    const fail = ({ code, message }: NodeJS.ErrnoException): void =>
      done({ status: code === 'ECONNREFUSED' ? 503 : 504, body: message })
    const outgoing = request(
      { host: LOOPBACK, port, method, path, timeout: timeoutMs },
      (response) => {
        const {
          statusCode: status = 0,
          headers: { location },
        } = response
        let text = ''
        response.setEncoding('utf8').on('data', (chunk: string) => (text += chunk))
        response.on('error', fail).on('end', () => {
          if (location === undefined) done({ status, body: text.trim() })
          else done(sendToPort(Number(new URL(location).port), storeRequest, timeoutMs))
        })
      },
    )
    outgoing
      .on('timeout', () => outgoing.destroy())
      .on('error', fail)
      .end(body)
  })

/** Sends a request to a randomly chosen server. */
export const sendToAny = (
  { ports }: StoreCluster,
  storeRequest: StoreRequest,
  timeoutMs?: number,
): Promise<StoreResponse> =>
  sendToPort([...ports.values()][randomInt(ports.size)] ?? 0, storeRequest, timeoutMs)

/**
 * Calls `attempt` every 100 ms and returns its first result that is not undefined or false.
 *
 * @throws Error if there is no such result within `seconds`
 */
export const waitFor = async <A>(
  description: string,
  attempt: () => Promise<A | undefined | false>,
  seconds = 300,
): Promise<A> => {
  const end = performance.now() + 1000 * seconds
  while (performance.now() < end) {
    const found = await attempt()
    if (found !== undefined && found !== false) return found
    await setTimeout(100)
  }
  throw new Error(`timed out after ${seconds} s waiting for ${description}`)
}

/** Retries a request while its status is 503 or 504. The request must be safe to repeat. */
export const sendWithRetry = (
  cluster: StoreCluster,
  storeRequest: StoreRequest,
  seconds?: number,
): Promise<StoreResponse> => {
  const attempt = () =>
    sendToAny(cluster, storeRequest).then(
      (response) => ![503, 504].includes(response.status) && response,
    )
  return waitFor(`a response to ${storeRequest.join(' ')}`, attempt, seconds)
}

/** The status of each server, or null for a server that did not respond. */
export type Statuses = readonly (readonly [name: string, status: Status | null])[]

/** Requests `GET /status` from every server in parallel. */
export const fetchStatuses = ({ ports }: StoreCluster): Promise<Statuses> =>
  Promise.all(
    [...ports].map(async ([name, port]) => {
      const { status, body } = await sendToPort(port, ['GET', '/status'])
      return [name, status === 200 ? (JSON.parse(body) as Status) : null] as const
    }),
  )

/** Returns the status of the leader with the highest term, or undefined if there is no leader. */
export const findLeader = async (
  cluster: StoreCluster,
): Promise<(Status & { name: string }) | undefined> =>
  (await fetchStatuses(cluster))
    .flatMap(([name, status]) => (status?.role === 'Leader' ? [{ name, ...status }] : []))
    .toSorted((a, b) => b.term - a.term)[0]
