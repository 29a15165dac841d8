/** Feeds the lines of a run to the safety monitor, the progress tracker and the other checks that need no search. */
import type { ProgressResult } from '../../progress/ProgressResult.ts'
import { createProgressTracker } from '../../progress/ProgressTracker.ts'
import type { TraceLocation } from '../../safety/Findings.ts'
import type { LoggedFields } from '../../safety/LoggedFields.ts'
import type { SafetyMonitor } from '../../safety/Monitor.ts'
import type { SafetyResult, SafetyViolation } from '../../safety/SafetyResult.ts'
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import type { LineOrder } from '../../trace/RaftTrace.ts'
import { type CheckPolicy, isWaived } from '../Verdict.ts'
import { reliesOnOrder } from './EarlyLines.ts'
import { type Obstacle, obstacleIn } from './Obstacles.ts'
import { locate, type RunFiles } from './PerServerRun.ts'
import { noteHeader, type RepeatedHeaders } from './RepeatedHeaders.ts'
import { createTolerantMonitor } from './TolerantMonitor.ts'

/** The settings of a pass. They are plain data, as is its result, so that the caller can run it elsewhere. */
export interface MonitorSettings {
  readonly policy: CheckPolicy
  /** The fields that the run's first lines log. */
  readonly logged: LoggedFields
  /** The number of the last line for the progress tracker. */
  readonly upTo?: number | undefined
  readonly isGrowing: boolean
}

export interface MonitorFindings {
  readonly safety: SafetyResult
  readonly progress: ProgressResult
  readonly obstacle: Obstacle | undefined
  readonly headers: RepeatedHeaders
  readonly impossibleAt: TraceLocation | undefined
}

/** A violation in a run whose check has not finished. */
export interface EarlyViolation {
  readonly run: string
  readonly rule: string
  readonly at: TraceLocation | undefined
}

export interface MonitorPass extends Pick<SafetyMonitor, 'pick'> {
  readonly add: (file: string, line: NumberedLine) => void
  /** Returns the most serious violation so far of a rule that is not waived. */
  readonly violation: () => SafetyViolation | undefined
  /** Reports that violation if the run is long, and none has been reported yet. */
  readonly reportViolation: () => void
  readonly finish: () => MonitorFindings
}

export const orderOf = ({ header, files }: RunFiles): LineOrder =>
  files.length > 1 ? 'per-server' : (header.order ?? 'causal')

const monitorFor = (run: RunFiles, { isGrowing, logged }: MonitorSettings) => {
  const { header, files } = run
  const headerAt = (server: string): TraceLocation => locate(run, { server, line: 1 })
  if (files.length === 1)
    return createTolerantMonitor(header, orderOf(run), headerAt, { ...logged })
  // Files that are still growing do not yet show every server's last steps.
  const complete = (header.complete ?? []).filter((kind) => kind !== 'steps' || !isGrowing)
  return createTolerantMonitor({ ...header, complete }, 'per-server', headerAt, { ...logged })
}

/** The number of lines after which the monitor is asked for violations. A shorter run gets only its report. */
export const VIOLATION_INTERVAL = 2000

/** Creates a pass. It calls `onViolation` at most once, if a long run violates a rule that is not waived. */
export const createMonitorPass = (
  run: RunFiles,
  settings: MonitorSettings,
  onViolation?: (violation: EarlyViolation) => void,
): MonitorPass => {
  const { policy, upTo = Infinity } = settings
  const monitor = monitorFor(run, settings)
  const tracker = createProgressTracker(run.header)
  const headers: RepeatedHeaders = new Map()
  let obstacle: Obstacle | undefined
  let lines = 0
  let isReported = false
  const violation = () => monitor.violations().find((each) => !isWaived(each, policy))
  const reportViolation = (): void => {
    if (onViolation === undefined || isReported || lines < VIOLATION_INTERVAL) return
    const found = violation()
    // The check may yet find that the file is out of order, and withdraw such a violation.
    if (found === undefined || reliesOnOrder(found)) return
    isReported = true
    onViolation({ run: run.name, rule: found.rule, at: found.witness.at(-1) })
  }
  return {
    add: (file, numbered) => {
      const { line, number } = numbered
      const at = { file, line: number }
      monitor.add(line, at)
      noteHeader(headers, file, numbered)
      obstacle ??= obstacleIn(run.header, numbered)
      if (number <= upTo) tracker.add(line, at)
      if (++lines % VIOLATION_INTERVAL === 0) reportViolation()
    },
    pick: monitor.pick,
    violation,
    reportViolation,
    finish: () => ({
      safety: monitor.finish(),
      progress: tracker.result(),
      obstacle,
      headers,
      impossibleAt: monitor.firstImpossible(),
    }),
  }
}
