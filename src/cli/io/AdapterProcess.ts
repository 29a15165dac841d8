/**
 * Runs an adapter as a child process. The adapter reads one request per line from its standard
 * input and writes one response per line to its standard output.
 */
import {
  spawn,
  spawnSync,
  type ChildProcess,
  type ChildProcessWithoutNullStreams,
} from 'node:child_process'
import * as E from 'fp-ts/lib/Either.js'
import type { AdapterProcess, ProcessFailure } from '../../fuzz/Client.ts'
import { show } from '../../trace/explain.ts'

/** The number of characters of standard error to keep. */
const STDERR_TAIL_LENGTH = 16_000
/** How long the process has to exit after its standard input is closed. */
const GRACE_MS = 1000
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** True if `detached` gives a child its own process group. On Windows, it would open a console. */
export const HAS_PROCESS_GROUPS = process.platform !== 'win32'

export const killGroup = (pid: number, signal: NodeJS.Signals): void => {
  try {
    process.kill(-pid, signal)
  } catch {
    // Every process in the group has already exited.
  }
}

/** Kills a child and its descendants. Windows can find the descendants only while the child lives. */
const killTree = (child: ChildProcess, signal: NodeJS.Signals): void => {
  if (child.pid === undefined) return
  if (HAS_PROCESS_GROUPS) killGroup(child.pid, signal)
  else if (child.exitCode === null && child.signalCode === null) {
    spawnSync('taskkill', ['/pid', String(child.pid), '/t', '/f'], { stdio: 'ignore' })
    child.kill() // Even if taskkill fails, nothing may wait for the child forever.
  }
}

/** The cleanups share their handlers, because Node prints a warning for an event with more than ten. */
const cleanups = new Set<() => void>()

/** The latest cleanup goes first, so that a program is dead before its directory is deleted. */
const cleanUp = (): void => {
  for (const cleanup of [...cleanups].toReversed()) cleanup()
}

const setHandlers = (method: 'on' | 'off'): void => {
  process[method]('exit', cleanUp)
  for (const signal of SIGNALS) process[method](signal, forwardSignal)
}

const forwardSignal = (signal: NodeJS.Signals): void => {
  cleanUp()
  cleanups.clear()
  setHandlers('off')
  process.kill(process.pid, signal)
}

/** Calls `cleanup` when this program exits or receives a termination signal. Returns a function that cancels that. */
export const beforeExit = (cleanup: () => void): (() => void) => {
  if (cleanups.size === 0) setHandlers('on')
  cleanups.add(cleanup)
  return () => {
    cleanups.delete(cleanup)
    if (cleanups.size === 0) setHandlers('off')
  }
}

/**
 * Kills a child and its descendants when this program exits or receives a termination signal, since
 * Ctrl-C does not reach another process group. Returns a function that kills them immediately.
 */
export const killOnExit = (
  child: ChildProcess,
  killSignal: NodeJS.Signals = 'SIGKILL',
): (() => void) => {
  const kill = (): void => killTree(child, killSignal)
  child.on('close', beforeExit(kill))
  return kill
}

const describeExit = (code: number | null, signal: NodeJS.Signals | null): string =>
  signal === null ? `exited with code ${code ?? 0}` : `was killed by ${signal}`

/** Returns a function that decodes the next chunk of a process's output. */
const createDecoder = (): ((bytes: Uint8Array) => E.Either<string, string>) => {
  const utf8 = new TextDecoder('utf-8', { fatal: true })
  return E.tryCatchK(
    (bytes: Uint8Array) => utf8.decode(bytes, { stream: true }),
    () => 'wrote invalid UTF-8; set the encoding of its standard output to UTF-8',
  )
}

/** Shows a response that lacks its newline, or that ends with a carriage return alone. */
const describeUnfinished = (text: string): string =>
  text === '' ? '' : ` (it wrote ${show(text)} without a newline)`

/** Starts a timer that lets pending input arrive first. Another job may have kept this thread from reading a response. */
const afterPendingInput = (seconds: number, action: () => void): NodeJS.Timeout =>
  setTimeout(() => setImmediate(action), 1000 * seconds)

