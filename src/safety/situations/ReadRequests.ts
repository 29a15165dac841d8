/**
 * Recognizes the reads that a leader must not serve yet, or not at all (dissertation §6.4). A read
 * counts only once a quorum has responded, because even a faulty leader may wait that long.
 */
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

/** Reads each step of a leader in one term, given whether a read begins in it. */
type TermRecognizer = (step: MonitoredStep, begins: boolean) => void

const lacksCommit = ({ state }: MonitoredStep, index = 0): LoggedTruth =>
  less(state.commitIndex, index, 'state.commitIndex')

/** Returns the follower whose AppendEntries response from the current term the leader receives. */
const responderIn = ({ message: m, leaderTerm }: MonitoredStep): string | undefined =>
  m?.type === 'AppendEntriesResponse' && m.term === leaderTerm ? m.source : undefined

const formQuorum = (context: RecognizerContext, servers: ReadonlySet<string>): LoggedTruth =>
  withVoters(context, (voters) => isQuorum(voters, (id) => servers.has(id)))

const createNewLeaderRecognizer = (context: RecognizerContext, term: number): TermRecognizer => {
  const { monitor, count } = context
  // For each follower, the unanswered requests from before the first read, which cannot confirm it.
  const unanswered = new Map<string, number>()
  const addUnanswered = (id: string, n: number) => unanswered.set(id, (unanswered.get(id) ?? 0) + n)
  let showsRequests = true
  let responders: Set<string> | undefined
  return (step, begins) => {
    const isEarly = lacksCommit(step, logOf(monitor.logs, term).inherited?.index)
    if (isEarly === false) return
    const responder = responderIn(step)
    if (responder !== undefined) {
      if (knownLess(0, unanswered.get(responder))) addUnanswered(responder, -1)
      else if (responders !== undefined && step.message?.success !== false) {
        responders.add(responder)
        count(
          'read-on-new-leader',
          isEarly,
          showsRequests || 'sent',
          formQuorum(context, responders),
        )
      }
    }
    if (begins) responders ??= new Set([step.server.id])
    if (responders !== undefined) return
    showsRequests &&= step.showsSent
    for (const { type, dest } of step.sent)
      if (type === 'AppendEntriesRequest' && dest !== undefined) addUnanswered(dest, 1)
  }
}

const createDeposedLeaderRecognizer = (
  context: RecognizerContext,
  term: number,
): TermRecognizer => {
  const { monitor, count } = context
  let wouldBeStale: LoggedTruth = false
  let responders = new Set<string>()
  return (step, begins) => {
    const responder = responderIn(step)
    if (wouldBeStale !== false && responder !== undefined && step.message?.success !== false) {
      // A quorum had left the term before the read began, so one of these responses is older than the read.
      responders.add(responder)
      count('stale-confirmation', wouldBeStale, formQuorum(context, responders))
    }
    if (!begins) return
    const latest = monitor.committedByLeader
    responders = new Set([step.server.id])
    wouldBeStale = all(
      // Until its first commit, even a leader that never confirms its reads makes them wait.
      not(lacksCommit(step, logOf(monitor.logs, term).firstOwn)),
      monitor.order === 'real-time'
        ? knownLess(term, latest?.term) && lacksCommit(step, latest?.index)
        : 'order',
    )
  }
}

const beginsRead = (
  { monitor }: RecognizerContext,
  { line, actions }: MonitoredStep,
): LoggedTruth =>
  (line.reads?.begun?.length ?? 0) > 0 ||
  actions.includes('ServeLeaseRead') ||
  (!monitor.logged.reads && actions.includes('BeginReadRound') && 'reads')

export const createReadRecognizer = (context: RecognizerContext): Recognizer => {
  let ledTerm: number | undefined
  let recognizers: readonly TermRecognizer[] = []
  return (step) => {
    const { state, leaderTerm: term } = step
    const begins = all(
      beginsRead(context, step),
      equal(state.role, 'Leader', 'state.role'),
      shown(term, 'state.currentTerm'),
    )
    if (typeof begins === 'string') {
      context.count('read-on-new-leader', begins)
      context.count('stale-confirmation', begins)
    }
    if (term === undefined) return
    if (term !== ledTerm) {
      ledTerm = term
      recognizers = [
        createNewLeaderRecognizer(context, term),
        createDeposedLeaderRecognizer(context, term),
      ]
    }
    for (const recognize of recognizers) recognize(step, begins === true)
  }
}
