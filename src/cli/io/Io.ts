import type { Either } from 'fp-ts/lib/Either.js'
import type { Conversation } from './conversation.ts'
import type { Problem } from '../Problem.ts'

/**
 * Work with files, and somebody who watches how far it is. A page in a browser has this too.
 *
 * Paths are as the user wrote them, so that messages can repeat them. `-` as a path to read from is
 * standard input.
 */
export type FileIo = {
  /** The whole of a UTF-8 file. */
  readonly readText: (path: string) => Promise<Either<Problem, string>>
  /** A file in pieces, for what may be larger than the memory. */
  readonly openFile: (path: string) => Promise<Either<Problem, AsyncIterable<Uint8Array>>>
  readonly isFile: (path: string) => Promise<boolean>
  /** All or nothing: the file has its old content, or none, until the new one is complete. */
  readonly writeText: (path: string, text: string) => Promise<Either<Problem, void>>
  /** The same as `writeText` for what is written piece by piece. */
  readonly createText: (path: string) => Promise<Either<Problem, TextSink>>
  /**
   * Orders to who reads standard error, be it a terminal or the runner of a CI system: this alone goes
   * out as it is, so whatever is ours not in it must be escaped.
   */
  readonly control: (text: string) => void
  readonly stderrIsTerminal: boolean
  /** Columns of the terminal; 80 where there is none. */
  readonly width: number
  /** Milliseconds from some fixed moment; never goes back. */
  readonly now: () => number
}

/**
 * Everything that a command may do to the world. Commands get it as an argument, so that a test
 * runs them without a process: see `test/cli/memoryIo.ts`.
 */
export type Io = FileIo & {
  /**
   * Results, line by line: see `src/report/Printed.ts`. Resolves when the reader has taken them: await
   * it, or a long output fills the memory.
   */
  readonly stdout: (lines: readonly string[]) => Promise<void>
  /** The same for messages; never for results. */
  readonly stderr: (lines: readonly string[]) => void
  /** The names (not paths) in a directory, sorted. */
  readonly listDirectory: (path: string) => Promise<Either<Problem, readonly string[]>>
  /** Creates files where there are none yet, with their folders: all of them, or none. */
  readonly createFiles: (texts: ReadonlyMap<string, string>) => Promise<Either<Problem, void>>
  /** For files that others write to as well, as a log. */
  readonly appendText: (path: string, text: string) => Promise<Either<Problem, void>>
  /** For files that grow. From now on the first Ctrl-C does not end the process: `pause` tells of it. */
  readonly watch: () => Watch

  /**
   * Starts a command of the user's, as their shell would, to talk to it line by line.
   *
   * @param longestLine of its answers, in characters
   */
  readonly converse: (command: string, longestLine: number) => Conversation

  /** How the user calls this program. */
  readonly program: string
  readonly cwd: string
  readonly environment: Readonly<Record<string, string | undefined>>
  /** Where `spec/`, `traces/` and `build/grammar/` of this package lie: an absolute path. */
  readonly packageRoot: string
  /** How many workers pay. */
  readonly cores: number
  /** The most memory that the process has held, in bytes. */
  readonly peakMemory: () => number
}

export type Watch = {
  /** A file in whole lines, without an end: an empty piece says that there is no more just now. */
  readonly read: (path: string) => AsyncIterable<Uint8Array>
  /** Waits a little. Left: a file that is being read has done something else than grow. */
  readonly pause: () => Promise<Either<Problem, 'waited' | 'interrupted'>>
}

/** A file being written. Exactly one of `commit` and `discard` ends it. */
export type TextSink = {
  /** Resolves when the text has been handed to the operating system. */
  readonly write: (text: string) => Promise<void>
  /** Gives the file its name: only now others see it. */
  readonly commit: () => Promise<Either<Problem, void>>
  /** Leaves no trace. */
  readonly discard: () => Promise<void>
}
