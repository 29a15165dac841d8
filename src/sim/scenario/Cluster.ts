/**
 * A cluster that is driven only by scenario commands, with no timers or randomness. Executing a
 * command is a pure function that returns the next cluster state and the command's narration.
 */
import * as E from 'fp-ts/lib/Either.js'
import { initialServer } from '../../raft/Disk.ts'
import type { Event } from '../../raft/Event.ts'
import type { Rules } from '../../raft/Actions.ts'
import { mayCampaign } from '../../raft/LeaderElection.ts'
import type { Message } from '../../raft/Message.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import type { Constants } from '../../raft/Constants.ts'
import type { Role, Server } from '../../raft/Server.ts'
import { durableIndex } from '../../raft/Storage.ts'
import { lineOf, restartLine } from '../../trace/Observe.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { ScenarioCommand, CrashPoint, Selector } from './Command.ts'
import { type StrikableRuleName, strikableRules } from './StrikableRule.ts'
import { describeRequest } from './describeRequest.ts'
import { narrate } from './narrate.ts'
import { type Node, restartNode, rulesWithout, startNode, stepNode } from './Node.ts'
import { noEffectReason } from './noEffectReason.ts'
import { crosses, describePartition, type Partition } from './Partition.ts'
import { showBroadcast, showLog, showMessage } from '../../trace/RaftValues.ts'

/** The state of a scenario's servers and network. */
export interface Cluster {
  readonly constants: Constants
  readonly nodes: Readonly<Record<ServerId, Node>>
  /** The messages in flight, in send order. */
  readonly inFlight: readonly Message[]
  readonly partition: Partition
  /** The trace of the steps taken so far. */
  readonly lines: readonly TraceLine[]
  /** The safety rule that `strike` has disabled, if any. */
  readonly disabledRule: StrikableRuleName | null
}

/** The cluster and narration after a command, or Left with the reason that the command failed. */
export type CommandResult = E.Either<
  string,
  { readonly cluster: Cluster; readonly narration: readonly string[] }
>

const nodeOf = (cluster: Cluster, id: ServerId): Node | undefined =>
  Object.hasOwn(cluster.nodes, id) ? cluster.nodes[id] : undefined

const withNode = (cluster: Cluster, id: ServerId, node: Node): Cluster => ({
  ...cluster,
  nodes: { ...cluster.nodes, [id]: node },
})

const done = (cluster: Cluster, ...narration: readonly string[]): CommandResult =>
  E.right({ cluster, narration })

const unknownServer = (cluster: Cluster, id: ServerId): CommandResult =>
  E.left(`unknown server ${id}; expected one of ${cluster.constants.servers.join(', ')}`)

/** Returns a cluster in which every server is running and has an empty disk. */
export const newCluster = (constants: Constants): Cluster => ({
  constants,
  nodes: Object.fromEntries(constants.servers.map((id) => [id, startNode(constants, id)])),
  inFlight: [],
  partition: [],
  lines: [],
  disabledRule: null,
})

/** Returns replacement rules that omit the safety rule disabled by a `strike` command, if any. */
export const rulesOf = ({ disabledRule }: Cluster): Rules => rulesWithout(disabledRule)

const CRASH_DESCRIPTIONS: Readonly<Record<CrashPoint['_tag'], string>> = {
  BeforePersisting: 'crashes before persisting anything, so the step has no effect',
  AfterPersisting: 'crashes after persisting its state, before sending any message',
  AfterSending: 'crashes while sending its messages',
}

interface StepRequest {
  readonly id: ServerId
  readonly event: Event
  readonly crash: CrashPoint | null
  readonly opening: string
}

/** Passes an event to a running server, and crashes the server if the command says so. */
const takeStep = (
  cluster: Cluster,
  before: Node,
  { id, event, crash, opening }: StepRequest,
): CommandResult => {
  const { constants, inFlight, lines } = cluster
  const { node, step, sent } = stepNode(constants, cluster.disabledRule, before, event, crash)
  const after = withNode(cluster, id, node)
  if (step === 'Ignored')
    return done(
      after,
      `${opening}, with no effect: ${noEffectReason(constants, node.server, event)}`,
    )
  const ending = crash === null ? [] : [`  ${CRASH_DESCRIPTIONS[crash._tag]}`]
  if (step === 'Lost') return done(after, opening, ...ending)
  const message = event._tag === 'Receive' ? event.message : null
  const isBroadcast = event._tag === 'HeartbeatTimeout' && sent.length > 0
  const headline = isBroadcast ? `${id} sends ${showBroadcast(sent)}` : opening
  return done(
    { ...after, inFlight: [...inFlight, ...sent], lines: [...lines, lineOf(constants, step)] },
    ...narrate(headline, message, { constants, ...step, sent }),
    ...ending,
  )
}

const stepIfUp = (cluster: Cluster, request: StepRequest): CommandResult => {
  const node = nodeOf(cluster, request.id)
  if (node === undefined) return unknownServer(cluster, request.id)
  return node.up
    ? takeStep(cluster, node, request)
    : E.left(`${request.id} is down; restart it first`)
}

