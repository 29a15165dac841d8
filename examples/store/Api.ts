/** What clients may ask over HTTP; docs/Hosting.md lists it. Every answer is a line of JSON. */
import type { IncomingMessage, RequestListener } from 'node:http'
import { configurationOf, type Event, type Json, toEntries } from 'raft-conformance'
import type { Config } from './Config.ts'
import type { Result } from './host/Clients.ts'
import { ask, type Host } from './host/Host.ts'
import { isLoopback } from './host/Wire.ts'
import { type Change, valueIn } from './Store.ts'

type Response = readonly [status: number, body: unknown, location?: string]

/** In characters. */
const LONGEST_BODY = 1 << 14
const VERBS: Readonly<Record<string, Change[0]>> = { PUT: 'set', POST: 'append', DELETE: 'delete' }

const failure = (status: number, error: string): Response => [status, { error }]

const statusOf = ({ constants, server }: Host) => ({
  role: server.role._tag,
  term: server.currentTerm,
  commitIndex: server.commitIndex,
  lastIndex: server.log.length,
  configuration: configurationOf(constants, server),
  lastEntries: toEntries(server.log).slice(-8),
})

/** What one server believes, without asking the others. */
export type Status = ReturnType<typeof statusOf>

const keyOf = ({ pathname }: URL): string => decodeURIComponent(pathname.slice('/keys/'.length))

const writeOf = (change: Change, query: URLSearchParams): Event | Response => {
  const value = JSON.stringify(change)
  if (query.size === 0) return { _tag: 'ClientRequest', value }
  const numbers = [query.get('session'), query.get('number')]
  const [clientId = 0, sequenceNum = 0] = numbers.map(Number)
  return numbers.every((text) => /^[1-9]\d{0,8}$/.test(text ?? ''))
    ? { _tag: 'SessionRequest', clientId, sequenceNum, value }
    : failure(400, 'expected ?session=S&number=N, both whole numbers from 1')
}

/** What the core is to be told; or the response, if it need not be. */
const route = (host: Host, method: string, url: URL, body: string): Event | Response => {
  const verb = VERBS[method]
  if (url.pathname.startsWith('/keys/') && keyOf(url) !== '') {
    if (method === 'GET') return { _tag: 'Read' }
    if (verb !== undefined) return writeOf([verb, keyOf(url), body], url.searchParams)
  }
  const { servers } = host.constants
  const ids = [...new Set(body.trim().split(/\s+/))]
  const unknown = failure(400, `the body is to name servers among ${servers.join(' ')}`)
  switch (`${method} ${url.pathname}`) {
    case 'GET /status':
      return [200, statusOf(host)]
    case 'POST /sessions':
      return { _tag: 'RegisterClient' }
    case 'PUT /leader':
      return servers.includes(body.trim())
        ? { _tag: 'TransferLeadership', to: body.trim() }
        : unknown
    case 'PUT /voters':
      return ids.every((id) => servers.includes(id))
        ? { _tag: 'ChangeConfiguration', newVoters: ids }
        : unknown
    default:
      return failure(
        404,
        'expected /keys/KEY, POST /sessions, PUT /leader, PUT /voters or GET /status',
      )
  }
}

const refusal = ({ server: { role }, leader = '' }: Host, config: Config, url: URL): Response => {
  if (role._tag === 'Leader')
    return failure(503, 'the leader cannot do that now, or it is so already; see /status')
  const place = role._tag === 'Follower' && role.heardFromLeader && config.servers[leader]
  if (!place) return failure(503, 'no leader is known here; try again, or ask another server')
  const name = place.host.includes(':') ? `[${place.host}]` : place.host
  const origin = `${config.tls ? 'https' : 'http'}://${name}:${place.clientPort}`
  return [307, { leader }, origin + url.pathname + url.search]
}

const responseOf = (result: Exclude<Result, { _tag: 'Refused' }>, url: URL): Response => {
  switch (result._tag) {
    case 'Read':
      return [200, valueIn(result.state, keyOf(url))]
    case 'Executed':
      return [200, (result.response as readonly Json[])[0]]
    case 'Registered':
      return [200, result.clientId]
    case 'Done':
      return [200, 'accepted']
    case 'Superseded':
      return failure(409, 'the session has had a request with a higher number')
    case 'UnknownSession':
      return failure(410, 'the session is unknown or has expired; POST /sessions opens one')
    case 'InDoubt':
      return failure(504, 'the leadership ended; the request may take effect, or not')
  }
}

/** Whether it was addressed to loopback: a foreign web page can make its own name lead here. */
export const isForLoopback = ({ headers: { host = '' } }: IncomingMessage): boolean => {
  const name = host.replace(/:\d+$|[[\]]/g, '')
  return name === 'localhost' || isLoopback(name)
}

const urlOf = ({ url = '' }: IncomingMessage): URL | undefined => {
  try {
    decodeURIComponent(url)
    return new URL(url, 'http://localhost')
  } catch {
    return undefined
  }
}

const respond = async (
  host: Host,
  config: Config,
  request: IncomingMessage,
  body: string,
): Promise<Response> => {
  if (request.headers.origin !== undefined || !(config.tls !== null || isForLoopback(request)))
    return failure(403, 'requests of web pages are not taken')
  if (body.length > LONGEST_BODY) return failure(413, `expected at most ${LONGEST_BODY} characters`)
  const url = urlOf(request)
  if (url === undefined) return failure(400, 'expected a path in percent-encoded UTF-8')
  const event = route(host, request.method ?? '', url, body)
  if (!('_tag' in event)) return event
  const result = await ask(host, event)
  return result._tag === 'Refused' ? refusal(host, config, url) : responseOf(result, url)
}

export const api =
  (host: Host, config: Config): RequestListener =>
  (request, response) => {
    let body = ''
    request.setEncoding('utf8').on('data', (piece: string) => {
      if (body.length <= LONGEST_BODY) body += piece
    })
    request.on('end', () => {
      void respond(host, config, request, body).then(([status, json, location]) => {
        response.statusCode = status
        if (location !== undefined) response.setHeader('location', location)
        response.setHeader('content-type', 'application/json').end(`${JSON.stringify(json)}\n`)
      })
    })
  }
