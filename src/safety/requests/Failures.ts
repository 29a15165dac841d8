/** The rule that a command whose client was given a definite failure is never committed. */
import { hashOfText } from '../../trace/Digest.ts'
import type { CommandCopies } from './Commands.ts'
import { fateOf, type WatchEnding } from './Fates.ts'
import { check, locationOf, recordGap, type TraceLocation } from '../Findings.ts'
import type { CoverageGap } from '../Gaps.ts'
import type { EntryFact } from '../LeaderLogs.ts'
import { type MonitoredStep, onlyConcernsClients } from '../MonitoredStep.ts'
import { leaderIn, type ResultContext, showCommand } from './ResultContext.ts'

const RULE = 'FailedCommandNotCommitted'

/**
 * The entries of one term that a failure may be about. Entries are committed in order, so the failure is
 * true if `first` is lost, and false if `last` is committed.
 */
interface Candidates {
  readonly first: EntryFact
  readonly last: EntryFact
}

interface ReportedFailure {
  readonly server: string
  readonly hash: number
  /** The command, as a message shows it. */
  readonly shown: string
  readonly candidates: readonly [Candidates, ...Candidates[]]
  /** True if the server has reported a success for one of the candidates. */
  readonly followsSuccess: boolean
  readonly at: TraceLocation
}

/** Returns the entries without a result. Earlier successes take the first entries, and failures the last. */
const unanswered = ({ entries, succeeded, failed }: CommandCopies): readonly Candidates[] => {
  const [first, last] = [entries[succeeded], entries[entries.length - 1 - failed]]
  return first && last && first.index <= last.index ? [{ first, last }] : []
}

const allOf = ({ entries }: CommandCopies): Candidates => ({
  first: entries[0],
  last: entries.at(-1) ?? entries[0],
})

/** Returns the terms in which the server has appended the command, or the reason that they are unknown. */
const ownCopies = (
  { monitor, commands }: ResultContext,
  step: MonitoredStep,
  hash: number,
): readonly CommandCopies[] | CoverageGap => {
  const { id } = step.server
  if (commands.mayLack(id)) return 'unknownCommands'
  const { byTerm = [], isPartial = false } = commands.find(hash) ?? {}
  if (isPartial) return 'limit'
  const possible = byTerm.filter(
    ({ term }) => (leaderIn(monitor, term) ?? id) === id && term <= (step.term ?? Infinity),
  )
  // With one file per server, a follower's line may show a retry that this server has yet to append.
  const isShown = ({ term, entries }: CommandCopies): boolean =>
    (entries.at(-1)?.index ?? 0) <= (monitor.terms.get(term)?.logLength?.index ?? 0)
  return possible.every(isShown) ? possible : 'failureWithoutEntry'
}

const ADVICE =
  'If the server only refused a retry, or its error leaves the outcome open, as a timeout does, do not list the command under "failed".'

const decide = (context: ResultContext, failure: ReportedFailure, ending?: WatchEnding): void => {
  const { monitor, watch } = context
  const { findings, committed } = monitor
  const { server, shown, candidates, followsSuccess, at } = failure
  if (ending === 'limit') return recordGap(findings, [RULE], 'limit', at)
  const fates = candidates.map(({ last }) => fateOf(monitor, last))
  const open = candidates[fates.indexOf('open')]
  if (open !== undefined && ending !== 'end')
    return watch.add(open.last, (next) => decide(context, failure, next))
  const isUncommitted = ({ first }: Candidates): boolean =>
    first.index > (committed?.index ?? 0) || fateOf(monitor, first) === 'lost'
  const holds = candidates.every(isUncommitted)
  if (holds && followsSuccess) return recordGap(findings, [RULE], 'unconfirmedSuccess', at)
  if (!holds && fates.some((fate) => fate !== 'committed')) {
    const isRepeated = candidates.some(({ first }) => fateOf(monitor, first) === 'committed')
    return recordGap(findings, [RULE], isRepeated ? 'repeatedCommand' : 'ancestry', at)
  }
  const { last } = candidates.at(-1) ?? candidates[0]
  check(findings, RULE, holds, () => [
    `${server} reported that the command ${shown} had failed, but its entry ${last.index} from term ${last.term} is committed. ${ADVICE}`,
    last.at,
    at,
    committed?.at,
    ending === 'decided' ? findings.at : at,
  ])
}

/** Returns a failure with the entries that it may be about, or the reason that they are unknown. */
const identify = (
  context: ResultContext,
  step: MonitoredStep,
  command: string,
): ReportedFailure | CoverageGap => {
  const { commands } = context
  const hash = hashOfText(command)
  const own = ownCopies(context, step, hash)
  if (typeof own === 'string') return own
  const waiting = own.filter((copies) => unanswered(copies).length > 0)
  // If each of its entries has a result, the server has answered a request twice, or has forwarded a retry. The
  // failure is then false only if every entry with the command is committed, whichever server appended it.
  const isExtra = waiting.length === 0 && own.length > 0
  if (isExtra && commands.mayLack()) return 'unknownCommands'
  const [first, ...others] = isExtra
    ? (commands.find(hash)?.byTerm ?? []).map(allOf)
    : waiting.flatMap(unanswered)
  if (first === undefined) return 'failureWithoutEntry'
  if (others.length === 0) for (const copies of waiting) copies.failed++
  return {
    server: step.server.id,
    hash,
    shown: showCommand(command),
    candidates: [first, ...others],
    followsSuccess: isExtra && own.some(({ succeeded }) => succeeded > 0),
    at: locationOf(step.at),
  }
}

export const createFailureCheck = (context: ResultContext) => {
  const { commands, agenda } = context
  const { refusals } = commands
  const { findings } = context.monitor
  const isRefusedIn = (step: MonitoredStep, hash: number): boolean =>
    (onlyConcernsClients(step.line) || refusals.isIn(step, hash)) &&
    refusals.take(step.server.id, hash)
  /** Waits for the server's next step, because a callback may log a failure just before its refused request. */
  const postpone = ({ server }: MonitoredStep, failure: ReportedFailure): void => {
    const resume = (next: MonitoredStep | undefined): void =>
      next && isRefusedIn(next, failure.hash)
        ? recordGap(findings, [RULE], 'refusedRequest', failure.at)
        : decide(context, failure, next ? undefined : 'end')
    if (!agenda.defer(RULE, server, resume)) recordGap(findings, [RULE], 'limit')
  }
  /** Checks the failures that a step reports, now or when a later line decides them. */
  return (step: MonitoredStep): void => {
    for (const command of step.line.results?.failed ?? []) {
      const failure = isRefusedIn(step, hashOfText(command))
        ? 'refusedRequest'
        : identify(context, step, command)
      if (typeof failure === 'string') recordGap(findings, [RULE], failure)
      else if (onlyConcernsClients(step.line) && commands.logsRequests(failure.server))
        postpone(step, failure)
      else decide(context, failure)
    }
  }
}
