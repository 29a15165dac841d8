/**
 * Builds the menu items for a server or a message. A server's item is disabled if a trial run of
 * its command has no effect, so the menu does not duplicate any Raft rules.
 */
import type { Message } from '../../../src/raft/Message.ts'
import type { ServerId } from '../../../src/raft/Scalars.ts'
import type { Options } from '../../../src/raft/Constants.ts'
import { leaderOf } from './Display.ts'
import { parseCommand } from '../../../src/sim/scenario/Command.ts'
import { select, type Cluster } from '../../../src/sim/scenario/Cluster.ts'
import { configurationOf } from '../../../src/raft/ServerConfiguration.ts'
import { runCommand, lastOf, type ScenarioRun } from '../../../src/sim/scenario/Run.ts'

export interface MenuItem {
  readonly name: string
  /** A scenario command. If `needsValue` is true, the user's value must be appended to it. */
  readonly command: string
  readonly needsValue: boolean
  /** The reason that the command cannot run or would have no effect, or null if it is enabled. */
  readonly disabledReason: string | null
}

/**
 * Returns the reason that a command fails or has no effect, or null if it has an effect. The
 * narration of a command with no effect ends with the reason.
 */
const disabledReasonOf = (run: ScenarioRun, command: string): string | null => {
  const next = runCommand(run, command)
  if (next._tag === 'Left') return next.left
  const { cluster, narration } = lastOf(next.right)
  const before = lastOf(run).cluster
  const isAsBefore = (id: ServerId) => cluster.nodes[id]?.up === before.nodes[id]?.up
  return cluster.lines === before.lines && cluster.constants.servers.every(isAsBefore)
    ? (narration[0]?.split(': ').at(-1) ?? '')
    : null
}

/** A stand-in client command for testing whether a server would accept a request. */
const SAMPLE_VALUE = 'x'

const menuItem = (
  run: ScenarioRun,
  name: string,
  command: string,
  needsValue = false,
): MenuItem => ({
  name,
  command,
  needsValue,
  disabledReason: disabledReasonOf(run, needsValue ? `${command} ${SAMPLE_VALUE}` : command),
})

/** Menu items that appear only if the cluster has the corresponding option enabled. */
const OPTION_ITEMS: readonly (readonly [keyof Options, name: string, verb: string])[] = [
  ['PreVote', 'Lose leader contact', 'lapse'],
  ['CheckQuorum', 'Lose contact', 'lapse'],
  ['Compaction', 'Take a snapshot', 'snapshot'],
  ['ReadIndex', 'Read', 'read'],
  ['LeaseRead', 'Expire the lease', 'expire'],
  ['AsynchronousStorage', 'Finish a disk write', 'write'],
]

const NO_LEADER = 'only a leader can change the membership, and there is none'

/**
 * Returns the items that ask the leader to add server `id` as a voter, to remove it, or, with joint
 * consensus, to replace it. Returns no items if membership cannot change. Without a leader, the
 * items are disabled, and follow the server's own configuration.
 */
const membershipItems = (run: ScenarioRun, id: ServerId): readonly MenuItem[] => {
  const { cluster } = lastOf(run)
  const { JointConsensus, SingleServerChanges } = cluster.constants.options
  const leader = leaderOf(cluster)
  const recipient = leader ?? cluster.nodes[id]?.server
  if (recipient === undefined || !(JointConsensus || SingleServerChanges)) return []
  const item = (name: string, command: string): MenuItem =>
    leader === undefined
      ? { name, command, needsValue: false, disabledReason: NO_LEADER }
      : menuItem(run, name, command)
  const { voters } = configurationOf(cluster.constants, recipient)
  const changeTo = (ids: readonly ServerId[]): string =>
    `change ${recipient.id} to ${ids.join(' ')}`
  if (!voters.includes(id)) {
    const add = JointConsensus ? changeTo([...voters, id]) : `add ${id} through ${recipient.id}`
    return [item('Add as voter', add)]
  }
  if (!JointConsensus) return [item('Remove voter', `remove ${id} through ${recipient.id}`)]
  const others = voters.filter((voter) => voter !== id)
  return [
    item('Remove voter', changeTo(others)),
    ...cluster.constants.servers
      .filter((server) => !voters.includes(server))
      .map((server) => item(`Replace with ${server}`, changeTo([...others, server]))),
  ]
}

