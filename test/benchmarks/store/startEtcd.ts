import { connect, type ClientHttp2Session } from 'node:http2'
import { join } from 'node:path'
import { waitFor } from '../../../examples/store/cluster/Client.ts'
import { LOOPBACK, reservePorts } from '../../../examples/store/cluster/Cluster.ts'
import { runOrThrow } from '../../../scripts/running/Process.ts'
import { type Deployment, ELECTION_TIMEOUT_MS, spawnServer, VALUE } from './Deployment.ts'

const urlOf = (port: number): string => `http://${LOOPBACK}:${port}`

const versionOf = async (program: string): Promise<string> => {
  const output = await runOrThrow(program, ['--version']).catch((cause: unknown) => {
    throw new Error(
      `could not run ${program}. Install etcd from conda-forge or Debian's etcd-server, and put it on the PATH or pass --etcd.`,
      { cause },
    )
  })
  return /\d\S+/.exec(output)?.[0] ?? ''
}

const isLeader = async (port: number): Promise<boolean> => {
  const metrics = fetch(`${urlOf(port)}/metrics`).then((response) => response.text())
  return /^etcd_server_is_leader 1$/m.test(await metrics.catch(() => ''))
}

/** Encodes a field of a protocol buffer, which must be ASCII and shorter than 128 bytes. */
const field = (number: number, text: string): readonly number[] => [
  (number << 3) | 2,
  text.length,
  ...Buffer.from(text),
]

/** Calls `etcdserverpb.KV/Put`. A gRPC message begins with a compression flag and a 32-bit length. */
const put = (session: ClientHttp2Session, key: string): Promise<void> =>
  new Promise((resolve, reject) => {
    const message = [...field(1, key), ...field(2, VALUE)]
    session
      .request({
        ':method': 'POST',
        ':path': '/etcdserverpb.KV/Put',
        'content-type': 'application/grpc',
        te: 'trailers',
      })
      .on('trailers', (trailers) => trailers['grpc-status'] === '0' && resolve())
      .on('error', reject)
      .on('close', () => reject(new Error('a write to etcd failed')))
      .resume()
      .end(Buffer.from([0, 0, 0, 0, message.length, ...message]))
  })

/** Starts etcd with its data in `root`. All clients share one connection, which is etcd's best case. */
export const startEtcd = async (
  stack: AsyncDisposableStack,
  root: string,
  program: string,
): Promise<Deployment> => {
  const name = `etcd ${await versionOf(program)}`
  const first = await reservePorts()
  const ports = [first, first + 2, first + 4]
  const servers = ports.map((port) =>
    spawnServer(stack, program, [
      `--name=e${port}`,
      `--data-dir=${join(root, String(port))}`,
      `--listen-client-urls=${urlOf(port)}`,
      `--advertise-client-urls=${urlOf(port)}`,
      `--listen-peer-urls=${urlOf(port + 1)}`,
      `--initial-advertise-peer-urls=${urlOf(port + 1)}`,
      `--initial-cluster=${ports.map((each) => `e${each}=${urlOf(each + 1)}`).join()}`,
      `--election-timeout=${ELECTION_TIMEOUT_MS}`,
      `--heartbeat-interval=${ELECTION_TIMEOUT_MS / 5}`,
    ]),
  )
  const leader = await waitFor(`a leader of ${name}`, async () => {
    for (const port of ports) if (await isLeader(port)) return port
    return undefined
  })
  const session = connect(urlOf(leader))
  stack.defer(() => session.destroy())
  return { name, servers, write: (key) => put(session, key) }
}
