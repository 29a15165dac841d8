/**
 * Generates random runs of the simulator's machines without their timers. Unlike in a simulation, a
 * timeout or membership request can occur in any state. Event probabilities are tuned so that even
 * short runs make progress.
 */
import type { HostStep } from '../../src/host/HostStep.ts'
import type { Event } from '../../src/raft/Event.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import type { Constants, OptionName } from '../../src/raft/Constants.ts'
import { constantsOf, type Server } from '../../src/raft/Server.ts'
import { newRng } from '../../src/sim/Rng.ts'
import { type Node, restartNode, startNode, stepNode } from '../../src/sim/scenario/Node.ts'
import { lineOf, restartLine } from '../../src/trace/Observe.ts'
import { FORMAT, VERSION, type TraceHeader, type TraceLine } from '../../src/trace/RaftTrace.ts'
import { deepFreeze } from '../raft/deepFreeze.ts'

export interface RandomRun {
  readonly servers: readonly ServerId[]
  readonly initialVoters: readonly ServerId[]
  readonly options: readonly OptionName[]
  /** With `ordered`, messages can be lost but are never reordered on a link or duplicated. */
  readonly network?: 'ordered'
  readonly maxSessions?: number
  readonly steps: number
  readonly seed: number
}

type Choose = (bound: number) => number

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

/** Returns a registration, or a request that may be a duplicate or name an unknown session. */
const sessionEvent = ({ machine }: Server, choose: Choose): Event =>
  choose(4) === 0
    ? { _tag: 'RegisterClient' }
    : {
        _tag: 'SessionRequest',
        clientId: machine.sessions[choose(machine.sessions.length + 1)]?.clientId ?? 0,
        sequenceNum: 1 + choose(3),
        value: `v${choose(3)}`,
      }

const eventAt = (server: Server, { servers, options }: Constants, choose: Choose): Event => {
  const { role } = server
  if (options.Compaction && choose(15) === 0) return { _tag: 'TakeSnapshot' }
  if (options.AsynchronousStorage && choose(2) === 0) return { _tag: 'WriteCompleted' }
  if (options.ReadIndex && role._tag === 'Leader' && choose(3) === 0) return { _tag: 'Read' }
  const rare = choose(12)
  if (role._tag !== 'Leader')
    return { _tag: rare === 0 ? 'LeaderContactTimeout' : 'ElectionTimeout' }
  if (rare === 0) return { _tag: 'QuorumContactTimeout' }
  if (rare === 1) return { _tag: 'TransferTimeout' }
  if (rare < 6 && options.ClientSessions) return sessionEvent(server, choose)
  if (rare < 6) return { _tag: 'ClientRequest', value: `v${choose(3)}` }
  return rare < 8 ? { _tag: 'HeartbeatTimeout' } : request(servers, choose)
}

/**
 * Returns a random run's header, constants, and steps. Each step has its trace line and the
 * server's resulting state. Events that trigger no action are skipped. `coreSteps` has the details of
 * every step except the restarts.
 */
export const randomRun = ({ steps, seed, ...cluster }: RandomRun) => {
  const constants: Constants = constantsOf(cluster.servers, cluster)
  const rng = newRng(seed)
  const choose: Choose = (bound) => rng.below(Math.max(1, bound))
  const ordered = cluster.network === 'ordered'
  const nodes = new Map(constants.servers.map((id) => [id, startNode(constants, id)]))
  const network: Message[] = []
  const taken: { readonly line: TraceLine; readonly server: Server }[] = []
  const coreSteps: HostStep[] = []
  const restart = (before: Node): void => {
    const node = restartNode(constants, before)
    nodes.set(node.server.id, node)
    taken.push({ line: restartLine(constants, before.server, node.server), server: node.server })
  }
  const happens = (before: Node, event: Event): void => {
    const { node, step, sent } = stepNode(constants, null, before, event, null)
    if (typeof step === 'string') return
    nodes.set(node.server.id, node)
    network.push(...sent)
    coreSteps.push(deepFreeze(step))
    taken.push({ line: lineOf(constants, step), server: node.server })
  }
  const receives = (): void => {
    const any = choose(network.length)
    const at = ordered ? network.findIndex((m) => sameLink(m, network[any] as Message)) : any
    const message = network[at]
    const before = message === undefined ? undefined : nodes.get(message.dest)
    if (message === undefined || before === undefined) return
    if (choose(12) > 0 || ordered) network.splice(at, 1)
    if (choose(12) > 0) happens(before, { _tag: 'Receive', message })
  }
  for (let tried = 0; taken.length < steps && tried < steps * 50; tried++) {
    const all = [...nodes.values()]
    const leaders = all.filter(({ server }) => server.role._tag === 'Leader')
    // While there is a leader, usually pick it, so that follower timeouts rarely disrupt it.
    const calm = leaders.length > 0 && choose(6) > 0
    const node = pick(calm ? leaders : all, choose)
    if (network.length > 0 && choose(8) > 0) receives()
    else if (node !== undefined && choose(25) === 0) restart(node)
    else if (node !== undefined) happens(node, eventAt(node.server, constants, choose))
  }
  const header: TraceHeader = { format: FORMAT, version: VERSION, ...cluster }
  return { header, constants, steps: taken, coreSteps }
}
