/** Assembles a store server from the Node runtime, the key-value state machine and the HTTP API. */
import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import { startNode, type TcpSettings, tcpTransport } from 'raft-conformance/node'
import { createApiHandler } from './Api.ts'
import { readConfig } from './Config.ts'
import { store } from './Store.ts'

/** Further connections are closed at once, which leaves file descriptors for peers and the journal. */
const MAX_CONNECTIONS = 2048
/** The time that a client has for a TLS handshake, and for sending a request. */
const REQUEST_TIMEOUT_MS = 10_000
/** Ends a connection without traffic, such as that of a client that does not read its response. */
const IDLE_TIMEOUT_MS = 60_000

/** The settings that fault injection uses to add a bug, a large state, and proxies. */
type Injections = { readonly start?: typeof startNode; readonly machine?: typeof store } & Pick<
  TcpSettings,
  'redirect'
>

/**
 * Makes any uncaught error print its message and exit with code 2. This includes a storage failure
 * in a running server. A process that was started with `fork` also exits when its parent does.
 */
export const exitOnErrors = (): void => {
  process.on('uncaughtException', ({ message }) => {
    process.stderr.write(`${message}\n`)
    process.exit(2)
  })
  process.on('disconnect', () => process.exit())
}

/** Starts the server that a configuration file describes, and prints a line once it is listening. */
export const serve = async (
  file: string,
  { start = startNode, machine = store, ...tcp }: Injections = {},
): Promise<void> => {
  const { id, directory, electionTimeoutMs, snapshotEvery, tls, httpAddress } = readConfig(file)
  const node = await start({
    id,
    machine,
    storage: directory,
    transport: tcpTransport({ ...tcp, tls: tls ?? undefined }),
    electionTimeoutMs,
    snapshotEvery,
  })
  // Node itself would answer a request without Host or with an unknown Expect, and such responses would
  // escape the handler's check for pipelining.
  const limits = {
    requestTimeout: REQUEST_TIMEOUT_MS,
    connectionsCheckingInterval: 1000,
    requireHostHeader: false,
  }
  const server = tls
    ? https.createServer({
        ...tls,
        ...limits,
        requestCert: true,
        handshakeTimeout: REQUEST_TIMEOUT_MS,
      })
    : http.createServer(limits)
  server.on('checkExpectation', ({ socket }) => socket.destroy())
  server.maxConnections = MAX_CONNECTIONS
  server.timeout = IDLE_TIMEOUT_MS
  server.on('request', createApiHandler(node, tls ? 'https' : 'http'))
  await once(server.listen(httpAddress.port, httpAddress.host), 'listening')
  process.stdout.write(`${id} is up\n`)
}
