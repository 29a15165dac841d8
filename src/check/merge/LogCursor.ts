/** The merge's position in one server's trace file, and the lines that it has read ahead. */
import type { NumberedLine } from '../../trace/OpenTrace.ts'

/** One server's trace file, read lazily. In this directory, "log" never means the Raft log. */
export interface ServerLog {
  readonly server: string
  /**
   * Returns the next line, or undefined at the end. A log that is still being written may return
   * more lines on later calls.
   */
  readonly next: () => Promise<NumberedLine | undefined>
}

export interface LogCursor {
  readonly log: ServerLog
  /** A stack of the lines that were read but not yet checked, with the next line on top. */
  readonly ahead: NumberedLine[]
  /** The number of lines of this log that have been checked. */
  checked: number
  waiting: {
    readonly line: NumberedLine
    readonly sender: LogCursor | undefined
    since: number
  } | null
}

export const readHead = async ({ log, ahead }: LogCursor): Promise<NumberedLine | undefined> => {
  const read = await log.next()
  if (read !== undefined) ahead.push(read)
  return read
}
