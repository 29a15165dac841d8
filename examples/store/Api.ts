/**
 * The store's HTTP API, described in examples/store/README.md. Every response body is one
 * line of JSON, except for a backup.
 */
import { isUtf8 } from 'node:buffer'
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import * as E from 'fp-ts/lib/Either.js'
import { type Entry, toEntries } from 'raft-conformance'
import { isLoopback, type NodeError, type NodeResult } from 'raft-conformance/node'
import { httpAddressOf } from './Config.ts'
import {
  getValue,
  isRejection,
  MAX_VALUE_LENGTH,
  type StoreNode,
  type StoreWrite,
} from './Store.ts'
import { createWriter, type Writer } from './Writer.ts'

type Response = readonly [status: number, body: unknown, location?: string]
type Scheme = 'http' | 'https'

interface ApiServer {
  readonly node: StoreNode
  readonly writer: Writer
  readonly scheme: Scheme
}

const MAX_BODY_BYTES = 1 << 14
const NO_BYTES = Buffer.alloc(0)
const MAX_SHOWN_COMMAND_LENGTH = 1 << 12
const VERBS = new Map<string, StoreWrite[0]>([
  ['PUT', 'set'],
  ['POST', 'append'],
  ['DELETE', 'delete'],
])

const errorResponse = (status: number, error: string): Response => [status, { error }]

/** Replaces a long command with its length, which keeps a status small. */
const abbreviate = (entry: Entry): Entry =>
  'value' in entry && entry.value !== null && entry.value.length > MAX_SHOWN_COMMAND_LENGTH
    ? { ...entry, value: JSON.stringify(`${entry.value.trimEnd().length} characters`) }
    : entry

const statusOf = async (node: StoreNode) => {
  const { id, role, term, leader, commitIndex, lastApplied, configuration, server } =
    await node.status()
  const lastIndex = server.log.length
  const lastEntries = toEntries(server.log).slice(-8).map(abbreviate)
  return { id, role, term, leader, commitIndex, lastApplied, lastIndex, configuration, lastEntries }
}

/** The body of `GET /status`: one server's local view of the cluster, which may be stale. */
export type Status = Awaited<ReturnType<typeof statusOf>>

interface ApiRequest {
  readonly method: string
  /** The percent-decoded path. */
  readonly path: string
  readonly query: string
  readonly body: string
}

const write = (writer: Writer, command: StoreWrite, query: string): NodeResult<unknown> => {
  if (query === '') return writer(command)
  const parameters = new URLSearchParams(query)
  const clientId = parameters.get('session')
  const number = parameters.get('number') ?? ''
  const message =
    'expected ?session=S&number=N, where S is a session id and N is an integer from 1 to 2^48'
  return clientId !== null && /^[1-9]\d{0,14}$/.test(number)
    ? writer(command, { clientId, sequenceNum: Number(number) })
    : Promise.resolve(E.left({ _tag: 'Invalid', message }))
}

/** Performs a request. Returns undefined if the API has no such method and path. */
const route = (
  { node, writer }: ApiServer,
  request: ApiRequest,
): NodeResult<unknown> | undefined => {
  const { method, path, query, body } = request
  const [key, verb] = [path.slice('/keys/'.length), VERBS.get(method)]
  if (path.startsWith('/keys/') && key !== '') {
    if (method === 'GET') return node.read().then(E.map((state) => getValue(state, key)))
    if (verb !== undefined) return write(writer, [verb, key, body], query)
  }
  switch (`${method} ${path}`) {
    case 'GET /status':
      return statusOf(node).then(E.right)
    case 'GET /backup':
      return node.backup().then(E.map((backup) => Readable.from(backup, { highWaterMark: 1 })))
    case 'POST /sessions':
      return node.openSession()
    case 'PUT /leader':
      return node.transferLeadership(body.trim()).then(E.as('done'))
    case 'PUT /voters':
      return node.changeMembership({ voters: body.trim().split(/\s+/) }).then(E.as('done'))
    default:
      return undefined
  }
}

/** Redirects to the same URL on the leader, or responds with 503 if the leader is unknown. */
const redirect = (leader: string | null, scheme: Scheme, url: string): Response => {
  const address = leader === null ? undefined : httpAddressOf(leader)
  if (address === undefined)
    return errorResponse(503, 'this server does not know the leader; retry, or try another server')
  const host = address.host.includes(':') ? `[${address.host}]` : address.host
  return [307, { leader }, `${scheme}://${host}:${address.port}${url}`]
}

const resultResponse = (result: unknown): Response => {
  if (!isRejection(result)) return [200, result]
  return result.rejected === 'ValueTooLong'
    ? errorResponse(413, `a value must be at most ${MAX_VALUE_LENGTH} characters long`)
    : errorResponse(507, 'the store has no room for this key and value; delete some keys')
}

