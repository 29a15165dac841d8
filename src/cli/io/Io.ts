import type { Either } from 'fp-ts/lib/Either.js'
import type { AdapterProcess } from '../../fuzz/Client.ts'
import type { Problem } from '../Problem.ts'

/**
 * The interface between a command and the operating system. Commands receive it as an argument, so
 * that tests can run them in memory (see `test/cli/memoryIo.ts`).
 *
 * Paths are passed as the user wrote them, so that error messages can quote them. When reading, the
 * path `-` means standard input.
 */
export type Io = {
  /**
   * Reads an entire UTF-8 file, and returns a problem for invalid bytes. In a TLA+ module or model, they
   * become U+FFFD instead, which the parser allows in comments. Such a file also has a size limit.
   */
  readonly readText: (path: string, kind?: 'tla') => Promise<Either<Problem, string>>
  /** Opens a file for reading in chunks, for files that may not fit in memory. */
  readonly openFile: (path: string) => Promise<Either<Problem, AsyncIterable<Uint8Array>>>
  readonly isFile: (path: string) => Promise<boolean>
  /** Returns false if nothing has this path, and a problem for a dangling link or a denied access. */
  readonly isDirectory: (path: string) => Promise<Either<Problem, boolean>>
  /** Returns the absolute path without symbolic links. The file does not have to exist. */
  readonly realPath: (path: string) => Promise<string>
  /** Removes the old contents of an output path. Returns a problem if it cannot be written. */
  readonly clearOutput: (path: string) => Promise<Either<Problem, void>>
  /** Writes a file atomically, so that readers never see partial contents. */
  readonly writeText: (path: string, text: string) => Promise<Either<Problem, void>>
  /** Opens a file for incremental writing. Like `writeText`, it replaces the file atomically. */
  readonly createText: (path: string) => Promise<Either<Problem, TextSink>>
  /**
   * Writes terminal control sequences or CI workflow commands to standard error. Unlike `stdout`
   * and `stderr`, it does not escape its argument, so the caller must escape any untrusted text.
   */
  readonly control: (text: string) => void
  readonly stderrIsTerminal: boolean
  /** The width of the terminal in columns, or 80 if standard output is not a terminal. */
  readonly width: number
  /** Returns the time in milliseconds from a monotonic clock. */
  readonly now: () => number
  /**
   * Writes results to standard output, escaping control characters (see `src/report/Sanitize.ts`).
   * Resolves when the lines have been written. Callers must await the promise, or long output
   * accumulates in memory.
   */
  readonly stdout: (lines: readonly string[]) => Promise<void>
  /** Writes diagnostics to standard error, escaping control characters. */
  readonly stderr: (lines: readonly string[]) => void
  /** Returns the sorted names of the entries in a directory. */
  readonly listDirectory: (path: string) => Promise<Either<Problem, readonly string[]>>
  /**
   * Creates new files and their directories. Creates nothing if any file exists or any write fails,
   * or if a symbolic link lies between a file and `root`, the directory that the user chose.
   */
  readonly createFiles: (
    texts: ReadonlyMap<string, string>,
    root: string,
  ) => Promise<Either<Problem, void>>
  /** Appends to a file that other processes may also write to. */
  readonly appendText: (path: string, text: string) => Promise<Either<Problem, void>>
  /**
   * Starts following files as they grow. After this call, the first Ctrl-C no longer terminates the
   * process and is reported by `Watch.pause` instead.
   */
  readonly watch: () => Watch
  /** Makes SIGINT and SIGTERM wait for `report` before they terminate the process. */
  readonly trapSignals: (report: (signal: string) => Promise<void>) => SignalTrap

  /**
   * Starts an adapter by running `command` in a shell.
   *
   * @param maxLineLength the maximum length of a response, in characters
   */
  readonly spawnAdapter: (command: string, maxLineLength: number) => AdapterProcess
  /** Runs a shell command, and returns the ends of its output. It has no exit code if it was killed, as at the time limit. */
  readonly runCommand: (
    command: string,
    cwd: string,
    timeoutSeconds?: number,
  ) => Promise<{
    readonly code: number | undefined
    readonly stdout: string
    readonly stderr: string
  }>
  /** Creates an empty directory, which `remove` or the end of this process deletes. */
  readonly temporaryDirectory: () => Either<
    Problem,
    { readonly path: string; readonly remove: () => void }
  >
  /** Runs this program in another process, which shares this one's standard error. */
  readonly startCopy: (
    args: readonly string[],
    onMessage: (message: unknown) => void,
  ) => ProgramCopy
  /** Connects a copy to the process that has started it. Returns undefined in any other process. */
  readonly joinParent: (onMessage: (message: unknown) => void) => ParentProcess | undefined
  /** Starts a thread that runs `workerMain` with a copy of `task`. */
  readonly startWorker: (task: unknown, onMessage: (message: unknown) => void) => WorkerThread
  /** The number of such threads for which the machine has cores and memory. */
  readonly maxWorkers: number

  /** The command that invokes this program, for use in messages. */
  readonly program: string
  readonly cwd: string
  readonly environment: Readonly<Record<string, string | undefined>>
  /** The absolute path of this package, which contains `spec/`, `traces/`, and `build/grammar/`. */
  readonly packageRoot: string
  /** The number of available CPU cores. */
  readonly cores: number
  /** Returns the peak memory use of this process, in bytes. */
  readonly peakMemory: () => number
  /** Returns the used size of the JavaScript heap, its young part, and the size at which Node aborts, in bytes. */
  readonly heap: () => { readonly used: number; readonly young: number; readonly limit: number }
  /** Runs a full collection, after which `heap` counts only live objects. */
  readonly collectGarbage: () => void
}

