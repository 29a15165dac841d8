/** The rule that a command whose client was given a definite failure is never committed. */
import { hashOfText } from '../trace/Digest.ts'
import type { CommandCopies } from './Commands.ts'
import { fateOf, type WatchEnding } from './Fates.ts'
import { check, locationOf, recordGap, type TraceLocation } from './Findings.ts'
import type { CoverageGap } from './Gaps.ts'
import type { EntryFact } from './LeaderLogs.ts'
import type { MonitoredStep } from './MonitoredStep.ts'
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
  /** The command, as a message shows it. */
  readonly shown: string
  readonly candidates: readonly [Candidates, ...Candidates[]]
  readonly at: TraceLocation
}

/** Returns the entries without a result. Earlier successes take the first entries, and failures the last. */
const unanswered = ({ entries, succeeded, failed }: CommandCopies): readonly Candidates[] => {
  const [first, last] = [entries[succeeded], entries[entries.length - 1 - failed]]
  return first && last && first.index <= last.index ? [{ first, last }] : []
}

/** Returns the terms in which the server has appended the command, or the reason that they are unknown. */
const ownCopies = (
  { monitor, commands }: ResultContext,
  step: MonitoredStep,
  command: string,
): readonly CommandCopies[] | CoverageGap => {
  const { id } = step.server
  if (step.line.args?.v === command && commands.wasRefused(step)) return []
  if (commands.mayLack(id)) return 'unknownCommands'
  const { byTerm = [], isPartial = false } = commands.find(hashOfText(command)) ?? {}
  if (isPartial) return 'limit'
  const possible = byTerm.filter(
    ({ term }) => (leaderIn(monitor, term) ?? id) === id && term <= (step.term ?? Infinity),
  )
  // With one file per server, a follower's line may show a retry that this server has yet to append.
  const isShown = ({ term, entries }: CommandCopies): boolean =>
    (entries.at(-1)?.index ?? 0) <= (monitor.terms.get(term)?.logLength?.index ?? 0)
  return possible.every(isShown) ? possible : 'failureWithoutEntry'
}

const decide = (context: ResultContext, failure: ReportedFailure, ending?: WatchEnding): void => {
  const { monitor, watch } = context
  const { findings, committed } = monitor
  const { server, shown, candidates, at } = failure
  if (ending === 'limit') return recordGap(findings, [RULE], 'limit', at)
  const fates = candidates.map(({ last }) => fateOf(monitor, last))
  const open = candidates[fates.indexOf('open')]
  if (open !== undefined && ending !== 'end')
    return watch.add(open.last, (next) => decide(context, failure, next))
  const isUncommitted = ({ first }: Candidates): boolean =>
    first.index > (committed?.index ?? 0) || fateOf(monitor, first) === 'lost'
  const holds = candidates.every(isUncommitted)
  if (!holds && fates.some((fate) => fate !== 'committed')) {
    const isRepeated = candidates.some(({ first }) => fateOf(monitor, first) === 'committed')
    return recordGap(findings, [RULE], isRepeated ? 'repeatedCommand' : 'ancestry', at)
  }
  const { last } = candidates.at(-1) ?? candidates[0]
  check(findings, RULE, holds, () => [
    `${server} reported that the command ${shown} had failed, but its entry ${last.index} from term ${last.term} is committed.`,
    last.at,
    at,
    committed?.at,
    findings.at,
  ])
}

/** Checks a failure that a step reports, now or when a later line decides it. */
export const checkFailure = (
  context: ResultContext,
  step: MonitoredStep,
  command: string,
): void => {
  const { findings } = context.monitor
  const own = ownCopies(context, step, command)
  if (typeof own === 'string') return recordGap(findings, [RULE], own)
  const waiting = own.filter((copies) => unanswered(copies).length > 0)
  const [first, ...others] = waiting.flatMap(unanswered)
  if (first === undefined) return recordGap(findings, [RULE], 'failureWithoutEntry')
  if (others.length === 0) for (const copies of waiting) copies.failed++
  const failure: ReportedFailure = {
    server: step.server.id,
    shown: showCommand(command),
    candidates: [first, ...others],
    at: locationOf(step.at),
  }
  decide(context, failure)
}
