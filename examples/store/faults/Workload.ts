/**
 * The client workload. Clients append to keys, read them, and record a history of their operations.
 * Every appended token is unique and is never overwritten, so any later operation on the key can
 * verify that an acknowledged write survived.
 */
import { setMaxListeners } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { type Rng, newRng } from '../../../src/sim/Rng.ts'
import type { StoreCommand, ClientOperation } from '../../../src/sim/History.ts'
import {
  sendToAny,
  sendWithRetry,
  type StoreRequest,
  type StoreResponse,
} from '../cluster/Client.ts'
import type { StoreCluster } from '../cluster/Cluster.ts'

/** The first clients have no session, so they cannot retry a write whose outcome is unknown. */
const SESSIONLESS_CLIENTS = 3
/**
 * Clients move to a new key after this many operations, and after any operation with an unknown
 * outcome. This bounds the number of orderings that Porcupine must search per key.
 */
const OPERATIONS_PER_KEY = 40
/** The pause before a retry grows with the number of waiting clients, to keep their total rate down. */
const RETRY_PAUSE_MS = { least: 200, perWaitingClient: 30 }
/** The number of sessions that are opened concurrently. */
const SESSION_BATCH = 20

export interface Workload {
  readonly cluster: StoreCluster
  /** All operations in invocation order. An operation that has not completed has `return: null`. */
  readonly history: ClientOperation[]
  /** The id of each client's session, or null for a client without one. */
  readonly sessions: readonly (string | null)[]
  readonly timeoutMs: number
  /** Aborted when the clients should begin no more operations. */
  readonly stop: AbortController
  inDoubt: number
  /** The number of clients that are waiting to retry. */
  waiting: number
  /** True if the clients should also give up the operations that they have begun. */
  isAbandoned: boolean
}

/** Opens a session for each of `clients` clients, and returns a workload that has not started. */
export const createWorkload = async (
  cluster: StoreCluster,
  clients: number,
  timeoutMs: number,
): Promise<Workload> => {
  const sessions = new Array<string | null>(SESSIONLESS_CLIENTS).fill(null)
  const open = async () =>
    String(JSON.parse((await sendWithRetry(cluster, ['POST', '/sessions'])).body))
  for (let left = clients; left > 0; left -= SESSION_BATCH)
    sessions.push(
      ...(await Promise.all(Array.from({ length: Math.min(left, SESSION_BATCH) }, open))),
    )
  const stop = new AbortController()
  setMaxListeners(sessions.length, stop.signal)
  return {
    cluster,
    history: [],
    sessions,
    timeoutMs,
    stop,
    inDoubt: 0,
    waiting: 0,
    isAbandoned: false,
  }
}

const microseconds = (): number => Math.round(1000 * performance.now())

const recordOperation = async (
  workload: Workload,
  client: number,
  command: StoreCommand,
  send: () => Promise<StoreResponse>,
): Promise<StoreResponse> => {
  const invocation = { ...command, client, invoke: microseconds() }
  const position = workload.history.push({ ...invocation, return: null }) - 1
  const response = await send()
  if (response.status !== 200) workload.inDoubt++
  else
    workload.history[position] = {
      ...invocation,
      return: microseconds(),
      result: JSON.parse(response.body) as string | null,
    }
  return response
}

/**
 * Sends a request until it gets a final response or is abandoned. Always retries after 503
 * (no effect). Retries after 504 (unknown outcome) only if `mayRepeat` is true.
 */
const sendUntilFinal = async (
  workload: Workload,
  request: StoreRequest,
  mayRepeat: boolean,
): Promise<StoreResponse> => {
  for (;;) {
    const response = await sendToAny(workload.cluster, request, workload.timeoutMs)
    if (
      workload.isAbandoned ||
      !(response.status === 503 || (mayRepeat && response.status === 504))
    )
      return response
    const { least, perWaitingClient } = RETRY_PAUSE_MS
    await setTimeout(Math.max(least, perWaitingClient * ++workload.waiting))
    workload.waiting--
  }
}

const runClient = async (
  workload: Workload,
  client: number,
  rng: Rng,
  meanPauseMs: number,
): Promise<void> => {
  const session = workload.sessions[client] ?? null
  const hasSession = session !== null
  const { signal } = workload.stop
  const pause = () =>
    setTimeout(rng.below(Math.ceil(2 * meanPauseMs)), true, { signal }).catch(() => false)
  for (let number = 1; await pause(); number++) {
    const key = `k${Math.floor(workload.history.length / OPERATIONS_PER_KEY) + workload.inDoubt}`
    if (rng.happens(0.3)) {
      await recordOperation(workload, client, { operation: 'get', key }, () =>
        sendUntilFinal(workload, ['GET', `/keys/${key}`], true),
      )
      continue
    }
    const value = `(${client}.${number})`
    const query = hasSession ? `?session=${session}&number=${number}` : ''
    const write = () =>
      sendUntilFinal(workload, ['POST', `/keys/${key}${query}`, value], hasSession)
    // Occasionally send a write twice, as if the first response had been lost.
    const send = hasSession && rng.happens(0.05) ? () => write().then(write) : write
    const { status, body } = await recordOperation(
      workload,
      client,
      { operation: 'append', key, value },
      send,
    )
    if (![200, 503, 504].includes(status))
      throw new Error(`client ${client} got status ${status}: ${body}`)
  }
}

/**
 * Runs the clients until the workload stops, at up to `rate` requests per second. Rejects if a write
 * is refused, for example because its session has expired.
 */
export const runClients = (workload: Workload, seed: number, rate: number): Promise<unknown> =>
  Promise.all(
    workload.sessions.map((_, k, { length }) =>
      runClient(workload, k, newRng(seed + k + 1), (1000 * length) / rate),
    ),
  )

/** Reads every key in the history and adds those reads to the history. */
export const readAllKeys = async (workload: Workload): Promise<void> => {
  for (const key of new Set(workload.history.map((operation) => operation.key)))
    await recordOperation(workload, workload.sessions.length, { operation: 'get', key }, () =>
      sendWithRetry(workload.cluster, ['GET', `/keys/${key}`]),
    )
}

/**
 * Checks that acknowledged writes appear in the result of the last completed operation on their
 * key. Returns the number of acknowledged writes, the number that finished before that operation
 * began and so could be checked, and the list of checked writes that were lost.
 */
export const auditWrites = (history: readonly ClientOperation[]) => {
  const completed = history.filter((operation) => operation.return !== null)
  const lastOperation = new Map(completed.map((operation) => [operation.key, operation]))
  const writes = completed.filter(({ operation }) => operation === 'append')
  const checked = writes.filter(
    (write) => write.return <= (lastOperation.get(write.key)?.invoke ?? 0),
  )
  const lost = checked.filter(
    ({ key, value = '' }) => !lastOperation.get(key)?.result?.includes(value),
  )
  return { acknowledged: writes.length, checked: checked.length, lost }
}
