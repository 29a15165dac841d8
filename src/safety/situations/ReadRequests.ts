/** Recognizes the reads that a leader must not serve yet, or not at all (dissertation §6.4). */
import { logOf } from '../LeaderLogs.ts'
import type { MonitoredStep } from '../MonitoredStep.ts'
import { knownLess } from '../Unknown.ts'
import { isQuorum } from '../Voters.ts'
import {
  all,
  equal,
  less,
  type LoggedTruth,
  not,
  type Recognizer,
  type RecognizerContext,
  shown,
  withVoters,
} from './Recognizer.ts'

/** The latest read on a leader that may be deposed. */
interface DeposedRead {
  readonly term: number
  readonly wouldBeStale: LoggedTruth
  /** The leader, and the followers whose responses have arrived since the read began. */
  readonly responders: Set<string>
}

/** Counts the beginning of a read. Returns the read if its leader may be deposed. */
const recognizeBeginning = (
  { monitor, count }: RecognizerContext,
  { state, server, leaderTerm: term }: MonitoredStep,
  isLogged: LoggedTruth,
): DeposedRead | undefined => {
  const leads = all(
    isLogged,
    equal(state.role, 'Leader', 'state.role'),
    shown(term, 'state.currentTerm'),
  )
  if (leads !== true || term === undefined) {
    count('read-on-new-leader', leads)
    count('read-on-deposed-leader', leads)
    count('stale-confirmation', leads)
    return undefined
  }
  const { inherited, firstOwn } = logOf(monitor.logs, term)
  const lacksCommit = (index = 0) => less(state.commitIndex, index, 'state.commitIndex')
  const latest = monitor.committedByLeader
  const wouldBeStale = all(
    // Until its first commit, even a leader that never confirms its reads makes them wait.
    not(lacksCommit(firstOwn)),
    monitor.order === 'real-time'
      ? knownLess(term, latest?.term) && lacksCommit(latest?.index)
      : 'order',
  )
  count('read-on-new-leader', lacksCommit(inherited?.index))
  count('read-on-deposed-leader', wouldBeStale)
  return wouldBeStale ? { term, wouldBeStale, responders: new Set([server.id]) } : undefined
}

const beginsRead = (
  { monitor }: RecognizerContext,
  { line, actions }: MonitoredStep,
): LoggedTruth =>
  (line.reads?.begun?.length ?? 0) > 0 ||
  actions.includes('ServeLeaseRead') ||
  (!monitor.logged.reads && actions.includes('BeginReadRound') && 'reads')

export const createReadRecognizer = (context: RecognizerContext): Recognizer => {
  const { count } = context
  let read: DeposedRead | undefined
  return (step) => {
    const begins = beginsRead(context, step)
    if (begins !== false) {
      read = recognizeBeginning(context, step, begins)
      return
    }
    const { message: m, leaderTerm: term } = step
    if (read === undefined || read.term !== term || m?.type !== 'AppendEntriesResponse') return
    if (m.term !== term || m.success === false || m.source === undefined) return
    // A quorum had left the term before the read began, so one of these responses is older than the read.
    const responders = read.responders.add(m.source)
    count(
      'stale-confirmation',
      read.wouldBeStale,
      withVoters(context, (voters) => isQuorum(voters, (id) => responders.has(id))),
    )
  }
}
