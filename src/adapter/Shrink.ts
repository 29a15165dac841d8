/**
 * Shrinks a failing run by delta debugging (Zeller and Hildebrandt, 2002). Each candidate is executed on
 * the implementation, so the result is a real run, and not an excerpt of one.
 */
import * as E from 'fp-ts/lib/Either.js'
import { findOptionConflict } from '../raft/OptionConflicts.ts'
import type { InitRequest } from '../trace/Adapter.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import { executeRun, failureName, type Harness, type RunResult } from './AdapterRun.ts'
import { recordedSchedule } from './RecordedSchedule.ts'
import { clusterOf } from './Transcript.ts'

/** Returns the lines that a replay needs. It repeats the recovery of a stuck cluster by itself. */
export const scheduleOf = ({ lines, scheduled, failure }: RunResult): readonly TraceLine[] =>
  failure?.kind === 'stuck' ? lines.slice(0, scheduled) : lines

interface Shrinking {
  readonly harness: Harness
  readonly isOutOfTime: () => boolean
  best: RunResult
}

/** Executes a candidate, and keeps it if it fails in the same way as the best run so far. */
const attempt = async (
  shrinking: Shrinking,
  lines: readonly TraceLine[],
  cluster: InitRequest = clusterOf(shrinking.best.header),
): Promise<boolean> => {
  const { harness, best } = shrinking
  const mode = best.failure?.kind === 'stuck' ? 'recovery' : 'schedule'
  const result = await executeRun(harness, { cluster, schedule: recordedSchedule(lines), mode })
  if (E.isLeft(result) || 'refused' in result.right) return false
  const { strict } = harness.policy
  if (failureName(result.right, strict) !== failureName(best, strict)) return false
  shrinking.best = result.right
  return true
}

/** Tries to remove each block of `size` consecutive lines, starting at the end. */
const removeBlocks = async (shrinking: Shrinking, size: number): Promise<void> => {
  const length = (): number => scheduleOf(shrinking.best).length
  for (
    let end = length();
    end > 0 && !shrinking.isOutOfTime();
    end = Math.min(end - size, length())
  ) {
    const start = Math.max(0, end - size)
    await attempt(shrinking, scheduleOf(shrinking.best).toSpliced(start, end - start))
  }
}

/** Tries to remove the steps of each server, and then the last servers themselves. */
const removeServers = async (shrinking: Shrinking): Promise<void> => {
  for (const server of shrinking.best.header.servers.toReversed()) {
    if (shrinking.isOutOfTime()) return
    const lines = scheduleOf(shrinking.best)
    const others = lines.filter((line) => line.server !== server)
    const cluster = clusterOf(shrinking.best.header)
    const servers = cluster.servers.slice(0, -1)
    const isRemovable =
      server === cluster.servers.at(-1) &&
      servers.length > 0 &&
      cluster.initialVoters?.includes(server) !== true &&
      !others.some(({ args }) => args?.j === server || args?.newVoters?.includes(server))
    const isRemoved = isRemovable && (await attempt(shrinking, others, { ...cluster, servers }))
    if (!isRemoved && others.length < lines.length) await attempt(shrinking, others)
  }
}

/** Tries to turn off each of the cluster's options. */
const removeOptions = async (shrinking: Shrinking): Promise<void> => {
  for (const option of shrinking.best.header.options ?? []) {
    const cluster = clusterOf(shrinking.best.header)
    const options = cluster.options.filter((each) => each !== option)
    if (shrinking.isOutOfTime() || findOptionConflict(options) !== undefined) continue
    await attempt(shrinking, scheduleOf(shrinking.best), { ...cluster, options })
  }
}

/**
 * Returns the shortest run that it finds with the same failure as `run`. Returns undefined if replaying
 * `run` does not fail in the same way, for example because the implementation is not deterministic.
 */
export const shrinkRun = async (
  harness: Harness,
  run: RunResult,
  isOutOfTime: () => boolean,
): Promise<RunResult | undefined> => {
  const shrinking: Shrinking = { harness, isOutOfTime, best: run }
  if (!(await attempt(shrinking, scheduleOf(run)))) return undefined
  for (let length = Infinity; scheduleOf(shrinking.best).length < length;) {
    length = scheduleOf(shrinking.best).length
    await removeServers(shrinking)
    for (
      let size = Math.floor(length / 2);
      size >= 1;
      size = size > 4 ? Math.floor(size / 2) : size - 1
    )
      await removeBlocks(shrinking, size)
  }
  await removeOptions(shrinking)
  return shrinking.best
}
