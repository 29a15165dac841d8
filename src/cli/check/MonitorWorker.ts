/**
 * Runs the safety monitor of a long run on a worker thread while the main thread searches (ADR 0023). Each
 * thread reads the files itself, because copying a decoded line to another thread costs more than decoding it.
 */
import * as E from 'fp-ts/lib/Either.js'
import {
  createMonitorPass,
  type EarlyViolation,
  type MonitorSettings,
} from '../../check/runs/MonitorPass.ts'
import { mapFiles, type RunFiles } from '../../check/runs/PerServerRun.ts'
import {
  type FeedOptions,
  monitorAlone,
  type MonitorOutcome,
  type RemoteMonitor,
} from '../../check/runs/runCheckers.ts'
import type { Io, WorkerThread } from '../io/Io.ts'
import { fileSource } from '../TraceFiles.ts'
import { createHeapGuard } from './HeapGuard.ts'

export interface MonitorTask {
  /** The run with paths in place of its sources. */
  readonly run: RunFiles<string>
  readonly settings: MonitorSettings
}

type MonitorMessage = { readonly outcome: MonitorOutcome } | { readonly violation: EarlyViolation }

/** Runs the monitor, and posts its findings. */
export const monitorInWorker = async (
  io: Io,
  { run: posted, settings }: MonitorTask,
  post: (message: MonitorMessage) => void,
): Promise<void> => {
  // Its error ends the worker. The main thread, whose heap is larger, then runs the monitor.
  const guard = createHeapGuard(io)
  const run = mapFiles(posted, (file) => guard.source(fileSource(io, file)))
  const monitor = createMonitorPass(run, settings, (violation) => {
    post({ violation })
  })
  post({ outcome: await monitorAlone(run, guard.options({}), monitor) })
}

/**
 * The size of a run from which a worker saves time. With only two cores, the worker at first competes with
 * V8's optimizing compiler for the second one.
 */
export const minBytesForWorker = (maxWorkers: number): number => (maxWorkers > 1 ? 4 : 16) << 20

/** Returns true if a run is long enough for a worker. It reads the files, because they may be compressed. */
export const isWorthWorker = async ({ maxWorkers }: Io, { files }: RunFiles): Promise<boolean> => {
  if (maxWorkers === 0) return false
  let size = 0
  for (const { source } of files) {
    const chunks = await source.open()
    if (E.isLeft(chunks)) return false
    for await (const chunk of chunks.right) {
      size += chunk.length
      if (size >= minBytesForWorker(maxWorkers)) return true
    }
  }
  return false
}

/** Starts a worker for the monitor. The caller must terminate it if the check ends early. */
export const startMonitorWorker = (
  io: Io,
  run: RunFiles,
  settings: MonitorSettings,
  onViolation: FeedOptions['onViolation'],
): RemoteMonitor & { readonly worker: WorkerThread } => {
  const { promise: outcome, resolve: settle } = Promise.withResolvers<MonitorOutcome | undefined>()
  const task: MonitorTask = { run: mapFiles(run, ({ file }) => file), settings }
  const worker = io.startWorker(task, (posted) => {
    const message = posted as MonitorMessage
    if ('violation' in message) onViolation?.(message.violation)
    else settle(message.outcome)
  })
  return { worker, outcome: Promise.race([outcome, worker.exited.then(() => undefined)]) }
}
