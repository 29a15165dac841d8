/** Formats the current leader, or why there is none, for the `progress` command. */
import type { Leadership, VoteDenialReason, ElectionStatus } from '../progress/Leadership.ts'
import type { ProgressResult } from '../progress/ProgressResult.ts'
import type { ServerId } from '../raft/Scalars.ts'
import { showVoters } from '../safety/Voters.ts'
import type { RoleTag } from '../trace/Variables.ts'
import type { CheckedRun } from '../check/runs/checkRun.ts'
import { count, plural } from './Format.ts'
import { showUnusedQuorum } from './Progress.ts'
import { showLocation } from './Safety.ts'

type Run = CheckedRun['run']

const ROLE_PHRASES: Readonly<Record<RoleTag, string>> = {
  Follower: 'a follower',
  PreCandidate: 'a pre-candidate',
  Candidate: 'a candidate',
  Leader: 'a leader',
}

/** Joins server IDs into an English list, such as `s1 and s2` or `s1, s2 and s3`. */
const joinIds = (ids: readonly ServerId[], word = 'and'): string =>
  [ids.slice(0, -1).join(', '), ids.at(-1)].filter((part) => part !== '').join(` ${word} `)

const isSingular = (ids: readonly ServerId[]): boolean => ids.length === 1

const showLogEnd = ([term, index]: readonly [number, number]): string =>
  index === 0 ? 'empty' : `last index ${count(index)}, last term ${count(term)}`

const DENIAL_PHRASES: Readonly<
  Record<VoteDenialReason, (ids: readonly ServerId[], of: ElectionStatus) => string>
> = {
  NotReached: (ids) => `${joinIds(ids)} ${isSingular(ids) ? 'is' : 'are'} down or unreachable`,
  LogGoesFurther: (ids, { server, end }) =>
    `${joinIds(ids)} would deny the vote because ${isSingular(ids) ? 'its log is' : 'their logs are'} more up-to-date than ${server}'s log${end === undefined ? '' : ` (${showLogEnd(end)})`}`,
  HearsFromLeader: (ids) => `${joinIds(ids)} would deny the vote while in contact with a leader`,
  TermIsHigher: (ids) => `${joinIds(ids)} would deny a pre-vote for so low a term`,
}

const showDenials = (status: ElectionStatus): readonly string[] =>
  (Object.keys(DENIAL_PHRASES) as readonly VoteDenialReason[]).flatMap((why) => {
    const ids = status.votes.filter((vote) => vote.why === why).map(({ server }) => server)
    return ids.length === 0 ? [] : [DENIAL_PHRASES[why](ids, status)]
  })

const OUTLOOK_PHRASES: Readonly<Record<ElectionStatus['couldWin'], string>> = {
  yes: 'could win the next election',
  no: 'cannot win the next election',
  unknown: 'may or may not win the next election',
}

const showElectionOutlook = (status: ElectionStatus): string => {
  const { configuration } = status
  if (status.isNonVoter === true) return 'It will not start an election, because it is not a voter.'
  if (status.heardFromLeader === true)
    return 'It will not start an election while in contact with a leader.'
  const serversResponding = (answer: string) =>
    status.votes.filter((vote) => vote.answer === answer).map(({ server }) => server)
  const [granting, unknown] = [serversResponding('yes'), serversResponding('unknown')]
  const reasons = [
    ...(configuration === undefined || configuration.newVoters.length === 0
      ? []
      : [`it needs a majority of each set in ${showVoters(configuration)}`]),
    ...(granting.length === 0 ? [] : [`${joinIds(granting)} would vote for it`]),
    ...showDenials(status),
    ...(unknown.length === 0
      ? []
      : [`the trace does not show whether ${joinIds(unknown, 'or')} would vote for it`]),
  ]
  return `It ${OUTLOOK_PHRASES[status.couldWin]}${reasons.length === 0 ? '' : `: ${reasons.join('; ')}`}.`
}

