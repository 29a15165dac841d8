/** The rule that a client gets the response that its command's entry produced. */
import { hashOfJson, hashOfText } from '../../trace/Digest.ts'
import type { CommandValue } from '../../trace/Requests.ts'
import { locationOf } from '../Findings.ts'
import type { EntryFact } from '../LeaderLogs.ts'
import type { MonitoredStep } from '../MonitoredStep.ts'
import { createHashWindow } from '../Window.ts'
import type { Contradiction, RuleAttempt } from './Agenda.ts'
import { type CommandCopies, type KnownCommand, sessionOf, showCommand } from './Commands.ts'
import type { ExecutedEntry, Executions } from './Executions.ts'
import { fateOf } from './Fates.ts'
import type { ResultContext } from './ResultContext.ts'
import { type OpaqueValue, showDiffering } from './Values.ts'

/** Returns a hash of a command and a response. Doubling one keeps the two from being exchanged. */
const pairOf = (command: number, response: number): number =>
  (((2 * command) % 2 ** 52) + response) % 2 ** 52

/** Returns true if a command has a committed entry, and all of its others are lost. */
const hasOneEntry = ({ monitor }: ResultContext, { byTerm, isPartial }: KnownCommand): boolean => {
  const fates = byTerm
    .flatMap(({ entries }) => entries.slice(0, 2).map((entry) => fateOf(monitor, entry)))
    .filter((fate) => fate !== 'lost')
  return !isPartial && fates.length === 1 && fates[0] === 'committed'
}

/** The uses of one response to one command. */
interface ResponseCounts {
  /** True if only skipped entries have had it, as with the rejection of a retry. */
  isSkipped: boolean
  /** The number of executions whose requests arrived during the trace. */
  executions: number
  successes: number
}

/** Tracks the responses that each command's entries have produced, by `pairOf`. */
const createProducedResponses = (
  { monitor, commands, arrivals }: ResultContext,
  executions: Executions,
  isExecuted: (session: number) => boolean,
) => {
  const produced = createHashWindow<ResponseCounts>()
  const produce = (pair: number, skipped = false): ResponseCounts => {
    const counts = produced.get(pair) ?? { isSkipped: true, executions: 0, successes: 0 }
    counts.isSkipped &&= skipped
    produced.set(pair, counts)
    return counts
  }
  const execute = ({ index, skipped, response }: ExecutedEntry): void => {
    const hash = commands.committedAt(index)?.hash
    if (typeof hash !== 'number' || response === undefined) return
    const counts = produce(pairOf(hash, hashOfJson(response)), skipped)
    if (skipped === true || index <= arrivals.initialLength) return
    counts.executions++
    arrivals.tallyOf(hash).responses++
  }
  /** Collects the responses that were logged before their commands. Returns the fate of the first entry that lacks one. */
  const collect = (hash: number, command: KnownCommand, copies: CommandCopies) => {
    for (let entry; (entry = copies.entries[copies.collected]); copies.collected++) {
      const fate = fateOf(monitor, entry)
      if (fate !== 'committed') return fate
      const { skipped = false, response } = executions.find(entry.index) ?? {}
      const session = sessionOf(commands.committedAt(entry.index))
      if (response !== undefined) {
        produce(pairOf(hash, response.hash), skipped)
        command.latest = { entry, response }
      } else if (!skipped) return fate
      // A session answers a skipped retry with its saved response, unless a line gives another (dissertation §6.3).
      else if (session === undefined || !isExecuted(session)) command.hasSilentSkip = true
    }
    return undefined
  }
  return { ...produced, execute, collect }
}

/** @param isExecuted returns true if the request with this `sessionOf` has been executed */
export const createResponseCheck = (
  context: ResultContext,
  executions: Executions,
  isExecuted: (session: number) => boolean,
) => {
  const { commands, agenda, arrivals, opaque } = context
  const produced = createProducedResponses(context, executions, isExecuted)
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
      const lacking = command.byTerm.map((copies) => produced.collect(hash, command, copies))
      if (produced.get(pair)) return undefined
      if (produced.mayHaveForgotten(pair)) return 'limit'
      if (lacking.includes('committed') || command.latest === undefined) return 'applied'
      const { entry, response } = command.latest
      const found = differsFrom(response, `its entry ${entry.index} produced`, entry)
      if (lacking.includes('open')) return { ...found, unless: 'applied' }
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
      if (command !== undefined && first.hash !== value.hash) {
        const found = differsFrom(first, 'another success of the same request had')
        if (hasOneEntry(context, command)) return found
        const isRetry = (each: OpaqueValue) => produced.get(pairOf(hash, each.hash))?.isSkipped
        if (command.session !== undefined || [first, value].some(isRetry))
          return { ...found, unless: 'skippedRetry' }
      }
      const counts = produced.get(pair)
      return counts ? compareWithArrivals(counts) : (mismatch ?? 'limit')
    })
  }
  return { execute: produced.execute, check }
}
