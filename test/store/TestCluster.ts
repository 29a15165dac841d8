import type { ExecutionContext } from 'ava'
import type { Config } from '../../examples/store/Config.ts'
import { createStoreCluster, reservePorts } from '../../examples/store/cluster/Cluster.ts'
import { temporaryDirectory } from './temporaryDirectory.ts'

/** Creates a cluster in a temporary directory. Its servers are killed when the test ends. */
export const createTestCluster = async (
  t: ExecutionContext,
  names: readonly string[],
  config: (name: string) => Partial<Config> = () => ({ electionTimeoutMs: 50 }),
  recordTraces = false,
) => {
  const [directory, firstPort] = [temporaryDirectory(t), await reservePorts()]
  const cluster = createStoreCluster({ directory, names, firstPort, recordTraces, config })
  t.teardown(() => cluster.kill())
  const portOf = (name: string): number => cluster.ports.get(name) ?? 0
  return { directory, cluster, portOf, peerPortOf: (name: string) => portOf(name) - 1 }
}