/** Returns the item that moves server `id` to the other side of the partition. */
const partitionItem = ({ constants, partition }: Cluster, id: ServerId): MenuItem => {
  const isCutOff = partition.includes(id)
  const side = isCutOff ? partition.filter((other) => other !== id) : [...partition, id]
  return {
    name: isCutOff ? 'Reconnect' : 'Cut off',
    command: side.length === 0 ? 'heal' : `partition ${side.join(' ')}`,
    needsValue: false,
    disabledReason:
      side.length < constants.servers.length ? null : `${id} is the only server on its side`,
  }
}

/**
 * Returns the command that cuts off the largest minority, including the leader if there is one. The
 * leader's neighbors join it, so that the two sides are easy to see.
 */
export const minorityPartition = (cluster: Cluster): string => {
  const { servers } = cluster.constants
  const size = Math.max(1, Math.floor((servers.length - 1) / 2))
  const leader = servers.findIndex((id) => id === leaderOf(cluster)?.id)
  const start = Math.min(leader < size ? 0 : leader, servers.length - size)
  return `partition ${servers.slice(start, start + size).join(' ')}`
}

/** Returns the menu for server `id` at the end of the run. */
export const serverMenuItems = (run: ScenarioRun, id: ServerId): readonly MenuItem[] => {
  const { cluster } = lastOf(run)
  const { constants, nodes } = cluster
  if (nodes[id]?.up !== true)
    return [
      menuItem(run, 'Restart', `restart ${id}`),
      partitionItem(cluster, id),
      ...membershipItems(run, id),
    ]
  const verbs = new Set<string>()
  const optional = OPTION_ITEMS.filter(([option, , verb]) => {
    if (!constants.options[option] || verbs.has(verb)) return false
    verbs.add(verb)
    return true
  })
  return [
    menuItem(run, 'Write', `client ${id}`, true),
    menuItem(run, 'Time out', `timeout ${id}`),
    menuItem(run, 'Heartbeat', `heartbeat ${id}`),
    ...optional.map(([, name, verb]) => menuItem(run, name, `${verb} ${id}`)),
    ...membershipItems(run, id),
    partitionItem(cluster, id),
    { name: 'Crash', command: `crash ${id}`, needsValue: false, disabledReason: null },
  ]
}

/**
 * Returns a scenario selector, such as `first s1 s2`, that identifies the message. Returns
 * undefined if the message is neither the first nor the last of its type on its link.
 */
const selectorOf = (cluster: Cluster, message: Message): string | undefined => {
  const link = `${message.source} ${message.dest}`
  return ['first', 'last']
    .flatMap((which) => [`${which} ${link}`, `${which} ${link} ${message.type}`])
    .find((name) => {
      const command = parseCommand(`drop ${name}`)
      return (
        command._tag === 'Right' &&
        command.right._tag === 'Drop' &&
        select(cluster, command.right.selector)[0] === message
      )
    })
}

/** Returns the menu for a message that is in flight at the end of the run. */
export const messageMenuItems = (run: ScenarioRun, message: Message): readonly MenuItem[] => {
  const { cluster } = lastOf(run)
  const name = selectorOf(cluster, message)
  const obstacle = cluster.inFlight.includes(message)
    ? 'deliver or drop an earlier message on this link first'
    : 'the message is no longer in flight'
  const disabledReason = name === undefined ? obstacle : null
  const verbs = {
    Deliver: ['deliver', ''],
    // The recipient crashes right after it responds, so any later disk write is lost.
    'Deliver, then crash': ['deliver', ' crash after sending 1'],
    Drop: ['drop', ''],
    Duplicate: ['duplicate', ''],
  } as const
  return Object.entries(verbs).map(([label, [verb, suffix]]) => ({
    name: label,
    command: `${verb} ${name ?? ''}${suffix}`,
    needsValue: false,
    disabledReason,
  }))
}
