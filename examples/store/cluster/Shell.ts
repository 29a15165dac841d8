/** What can be typed at the prompt of `npm run demo -- cluster`. */
import { ask, askAt, leaderOf, type Question, statusesOf, until } from './Client.ts'
import type { StoreCluster } from './Cluster.ts'
import type { Follower } from './Follower.ts'

export const HELP = `get KEY | set KEY VALUE | append KEY VALUE | delete KEY
kill SERVER... | start SERVER... | restart (all, one after the other)
leader SERVER | voters SERVER... | status | quit`

const METHODS = new Map(
  Object.entries({ get: 'GET', set: 'PUT', append: 'POST', delete: 'DELETE' }),
)

/** Asks again while that has no effect, for as long as a few elections take. */
const answerTo = (cluster: StoreCluster, question: Question): Promise<string> => {
  let tries = 0
  return until('an answer', async () => {
    const { status, body } = await ask(cluster, question)
    return (status !== 503 || ++tries === 100) && body
  })
}

/** The leader hands over before its turn, and each voter has caught up before the next goes down. */
const rollingRestart = async (cluster: StoreCluster): Promise<string> => {
  const ids = cluster.ids.filter((id) => cluster.running.has(id))
  for (const id of ids) {
    const { commitIndex, configuration } = await until(`a leader other than ${id}`, async () => {
      const leader = await leaderOf(cluster)
      const heir = leader?.configuration.voters.find((one) => one !== id && ids.includes(one))
      if (leader?.id !== id || heir === undefined) return leader
      await askAt(cluster.ports.get(id) ?? 0, ['PUT', '/leader', heir])
      return undefined
    })
    await cluster.kill([id])
    await cluster.start([id])
    const hasCaughtUp = async (): Promise<boolean> =>
      (new Map(await statusesOf(cluster)).get(id)?.commitIndex ?? 0) >= commitIndex
    const { voters, newVoters } = configuration
    if ((newVoters.length > 0 ? newVoters : voters).includes(id))
      await until(`${id} to catch up`, hasCaughtUp)
  }
  return `restarted ${ids.join(' ')}`
}

const overview = async (cluster: StoreCluster, follower: Follower): Promise<string> => {
  const lines = (await statusesOf(cluster)).map(([id, s]) =>
    s === null
      ? `${id}  down`
      : `${id}  ${s.role.padEnd(12)}  term ${s.term}, ${s.commitIndex} of ${s.lastIndex} committed, voters ${s.configuration.voters.join(' ')}`,
  )
  return [...lines, follower.now().says].join('\n')
}

/** @returns what to answer */
export const obey = async (
  cluster: StoreCluster,
  follower: Follower,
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
    return answerTo(cluster, [method, `/keys/${encodeURIComponent(key)}`, value.join(' ')])
  switch (verb) {
    case 'leader':
    case 'voters':
      return answerTo(cluster, ['PUT', `/${verb}`, words.join(' ')])
    case 'kill':
    case 'start':
      if (key === undefined || !words.every((id) => cluster.ids.includes(id)))
        return `expected servers among ${cluster.ids.join(' ')}`
      await cluster[verb]([...new Set(words)])
      return `${verb}ed ${words.join(' ')}`
    case 'restart':
      return rollingRestart(cluster)
    case 'status':
      return overview(cluster, follower)
    default:
      return HELP
  }
}
