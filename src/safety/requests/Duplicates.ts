/** The rules that no request is executed twice (§8, dissertation §6.3), or answered twice. */
import { hashOfText } from '../../trace/Digest.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import { commandOf } from '../../trace/Requests.ts'
import { valueFor, withValue } from '../ByServer.ts'
import { check, locationOf, recordGap, type TraceLocation } from '../Findings.ts'
import type { MonitoredStep } from '../MonitoredStep.ts'
import type { ServerFacts } from '../MonitorState.ts'
import { createWindow } from '../Window.ts'
import type { Horizon, RuleAttempt } from './Agenda.ts'
import { type Arrivals, plus, type RequestTally, times } from './Arrivals.ts'
import { sessionOf } from './Commands.ts'
import { createKnownEffects, type ExecutedEntry } from './Executions.ts'
import { type ResultContext, showCommand } from './ResultContext.ts'

const RULE = 'ExecutedAtMostOnce'

const judgeExecutions = (
  arrivals: Arrivals,
  tally: RequestTally,
  at: TraceLocation,
  horizon: Horizon,
): RuleAttempt => {
  const { shown, arrived, executed, failed, recovered, lastIndex } = tally
  const count = executed.count + failed.count
  if (count <= arrived.count || (count === 1 && !arrivals.isComplete)) return true
  if (count <= arrived.count + recovered) return 'lostTail'
  const describe = (arrival: string) =>
    [
      `The command ${shown === undefined ? '' : `${shown} `}of entry ${lastIndex} was executed ${times(executed)}, but ${arrival}` +
        (failed.count === 0 ? '.' : ` and definitely failed ${times(failed)}.`),
      failed.last,
      executed.previous,
      executed.last,
    ] as const
  return arrivals.judgeExcess(tally, { count, describe, at }, horizon)
}

const judgeAnswers = (
  arrivals: Arrivals,
  tally: RequestTally,
  at: TraceLocation,
  horizon: Horizon,
): RuleAttempt => {
  const { shown = '', arrived, answered } = tally
  if (answered.count <= arrived.count) return true
  if (arrived.count === 0 && !arrivals.isComplete) return { gap: 'arrivals' }
  const describe = (arrival: string) =>
    [
      `The command ${shown} was answered ${times(answered)}, but ${arrival}.`,
      answered.previous,
    ] as const
  return arrivals.judgeExcess(tally, { count: answered.count, describe, at }, horizon)
}

/** Returns the commands in a server's initial log that it may still answer. Undefined stands for any command. */
const waitingIn = (state: ObservedState, { logLength = Infinity, commitIndex }: ServerFacts) => {
  const entries = (state.log ?? state.logTail?.entries ?? []).toReversed()
  const length = Math.max(0, Math.min(logLength - commitIndex, entries.length + 1))
  return new Set(
    Array.from({ length }, (_, k) =>
      (entries[k]?.configuration ?? entries[k]?.registration) ? null : entries[k]?.value,
    ),
  )
}

