/**
 * Formats the report lines that help reproduce a divergence: the trace files that were written and
 * the command to rerun.
 */
import { plural } from './Format.ts'

export interface WrittenTrace {
  readonly file: string
  /** The number of events in the file, or 0 if the file was not written. */
  readonly events: number
  /** Explains why the file was not written, or why the trace in it may not be fully minimized. */
  readonly note?: string
}

export interface FollowUp {
  /** The trace written by `--prefix`, which contains the lines before the divergence. */
  readonly prefix?: WrittenTrace
  /**
   * The trace written by `--cause`, which is reduced to the lines needed to reproduce the
   * divergence.
   */
  readonly cause?: WrittenTrace
  /**
   * A shell command that reproduces the divergence. Absent if the trace came from standard input.
   */
  readonly command?: string
}

const showWritten = (description: string, trace: WrittenTrace | undefined): readonly string[] => {
  if (trace === undefined) return []
  const { file, events, note } = trace
  const written = events === 0 ? [] : [`wrote ${plural(events, 'event')} ${description}`]
  return [`  ${file}: ${[...written, ...(note === undefined ? [] : [note])].join(', ')}`]
}

export const showFollowUp = ({ prefix, cause, command }: FollowUp): readonly string[] => [
  ...showWritten('from before the divergence', prefix),
  ...showWritten('to reproduce the divergence', cause),
  ...(command === undefined ? [] : [`  To reproduce: ${command}`]),
]
