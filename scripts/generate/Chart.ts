/**
 * Converts part of a scenario into an annotated message sequence chart for the documentation. Each
 * event, which is a server's step or a crash, gets one row.
 */
import type { Message } from '../../src/raft/Message.ts'
import {
  type ChartLayout,
  type ChartMessage,
  type Downtime,
  layOutChart,
} from '../../src/report/ChartLayout.ts'
import type { ScenarioResult } from '../../src/sim/scenario/Scenario.ts'
import type { RunMoment } from '../../src/sim/scenario/Run.ts'
import type { ObservedEntry, ObservedMessage, ObservedState } from '../../src/trace/Observed.ts'
import { namesOf, type TraceLine } from '../../src/trace/RaftTrace.ts'
import type { DiagramEntry } from './Svg.ts'

/** An annotation next to an event. */
export interface ChartNote {
  readonly lane: number
  readonly row: number
  readonly text: string
  readonly isCrash: boolean
  /** The server's log if the event changed it, and empty otherwise. */
  readonly log: readonly DiagramEntry[]
}

export interface ScenarioChart extends ChartLayout {
  /** Each server's log before the first row, indexed by lane. */
  readonly logs: readonly (readonly DiagramEntry[])[]
  readonly notes: readonly ChartNote[]
}

type Event =
  | { readonly _tag: 'Step'; readonly server: string; readonly line: TraceLine }
  /** `message` is the message being handled, if the server crashed before logging a step for it. */
  | { readonly _tag: 'Crash'; readonly server: string; readonly message: Message | undefined }

/** Returns the steps of one scenario command, followed by the crashes that the command caused. */
const eventsOf = (
  { cluster }: RunMoment,
  before: RunMoment['cluster'] | undefined,
): readonly Event[] => {
  const lines = cluster.lines.slice(before?.lines.length ?? 0)
  const crashed = cluster.constants.servers.filter(
    (id) => before?.nodes[id]?.up === true && cluster.nodes[id]?.up === false,
  )
  return [
    ...lines.map((line): Event => ({ _tag: 'Step', server: line.server, line })),
    ...crashed.map((server): Event => {
      const consumed = before?.inFlight.find(
        (m) => m.dest === server && !cluster.inFlight.includes(m),
      )
      return { _tag: 'Crash', server, message: lines.length === 0 ? consumed : undefined }
    }),
  ]
}

/** Serializes a message with sorted keys, so that equal messages produce equal strings. */
const keyOf = (message: Message | ObservedMessage): string =>
  JSON.stringify(Object.entries(message).sort(([a], [b]) => (a < b ? -1 : 1)))

const labelOf = (m: ObservedMessage): string => {
  if (!('type' in m)) return ''
  switch (m.type) {
    case 'RequestVoteRequest':
      return `RequestVote, term ${m.term ?? '?'}`
    case 'PreVoteRequest':
      return `PreVote, term ${m.term ?? '?'}`
    case 'TimeoutNowRequest':
      return 'TimeoutNow'
    case 'PreVoteResponse':
      return m.voteGranted === true ? 'pre-vote granted' : 'pre-vote denied'
    case 'RequestVoteResponse':
      return m.voteGranted === true ? 'vote granted' : 'vote denied'
    case 'AppendEntriesRequest': {
      const first = (m.prevLogIndex ?? 0) + 1
      const last = first + (m.entries?.length ?? 0) - 1
      const content =
        last < first ? 'heartbeat' : first === last ? `entry ${first}` : `entries ${first}-${last}`
      return `${content}, commit ${m.leaderCommit ?? '?'}`
    }
    case 'AppendEntriesResponse':
      return m.success ? `match ${m.matchIndex ?? '?'}` : 'rejected'
    case 'InstallSnapshotRequest':
      return `snapshot to ${m.lastIncludedIndex ?? '?'}, chunk ${(m.offset ?? 0) + 1}`
    case 'InstallSnapshotResponse':
      return m.done === true
        ? `has entries to ${m.lastIncludedIndex ?? '?'}`
        : `chunks received: ${m.offset ?? '?'}`
  }
}

