/** Makes the core store entries as production systems do: it holds each acknowledgment until its write is complete. */
import type { AcknowledgmentRelease } from '../../scripts/mutants/faultyCores.ts'
import type { ActionName } from '../../src/raft/Actions.ts'
import type { Effect } from '../../src/raft/Effect.ts'
import { type Log, truncate } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { Server } from '../../src/raft/Server.ts'

/** Splits the oldest write in progress after its first new entry. Returns `stored` itself if it has only one. */
export const withPartialWrite = (stored: readonly Log[]): readonly Log[] => {
  const [onDisk, next, ...later] = stored
  return onDisk && next && next.length > onDisk.length + 1
    ? [onDisk, truncate(next, onDisk.length + 1), next, ...later]
    : stored
}

interface Held {
  readonly message: Message
  /** The number of writes that must complete before the message is true. */
  readonly writes: number
}

/** A step of the core. */
interface CoreStep {
  readonly action: ActionName
  readonly request: Message | undefined
  readonly before: Server
  readonly server: Server
  readonly effects: readonly Effect[]
  /** True if the step completes only a part of a write. */
  readonly isPartial: boolean
}

/** Returns the acknowledgment of the step's whole request, if the core has acknowledged only a part of it. */
const withheldIn = ({ request, server, effects }: CoreStep): Held | undefined => {
  const [response] = effects.flatMap((effect) => (effect._tag === 'Send' ? [effect.message] : []))
  if (request?.type !== 'AppendEntriesRequest' || response?.type !== 'AppendEntriesResponse')
    return undefined
  const matchIndex = request.prevLogIndex + request.entries.length
  return response.success && response.matchIndex < matchIndex && request.entries.length > 0
    ? { message: { ...response, matchIndex, readRound: 0 }, writes: server.stored.length - 1 }
    : undefined
}

/** Returns a function that takes each step of a cluster, and returns its effects with the acknowledgments moved. */
export const createAcknowledgmentQueues = (release: AcknowledgmentRelease) => {
  const queues = new Map<string, readonly Held[]>()
  return (step: CoreStep): readonly Effect[] => {
    const { action, before, server, effects, isPartial } = step
    const completed = action === 'CompleteWrite' && !isPartial ? 1 : 0
    const earlier = action === 'Restart' ? [] : (queues.get(server.id) ?? [])
    const waiting = earlier.map((held) => ({ ...held, writes: held.writes - completed }))
    const flushes = release === 'at a new term' && server.currentTerm > before.currentTerm
    const released = waiting.filter(({ writes }) => writes === 0 || flushes)
    const withheld = withheldIn(step)
    const remaining = waiting.filter((held) => !released.includes(held))
    queues.set(server.id, withheld ? [...remaining, withheld] : remaining)
    const term = release === 'with the current term' ? server.currentTerm : undefined
    return [
      ...effects.filter(({ _tag }) => withheld === undefined || _tag !== 'Send'),
      ...released.map(({ message }): Effect => ({
        _tag: 'Send',
        message: { ...message, term: term ?? message.term },
      })),
    ]
  }
}