/** Ends a process's input, and kills the process unless it then exits promptly. */
const closeProcess = async (
  child: ChildProcessWithoutNullStreams,
  kill: () => void,
  closed: Promise<void>,
): Promise<void> => {
  child.stdin.end()
  const timer = setTimeout(() => {
    kill()
    // A descendant that left the process group may still hold these pipes open.
    child.stdout.destroy()
    child.stderr.destroy()
  }, GRACE_MS)
  await closed
  clearTimeout(timer)
}

/**
 * Returns the shell for an adapter's command, or true for Node's default. On Windows, that is `cmd.exe`,
 * which rejects `NAME=value program`. Git Bash sets MSYSTEM, and puts `sh` on the PATH.
 */
export const shellFor = (
  platform: NodeJS.Platform,
  { MSYSTEM }: NodeJS.ProcessEnv,
): string | true => (platform === 'win32' && MSYSTEM ? 'sh' : true)

/**
 * Runs `command` with `sh -c` in a new process group. Windows has no groups, and uses `cmd.exe` outside Git Bash.
 *
 * @param maxLineLength the maximum length of a response in characters; a longer line is a failure
 */
export const spawnAdapter = (
  command: string,
  maxLineLength: number,
  onSpawn?: (child: ChildProcess) => void,
): AdapterProcess => {
  const shell = shellFor(process.platform, process.env)
  const child = spawn(command, { shell, detached: HAS_PROCESS_GROUPS, stdio: 'pipe' })
  const kill = killOnExit(child)
  onSpawn?.(child)
  const decode = createDecoder()
  const state: {
    stderrTail: string
    /** The first failure. Once it is set, no further requests are sent. */
    failure?: ProcessFailure
    onResponse?: (response: E.Either<ProcessFailure, string>) => void
    /** The output received since the last newline. */
    partialLine: string
  } = { stderrTail: '', partialLine: '' }
  const closed = new Promise<void>((done) => child.on('close', () => done()))

  const respond = (response: E.Either<ProcessFailure, string>): void => {
    const { onResponse } = state
    delete state.onResponse
    onResponse?.(response)
  }
  const fail = (predicate: string, kind: ProcessFailure['kind'] = 'protocol'): void => {
    state.failure ??= { kind, message: `the process ${predicate}` }
    kill()
    respond(E.left(state.failure))
  }
  child.on('error', ({ message }) => fail(`could not be started: ${message}`))
  child.on('close', (code, signal) => fail(describeExit(code, signal), 'crash'))
  // A descendant can keep the pipes open after the process has exited.
  child.on('exit', () => setTimeout(kill, GRACE_MS).unref())
  // Ignore write errors. If the process stops reading, its exit or the timeout reports the failure.
  child.stdin.on('error', () => undefined)
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    state.stderrTail = `${state.stderrTail}${text}`.slice(-STDERR_TAIL_LENGTH)
  })
  const onOutput = (text: string): void => {
    state.partialLine += text
    const [line = '', ...others] = text.includes('\n')
      ? state.partialLine.split('\n')
      : [state.partialLine]
    if (line.length > maxLineLength) fail(`wrote a line longer than ${maxLineLength} characters`)
    if (line.length > maxLineLength || others.length === 0) return
    state.partialLine = others.pop() ?? ''
    const unexpected = state.onResponse === undefined ? line : others[0]
    if (unexpected === undefined) respond(E.right(line))
    else fail(`wrote a line when no request was pending: ${show(unexpected)}`)
  }
  child.stdout.on('data', (bytes: Uint8Array) => {
    const text = decode(bytes)
    if (E.isLeft(text)) fail(text.left)
    else onOutput(text.right)
  })

  return {
    request: (line, timeoutSeconds) =>
      new Promise((done) => {
        if (state.failure !== undefined) {
          done(E.left(state.failure))
          return
        }
        const timer = afterPendingInput(timeoutSeconds, () => {
          const late = `did not respond within ${timeoutSeconds} s`
          if (state.onResponse === onResponse)
            fail(late + describeUnfinished(state.partialLine), 'hang')
        })
        const onResponse: typeof done = (response) => {
          clearTimeout(timer)
          done(response)
        }
        state.onResponse = onResponse
        child.stdin.write(`${line}\n`)
      }),
    stderrTail: () => state.stderrTail,
    close: () => closeProcess(child, kill, closed),
  }
}
