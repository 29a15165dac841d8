/** Exposes a core whose sole voter elects itself whenever it starts, as in many libraries. */
import { constantsOf } from '../../src/raft/Server.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import type { InitRequest } from '../../src/trace/Adapter.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import { type AdapterEvent, coreAdapter, type CoreAdapterOptions } from './coreAdapter.ts'

interface Response {
  readonly state?: ObservedState
  readonly sent?: readonly object[]
}

const FOLLOWER_TIMERS = ['Timeout', 'BecomePreCandidate', 'LeaderContactLapsed']

/** Returns the adapter. Like the skeletons, it responds with the state if a leader ignores a timer. */
export const electingAtStart = (
  config: Omit<CoreAdapterOptions, 'grain' | 'show'>,
): ((line: string) => string) => {
  let cluster: InitRequest = { servers: [], options: [] }
  const respond = coreAdapter({
    ...config,
    grain: 'step',
    show: (state, server) => ({
      ...state,
      configuration: configurationOf(constantsOf(cluster.servers, cluster), server),
    }),
  })
  const give = (event: AdapterEvent) => JSON.parse(respond(JSON.stringify({ event }))) as Response
  const states = new Map<string, ObservedState | undefined>()
  const start = (server: string, started: Response): Response => {
    const { voters = cluster.initialVoters ?? cluster.servers, newVoters = [] } =
      started.state?.configuration ?? {}
    if ([...voters, ...newVoters].some((id) => id !== server)) return started
    give({ server, action: 'LeaderContactLapsed' })
    const hasPreVote = cluster.options.includes('PreVote')
    const elected = give({ server, action: hasPreVote ? 'BecomePreCandidate' : 'Timeout' })
    return { ...elected, sent: [...(started.sent ?? []), ...(elected.sent ?? [])] }
  }
  const take = (event: AdapterEvent): Response => {
    const { server, action, crash } = event
    const state = states.get(server)
    if (state?.role !== 'Leader' || !FOLLOWER_TIMERS.includes(action)) return give(event)
    return crash === undefined ? { state, sent: [] } : give({ server, action: 'Restart' })
  }
  return (line) => {
    const { init, event } = JSON.parse(line) as { init?: InitRequest; event?: AdapterEvent }
    if (event === undefined) {
      const ready = respond(line)
      if (init !== undefined) cluster = { ...init, options: config.options ?? init.options }
      for (const server of cluster.servers) states.set(server, start(server, {}).state)
      return ready
    }
    const taken = take(event)
    if (taken.state === undefined) return JSON.stringify(taken)
    const restarts = event.action === 'Restart' || event.crash !== undefined
    const response = restarts ? start(event.server, taken) : taken
    states.set(event.server, response.state)
    return JSON.stringify(response)
  }
}
