/**
 * Clients that append and read, and write down what they see. Each write appends a word that no other
 * does, and nothing is overwritten: so every acknowledged write can be looked for ever after.
 */
import { setTimeout } from 'node:timers/promises'
import { type Rng, diceOf } from '../../../src/sim/Dice.ts'
import type { Command, Operation } from '../../../src/sim/History.ts'
import { ask, insist, type Question, type Reply } from '../cluster/Client.ts'
import type { StoreCluster } from '../cluster/Cluster.ts'

/** Every other one has a session. */
const CLIENTS = 6
/** Then the next key is taken, as after a write in doubt: Porcupine has to try all orders of those. */
const OPERATIONS_PER_KEY = 40
const TIMEOUT_MS = 3000

export interface Workload {
  readonly cluster: StoreCluster
  /** In the order in which they were asked for; those under way are in it, without an answer. */
  readonly history: Operation[]
  inDoubt: number
  isOver: boolean
}

const microseconds = (): number => Math.round(1000 * performance.now())

const recorded = async (
  work: Workload,
  client: number,
  command: Command,
  asking: () => Promise<Reply>,
): Promise<Reply> => {
  const asked = { ...command, client, invoke: microseconds() }
  const place = work.history.push({ ...asked, return: null }) - 1
  const reply = await asking()
  if (reply.status !== 200) work.inDoubt++
  else
    work.history[place] = {
      ...asked,
      return: microseconds(),
      result: JSON.parse(reply.body) as string | null,
    }
  return reply
}

/** Asks again where that can do no harm. */
const persevere = async (
  work: Workload,
  question: Question,
  mayRepeat: boolean,
): Promise<Reply> => {
  for (;;) {
    const reply = await ask(work.cluster, question, TIMEOUT_MS)
    if (work.isOver || !(reply.status === 503 || (mayRepeat && reply.status === 504))) return reply
    await setTimeout(200)
  }
}

const runClient = async (
  work: Workload,
  client: number,
  dice: Rng,
  pause: number,
): Promise<void> => {
  const hasSession = client % 2 === 0
  let session: string | undefined
  for (let number = 1; !work.isOver; number++) {
    await setTimeout(dice.below(Math.ceil(2 * pause)))
    if (hasSession) session ??= (await persevere(work, ['POST', '/sessions'], true)).body
    const key = `k${Math.floor(work.history.length / OPERATIONS_PER_KEY) + work.inDoubt}`
    if (dice.happens(0.3)) {
      await recorded(work, client, { operation: 'get', key }, () =>
        persevere(work, ['GET', `/keys/${key}`], true),
      )
      continue
    }
    const value = `(${client}.${number})`
    const query = hasSession ? `?session=${Number(session)}&number=${number}` : ''
    const write = () => persevere(work, ['POST', `/keys/${key}${query}`, value], hasSession)
    // Now and then as if the answer had been lost.
    const asking = hasSession && dice.happens(0.05) ? () => write().then(write) : write
    const { status } = await recorded(work, client, { operation: 'append', key, value }, asking)
    if (status === 410) session = undefined
  }
}

/** Until the work `isOver`. @param rate requests a second of all clients, at most */
export const runClients = (work: Workload, seed: number, rate: number): Promise<unknown> =>
  Promise.all(
    Array.from({ length: CLIENTS }, (_, k) =>
      runClient(work, k, diceOf(seed + k + 1), (1000 * CLIENTS) / rate),
    ),
  )

/** Reads every key that was used. */
export const readAll = async (work: Workload): Promise<void> => {
  for (const key of new Set(work.history.map((operation) => operation.key)))
    await recorded(work, CLIENTS, { operation: 'get', key }, () =>
      insist(work.cluster, ['GET', `/keys/${key}`]),
    )
}

/** Of the acknowledged writes: how many were followed by a look at their key, and which that missed. */
export const audit = (history: readonly Operation[]) => {
  const answered = history.filter((operation) => operation.return !== null)
  const lastLook = new Map(answered.map((operation) => [operation.key, operation]))
  const writes = answered.filter(({ operation }) => operation === 'append')
  const checked = writes.filter((write) => write.return <= (lastLook.get(write.key)?.invoke ?? 0))
  const lost = checked.filter(({ key, value = '' }) => !lastLook.get(key)?.result?.includes(value))
  return { acknowledged: writes.length, checked: checked.length, lost }
}
