/** A simulated administrator, who asks leaders for random membership changes and transfers. */
import * as E from 'fp-ts/lib/Either.js'
import { isVoter } from '../raft/Configuration.ts'
import type { HostRequest, HostResult, Membership } from '../host/Requests.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { Server } from '../raft/Server.ts'
import { configurationOf } from '../raft/ServerConfiguration.ts'
import { US_PER_MS } from './Rng.ts'
import type { SimulatedWorld } from './World.ts'

/** Makes each server a voter with probability 4/6, a learner with 1/6, and neither with 1/6. */
const MEMBERSHIP_WEIGHTS = ['voter', 'voter', 'voter', 'voter', 'learner', 'out'] as const

/** Returns a random membership with at least one voter. */
export const randomMembership = ({ constants: { servers }, rng }: SimulatedWorld): Membership => {
  const assignments = servers.map((id) => ({ id, kind: rng.oneOf(MEMBERSHIP_WEIGHTS) }))
  const serversOfKind = (wanted: 'voter' | 'learner'): readonly ServerId[] =>
    assignments.filter(({ kind }) => kind === wanted).map(({ id }) => id)
  const voters = serversOfKind('voter')
  return voters.length === 0
    ? { voters: servers.slice(0, 1), learners: [] }
    : { voters, learners: serversOfKind('learner') }
}

/** Returns a request to transfer leadership to a random other voter, or null if there is none. */
export const randomTransfer = (
  { constants, rng }: SimulatedWorld,
  leader: Server,
): HostRequest | null => {
  const configuration = configurationOf(constants, leader)
  const to = rng.oneOf(
    constants.servers.filter((id) => id !== leader.id && isVoter(configuration, id)),
  )
  return to === undefined ? null : { _tag: 'TransferLeadership', to }
}

/** Makes the administrator try a request again after one heartbeat interval. */
export const retryLater = (world: SimulatedWorld, request: HostRequest): void => {
  world.queue.add(world.nowUs + world.config.heartbeat * US_PER_MS, { _tag: 'Retry', request })
}

/** The number of transfers that can wait for a retry. The administrator drops any further ones. */
const MAX_WAITING_TRANSFERS = 8

/** Retries a membership change until it succeeds, and a transfer for which the leader was busy. */
export const handleResult = (
  world: SimulatedWorld,
  request: HostRequest,
  result: HostResult,
): void => {
  const reason = E.isLeft(result) && result.left._tag === 'Rejected' ? result.left.reason : null
  const isBusy = reason === 'ChangeInProgress' || reason === 'TransferInProgress'
  if (request._tag === 'ChangeMembership') {
    if (E.isLeft(result) && reason !== 'OptionDisabled') retryLater(world, request)
  } else if (request._tag === 'TransferLeadership' && isBusy) {
    if (world.waitingTransfers >= MAX_WAITING_TRANSFERS) return
    world.waitingTransfers += 1
    retryLater(world, request)
  }
}
