/** Draws a short run as a message chart in plain text, with one lane per server and one row per step. */
import { observedLastIndex } from '../check/observed/Observation.ts'
import { withoutPadding } from '../fuzz/CommandPadding.ts'
import {
  asRequested,
  forwarderOf,
  hasNoInput,
  isClientStep,
  lostMessageOf,
} from '../fuzz/Transcript.ts'
import type { ObservedMessage, ObservedState } from '../trace/Observed.ts'
import { namesOf, type TraceLine } from '../trace/RaftTrace.ts'
import { commandOf, servedIds } from '../trace/Requests.ts'
import { abbreviate } from './Format.ts'

const LANE_WIDTH = 4
/** The number of log terms that a row shows, counted from the end of the log. */
const MAX_TERMS = 8

const showTerms = (entries: readonly { readonly term?: number }[]): string => {
  const terms = entries.slice(-MAX_TERMS).map(({ term }) => term ?? '?')
  return `[${entries.length > MAX_TERMS ? '.. ' : ''}${terms.join(' ')}]`
}

const fieldsOf = (
  fields: Readonly<Record<string, string | number | undefined>>,
): readonly string[] =>
  Object.entries(fields).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name} ${value}`],
  )

const showMessage = (m: ObservedMessage): string => {
  const name =
    'type' in m ? m.type.replace(/Request$/, '').replace(/Response$/, ' response') : 'Forward'
  const position = (index?: number, term?: number) =>
    index === undefined ? undefined : [index, term].filter((n) => n !== undefined).join('@')
  const isAccepted = m.voteGranted ?? m.success
  const details = [
    ...fieldsOf({ term: m.term }),
    ...(isAccepted === undefined ? [] : [isAccepted ? 'yes' : 'no']),
    ...fieldsOf({
      last: position(m.lastLogIndex ?? m.lastIncludedIndex, m.lastLogTerm ?? m.lastIncludedTerm),
      prev: position(m.prevLogIndex, m.prevLogTerm),
      entries: m.entries?.length ? showTerms(m.entries) : undefined,
      commit: m.leaderCommit,
      match: isAccepted === true ? m.matchIndex : undefined,
    }),
  ]
  return details.length === 0 ? name : `${name} (${details.join(', ')})`
}

const summaryOf = (state: ObservedState): readonly string[] => {
  const { role, currentTerm, votedFor, log, lastLogIndex, snapshot, commitIndex } = state
  return [
    ...(role === undefined ? [] : [role]),
    ...fieldsOf({
      term: currentTerm,
      vote: votedFor === null ? 'none' : votedFor,
      snapshot: snapshot?.lastIncludedIndex,
      log: log === undefined ? lastLogIndex : showTerms(log),
      commit: commitIndex,
    }),
  ]
}

const INITIAL_STATE: ObservedState = {
  role: 'Follower',
  currentTerm: 0,
  votedFor: null,
  commitIndex: 0,
  log: [],
  snapshot: { lastIncludedIndex: 0 },
}

/** Returns the ID of the session that a step opens, which is the index of its entry (dissertation §6.3). */
const openedSession = ({ state = {} }: TraceLine, before: ObservedState): number | undefined => {
  const last = (state.log ?? state.logTail?.entries)?.at(-1)
  const index = observedLastIndex(state, before.snapshot?.lastIncludedIndex)
  return last?.registration && index !== observedLastIndex(before) ? index : undefined
}

/** Formats the input of a step that receives no message, with a label for each number. */
const showLocalInput = (line: TraceLine, before: ObservedState): string => {
  const [action = 'step'] = namesOf(line)
  const isHeartbeat = /^(AppendEntries|InstallSnapshot)$/.test(action) && line.args === undefined
  if (isHeartbeat) return 'Heartbeat timeout'
  const { c, n, N, v, ...others } = line.args ?? {}
  const command = v === undefined ? [] : [withoutPadding(v)]
  const numbers = fieldsOf({
    client: action === 'RegisterClient' ? openedSession(line, before) : c,
    [action === 'SessionRequest' ? 'request' : 'count']: n,
    index: N,
    length: v === command[0] ? undefined : v?.length,
  })
  const name = [action, ...command, ...Object.values(others)].join(' ')
  return numbers.length === 0 ? name : `${name} (${numbers.join(', ')})`
}

const showStep = (line: TraceLine, before: ObservedState): string => {
  const { message, state = before } = line
  const shortened = line.shortened === true ? ', shortened' : ''
  const input = message ? showMessage(message) + shortened : showLocalInput(line, before)
  const known = summaryOf(before)
  const isNewTerm = state.currentTerm !== before.currentTerm
  const { begun = [], refused = [] } = line.reads ?? {}
  const { arrived = [], succeeded = [], failed = [], unknown = [] } = line.results ?? {}
  const changes = [
    ...summaryOf(state).filter(
      (part) => !known.includes(part) || (isNewTerm && /^vote (?!none$)/.test(part)),
    ),
    ...begun.map((id) => `read ${id} begun`),
    ...servedIds(line.reads).map((id) => `read ${id} served`),
    ...refused.map((id) => `read ${id} refused`),
    // The input already shows a command that a leader appends as it arrives.
    ...arrived
      .filter((command) => command !== line.args?.v)
      .map((command) => `${withoutPadding(command)} arrived`),
    ...succeeded.map((result) => `${withoutPadding(commandOf(result))} succeeded`),
    ...failed.map((command) => `${withoutPadding(command)} failed`),
    ...unknown.map((command) => `${withoutPadding(command)} has an unknown outcome`),
  ]
  const crash =
    line.interrupted === true && line.action !== 'Restart' ? ', cut short by a crash' : ''
  return `${input}${crash}${changes.length === 0 ? '' : `: ${changes.join(', ')}`}`
}

/** Returns a line with the client's request or the forwarding message that only its note has. */
const withClientInput = (line: TraceLine): TraceLine => {
  const source = forwarderOf(line)
  if (source !== undefined) return { ...line, message: { source } }
  return isClientStep(line) ? asRequested(line) : line
}

/** Draws an arrow from the sender's lane to the server's, or a star for a step without a message. */
const drawLanes = (servers: readonly string[], { server, message }: TraceLine): string => {
  const to = LANE_WIDTH * servers.indexOf(server)
  const from = message?.source === undefined ? to : LANE_WIDTH * servers.indexOf(message.source)
  return Array.from({ length: LANE_WIDTH * (servers.length - 1) + 1 }, (_, column) => {
    if (column === to) return from === to ? '*' : '><'.charAt(Number(from > to))
    if (column === from) return '+'
    if (column > Math.min(from, to) && column < Math.max(from, to)) return '-'
    return column % LANE_WIDTH === 0 ? '|' : ' '
  }).join('')
}

const showRow = (number: string, lanes: string, text: string): string =>
  `${number.padStart(4)}  ${lanes}   ${abbreviate(text, 160)}`

/** Returns the row for a lost message, whose arrow ends in an x. */
const showLoss = (servers: readonly string[], message: ObservedMessage): string => {
  const arrow = drawLanes(servers, { server: message.dest ?? '', message })
  return showRow('', arrow.replace(/[<>]/, 'x'), `${showMessage(message)} is lost`)
}

/**
 * Returns a heading and one row for each line from index `start` on. A row has the line's number in the
 * trace file, its input, and the variables that it changed. A message appears when it is received. If a
 * gallery test lost it on purpose, it gets a row without a number after the line that sent it.
 */
export const showTextChart = (
  servers: readonly string[],
  lines: readonly TraceLine[],
  start: number,
): readonly string[] => {
  const states = new Map<string, ObservedState>()
  const rows = lines.map(withClientInput).map((line, k) => {
    const before = states.get(line.server) ?? INITIAL_STATE
    // The state of a step that was split into several lines is complete only on the last of them.
    const next = lines[k + 1]
    const isPartial = next?.server === line.server && hasNoInput(next) && !line.state?.role
    const state = isPartial ? before : (line.state ?? before)
    states.set(line.server, state)
    const lost = lostMessageOf(line)
    return [
      showRow(String(k + 2), drawLanes(servers, line), showStep({ ...line, state }, before)),
      ...(lost === undefined ? [] : [showLoss(servers, lost)]),
    ]
  })
  const heading = servers.map((id) => id.slice(0, LANE_WIDTH - 1).padEnd(LANE_WIDTH)).join('')
  return [`line  ${heading.trimEnd()}`, ...rows.slice(start).flat()]
}
