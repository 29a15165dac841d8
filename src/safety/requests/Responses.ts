/** The rule that a client gets the response that its command's entry produced. */
import { hashOfText } from '../../trace/Digest.ts'
import type { CommandValue } from '../../trace/Requests.ts'
import { allCausesRead } from './Agenda.ts'
import { type Executions, opaque } from './Executions.ts'
import { fateOf } from './Fates.ts'
import { assuming, locationOf } from '../Findings.ts'
import type { EntryFact } from '../LeaderLogs.ts'
import type { MonitoredStep } from '../MonitoredStep.ts'
import { type ResultContext, showCommand } from './ResultContext.ts'

/** The number of entries per term that are compared with a value, so that each value costs constant time. */
const MAX_COPIES = 64

/** Checks a success's value. If several entries have its command, it may be the response of any of them. */
export const checkResponse = (
  { monitor, commands, agenda }: ResultContext,
  executions: Executions,
  step: MonitoredStep,
  success: CommandValue,
): void => {
  const { server, ledTerm, line } = step
  const isOwnStep = line.state !== undefined
  const [hash, command] = [hashOfText(success.command), showCommand(success.command)]
  const value = opaque(success.value, locationOf(step.at))
  agenda.settle('ResponseMatchesEntry', step, value.at, (horizon) => {
    const { byTerm = [], isPartial = false } = commands.find(hash) ?? {}
    const executionOf = (entry: EntryFact) =>
      fateOf(monitor, entry) === 'committed' ? executions.find(entry.index) : undefined
    const all = byTerm
      .flatMap(({ entries }) => entries.slice(-MAX_COPIES))
      .filter((entry) => fateOf(monitor, entry) !== 'lost')
    // A session answers a skipped retry with its saved response, unless a line gives another (dissertation §6.3).
    const saved = new Set<string>()
    const copies = all.filter((entry) => {
      const execution = executionOf(entry)
      const { clientId, sequenceNum } = commands.committedAt(entry.index) ?? {}
      if (!execution || clientId === undefined || sequenceNum === undefined) return true
      const request = `${clientId} ${sequenceNum}`
      if (!execution.skipped) saved.add(request)
      return !execution.skipped || execution.response !== undefined || !saved.has(request)
    })
    const responses = copies.map((entry) => executionOf(entry)?.response)
    if (responses.some((response) => response?.hash === value.hash)) return true
    if (isPartial || commands.mayHaveForgotten(hash)) return 'limit'
    if (byTerm.some(({ entries }) => entries.length > MAX_COPIES)) return 'repeatedCommand'
    const [entry, response] = [copies.at(-1), responses.at(-1)]
    if (!commands.knowsAll()) return 'unknownCommands'
    if (entry === undefined) return 'successWithoutEntry'
    if (response === undefined || responses.includes(undefined)) return 'applied'
    // A server that is not the leader may have forwarded a retry, whose entry is still to be read.
    const assumed = isOwnStep && ledTerm === entry.term ? [] : allCausesRead(monitor, horizon)
    if (assumed === undefined) return 'unreadServer'
    return [
      `${server.id} responded to the command ${command} with ${value.shown}, but its entry ${entry.index} produced ${response.shown}.`,
      entry.at,
      response.at,
      assuming(value.at, assumed),
    ]
  })
}
