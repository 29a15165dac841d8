/** Asks the store over HTTP. */
import { randomInt } from 'node:crypto'
import { request } from 'node:http'
import { setTimeout } from 'node:timers/promises'
import type { Status } from '../Api.ts'
import { type StoreCluster, LOOPBACK } from './Cluster.ts'

export type Question = readonly [method: string, path: string, body?: string]

export interface Reply {
  /** Where nobody listens it is 503, as for any request without an effect; where no answer came, 504. */
  readonly status: number
  readonly body: string
}

/** Asks once, follows a redirection, and never rejects. @param timeout in milliseconds */
export const askAt = (port: number, question: Question, timeout = 10_000): Promise<Reply> =>
  new Promise((done) => {
    const [method, path, body] = question
    const fail = ({ code, message }: NodeJS.ErrnoException): void =>
      done({ status: code === 'ECONNREFUSED' ? 503 : 504, body: message })
    const asking = request({ host: LOOPBACK, port, method, path, timeout }, (response) => {
      const {
        statusCode: status = 0,
        headers: { location },
      } = response
      let text = ''
      response.setEncoding('utf8').on('data', (piece: string) => (text += piece))
      response.on('error', fail).on('end', () => {
        if (location === undefined) done({ status, body: text.trim() })
        else done(askAt(Number(new URL(location).port), question, timeout))
      })
    })
    asking
      .on('timeout', () => asking.destroy())
      .on('error', fail)
      .end(body)
  })

/** Asks any one of the servers. */
export const ask = (
  { ports }: StoreCluster,
  question: Question,
  timeout?: number,
): Promise<Reply> => askAt([...ports.values()][randomInt(ports.size)] ?? 0, question, timeout)

/** Tries ten times a second until there is something. @throws Error after so many seconds in vain */
export const until = async <A>(
  what: string,
  attempt: () => Promise<A | undefined | false>,
  seconds = 300,
): Promise<A> => {
  const end = performance.now() + 1000 * seconds
  while (performance.now() < end) {
    const found = await attempt()
    if (found !== undefined && found !== false) return found
    await setTimeout(100)
  }
  throw new Error(`waited ${seconds} s in vain for ${what}`)
}

/** Asks until the answer is certain: for what may be done twice. */
export const insist = (
  cluster: StoreCluster,
  question: Question,
  seconds?: number,
): Promise<Reply> => {
  const attempt = () => ask(cluster, question).then((reply) => reply.status < 500 && reply)
  return until(`an answer to ${question.join(' ')}`, attempt, seconds)
}

/** null for a server that does not answer. */
export type Statuses = readonly (readonly [id: string, status: Status | null])[]

export const statusesOf = ({ ports }: StoreCluster): Promise<Statuses> =>
  Promise.all(
    [...ports].map(async ([id, port]) => {
      const { status, body } = await askAt(port, ['GET', '/status'])
      return [id, status === 200 ? (JSON.parse(body) as Status) : null] as const
    }),
  )

/** Of those that think they lead, the one with the latest term. */
export const leaderOf = async (
  cluster: StoreCluster,
): Promise<(Status & { id: string }) | undefined> =>
  (await statusesOf(cluster))
    .flatMap(([id, status]) => (status?.role === 'Leader' ? [{ id, ...status }] : []))
    .toSorted((a, b) => b.term - a.term)[0]