const boxOf = ({ term = 0, configuration }: ObservedEntry): DiagramEntry => ({
  term,
  membership: configuration !== undefined,
})

const logAfter = (
  before: readonly DiagramEntry[],
  { logTail, log }: ObservedState,
): readonly DiagramEntry[] =>
  logTail === undefined
    ? (log?.map(boxOf) ?? before)
    : [...before.slice(0, logTail.from - 1), ...logTail.entries.map(boxOf)]

/** Returns the annotations for a step that starts a pre-vote or an election. */
const campaignNote = (
  names: readonly string[],
  { currentTerm }: ObservedState,
): readonly string[] => {
  const isTransfer = names.includes('HandleTimeoutNowRequest') && currentTerm !== undefined
  const startsElection =
    names.includes('Timeout') || names.includes('BecomeCandidate') || isTransfer
  return [
    ...(names.includes('BecomePreCandidate') ? ['pre-candidate'] : []),
    ...(startsElection ? [`candidate, term ${currentTerm ?? '?'}`] : []),
  ]
}

const braces = (servers: readonly string[] | undefined): string => `{${servers?.join(' ') ?? '?'}}`

/** Returns an annotation for the last configuration entry that a step appends, if any. */
const configurationNote = ({ logTail, log }: ObservedState): readonly string[] => {
  const written = (logTail?.entries ?? log ?? []).flatMap(
    ({ configuration }) => configuration ?? [],
  )
  const last = written.at(-1)
  if (last === undefined) return []
  const joint = (last.newVoters ?? []).length > 0 ? `+${braces(last.newVoters)}` : ''
  const learners = (last.learners ?? []).length > 0 ? ` learners ${braces(last.learners)}` : ''
  return [`${braces(last.voters)}${joint}${learners}`]
}

/** Fixed annotations, keyed by action name. */
const NOTES: Readonly<Record<string, string>> = {
  TransferLeadership: 'starts transfer',
  AbortTransfer: 'aborts transfer',
  StartRound: 'starts catch-up',
  LeaderContactLapsed: 'leader contact lost',
  QuorumContactLapsed: 'quorum lost',
}

/** Returns a short description of a step, or an empty string if the step needs no annotation. */
const noteOf = (line: TraceLine): string => {
  const { state = {}, sent = [], args } = line
  const names = namesOf(line)
  const granted = sent.some((m) => 'voteGranted' in m && m.voteGranted)
  const isPreVote = names.includes('HandlePreVoteRequest')
  const steppedDown = state.role === 'Follower' && !names.includes('Restart')
  return [
    ...(names.includes('Restart') ? ['restarts'] : []),
    ...names.flatMap((name) => NOTES[name] ?? []),
    ...campaignNote(names, state),
    ...(names.includes('UpdateTerm') ? [`term ${state.currentTerm ?? '?'}`] : []),
    ...(steppedDown ? ['follower'] : []),
    ...(granted && !isPreVote ? [`votes for ${line.message?.source ?? '?'}`] : []),
    ...(state.role === 'Leader' ? ['leader'] : []),
    ...(names.includes('ClientRequest') ? [`client: ${args?.v ?? '?'}`] : []),
    // Skip the configuration note on a follower, because its drawn log already shows the entry.
    ...(names.includes('HandleAppendEntriesRequest') ? [] : configurationNote(state)),
    ...(state.commitIndex !== undefined && state.commitIndex > 0
      ? [`commits ${state.commitIndex}`]
      : []),
  ].join(', ')
}

interface Sent {
  readonly message: ObservedMessage
  readonly row: number
  readonly receivedAt: number[]
}

/**
 * Returns the send that a received message belongs to: the first identical sent message that has
 * not been received yet. If all have been received, returns the last one, which was duplicated.
 */
