/**
 * Decides what follows if a shared file fails in its own order but not in another, although no line shows a send
 * that settles the order. A bug, such as an early commit or an entry that a follower appends twice, logs the same
 * lines as a correct run that is out of order. Such a run is inconclusive, so it never passes. If its header
 * declares the order, it fails instead, unless the line names a request that a later step may have sent.
 */
import { type SafetyResult, type SafetyViolation, withMissing } from '../../safety/SafetyResult.ts'
import type { LineLocation } from '../../trace/RaftTrace.ts'
import type { CheckedLine } from '../Checker.ts'
import { receivedBy } from '../search/Received.ts'
import type { Obstacle } from './Obstacles.ts'
import type { RunFiles } from './PerServerRun.ts'
import { splitByServer } from './SharedFile.ts'
import { scanLines } from './TraceSources.ts'

/** A line that may precede a step on which it depends. */
export interface EarlyLine extends LineLocation {
  /** Set to what the trace must add if no send shows that the line is early. It must then match once it waits. */
  readonly doubt?: string
}

export const reliesOnOrder = ({ assumptions }: SafetyViolation): boolean =>
  assumptions.includes('causal') || assumptions.includes('real-time')

/** Returns what the lines of a shared file show, or undefined if its messages settle their order. */
const evidenceOfOrder = async ({ header, files }: RunFiles) => {
  if (files.length > 1) return undefined
  const idle = new Set(header.servers)
  let [logsMessages, logsSends] = [false, true]
  for await (const { line } of scanLines(files[0].source)) {
    idle.delete(line.server)
    logsMessages ||= line.message !== undefined
    logsSends &&= line.sent !== undefined
  }
  if (logsMessages && logsSends) return undefined
  const fields = [...(logsMessages ? [] : ['"message"']), ...(logsSends ? [] : ['"sent"'])]
  const advice = `${fields.join(' and ')}, or declare the true "order" ("causal" or "per-server")`
  return { logsMessages, logsAllServers: idle.size === 0, advice }
}

const doubtAbout = (line: number, advice: string): string =>
  `${advice}, because line ${line} is either misplaced or a premature step`

/** Returns the first failing line of a shared file if the order may be to blame for it. */
export const doubtfulLine = async (
  run: RunFiles,
  { line, number, stop }: CheckedLine,
  { violations }: SafetyResult,
): Promise<EarlyLine | undefined> => {
  const evidence = stop === undefined && violations.length === 0 && (await evidenceOfOrder(run))
  if (!evidence) return undefined
  const isDoubtful = evidence.logsMessages
    ? receivedBy(line)?.type?.endsWith('Request') === true
    : run.header.order === undefined
  if (!isDoubtful) return undefined
  return { server: line.server, line: number, doubt: doubtAbout(number, evidence.advice) }
}

/** The results of a shared file whose order is to be disregarded. */
export interface UnorderedResult {
  readonly safety: SafetyResult
  readonly obstacle: Obstacle
}

/**
 * Returns the safety result that holds in every order, if a file without messages or a declared order has a
 * violation that another order avoids.
 *
 * @param monitor runs only the safety monitor
 */
export const inEveryOrder = async (
  run: RunFiles,
  inFileOrder: SafetyResult,
  monitor: (run: RunFiles) => Promise<SafetyResult | undefined>,
): Promise<UnorderedResult | undefined> => {
  const suspects = inFileOrder.violations.filter(reliesOnOrder)
  const evidence =
    suspects.length > 0 && run.header.order === undefined && (await evidenceOfOrder(run))
  if (!evidence || evidence.logsMessages) return undefined
  const { header, ...split } = await splitByServer(run)
  const { complete = [] } = header
  // Only the order is in doubt, so a quorum that no line of the file supplies is still a violation.
  const addsSteps = evidence.logsAllServers && !complete.includes('steps')
  const result = await monitor({
    ...split,
    header: addsSteps ? { ...header, complete: [...complete, 'steps'] } : header,
  })
  if (result === undefined) return undefined
  const avoided = suspects.find(
    ({ message }) => !result.violations.some((each) => each.message === message),
  )
  if (avoided === undefined) return undefined
  const violations = result.violations.map((each) => ({
    ...each,
    assumptions: each.assumptions.map((name) => (addsSteps && name === 'steps' ? 'causal' : name)),
  }))
  const { line = 1 } = avoided.witness.at(-1) ?? {}
  return {
    safety: withMissing({ ...result, violations }, doubtAbout(line, evidence.advice)),
    obstacle: {
      line: 1,
      reason: 'this line does not match the specification, but the lines may be out of order',
      remedy: `log ${evidence.advice}`,
    },
  }
}

/** Makes the result of a reordered file inconclusive if the new order may hide a bug. */
export const withUnsettledOrder = (
  result: SafetyResult,
  early: EarlyLine | undefined,
  inFileOrder: SafetyResult,
): SafetyResult => {
  // One misplaced line disproves a declared real-time order, but does not show that a read was fresh.
  const hadStaleRead = inFileOrder.violations.some(
    ({ rule, assumptions }) => rule === 'ReadFreshness' && assumptions.includes('real-time'),
  )
  return withMissing(
    result,
    early && hadStaleRead
      ? 'the lines in real-time order, because a read may be stale'
      : early?.doubt,
  )
}
