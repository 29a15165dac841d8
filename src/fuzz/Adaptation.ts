/**
 * Adapts the lines of a generated trace to the choices that Raft leaves to an implementation: when a leader
 * sends, how much it puts in a request, and whether a candidate first collects pre-votes.
 *
 * The trace only selects inputs. Each one is allowed by the adapter protocol, and its response is checked
 * against the specification, never against the trace.
 */
import { votersOf } from '../raft/Configuration.ts'
import type { Index, ServerId } from '../raft/Scalars.ts'
import type { AdapterEnvelope } from '../trace/Adapter.ts'
import type { ObservedMessage } from '../trace/Observed.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import { contactExpiry, leadershipExpiry } from './LeaderContact.ts'
import { sendHeartbeats } from './Recovery.ts'
import {
  distance,
  handlerOf,
  type Inputs,
  isHeartbeat,
  isLeader,
  isSameKind,
  type ScheduleView,
  shorten,
  tryInput,
} from './Schedule.ts'

/** The number of inputs that may stand in for one request of a trace. */
const MAX_INPUTS_PER_REQUEST = 40
/** A leader may need one heartbeat to detect a lost request, and another for each entry. */
const MAX_HEARTBEATS_PER_REQUEST = 6

/** Whether a line was followed, or undefined if it needs no adaptation and its own input must still be given. */
export type Adapted = Inputs<boolean | undefined>

type TraceMessage = ObservedMessage &
  Required<Pick<ObservedMessage, 'type' | 'source' | 'dest' | 'term'>>

/** Gives the inputs, and returns the messages that they cause. */
export function* sentDuring(
  view: ScheduleView,
  inputs: Inputs,
): Inputs<readonly AdapterEnvelope[]> {
  const since = view.network.history().length
  yield* inputs
  return view.network.history().slice(since)
}

/** Delivers a message, and returns the messages that the recipient sent back. */
export function* deliver(
  view: ScheduleView,
  envelope: AdapterEnvelope,
): Inputs<readonly AdapterEnvelope[]> {
  const handler = handlerOf(envelope)
  view.network.remove(envelope)
  yield* tryInput(view, { ...handler, action: 'UpdateTerm' })
  const sent = yield* sentDuring(view, tryInput(view, handler))
  return sent.filter(({ message }) => message.dest === envelope.message.source)
}

function* expireLeaderContact(view: ScheduleView, server: ServerId): Inputs {
  if (isLeader(view, server))
    yield* tryInput(view, { server, action: leadershipExpiry(view.options) })
  if (view.statusOf(server).heardFromLeader)
    yield* tryInput(view, { server, action: contactExpiry(view.options, view.does) })
}

/** Starts an election on a server that needs pre-votes. Returns false if it does not get them. */
function* collectPreVotes(view: ScheduleView, server: ServerId): Inputs<boolean> {
  const { currentTerm, configuration } = view.statusOf(server)
  const requests = yield* sentDuring(view, tryInput(view, { server, action: 'BecomePreCandidate' }))
  // A leader must step down to grant a pre-vote, and the trace may still need it, so it is asked last.
  const voters = votersOf(configuration)
    .filter((j) => j !== server)
    .toSorted((a, b) => Number(isLeader(view, a)) - Number(isLeader(view, b)))
  for (const j of voters) {
    yield* tryInput(view, { server, action: 'BecomeCandidate' })
    if (view.statusOf(server).role !== 'PreCandidate') break
    const asked = yield* sentDuring(
      view,
      tryInput(view, { server, action: 'RequestPreVote', args: { j } }),
    )
    const request = [...requests, ...asked].find(({ message }) => message.dest === j)
    if (request === undefined) continue
    yield* expireLeaderContact(view, j)
    // A denial from a later term would end the pre-vote, although other voters may still grant it.
    for (const response of yield* deliver(view, request))
      if (response.message.voteGranted !== false) yield* deliver(view, response)
  }
  yield* tryInput(view, { server, action: 'BecomeCandidate' })
  return view.statusOf(server).currentTerm > currentTerm
}

/** Adapts a line to PreVote and CheckQuorum. */
export function* adaptElection(
  view: ScheduleView,
  { server, action, message }: TraceLine,
): Adapted {
  if (action === 'Timeout') {
    yield* tryInput(view, { server, action: 'LeaderContactLapsed' })
    return view.options.PreVote ? yield* collectPreVotes(view, server) : undefined
  }
  const joinsElection =
    action === 'UpdateTerm' && message?.type === 'RequestVoteRequest' && !message.leadershipTransfer
  // Without CheckQuorum, a leader must step down because of the request itself.
  if (joinsElection && (view.options.CheckQuorum || !isLeader(view, server)))
    yield* expireLeaderContact(view, server)
  return undefined
}

