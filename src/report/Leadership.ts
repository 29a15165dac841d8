/** Who leads and who could, in plain words. */
import type { Leadership, Refusal, Stand } from '../check/Leadership.ts'
import type { ServerId } from '../raft/Server.ts'
import type { RoleName } from '../trace/Variables.ts'
import type { CheckedTrace } from './Check.ts'
import { count } from './Figures.ts'

const roles: Readonly<Record<RoleName, string>> = {
  Follower: 'a follower',
  PreCandidate: 'a pre-candidate',
  Candidate: 'a candidate',
  Leader: 'a leader',
}

/** `s1`, `s1 and s2`, `s1, s2 and s3`. */
const listed = (ids: readonly ServerId[], word = 'and'): string =>
  [ids.slice(0, -1).join(', '), ids.at(-1)].filter((part) => part !== '').join(` ${word} `)

const isOne = (ids: readonly ServerId[]): boolean => ids.length === 1

const place = ([term, index]: readonly [number, number]): string =>
  index === 0 ? 'an empty one' : `entry ${count(index)} of term ${count(term)}`

const because: Readonly<Record<Refusal, (ids: readonly ServerId[], of: Stand) => string>> = {
  NotReached: (ids) => `${listed(ids)} ${isOne(ids) ? 'is' : 'are'} down or cut off from it`,
  LogGoesFurther: (ids, { end }) =>
    `${listed(ids)} would refuse, since ${isOne(ids) ? 'its log goes' : 'their logs go'} further than ${end === undefined ? 'the one it has' : place(end)}`,
  HearsFromLeader: (ids) =>
    `${listed(ids)} would not listen while ${isOne(ids) ? 'it hears' : 'they hear'} from a leader`,
}

const refusals = (stand: Stand): readonly string[] =>
  (Object.keys(because) as readonly Refusal[]).flatMap((why) => {
    const ids = stand.votes.filter((vote) => vote.why === why).map(({ server }) => server)
    return ids.length === 0 ? [] : [because[why](ids, stand)]
  })

const chances: Readonly<Record<Stand['couldWin'], string>> = {
  yes: 'could win the next election',
  no: 'cannot win the next election',
  unknown: 'may or may not win the next election',
}

const election = (stand: Stand): string => {
  if (stand.heardFromLeader === true)
    return 'It does not stand for election while it hears from a leader.'
  const having = (answer: string) =>
    stand.votes.filter((vote) => vote.answer === answer).map(({ server }) => server)
  const [would, unknown] = [having('yes'), having('unknown')]
  const reasons = [
    ...(would.length === 0 ? [] : [`${listed(would)} would vote for it`]),
    ...refusals(stand),
    ...(unknown.length === 0
      ? []
      : [`the trace does not show whether ${listed(unknown, 'or')} would vote for it`]),
  ]
  return `It ${chances[stand.couldWin]}${reasons.length === 0 ? '' : `: ${reasons.join('; ')}`}.`
}

const heard = ({ heard: last }: Stand): string =>
  last === undefined
    ? 'no line shows that it has heard from a leader'
    : `last heard from a leader at line ${count(last.line)}, ${last.from} in term ${count(last.term)}`

/** To whom those votes have gone that a candidate does not have. */
const lostVotes = ({ role, currentTerm, server }: Stand, all: readonly Stand[]): string => {
  const inTerm = all.filter((one) => one.currentTerm === currentTerm)
  const told = inTerm.flatMap(({ server: other }) => {
    const voters = inTerm.filter(({ votedFor }) => votedFor === other).map((one) => one.server)
    return other === server || voters.length === 0
      ? []
      : [`${listed(voters)} ${isOne(voters) ? 'has' : 'have'} voted for ${other}`]
  })
  return role !== 'Candidate' || told.length === 0 ? '' : ` In this term ${told.join(', ')}.`
}

const whatItIs = ({ role, currentTerm }: Stand): string => {
  const what = role === undefined ? 'in a role that the trace does not tell' : roles[role]
  const term =
    currentTerm === undefined ? 'a term that the trace does not tell' : `term ${count(currentTerm)}`
  return `${what} in ${term}`
}

const showDown = (stand: Stand): string =>
  `  ${stand.server} is down or cut off: ${
    stand.lastLine === undefined
      ? 'no line is its own'
      : `it has done nothing since line ${count(stand.lastLine)}, and was then ${whatItIs(stand)}`
  }.`

const deaf = ({ hearsLeader }: Stand, { isLoyal }: Leadership): readonly string[] =>
  hearsLeader === false
    ? [
        `     It and the leader do not hear each other; ${
          isLoyal
            ? 'who hears the leader does not listen to it.'
            : 'each time it stands for election, those who hear it go on to its term, and this leadership ends.'
        }`,
      ]
    : []

const showStand = (stand: Stand, leadership: Leadership): readonly string[] => {
  const { servers, leader } = leadership
  if (stand.server === leader?.server) return []
  if (stand.isDown) return [showDown(stand)]
  const more = stand.role === 'Leader' ? 'no majority answers it and follows it' : heard(stand)
  const now = `  ${stand.server} is ${whatItIs(stand)}; ${more}.`
  return leader === undefined
    ? [`${now}${lostVotes(stand, servers)}`, `     ${election(stand)}`]
    : [now, ...deaf(stand, leadership)]
}

const headline = ({ leader, isLed, isMajorityDown, servers }: Leadership): string => {
  if (leader !== undefined)
    return `${leader.server} leads ${leader.term === undefined ? 'a term that the trace does not tell' : `term ${count(leader.term)}`}`
  if (isLed === 'unknown') return 'whether somebody leads, the trace does not tell'
  if (isMajorityDown) return 'nobody leads, and nobody can: a majority is down or cut off'
  const able = (answer: string) =>
    servers.filter(({ couldWin }) => couldWin === answer).map(({ server }) => server)
  if (able('yes').length > 0)
    return `nobody leads; ${able('yes').length === servers.length ? 'any server' : listed(able('yes'), 'or')} could win the next election`
  return able('unknown').length > 0
    ? 'nobody leads; whether somebody could win the next election, the trace does not tell'
    : 'nobody leads, and nobody can win an election as things stand'
}

/** Whom the lines do not show to be cut off may be so all the same. */
const silence = ({ silentAboutSends: silent }: Leadership): readonly string[] =>
  silent.length === 0
    ? []
    : [
        `  Who does not hear ${listed(silent, 'or')} is not known: ${isOne(silent) ? 'its' : 'their'} lines do not say what was sent.`,
      ]

export const showLeadership = ({
  file,
  logs,
  leadership,
  verdict,
  differences,
}: CheckedTrace): readonly string[] => {
  if (leadership === undefined) return []
  return [
    `${logs === undefined ? `${file}:${leadership.line}` : logs.join(', ')}: ${differences?.ended === undefined ? '' : 'who leads at the end is not known; here '}${headline(leadership)}`,
    ...leadership.servers.flatMap((stand) => showStand(stand, leadership)),
    ...silence(leadership),
    ...(differences?.ended === undefined
      ? []
      : [
          `  The check ended at line ${differences.ended.line} of ${differences.ended.server}; what comes after it was not read.`,
        ]),
    ...(verdict.verdict !== 'diverges'
      ? []
      : [
          '  Not every line up to here is a step of the paper: "raft-conformance check" says which, and why.',
        ]),
  ]
}
