/** Counts the arrivals of each command. Each arrival allows one answer, and one execution or definite failure. */
import { hashOfText } from '../../trace/Digest.ts'
import { type ByServer, valueFor, withValue } from '../ByServer.ts'
import { assuming, locationOf, type TraceLocation } from '../Findings.ts'
import type { MonitoredStep } from '../MonitoredStep.ts'
import type { MonitorState } from '../MonitorState.ts'
import { createHashWindow } from '../Window.ts'
import type { Horizon, RuleAttempt } from './Agenda.ts'
import { showCommand } from './Commands.ts'

/** A number of events, and the lines of the last two. */
export interface CountedEvents {
  readonly count: number
  readonly previous?: TraceLocation | undefined
  readonly last?: TraceLocation
}

const NONE: CountedEvents = { count: 0 }

export const plus = ({ count, last }: CountedEvents, at: TraceLocation): CountedEvents => ({
  count: count + 1,
  previous: last,
  last: at,
})

export const times = ({ count }: CountedEvents): string => (count === 1 ? 'once' : `${count} times`)

/** The requests with one command. */
export interface RequestTally {
  readonly hash: number
  /** The command, as a message shows it. It is known once a line has listed it in `results`. */
  shown: string | undefined
  /** For each server on which the command has arrived, its arrivals minus its results. */
  unanswered: ByServer<number>
  /** For each server, its results that may be about entries of its initial log. They are not in `answered`. */
  answeredEarlier: ByServer<number>
  arrived: CountedEvents
  executed: CountedEvents
  failed: CountedEvents
  answered: CountedEvents
  /** The number of executed entries that a Restart shows first. The lost line of each may have had its arrival. */
  recovered: number
  /** The number of executions whose response is logged. */
  responses: number
  /** The index of the latest execution. */
  lastIndex: number
}

/** Events that each need an arrival. */
interface Demand {
  readonly mayPrecedeTrace?: boolean
  /** Returns a sentence about them, given the words for the arrivals, and the lines that show them. */
  readonly describe: (arrivals: string) => readonly [string, ...(TraceLocation | undefined)[]]
  /** The line of the latest one. */
  readonly at: TraceLocation
}

export type Arrivals = ReturnType<typeof createArrivals>

const keyOf = ({ file, line }: TraceLocation): string => `${file}:${line}`

export const createArrivals = (monitor: MonitorState) => {
  const { header, servers } = monitor
  const tallies = createHashWindow<RequestTally>()
  const isDeclared = monitor.complete.has('arrivals')
  const isComplete = isDeclared && header.inFlight !== 'unknown'
  /** The Restart lines that may follow lost lines, and the earliest line that those may follow. */
  const restarts = new Set<string>()
  let lostAfter = Infinity
  /** Before the end, any line may follow lost ones, because a crashed server may restart much later. */
  const mayHaveLost = ({ line }: TraceLocation, horizon: Horizon): boolean =>
    horizon === 'end'
      ? lostAfter < (monitor.order === 'real-time' ? line : Infinity)
      : header.logMayLoseTail === true
  const excuseFor = ({ at, mayPrecedeTrace = false }: Demand, horizon: Horizon) => {
    if (!isDeclared) return 'arrivals'
    if (!isComplete || mayPrecedeTrace) return 'earlierArrival'
    return mayHaveLost(at, horizon) ? 'lostTail' : undefined
  }
  const tallyOf = (hash: number): RequestTally => {
    const tally = tallies.get(hash) ?? {
      hash,
      shown: undefined,
      unanswered: undefined,
      answeredEarlier: undefined,
      arrived: NONE,
      executed: NONE,
      failed: NONE,
      answered: NONE,
      recovered: 0,
      responses: 0,
      lastIndex: 0,
    }
    tallies.set(hash, tally)
    return tally
  }
  const tallyNamed = (command: string): RequestTally => {
    const tally = tallyOf(hashOfText(command))
    tally.shown ??= showCommand(command)
    return tally
  }
  return {
    isComplete,
    /** The commands through this index arrived before the trace began. */
    initialLength: Math.max(...[...servers.values()].map(({ logLength = 0 }) => logLength)),
    tallyOf,
    tallyNamed,
    mayHaveLost,
    followsLostLines: (at: TraceLocation): boolean => restarts.size > 0 && restarts.has(keyOf(at)),
    add: ({ line: { server, results }, restarts: isRestart, at, previousAt }: MonitoredStep) => {
      if (isRestart && header.logMayLoseTail === true) {
        restarts.add(keyOf(at))
        lostAfter = Math.min(lostAfter, previousAt?.line ?? 0)
      }
      for (const command of results?.arrived ?? []) {
        const tally = tallyNamed(command)
        const count = valueFor(tally.unanswered, server) ?? 0
        tally.arrived = plus(tally.arrived, locationOf(at))
        tally.unanswered = withValue(tally.unanswered, server, count + 1)
      }
    },
    /** Checks events that outnumber their command's arrivals. */
    checkExcess: (
      { arrived, hash }: RequestTally,
      demand: Demand,
      horizon: Horizon,
    ): RuleAttempt => {
      if (tallies.mayHaveForgotten(hash)) return 'limit'
      // An arrival that need not be logged contradicts nothing by its absence.
      if (arrived.count === 0 && !isComplete) return 'arrivals'
      const arrivals = arrived.count === 0 ? 'never arrived' : `arrived ${times(arrived)}`
      return {
        evidence: () => [
          ...demand.describe(arrivals),
          arrived.last,
          assuming(demand.at, ['arrivals']),
        ],
        unless: excuseFor(demand, horizon),
      }
    },
  }
}
