/**
 * Adapts the heartbeats of a generated trace that confirm a read. Such a message cannot be chosen by its
 * contents, because most Rafts do not report which read it is for. An earlier heartbeat would look the same,
 * but its response would confirm nothing, and a Raft with a read bug would pass untested.
 */
import type { ServerId } from '../raft/Scalars.ts'
import type { AdapterEnvelope } from '../trace/Adapter.ts'
import type { ObservedMessage } from '../trace/Observed.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import { type Adapted, deliver, mayIgnore, sentDuring } from './Adaptation.ts'
import { sendHeartbeats } from './Recovery.ts'
import { sameObserved } from './sameObserved.ts'
import { asSent, isLeader, isSameKind, type ScheduleView, shorten, tryInput } from './Schedule.ts'

/** A message of the implementation that replaces one in the trace. */
interface StandIn {
  readonly wanted: ObservedMessage
  readonly sent: AdapterEnvelope
}

const isReadHeartbeat = ({ entries, readRound = 0 }: ObservedMessage): boolean =>
  entries?.length === 0 && readRound > 0

/** Returns a function that adapts the lines of one trace, which it must get in order. */
export const createReadAdaptation = (view: ScheduleView): ((line: TraceLine) => Adapted) => {
  const { network } = view
  /** For each leader, the number of messages that had been sent when its latest read began. */
  const sentBeforeRead = new Map<ServerId, number>()
  /** The stand-ins that the trace has yet to deliver, oldest first. */
  const standIns: StandIn[] = []

  const findHeartbeat = (leader: ServerId, wanted: ObservedMessage) => {
    const unused = network
      .history()
      .slice(sentBeforeRead.get(leader))
      .filter((sent) => isSameKind(wanted, sent.message) && network.inFlight().includes(sent))
      .filter((sent) => standIns.every((each) => asSent(each.sent) !== sent))
    // In a Raft with separate heartbeats, only those confirm a read.
    const sent = unused.find(({ message }) => message.prevLogIndex === undefined) ?? unused[0]
    return sent && view.canShorten(sent) ? shorten(sent, 0) : sent
  }

  function* promptHeartbeat(leader: ServerId, wanted: ObservedMessage) {
    if (findHeartbeat(leader, wanted) === undefined && isLeader(view, leader))
      yield* sendHeartbeats(view, leader)
    return findHeartbeat(leader, wanted)
  }

  function* requestHeartbeat(server: ServerId, wanted: ObservedMessage) {
    const j = view.servers.find((id) => id === wanted.dest)
    if (j === undefined) return undefined
    const input = { server, action: 'AppendEntries', args: { j, n: 0 } } as const
    const sent = yield* sentDuring(view, tryInput(view, input))
    return sent.find(({ message }) => isSameKind(wanted, message))
  }

  function* send(leader: ServerId, wanted: ObservedMessage): Adapted {
    // If a leader sends only on request, every message in flight belongs to another line of the trace.
    const sent = view.does.has('AppendEntries')
      ? yield* promptHeartbeat(leader, wanted)
      : yield* requestHeartbeat(leader, wanted)
    if (sent === undefined) return undefined
    standIns.push({ wanted, sent })
    return true
  }

  function* receive(line: TraceLine): Adapted {
    const at = standIns.findIndex(({ wanted }) => sameObserved(wanted, line.message))
    const [standIn] = at < 0 ? [] : standIns.splice(at, 1)
    if (standIn === undefined) return undefined
    // On an ordered network, a later message may have overtaken it.
    if (network.isOrdered && !network.inFlight().includes(asSent(standIn.sent))) return undefined
    const before = view.latest(line.server)
    const [response] = yield* deliver(view, standIn.sent)
    const [wanted] = line.sent ?? []
    if (wanted && response) standIns.push({ wanted, sent: response })
    return view.latest(line.server) !== before || mayIgnore(line)
  }

  return function* (line) {
    const { server, action, sent: [sent = {}] = [] } = line
    if (action === 'BeginReadRound') sentBeforeRead.set(server, network.history().length)
    if (action === 'AppendEntries' && isReadHeartbeat(sent)) return yield* send(server, sent)
    return action?.startsWith('HandleAppendEntries') ? yield* receive(line) : undefined
  }
}
