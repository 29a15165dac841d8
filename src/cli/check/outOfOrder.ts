/** Detects traces that diverge only because their lines were written out of causal order. */
import { isLeft } from 'fp-ts/lib/Either.js'
import type { Checker, CheckReport } from '../../check/Checker.ts'
import { checkLogs } from '../../check/merge/Merge.ts'
import type { Divergence } from '../../check/reasons/Divergence.ts'
import type { OutOfOrder } from '../../report/Check.ts'
import type { NumberedLine } from '../../trace/read.ts'
import { MAX_BUFFERED_LINES } from './divergenceFiles.ts'
import type { TraceLineStream } from './reread.ts'

/**
 * Groups trace lines by server, preserving each server's order. Returns undefined if there are more
 * than `MAX_BUFFERED_LINES` or the trace cannot be reread.
 */
const splitByServer = async (
  stream: TraceLineStream,
): Promise<ReadonlyMap<string, NumberedLine[]> | undefined> => {
  const logs = new Map<string, NumberedLine[]>()
  let event = 0
  for await (const read of stream) {
    if (isLeft(read) || event === MAX_BUFFERED_LINES) return undefined
    const line = read.right
    const log = logs.get(line.server) ?? []
    logs.set(line.server, log)
    log.push({ line, number: ++event })
  }
  return logs
}

/**
 * Rechecks a trace in which a server receives a message that was never sent. When several threads
 * or processes write to one file, a receive can be logged before the matching send. The lines are
 * therefore split by server and merged again in causal order.
 *
 * If the reordered trace conforms, returns the line numbers of the receive and the send, and the
 * new report. Otherwise, returns undefined.
 *
 * @param newChecker creates a checker in its initial state
 */
export const recheckInCausalOrder = async (
  newChecker: () => Checker,
  stream: () => TraceLineStream,
  { event, line, reasons }: Divergence,
): Promise<{ readonly order: OutOfOrder; readonly report: CheckReport } | undefined> => {
  const neverSent = reasons.find((reason) => reason._tag === 'NeverSent')
  if (neverSent === undefined) return undefined
  const logs = await splitByServer(stream())
  if (logs === undefined || logs.size < 2) return undefined
  const checker = newChecker()
  const latest = new Map<string, number>()
  let sentAt: number | undefined
  const tracking: Checker = {
    ...checker,
    line: (traceLine, number) => {
      latest.set(traceLine.server, number)
      if (number === event) sentAt = latest.get(neverSent.message.source ?? '')
      return checker.line(traceLine, number)
    },
  }
  const { verdict } = await checkLogs(
    tracking,
    Array.from(logs, ([server, lines]) => {
      const rest = lines.values()
      return { server, next: () => Promise.resolve(rest.next().value) }
    }),
  )
  // `sentAt` is an event number. Converting it to a line number assumes that there are no blank
  // lines between the receive and the send.
  return verdict === 'conforms' && sentAt !== undefined
    ? { order: { line, sentAt: line + sentAt - event }, report: checker.report() }
    : undefined
}
