/** The rule that no request is executed twice (§8, dissertation §6.3). */
import { check, locationOf, recordGap, type TraceLocation } from '../Findings.ts'
import type { MonitoredStep } from '../MonitoredStep.ts'
import { createWindow } from '../Window.ts'
import type { Horizon, RuleAttempt } from './Agenda.ts'
import { type Arrivals, plus, type RequestTally, times } from './Arrivals.ts'
import { sessionOf } from './Commands.ts'
import { createKnownEffects, type ExecutedEntry } from './Executions.ts'
import type { ResultContext } from './ResultContext.ts'

const RULE = 'ExecutedAtMostOnce'

const checkExecutions = (
  arrivals: Arrivals,
  tally: RequestTally,
  at: TraceLocation,
  horizon: Horizon,
): RuleAttempt => {
  const { shown, arrived, executed, failed, recovered, lastIndex } = tally
  const count = executed.count + failed.count
  if (count <= arrived.count || (count === 1 && !arrivals.isComplete)) return true
  // A follower may have forwarded the command, and then lost the line with its arrival.
  const mayBeForwarded = count === 1 && arrivals.mayHaveLost(at, horizon)
  if (mayBeForwarded || count <= arrived.count + recovered) return 'lostTail'
  const describe = (arrival: string) =>
    [
      `The command ${shown === undefined ? '' : `${shown} `}of entry ${lastIndex} was executed ${times(executed)}, but ${arrival}` +
        (failed.count === 0 ? '.' : ` and definitely failed ${times(failed)}.`),
      failed.last,
      executed.previous,
      executed.last,
    ] as const
  return arrivals.checkExcess(tally, { describe, at }, horizon)
}

export const createDuplicateCheck = ({ monitor, commands, agenda, arrivals }: ResultContext) => {
  const { findings, servers } = monitor
  const sessions = createWindow<{ readonly index: number; readonly at: TraceLocation }>()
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
    if (index <= arrivals.initialLength) return
    const tally = arrivals.tallyOf(content.hash)
    tally.executed = plus(tally.executed, at)
    tally.lastIndex = index
    if (arrivals.followsLostLines(content.at)) tally.recovered++
    if (session !== undefined && tally.arrived.count === 0 && !arrivals.isComplete) return
    // A client's retry arrives just like a new request with the same command.
    if (session === undefined && tally.executed.count > 1)
      recordGap(findings, [RULE], 'sessionless', at)
    // The entry is committed, so its arrival cannot be in the server's next step. That of a retry could be.
    agenda.settle(RULE, step, at, (now) => checkExecutions(arrivals, tally, at, now), 'step')
  }
  /** Counts a definite failure on the server where its request arrived. */
  const fail = (step: MonitoredStep, command: string): void => {
    const [tally, at] = [arrivals.tallyNamed(command), locationOf(step.at)]
    tally.failed = plus(tally.failed, at)
    if (tally.executed.count > 0)
      agenda.settle(RULE, step, at, (now) => checkExecutions(arrivals, tally, at, now))
  }
  const finish = (): void => {
    const applied = [...servers.values()].map(({ lastApplied }) => lastApplied?.index ?? 0)
    if (effects.lastUnknown(Math.max(highest, ...applied)) > 0)
      recordGap(findings, [RULE], 'applied')
  }
  const isExecuted = (session: number): boolean => sessions.get(session) !== undefined
  return { execute, fail, isExecuted, finish }
}