/** Returns the last index that a request covers, or undefined for a heartbeat that names no index. */
const endOf = ({
  lastIncludedIndex,
  prevLogIndex,
  entries = [],
}: ObservedMessage): Index | undefined =>
  prevLogIndex === undefined ? lastIncludedIndex : prevLogIndex + entries.length

/** Returns a request without the entries beyond those of `wanted`, if the adapter can deliver that. */
const limitTo = (view: ScheduleView, wanted: ObservedMessage, sent: AdapterEnvelope) => {
  const { prevLogIndex } = sent.message
  if (prevLogIndex === undefined || !view.canShorten(sent)) return sent
  // A follower that got entries in place of a snapshot would no longer need the snapshot.
  const end = wanted.type === 'InstallSnapshotRequest' ? 0 : (endOf(wanted) ?? Infinity)
  return shorten(sent, Math.max(0, end - prevLogIndex))
}

/** Returns true if two messages agree in the given fields, as far as they report them. */
const agree = (
  a: ObservedMessage,
  b: ObservedMessage,
  ...fields: readonly (keyof ObservedMessage)[]
) =>
  isSameKind(a, b) &&
  fields.every((field) => a[field] === undefined || b[field] === undefined || a[field] === b[field])

/** Returns true if `sent` ends at the same entry or snapshot as `wanted`, and commits at least as much. */
const completes = (wanted: ObservedMessage, sent: ObservedMessage): boolean =>
  agree(wanted, sent, 'term', 'lastIncludedIndex') &&
  (wanted.prevLogIndex === undefined || endOf(sent) === endOf(wanted)) &&
  (sent.leaderCommit ?? Infinity) >= (wanted.leaderCommit ?? 0) &&
  (sent.done !== false || wanted.done === false)

/** Returns true if a request carries some of the entries, or a chunk of the snapshot, in `wanted`. */
const isPartOf = (wanted: ObservedMessage, sent: ObservedMessage): boolean =>
  agree(wanted, sent, 'term', 'lastIncludedIndex') &&
  sent.entries?.length !== 0 &&
  (endOf(sent) ?? Infinity) > (wanted.prevLogIndex ?? 0) &&
  (sent.prevLogIndex ?? 0) < (endOf(wanted) ?? 0)

/** Returns the messages from the sender of `wanted` to its recipient that can still be delivered. */
const deliverable = ({ network }: ScheduleView, { source, dest }: ObservedMessage) =>
  [...network.inFlight(), ...(network.isOrdered ? [] : network.history().toReversed())].filter(
    ({ message }) => message.source === source && message.dest === dest,
  )

const closest = (wanted: ObservedMessage, candidates: readonly AdapterEnvelope[]) =>
  candidates.toSorted((a, b) => distance(wanted, a.message) - distance(wanted, b.message))[0]

/** Returns the request that is most like `wanted` among those that fit, once its extra entries are removed. */
const findRequest = (
  view: ScheduleView,
  wanted: ObservedMessage,
  fits: (sent: ObservedMessage) => boolean,
) =>
  closest(
    wanted,
    deliverable(view, wanted)
      .map((sent) => limitTo(view, wanted, sent))
      .filter(({ message }) => agree(wanted, message, 'term') && fits(message)),
  )

/**
 * Returns a response that tells the leader the same as `wanted`. Hints in a rejection may differ, and many
 * implementations acknowledge a snapshot with an AppendEntries response.
 */
const findResponse = (view: ScheduleView, wanted: ObservedMessage) =>
  closest(
    wanted,
    deliverable(view, wanted).filter(({ message }) =>
      wanted.done === true && message.success === true
        ? message.term === wanted.term && message.matchIndex === wanted.lastIncludedIndex
        : agree(wanted, message, 'term', 'success', 'lastIncludedIndex') &&
          (wanted.success === false || agree(wanted, message, 'matchIndex')),
    ),
  )

/**
 * Has the sender and the recipient of the request `wanted` exchange messages and heartbeats until `isDone`
 * holds for the last request that the follower accepted, if any. Returns false if they do not get there.
 *
 * Earlier messages stay undelivered unless they carry a part of `wanted`, because the trace may lose them
 * on purpose, or deliver them later.
 */
function* exchange(
  view: ScheduleView,
  wanted: TraceMessage,
  isDone: (accepted: ObservedMessage) => boolean,
): Inputs<boolean> {
  const { source: leader, dest: follower } = wanted
  const queue = view.network.inFlight().filter(({ message }) => isPartOf(wanted, message))
  let accepted: ObservedMessage = {}
  for (let inputs = 0, heartbeats = 0; !isDone(accepted); inputs++) {
    const hasOvershot = (endOf(accepted) ?? 0) > (endOf(wanted) ?? 0)
    if (hasOvershot || inputs === MAX_INPUTS_PER_REQUEST) return false
    const next = queue.shift()
    if (next === undefined) {
      if (!isLeader(view, leader) || heartbeats++ === MAX_HEARTBEATS_PER_REQUEST) return false
      const sent = yield* sentDuring(view, sendHeartbeats(view, leader))
      queue.push(...sent.filter(({ message }) => message.dest === follower))
      continue
    }
    const delivered = limitTo(view, wanted, next)
    const responses = yield* deliver(view, delivered)
    if (
      next.message.dest === follower &&
      responses.some(({ message }) => message.success !== false)
    )
      accepted = delivered.message
    queue.push(...responses)
  }
  return true
}

