/**
 * Generates random runs of the Raft core that exercise elections and membership changes. Event
 * probabilities are tuned so that even short runs make progress.
 */
import type { Event } from '../../src/raft/Event.ts'
import { diskOf, initialServer, recover } from '../../src/raft/Disk.ts'
import type { Message } from '../../src/raft/Message.ts'
import {
  constantsOf,
  type Constants,
  type Server,
  type ServerId,
  type OptionName,
} from '../../src/raft/Server.ts'
import { step } from '../../src/raft/step.ts'
import { draw, seeded } from '../../src/sim/Random.ts'
import { lineOf, restartLine, sentIn } from '../../src/trace/observe.ts'
import { FORMAT, VERSION, type TraceHeader, type TraceLine } from '../../src/trace/RaftTrace.ts'

export interface RandomRun {
  readonly servers: readonly ServerId[]
  readonly initialVoters: readonly ServerId[]
  readonly options: readonly OptionName[]
  /** With `ordered`, messages can be lost but are never reordered on a link or duplicated. */
  readonly network?: 'ordered'
  readonly steps: number
  readonly seed: number
}

type Choose = (bound: number) => number

const chooser = (seed: number): Choose => {
  let rng = seeded(seed)
  return (bound) => {
    const [n, next] = draw(rng, Math.max(1, bound))
    rng = next
    return n
  }
}

const sameLink = (a: Message, b: Message): boolean => a.source === b.source && a.dest === b.dest

const pick = <A>(from: readonly A[], choose: Choose): A | undefined => from[choose(from.length)]

/** Returns a random leadership transfer or membership change request. */
const request = (servers: readonly ServerId[], choose: Choose): Event => {
  const server = pick(servers, choose) ?? ''
  const voters = servers.filter(() => choose(2) === 0)
  // Favor catch-up rounds, because with CatchUp a new server needs one before it can vote.
  if (choose(3) === 0) return { _tag: 'StartRound', server }
  const requests: readonly Event[] = [
    { _tag: 'TransferLeadership', to: server },
    { _tag: 'ChangeConfiguration', newVoters: voters.length === 0 ? [server] : voters },
    { _tag: 'AddLearner', server },
    { _tag: 'RemoveLearner', server },
    { _tag: 'AddServer', server },
    { _tag: 'RemoveServer', server },
  ]
  return pick(requests, choose) ?? { _tag: 'TransferTimeout' }
}

const eventAt = ({ role }: Server, { servers, options }: Constants, choose: Choose): Event => {
  if (options.Compaction && choose(15) === 0) return { _tag: 'TakeSnapshot' }
  if (options.AsynchronousStorage && choose(2) === 0) return { _tag: 'WriteCompleted' }
  if (options.ReadIndex && role._tag === 'Leader' && choose(3) === 0) return { _tag: 'Read' }
  const rare = choose(12)
  if (role._tag !== 'Leader')
    return { _tag: rare === 0 ? 'LeaderContactTimeout' : 'ElectionTimeout' }
  if (rare === 0) return { _tag: 'QuorumContactTimeout' }
  if (rare === 1) return { _tag: 'TransferTimeout' }
  if (rare < 6) return { _tag: 'ClientRequest', value: `v${choose(3)}` }
  return rare < 8 ? { _tag: 'HeartbeatTimeout' } : request(servers, choose)
}

/**
 * Returns a random run's header, constants, and steps. Each step has its trace line and the
 * server's resulting state. Events that trigger no action are skipped.
 */
export const randomRun = ({ steps, seed, ...cluster }: RandomRun) => {
  const constants: Constants = constantsOf(cluster.servers, cluster)
  const choose = chooser(seed)
  const ordered = cluster.network === 'ordered'
  const servers = new Map(constants.servers.map((id) => [id, initialServer(constants, id)]))
  const network: Message[] = []
  const taken: { readonly line: TraceLine; readonly server: Server }[] = []
  const restart = (before: Server): void => {
    const after = recover(constants, before.id, diskOf(constants, before))
    servers.set(before.id, after)
    taken.push({ line: restartLine(constants, before, after), server: after })
  }
  const happens = (before: Server, event: Event): void => {
    const { server: after, effects, labels } = step(constants, before, event)
    if (labels.length === 0) return
    servers.set(before.id, after)
    network.push(...sentIn(effects))
    taken.push({ line: lineOf(constants, { before, after, effects, labels }), server: after })
  }
  const receives = (): void => {
    const any = choose(network.length)
    const at = ordered ? network.findIndex((m) => sameLink(m, network[any] as Message)) : any
    const message = network[at]
    const before = message === undefined ? undefined : servers.get(message.dest)
    if (message === undefined || before === undefined) return
    if (choose(12) > 0 || ordered) network.splice(at, 1)
    if (choose(12) > 0) happens(before, { _tag: 'Receive', message })
  }
  for (let tried = 0; taken.length < steps && tried < steps * 50; tried++) {
    const all = [...servers.values()]
    const leaders = all.filter(({ role }) => role._tag === 'Leader')
    // While there is a leader, usually pick it, so that follower timeouts rarely disrupt it.
    const calm = leaders.length > 0 && choose(6) > 0
    const server = pick(calm ? leaders : all, choose)
    if (network.length > 0 && choose(8) > 0) receives()
    else if (server !== undefined && choose(25) === 0) restart(server)
    else if (server !== undefined) happens(server, eventAt(server, constants, choose))
  }
  const header: TraceHeader = { format: FORMAT, version: VERSION, ...cluster }
  return { header, constants, steps: taken }
}
