/** A trace that is being read, whichever format its file has. */
import type { EtcdChanges } from './etcd/Rejections.ts'
import type { SkippedEvent } from './etcd/Unknown.ts'
import type { Lines } from './Lines.ts'
import type { TraceHeader, TraceLine } from './RaftTrace.ts'

export interface NumberedLine {
  readonly number: number
  readonly line: TraceLine
  /** The number of a line that repeats the header between the previous event and this one. */
  readonly repeatedHeader?: number
}

export interface OpenTrace {
  readonly header: TraceHeader
  /**
   * The lines after the header, in batches. Iterate only once, with `for await`. Finishing or
   * leaving the loop closes the input.
   */
  readonly batches: AsyncIterable<Lines<NumberedLine>> | readonly Lines<NumberedLine>[]
  /** The unknown events of an etcd log, in the order of the file. */
  readonly skipped?: readonly SkippedEvent[]
  /** The membership changes in an etcd log. Their lines are not final until `correctedLines` has seen all logs of the run. */
  readonly changes?: EtcdChanges
  /** Closes the input. Needed only if `batches` is never iterated. */
  readonly close: () => Promise<void>
}