/** Prompts a leader to send a request, unless it has already sent one like it. */
function* prompt(view: ScheduleView, wanted: TraceMessage): Inputs<boolean> {
  // A leader that pipelines sends a snapshot only after a rejection, and one that sends chunks may
  // wait for the acknowledgment of each.
  if (wanted.type === 'InstallSnapshotRequest')
    return yield* exchange(view, wanted, () =>
      view.network.history().some(({ message }) => completes(wanted, message)),
    )
  if (findRequest(view, wanted, (sent) => completes(wanted, sent)) !== undefined) return true
  if (!isLeader(view, wanted.source)) return false
  yield* sendHeartbeats(view, wanted.source)
  return true
}

/** Returns the request that has the same effect on a follower as the one that it receives in `line`. */
const findSubstitute = (
  view: ScheduleView,
  { sent: [response] = [], state }: TraceLine,
  wanted: ObservedMessage,
) =>
  findRequest(view, wanted, (request) => {
    const hasSameStart = agree(wanted, request, 'prevLogIndex', 'offset')
    // A rejection depends only on the term, or else on the consistency check.
    if (response?.success === false) return response.term !== wanted.term || hasSameStart
    // If the follower gets nothing new, the request may start anywhere, as long as it still repeats something.
    const isRepetition =
      state?.logTail === undefined && (wanted.entries?.length === 0 || isPartOf(wanted, request))
    return completes(wanted, request) && (hasSameStart || isRepetition)
  })

/** Returns true if a server may drop the message of a line, because that message changes nothing. */
export const mayIgnore = ({ message, state }: TraceLine): boolean =>
  message !== undefined && state === undefined

/** Delivers a message in place of the one in `line`. Returns false if the server should not have dropped it. */
function* deliverFor(
  view: ScheduleView,
  line: TraceLine,
  substitute: AdapterEnvelope,
): Inputs<boolean> {
  const before = view.latest(line.server)
  yield* deliver(view, substitute)
  return view.latest(line.server) !== before || mayIgnore(line)
}

function* adaptRequest(view: ScheduleView, line: TraceLine, wanted: TraceMessage): Adapted {
  const substitute = findSubstitute(view, line, wanted)
  if (substitute !== undefined) return yield* deliverFor(view, line, substitute)
  if (line.sent?.[0]?.success === false) return undefined
  return yield* exchange(view, wanted, (accepted) => completes(wanted, accepted))
}

function* adaptResponse(view: ScheduleView, line: TraceLine, wanted: TraceMessage): Adapted {
  const { source, dest, term, success, matchIndex = 0 } = wanted
  // A follower that writes in the background may acknowledge entries only in response to a later request.
  if (view.options.AsynchronousStorage && success === true)
    yield* exchange(
      view,
      { type: 'AppendEntriesRequest', source: dest, dest: source, term, prevLogIndex: matchIndex },
      () => findResponse(view, wanted) !== undefined,
    )
  const substitute = findResponse(view, wanted)
  return substitute && (yield* deliverFor(view, line, substitute))
}

/** Returns true for a message of log replication. An edited trace may lack any of its fields. */
const isReplication = (
  { servers }: ScheduleView,
  message?: ObservedMessage,
): message is TraceMessage =>
  message?.term !== undefined &&
  /^(AppendEntries|InstallSnapshot)/.test(message.type ?? '') &&
  [message.source, message.dest].every((id) => id !== undefined && servers.includes(id))

/** Returns false until the adapter has reported which entries a request carries. It may hide them in a note. */
const showsEntries = ({ network }: ScheduleView): boolean =>
  network
    .history()
    .some(({ message }) => message.prevLogIndex !== undefined && message.entries !== undefined)

/** Adapts a line to a leader that decides for itself when to send, and how much. */
export function* adaptReplication(view: ScheduleView, line: TraceLine): Adapted {
  const { action } = line
  const wanted = line.message ?? line.sent?.[0]
  if (action === undefined || !isReplication(view, wanted) || !showsEntries(view)) return undefined
  if (isHeartbeat(view, action)) return yield* prompt(view, wanted)
  if (action !== `Handle${wanted.type}`) return undefined
  return yield* (action.endsWith('Request') ? adaptRequest : adaptResponse)(view, line, wanted)
}
