/**
 * The safety rules for the results that clients are given (§8, dissertation §6.1).
 *
 * A success is false only if no entry with that command is committed, because any of them could be the
 * retry that succeeded. A failure is about an entry that its own server has appended: another server may
 * commit a retry, and a server that merely refused a request says nothing about earlier attempts.
 */
import { createCommandIndex } from './Commands.ts'
import { createFailureCheck } from './Failures.ts'
import { createFateWatch } from './Fates.ts'
import type { MonitoredStep } from './MonitoredStep.ts'
import type { MonitorState } from './MonitorState.ts'
import { createSuccessCheck } from './Successes.ts'

export interface ResultCheck {
  /** Checks a step's results, and the earlier ones that it decides. Call it after its commits are recorded. */
  readonly add: (step: MonitoredStep) => void
  readonly finish: () => void
}

export const createResultCheck = (monitor: MonitorState): ResultCheck => {
  const commands = createCommandIndex(monitor)
  const watch = createFateWatch(monitor)
  const context = { monitor, commands, watch }
  const successes = createSuccessCheck(context)
  const failures = createFailureCheck(context)
  return {
    add: (step) => {
      commands.add(step)
      if (!monitor.logged.results) return
      watch.update()
      successes.add(step)
      failures.add(step)
    },
    finish: () => {
      successes.finish()
      failures.finish()
      watch.finish()
    },
  }
}
