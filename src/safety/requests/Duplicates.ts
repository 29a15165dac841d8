/** The rule that no request is executed twice (§8, dissertation §6.3). */
import { hashOfText } from '../../trace/Digest.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import { allCausesRead } from './Agenda.ts'
import { createKnownEffects, type ExecutedEntry } from './Executions.ts'
import { assuming, check, locationOf, recordGap, type TraceLocation } from '../Findings.ts'
import type { MonitoredStep } from '../MonitoredStep.ts'
import type { ServerFacts } from '../MonitorState.ts'
import { type ResultContext, showCommand } from './ResultContext.ts'
import { createHashWindow, createWindow } from '../Window.ts'

const RULE = 'ExecutedAtMostOnce'

/** The requests with one command. Each arrival pays for one execution or one definite failure. */
interface Tally {
  arrived: number
  executed: number
  failed: number
  /** The command, as a message shows it. It is known once it has arrived. */
  shown?: string
  arrivedAt?: TraceLocation
  readonly arrivedOn: string[]
  failedAt?: TraceLocation
  /** The lines of the last two executions. */
  executedAt: readonly TraceLocation[]
  lastIndex: number
}

const newTally = (): Tally => ({
  arrived: 0,
  executed: 0,
  failed: 0,
  arrivedOn: [],
  executedAt: [],
  lastIndex: 0,
})

const times = (count: number): string => (count === 1 ? 'once' : `${count} times`)

const describe = ({ shown, arrived, executed, failed, lastIndex }: Tally): string =>
  `The command ${shown === undefined ? '' : `${shown} `}of entry ${lastIndex} was executed ${times(executed)}, but ` +
  (arrived === 0 ? 'never arrived' : `arrived ${times(arrived)}`) +
  (failed === 0 ? '.' : ` and definitely failed ${times(failed)}.`)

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

export const createDuplicateCheck = ({ monitor, commands, agenda }: ResultContext) => {
  const { findings, header, servers } = monitor
  const tallies = createHashWindow<Tally>()
  const sequenceNumbers = createWindow<{ readonly index: number; readonly at: TraceLocation }>()
  const countsArrivals = monitor.complete.has('arrivals') && header.inFlight !== 'unknown'
  /** The commands through this index arrived before the trace began. */
  const initialLength = Math.max(...[...servers.values()].map(({ logLength = 0 }) => logLength))
  const initiallyWaiting = new Map(
    [...servers].map(([id, server]) => [id, waitingIn(header.initial?.[id] ?? {}, server)]),
  )
  const effects = createKnownEffects(commands)
  let highest = 0
  const tallyOf = (hash: number): Tally => {
    const tally = tallies.get(hash) ?? newTally()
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
  const execute = ({ index, skipped, at }: ExecutedEntry, step: MonitoredStep): void => {
    const { hash, clientId, sequenceNum } = commands.committedAt(index) ?? {}
    effects.add(index)
    highest = Math.max(highest, index)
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
    const { results, server } = step.line
    if (results === undefined) return
    const at = locationOf(step.at)
    for (const command of results.arrived ?? []) {
      const tally = tallyOf(hashOfText(command))
      tally.arrived++
      tally.shown ??= showCommand(command)
      tally.arrivedAt = at
      if (!tally.arrivedOn.includes(server)) tally.arrivedOn.push(server)
    }
    if (!countsArrivals) return
    const waiting = initiallyWaiting.get(server)
    for (const command of results.failed ?? []) {
      const hash = hashOfText(command)
      const tally = tallyOf(hash)
      // The request may have arrived before the trace began, and its failure then says nothing about a retry.
      if (!tally.arrivedOn.includes(server) || waiting?.delete(command) || waiting?.has(undefined))
        continue
      tally.failed++
      tally.failedAt = at
      if (tally.executed > 0) checkTally(step, hash, tally, at)
    }
  }
  const finish = (): void => {
    const applied = [...servers.values()].map(({ lastApplied }) => lastApplied?.index ?? 0)
    if (effects.lastUnknown(Math.max(highest, ...applied)) > 0)
      recordGap(findings, [RULE], 'applied')
  }
  return { add, execute, finish }
}