export type ProgramCopy = {
  /** Sends a structured clone of the message, unless the copy has ended. */
  readonly send: (message: unknown) => void
  /** Tells the copy to finish. */
  readonly disconnect: () => void
  /** Resolves when the copy has exited, even if it was killed. Its adapters are then killed too. */
  readonly exited: Promise<void>
}

export type ParentProcess = {
  readonly send: (message: unknown) => void
  /** Starts an adapter that the parent kills if this process dies. */
  readonly spawnAdapter: Io['spawnAdapter']
  /** Resolves when the parent has disconnected or died. */
  readonly disconnected: Promise<void>
}

export type WorkerThread = {
  /** Resolves to the exit code after the last message, even if the thread has failed. */
  readonly exited: Promise<number>
  readonly terminate: () => Promise<unknown>
}

/** After a signal, the promises of a trap never resolve, so that the interrupted work cannot go on. */
export type SignalTrap = {
  /**
   * Returns a promise to await if it is time to look for signals. A long computation must call it
   * often, because only the event loop delivers signals.
   */
  readonly pause: () => Promise<void> | undefined
  /** Lets signals terminate the process immediately again. */
  readonly release: () => Promise<void>
}

export type Watch = {
  /**
   * Reads a file indefinitely, in chunks of complete lines. An empty chunk means that no new line
   * is available yet.
   */
  readonly read: (path: string) => AsyncIterable<Uint8Array>
  /**
   * Waits briefly and reports whether the user has interrupted the program. Returns a `Problem` if
   * a followed file was removed, replaced, or truncated.
   */
  readonly pause: () => Promise<Either<Problem, 'waited' | 'interrupted'>>
}

/** A file that is open for writing. The caller must finish with either `commit` or `discard`. */
export type TextSink = {
  /** Appends text, and resolves when the write has finished. `commit` reports a failed write. */
  readonly write: (text: string) => Promise<void>
  /** Moves the file to its final path, or discards it and returns a problem if a write failed. */
  readonly commit: () => Promise<Either<Problem, void>>
  /** Deletes the partially written file. */
  readonly discard: () => Promise<void>
}
