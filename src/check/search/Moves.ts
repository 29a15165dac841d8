/** Single actions of the server whose line is searched, their parameters taken from what was observed. */
import type { ActionName } from '../../raft/Actions.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import {
  ACTIONS,
  isSend,
  namesOf,
  sendCount,
  type SendName,
  sendsTo,
  sentBy,
} from '../../trace/RaftTrace.ts'
import { mappingOf } from '../../mapping/readValue.ts'
import { changeToApply } from './MembershipChanges.ts'
import { beforeEntries, beforeSnapshot } from './NextIndex.ts'
import type { SearchNode } from './Path.ts'
import { attempt, type LineSearch } from './Scene.ts'
import { textOf } from '../observed/Records.ts'
import { lastIncluded, lastIndex, durableIndex } from '../observed/ServerView.ts'
import type { MessageType } from '../../trace/Variables.ts'

export type Move = (hunt: LineSearch, point: SearchNode) => readonly SearchNode[]

/** `flatMap`, in a fraction of its time; a list of one element, as most are, costs no copy. */
export const chain = <A, B>(from: readonly A[], next: (item: A) => readonly B[]): readonly B[] => {
  if (from.length === 1) return next(from[0] as A)
  const all: B[] = []
  for (const item of from) for (const one of next(item)) all.push(one)
  return all
}

export const leads = ({ view }: SearchNode): boolean => textOf(view.role) === 'Leader'
export const campaigns = ({ view }: SearchNode): boolean => textOf(view.role) === 'Candidate'
export const preCampaigns = ({ view }: SearchNode): boolean => textOf(view.role) === 'PreCandidate'

const commit = (hunt: LineSearch, point: SearchNode, N: number): readonly SearchNode[] =>
  attempt(hunt, point, 'AdvanceCommitIndex', N)

/** Whether the line can have no Restart, the only action after which commitIndex may be lower. */
const onlyRises = ({ line }: LineSearch): boolean => {
  const names = namesOf(line)
  return names.length > 0 && !names.includes('Restart')
}

/**
 * The leader that has committed all that it can. Who holds an entry changes only where the log of the
 * leader is written, and at each matchIndex, so no other index need be tried.
 *
 * @param most an index that commitIndex does not pass
 */
export const commitAll = (
  hunt: LineSearch,
  point: SearchNode,
  most: number,
): readonly SearchNode[] => {
  const { commitIndex, matchIndex } = point.view
  if (most <= commitIndex) return []
  const held = [durableIndex(point.view), ...mappingOf(matchIndex).images.map(Number)]
  const below = (bound: number): number =>
    held.reduce((highest, N) => (N < bound && N > highest ? N : highest), 0)
  for (let N = most; N > commitIndex; N = below(N)) {
    const committed = commit(hunt, point, N)
    if (committed.length > 0) return committed
  }
  return []
}

/** Commits up to each index that is possible, and that the line does not exclude. */
export const commitAnything: Move = (hunt, point) => {
  const shown = onlyRises(hunt) ? hunt.line.state?.commitIndex : undefined
  const most = Math.min(lastIndex(point.view), shown ?? Infinity)
  const [furthest] = commitAll(hunt, point, most)
  if (furthest === undefined) return []
  const { commitIndex } = point.view
  const before = Array.from(
    { length: furthest.view.commitIndex - commitIndex - 1 },
    (_, k) => furthest.view.commitIndex - 1 - k,
  )
  return [furthest, ...chain(before, (N) => commit(hunt, point, N))]
}

/** Whether the line lists an action twice, so that what it gives is not of each of them. */
const isNamedAgain = ({ line: { actions = [] } }: LineSearch, name: ActionName): boolean =>
  actions.indexOf(name) < actions.lastIndexOf(name)

/** Commits up to the index that the line gives, or up to each that is possible. */
export const advanceCommitIndex: Move = (hunt, point) => {
  const { args, state } = hunt.line
  const given = args?.N ?? state?.commitIndex
  return given === undefined || isNamedAgain(hunt, 'AdvanceCommitIndex')
    ? commitAnything(hunt, point)
    : commit(hunt, point, given)
}

export const applyOne: Move = (hunt, point) =>
  point.view.lastApplied < point.view.commitIndex ? attempt(hunt, point, 'ApplyEntry') : []

/**
 * Entries applied up to the index observed, or all of them, but at least one. Of a long row only the
 * first and the last are evaluated: a server that restarts applies its whole log, ApplyEntry reads
 * nothing but lastApplied and commitIndex, and what is enabled at both ends is so between them.
 */
export const applyEntries: Move = (hunt, start) => {
  const goal = hunt.line.state?.lastApplied ?? start.view.commitIndex
  const [first] = attempt(hunt, start, 'ApplyEntry')
  if (first === undefined) return []
  if (isNamedAgain(hunt, 'ApplyEntry')) {
    const reached = [first]
    for (const point of reached) reached.push(...applyOne(hunt, point))
    return reached
  }
  return applyUpTo(hunt, first, goal)
}

/**
 * From one or more entries applied on, all up to `goal`; with sessions one by one, since what each
 * makes of them counts.
 */
const applyUpTo = (hunt: LineSearch, first: SearchNode, goal: number): readonly SearchNode[] => {
  if (goal <= first.view.lastApplied) return [first]
  if (!hunt.scene.options.ClientSessions)
    return attempt(hunt, hunt.scene.assign(first, 'lastApplied', goal - 1), 'ApplyEntry')
  let reached: readonly SearchNode[] = [first]
  for (let index = first.view.lastApplied; index < goal; index++)
    reached = chain(reached, (point) => attempt(hunt, point, 'ApplyEntry'))
  return reached
}

