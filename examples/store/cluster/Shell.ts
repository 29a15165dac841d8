/** The commands of the interactive shell in `npm run demo -- cluster`. */
import {
  sendToAny,
  sendToPort,
  findLeader,
  type StoreRequest,
  fetchStatuses,
  waitFor,
} from './Client.ts'
import { nameOf, type StoreCluster } from './Cluster.ts'
import type { LiveChecker } from './LiveChecker.ts'

export const HELP = `get KEY | set KEY VALUE | append KEY VALUE | delete KEY
kill SERVER... | start SERVER... | restart (rolling restart of all running servers)
leader SERVER | voters SERVER... | status | quit`

const METHODS = new Map(
  Object.entries({ get: 'GET', set: 'PUT', append: 'POST', delete: 'DELETE' }),
)

/**
 * Sends a request and returns the response body. While the status is 503, tries up to 100 times
 * (about 10 seconds), which is long enough for several elections.
 */
const sendCommand = (cluster: StoreCluster, request: StoreRequest): Promise<string> => {
  let tries = 0
  return waitFor('a response', async () => {
    const { status, body } = await sendToAny(cluster, request)
    return (status !== 503 || ++tries === 100) && body
  })
}

/**
 * Restarts the running servers one at a time. A leader transfers leadership before it restarts, and
 * each voter catches up before the next server goes down.
 */
const rollingRestart = async (cluster: StoreCluster): Promise<string> => {
  const names = cluster.names().filter((name) => cluster.running.has(name))
  for (const name of names) {
    const { commitIndex, configuration } = await waitFor(
      `a leader other than ${name}`,
      async () => {
        const leader = await findLeader(cluster)
        const target = leader?.configuration.voters
          .map(nameOf)
          .find((voter) => voter !== name && names.includes(voter))
        if (leader?.name !== name || target === undefined) return leader
        await sendToPort(cluster.ports.get(name) ?? 0, ['PUT', '/leader', cluster.idOf(target)])
        return undefined
      },
    )
    await cluster.kill([name])
    await cluster.start([name])
    const hasCaughtUp = async (): Promise<boolean> =>
      (new Map(await fetchStatuses(cluster)).get(name)?.lastApplied ?? 0) >= commitIndex
    const { voters, newVoters } = configuration
    if ((newVoters.length > 0 ? newVoters : voters).includes(cluster.idOf(name)))
      await waitFor(`${name} to catch up`, hasCaughtUp)
  }
  return `restarted ${names.join(' ')}`
}

const overview = async (cluster: StoreCluster, checker: LiveChecker): Promise<string> => {
  const lines = (await fetchStatuses(cluster)).map(([name, s]) =>
    s === null
      ? `${name}  down`
      : `${name}  ${s.role.padEnd(12)}  term ${s.term}, ${s.commitIndex} of ${s.lastIndex} committed, voters ${s.configuration.voters.map(nameOf).join(' ')}`,
  )
  return [...lines, checker.status().summary].join('\n')
}

/** Runs one shell command and returns its output. Returns the help text for an invalid command. */
export const runCommand = async (
  cluster: StoreCluster,
  checker: LiveChecker,
  line: string,
): Promise<string> => {
  const [verb = '', ...words] = line.trim().split(/\s+/)
  const [key, ...value] = words
  const method = METHODS.get(verb)
  if (
    method !== undefined &&
    key !== undefined &&
    value.length > 0 === ['set', 'append'].includes(verb)
  )
    return sendCommand(cluster, [method, `/keys/${encodeURIComponent(key)}`, value.join(' ')])
  const takesServers = ['leader', 'voters', 'kill', 'start'].includes(verb)
  if (takesServers && (key === undefined || !words.every((name) => cluster.ports.has(name))))
    return `expected one or more of these servers: ${cluster.names().join(' ')}`
  switch (verb) {
    case 'leader':
    case 'voters':
      return sendCommand(cluster, ['PUT', `/${verb}`, words.map(cluster.idOf).join(' ')])
    case 'kill':
    case 'start':
      await cluster[verb]([...new Set(words)])
      return `${verb}ed ${words.join(' ')}`
    case 'restart':
      return rollingRestart(cluster)
    case 'status':
      return overview(cluster, checker)
    default:
      return HELP
  }
}