const sendOf = (sends: readonly Sent[], message: Message | ObservedMessage): Sent | undefined => {
  const same = sends.filter((send) => keyOf(send.message) === keyOf(message))
  return same.find(({ receivedAt }) => receivedAt.length === 0) ?? same.at(-1)
}

const sendsOf = (events: readonly Event[]): readonly Sent[] => {
  const sends: Sent[] = []
  events.forEach((event, row) => {
    const message = event._tag === 'Step' ? event.line.message : event.message
    if (message !== undefined) sendOf(sends, message)?.receivedAt.push(row)
    if (event._tag === 'Crash') return
    for (const sent of event.line.sent ?? []) sends.push({ message: sent, row, receivedAt: [] })
  })
  return sends
}

const logIn = (events: readonly Event[], id: string): readonly DiagramEntry[] =>
  events.reduce<readonly DiagramEntry[]>(
    (log, event) =>
      event._tag === 'Step' && event.server === id ? logAfter(log, event.line.state ?? {}) : log,
    [],
  )

const notesOf = (events: readonly Event[], servers: readonly string[]): readonly ChartNote[] => {
  const logs = new Map<string, readonly DiagramEntry[]>()
  return events.map((event, row) => {
    const { server } = event
    const lane = servers.indexOf(server)
    if (event._tag === 'Crash') return { lane, row, text: 'crashes', isCrash: true, log: [] }
    const before = logs.get(server) ?? []
    const log = logAfter(before, event.line.state ?? {})
    logs.set(server, log)
    return { lane, row, text: noteOf(event.line), isCrash: false, log: log === before ? [] : log }
  })
}

/** Returns the downtime after each crash, which lasts until the server's next event. */
const downtimesOf = (events: readonly Event[]): readonly Downtime[] =>
  events.flatMap(({ _tag, server }, start) => {
    if (_tag === 'Step') return []
    const restart = events.findIndex((event, row) => row > start && event.server === server)
    return [{ server, start, end: restart < 0 ? Infinity : restart }]
  })

const withoutMessages = (event: Event): Event =>
  event._tag === 'Crash'
    ? { ...event, message: undefined }
    : { ...event, line: { server: event.line.server } }

/**
 * Returns the chart of a scenario's steps `first` through `last`, counted from 1, including any
 * crashes right after `last`. Omits messages that are sent before this range, received after it,
 * or still in flight at the end of the scenario.
 */
export const chartOf = (
  { header: { servers }, moments }: ScenarioResult,
  first: number,
  last: number,
): ScenarioChart => {
  const events = moments.flatMap((moment, k) => eventsOf(moment, moments[k - 1]?.cluster))
  const steps = events.flatMap(({ _tag }, row) => (_tag === 'Step' ? [row] : []))
  const [start, end] = [steps[first - 1] ?? events.length, steps[last] ?? events.length]
  const inFlight = new Set(moments.at(-1)?.cluster.inFlight.map(keyOf))
  // Ignore messages from before the charted range. Otherwise, the receipt of a retry could be
  // paired with an identical earlier message that was lost.
  const sends = sendsOf(events.map((event, row) => (row < start ? withoutMessages(event) : event)))
  const messages = sends.flatMap(({ message, row, receivedAt }): readonly ChartMessage[] => {
    const { source: from = '', dest: to = '' } = message
    const sent = { from, to, sentAt: row, label: labelOf(message) }
    if (receivedAt.length === 0) return inFlight.has(keyOf(message)) ? [] : [sent]
    return receivedAt.filter((at) => at < end).map((at) => ({ ...sent, receivedAt: at }))
  })
  return {
    ...layOutChart({ servers, messages, downtimes: downtimesOf(events) }, { start, end }),
    logs: servers.map((id) => logIn(events.slice(0, start), id)),
    notes: notesOf(events, servers)
      .slice(start, end)
      .filter(({ text, log }) => text !== '' || log.length > 0)
      .map((note) => ({ ...note, row: note.row - start })),
  }
}
