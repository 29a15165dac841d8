/** Runs another copy of this program, so that a command can use several cores. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { HAS_PROCESS_GROUPS, killOnExit } from './AdapterProcess.ts'
import type { Io } from './Io.ts'

/** The arguments with which Node started this program. A standalone executable is its own script. */
const programArguments = (): readonly string[] => {
  const [, script = process.execPath] = process.argv
  return [process.execPath, process.argv0].includes(script) ? [] : [...process.execArgv, script]
}

export const runCopy: Io['runCopy'] = async (args, signal) => {
  const child = spawn(process.execPath, [...programArguments(), ...args], {
    detached: HAS_PROCESS_GROUPS,
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  // Unlike SIGKILL, this signal lets the copy end the processes that it has started.
  signal.addEventListener('abort', killOnExit(child, 'SIGTERM'))
  const [output] = await Promise.all([text(child.stdout), once(child, 'close')])
  return output
}