/** Returns a function that counts the arrivals and the answers that a step reports. */
const createAnswerCount = ({ monitor, agenda, arrivals }: ResultContext) => {
  const { initial = {} } = monitor.header
  const beganEarlier = Object.values(initial).some(({ currentTerm = 0 }) => currentTerm > 0)
  const initiallyWaiting = new Map(
    [...monitor.servers].map(([id, server]) => [id, waitingIn(initial[id] ?? {}, server)]),
  )
  /** True once a server has answered a request that did not arrive there, as a leader may after forwarding. */
  let answersForOthers = false
  const tallyOf = (command: string): RequestTally => {
    const tally = arrivals.tallyOf(hashOfText(command))
    tally.shown ??= showCommand(command)
    return tally
  }
  const answer = (step: MonitoredStep, command: string, isFailure: boolean): void => {
    const { id } = step.server
    const [tally, at, waiting] = [tallyOf(command), locationOf(step.at), initiallyWaiting.get(id)]
    // The request may have arrived before the trace began, and its answer then says nothing about a retry.
    if (beganEarlier && (tally.arrived.count === 0 || waiting?.has(undefined))) return
    if (waiting?.delete(command) === true) return
    const unanswered = valueFor(tally.unanswered, id)
    if (unanswered === undefined) answersForOthers = true
    else tally.unanswered = withValue(tally.unanswered, id, unanswered - 1)
    const { last: previous } = tally.answered
    tally.answered = plus(tally.answered, at)
    let isSurplus = false
    agenda.settle('AnsweredAtMostOnce', step, at, (horizon) => {
      // An attempt that waits in vain on another server must not make up for a second answer on this one.
      isSurplus ||= horizon !== 'line' && (valueFor(tally.unanswered, id) ?? 0) < 0
      const inTotal = judgeAnswers(arrivals, tally, at, horizon)
      if (inTotal !== true || (unanswered ?? 1) > 0 || (horizon !== 'line' && !isSurplus))
        return inTotal
      if (answersForOthers) return 'otherServer'
      const message = `${id} answered the command ${String(tally.shown)} more often than it arrived there.`
      return { evidence: () => [message, previous, at], unless: 'otherServer' }
    })
    if (!isFailure || unanswered === undefined) return
    tally.failed = plus(tally.failed, at)
    if (tally.executed.count > 0)
      agenda.settle(RULE, step, at, (now) => judgeExecutions(arrivals, tally, at, now))
  }
  return (step: MonitoredStep): void => {
    const { results, server } = step.line
    if (step.restarts) arrivals.noteRestart(step)
    if (results === undefined) return
    const { arrived = [], succeeded = [], failed = [], unknown = [] } = results
    for (const tally of arrived.map(tallyOf)) {
      tally.arrived = plus(tally.arrived, locationOf(step.at))
      const count = valueFor(tally.unanswered, server) ?? 0
      tally.unanswered = withValue(tally.unanswered, server, count + 1)
    }
    for (const result of [...succeeded, ...unknown]) answer(step, commandOf(result), false)
    for (const command of failed) answer(step, command, true)
  }
}

export const createDuplicateCheck = (context: ResultContext) => {
  const { monitor, commands, agenda, arrivals } = context
  const { findings, servers } = monitor
  const sessions = createWindow<{ readonly index: number; readonly at: TraceLocation }>()
  /** The commands through this index arrived before the trace began. */
  const initialLength = Math.max(...[...servers.values()].map(({ logLength = 0 }) => logLength))
  const effects = createKnownEffects(commands)
  let highest = 0
  const execute = ({ index, skipped, at }: ExecutedEntry, step: MonitoredStep): void => {
    const content = commands.committedAt(index)
    effects.add(index)
    highest = Math.max(highest, index)
    if (skipped === true || content?.hash === null) return
    if (content === undefined) return recordGap(findings, [RULE], 'unknownCommands', at)
    const session = sessionOf(content)
    if (session !== undefined) {
      const first = sessions.get(session)
      check(findings, RULE, first === undefined, () => [
        `Request ${String(content.sequenceNum)} of client ${String(content.clientId)} was executed twice, in entries ${String(first?.index)} and ${index} (dissertation §6.3).`,
        first?.at,
        at,
      ])
      sessions.set(session, { index, at })
    }
    if (index <= initialLength) return
    const tally = arrivals.tallyOf(content.hash)
    tally.executed = plus(tally.executed, at)
    tally.lastIndex = index
    if (arrivals.followsLostLines(content.at)) tally.recovered++
    if (session !== undefined && tally.arrived.count === 0 && !arrivals.isComplete) return
    // A client's retry arrives just like a new request with the same command.
    if (session === undefined && tally.executed.count > 1)
      recordGap(findings, [RULE], 'sessionless', at)
    // The entry is committed, so its arrival cannot be in the server's next step. That of a retry could be.
    agenda.settle(RULE, step, at, (now) => judgeExecutions(arrivals, tally, at, now), 'step')
  }
  const finish = (): void => {
    const applied = [...servers.values()].map(({ lastApplied }) => lastApplied?.index ?? 0)
    if (effects.lastUnknown(Math.max(highest, ...applied)) > 0)
      recordGap(findings, [RULE], 'applied')
  }
  const isExecuted = (session: number): boolean => sessions.get(session) !== undefined
  return { add: createAnswerCount(context), execute, isExecuted, finish }
}
