/** The rule that a command whose client was given a success is committed. */
import { hashOfText } from '../../trace/Digest.ts'
import { commandOf } from '../../trace/Requests.ts'
import { locationOf } from '../Findings.ts'
import type { CoverageGap } from '../Gaps.ts'
import { commonPrefix, type EntryFact } from '../LeaderLogs.ts'
import { type MonitoredStep, onlyConcernsClients } from '../MonitoredStep.ts'
import type { MonitorState } from '../MonitorState.ts'
import { type Assumptions, checkQuorum } from '../Quorums.ts'
import type { Horizon, RuleAttempt } from './Agenda.ts'
import { showCommand } from './Commands.ts'
import { fateOf } from './Fates.ts'
import { leaderIn, type ResultContext } from './ResultContext.ts'
import {
  describeSuccess,
  quorumFor,
  type ReportedSuccess,
  showsQuorum,
  SUCCESS_RULE,
} from './SuccessQuorums.ts'

const copiesOf = ({ commands }: ResultContext, { hash }: ReportedSuccess) =>
  commands.find(hash)?.byTerm ?? []

/** Returns the reason that the success may be about an entry that is not indexed, if there is one. */
const findUnknownEntries = ({ commands }: ResultContext, { hash }: ReportedSuccess) => {
  if (commands.mayLack()) return 'unknownCommands'
  const command = commands.find(hash)
  if (command === undefined) return 'successWithoutEntry'
  return command.isPartial ? 'limit' : undefined
}

/** Returns true if the lines show that an entry of the success was committed in time. */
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
 * Returns assumptions under which every entry that the success can be about has been read, even if some servers
 * are not logged. A server that is no longer the leader may have forwarded the command to its successor.
 */
const allAttemptsRead = (
  monitor: MonitorState,
  success: ReportedSuccess,
  { term, index }: EntryFact,
  horizon: Horizon,
): Assumptions => {
  if (success.ledTerm === term) return []
  if (monitor.order === 'real-time') return ['real-time']
  const isOwnCommit = leaderIn(monitor, term) === success.server.id && index <= success.commitIndex
  if (monitor.order === 'causal' && isOwnCommit) return ['causal']
  return horizon === 'end' && (monitor.order === 'causal' || isOwnCommit) ? [] : undefined
}

/**
 * Checks a success whose command is in no entry.
 *
 * @param names the names of such successes so far. Each configuration or registration can account for one.
 */
const checkAbsence = (
  { monitor, commands }: ResultContext,
  { server, shown, hash, at }: ReportedSuccess,
  horizon: Horizon,
  names: Set<number>,
): RuleAttempt => {
  if (commands.mayHaveForgotten(hash)) return 'limit'
  if (commands.hidesCommands()) return 'unknownCommands'
  // Unless the order is real-time, the command's own entry may still follow.
  const mayBeUnnamed = names.has(hash) || names.size < commands.unnamedEntries()
  if (mayBeUnnamed && (horizon === 'end' || monitor.order === 'real-time')) names.add(hash)
  return {
    evidence: () => [
      `${server.id} reported that the command ${shown} had succeeded, but no entry has that command. If it has another name in the log, use that name in "results".`,
      at,
    ],
    unless: commands.knowsAll() ? (mayBeUnnamed ? 'unnamedEntry' : undefined) : 'unknownCommands',
  }
}

/** Checks a success whose entries are all lost. `entry` is the first of those from the latest term. */
const checkLoss = (
  context: ResultContext,
  success: ReportedSuccess,
  entry: EntryFact,
  horizon: Horizon,
): RuleAttempt => {
  const { monitor } = context
  const { logs, committed } = monitor
  const unknown = findUnknownEntries(context, success)
  const { most, witness } = commonPrefix(logs, committed?.term, entry.term)
  return {
    evidence: () => [
      `${describeSuccess(success, entry)} is lost, because another entry is committed at index ${most + 1}.`,
      entry.at,
      ...witness,
      committed?.at,
      success.at,
      horizon === 'end' ? undefined : monitor.findings.at,
    ],
    unless: unknown && (unknown === 'limit' ? 'repeatedCommand' : 'unknownCommands'),
    assumes: allAttemptsRead(monitor, success, entry, horizon),
  }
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
  ledTerm: undefined,
  commitIndex: commitIndexIn(step),
  isCounted: false,
  at: locationOf(step.at),
})

/** Follows an unconfirmed success until one of its entries is committed, or all are lost. */
const follow = (
  context: ResultContext,
  success: ReportedSuccess,
  horizon: Horizon,
  names: Set<number>,
): RuleAttempt => {
  const entries = copiesOf(context, success).map((copies) => copies.entries[0])
  const fates = entries.map((entry) => fateOf(context.monitor, entry))
  const last = entries.at(-1)
  if (last === undefined) return checkAbsence(context, success, horizon, names)
  if (fates.every((fate) => fate === 'lost')) return checkLoss(context, success, last, horizon)
  const until = fates.includes('committed') ? undefined : entries[fates.indexOf('open')]
  if (until !== undefined && horizon === 'end') refuteByReplicas(context, success, true)
  return { gap: success.isCounted ? undefined : gapOf(context, success), until }
}

/** Returns a function that checks the successes that a step reports, now or when a later line decides them. */
export const createSuccessCheck = (context: ResultContext) => {
  const { monitor, agenda } = context
  const names = new Set<number>()
  let steps = 0
  const attemptFor = (success: ReportedSuccess) => {
    let hasStep = false
    /** The number of steps that had been read when the success was known to lack a quorum. */
    let unsupportedAt = Infinity
    return (horizon: Horizon, step?: MonitoredStep): RuleAttempt => {
      // A success that precedes the line of a step is a part of that step.
      const isOwnStep = horizon === 'step' && step !== undefined && !hasStep
      if (isOwnStep) {
        hasStep = true
        success.commitIndex = Math.max(success.commitIndex, commitIndexIn(step))
        success.ledTerm = step.ledTerm
      }
      // With one file per server, an entry may be read only after the line with its result.
      const mayConfirm = isOwnStep || horizon === 'line' || monitor.order === 'per-server'
      // The commit may rest on a replica that another server stored only after the client was told.
      if (mayConfirm && !success.isCounted && confirm(context, success))
        return unsupportedAt >= steps || { gap: gapOf(context, success) }
      if (isOwnStep) checkReplicas(context, success)
      if (horizon !== 'line') return follow(context, success, horizon, names)
      refuteByReplicas(context, success, false)
      if (precedesQuorum(context, success)) unsupportedAt = steps
      return 'unconfirmedSuccess'
    }
  }
  return (step: MonitoredStep): void => {
    if (!onlyConcernsClients(step.line)) steps++
    for (const result of step.line.results?.succeeded ?? []) {
      const success = successIn(step, commandOf(result))
      agenda.settle(SUCCESS_RULE, step, success.at, attemptFor(success))
    }
  }
}
