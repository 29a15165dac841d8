/** Formats logs, configurations, and messages for reports and narration, with the field names of Figure 2. */
import { match } from 'ts-pattern'
import { type Configuration, isJoint } from '../raft/Configuration.ts'
import {
  type Entry,
  isConfigurationEntry,
  isRegistration,
  isSessionRequest,
  type Log,
  contentOf,
} from '../raft/Log.ts'
import type { AppendEntriesRequest, Message } from '../raft/Message.ts'
import type { Index, ServerId, Term } from '../raft/Scalars.ts'

/** Formats a set of servers as `{s1 s2}`. */
export const showServers = (servers: readonly ServerId[]): string => `{${servers.join(' ')}}`

/** Formats a configuration as `{voters}`, or `{old}+{new}` if joint, followed by any learners. */
export const showConfiguration = (configuration: Configuration): string => {
  const { voters, newVoters, learners } = configuration
  const joint = isJoint(configuration) ? `+${showServers(newVoters)}` : ''
  return `${showServers(voters)}${joint}${learners.length === 0 ? '' : ` learners ${showServers(learners)}`}`
}

const showContent = (entry: Entry): string => {
  if (isConfigurationEntry(entry)) return showConfiguration(entry.configuration)
  if (isRegistration(entry)) return 'registration'
  if (isSessionRequest(entry)) return `${entry.value}(${entry.clientId}.${entry.sequenceNum})`
  return entry.value ?? 'no-op'
}

const showEntry = (entry: Entry): string => `${entry.term}:${showContent(entry)}`

const showEntries = (entries: readonly Entry[]): string => entries.map(showEntry).join(' ')

/** Formats a log as its snapshot, if any, followed by each entry as `term:command`. */
export const showLog = (log: Log): string => {
  const { index, entries } = contentOf(log)
  const covered = index === 0 ? [] : [`snapshot up to ${index}`]
  return `[${[...covered, ...(entries.length === 0 ? [] : [showEntries(entries)])].join(', ')}]`
}

/** Formats an inclusive range of log indexes as `entry 3` or `entries 3 to 5`. */
export const showRange = (from: Index, to: Index): string =>
  from === to ? `entry ${from}` : `entries ${from} to ${to}`

/** Formats the index and term of a log's last entry, which elections compare (§5.4.1). */
export const showLastEntry = (index: Index, term: Term): string =>
  index === 0 ? 'empty log' : `lastLogIndex ${index}, lastLogTerm ${term}`

const showPrevious = (index: Index, term: Term): string =>
  index === 0 ? 'prevLogIndex 0' : `prevLogIndex ${index}, prevLogTerm ${term}`

/** Formats entries that start at index `from`, as in `entries 3 to 4 [1:x 2:y]`. */
export const showEntriesAt = (entries: readonly Entry[], from: Index): string =>
  `${showRange(from, from + entries.length - 1)} [${showEntries(entries)}]`

const showRequestEntries = ({ entries, prevLogIndex }: AppendEntriesRequest): string =>
  entries.length === 0 ? 'no entries' : showEntriesAt(entries, prevLogIndex + 1)

/** Formats a number of snapshot chunks. */
export const showChunkCount = (count: number): string =>
  count === 0 ? 'no chunks' : count === 1 ? '1 chunk' : `${count} chunks`

const showReadRound = (round: number): string => (round === 0 ? '' : `, read round ${round}`)

/** Formats a message on one line, without its sender and recipient. */
export const showMessage = (message: Message): string =>
  match(message)
    .with({ type: 'RequestVoteRequest' }, (m) => {
      const transfer = m.leadershipTransfer ? ', for a leadership transfer' : ''
      return `RequestVote, term ${m.term}, ${showLastEntry(m.lastLogIndex, m.lastLogTerm)}${transfer}`
    })
    .with(
      { type: 'PreVoteRequest' },
      (m) => `PreVote for term ${m.term}, ${showLastEntry(m.lastLogIndex, m.lastLogTerm)}`,
    )
    .with({ type: 'PreVoteResponse' }, ({ voteGranted, term }) =>
      voteGranted ? `pre-vote granted for term ${term}` : `pre-vote denied, term ${term}`,
    )
    .with({ type: 'TimeoutNowRequest' }, ({ term }) => `TimeoutNow, term ${term}`)
    .with(
      { type: 'RequestVoteResponse' },
      ({ voteGranted, term }) => `vote ${voteGranted ? 'granted' : 'denied'}, term ${term}`,
    )
    .with(
      { type: 'AppendEntriesRequest' },
      (m) =>
        `AppendEntries, term ${m.term}, ${showPrevious(m.prevLogIndex, m.prevLogTerm)}, ${showRequestEntries(m)}, leaderCommit ${m.leaderCommit}${showReadRound(m.readRound)}`,
    )
    .with({ type: 'AppendEntriesResponse' }, (m) => {
      const termHint = m.conflictTerm === 0 ? '' : `, conflictTerm ${m.conflictTerm}`
      const hint = m.conflictIndex === 0 ? '' : `${termHint}, conflictIndex ${m.conflictIndex}`
      return m.success
        ? `AppendEntries accepted, term ${m.term}, matchIndex ${m.matchIndex}${showReadRound(m.readRound)}`
        : `AppendEntries rejected, term ${m.term}${hint}${showReadRound(m.readRound)}`
    })
    .with({ type: 'InstallSnapshotRequest' }, (m) => {
      const chunk = `chunk ${m.offset + 1}${m.done ? ', done' : ''}`
      return `InstallSnapshot, term ${m.term}, lastIncludedIndex ${m.lastIncludedIndex}, lastIncludedTerm ${m.lastIncludedTerm}, ${chunk}`
    })
    .with({ type: 'InstallSnapshotResponse' }, (m) => {
      const progress = m.done ? 'done' : `${showChunkCount(m.offset)} received`
      return `InstallSnapshot response, term ${m.term}, lastIncludedIndex ${m.lastIncludedIndex}, ${progress}`
    })
    .exhaustive()

const showPayload = (m: Message): string => {
  if (m.type === 'InstallSnapshotRequest') return 'a snapshot chunk'
  return 'entries' in m && m.entries.length > 0 ? 'unacknowledged entries' : 'a heartbeat'
}

/** Summarizes a leader's requests to its peers. Only one without entries is a heartbeat (§5.2). */
export const showBroadcast = (sent: readonly Message[]): string => {
  const payloads = [...new Set(sent.map(showPayload))]
  if (payloads.every((payload) => payload === 'a heartbeat')) return 'heartbeats'
  const list = new Intl.ListFormat('en-US')
  const recipientsOf = (payload: string): string =>
    list.format(sent.filter((m) => showPayload(m) === payload).map(({ dest }) => dest))
  return list.format(payloads.map((payload) => `${payload} to ${recipientsOf(payload)}`))
}
