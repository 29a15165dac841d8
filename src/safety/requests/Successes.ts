/** The rule that a command whose client was given a success is committed. */
import { hashOfText } from '../../trace/Digest.ts'
import { allCausesRead } from './Agenda.ts'
import { fateOf } from './Fates.ts'
import { assuming, check, type FactAssumption, locationOf, recordGap } from '../Findings.ts'
import type { CoverageGap } from '../Gaps.ts'
import { commonPrefix, type EntryFact } from '../LeaderLogs.ts'
import { type MonitoredStep, onlyConcernsClients } from '../MonitoredStep.ts'
import type { MonitorState } from '../MonitorState.ts'
import { checkQuorum, logsAllServers } from '../Quorums.ts'
import { leaderIn, type ResultContext, showCommand } from './ResultContext.ts'
import {
  describeSuccess,
  quorumFor,
  type ReportedSuccess,
  showsQuorum,
  SUCCESS_RULE,
} from './SuccessQuorums.ts'
import { commandOf } from '../../trace/Requests.ts'

const copiesOf = ({ commands }: ResultContext, { hash }: ReportedSuccess) =>
  commands.find(hash)?.byTerm ?? []

/** Returns the reason that the success may be about an entry that is not indexed, if there is one. */
const findUnknownEntries = ({ commands }: ResultContext, { hash }: ReportedSuccess) => {
  if (commands.mayLack()) return 'unknownCommands'
  const command = commands.find(hash)
  if (command === undefined) return 'successWithoutEntry'
  return command.isPartial ? 'limit' : undefined
}

const countGap = ({ monitor }: ResultContext, success: ReportedSuccess, gap: CoverageGap): void => {
  recordGap(monitor.findings, [SUCCESS_RULE], gap, success.at)
  success.isCounted = true
}

/** Counts the success as true if the lines show that its entry was committed in time. Returns true if so. */
const confirm = (context: ResultContext, success: ReportedSuccess): boolean => {
  const { monitor } = context
  const isCommitted = (entry: EntryFact | undefined): boolean =>
    entry !== undefined &&
    (monitor.order !== 'per-server' || entry.index <= success.commitIndex) &&
    fateOf(monitor, entry) === 'committed'
  const all = copiesOf(context, success)
  const waiting = all.filter(
    ({ term, entries, succeeded, failed }) =>
      succeeded + failed < entries.length && leaderIn(monitor, term) === success.server.id,
  )
  const own = waiting.findLast(({ entries, succeeded }) => isCommitted(entries[succeeded]))
  if (own !== undefined) own.succeeded++
  else if (waiting.length > 0 || !all.some(({ entries }) => isCommitted(entries[0]))) return false
  if (!success.isCounted) monitor.findings.counts[SUCCESS_RULE].held++
  // A later read must reflect the command, even on a leader that has committed it but not applied it yet.
  const { server, at } = success
  const index = Math.min(...all.map(({ entries }) => entries[0].index))
  if (index > (server.clientVisible?.index ?? 0) && !findUnknownEntries(context, success))
    server.clientVisible = { index, at }
  return true
}

/** Returns the only entries that the success can be about, if it can be about no others and they are not lost. */
const identify = (context: ResultContext, success: ReportedSuccess) => {
  const [copies, other] = copiesOf(context, success).filter(
    ({ entries }) => fateOf(context.monitor, entries[0]) !== 'lost',
  )
  return other === undefined && findUnknownEntries(context, success) === undefined
    ? copies
    : undefined
}

/** Checks that enough servers can have stored the entry, which counts the success as true or as unknown. */
const checkReplicas = (context: ResultContext, success: ReportedSuccess): void => {
  const { monitor } = context
  const copies = identify(context, success)
  const claim = copies?.succeeded === 0 && quorumFor(monitor, success, copies.entries[0], false)
  if (!claim) return
  if (leaderIn(monitor, copies.term) === success.server.id) copies.succeeded++
  success.isCounted = true
  checkQuorum(monitor, claim)
}

/** Reports a violation if too few servers can have stored the entry, and counts nothing otherwise. */
const refuteByReplicas = (context: ResultContext, success: ReportedSuccess, atEnd: boolean) => {
  const { monitor } = context
  const [entry] = identify(context, success)?.entries ?? []
  const claim = entry && quorumFor(monitor, { ...success, ledTerm: undefined }, entry, atEnd)
  if (claim === undefined) return
  const { findings } = monitor
  const { at } = findings
  findings.at = undefined
  checkQuorum(monitor, {
    ...claim,
    // The server's own step, whose line is still to come, may complete the write that commits the entry.
    mayHaveActed: (server) => server === success.server || claim.mayHaveActed(server),
  })
  findings.at = at
}

/**
 * Returns the assumptions under which every entry that the success can be about has been read, or undefined if
 * one may follow. A server that is no longer the leader may have forwarded the command to its successor.
 */
const allAttemptsRead = (
  monitor: MonitorState,
  success: ReportedSuccess,
  { term, index }: EntryFact,
  atEnd: boolean,
): readonly FactAssumption[] | undefined => {
  if (success.ledTerm === term) return []
  if (monitor.order === 'real-time') return ['real-time']
  const isOwnCommit = leaderIn(monitor, term) === success.server.id && index <= success.commitIndex
  if (monitor.order === 'causal' && isOwnCommit) return ['causal']
  if (!atEnd) return undefined
  if (monitor.order === 'causal' || isOwnCommit) return []
  return logsAllServers(monitor) ? ['steps'] : undefined
}

