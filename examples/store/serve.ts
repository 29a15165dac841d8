/** One server of the store, as a process. */
import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import { constantsOf } from 'raft-conformance'
import { api } from './Api.ts'
import { readConfig } from './Config.ts'
import { type Settings, start } from './host/Host.ts'
import { store } from './Store.ts'

const options = [
  ...['AsynchronousStorage', 'Compaction', 'ConflictHint'],
  ...['PreVote', 'CheckQuorum', 'LeadershipTransfer', 'JointConsensus'],
  ...['LeaderNoOp', 'ClientSessions', 'ReadIndex'],
]

/**
 * Prints a line when the server listens. Any error, then or later, ends the process with its
 * message and exit code 2.
 *
 * @param file the server's configuration
 */
export const serve = async (file: string | undefined, step: Settings['step']): Promise<void> => {
  process.on('uncaughtException', ({ message }) => {
    process.stderr.write(`${message}\n`)
    process.exit(2)
  })
  // Started by `fork`, it does not outlive its parent.
  process.on('disconnect', () => process.exit())
  if (file === undefined) throw new Error('expected a configuration file: see docs/Hosting.md')
  const config = readConfig(file)
  const { id, servers, voters: initialVoters, tls } = config
  const host = await start({
    ...config,
    step,
    constants: constantsOf(Object.keys(servers), { options, initialVoters, machine: store }),
    addresses: new Map(Object.entries(servers)),
    credentials: tls ?? undefined,
  })
  const door = tls ? https.createServer({ ...tls, requestCert: true }) : http.createServer()
  door.on('request', api(host, config)).listen(servers[id]?.clientPort, servers[id]?.host)
  await once(door, 'listening')
  const { torn } = host.journal
  process.stdout.write(
    `${id} is up${torn > 0 ? `; a torn record of ${torn} bytes was cut off` : ''}\n`,
  )
}
