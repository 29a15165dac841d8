/** A short `step` for basic Raft. docs/learn/raft-as-a-reducer.md explains it. */
import { isNone, isSome, type Option } from 'fp-ts/lib/Option.js'
import * as Raft from '../../docs/basic/Raft.ts'
import type { Constants, Message, Server, Step } from '../../docs/basic/Raft.ts'

export type BasicEvent =
  | { readonly _tag: 'ElectionTimeout' }
  | { readonly _tag: 'HeartbeatTimeout' }
  | { readonly _tag: 'ClientRequest'; readonly value: string }
  | { readonly _tag: 'Receive'; readonly message: Message }

/** A rule with all of its arguments except the server's state. */
type Action = (s: Server) => Option<Step>

/** Takes the action if it is enabled, and adds its effects to the earlier ones. */
const take = (before: Step, action: Action): Step => {
  const result = action(before.server)
  if (isNone(result)) return before
  const { server, effects } = result.value
  return { server, effects: [...before.effects, ...effects] }
}

/** Returns the actions that the event triggers directly. */
const eventActions = (c: Constants, event: BasicEvent): readonly Action[] => {
  switch (event._tag) {
    case 'ElectionTimeout':
      return [(s) => Raft.Timeout(c, s, {})]
    case 'HeartbeatTimeout':
      return []
    case 'ClientRequest':
      return [(s) => Raft.ClientRequest(c, s, { v: event.value })]
    case 'Receive': {
      const m = event.message
      const handle = Raft[`Handle${m.type}`]
      return [(s) => Raft.UpdateTerm(c, s, { m }), (s) => handle(c, s, { m })]
    }
  }
}

/** Returns the actions that a server may take on its own. */
const internalActions = (c: Constants, { role, log }: Server): readonly Action[] => {
  const stored = role._tag === 'Leader' ? [log.length, ...Object.values(role.matchIndex)] : []
  return [
    (s) => Raft.BecomeLeader(c, s, {}),
    ...stored.map((N) => (s: Server) => Raft.AdvanceCommitIndex(c, s, { N })),
    (s) => Raft.ApplyEntry(c, s, {}),
  ]
}

/** Takes internal actions until none is enabled. */
const settle = (c: Constants, before: Step): Step => {
  const { server } = before
  const enabled = internalActions(c, server).find((action) => isSome(action(server)))
  return enabled === undefined ? before : settle(c, take(before, enabled))
}

/** Returns the actions that send requests, given the server's state before and after the event. */
const sendActions = (
  c: Constants,
  before: Server,
  after: Server,
  event: BasicEvent,
): readonly Action[] => {
  const { role, log } = after
  if (role._tag === 'Candidate' && event._tag === 'ElectionTimeout')
    return c.servers.map((j) => (s) => Raft.RequestVote(c, s, { j }))
  if (role._tag !== 'Leader') return []
  const shouldSend = (j: string, next: number): boolean =>
    before.role._tag !== 'Leader' ||
    event._tag === 'HeartbeatTimeout' ||
    event._tag === 'ClientRequest' ||
    (next !== before.role.nextIndex[j] && next <= log.length)
  return c.servers.flatMap((j): readonly Action[] => {
    const next = role.nextIndex[j]
    if (next === undefined || !shouldSend(j, next)) return []
    return [(s) => Raft.AppendEntries(c, s, { j, n: log.length - next + 1 })]
  })
}

/** Handles one event. Returns the server's next state, and the effects to perform in order. */
export const step = (c: Constants, server: Server, event: BasicEvent): Step => {
  const handled = eventActions(c, event).reduce(take, { server, effects: [] })
  const settled = settle(c, handled)
  return sendActions(c, server, settled.server, event).reduce(take, settled)
}
