import { constants } from 'node:os'
import { setImmediate } from 'node:timers/promises'
import type { Io } from './Io.ts'

const SIGNALS = ['SIGINT', 'SIGTERM'] as const
const PAUSE_INTERVAL_MS = 100
/** Reading the clock for every line would slow down a long trace. */
const CALLS_PER_CLOCK_READ = 8

const terminate = (signal: NodeJS.Signals): never => {
  process.kill(process.pid, signal)
  // The first process of a container ignores a signal that has no handler.
  process.exit(128 + constants.signals[signal])
}

export const trapSignals: Io['trapSignals'] = (report) => {
  let terminated: Promise<void> | undefined
  let pausedAt = performance.now()
  let calls = 0
  const removeHandlers = (): void => {
    for (const signal of SIGNALS) process.off(signal, onSignal)
  }
  const onSignal = (signal: NodeJS.Signals): void => {
    terminated = report(signal).finally(() => terminate(signal))
    removeHandlers()
  }
  const deliverSignals = async (): Promise<void> => {
    // The first callback can run before the event loop has polled for signals again.
    await setImmediate()
    await setImmediate()
    await terminated
    pausedAt = performance.now()
  }
  for (const signal of SIGNALS) process.on(signal, onSignal)
  return {
    pause: () =>
      ++calls % CALLS_PER_CLOCK_READ === 0 && performance.now() - pausedAt >= PAUSE_INTERVAL_MS
        ? deliverSignals()
        : terminated,
    release: () => deliverSignals().then(removeHandlers),
  }
}