/** Formats the place of a server's line, with the file if the server has its own. */
const showLine = ({ files }: Run, server: ServerId, line: number): string => {
  const own = files.length > 1 ? files.find((file) => file.server === server) : undefined
  return own === undefined ? `line ${count(line)}` : showLocation({ file: own.source.file, line })
}

const showLastContact = ({ server, heard: last }: ElectionStatus, run: Run): string =>
  last === undefined
    ? 'the trace does not show it hearing from a leader'
    : `it last heard from a leader (${last.from}, term ${count(last.term)}) at ${showLine(run, server, last.line)}`

/**
 * Returns a sentence listing the votes that other servers received in a candidate's term, or '' if
 * the server is not a candidate or there are no such votes.
 */
const showRivalVotes = (
  { role, currentTerm, server }: ElectionStatus,
  all: readonly ElectionStatus[],
): string => {
  const inTerm = all.filter((peer) => peer.currentTerm === currentTerm)
  const tallies = inTerm.flatMap(({ server: other }) => {
    const voters = inTerm.filter(({ votedFor }) => votedFor === other).map((peer) => peer.server)
    return other === server || voters.length === 0 ? [] : [`${joinIds(voters)} voted for ${other}`]
  })
  return role !== 'Candidate' || tallies.length === 0 ? '' : ` In this term, ${tallies.join('; ')}.`
}

const showRefusals = ({ role, refusedBy }: ElectionStatus): readonly string[] =>
  role !== 'Candidate' || refusedBy.length === 0
    ? []
    : [
        `     ${joinIds(refusedBy)} received its vote request but did not adopt its term, as if still in contact with a leader.`,
      ]

const showSeenVotes = ({ server: candidate, seenVotes }: ElectionStatus): readonly string[] =>
  seenVotes.map(({ server, isPreVote, isGranted, responses, term, isTermIgnored }) => {
    const noun = isPreVote ? 'pre-vote' : 'vote request'
    const requests = responses === 1 ? noun : plural(responses, noun)
    const recently = responses === 1 ? '' : ', most recently'
    const when = term === undefined ? '' : `${recently} in term ${count(term)}`
    const ignored = isTermIgnored ? `, and ${candidate} did not adopt that term` : ''
    return `     ${server} ${isGranted ? 'granted' : 'denied'} ${candidate}'s last ${requests}${when}${ignored}.`
  })

const showLostQuorum = ({ followedOnlyBy: ids, configuration }: ElectionStatus): string => {
  if (ids === undefined) return 'the trace does not show that a majority still follows it'
  const voters = configuration === undefined ? '' : ` of ${showVoters(configuration)}`
  const others = ids.length === 0 ? 'no other voter' : `only ${joinIds(ids)}`
  return `it has no quorum${voters}, because ${others} can still follow it`
}

const showRoleAndTerm = ({ role, currentTerm }: ElectionStatus): string => {
  const rolePhrase = role === undefined ? 'in an unknown role' : ROLE_PHRASES[role]
  const term = currentTerm === undefined ? 'an unknown term' : `term ${count(currentTerm)}`
  return `${rolePhrase} in ${term}`
}

const showDown = (status: ElectionStatus, run: Run): string =>
  `  ${status.server} is down or partitioned: ${
    status.lastLine === undefined
      ? 'it has no lines in the trace'
      : `it has logged nothing since ${showLine(run, status.server, status.lastLine)}, when it was ${showRoleAndTerm(status)}`
  }.`

const showPartition = (
  { hearsLeader }: ElectionStatus,
  { isLoyal }: Leadership,
): readonly string[] =>
  hearsLeader === false
    ? [
        `     It is partitioned from the leader. ${
          isLoyal
            ? 'Servers in contact with the leader will not vote for it.'
            : 'If it starts an election, the servers that it reaches will adopt its term, which deposes the leader.'
        }`,
      ]
    : []

