import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Status } from '../../../examples/store/Api.ts'
import { sendToPort, waitFor } from '../../../examples/store/cluster/Client.ts'
import { LOOPBACK, reservePorts } from '../../../examples/store/cluster/Cluster.ts'
import type { Config } from '../../../examples/store/Config.ts'
import { runtimeTuning } from '../../../src/node/RuntimeSettings.ts'
import { type Deployment, ELECTION_TIMEOUT_MS, spawnServer, VALUE } from './Deployment.ts'

const isLeader = async (port: number): Promise<boolean> => {
  const { status, body } = await sendToPort(port, ['GET', '/status'])
  return status === 200 && (JSON.parse(body) as Status).role === 'Leader'
}

/** Starts the example store of a built checkout, with its data in `root`. */
export const startStore = async (
  stack: AsyncDisposableStack,
  root: string,
  name: string,
  checkout: string,
): Promise<Deployment> => {
  const program = join(checkout, 'build/examples/store/main.js')
  const first = await reservePorts()
  const ports = [first, first + 2, first + 4]
  const idOf = (port: number): string => `s${port}@${LOOPBACK}:${port}`
  const servers = ports.map((port) => {
    const file = join(root, `${port}.json`)
    const config: Config = {
      id: idOf(port),
      cluster: 'benchmark',
      initialVoters: ports.map(idOf),
      directory: String(port),
      electionTimeoutMs: ELECTION_TIMEOUT_MS,
      snapshotEvery: runtimeTuning().snapshotEvery,
      tls: null,
    }
    writeFileSync(file, JSON.stringify(config))
    execFileSync(process.execPath, [program, 'init', file])
    return spawnServer(stack, process.execPath, [program, 'start', file])
  })
  const leader = await waitFor(`a leader of ${name}`, async () => {
    for (const port of ports) if (await isLeader(port + 1)) return port + 1
    return undefined
  })
  const write = async (key: string): Promise<void> => {
    const { status, body } = await sendToPort(leader, ['PUT', `/keys/${key}`, VALUE])
    if (status !== 200) throw new Error(`a write to ${name} failed with status ${status}: ${body}`)
  }
  return { name, servers, write }
}
