/** Formats the result of replaying a trace on the Raft core as text and as JSON. */
import { match } from 'ts-pattern'
import type { ReplayMismatch, ReplayReport } from '../conform/replay/Replay.ts'
import { showCoverage } from './Check.ts'
import { showDifference } from './Divergence.ts'
import { plural } from './Format.ts'

/** A trace line at which the core's behavior differs from the logged behavior. */
export interface LineMismatch {
  readonly line: number
  readonly mismatch: ReplayMismatch
}

export interface ReplayedTrace {
  readonly file: string
  readonly mismatch: LineMismatch | undefined
  readonly report: ReplayReport
  readonly tornLine?: number
}

const showMismatch = (mismatch: ReplayMismatch): readonly string[] =>
  match(mismatch)
    .with({ _tag: 'NotEnabled' }, ({ label }) => [
      '  The rule is not enabled in the core:',
      `      ${JSON.stringify(label)}`,
    ])
    .with({ _tag: 'OtherState' }, ({ differences }) => [
      "  The core's state does not match the trace (expected is the core, observed is the trace):",
      ...differences.map(showDifference),
    ])
    .with({ _tag: 'OtherSends' }, ({ extra, missing }) => [
      ...extra.map((message) => `  The core sends ${message}, which the trace does not show`),
      ...missing.map(
        (message) => `  The trace shows ${JSON.stringify(message)}, which the core does not send`,
      ),
    ])
    .exhaustive()

/** Formats the replay verdict, the first mismatch if there is one, and the coverage. */
export const showReplayedTrace = ({
  file,
  mismatch,
  report,
  tornLine,
}: ReplayedTrace): readonly string[] => [
  mismatch === undefined
    ? `${file}: the core conforms, ${plural(report.events, 'event')}`
    : `${file}:${mismatch.line}: the core deviates`,
  ...(mismatch === undefined ? [] : showMismatch(mismatch.mismatch)),
  ...showCoverage(report.coverage),
  ...(tornLine === undefined ? [] : [`  line ${tornLine} is incomplete and was ignored`]),
]

/** Returns the result of a replay as a JSON document for `--json`. */
export const replayedTraceToJson = ({ file, mismatch, report, ...rest }: ReplayedTrace) => ({
  file,
  verdict: mismatch === undefined ? 'conforms' : 'deviates',
  ...mismatch,
  ...report,
  ...rest,
})
