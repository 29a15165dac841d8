/** The safety rules for a leader's log and its membership changes (§5.3, §6, dissertation §4). */
import { recordCountedReplica } from './Acknowledgments.ts'
import { checkLeaderCompleteness } from './Commitment.ts'
import { configurationsIn } from './Configurations.ts'
import { recordLeader } from './Elections.ts'
import { check, count, countUnknown } from './Findings.ts'
import { type ConfigurationFact, contentOf, logOf, recordOwnFrom } from './LeaderLogs.ts'
import type { MonitoredStep } from './MonitoredStep.ts'
import { type MonitorState, termFacts } from './MonitorState.ts'
import { MEMBERSHIP_RULES } from './Rules.ts'
import { atLeast } from './Unknown.ts'
import { addsQuorum, quorumsOverlap, showVoters } from './Voters.ts'

const checkAppendOnly = (
  monitor: MonitorState,
  { server, at }: MonitoredStep,
  term: number,
): void => {
  const length = server.logLength
  if (length === undefined) return count(monitor.findings, 'LeaderAppendOnly', false)
  recordOwnFrom(monitor.logs, { index: length + 1, term, at })
  const facts = termFacts(monitor, term)
  const longest = facts.logLength ?? { index: length, at }
  // A second leader of the term violates Election Safety instead.
  const holds = length >= longest.index || facts.leader?.id !== server.id
  check(monitor.findings, 'LeaderAppendOnly', holds, () => [
    `The lastLogIndex of ${server.id} decreased from ${longest.index} to ${length} while it was the leader in term ${term}.`,
    longest.at,
    at,
  ])
  facts.logLength = length > longest.index ? { index: length, at } : longest
}

const checkMembershipChange = (
  monitor: MonitorState,
  { server, state: { commitIndex }, at }: MonitoredStep,
  term: number,
  [previous, next]: readonly [ConfigurationFact, ConfigurationFact],
): void => {
  const { logs, findings } = monitor
  check(findings, 'QuorumOverlap', quorumsOverlap(previous, next), () => [
    `Entry ${next.index} changes the voters from ${showVoters(previous)} to ${showVoters(next)}, and the two configurations have disjoint quorums.`,
    previous.at,
    at,
  ])
  check(findings, 'OneChangeAtATime', atLeast(commitIndex, previous.index), () => [
    `Leader ${server.id} changed the voters in entry ${next.index} before the previous change, in entry ${previous.index}, was committed.`,
    previous.at,
    at,
  ])
  // Leaving a joint configuration is always allowed, and so is a change that adds no quorum.
  if (previous.newVoters.length > 0) return
  const { firstOwn, firstOwnAt } = logOf(logs, term)
  const adds = addsQuorum(previous, next)
  const holds = adds === false || (adds && atLeast(commitIndex, firstOwn))
  check(findings, 'ChangeAfterOwnCommit', holds, () => [
    `Leader ${server.id} changed the voters in entry ${next.index} before it had committed an entry from its own term, ${term}.`,
    firstOwnAt,
    at,
  ])
}

/** Returns true if the leader may have appended an entry whose content is not known yet. */
const mayHideEntry = (monitor: MonitorState, { server }: MonitoredStep, term: number): boolean => {
  const { logs } = monitor
  const { logLength } = server
  if (logLength === undefined) return true
  const previous = termFacts(monitor, term).logLength?.index ?? logOf(logs, term).firstOwn - 1
  for (let index = logLength; index > previous; index--)
    if (contentOf(logs, term, index) === undefined) return true
  return false
}

/** Checks the configuration entries that are new in the leader's log. */
const checkMembershipChanges = (monitor: MonitorState, step: MonitoredStep, term: number): void => {
  const { logs, findings } = monitor
  const unchecked = logOf(logs, term).uncheckedConfigurations
  for (let next; (next = unchecked[0]) !== undefined; unchecked.shift()) {
    if (next.index > (step.server.logLength ?? 0)) return
    const list = configurationsIn(logs, term, next.index)
    if (list === undefined) return countUnknown(findings, MEMBERSHIP_RULES)
    const previous = list.at(-2)
    // An entry that only repeats the voters is not in the list.
    if (list.at(-1) === next && previous !== undefined)
      checkMembershipChange(monitor, step, term, [previous, next])
  }
}

/** Checks a step after which its server is the leader of `term`. */
export const checkLeader = (monitor: MonitorState, step: MonitoredStep, term: number): void => {
  const { server, at } = step
  if (monitor.logs.votersMayChange && mayHideEntry(monitor, step, term))
    countUnknown(monitor.findings, MEMBERSHIP_RULES)
  checkAppendOnly(monitor, step, term)
  recordLeader(monitor, { leader: server, term, at, logged: true, step })
  checkLeaderCompleteness(monitor, monitor.committedByLeader, term)
  if (monitor.initializing) return
  const { firstOwn } = logOf(monitor.logs, term)
  const { matchIndex } = step.state
  for (const id in matchIndex) {
    const index = matchIndex[id] ?? 0
    const follower = monitor.servers.get(id)
    // Only a matchIndex that covers an entry of this term can commit anything.
    if (follower !== undefined && follower !== server && index >= firstOwn)
      recordCountedReplica(monitor, follower, { term, index, at })
  }
  checkMembershipChanges(monitor, step, term)
}