const failureResponse = (error: NodeError, scheme: Scheme, url: string): Response => {
  switch (error._tag) {
    case 'Rejected':
      if (error.reason === 'NotLeader') return redirect(error.leader, scheme, url)
      if (error.reason === 'CatchUpFailed')
        return errorResponse(503, 'the new server did not catch up; see its output for the cause')
      return error.reason === 'InvalidTarget'
        ? errorResponse(400, 'expected the id of a voter other than the leader; see /status')
        : errorResponse(503, `the leader rejected the request (${error.reason}); retry later`)
    case 'Invalid':
      return errorResponse(400, error.message)
    case 'Superseded':
      return errorResponse(409, 'this session has already executed a request with a higher number')
    case 'ResponseNotSaved':
      return errorResponse(409, 'this request was already executed, but its response was not saved')
    case 'UnknownSession':
      return errorResponse(
        410,
        'the session is unknown or has expired; open a new one with POST /sessions',
      )
    case 'OutcomeUnknown':
      return errorResponse(
        504,
        'the server lost leadership; the request may or may not take effect',
      )
  }
}

/**
 * Returns true if the request's Host header names a loopback address. This check prevents DNS
 * rebinding, in which a web page points its own domain name at 127.0.0.1.
 */
export const hasLoopbackHost = ({ headers: { host = '' } }: IncomingMessage): boolean =>
  isLoopback(host.replace(/:\d+$|[[\]]/g, ''))

/**
 * Splits a URL into its path and query, or returns undefined if it is malformed. The URL class is
 * unsuitable because it resolves dot segments, which would turn a write to the key "../voters" into
 * a membership change.
 */
const parseUrl = (url: string): Pick<ApiRequest, 'path' | 'query'> | undefined => {
  const [, path, query = ''] = /^([!->@-~]+)(?:\?([!-~]*))?$/.exec(url) ?? []
  try {
    return path === undefined ? undefined : { path: decodeURIComponent(path), query }
  } catch {
    return undefined
  }
}

const respond = async (
  server: ApiServer,
  request: IncomingMessage,
  body: Buffer,
): Promise<Response> => {
  const { scheme } = server
  const { method = '', url = '', headers } = request
  if (headers.origin !== undefined || (scheme === 'http' && !hasLoopbackHost(request)))
    return errorResponse(403, 'requests from web pages are not allowed')
  if (body.length > MAX_BODY_BYTES)
    return errorResponse(413, `the request body must be at most ${MAX_BODY_BYTES} bytes`)
  if (!isUtf8(body)) return errorResponse(400, 'the request body must be UTF-8')
  const target = parseUrl(url)
  if (target === undefined) return errorResponse(400, 'the path must be percent-encoded UTF-8')
  const { path, query } = target
  const result = await route(server, { method, path, query, body: body.toString() })
  if (result === undefined)
    return errorResponse(
      404,
      'expected /keys/KEY, POST /sessions, PUT /leader, PUT /voters, GET /backup or GET /status',
    )
  return E.isRight(result)
    ? resultResponse(result.right)
    : failureResponse(result.left, scheme, url)
}

/**
 * Returns a function that starts to send a backup, or returns false if it is still sending another one.
 * Each backup keeps an old state in memory for as long as its client takes to read it.
 */
const createBackupSender = () => {
  let isSending = false
  const onEnd = (): void => void (isSending = false)
  return (backup: Readable, response: ServerResponse): boolean => {
    if (isSending) return false
    isSending = true
    // An error closes the connection, from which the client learns that the backup is incomplete.
    pipeline(backup, response).then(onEnd, onEnd)
    return true
  }
}

/** Returns the HTTP request handler for a running server. */
export const createApiHandler = (node: StoreNode, scheme: Scheme): RequestListener => {
  const server = { node, writer: createWriter(node), scheme }
  const sendBackup = createBackupSender()
  return (request, response) => {
    const send = ([status, json, location]: Response): void => {
      if (json instanceof Readable) {
        if (!sendBackup(json, response))
          send(errorResponse(503, 'another backup is in progress; retry later'))
        return
      }
      response.statusCode = status
      if (location !== undefined) response.setHeader('location', location)
      response.setHeader('content-type', 'application/json').end(`${JSON.stringify(json)}\n`)
    }
    // A response has no socket while an earlier one is unsent. A client that pipelines requests and
    // never reads could otherwise make the server hold thousands of responses for one connection.
    if (response.socket === null) return void request.socket.destroy()
    let body: Buffer = NO_BYTES
    request.on('data', (chunk: Buffer) => {
      if (body.length === 0) body = chunk
      else if (body.length <= MAX_BODY_BYTES) body = Buffer.concat([body, chunk])
    })
    request.on('end', () => void respond(server, request, body).then(send))
  }
}
