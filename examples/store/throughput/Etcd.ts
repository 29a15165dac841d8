/** Five members of etcd as it comes, asked by gRPC as its own clients do: its JSON gateway would slow it. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { type ClientHttp2Session, connect } from 'node:http2'
import { join } from 'node:path'
import { askAt, until } from '../cluster/Client.ts'
import { FIVE, freePorts, LOOPBACK, placesOf } from '../cluster/Cluster.ts'
import { run } from '../../../scripts/running/Process.ts'
import type { System } from './Load.ts'

const urlOf = (port: number): string => `http://${LOOPBACK}:${port}`

/** @throws Error where there is no etcd */
export const etcdVersion = async (): Promise<string> => {
  const said = await run('etcd', ['--version']).catch(() => undefined)
  const version = /Version: (\S+)/.exec(said?.stdout ?? '')?.[1]
  if (version === undefined)
    throw new Error('there is no etcd; Debian: apt-get install etcd-server')
  return version
}

/** A PutRequest has the key as field 1 and the value as field 2; here each is below 128 bytes of ASCII. */
const put = (session: ClientHttp2Session, key: string, value: string): Promise<boolean> =>
  new Promise((done) => {
    const sized = (text: string): string => String.fromCharCode(text.length) + text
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
      .end(`\0\0\0\0${sized(`\x0a${sized(key)}\x12${sized(value)}`)}`, 'latin1')
  })

export const startEtcd = async (folder: string): Promise<System> => {
  const places = Object.entries(placesOf(FIVE, await freePorts()))
  const members = places.map(([id, { port, clientPort }]) => {
    const args = [
      ...['--name', id, '--data-dir', join(folder, id)],
      ...['--listen-peer-urls', urlOf(port), '--initial-advertise-peer-urls', urlOf(port)],
      ...['--listen-client-urls', urlOf(clientPort), '--advertise-client-urls', urlOf(clientPort)],
      ...['--initial-cluster', places.map(([name, at]) => `${name}=${urlOf(at.port)}`).join()],
    ]
    const child = spawn('etcd', args, { stdio: 'ignore' })
    return { clientPort, child, pid: child.pid ?? 0, ended: once(child, 'close') }
  })
  const kill = (): void => members.forEach(({ child }) => child.kill('SIGKILL'))
  process.on('exit', kill)
  const leader = await until('a leader of etcd', async () => {
    const metrics = await Promise.all(
      members.map(({ clientPort }) => askAt(clientPort, ['GET', '/metrics'])),
    )
    return members[metrics.findIndex(({ body }) => body.includes('etcd_server_is_leader 1'))]
  })
  const session = connect(urlOf(leader.clientPort))
  return {
    put: (key, value) => put(session, key, value),
    leader: leader.pid,
    followers: members.filter((one) => one !== leader).map(({ pid }) => pid),
    stop: async () => {
      session.destroy()
      kill()
      await Promise.all(members.map(({ ended }) => ended))
    },
  }
}
