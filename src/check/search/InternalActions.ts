/**
 * What happens to a server between the lines that it logs: internal actions, writes that are done,
 * and that its contact with the leader lapses. Most of it can wait until something observed asks for it; what cannot is
 * said here.
 */
import { type FunctionValue, sameState } from '../../tla/Embedding.ts'
import type { ActionName } from '../../raft/Actions.ts'
import { namesOf } from '../../trace/RaftTrace.ts'
import { isPossible } from '../../mapping/Correspondence.ts'
import {
  applyNextChange,
  applyOne,
  campaigns,
  commitAnything,
  leads,
  preCampaigns,
} from './Moves.ts'
import type { SearchNode } from './Path.ts'
import { attempt, type LineSearch } from './Scene.ts'
import { typeOf } from './Received.ts'
import { fieldOf, textOf } from '../observed/Records.ts'

type Message = FunctionValue | undefined

/** Reads that wait until more is applied. */
const readsWait = ({ view }: SearchNode): boolean => view.lastApplied < view.readIndex

/** The server with none, one and more of its writes done, up to all that are under way. */
const completions = (hunt: LineSearch, start: SearchNode): readonly SearchNode[] => {
  const reached = [start]
  for (const point of reached) reached.push(...completeOne(hunt, point))
  return reached
}

/** All writes that are left are listed anew with each that is done: of more, all together fill the memory. */
const MOST_WRITES = 2_000

const completeOne = (hunt: LineSearch, point: SearchNode): readonly SearchNode[] => {
  const { length } = point.view.stored
  if (length > MOST_WRITES) hunt.effort.left = 0
  return length > 1 ? attempt(hunt, point, 'CompleteWrite') : []
}

/** By role, what else a server does by itself. */
const byItself: Readonly<Partial<Record<string, readonly ActionName[]>>> = {
  PreCandidate: ['BecomeCandidate'],
  Candidate: ['BecomeLeader'],
  Leader: ['AppendNewConfiguration', 'StepDown', 'ServeRead'],
}

const internalActions = (hunt: LineSearch, point: SearchNode): readonly SearchNode[] => [
  ...(leads(point) ? commitAnything(hunt, point) : []),
  ...(byItself[textOf(point.view.role) ?? ''] ?? [])
    .filter((name) => isPossible(name, hunt.scene.options))
    .flatMap((name) => attempt(hunt, point, name)),
  ...completeOne(hunt, point),
  ...(hunt.scene.options.ConfigurationAppliedLate ? applyNextChange(hunt, point) : []),
  ...(readsWait(point) ? applyOne(hunt, point) : []),
]

/** Every point that internal actions lead to. Applying can wait, unless it or a read counts on it. */
export const closure = (hunt: LineSearch, start: SearchNode): readonly SearchNode[] => {
  const { obstacles } = hunt.effort
  const before = obstacles.length
  const reached = [start]
  for (const point of reached)
    for (const next of internalActions(hunt, point))
      if (!reached.some((known) => sameState(known.state, next.state))) reached.push(next)
  // Nothing asked for what was tried here, so that it was not possible explains nothing.
  obstacles.splice(before)
  return reached
}

/** PreVoteRequests, and PreVoteResponses that grant, are of a term that nobody has begun. */
const isOfNoTerm = (m: FunctionValue): boolean => {
  const type = typeOf(m)
  return (
    type === 'PreVoteRequest' || (type === 'PreVoteResponse' && fieldOf(m, 'voteGranted') === true)
  )
}

/** The message is of a later term, which its receiver takes unless it disregards it. */
export const isNewer = (m: FunctionValue, { view }: Pick<SearchNode, 'view'>): boolean =>
  (fieldOf(m, 'term') as number) > view.currentTerm && !isOfNoTerm(m)

const endings: ReadonlySet<string> = new Set([
  'Timeout',
  'BecomePreCandidate',
  'QuorumContactLapsed',
  'Restart',
])

/** Whether what the line does ends a role, so that what was left undone stays so. */
const endsRole = (hunt: LineSearch, point: SearchNode, m: Message): boolean => {
  if (!leads(point) && !campaigns(point)) return false
  return m === undefined
    ? namesOf(hunt.line).some((name) => endings.has(name))
    : isNewer(m, point) || typeOf(m) === 'TimeoutNowRequest'
}

/** Whether what the server has left to do by itself decides what it sends and how it answers. */
const isUnsettled = ({ scene }: LineSearch, point: SearchNode): boolean =>
  scene.options.ConfigurationAppliedLate ||
  preCampaigns(point) ||
  (scene.options.JointConsensus && leads(point) && scene.configurations.isJointIn(point))

/** Whether what is written when the line begins shows after it, or in an answer that is not shown whole. */
const dependsOnWrites = ({ line }: LineSearch, m: Message): boolean => {
  const { sent } = line
  const isHidden = sent === undefined || sent.some((one) => !('matchIndex' in one))
  if (m !== undefined) return typeOf(m) === 'AppendEntriesRequest' && isHidden
  const names = namesOf(line)
  return names.length === 0 || names.includes('Restart')
}

/** The line's server before its input, where what happens by itself cannot wait. */
export const beforeInput = (
  hunt: LineSearch,
  point: SearchNode,
  m: Message,
): readonly SearchNode[] => {
  if (isUnsettled(hunt, point) || endsRole(hunt, point, m)) return closure(hunt, point)
  return dependsOnWrites(hunt, m) ? completions(hunt, point) : [point]
}

/**
 * The line's server at its end. Where its sends were not observed, what it may have sent depends on
 * how far it went by itself.
 */
export const afterSends = (hunt: LineSearch, point: SearchNode): readonly SearchNode[] => {
  const { sent, actions } = hunt.line
  if (sent !== undefined || actions !== undefined) return [point]
  return campaigns(point) || isUnsettled(hunt, point) ? closure(hunt, point) : [point]
}

/** Whether the line can tell that the contact with the leader has lapsed before it. */
const dependsOnContact = ({ line }: LineSearch, m: Message): boolean => {
  if (line.state?.heardFromLeader === false) return true
  if (m !== undefined) return ['RequestVoteRequest', 'PreVoteRequest'].includes(typeOf(m))
  const names = namesOf(line)
  return names.length === 0 || names.includes('Timeout') || names.includes('BecomePreCandidate')
}

/**
 * The line's server before it, and also without contact, where that makes a difference: an election
 * timeout is seldom logged apart from the election.
 */
export const contacts = (hunt: LineSearch, point: SearchNode, m: Message): readonly SearchNode[] =>
  point.view.heardFromLeader === true && dependsOnContact(hunt, m)
    ? [point, ...attempt(hunt, point, 'LeaderContactLapsed')]
    : [point]
