/**
 * Remembers the requests that servers rejected without appending them. If a trace shows such a request and lists
 * it as failed, that failure must not count against an earlier attempt with the same command.
 */
import { hashOfText } from '../../trace/Digest.ts'
import type { MonitoredStep } from '../MonitoredStep.ts'
import { createWindow } from '../Window.ts'

export interface Refusals {
  /** Records a step that received a request and appended nothing. */
  readonly add: (step: MonitoredStep) => void
  /** Returns true if the step refused a request that may have had this command. */
  readonly isIn: (step: MonitoredStep, hash: number) => boolean
  /** Forgets one request with this command, or an unlogged one, that the server rejected. Returns false if there is none. */
  readonly take: (server: string, hash: number) => boolean
}

/** Stands for the hash of a command that is not logged. */
const UNLOGGED = -1

const hashIn = ({ line }: MonitoredStep): number =>
  line.args?.v === undefined ? UNLOGGED : hashOfText(line.args.v)

export const createRefusals = (): Refusals => {
  /** For each command's hash, the number of requests that each server has rejected. */
  const counts = createWindow<Map<string, number>>()
  let latest: MonitoredStep | undefined
  const take = (server: string, hash: number): boolean => {
    const byServer = counts.get(hash)
    const count = byServer?.get(server) ?? 0
    if (count > 0) byServer?.set(server, count - 1)
    return count > 0
  }
  return {
    add: (step) => {
      const [hash, { id }] = [hashIn(step), step.server]
      const byServer = counts.get(hash) ?? new Map<string, number>()
      counts.set(hash, byServer.set(id, (byServer.get(id) ?? 0) + 1))
      latest = step
    },
    isIn: (step, hash) => step === latest && [hash, UNLOGGED].includes(hashIn(step)),
    take: (server, hash) => take(server, hash) || take(server, UNLOGGED),
  }
}