const matches = (m: Message, { source, dest, type }: Selector): boolean =>
  (source === null || m.source === source) &&
  (dest === null || m.dest === dest) &&
  (type === null || m.type === type)

/** Returns the in-flight messages that match the selector, in send order. */
export const select = (cluster: Cluster, selector: Selector): readonly Message[] => {
  const all = cluster.inFlight.filter((m) => matches(m, selector))
  if (selector.which === 'all') return all
  return all.slice(...(selector.which === 'first' ? [0, 1] : [-1]))
}

/** Returns the in-flight messages without one copy of `m`. */
const without = (inFlight: readonly Message[], m: Message): readonly Message[] => {
  const at = inFlight.indexOf(m)
  return at < 0 ? inFlight : inFlight.toSpliced(at, 1)
}

const deliver = (cluster: Cluster, message: Message, crash: CrashPoint | null): CommandResult => {
  const { source, dest } = message
  const taken = { ...cluster, inFlight: without(cluster.inFlight, message) }
  const opening = `${dest} receives from ${source}: ${showMessage(message)}`
  if (crosses(cluster.partition, message))
    return done(taken, `the partition drops ${source} -> ${dest}: ${showMessage(message)}`)
  if (nodeOf(cluster, dest)?.up !== true)
    return done(
      taken,
      `${dest} is down and misses a message from ${source}: ${showMessage(message)}`,
    )
  return stepIfUp(taken, { id: dest, event: { _tag: 'Receive', message }, crash, opening })
}

/** Returns the error for a selector that matches nothing, listing the messages in flight. */
export const noSuchMessage = (cluster: Cluster): string =>
  `no matching message is in flight; the network contains:\n${messages(cluster).join('\n')}`

const messages = ({ inFlight }: Cluster): readonly string[] =>
  inFlight.length === 0
    ? ['no messages in flight']
    : inFlight.map((m) => `${m.source} -> ${m.dest}: ${showMessage(m)}`)

const restart = (cluster: Cluster, id: ServerId): CommandResult => {
  const node = nodeOf(cluster, id)
  if (node === undefined) return unknownServer(cluster, id)
  const restarted = restartNode(cluster.constants, node)
  const { server } = restarted
  const narration = `${id} restarts as a follower and recovers currentTerm ${server.currentTerm}, votedFor ${server.votedFor ?? 'none'}, log ${showLog(server.log)}`
  return done(
    {
      ...withNode(cluster, id, restarted),
      lines: [...cluster.lines, restartLine(cluster.constants, node.server, server)],
    },
    narration,
  )
}

/** Disables a safety rule. Only one can be disabled, so that a violation has a single cause. */
const strike = (cluster: Cluster, line: StrikableRuleName): CommandResult => {
  if (cluster.disabledRule !== null)
    return E.left(`${cluster.disabledRule} is already disabled; a run can disable only one rule`)
  const { prefix, condition } = strikableRules[line]
  return done({ ...cluster, disabledRule: line }, `rule disabled: ${prefix} ${condition}`)
}

const crash = (cluster: Cluster, id: ServerId): CommandResult => {
  const node = nodeOf(cluster, id)
  if (node === undefined) return unknownServer(cluster, id)
  return done(withNode(cluster, id, { ...node, up: false }), `${id} crashes`)
}

const partition = (cluster: Cluster, ids: readonly ServerId[]): CommandResult => {
  const { servers } = cluster.constants
  const unknownId = ids.find((id) => !servers.includes(id))
  if (unknownId !== undefined) return unknownServer(cluster, unknownId)
  const side = servers.filter((id) => ids.includes(id))
  if (side.length === servers.length) return E.left('a partition needs a server on each side')
  return done({ ...cluster, partition: side }, describePartition(servers, side))
}

const ROLES: Readonly<Record<Role['_tag'], string>> = {
  Follower: 'follower',
  PreCandidate: 'pre-candidate',
  Candidate: 'candidate',
  Leader: 'leader',
}

/** Describes how much of the log is durable, or returns '' if the server tracks no writes. */
const onDisk = (server: Server): string =>
  server.stored.length === 0 ? '' : `, on disk through index ${durableIndex(server)}`

const show = (cluster: Cluster, ids: readonly ServerId[]): CommandResult => {
  const chosen = ids.length === 0 ? cluster.constants.servers : ids
  const unknownId = chosen.find((id) => nodeOf(cluster, id) === undefined)
  if (unknownId !== undefined) return unknownServer(cluster, unknownId)
  const rows = chosen.map((id) => {
    const node = nodeOf(cluster, id)
    const { server, up } = node ?? { server: initialServer(cluster.constants, id), up: false }
    const role = up ? ROLES[server.role._tag] : 'down'
    return [
      id,
      `term ${server.currentTerm}`,
      role,
      `commit ${server.commitIndex}`,
      showLog(server.log) + onDisk(server),
    ]
  })
  const widths = [0, 1, 2, 3].map((k) => Math.max(...rows.map((row) => row[k]?.length ?? 0)))
  return done(
    cluster,
    ...rows.map((row) => row.map((cell, k) => cell.padEnd(widths[k] ?? 0)).join('  ')),
  )
}

