/** The commands of the interactive shell in `npm run demo -- cluster`. */
import {
  sendToAny,
  sendToPort,
  findLeader,
  type StoreRequest,
  fetchStatuses,
  waitFor,
} from './Client.ts'
import type { StoreCluster } from './Cluster.ts'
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
  const ids = cluster.ids.filter((id) => cluster.running.has(id))
  for (const id of ids) {
    const { commitIndex, configuration } = await waitFor(`a leader other than ${id}`, async () => {
      const leader = await findLeader(cluster)
      const target = leader?.configuration.voters.find(
        (voter) => voter !== id && ids.includes(voter),
      )
      if (leader?.id !== id || target === undefined) return leader
      await sendToPort(cluster.ports.get(id) ?? 0, ['PUT', '/leader', target])
      return undefined
    })
    await cluster.kill([id])
    await cluster.start([id])
    const hasCaughtUp = async (): Promise<boolean> =>
      (new Map(await fetchStatuses(cluster)).get(id)?.commitIndex ?? 0) >= commitIndex
    const { voters, newVoters } = configuration
    if ((newVoters.length > 0 ? newVoters : voters).includes(id))
      await waitFor(`${id} to catch up`, hasCaughtUp)
  }
  return `restarted ${ids.join(' ')}`
}

const overview = async (cluster: StoreCluster, checker: LiveChecker): Promise<string> => {
  const lines = (await fetchStatuses(cluster)).map(([id, s]) =>
    s === null
      ? `${id}  down`
      : `${id}  ${s.role.padEnd(12)}  term ${s.term}, ${s.commitIndex} of ${s.lastIndex} committed, voters ${s.configuration.voters.join(' ')}`,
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
  switch (verb) {
    case 'leader':
    case 'voters':
      return sendCommand(cluster, ['PUT', `/${verb}`, words.join(' ')])
    case 'kill':
    case 'start':
      if (key === undefined || !words.every((id) => cluster.ids.includes(id)))
        return `expected one or more of these servers: ${cluster.ids.join(' ')}`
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