/** Reports a success whose command is in no entry. Returns false if the lines may not show that entry. */
const reportAbsence = (context: ResultContext, success: ReportedSuccess, atEnd: boolean) => {
  const { monitor, commands } = context
  const assumed = allCausesRead(monitor, atEnd ? 'end' : 'step')
  if (!assumed || !commands.knowsAll() || commands.mayHaveForgotten(success.hash)) return false
  if (commands.claimUnnamed(success.hash)) return false
  check(monitor.findings, SUCCESS_RULE, false, () => [
    `${success.server.id} reported that the command ${success.shown} had succeeded, but no entry has that command. If it has another name in the log, use that name in "results".`,
    assuming(success.at, assumed),
  ])
  return true
}

/** Reports a success whose entries are all lost. Returns false if a later line may show another one. */
const reportLoss = (context: ResultContext, success: ReportedSuccess, atEnd: boolean): boolean => {
  const { monitor } = context
  const { findings, logs, committed } = monitor
  const entry = copiesOf(context, success).at(-1)?.entries[0]
  if (entry === undefined) return reportAbsence(context, success, atEnd)
  const assumed = allAttemptsRead(monitor, success, entry, atEnd)
  if (!committed || !assumed || findUnknownEntries(context, success)) return false
  const { most, witness } = commonPrefix(logs, committed.term, entry.term)
  check(findings, SUCCESS_RULE, false, () => [
    `${describeSuccess(success, entry)} is lost, because another entry is committed at index ${most + 1}.`,
    entry.at,
    ...witness,
    committed.at,
    assuming(success.at, assumed),
    atEnd ? undefined : findings.at,
  ])
  return true
}

/** Returns the reason that a success is neither confirmed nor refuted. */
const gapOf = (context: ResultContext, success: ReportedSuccess): CoverageGap => {
  const count = copiesOf(context, success).reduce((sum, { entries }) => sum + entries.length, 0)
  return (
    findUnknownEntries(context, success) ?? (count > 1 ? 'repeatedCommand' : 'unconfirmedSuccess')
  )
}

/** Returns true if the lines are in real-time order, and do not yet show a quorum for the latest attempt. */
const precedesQuorum = (context: ResultContext, success: ReportedSuccess): boolean => {
  const { monitor } = context
  if (monitor.order !== 'real-time') return false
  const copies = copiesOf(context, success).at(-1)
  const entry = copies?.entries[copies.succeeded]
  return entry === undefined || !showsQuorum(monitor, success.server, entry)
}

const commitIndexIn = ({ server, state }: MonitoredStep): number =>
  Math.max(server.commitIndex, state.lastApplied ?? 0)

const successIn = (step: MonitoredStep, command: string): ReportedSuccess => ({
  server: step.server,
  hash: hashOfText(command),
  shown: showCommand(command),
  ledTerm: onlyConcernsClients(step.line) ? undefined : step.ledTerm,
  commitIndex: commitIndexIn(step),
  isCounted: false,
  at: locationOf(step.at),
})

/** Follows a success until one of its entries is committed, or all are lost. */
const follow = (context: ResultContext, success: ReportedSuccess, atEnd: boolean): void => {
  const { monitor, watch, agenda } = context
  const entries = copiesOf(context, success).map((copies) => copies.entries[0])
  const fates = entries.map((entry) => fateOf(monitor, entry))
  const isLost = fates.every((fate) => fate === 'lost')
  if (isLost && reportLoss(context, success, atEnd)) return
  // With one file per server, an entry may be read only after the line with its result.
  const retry = monitor.order === 'per-server' ? judge : follow
  if (isLost && !atEnd && agenda.defer(SUCCESS_RULE, 'end', () => retry(context, success, true)))
    return
  if (isLost || !success.isCounted) countGap(context, success, gapOf(context, success))
  const open = entries[fates.indexOf('open')]
  if (open === undefined || fates.includes('committed')) return
  if (atEnd) return refuteByReplicas(context, success, true)
  watch.add(open, (ending) =>
    ending === 'limit'
      ? countGap(context, success, 'limit')
      : follow(context, success, ending === 'end'),
  )
}

const judge = (context: ResultContext, success: ReportedSuccess, atEnd: boolean): void => {
  if (confirm(context, success)) return
  if (!atEnd) checkReplicas(context, success)
  follow(context, success, atEnd)
}

/** Returns a function that checks the successes that a step reports, now or when a later line decides them. */
export const createSuccessCheck = (context: ResultContext) => {
  let steps = 0
  /** Treats a success that precedes the line of a step as a part of that step. */
  const postpone = (success: ReportedSuccess): void => {
    if (confirm(context, success)) return
    refuteByReplicas(context, success, false)
    const unsupportedAt = precedesQuorum(context, success) ? steps : Infinity
    const resume = (step: MonitoredStep | undefined): void => {
      if (step === undefined) return follow(context, success, true)
      success.commitIndex = Math.max(success.commitIndex, commitIndexIn(step))
      success.ledTerm = step.ledTerm
      // The commit may rest on a replica that another server stored only after the client was told.
      if (unsupportedAt < steps) countGap(context, success, gapOf(context, success))
      judge(context, success, false)
    }
    if (!context.agenda.defer(SUCCESS_RULE, success.server, resume))
      countGap(context, success, 'limit')
  }
  return (step: MonitoredStep): void => {
    const isAlone = onlyConcernsClients(step.line)
    if (!isAlone) steps++
    for (const result of step.line.results?.succeeded ?? [])
      if (isAlone) postpone(successIn(step, commandOf(result)))
      else judge(context, successIn(step, commandOf(result)), false)
  }
}
