/**
 * The safety rules for the results that clients are given (§8, dissertation §6.1).
 *
 * A success is false only if no entry with that command is committed, because any of them could be the
 * retry that succeeded. A failure is about an entry that its own server has appended: another server may
 * commit a retry, and a server that merely refused a request says nothing about earlier attempts.
 *
 * The log gives the order of the commands, so values are checked without a search for a linearization.
 */
import { commandOf } from '../../trace/Requests.ts'
import { createAgenda } from './Agenda.ts'
import { createAnswerCheck } from './Answers.ts'
import { createArrivals } from './Arrivals.ts'
import { createCommandIndex } from './Commands.ts'
import { createDuplicateCheck } from './Duplicates.ts'
import { createExecutions } from './Executions.ts'
import { checkFailure } from './Failures.ts'
import type { MonitoredStep } from '../MonitoredStep.ts'
import type { MonitorState } from '../MonitorState.ts'
import { createReadValueCheck } from './ReadValues.ts'
import { createResponseCheck } from './Responses.ts'
import { createSuccessCheck } from './Successes.ts'
import { createValueStore } from './Values.ts'

export interface ResultCheck {
  /** Checks a step's results, and the earlier ones that it decides. Call it after its commits are recorded. */
  readonly add: (step: MonitoredStep) => void
  readonly finish: () => void
}

const NONE = [] as const

export const createResultCheck = (monitor: MonitorState): ResultCheck => {
  const { logged } = monitor
  const commands = createCommandIndex(monitor)
  const agenda = createAgenda(monitor)
  const arrivals = createArrivals(monitor)
  const context = { monitor, commands, agenda, arrivals, opaque: createValueStore() }
  const checkSuccesses = createSuccessCheck(context)
  const checkAnswer = createAnswerCheck(context)
  const duplicates = createDuplicateCheck(context)
  const reads = createReadValueCheck(context)
  const executions = createExecutions(context, (entry, step) => {
    if (entry.isFirst) duplicates.execute(entry, step)
    responses.execute(entry)
    reads.execute(entry)
  })
  const responses = createResponseCheck(context, executions, duplicates.isExecuted)
  return {
    add: (step) => {
      commands.add(step)
      const { succeeded = NONE, failed = NONE, unknown = NONE } = step.line.results ?? {}
      arrivals.add(step)
      for (const result of succeeded) checkAnswer(step, commandOf(result), false)
      for (const command of unknown) checkAnswer(step, command, false)
      for (const command of failed)
        if (checkAnswer(step, command, true)) duplicates.fail(step, command)
      if (logged.applied) executions.add(step)
      agenda.resume(step)
      for (const served of step.servedValues ?? []) reads.check(step, served)
      if (!logged.results) return
      checkSuccesses(step)
      for (const command of failed) checkFailure(context, step, command)
      for (const success of succeeded)
        if (typeof success !== 'string') responses.check(step, success)
    },
    finish: () => {
      if (logged.results) commands.finish()
      agenda.finish()
      duplicates.finish()
    },
  }
}
