/** Assembles a store server from the Raft host, the key-value state machine, and the HTTP API. */
import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import { constantsOf } from '../../src/raft/Server.ts'
import { createApiHandler } from './Api.ts'
import { readConfig } from './Config.ts'
import { type HostSettings, start } from './host/Host.ts'
import { store } from './Store.ts'

const options = [
  ...['AsynchronousStorage', 'Compaction', 'ConflictHint'],
  ...['PreVote', 'CheckQuorum', 'LeadershipTransfer', 'JointConsensus'],
  ...['LeaderNoOp', 'ClientSessions', 'ReadIndex'],
]

/**
 * Starts a server and prints a line once it is listening. Any uncaught error, during or after
 * startup, prints its message and exits with code 2.
 *
 * @param file the path of the server's configuration file
 */
export const serve = async (
  file: string | undefined,
  step: HostSettings['step'],
): Promise<void> => {
  process.on('uncaughtException', ({ message }) => {
    process.stderr.write(`${message}\n`)
    process.exit(2)
  })
  // If this process was started with `fork`, exit when the parent does.
  process.on('disconnect', () => process.exit())
  if (file === undefined)
    throw new Error(
      'expected the path of a configuration file; see docs/internals/embed-the-core.md',
    )
  const config = readConfig(file)
  const { id, servers, voters: initialVoters, tls } = config
  const host = await start({
    id,
    directory: config.folder,
    electionTimeoutMs: config.electionTimeout,
    batchIntervalMs: config.batchInterval,
    snapshotEvery: config.snapshotEvery,
    step,
    constants: constantsOf(Object.keys(servers), { options, initialVoters, machine: store }),
    addresses: new Map(Object.entries(servers)),
    credentials: tls ?? undefined,
  })
  const httpServer = tls ? https.createServer({ ...tls, requestCert: true }) : http.createServer()
  httpServer
    .on('request', createApiHandler(host, config))
    .listen(servers[id]?.clientPort, servers[id]?.host)
  await once(httpServer, 'listening')
  const { tornBytes } = host.journal
  process.stdout.write(
    `${id} is up${tornBytes > 0 ? `; discarded a ${tornBytes}-byte torn record` : ''}\n`,
  )
}
