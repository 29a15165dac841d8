/** Runs a server in a child process, which takes requests from its parent. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import * as E from 'fp-ts/lib/Either.js'
import type { NodeResult } from '../../src/node/Node.ts'

type Result = Awaited<NodeResult<unknown>>

export interface ServerProcess<Request> {
  readonly pid: number
  /** Resolves to OutcomeUnknown if the process exits before it responds. */
  readonly call: (request: Request) => Promise<Result>
  /** Sends SIGKILL, and waits until the process has exited. */
  readonly kill: () => Promise<void>
}

const NO_RESPONSE: Result = E.left({ _tag: 'OutcomeUnknown', leader: null })

/**
 * Runs a program that calls `serveParent`, and resolves once it has done so or has exited. Calls
 * `onCrash` with the signal or the exit code if the process exits other than through `kill`.
 */
export const startServerProcess = async <Request>(
  command: string,
  args: readonly string[],
  onCrash: (cause: string) => void,
): Promise<ServerProcess<Request>> => {
  const child = spawn(command, args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] })
  const sendKill = (): void => void child.kill('SIGKILL')
  process.prependListener('exit', sendKill)
  const resolvers = new Map<number, (result: Result) => void>()
  let nextCall = 0
  const complete = (call: number, result: Result): void => {
    resolvers.get(call)?.(result)
    resolvers.delete(call)
  }
  const exited = once(child, 'close').then(() => {
    process.off('exit', sendKill)
    if (!child.killed) onCrash(String(child.signalCode ?? child.exitCode))
    for (const call of resolvers.keys()) complete(call, NO_RESPONSE)
  })
  await Promise.race([once(child, 'message'), exited])
  if (child.pid === undefined) throw new Error(`${command} did not start`)
  child.on('message', ([call, result]: [number, Result]) => complete(call, result))
  return {
    pid: child.pid,
    call: (request) =>
      new Promise((resolve) => {
        const call = nextCall++
        resolvers.set(call, resolve)
        child.send([call, request], (error) => {
          if (error !== null) complete(call, NO_RESPONSE)
        })
      }),
    kill: () => {
      sendKill()
      return exited
    },
  }
}

/** Performs the requests of the parent process, and exits when the parent does. */
export const serveParent = (perform: (request: never) => NodeResult<unknown>): void => {
  process.on('disconnect', () => process.exit())
  process.on('message', ([call, request]: [number, never]) => {
    void perform(request).then((result) => process.send?.([call, result]))
  })
  process.send?.('listening')
}
