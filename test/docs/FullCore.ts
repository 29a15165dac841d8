/** Converts the values of basic Raft to those of the full core. */
import type * as basic from '../../docs/basic/Raft.ts'
import { initialServer } from '../../src/raft/Disk.ts'
import { type Effect, send } from '../../src/raft/Effect.ts'
import { type Entry, fromEntries } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { forEachPeer, type Role, type Server } from '../../src/raft/Server.ts'

const entriesOf = (log: basic.Server['log']): readonly Entry[] =>
  log.entry === null ? [] : [...entriesOf(log.previous), log.entry]

/**
 * Converts a role of basic Raft to a role of the full core, by adding default values for the
 * option-specific fields.
 */
const toFullRole = (constants: Constants, id: ServerId, role: basic.Server['role']): Role => {
  if (role._tag === 'Follower') return { ...role, heardFromLeader: false }
  if (role._tag === 'Candidate') return { ...role, leadershipTransfer: false }
  const none = forEachPeer(constants, id, 0)
  const reads = { readRound: 0, readIndex: 0, readAcks: [], leaseWindow: 'Closed' } as const
  return { snapshotOffset: none, roundEnd: none, transferTarget: null, ...reads, ...role }
}

export const toFullServer = (constants: Constants, after: basic.Server): Server => ({
  ...initialServer(constants, after.id),
  ...after,
  log: fromEntries(entriesOf(after.log)),
  machine: { sessions: [], ...after.machine },
  role: toFullRole(constants, after.id, after.role),
})

export const toFullMessage = (message: basic.Message): Message => {
  switch (message.type) {
    case 'RequestVoteRequest':
      return { ...message, leadershipTransfer: false }
    case 'AppendEntriesRequest':
      return { ...message, readRound: 0 }
    case 'AppendEntriesResponse':
      return { ...message, conflictTerm: 0, conflictIndex: 0, readRound: 0 }
    case 'RequestVoteResponse':
      return message
  }
}

export const toFullEffect = (effect: basic.Step['effects'][number]): Effect =>
  effect._tag === 'Send' ? send(toFullMessage(effect.message)) : effect
