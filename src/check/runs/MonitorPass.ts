/** Feeds the lines of a run to the safety monitor, the progress tracker and the other checks that need no search. */
import type { ProgressResult } from '../../progress/ProgressResult.ts'
import { createProgressTracker } from '../../progress/ProgressTracker.ts'
import type { TraceLocation } from '../../safety/Findings.ts'
import type { SafetyMonitor } from '../../safety/Monitor.ts'
import type { SafetyResult, SafetyViolation } from '../../safety/SafetyResult.ts'
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import type { LineOrder } from '../../trace/RaftTrace.ts'
import type { Doubt } from '../ConformanceResult.ts'
import { firstViolation } from '../Verdict.ts'
import { obstacleIn } from './Obstacles.ts'
import { locate, type RunFiles } from './PerServerRun.ts'
import type { Survey } from './Survey.ts'
import { createTolerantMonitor } from './TolerantMonitor.ts'

export interface MonitorOptions {
  /** The number of the last line for the progress tracker. */
  readonly upTo?: number
  /** Set if the files are still growing. */
  readonly waitForMore?: unknown
  /** Is called at most once, if a long run violates a rule that is not waived. The check continues. */
  readonly onViolation?: (violation: EarlyViolation) => void
}

export interface MonitorFindings {
  readonly safety: SafetyResult
  readonly progress: ProgressResult
  readonly obstacle: Doubt | undefined
  readonly impossibleAt: TraceLocation | undefined
}

/** A violation in a run whose check has not finished. */
export interface EarlyViolation {
  readonly run: string
  readonly rule: string
  readonly at: TraceLocation | undefined
}

export interface MonitorPass extends Pick<SafetyMonitor, 'pick'> {
  readonly add: (file: string, batch: readonly NumberedLine[]) => void
  /** Returns the most serious violation so far of a rule that is not waived. */
  readonly violation: () => SafetyViolation | undefined
  /** Reports that violation if the run is long, and none has been reported yet. */
  readonly reportViolation: () => void
  readonly lineCount: () => number
  readonly finish: () => MonitorFindings
}

export const reliesOnOrder = ({ assumptions }: SafetyViolation): boolean =>
  assumptions.includes('causal') || assumptions.includes('real-time')

/** Returns the violations, followed by the one that the monitor suspects. */
export const findingsOf = ({ violations, suspectedViolation }: SafetyResult) =>
  violations.concat(suspectedViolation ?? [])

export const orderOf = ({ header, files }: RunFiles): LineOrder =>
  files.length > 1 ? 'per-server' : (header.order ?? 'causal')

const monitorFor = (run: RunFiles, { logged }: Survey, isGrowing: boolean) => {
  const { header, files } = run
  const headerAt = (server: string): TraceLocation => locate(run, { server, line: 1 })
  // Per-server files that are still growing do not yet show every server's last steps.
  const lacksSteps = isGrowing && files.length > 1
  const complete = (header.complete ?? []).filter((kind) => kind !== 'steps' || !lacksSteps)
  return createTolerantMonitor({ ...header, complete }, orderOf(run), headerAt, { ...logged })
}

/** The number of lines after which the monitor is asked for violations. A shorter run gets only its report. */
const VIOLATION_INTERVAL = 2000

/** Creates the pass for one reading of a surveyed run. */
export const createMonitorPass = (
  run: RunFiles,
  survey: Survey,
  { upTo = Infinity, waitForMore, onViolation }: MonitorOptions,
): MonitorPass => {
  const monitor = monitorFor(run, survey, waitForMore !== undefined)
  const tracker = createProgressTracker(run.header)
  let obstacle: Doubt | undefined
  let lines = 0
  let isReported = false
  const violation = () => firstViolation({ violations: monitor.violations() }, survey.policy)
  const reportViolation = (): void => {
    if (onViolation === undefined || isReported || lines < VIOLATION_INTERVAL) return
    const found = violation()
    // The check may yet find that the file is out of order, and withdraw such a violation.
    if (found === undefined || reliesOnOrder(found)) return
    isReported = true
    onViolation({ run: run.name, rule: found.rule, at: found.witness.at(-1) })
  }
  return {
    add: (file, batch) => {
      for (const numbered of batch) {
        monitor.add(numbered.line, { file, line: numbered.number })
        obstacle ??= obstacleIn(run.header, numbered)
        if (++lines % VIOLATION_INTERVAL === 0) reportViolation()
      }
      for (const { line, number } of batch)
        if (number <= upTo) tracker.add(line, { file, line: number })
    },
    pick: monitor.pick,
    violation,
    reportViolation,
    lineCount: () => lines,
    finish: () => ({
      safety: monitor.finish(),
      progress: tracker.result(),
      obstacle,
      impossibleAt: monitor.firstImpossible(),
    }),
  }
}
