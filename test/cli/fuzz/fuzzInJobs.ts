/** Runs the jobs of `fuzz --jobs` in memory. */
import { setImmediate } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import type { Io } from '../../../src/cli/io/Io.ts'
import { main } from '../../../src/cli/program.ts'
import { inMemoryAdapter } from '../../fuzz/coreAdapter.ts'
import { specIo } from '../specIo.ts'
import { fuzzOn, type Responder } from './fuzzOn.ts'

/** Returns an adapter for a process. The main one has the number 1, and `kill` ends any other. */
export type JobAdapter = (job: number, kill: () => void) => Responder

/** An error with this message counts as a hang, without the wait. */
export const HANG = 'hang'

/** Returns an adapter whose responses take a turn of the event loop, so that the jobs alternate. */
const alternating = (respond: Responder): ReturnType<Io['spawnAdapter']> => {
  const adapter = inMemoryAdapter(respond)
  return {
    ...adapter,
    request: async (...args) => {
      await setImmediate()
      const response = await adapter.request(...args)
      return E.isLeft(response) && response.left.message.endsWith(HANG)
        ? E.left({ ...response.left, kind: 'hang' })
        : response
    },
  }
}

/** Returns a clock that jumps by a minute after a few readings, so that the jobs move to processes. */
const jumpingClock = (): Io['now'] => {
  let readings = 0
  return () => (++readings > 30 ? 60_000 : 0)
}

/**
 * Runs `fuzz` with `jobs` jobs. The result also has the number of requests that each process sent to its adapters.
 *
 * @param isLong lets enough time pass that the jobs leave the main process even without a search
 */
export const fuzzInJobs = async (
  jobs: number,
  adapter: JobAdapter,
  flags: readonly string[],
  files: Readonly<Record<string, string>> = {},
  isLong = false,
) => {
  const requests: number[] = []
  let adapters = 0
  const nextAdapter = (kill: () => void): Io['spawnAdapter'] => {
    const job = requests.push(0)
    return () => {
      adapters++
      const respond = adapter(job, kill)
      return alternating((line) => {
        requests[job - 1] = (requests[job - 1] ?? 0) + 1
        return respond(line)
      })
    }
  }
  const spawnAdapter = nextAdapter(() => undefined)
  const startCopy: Io['startCopy'] = (args, toParent) => {
    let isConnected = true
    let disconnect: () => void
    let joined: (toCopy: (message: unknown) => void) => void
    const disconnected = new Promise<void>((resolve) => (disconnect = resolve))
    const receiver = new Promise<(message: unknown) => void>((resolve) => (joined = resolve))
    const end = (): void => {
      isConnected = false
      disconnect()
    }
    const parent = {
      send: (message: unknown) => (isConnected ? toParent(structuredClone(message)) : undefined),
      spawnAdapter: nextAdapter(end),
      disconnected,
    }
    const joinParent: Io['joinParent'] = (toCopy) => {
      joined(toCopy)
      return parent
    }
    return {
      send: (message) => {
        const clone = structuredClone(message)
        void receiver.then((toCopy) => toCopy(clone))
      },
      disconnect: end,
      exited: main(args, specIo({}, { joinParent }).io).then(() => undefined),
    }
  }
  const all = ['--jobs', String(jobs), ...flags]
  const overrides = { spawnAdapter, startCopy, ...(isLong && { now: jumpingClock() }) }
  return { ...(await fuzzOn(() => '', all, files, overrides)), requests, adapters }
}
