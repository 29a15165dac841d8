/**
 * The client workload. Clients append to keys, read them, and record a history of their operations.
 * Every appended token is unique and is never overwritten, so any later operation on the key can
 * verify that an acknowledged write survived.
 */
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

/** The number of clients. Even-numbered clients use sessions. */
const CLIENTS = 6
/**
 * Clients move to a new key after this many operations, and after any operation with an unknown
 * outcome. This bounds the number of orderings that Porcupine must search per key.
 */
const OPERATIONS_PER_KEY = 40
const TIMEOUT_MS = 3000

export interface Workload {
  readonly cluster: StoreCluster
  /** All operations in invocation order. An operation that has not completed has `return: null`. */
  readonly history: ClientOperation[]
  inDoubt: number
  isStopped: boolean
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
 * Sends a request until it gets a final response or the workload stops. Always retries after 503
 * (no effect). Retries after 504 (unknown outcome) only if `mayRepeat` is true.
 */
const sendUntilFinal = async (
  workload: Workload,
  request: StoreRequest,
  mayRepeat: boolean,
): Promise<StoreResponse> => {
  for (;;) {
    const response = await sendToAny(workload.cluster, request, TIMEOUT_MS)
    if (workload.isStopped || !(response.status === 503 || (mayRepeat && response.status === 504)))
      return response
    await setTimeout(200)
  }
}

const runClient = async (
  workload: Workload,
  client: number,
  rng: Rng,
  meanPauseMs: number,
): Promise<void> => {
  const hasSession = client % 2 === 0
  let session: string | undefined
  for (let number = 1; !workload.isStopped; number++) {
    await setTimeout(rng.below(Math.ceil(2 * meanPauseMs)))
    if (hasSession) session ??= (await sendUntilFinal(workload, ['POST', '/sessions'], true)).body
    const key = `k${Math.floor(workload.history.length / OPERATIONS_PER_KEY) + workload.inDoubt}`
    if (rng.happens(0.3)) {
      await recordOperation(workload, client, { operation: 'get', key }, () =>
        sendUntilFinal(workload, ['GET', `/keys/${key}`], true),
      )
      continue
    }
    const value = `(${client}.${number})`
    const query = hasSession ? `?session=${Number(session)}&number=${number}` : ''
    const write = () =>
      sendUntilFinal(workload, ['POST', `/keys/${key}${query}`, value], hasSession)
    // Occasionally send a write twice, as if the first response had been lost.
    const send = hasSession && rng.happens(0.05) ? () => write().then(write) : write
    const { status } = await recordOperation(
      workload,
      client,
      { operation: 'append', key, value },
      send,
    )
    if (status === 410) session = undefined
  }
}

/** Runs the clients until `workload.isStopped` is set, at up to `rate` requests per second. */
export const runClients = (workload: Workload, seed: number, rate: number): Promise<unknown> =>
  Promise.all(
    Array.from({ length: CLIENTS }, (_, k) =>
      runClient(workload, k, newRng(seed + k + 1), (1000 * CLIENTS) / rate),
    ),
  )

/** Reads every key in the history and adds those reads to the history. */
export const readAllKeys = async (workload: Workload): Promise<void> => {
  for (const key of new Set(workload.history.map((operation) => operation.key)))
    await recordOperation(workload, CLIENTS, { operation: 'get', key }, () =>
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
