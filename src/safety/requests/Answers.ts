/** The rule that no request is answered twice. */
import type { ObservedEntry } from '../../trace/Observed.ts'
import { valueFor, withValue } from '../ByServer.ts'
import { locationOf } from '../Findings.ts'
import type { MonitoredStep } from '../MonitoredStep.ts'
import type { MonitorState, ServerFacts } from '../MonitorState.ts'
import { plus, times } from './Arrivals.ts'
import type { ResultContext } from './ResultContext.ts'

const byCommand = (entries: readonly ObservedEntry[]) =>
  Map.groupBy(entries, (entry) =>
    (entry.configuration ?? entry.registration) ? null : entry.value,
  )

/** Returns a function that counts the entries of a server's initial log that a result may be about. */
const initialRequests = ({ header }: MonitorState, server: ServerFacts) => {
  const { log, logTail } = header.initial?.[server.id] ?? {}
  const entries = log ?? logTail?.entries ?? []
  const open = Math.max(0, (server.logLength ?? Infinity) - server.commitIndex)
  const all = byCommand(entries)
  const uncommitted = byCommand(entries.slice(Math.max(0, entries.length - open)))
  const unknown = (uncommitted.get(undefined)?.length ?? 0) + Math.max(0, open - entries.length)
  return (command: string, isFailure: boolean): number =>
    unknown + ((isFailure ? uncommitted : all).get(command)?.length ?? 0)
}

/** Returns a function that checks a result. It returns true if the request is known to have arrived on that server. */
export const createAnswerCheck = ({ monitor, agenda, arrivals }: ResultContext) => {
  const { initial = {} } = monitor.header
  const beganEarlier = Object.values(initial).some(({ currentTerm = 0 }) => currentTerm > 0)
  const earlier = new Map(
    Array.from(monitor.servers.values(), (it) => [it, initialRequests(monitor, it)]),
  )
  /** True once a server has answered a request that did not arrive there, as a leader may after forwarding. */
  let answersForOthers = false
  return (step: MonitoredStep, command: string, isFailure: boolean): boolean => {
    const { id } = step.server
    const [tally, at] = [arrivals.tallyNamed(command), locationOf(step.at)]
    // The request may have arrived before the trace began, and its result then says nothing about a retry.
    const excused = valueFor(tally.answeredEarlier, id) ?? 0
    const isInitial = excused < (earlier.get(step.server)?.(command, isFailure) ?? 0)
    if (isInitial) tally.answeredEarlier = withValue(tally.answeredEarlier, id, excused + 1)
    if (isInitial || (beganEarlier && tally.arrived.count === 0)) return false
    const unanswered = valueFor(tally.unanswered, id)
    if (unanswered === undefined) answersForOthers = true
    else tally.unanswered = withValue(tally.unanswered, id, unanswered - 1)
    const { previous } = (tally.answered = plus(tally.answered, at))
    let isSurplus = false
    agenda.settle('AnsweredAtMostOnce', step, at, (horizon) => {
      const { shown = '', arrived, answered } = tally
      if (arrived.count === 0 && !arrivals.isComplete) return { gap: 'arrivals' }
      // An attempt that waits in vain on another server must not make up for a second answer on this one.
      isSurplus ||= horizon !== 'line' && (valueFor(tally.unanswered, id) ?? 0) < 0
      if (answered.count > arrived.count) {
        const describe = (arrival: string) =>
          [
            `The command ${shown} was answered ${times(answered)}, but ${arrival}.`,
            previous,
          ] as const
        return arrivals.checkExcess(tally, { describe, at, mayPrecedeTrace: beganEarlier }, horizon)
      }
      if ((unanswered ?? 1) > 0 || (horizon !== 'line' && !isSurplus)) return true
      if (answersForOthers) return 'otherServer'
      const message = `${id} answered the command ${shown} more often than it arrived there.`
      return { evidence: () => [message, previous, at], unless: 'otherServer' }
    })
    return unanswered !== undefined
  }
}
