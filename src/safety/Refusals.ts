/**
 * Remembers the requests that servers refused without appending them. A trace should not list those as failed, but
 * if it shows the refusal, the failure must not be taken for the result of an earlier attempt.
 */
import { hashOfText } from '../trace/Digest.ts'
import type { MonitoredStep } from './MonitoredStep.ts'
import { createWindow } from './Window.ts'

export interface Refusals {
  /** Records a step that received a request and appended nothing. */
  readonly add: (step: MonitoredStep) => void
  /** Returns true if the step refused a request that may have had this command. */
  readonly isIn: (step: MonitoredStep, hash: number) => boolean
  /** Removes one of the server's refusals that may have had this command. Returns false if there is none. */
  readonly take: (server: string, hash: number) => boolean
}

/** Stands for the hash of a command that is not logged. */
const UNLOGGED = -1

const hashIn = ({ line }: MonitoredStep): number =>
  line.args?.v === undefined ? UNLOGGED : hashOfText(line.args.v)

export const createRefusals = (): Refusals => {
  /** By the hash of a command, the number of refusals by each server. */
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