/**
 * The indexes that a snapshot taken here may end with: the one observed, or any that may be applied; a
 * leader may have committed more than it was seen to.
 */
const snapshotEnds = ({ line }: LineSearch, point: SearchNode): readonly number[] => {
  const { view } = point
  const told = line.state?.snapshot?.lastIncludedIndex
  if (told !== undefined) return [told]
  const first = Math.max(view.lastApplied, lastIncluded(view) + 1)
  const last = leads(point) ? lastIndex(view) : view.commitIndex
  return Array.from({ length: Math.max(0, last + 1 - first) }, (_, k) => first + k)
}

/** Applies up to the next entry that changes the membership: on what lies between nothing rests. */
export const applyNextChange: Move = (hunt, point) => {
  const index = changeToApply(point.view)
  return index === undefined
    ? []
    : chain(applyOne(hunt, point), (first) => applyUpTo(hunt, first, index))
}

/**
 * One or more entries applied, as a line says that names ApplyEntry. Where the configuration is taken
 * from what is applied, it may have been any of those on the way.
 */
export const applyInARow: Move = (hunt, start) => {
  const isShown = hunt.line.state?.lastApplied !== undefined
  if (isShown || !hunt.scene.options.ConfigurationAppliedLate) return applyEntries(hunt, start)
  const reached = [...applyOne(hunt, start)]
  for (const point of reached) reached.push(...applyNextChange(hunt, point))
  return reached
}

/** A snapshot covers what is applied, so what is to be covered is committed and applied before. */
export const takeSnapshot: Move = (hunt, start) =>
  chain(snapshotEnds(hunt, start), (end) => {
    const committed =
      end > start.view.commitIndex && leads(start)
        ? commitAnything(hunt, start).filter(({ view }) => view.commitIndex >= end)
        : [start]
    return chain(committed, (point) => {
      const applied = end > point.view.lastApplied ? applyOne(hunt, point) : [point]
      return chain(applied, (first) =>
        chain(applyUpTo(hunt, first, end), (ready) => attempt(hunt, ready, 'TakeSnapshot')),
      )
    })
  })

const typeIn = (message: ObservedMessage): MessageType | undefined =>
  'type' in message ? message.type : undefined

/** The observed send that an action may explain: the first of its type; anything if none was observed. */
const target = ({ unexplained }: SearchNode, type: MessageType): ObservedMessage | undefined =>
  unexplained === undefined
    ? { type }
    : unexplained.find((m) => typeIn(m) === undefined || typeIn(m) === type)

/** Where the arguments say, or else where the observed send goes. */
const destinations = ({ scene, line, i }: LineSearch, { dest }: ObservedMessage) => {
  const { vocabulary } = scene
  const to = sendsTo(line) ?? dest
  return to === undefined ? vocabulary.peersOf(i) : [vocabulary.server(to)]
}

/** How many entries an AppendEntries may carry; without an observed send it does not matter. */
const counts = (
  { line }: LineSearch,
  point: SearchNode,
  to: ObservedMessage,
): readonly number[] => {
  const told = sendCount(line) ?? to.entries?.length
  if (told !== undefined) return [told]
  return point.unexplained === undefined
    ? [0]
    : Array.from({ length: point.view.log.length + 1 }, (_, n) => n)
}

/** How many pieces the specification's snapshots have: its sessions, and its state machine. */
export const allPieces = [1, 2]

const pieces = ({ line }: LineSearch, to: ObservedMessage): readonly number[] => {
  const told = sendCount(line) ?? to.data?.length
  return told === undefined ? allPieces : [told]
}

/** What an action can send of which so much was observed. */
const sendsLike = (
  hunt: LineSearch,
  point: SearchNode,
  name: SendName,
  to: ObservedMessage | undefined,
): readonly SearchNode[] => {
  if (to === undefined) return []
  if (name === 'TimeoutNow') return attempt(hunt, point, name)
  return chain(destinations(hunt, to), (j) => {
    switch (name) {
      case 'AppendEntries':
        return chain(beforeEntries(hunt, point, j, to), (before) =>
          chain(counts(hunt, before, to), (n) => attempt(hunt, before, name, j, n)),
        )
      case 'InstallSnapshot':
        return chain(beforeSnapshot(hunt, point, j), (before) =>
          chain(pieces(hunt, to), (n) => attempt(hunt, before, name, j, n)),
        )
      default:
        return attempt(hunt, point, name, j)
    }
  })
}

/** What an action can send of the observed sends that are left. */
export const sendsBy = (
  hunt: LineSearch,
  point: SearchNode,
  name: SendName,
): readonly SearchNode[] => sendsLike(hunt, point, name, target(point, sentBy[name]))

const senders = ACTIONS.filter(isSend)

/** What can be sent of a type of message, or of any type where that was not observed. */
export const sendsOf = (
  hunt: LineSearch,
  point: SearchNode,
  type: MessageType | undefined,
): readonly SearchNode[] =>
  chain(senders, (name) =>
    type === undefined || sentBy[name] === type ? sendsBy(hunt, point, name) : [],
  )

/**
 * The send that a line names, of which it must show one. Where it shows none, what the action would
 * have sent is tried all the same, for the sake of the explanation.
 */
export const namedSend = (
  hunt: LineSearch,
  point: SearchNode,
  name: SendName,
): readonly SearchNode[] => {
  const [peer = hunt.i] = hunt.scene.vocabulary.peersOf(hunt.i)
  const least = { dest: textOf(peer) ?? '', entries: [], data: [{}] }
  return sendsLike(hunt, point, name, target(point, sentBy[name]) ?? least)
}
