/** The rule that a command whose client was given a definite failure is never committed. */
import { hashOfText } from '../../trace/Digest.ts'
import type { Horizon, RuleAttempt } from './Agenda.ts'
import { type CommandCopies, showCommand } from './Commands.ts'
import { fateOf } from './Fates.ts'
import { locationOf, recordGap, type TraceLocation } from '../Findings.ts'
import type { CoverageGap, Excuse } from '../Gaps.ts'
import type { EntryFact } from '../LeaderLogs.ts'
import { type MonitoredStep, onlyConcernsClients } from '../MonitoredStep.ts'
import { leaderIn, type ResultContext } from './ResultContext.ts'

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
  /** True if the server has reported a success for one of the candidates. */
  readonly followsSuccess: boolean
  /** Why the failure may instead be about an entry that is not indexed, if it may. */
  readonly unless: Excuse | undefined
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
  const { byTerm = [] } = commands.find(hash) ?? {}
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

/** Checks a failure. `isAwaited` is true if the current line has decided one of its entries. */
const decide = (
  { monitor }: ResultContext,
  { server, shown, candidates, followsSuccess, unless, at }: ReportedFailure,
  horizon: Horizon,
  isAwaited: boolean,
): RuleAttempt => {
  const { committed } = monitor
  const fates = candidates.map(({ last }) => fateOf(monitor, last))
  const open = candidates[fates.indexOf('open')]
  if (open !== undefined && horizon !== 'end') return { gap: undefined, until: open.last }
  const { last } = candidates.at(-1) ?? candidates[0]
  if (fates.every((fate) => fate === 'committed'))
    return {
      evidence: () => [
        `${server} reported that the command ${shown} had failed, but its entry ${last.index} from term ${last.term} is committed. ${ADVICE}`,
        last.at,
        at,
        committed?.at,
        isAwaited ? monitor.findings.at : at,
      ],
      unless,
      assumes: [],
    }
  if (unless !== undefined) return { gap: unless }
  const isUncommitted = ({ first }: Candidates): boolean =>
    first.index > (committed?.index ?? 0) || fateOf(monitor, first) === 'lost'
  if (candidates.every(isUncommitted)) return !followsSuccess || { gap: 'unconfirmedSuccess' }
  const isRepeated = candidates.some(({ first }) => fateOf(monitor, first) === 'committed')
  return { gap: isRepeated ? 'repeatedCommand' : 'ancestry' }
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
  const forgotten = commands.find(hash)?.isPartial === true ? 'repeatedCommand' : undefined
  const unless = commands.mayLack(isExtra ? undefined : step.server.id)
    ? 'unknownCommands'
    : forgotten
  const [first, ...others] = isExtra
    ? (commands.find(hash)?.byTerm ?? []).map(allOf)
    : waiting.flatMap(unanswered)
  if (first === undefined) return unless ?? 'failureWithoutEntry'
  if (others.length === 0 && unless !== 'unknownCommands')
    for (const copies of waiting) copies.failed++
  return {
    server: step.server.id,
    shown: showCommand(command),
    candidates: [first, ...others],
    followsSuccess: isExtra && own.some(({ succeeded }) => succeeded > 0),
    unless,
    at: locationOf(step.at),
  }
}

/** Checks a failure that a step reports, now or when a later line decides it. */
export const checkFailure = (
  context: ResultContext,
  step: MonitoredStep,
  command: string,
): void => {
  const { commands, agenda, monitor } = context
  const { refusals } = commands
  const [hash, { id }] = [hashOfText(command), step.server]
  const isRefusedIn = (each: MonitoredStep): boolean =>
    (onlyConcernsClients(each.line) || refusals.isIn(each, hash)) && refusals.take(id, hash)
  const failure = isRefusedIn(step) ? 'refusedRequest' : identify(context, step, command)
  if (typeof failure === 'string') return recordGap(monitor.findings, [RULE], failure)
  // A callback may log a failure just before the step that refuses its request.
  const awaitsStep = onlyConcernsClients(step.line) && commands.logsRequests(id)
  agenda.settle(RULE, step, failure.at, (horizon, next) => {
    if (awaitsStep && horizon === 'line') return 'refusedRequest'
    if (awaitsStep && next && isRefusedIn(next)) return { gap: 'refusedRequest' }
    return decide(context, failure, horizon, horizon === 'step' && next === undefined)
  })
}
