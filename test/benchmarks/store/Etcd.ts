/**
 * Runs a five-member etcd cluster with default settings, as a baseline for the benchmark. Writes
 * use gRPC, as etcd's own clients do, because the JSON gateway would add overhead.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { type ClientHttp2Session, connect } from 'node:http2'
import { join } from 'node:path'
import { sendToPort, waitFor } from '../../../examples/store/cluster/Client.ts'
import {
  FIVE_SERVERS,
  reservePorts,
  LOOPBACK,
  peerPortOf,
} from '../../../examples/store/cluster/Cluster.ts'
import { run } from '../../../scripts/running/Process.ts'
import type { BenchmarkTarget } from './Load.ts'

const urlOf = (port: number): string => `http://${LOOPBACK}:${port}`

/** Returns the version of the installed etcd. Throws if etcd cannot be run. */
export const etcdVersion = async (): Promise<string> => {
  const result = await run('etcd', ['--version']).catch(() => undefined)
  const version = /Version: (\S+)/.exec(result?.stdout ?? '')?.[1]
  if (version === undefined)
    throw new Error('etcd was not found; on Debian, install it with apt-get install etcd-server')
  return version
}

/**
 * Sends a gRPC PutRequest and resolves to true on success. The protobuf is encoded by hand (field 1
 * is the key, field 2 the value), which works only for ASCII messages shorter than 128 bytes.
 */
const put = (session: ClientHttp2Session, key: string, value: string): Promise<boolean> =>
  new Promise((done) => {
    const lengthPrefixed = (text: string): string => String.fromCharCode(text.length) + text
    session
      .request({
        ':method': 'POST',
        ':path': '/etcdserverpb.KV/Put',
        'content-type': 'application/grpc',
        te: 'trailers',
      })
      .on('trailers', (trailers: Record<string, unknown>) => done(trailers['grpc-status'] === '0'))
      .on('error', () => done(false))
      .on('close', () => done(false))
      .resume()
      .end(
        `\0\0\0\0${lengthPrefixed(`\x0a${lengthPrefixed(key)}\x12${lengthPrefixed(value)}`)}`,
        'latin1',
      )
  })

/** Starts etcd with its data in `directory`. Resolves once the cluster has a leader. */
export const startEtcd = async (directory: string): Promise<BenchmarkTarget> => {
  const firstPort = await reservePorts()
  const peers = FIVE_SERVERS.map((name) => `${name}=${urlOf(peerPortOf(firstPort, name))}`)
  const members = FIVE_SERVERS.map((name) => {
    const port = peerPortOf(firstPort, name)
    const clientPort = port + 1
    const args = [
      '--name',
      name,
      '--data-dir',
      join(directory, name),
      '--listen-peer-urls',
      urlOf(port),
      '--initial-advertise-peer-urls',
      urlOf(port),
      '--listen-client-urls',
      urlOf(clientPort),
      '--advertise-client-urls',
      urlOf(clientPort),
      '--initial-cluster',
      peers.join(),
    ]
    const child = spawn('etcd', args, { stdio: 'ignore' })
    return { clientPort, child, pid: child.pid ?? 0, ended: once(child, 'close') }
  })
  const kill = (): void => members.forEach(({ child }) => child.kill('SIGKILL'))
  process.on('exit', kill)
  const leader = await waitFor('an etcd leader', async () => {
    const metrics = await Promise.all(
      members.map(({ clientPort }) => sendToPort(clientPort, ['GET', '/metrics'])),
    )
    return members[metrics.findIndex(({ body }) => body.includes('etcd_server_is_leader 1'))]
  })
  const session = connect(urlOf(leader.clientPort))
  return {
    put: (key, value) => put(session, key, value),
    leader: leader.pid,
    followers: members.filter((member) => member !== leader).map(({ pid }) => pid),
    stop: async () => {
      session.destroy()
      kill()
      await Promise.all(members.map(({ ended }) => ended))
    },
  }
}
