/** Runs a server in a process with a small heap and few file descriptors. Needs a POSIX shell. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import type { NodeResult } from '../../../src/node/Node.ts'
import type { LimitsRequest } from './Server.ts'

type Result = Awaited<NodeResult<unknown>>

export interface ServerProcess {
  readonly call: (request: LimitsRequest) => Promise<Result>
  /** Sends SIGKILL. No call may be in progress. */
  readonly kill: () => Promise<void>
}

/** Resolves once the server is listening. Calls `onCrash` if it exits other than through `kill`. */
export const startServerProcess = async (
  id: string,
  directory: string,
  onCrash: (problem: string) => void,
): Promise<ServerProcess> => {
  const script = fileURLToPath(new URL('Server.js', import.meta.url))
  const command = [process.execPath, '--max-old-space-size=512', script, id, directory]
  const child = spawn('sh', ['-c', 'ulimit -n 256 && exec "$@"', 'sh', ...command], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  })
  process.prependListener('exit', () => child.kill('SIGKILL'))
  child.on('error', ({ message }) => onCrash(`${id} is unreachable: ${message}`))
  child.on('exit', (code, signal) => {
    if (!child.killed) onCrash(`${id} exited with ${String(signal ?? code)}`)
  })
  await once(child, 'message')
  const resolvers: ((result: Result) => void)[] = []
  child.on('message', ([call, result]: [number, Result]) => resolvers[call]?.(result))
  return {
    call: (request) => new Promise((done) => child.send([resolvers.push(done) - 1, request])),
    kill: async () => {
      child.kill('SIGKILL')
      await once(child, 'exit')
    },
  }
}
