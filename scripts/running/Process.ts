/** Helpers for running child processes and using temporary directories. */
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'

/** Only catches hangs. In CI, the proof runs at a low priority, and can wait for most of the run. */
const TIME_LIMIT_MS = 80 * 60_000

/** The running child processes, which are killed when this process exits. */
const running = new Set<ReturnType<typeof spawn>>()
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL')
})

export interface ProcessResult {
  /** The exit code, or null if a signal ended the process. */
  readonly status: number | null
  /** The interleaved output of stdout and stderr. */
  readonly output: string
  readonly stdout: string
}

/**
 * Runs a program with `input` on stdin, and terminates it after 80 minutes. Resolves with its
 * result for any exit code, and rejects if the program cannot be started.
 */
export const run = (command: string, args: readonly string[], input = ''): Promise<ProcessResult> =>
  new Promise((done, fail) => {
    const child = spawn(command, args, { stdio: 'pipe', timeout: TIME_LIMIT_MS })
    // Ignore EPIPE from a program that exits without reading all of its input.
    child.stdin.on('error', () => undefined)
    child.stdin.end(input)
    running.add(child)
    const all: string[] = []
    const stdout: string[] = []
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
      all.push(chunk)
      stdout.push(chunk)
    })
    child.stderr.setEncoding('utf8').on('data', (chunk: string) => all.push(chunk))
    child.on('error', fail)
    child.on('close', (status) => {
      running.delete(child)
      done({ status, output: all.join(''), stdout: stdout.join('') })
    })
  })

/** Calls `use` with a new temporary directory, and deletes the directory afterward. */
export const withTemporaryDirectory = async <A>(
  use: (directory: string) => Promise<A>,
): Promise<A> => {
  const directory = mkdtempSync(join(tmpdir(), 'raft-conformance-'))
  try {
    return await use(directory)
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

/** Runs a command and returns its standard output. Throws if the exit code is not 0. */
export const runOrThrow = async (command: string, args: readonly string[]): Promise<string> => {
  const { status, stdout, output } = await run(command, args)
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}:\n${output.slice(-4000)}`)
  return stdout
}
