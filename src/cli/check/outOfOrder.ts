/** Whether a run only differs because its lines stand in another order than they were taken in. */
import { isLeft } from 'fp-ts/lib/Either.js'
import type { Checker, CheckReport } from '../../check/Checker.ts'
import { checkLogs } from '../../check/merge/Merge.ts'
import type { Divergence } from '../../check/reasons/Divergence.ts'
import type { OutOfOrder } from '../../report/Check.ts'
import type { NumberedLine } from '../../trace/read.ts'
import { MOST_HELD } from './divergenceFiles.ts'
import type { LinesAgain } from './linesAgain.ts'

/** By server, its lines in their order; undefined of too many, or if they cannot be read again. */
const byServer = async (
  again: LinesAgain,
): Promise<ReadonlyMap<string, NumberedLine[]> | undefined> => {
  const logs = new Map<string, NumberedLine[]>()
  let event = 0
  for await (const read of again) {
    if (isLeft(read) || event === MOST_HELD) return undefined
    const line = read.right
    const log = logs.get(line.server) ?? []
    logs.set(line.server, log)
    log.push({ line, number: ++event })
  }
  return logs
}

/**
 * Several threads or processes that write one file may write what was received before what was sent. So the
 * lines are read as a log for each server.
 *
 * @param begin a checker that has seen no line
 * @returns the line that stands too early, if the run conforms but for the order, and what was compared
 */
export const outOfOrder = async (
  begin: () => Checker,
  again: () => LinesAgain,
  { event, line, reasons }: Divergence,
): Promise<{ readonly order: OutOfOrder; readonly report: CheckReport } | undefined> => {
  const early = reasons.find((reason) => reason._tag === 'NeverSent')
  if (early === undefined) return undefined
  const logs = await byServer(again())
  if (logs === undefined || logs.size < 2) return undefined
  const checker = begin()
  const latest = new Map<string, number>()
  let sentAt: number | undefined
  const watched: Checker = {
    ...checker,
    line: (given, number) => {
      latest.set(given.server, number)
      if (number === event) sentAt = latest.get(early.message.source ?? '')
      return checker.line(given, number)
    },
  }
  const { verdict } = await checkLogs(
    watched,
    Array.from(logs, ([server, lines]) => {
      const rest = lines.values()
      return { server, next: () => Promise.resolve(rest.next().value) }
    }),
  )
  // The lines between two of the file are as many as the events between them, but for blank ones.
  return verdict === 'conforms' && sentAt !== undefined
    ? { order: { line, sentAt: line + sentAt - event }, report: checker.report() }
    : undefined
}
