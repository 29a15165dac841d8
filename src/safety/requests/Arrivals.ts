/** Counts the arrivals of each command. Each arrival allows one answer, and one execution or definite failure. */
import type { ByServer } from '../ByServer.ts'
import { assuming, type TraceLocation } from '../Findings.ts'
import type { MonitoredStep } from '../MonitoredStep.ts'
import type { MonitorState } from '../MonitorState.ts'
import { createHashWindow } from '../Window.ts'
import type { Horizon, RuleAttempt } from './Agenda.ts'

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
  /** For each server on which the command has arrived, its arrivals minus its answers. */
  unanswered: ByServer<number>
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
  readonly count: number
  /** Returns a sentence about them, given the words for the arrivals, and the lines that show them. */
  readonly describe: (arrivals: string) => readonly [string, ...(TraceLocation | undefined)[]]
  /** The line of the latest one. */
  readonly at: TraceLocation
}

export type Arrivals = ReturnType<typeof createArrivals>

const keyOf = ({ file, line }: TraceLocation): string => `${file}:${line}`

export const createArrivals = (monitor: MonitorState) => {
  const { header } = monitor
  const tallies = createHashWindow<RequestTally>()
  const isComplete = monitor.complete.has('arrivals') && header.inFlight !== 'unknown'
  /** The Restart lines that may follow lost lines, and the earliest line that those may follow. */
  const restarts = new Set<string>()
  let lostAfter = Infinity
  const excuseAt = ({ line }: TraceLocation, horizon: Horizon) => {
    if (!isComplete) return 'arrivals'
    // The Restart of a server that has already crashed may come much later.
    if (header.logMayLoseTail === true && horizon !== 'end') return 'lostTail'
    return lostAfter < (monitor.order === 'real-time' ? line : Infinity) ? 'lostTail' : undefined
  }
  return {
    isComplete,
    noteRestart: ({ at, previousAt }: MonitoredStep): void => {
      if (header.logMayLoseTail !== true) return
      restarts.add(keyOf(at))
      lostAfter = Math.min(lostAfter, previousAt?.line ?? 0)
    },
    followsLostLines: (at: TraceLocation): boolean => restarts.size > 0 && restarts.has(keyOf(at)),
    tallyOf: (hash: number): RequestTally => {
      const tally = tallies.get(hash) ?? {
        hash,
        shown: undefined,
        unanswered: undefined,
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
    },
    /** Judges events that outnumber their command's arrivals. */
    judgeExcess: (tally: RequestTally, demand: Demand, horizon: Horizon): RuleAttempt => {
      const { arrived, hash } = tally
      if (tallies.mayHaveForgotten(hash)) return 'limit'
      const unless = excuseAt(demand.at, horizon)
      // An arrival that need not be logged contradicts nothing by its absence.
      if (unless && arrived.count === 0 && (demand.count === 1 || !isComplete)) return unless
      const arrivals = arrived.count === 0 ? 'never arrived' : `arrived ${times(arrived)}`
      const last = assuming(demand.at, ['arrivals'])
      return { evidence: () => [...demand.describe(arrivals), arrived.last, last], unless }
    },
  }
}
