/** Ways to remove information from a trace without making it untrue. */
import { readFileSync } from 'node:fs'
import { LOG_FIELDS } from '../../../src/check/observed/Observation.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'

export type HeaderAndLines = readonly [TraceHeader, ...TraceLine[]]

type Removal = (trace: HeaderAndLines) => HeaderAndLines

export const readLines = (file: string, limit = Infinity): HeaderAndLines => {
  const [header = '', ...lines] = readFileSync(file, 'utf8').trim().split('\n')
  return [
    JSON.parse(header) as TraceHeader,
    ...lines.slice(0, limit).map((line) => JSON.parse(line) as TraceLine),
  ]
}

export const without = <A extends object>(given: A, ...keys: readonly string[]): A =>
  Object.fromEntries(Object.entries(given).filter(([key]) => !keys.includes(key))) as A

const fromLines =
  (change: (line: TraceLine) => TraceLine): Removal =>
  ([header, ...lines]) => [header, ...lines.map(change)]

const fromState = (...keys: readonly string[]): Removal =>
  fromLines((line) => (line.state ? { ...line, state: without(line.state, ...keys) } : line))

export const fromMessages = (...keys: readonly string[]): Removal =>
  fromLines((line) => ({
    ...line,
    ...(line.message && { message: without(line.message, ...keys) }),
    ...(line.sent && { sent: line.sent.map((message) => without(message, ...keys)) }),
  }))

export const REMOVALS = {
  options: ([header, ...lines]) => [without(header, 'options'), ...lines],
  action: fromLines((line) =>
    (line.interrupted ?? line.diskLost) ? line : without(line, 'action', 'actions', 'args'),
  ),
  message: ([header, ...lines]) => [
    without(header, 'complete'),
    ...lines.map((line) => without(line, 'message', 'shortened')),
  ],
  sent: fromLines((line) => (line.interrupted ? line : without(line, 'sent'))),
  votedFor: fromState('votedFor'),
  role: fromState('role'),
  commitIndex: fromState('commitIndex'),
  snapshot: fromState('snapshot'),
  log: fromState(...LOG_FIELDS),
  'received fields': fromLines((line) =>
    line.message
      ? { ...line, message: without(line.message, 'entries', 'leaderCommit', 'voteGranted') }
      : line,
  ),
  term: fromMessages('term'),
  prevLogIndex: fromMessages('prevLogIndex'),
  entries: fromMessages('entries'),
  leaderCommit: fromMessages('leaderCommit'),
  matchIndex: fromMessages('matchIndex'),
} satisfies Readonly<Record<string, Removal>>
