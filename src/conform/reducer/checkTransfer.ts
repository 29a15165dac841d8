/**
 * Transfers a snapshot from start to end through `step`. A snapshot of the specification has only two
 * chunks, so its behaviors never resume in the middle of the state.
 */
import { isNone } from 'fp-ts/lib/Option.js'
import { type Label, runRule } from '../../raft/Actions.ts'
import type { Constants } from '../../raft/Constants.ts'
import { initialServer } from '../../raft/Disk.ts'
import type { Event } from '../../raft/Event.ts'
import type { Message } from '../../raft/Message.ts'
import type { Policy } from '../../raft/Policy.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import type { Server } from '../../raft/Server.ts'
import { dataOf, initialMachine, machineOf } from '../../raft/StateMachine.ts'
import { sentIn } from '../../trace/Observe.ts'
import { differingData } from '../DifferingField.ts'
import { type CoreFault, firstFault } from '../Fault.ts'
import { checkedStep } from './checkStep.ts'
import type { CodecChecks } from './CodecChecks.ts'

/** Several times the number of events that a transfer takes. */
const MAX_EVENTS = 100

const transfer = (
  constants: Constants,
  codecs: CodecChecks,
  leader: Server,
  j: ServerId,
  policy: Policy | undefined,
): CoreFault | undefined => {
  const servers = { leader, follower: initialServer(constants, j) }
  const isOfTransfer = ({ type, source, dest }: Message): boolean =>
    type.startsWith('InstallSnapshot') && (source === j || dest === j)
  const queue: Event[] = [{ _tag: 'HeartbeatTimeout' }]
  for (const event of queue) {
    const side = event._tag === 'Receive' && event.message.dest === j ? 'follower' : 'leader'
    const { server, effects, fault } = checkedStep(constants, servers[side], { event }, policy)
    const sent = sentIn(effects).filter(isOfTransfer)
    const found = fault ?? firstFault(sent, codecs.checkMessage)
    if (found !== undefined) return found
    servers[side] = server
    // Every message arrives twice.
    if (queue.length < MAX_EVENTS)
      for (const message of [...sent, ...sent]) queue.push({ _tag: 'Receive', message })
  }
  const { snapshot, machine } = servers.follower
  const field =
    differingData(`${j}.snapshot`, leader.snapshot, snapshot) ??
    differingData(`${j}.machine`, leader.snapshot.machine, machine)
  return (
    field && { what: "a transfer in several chunks does not copy the leader's snapshot", field }
  )
}

/**
 * Checks that the leader can send its snapshot to server `j` if `j` has an empty disk. Checks nothing if
 * the leader's pending internal actions end the transfer, for example because it steps down.
 */
export const checkTransfer = (
  constants: Constants,
  codecs: CodecChecks,
  before: Server,
  label: Label<'InstallSnapshot'>,
): CoreFault | undefined => {
  const { server: leader } = checkedStep(constants, before, { event: { _tag: 'ApplyEntries' } })
  if (isNone(runRule(constants, leader, label))) return undefined
  return firstFault([undefined, { maxEntries: 1, maxChunks: 2 }], (policy) =>
    transfer(constants, codecs, leader, label.j, policy),
  )
}

/** Checks that a state machine can be rebuilt from its chunks. Two states in a row expose a stale cache. */
export const checkChunks = (constants: Constants, { machine }: Server): CoreFault | undefined =>
  firstFault([initialMachine(constants), machine], (whole) => {
    const field = differingData('machine', whole, machineOf(constants, dataOf(constants, whole)))
    const suspect = { module: 'StateMachine', name: 'dataOf' }
    return field && { what: 'the chunks of a state machine do not add up to it', field, suspect }
  })
