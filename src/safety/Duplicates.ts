/** The rule that no request is executed twice (§8, dissertation §6.3). */
import { hashOfText } from '../trace/Digest.ts'
import { allCausesRead } from './Agenda.ts'
import type { ExecutionListener } from './Executions.ts'
import { assuming, check, locationOf, recordGap, type TraceLocation } from './Findings.ts'
import type { MonitoredStep } from './MonitoredStep.ts'
import { type ResultContext, showCommand } from './ResultContext.ts'
import { createHashWindow, createWindow } from './Window.ts'

const RULE = 'ExecutedAtMostOnce'

/** The requests with one command. Each arrival pays for one execution or one definite failure. */
interface Tally {
  arrived: number
  executed: number
  failed: number
  /** The command, as a message shows it. It is known once it has arrived. */
  shown?: string
  arrivedAt?: TraceLocation
  failedAt?: TraceLocation
  /** The lines of the last two executions. */
  executedAt: readonly TraceLocation[]
  lastIndex: number
}

const times = (count: number): string => (count === 1 ? 'once' : `${count} times`)

const describe = ({ shown, arrived, executed, failed, lastIndex }: Tally): string =>
  `The command ${shown === undefined ? '' : `${shown} `}of entry ${lastIndex} was executed ${times(executed)}, but ` +
  (arrived === 0 ? 'never arrived' : `arrived ${times(arrived)}`) +
  (failed === 0 ? '.' : ` and definitely failed ${times(failed)}.`)

export const createDuplicateCheck = ({ monitor, commands, agenda }: ResultContext) => {
  const { findings, header, servers } = monitor
  const tallies = createHashWindow<Tally>()
  const sequenceNumbers = createWindow<{ readonly index: number; readonly at: TraceLocation }>()
  const countsArrivals = monitor.complete.has('arrivals') && header.inFlight !== 'unknown'
  /** The commands through this index arrived before the trace began. */
  const initialLength = Math.max(...[...servers.values()].map(({ logLength = 0 }) => logLength))
  const tallyOf = (hash: number): Tally => {
    const tally = tallies.get(hash) ?? {
      arrived: 0,
      executed: 0,
      failed: 0,
      executedAt: [],
      lastIndex: 0,
    }
    tallies.set(hash, tally)
    return tally
  }
  const checkTally = (step: MonitoredStep, hash: number, tally: Tally, at: TraceLocation): void =>
    agenda.settle(RULE, step, at, (horizon) => {
      if (tally.executed + tally.failed <= tally.arrived) return true
      // The logged arrivals can confirm executions, but only a complete list can refute one.
      if (!countsArrivals) return tally.executed === 1 || 'arrivals'
      if (tallies.mayHaveForgotten(hash)) return 'limit'
      const assumed = allCausesRead(monitor, horizon)
      if (assumed === undefined) return 'unreadServer'
      const last = assuming(at, ['arrivals', ...assumed])
      return [describe(tally), tally.arrivedAt, tally.failedAt, ...tally.executedAt, last]
    })
  const execute: ExecutionListener = ({ index, skipped, at }, followsUnknown, step) => {
    const { hash, clientId, sequenceNum } = commands.committedAt(index) ?? {}
    if (followsUnknown) recordGap(findings, [RULE], 'applied', at)
    if (skipped === true || hash === null) return
    if (hash === undefined) return recordGap(findings, [RULE], 'unknownCommands', at)
    const hasSession = clientId !== undefined && sequenceNum !== undefined
    if (hasSession) {
      const key = hashOfText(`${clientId} ${sequenceNum}`)
      const first = sequenceNumbers.get(key)
      check(findings, RULE, first === undefined, () => [
        `Request ${sequenceNum} of client ${clientId} was executed twice, in entries ${String(first?.index)} and ${index} (dissertation §6.3).`,
        first?.at,
        at,
      ])
      sequenceNumbers.set(key, { index, at })
    }
    if ((hasSession && !countsArrivals) || index <= initialLength) return
    const tally = tallyOf(hash)
    tally.executed++
    tally.executedAt = [...tally.executedAt.slice(-1), at]
    tally.lastIndex = index
    checkTally(step, hash, tally, at)
  }
  const add = (step: MonitoredStep): void => {
    const { results } = step.line
    if (results === undefined) return
    const at = locationOf(step.at)
    for (const command of results.arrived ?? []) {
      const tally = tallyOf(hashOfText(command))
      tally.arrived++
      tally.shown ??= showCommand(command)
      tally.arrivedAt = at
    }
    if (!countsArrivals) return
    for (const hash of results.failed?.map(hashOfText) ?? []) {
      const tally = tallyOf(hash)
      tally.failed++
      tally.failedAt = at
      if (tally.executed > 0) checkTally(step, hash, tally, at)
    }
  }
  return { add, execute }
}