const describeEach = (chosen: readonly Message[], verb: string): readonly string[] =>
  chosen.map((m) => `${verb} ${m.source} -> ${m.dest}: ${showMessage(m)}`)

/**
 * A command that `perform` runs in one step. Run.ts handles `cluster` and multi-message delivery.
 */
export type AtomicCommand = Exclude<
  ScenarioCommand,
  CommandOf<'Cluster' | 'DeliverAll' | 'Exchange'>
>

type CommandOf<Tag extends ScenarioCommand['_tag']> = Extract<
  ScenarioCommand,
  { readonly _tag: Tag }
>

interface Trigger {
  readonly opening: string
  readonly event: Event
}

const contactTimeout = (id: ServerId, isLeader: boolean): Trigger =>
  isLeader
    ? {
        opening: `${id} has not heard from a quorum for an election timeout`,
        event: { _tag: 'QuorumContactTimeout' },
      }
    : {
        opening: `${id} has not heard from a leader for the minimum election timeout`,
        event: { _tag: 'LeaderContactTimeout' },
      }

/** Returns the event that a command triggers, and the first line of its narration. */
export const triggerOf = (
  cluster: Cluster,
  command: CommandOf<
    | 'Timeout'
    | 'Heartbeat'
    | 'Lapse'
    | 'Abort'
    | 'Snapshot'
    | 'Read'
    | 'Expire'
    | 'Write'
    | 'Client'
    | 'Ask'
  >,
): Trigger => {
  const { id } = command
  switch (command._tag) {
    case 'Timeout': {
      const server = nodeOf(cluster, id)?.server
      const prefix =
        !cluster.constants.options.PreVote &&
        server !== undefined &&
        server.role._tag !== 'Leader' &&
        mayCampaign(cluster.constants, server)
      const opening = `${id} times out${prefix ? ' and starts an election' : ''}`
      return { opening, event: { _tag: 'ElectionTimeout' } }
    }
    case 'Heartbeat':
      return { opening: `${id} reaches its heartbeat timeout`, event: { _tag: 'HeartbeatTimeout' } }
    case 'Lapse':
      return contactTimeout(id, nodeOf(cluster, id)?.server.role._tag === 'Leader')
    case 'Abort':
      return {
        opening: `${id} has waited an election timeout for the leadership transfer`,
        event: { _tag: 'TransferTimeout' },
      }
    case 'Snapshot':
      return { opening: `${id} compacts its log`, event: { _tag: 'TakeSnapshot' } }
    case 'Read':
      return { opening: `${id} receives a read-only query`, event: { _tag: 'Read' } }
    case 'Write':
      return { opening: `${id} completes a disk write`, event: { _tag: 'WriteCompleted' } }
    case 'Expire':
      return { opening: `${id} reaches the end of its lease`, event: { _tag: 'LeaseTimeout' } }
    case 'Client': {
      const opening = `${id} receives client command ${command.value}`
      return { opening, event: { _tag: 'ClientRequest', value: command.value } }
    }
    case 'Ask':
      return { opening: describeRequest(id, command.request), event: command.request }
  }
}

/** Delivers the first of the selected in-flight messages, or drops or duplicates all of them. */
const handleMessages = (
  cluster: Cluster,
  command: CommandOf<'Deliver' | 'Drop' | 'Duplicate'>,
): CommandResult => {
  const chosen = select(cluster, command.selector)
  const [first] = chosen
  if (first === undefined) return E.left(noSuchMessage(cluster))
  const { inFlight } = cluster
  switch (command._tag) {
    case 'Deliver':
      return deliver(cluster, first, command.crash)
    case 'Drop':
      return done(
        { ...cluster, inFlight: chosen.reduce(without, inFlight) },
        ...describeEach(chosen, 'lost'),
      )
    case 'Duplicate':
      return done(
        { ...cluster, inFlight: [...inFlight, ...chosen] },
        ...describeEach(chosen, 'duplicated'),
      )
  }
}

/** Executes one atomic command. Returns Left with an error message if it cannot be executed. */
export const perform = (cluster: Cluster, command: AtomicCommand): CommandResult => {
  switch (command._tag) {
    case 'Timeout':
    case 'Heartbeat':
    case 'Lapse':
    case 'Abort':
    case 'Snapshot':
    case 'Read':
    case 'Expire':
    case 'Write':
    case 'Client':
    case 'Ask':
      return stepIfUp(cluster, {
        id: command.id,
        crash: command.crash,
        ...triggerOf(cluster, command),
      })
    case 'Deliver':
    case 'Drop':
    case 'Duplicate':
      return handleMessages(cluster, command)
    case 'Crash':
      return crash(cluster, command.id)
    case 'Restart':
      return restart(cluster, command.id)
    case 'Partition':
      return partition(cluster, command.ids)
    case 'Strike':
      return strike(cluster, command.line)
    case 'Show':
      return show(cluster, command.ids)
    case 'Messages':
      return done(cluster, ...messages(cluster))
  }
}
