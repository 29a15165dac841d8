/** Runs another copy of this program, so that a command can use several cores. */
import { spawn } from 'node:child_process'
import { HAS_PROCESS_GROUPS, killGroup, killOnExit, spawnAdapter } from './AdapterProcess.ts'
import { messageOf, postCloned } from './Cloning.ts'
import type { Io } from './Io.ts'

/** The arguments with which Node started this program. A standalone executable is its own script. */
const programArguments = (): readonly string[] => {
  const [, script = process.execPath] = process.argv
  return [process.execPath, process.argv0].includes(script) ? [] : [...process.execArgv, script]
}

/** A copy sends either a message of the command, or the process groups of its running adapters. */
type FromCopy = { readonly message: unknown } | { readonly groups: readonly number[] }

/** A message to a process that has ended is dropped. Without a callback, it would raise an error. */
const ignoreFailure = (): void => undefined

export const startCopy: Io['startCopy'] = (args, onMessage) => {
  const child = spawn(process.execPath, [...programArguments(), ...args], {
    detached: HAS_PROCESS_GROUPS,
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    serialization: 'advanced',
  })
  // Each copy adds its own signal handlers, and Node would warn of a leak at the eleventh.
  process.setMaxListeners(process.getMaxListeners() + 1)
  // Unlike SIGKILL, this signal lets the copy end the processes that it has started.
  killOnExit(child, 'SIGTERM')
  let groups: readonly number[] = []
  child.on('message', (posted: FromCopy) => {
    if ('groups' in posted) groups = posted.groups
    else onMessage(messageOf(posted.message))
  })
  const exited = new Promise<void>((resolve) => {
    child.on('error', () => resolve()).on('close', () => resolve())
  })
  const post = (posted: object): void => {
    if (child.connected) child.send(posted, ignoreFailure)
  }
  return {
    send: (given) => postCloned((message) => post({ message }), given),
    // After `child.disconnect()`, Node would never emit `close`.
    disconnect: () => post({}),
    exited: exited.then(() => {
      if (HAS_PROCESS_GROUPS) for (const pid of groups) killGroup(pid, 'SIGKILL')
    }),
  }
}

export const joinParent: Io['joinParent'] = (onMessage) => {
  if (process.send === undefined) return undefined
  const post = (posted: FromCopy): void => void process.send?.(posted, ignoreFailure)
  const groups = new Set<number>()
  process.on('message', (posted: { readonly message?: unknown }) => {
    if ('message' in posted) onMessage(messageOf(posted.message))
    // Node throws if the channel closes while it delivers the messages that arrived during start-up.
    else setImmediate(() => process.connected && process.disconnect?.())
  })
  return {
    send: (given) => postCloned((message) => post({ message }), given),
    spawnAdapter: (command, maxLineLength) =>
      spawnAdapter(command, maxLineLength, (child) => {
        const { pid } = child
        if (pid === undefined) return
        post({ groups: [...groups.add(pid)] })
        child.on('close', () => {
          groups.delete(pid)
          post({ groups: [...groups] })
        })
      }),
    disconnected: new Promise((resolve) => {
      if (process.connected) process.once('disconnect', resolve)
      else resolve()
    }),
  }
}
