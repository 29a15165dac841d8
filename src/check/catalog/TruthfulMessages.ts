/**
 * The benign deviations in which a server sends a message that the specification does not send, but
 * that states only facts. Such a message appears on its sender's line or, if the sender does not log
 * its sends, on its receiver's line.
 */
import { at, type FunctionValue, type SequenceValue, type SetValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { matchesMessage } from '../observed/Observation.ts'
import { field, fieldOf, numberAt, textOf } from '../observed/Records.ts'
import {
  durableIndex,
  lastIncluded,
  lastIndex,
  peerIndex,
  type ServerView,
  termOfEntry,
} from '../observed/ServerView.ts'
import type { TermRecord } from '../sent/TermRecords.ts'
import type { BenignDeviation } from './Catalog.ts'
import type { CatalogContext, Situation } from './CatalogContext.ts'

/** A complete message that matches a logged one, and the deviations that allow it. */
export interface TruthfulMessage {
  readonly message: FunctionValue
  readonly benign: readonly BenignDeviation[]
}

/** A logged message whose type, source, destination and term are known. */
type Addressed = ObservedMessage & {
  readonly type: string
  readonly source: string
  readonly dest: string
  readonly term: number
}

const isAddressed = (m: ObservedMessage): m is Addressed =>
  'type' in m &&
  m.source !== undefined &&
  m.dest !== undefined &&
  m.dest !== m.source &&
  m.term !== undefined

const named = (message: FunctionValue | undefined, ...benign: readonly BenignDeviation[]) =>
  message === undefined || benign.length === 0 ? undefined : { message, benign }

/** The facts that a leader can state in a request. */
interface LeaderFacts extends Pick<TermRecord, 'commitIndex' | 'readRound' | 'snapshots'> {
  readonly view: ServerView
  /** Returns the entry at `index` in the leader's log, even if it is compacted. */
  readonly entryAt: (index: number) => Value | undefined
}

/** Returns the log of a leader that has committed `index`. All such logs agree through that index. */
const committedLog = ({ vocabulary, terms, sent }: CatalogContext, index: number) =>
  vocabulary.servers
    .flatMap((server) =>
      [...terms.of(server)]
        .filter(([, record]) => record.asLeader !== undefined && record.commitIndex >= index)
        .map(([term]) => sent.leaderLog(server, term)),
    )
    .find((log) => log !== undefined)

/**
 * Returns the facts about the leader that sent `m`, or undefined if the sender never led that term.
 *
 * @param current the sender's variables, if it is sending the message as the leader right now
 */
const leaderFacts = (
  context: CatalogContext,
  m: Addressed,
  current?: ServerView,
): LeaderFacts | undefined => {
  const { vocabulary, terms, sent } = context
  const source = vocabulary.server(m.source)
  const record = terms.get(source, m.term)
  const view = current ?? record?.asLeader
  if (view === undefined) return undefined
  // A leader's own log is not on record until the line of its election has been accepted.
  const fullLog = sent.leaderLog(source, m.term)
  const logWith = (index: number) =>
    fullLog ?? (index <= lastIncluded(view) ? committedLog(context, index) : undefined)
  const { commitIndex, readRound } = current ?? record ?? view
  const inLog = (log: SequenceValue | undefined, position: number) =>
    log !== undefined && position >= 1 && position <= log.length ? at(log, position) : undefined
  return {
    ...{ view, commitIndex, readRound },
    snapshots: [
      ...(record?.snapshots ?? []),
      ...(current ? [current.snapshot as FunctionValue] : []),
    ],
    entryAt: (index) =>
      (current && inLog(current.log, index - lastIncluded(current))) ??
      inLog(logWith(index), index),
  }
}

/**
 * Returns true if a request for the entries `first` through `last` carries a membership change, but
 * its leaderCommit is below an earlier committed change. With ConfigurationAppliedLate, the follower
 * could then campaign with voters that are two changes old, whose quorums need not overlap the leader's.
 */
const hidesCommittedChange = (
  { entryAt, commitIndex }: LeaderFacts,
  [first, last]: readonly [number, number],
  leaderCommit: number,
): boolean => {
  const mayBeChange = (index: number): boolean => {
    const entry = entryAt(index) as FunctionValue | undefined
    return entry === undefined || field(entry, 'configuration') !== undefined
  }
  let carried = last
  while (carried >= first && !mayBeChange(carried)) carried--
  if (carried < first) return false
  for (let index = Math.min(carried - 1, commitIndex); index > leaderCommit; index--)
    if (mayBeChange(index)) return true
  return false
}

/** Returns the request that `m` describes if it is a slice of the leader's log. */
const truthfulAppend = (
  { vocabulary, options }: CatalogContext,
  m: Addressed,
  leader: LeaderFacts,
): FunctionValue | undefined => {
  const { prevLogIndex, leaderCommit = leader.commitIndex, readRound = leader.readRound } = m
  if (
    prevLogIndex === undefined ||
    leaderCommit > leader.commitIndex ||
    readRound > leader.readRound
  )
    return undefined
  const previous = leader.entryAt(prevLogIndex) as FunctionValue | undefined
  const prevLogTerm =
    prevLogIndex === 0
      ? 0
      : (termOfEntry(leader.view, prevLogIndex) ?? (previous && numberAt(previous, 'term')))
  const entries = (m.entries ?? []).map((_, k) => leader.entryAt(prevLogIndex + k + 1))
  if (prevLogTerm === undefined || !entries.every((entry) => entry !== undefined)) return undefined
  const range = [prevLogIndex + 1, prevLogIndex + entries.length] as const
  if (options.ConfigurationAppliedLate && hidesCommittedChange(leader, range, leaderCommit))
    return undefined
  const message = vocabulary.request(m, {
    ...{ prevLogIndex, prevLogTerm, leaderCommit, readRound },
    entries: vocabulary.interner.sequence(entries),
  })
  return matchesMessage(message, m) ? message : undefined
}

/** The ranges of a snapshot's two chunks that one request can carry. */
const CHUNK_RANGES = [
  [1, 2],
  [0, 1],
  [0, 2],
] as const

/** Returns the request that `m` describes if it carries all or part of a snapshot that the leader has had. */
const truthfulSnapshot = (
  { vocabulary, evaluate }: CatalogContext,
  m: Addressed,
  { snapshots }: LeaderFacts,
): FunctionValue | undefined =>
  snapshots
    .filter((snapshot) => numberAt(snapshot, 'lastIncludedIndex') > 0)
    .flatMap((snapshot) => {
      const chunks = evaluate('DataOf', [fieldOf(snapshot, 'machine')]) as SequenceValue
      const all = [at(chunks, 1), at(chunks, 2)]
      return CHUNK_RANGES.map(([offset, end]) =>
        vocabulary.request(m, {
          lastIncludedIndex: fieldOf(snapshot, 'lastIncludedIndex'),
          lastIncludedTerm: fieldOf(snapshot, 'lastIncludedTerm'),
          configuration: fieldOf(snapshot, 'configuration'),
          data: vocabulary.interner.sequence(all.slice(offset, end)),
          ...{ offset, done: end === all.length },
        }),
      )
    })
    .findLast((message) => matchesMessage(message, m))

const namedSnapshot = (request: FunctionValue | undefined) =>
  named(
    request,
    request && numberAt(request, 'offset') > 0
      ? 'pipelined-snapshot'
      : 'snapshot-sent-without-need',
  )

/** Names the way in which a request's prevLogIndex differs from the leader's nextIndex - 1. */
const indexDeviations = (view: ServerView, request: FunctionValue): readonly BenignDeviation[] => {
  const dest = fieldOf(request, 'dest')
  const first = numberAt(request, 'prevLogIndex') + 1
  const hasEntries = (fieldOf(request, 'entries') as SequenceValue).length > 0
  if (first <= lastIncluded(view) && (first > 1 || hasEntries))
    return ['append-of-compacted-entries']
  if (first <= Math.max(peerIndex(view.matchIndex, dest), lastIncluded(view)))
    return ['append-before-match-index']
  const next = peerIndex(view.nextIndex, dest)
  if (first === next) return []
  return [first > next ? 'pipelined-append' : 'next-index-lowered']
}

const sendAppend = ({ context, server, state, view }: Situation, m: Addressed) => {
  const leads = textOf(view.role) === 'Leader' && view.currentTerm === m.term
  const leader = leaderFacts(context, m, leads ? view : undefined)
  const message = leader && truthfulAppend(context, m, leader)
  if (message === undefined || !leads) return named(message, 'append-after-step-down')
  const configuration = context.evaluate('ConfigurationOf', [server], state)
  const members = context.evaluate('Members', [configuration], state) as SetValue
  return named(
    message,
    ...indexDeviations(view, message),
    ...(numberAt(message, 'leaderCommit') < view.commitIndex
      ? (['leader-commit-understated'] as const)
      : []),
    ...(numberAt(message, 'readRound') < view.readRound
      ? (['read-round-understated'] as const)
      : []),
    ...(members.items.includes(fieldOf(message, 'dest'))
      ? []
      : (['append-to-non-member'] as const)),
  )
}

const sendSnapshot = ({ context, view }: Situation, m: Addressed) => {
  const leads = textOf(view.role) === 'Leader' && view.currentTerm === m.term
  const leader = leaderFacts(context, m, leads ? view : undefined)
  const request = leader && truthfulSnapshot(context, m, leader)
  return leads ? namedSnapshot(request) : named(request, 'append-after-step-down')
}

/** Allows an acknowledgment of durable entries that the current leader has too. */
const sendAcknowledgment = ({ context, view }: Situation, m: Addressed) => {
  const { matchIndex = durableIndex(view), success = true, readRound = 0 } = m
  const leader = leaderFacts(context, { ...m, source: m.dest, dest: m.source })
  const last = leader?.entryAt(matchIndex) as FunctionValue | undefined
  const isTrue =
    success &&
    readRound === 0 &&
    leader !== undefined &&
    m.term === view.currentTerm &&
    textOf(view.role) !== 'Candidate' &&
    matchIndex <= durableIndex(view) &&
    (termOfEntry(view, lastIndex(view)) === m.term ||
      (last !== undefined && numberAt(last, 'term') === termOfEntry(view, matchIndex)))
  return context.options.AsynchronousStorage && isTrue
    ? named(context.vocabulary.response({ ...m, success, matchIndex }), 'acknowledgment-delayed')
    : undefined
}

/** A leader with a read lease must give it up first, which only the specification's action does. */
const sendTimeoutNow = ({ context, view }: Situation, m: Addressed) =>
  !context.options.LeaseRead &&
  m.term === view.currentTerm &&
  textOf(view.transferTarget) === m.dest
    ? named(context.vocabulary.request(m, {}), 'timeout-now-sent-early')
    : undefined

/** Returns the message that a line logs as sent if the catalog allows it, or else undefined. */
export const truthfulSend = (
  situation: Situation,
  logged: ObservedMessage,
): TruthfulMessage | undefined => {
  const m = { source: situation.line.server, term: situation.view.currentTerm, ...logged }
  if (!isAddressed(m) || m.source !== situation.line.server) return undefined
  if (m.type === 'AppendEntriesRequest') return sendAppend(situation, m)
  if (m.type === 'InstallSnapshotRequest') return sendSnapshot(situation, m)
  if (m.type === 'TimeoutNowRequest') return sendTimeoutNow(situation, m)
  return m.type === 'AppendEntriesResponse' ? sendAcknowledgment(situation, m) : undefined
}

/** The number of higher leaderCommit values that `receiveAppend` looks up to choose a name. */
const MAX_COMMIT_PROBES = 32

const receiveAppend = (context: CatalogContext, m: Addressed) => {
  const leader = leaderFacts(context, m)
  const message = leader && truthfulAppend(context, m, leader)
  if (leader === undefined || message === undefined) return undefined
  const record = context.terms.get(context.vocabulary.server(m.source), m.term)
  const end = numberAt(message, 'prevLogIndex') + (m.entries?.length ?? 0)
  if (end > (record?.lastSendableIndex ?? 0)) return undefined
  const own = numberAt(message, 'leaderCommit')
  const last = Math.min(leader.commitIndex, own + MAX_COMMIT_PROBES)
  for (let leaderCommit = own + 1; leaderCommit <= last; leaderCommit++) {
    const expected = context.vocabulary.withObservedFields(message, { leaderCommit })
    if (expected && context.sent.has(expected)) return named(message, 'leader-commit-understated')
  }
  // The leader's nextIndex may have changed since it sent the request.
  const [deviation = 'pipelined-append'] = indexDeviations(leader.view, message)
  return named(message, deviation)
}

const receiveVote = ({ vocabulary, sent }: CatalogContext, m: Addressed) =>
  m.voteGranted === false && sent.has(vocabulary.response({ ...m, voteGranted: true }))
    ? named(vocabulary.response(m), 'vote-denied-without-need')
    : undefined

const receiveAppendResponse = ({ vocabulary, sent, terms }: CatalogContext, m: Addressed) => {
  const { source, dest, term, success, matchIndex = 0, readRound = 0 } = m
  const record = terms.get(vocabulary.server(source), term)
  if (record === undefined || record.acknowledged < 0 || readRound > record.readRound)
    return undefined
  const message = vocabulary.response(m)
  if (success !== true) {
    const hadSnapshot = record.snapshots.some((each) => field(each, 'lastIncludedIndex') !== 0)
    return hadSnapshot && matchIndex === 0
      ? named(message, 'append-rejected-in-snapshot')
      : undefined
  }
  const installed = {
    type: 'InstallSnapshotResponse',
    lastIncludedIndex: matchIndex,
    done: true,
  } as const
  if (sent.has(vocabulary.response({ source, dest, term, ...installed })))
    return named(message, 'snapshot-acknowledged-as-entries')
  if (matchIndex <= record.commitIndex) return named(message, 'commit-index-acknowledged')
  return matchIndex <= record.acknowledged ? named(message, 'match-index-understated') : undefined
}

/**
 * Returns a message that a line receives if the catalog allows its sender to have sent it on a line
 * without `sent`, or else undefined.
 */
export const truthfulReceipt = (
  context: CatalogContext,
  m: ObservedMessage,
): TruthfulMessage | undefined => {
  if (
    !isAddressed(m) ||
    !context.terms.get(context.vocabulary.server(m.source), m.term)?.omitsSends
  )
    return undefined
  switch (m.type) {
    case 'AppendEntriesRequest':
      return receiveAppend(context, m)
    case 'InstallSnapshotRequest': {
      const leader = leaderFacts(context, m)
      return namedSnapshot(leader && truthfulSnapshot(context, m, leader))
    }
    case 'RequestVoteResponse':
      return receiveVote(context, m)
    case 'AppendEntriesResponse':
      return receiveAppendResponse(context, m)
    default:
      return undefined
  }
}