const showStatus = (
  status: ElectionStatus,
  leadership: Leadership,
  run: Run,
): readonly string[] => {
  const { servers, leader } = leadership
  if (status.server === leader?.server) return []
  if (status.isOutsider) return [`  ${status.server} is not in the leader's configuration.`]
  if (status.isUnknown)
    return [`  ${status.server} has no lines, and lines may be missing, so its state is unknown.`]
  if (status.isDown) return [showDown(status, run)]
  const detail = status.role === 'Leader' ? showLostQuorum(status) : showLastContact(status, run)
  const summary = `  ${status.server} is ${showRoleAndTerm(status)}; ${detail}.`
  return leader === undefined
    ? [
        `${summary}${showRivalVotes(status, servers)}`,
        ...showSeenVotes(status),
        ...showRefusals(status),
        `     ${showElectionOutlook(status)}`,
      ]
    : [summary, ...showPartition(status, leadership)]
}

const headline = (
  { leader, isLed, isMajorityDown, blockers, servers }: Leadership,
  { warnings }: ProgressResult,
): string => {
  if (leader !== undefined)
    return `${leader.server} is the leader in ${leader.term === undefined ? 'an unknown term' : `term ${count(leader.term)}`}`
  if (isLed === 'unknown') return 'the trace does not show whether there is a leader'
  if (isMajorityDown)
    return 'there is no leader, and none can be elected because a majority is down or partitioned'
  if (blockers.length > 0)
    return `there is no leader with a quorum, and ${joinIds(blockers)} ${isSingular(blockers) ? 'blocks' : 'block'} an election by staying in contact with a leader that has none`
  const serversWhoseChanceIs = (answer: string) =>
    servers.filter(({ couldWin }) => couldWin === answer).map(({ server }) => server)
  const hasNominalLeader = servers.some(({ isDown, role }) => !isDown && role === 'Leader')
  const noLeader = `there is no leader${hasNominalLeader ? ' with a quorum' : ''}`
  const { unusedQuorum } = warnings.find((each) => each.kind === 'elections-fail') ?? {}
  if (unusedQuorum !== undefined) return `${noLeader}; ${showUnusedQuorum(unusedQuorum)}`
  if (serversWhoseChanceIs('yes').length > 0)
    return `${noLeader}; ${serversWhoseChanceIs('yes').length === servers.length ? 'any server' : joinIds(serversWhoseChanceIs('yes'), 'or')} could win the next election`
  return serversWhoseChanceIs('unknown').length > 0
    ? `${noLeader}, and the trace does not show whether any server could win the next election`
    : `${noLeader}, and no server can currently win an election`
}

/** Warns that partitions may go undetected for servers that do not log their sent messages. */
const showUnloggedSends = ({ silentAboutSends: silent }: Leadership): readonly string[] =>
  silent.length === 0
    ? []
    : [
        `  Partitions may be undetected because ${joinIds(silent)} ${isSingular(silent) ? 'does' : 'do'} not log sent messages.`,
      ]

/** Qualifies the headline of a trace that the search could not check to its end. */
const caveatOf = ({ hasStopped, isLed }: Leadership): string => {
  if (hasStopped) return 'the leader at the end of the trace is unknown; at the last line checked, '
  return isLed === 'unknown' ? '' : 'as far as the logged lines show, '
}

/**
 * Formats a headline naming the leader, followed by the status of every other server. Returns no
 * lines if the trace's leadership was not collected.
 */
export const showLeadership = ({
  run,
  leadership,
  verdict,
  conformance,
  progress,
}: CheckedRun): readonly string[] => {
  if (leadership === undefined) return []
  const stop = conformance?.stop
  return [
    `${run.files.length === 1 ? `${run.name}:${leadership.line}` : run.name}: ${stop === undefined ? '' : caveatOf(leadership)}${headline(leadership, progress)}`,
    ...leadership.servers.flatMap((status) => showStatus(status, leadership, run)),
    ...showUnloggedSends(leadership),
    ...(stop === undefined
      ? []
      : [
          leadership.hasStopped
            ? `  Checking stopped at line ${stop.line} (server ${stop.server}), so later lines were not analyzed.`
            : `  Line ${stop.line} (server ${stop.server}) could not be checked, so the states after it are uncertain.`,
        ]),
    ...(verdict === 'failed'
      ? ['  The trace fails "raft-conformance check". Run that command for details.']
      : []),
  ]
}
