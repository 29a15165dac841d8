/** Handles a trace that deviates only because its lines were written out of causal order. */
import type { TraceHeader } from '../../trace/RaftTrace.ts'
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import type { RunSearch } from './SearchRun.ts'
import { scanLines, type TraceSource } from './TraceSources.ts'

/** The maximum number of lines that are held in memory to reorder a trace. */
const MAX_REORDERED_LINES = 50_000

/** Returns each server's lines in their order, or undefined if there are too many. */
const splitByServer = async (source: TraceSource) => {
  const logs = new Map<string, NumberedLine[]>()
  let count = 0
  for await (const numbered of scanLines(source)) {
    if (++count > MAX_REORDERED_LINES) return undefined
    const log = logs.get(numbered.line.server) ?? []
    logs.set(numbered.line.server, log)
    log.push(numbered)
  }
  return logs
}

/**
 * Searches a trace again if its first failure is a received message that was never sent. When
 * several threads or processes write to one file, a receive can be logged before the matching send,
 * so the lines are split by server and merged in causal order. If the header declares that only each
 * server's own lines are in order, any failure may be due to the order.
 *
 * Returns the new search unless it fails too.
 */
export const searchInCausalOrder = async (
  source: TraceSource,
  { order }: TraceHeader,
  failed: RunSearch,
  newSearch: (order: NonNullable<TraceHeader['order']>) => RunSearch,
): Promise<RunSearch | undefined> => {
  const reasons = failed.tally.firstFailure()?.divergence?.reasons ?? []
  const mayBeOutOfOrder = order === 'per-server' || reasons.some(({ _tag }) => _tag === 'NeverSent')
  if (source.peek !== undefined || !mayBeOutOfOrder) return undefined
  const logs = await splitByServer(source)
  if (logs === undefined) return undefined
  // A merge may check a follower's line long after it happened, so its order is not real time.
  const search = newSearch(order === 'per-server' ? order : 'causal')
  const { tally } = search
  await search.merge(
    Array.from(logs, ([server, lines]) => {
      const rest = lines.values()
      return {
        server,
        next: () => Promise.resolve(tally.firstFailure() ? undefined : rest.next().value),
      }
    }),
  )
  return tally.firstFailure() === undefined ? search : undefined
}
