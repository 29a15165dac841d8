/** The rule that a client gets the response that its command's entry produced. */
import { hashOfJson, hashOfText } from '../../trace/Digest.ts'
import type { CommandValue } from '../../trace/Requests.ts'
import { locationOf } from '../Findings.ts'
import type { EntryFact } from '../LeaderLogs.ts'
import type { MonitoredStep } from '../MonitoredStep.ts'
import { createHashWindow } from '../Window.ts'
import type { Contradiction, RuleAttempt } from './Agenda.ts'
import { type CommandCopies, type KnownCommand, sessionOf } from './Commands.ts'
import type { ExecutedEntry, Executions } from './Executions.ts'
import { fateOf } from './Fates.ts'
import { type ResultContext, showCommand } from './ResultContext.ts'
import { type OpaqueValue, showDiffering } from './Values.ts'

/** Returns a hash of a command and a response. Doubling one keeps the two from being exchanged. */
const pairOf = (command: number, response: number): number =>
  (((2 * command) % 2 ** 52) + response) % 2 ** 52

/**
 * Returns the number of a command's entries that are not lost, if they are all attempts of one request.
 * Returns 0 if they may be several requests.
 */
const countAttempts = (
  { monitor, commands }: ResultContext,
  executions: Executions,
  { byTerm, isPartial }: KnownCommand,
): number => {
  const requests = new Set<number>()
  let attempts = 0
  for (const { entries } of byTerm)
    for (const entry of entries) {
      const fate = fateOf(monitor, entry)
      if (fate === 'lost') break
      const session = sessionOf(commands.committedAt(entry.index))
      if (session !== undefined || executions.find(entry.index)?.skipped !== true)
        requests.add(session ?? entry.index)
      if (fate === 'open' || isPartial || requests.size > 1) return 0
      attempts++
    }
  return attempts
}

/** The uses of one response to one command. */
interface ResponseCounts {
  executions: number
  successes: number
}

export const createResponseCheck = (
  context: ResultContext,
  executions: Executions,
  isExecuted: (session: number) => boolean,
) => {
  const { monitor, commands, agenda, arrivals, opaque } = context
  /** The responses that each command's entries have produced, by `pairOf`. */
  const produced = createHashWindow<ResponseCounts>()
  const produce = (pair: number): ResponseCounts => {
    const counts = produced.get(pair) ?? { executions: 0, successes: 0 }
    produced.set(pair, counts)
    return counts
  }
  const execute = ({ index, skipped, response }: ExecutedEntry): void => {
    const hash = commands.committedAt(index)?.hash
    if (typeof hash !== 'number' || response === undefined) return
    const counts = produce(pairOf(hash, hashOfJson(response)))
    if (skipped === true) return
    counts.executions++
    arrivals.tallyOf(hash).responses++
  }
  /** Collects the responses that were logged before their commands. Returns false if an entry lacks its response. */
  const collect = (hash: number, command: KnownCommand, copies: CommandCopies): boolean => {
    for (let entry; (entry = copies.entries[copies.collected]); copies.collected++) {
      const fate = fateOf(monitor, entry)
      if (fate !== 'committed') return fate === 'lost'
      const { skipped = false, response } = executions.find(entry.index) ?? {}
      const session = sessionOf(commands.committedAt(entry.index))
      if (response !== undefined) produce(pairOf(hash, response.hash))
      else if (!skipped) return false
      // A session answers a skipped retry with its saved response, unless a line gives another (dissertation §6.3).
      else if (session === undefined || !isExecuted(session)) command.hasSilentSkip = true
    }
    return true
  }
  /** Returns the latest committed entry of a command that has a response. */
  const latestOf = ({ byTerm }: KnownCommand): EntryFact | undefined =>
    byTerm
      .flatMap(
        ({ entries, collected }) =>
          entries.findLast((each, k) => k < collected && executions.find(each.index)?.response) ??
          [],
      )
      .at(-1)
  const check = (step: MonitoredStep, success: CommandValue): void => {
    const [hash, at] = [hashOfText(success.command), locationOf(step.at)]
    const value = opaque(success.value, at)
    const pair = pairOf(hash, value.hash)
    const subject = `${step.server.id} responded to the command ${showCommand(success.command)} with`
    const ownTerm = step.line.state === undefined ? undefined : step.ledTerm
    const differsFrom = (other: OpaqueValue, source: string, entry?: EntryFact): Contradiction => ({
      evidence: () => [
        `${subject} ${showDiffering(value, other)}, but ${source} ${showDiffering(other, value)}.`,
        entry?.at,
        other.at,
        at,
      ],
      unless: commands.knowsAll() ? undefined : 'unknownCommands',
      // A server that is not the leader may have forwarded a retry, whose entry is still to be read.
      assumes: entry !== undefined && entry.term === ownTerm ? [] : undefined,
    })
    /** Returns undefined if one of the command's entries has produced the value. */
    const compareWithEntries = (command?: KnownCommand): RuleAttempt | undefined => {
      if (command === undefined)
        return commands.knowsAll() ? 'successWithoutEntry' : 'unknownCommands'
      const isComplete = command.byTerm
        .map((copies) => collect(hash, command, copies))
        .every(Boolean)
      if (produced.get(pair)) return undefined
      if (produced.mayHaveForgotten(pair)) return 'limit'
      const entry = isComplete ? latestOf(command) : undefined
      const response = entry && executions.find(entry.index)?.response
      if (!entry || !response) return isComplete ? 'successWithoutEntry' : 'applied'
      const found = differsFrom(response, `its entry ${entry.index} produced`, entry)
      if (command.isPartial) return { ...found, unless: 'repeatedCommand' }
      return command.hasSilentSkip ? { ...found, unless: 'skippedRetry' } : found
    }
    let isCounted = false
    /** Each execution with another response needs an arrival of its own, as does each success with this one. */
    const compareWithArrivals = (counts: ResponseCounts): RuleAttempt => {
      const { arrived, responses, recovered } = arrivals.tallyOf(hash)
      const others = responses - counts.executions
      if (!isCounted) counts.successes++
      isCounted = true
      // A response that no execution produced is the rejection of a retry.
      if (others === 0 || counts.executions === 0) return true
      if (arrived.count === 0) return { gap: 'repeatedCommand' }
      if (counts.successes + others <= arrived.count + recovered) return true
      const message = `${subject} ${showDiffering(value)}, which is another request's response.`
      return { evidence: () => [message, arrived.last, at], unless: 'repeatedCommand' }
    }
    agenda.settle('ResponseMatchesEntry', step, at, () => {
      const command = commands.find(hash)
      const mismatch = produced.get(pair) ? undefined : compareWithEntries(command)
      if (typeof mismatch === 'object') return mismatch
      const first = command ? (command.answer ??= value) : value
      const attempts =
        command && first.hash !== value.hash ? countAttempts(context, executions, command) : 0
      if (attempts === 0) return mismatch ?? compareWithArrivals(produce(pair))
      const found = differsFrom(first, 'another success of the same request had')
      return attempts === 1 ? found : { ...found, unless: 'skippedRetry' }
    })
  }
  return { execute, check }
}
