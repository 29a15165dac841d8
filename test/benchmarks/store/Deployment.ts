/** A cluster of three processes on loopback, and the CPU time that it has used. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'

/** Long enough that a busy machine causes no election. The heartbeat interval is a fifth of it. */
export const ELECTION_TIMEOUT_MS = 2000
export const VALUE = 'v'.repeat(16)

export interface Deployment {
  readonly name: string
  readonly servers: readonly ChildProcess[]
  /** Sets a key to `VALUE` at the leader. Rejects unless the write is acknowledged. */
  readonly write: (key: string) => Promise<void>
}

/** Starts a server that is killed when `stack` is disposed, or when this process exits. */
export const spawnServer = (
  stack: AsyncDisposableStack,
  command: string,
  args: readonly string[],
): ChildProcess => {
  const child = spawn(command, args, { stdio: 'ignore', env: { ...process.env, RAFT_TRACE: '' } })
  const closed = once(child, 'close')
  const kill = (): void => void child.kill('SIGKILL')
  process.once('exit', kill)
  stack.defer(async () => {
    process.off('exit', kill)
    kill()
    await closed
  })
  return child
}

/** Linux reports CPU time in hundredths of a second. */
const TICKS_PER_SECOND = 100

/** Returns the CPU time of all threads of all servers, in user mode and in the kernel. */
export const cpuSeconds = ({ servers }: Deployment): number =>
  servers.reduce((sum, { pid }) => {
    const [, fields = ''] = readFileSync(`/proc/${String(pid)}/stat`, 'utf8').split(') ')
    const [user, kernel] = fields.split(' ').slice(11)
    return sum + (Number(user) + Number(kernel)) / TICKS_PER_SECOND
  }, 0)
