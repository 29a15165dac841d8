/** Delivers the messages between a leader or a candidate and its peers, with delays and interruptions. */
import type { ServerId } from '../../raft/Scalars.ts'
import { type AdapterEnvelope, type AdapterInput, isForward } from '../../trace/Adapter.ts'
import { finishStep } from '../Recovery.ts'
import {
  handlerOf,
  type Inputs,
  isLeader,
  isRequestable,
  mayRequest,
  reportedEntriesAfter,
  reportedState,
  type ScheduleView,
} from '../Schedule.ts'
import {
  type Chooser,
  commitTo,
  findRarest,
  instantiate,
  maybeShorten,
  shuffle,
} from './Choices.ts'

/** Ends an exchange in which the servers never stop sending. */
const MAX_DELIVERIES = 40
/** The maximum number of earlier messages that a server receives in a row. */
const MAX_REVISITS = 3
/** The number of earlier messages to a server that are examined for a rare input class. */
const SAMPLE_SIZE = 16
/** The requests that can interrupt an exchange, each with its probability per delivery. */
const INTERRUPTIONS = [
  ['BeginReadRound', 0.15],
  ['TransferLeadership', 0.04],
] as const
/** The probability of each request during a membership change, which lasts only a few deliveries. */
const RATE_DURING_CHANGE = 0.3

/** Returns true if the server is a leader with an uncommitted membership change. */
export const isChanging = (view: ScheduleView, server: ServerId): boolean => {
  const { commitIndex = 0 } = reportedState(view, server)
  const uncommitted = reportedEntriesAfter(view, server, commitIndex)
  return isLeader(view, server) && uncommitted.some(({ entry }) => entry.configuration)
}

/** Gives an input, and has the server finish its step. */
export function* take(run: Chooser, input: AdapterInput): Inputs {
  const { role } = run.view.statusOf(input.server)
  yield* commitTo(run, input)
  // A follower that is slow to apply its entries handles its next input with an outdated configuration.
  const mayLag =
    run.view.options.ConfigurationAppliedLate && input.action === 'HandleAppendEntriesRequest'
  if (mayLag && run.rng.happens(run.mix.reordering)) return
  yield* finishStep(run.view, input.server, role)
}

/** Gives the first of the inputs that is enabled. */
export function* offer(run: Chooser, ...choices: readonly AdapterInput[]): Inputs {
  const input = choices.find((each) => mayRequest(run.view, each))
  if (input !== undefined) yield* take(run, input)
}

/** May give requests to a leader in the middle of an exchange, because clients do not wait for its end. */
function* interrupt(run: Chooser, server: ServerId): Inputs {
  const { view, rng, mix } = run
  for (const [action, usual] of INTERRUPTIONS) {
    if (!isLeader(view, server) || !isRequestable(view, action)) continue
    const rate = mix.impatience * (isChanging(view, server) ? RATE_DURING_CHANGE : usual)
    const input = rng.happens(rate) ? instantiate(run, server, action) : undefined
    if (input !== undefined) yield* take(run, input)
  }
}

export function* receive(run: Chooser, envelope: AdapterEnvelope): Inputs {
  const handler = handlerOf(envelope)
  run.view.network.remove(envelope)
  yield* offer(run, { ...handler, action: 'UpdateTerm' })
  yield* offer(run, handler)
  const { dest, source = dest } = envelope.message
  yield* interrupt(run, isLeader(run.view, dest) ? dest : source)
}

/**
 * Delivers the messages between `server` and `peers`, starting at position `since` of the network's
 * history, until the server's leadership begins or ends. All other messages are held back.
 *
 * @param alter returns the form in which a message arrives, or undefined to hold it back
 */
export function* exchange(
  run: Chooser,
  server: ServerId,
  peers: readonly ServerId[],
  since: number,
  alter = (sent: AdapterEnvelope): AdapterEnvelope | undefined => maybeShorten(run, sent),
): Inputs {
  const { view, rng, mix } = run
  const wasLeader = isLeader(view, server)
  let left = rng.happens(2 * mix.loss) ? 1 + rng.below(2 * peers.length + 1) : MAX_DELIVERIES
  for (let k = since; left > 0 && isLeader(view, server) === wasLeader; k++) {
    const envelope = view.network.history()[k]
    if (envelope === undefined) break
    const { source = '', dest } = envelope.message
    const isHeard =
      source === server ? peers.includes(dest) : dest === server && peers.includes(source)
    if (!isHeard || !view.network.inFlight().includes(envelope)) continue
    const arriving = alter(envelope)
    if (arriving === undefined) continue
    left--
    yield* receive(run, arriving)
  }
}

/** Delivers most of the forwarding messages that were sent from position `since` on, and the responses to them. */
export function* relay(
  run: Chooser,
  server: ServerId,
  peers: readonly ServerId[],
  since: number,
): Inputs {
  yield* exchange(run, server, peers, since, (sent) =>
    isForward(sent) && run.rng.happens(0.8) ? sent : undefined,
  )
}

/** Returns the earlier messages that can still arrive. */
const heldMessages = ({ network }: ScheduleView): readonly AdapterEnvelope[] =>
  network.isOrdered ? network.inFlight() : network.history()

/** Delivers earlier messages to a server, the more likely the rarer their input class is. */
export function* revisit(run: Chooser, server: ServerId): Inputs {
  const { view, rng, mix } = run
  for (let k = 0; k < MAX_REVISITS; k++) {
    const held = heldMessages(view).filter(({ message }) => message.dest === server)
    const rarest = findRarest(run, shuffle(rng, held).slice(0, SAMPLE_SIZE))
    if (rarest === undefined || !rng.happens(mix.duplication + 1 / (1 + rarest.seen))) break
    yield* receive(run, rarest.envelope)
  }
}

/**
 * Delivers the last request of each type that a leader sent to each peer in an earlier term, and the
 * responses. They carry the current term, but refer to requests that the leader may have forgotten.
 */
export function* deliverOldRequests(
  run: Chooser,
  server: ServerId,
  peers: readonly ServerId[],
): Inputs {
  const { view } = run
  const { currentTerm } = view.statusOf(server)
  const since = view.network.history().length
  for (const peer of peers)
    for (const type of ['InstallSnapshotRequest', 'AppendEntriesRequest']) {
      const old = heldMessages(view).findLast(
        ({ message }) =>
          message.source === server &&
          message.dest === peer &&
          message.type === type &&
          (message.term ?? currentTerm) < currentTerm,
      )
      if (old !== undefined) yield* receive(run, old)
    }
  yield* exchange(run, server, peers, since)
}
