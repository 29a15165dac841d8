/**
 * Infers the options that an implementation uses from the actions, messages, and state in its
 * trace, and from the header's `membership`.
 */
import { type ActionName, actions } from '../raft/Actions.ts'
import type { OptionName } from '../raft/Constants.ts'
import type { ServerId, Term } from '../raft/Scalars.ts'
import type { ObservedEntry, ObservedMessage, ObservedState } from './Observed.ts'
import { namesOf, OPTIONS, type TraceHeader, type TraceLine } from './RaftTrace.ts'

const NONE: readonly OptionName[] = []

/**
 * Returns the options that enable an action, any one of which is enough. A step-down is no evidence of
 * CheckQuorum, because that option also makes servers disregard vote requests.
 */
const optionsFor = (name: ActionName): readonly OptionName[] =>
  name === 'QuorumContactLapsed' ? NONE : (actions[name].requires ?? NONE)

/** The options of which at least one is in use. The last is assumed if no other is inferred. */
type Evidence = OptionName | readonly OptionName[]

const MEMBERSHIP_CHANGES = ['JointConsensus', 'SingleServerChanges'] as const

const sameServers = (a: readonly string[] = [], b: readonly string[] = []): boolean =>
  a.toSorted().join() === b.toSorted().join()

function* inEntries(entries: readonly ObservedEntry[]): Iterable<Evidence> {
  for (const { value, clientId, registration, configuration } of entries) {
    if (value === null) yield 'LeaderNoOp'
    if (clientId !== undefined || registration !== undefined) yield 'ClientSessions'
    if (configuration !== undefined)
      yield (configuration.newVoters ?? []).length > 0 ? 'JointConsensus' : 'SingleServerChanges'
  }
}

function* inMessage(message: ObservedMessage): Iterable<Evidence> {
  if (!('type' in message)) return
  yield optionsFor(`Handle${message.type}`)
  if ('conflictIndex' in message && (message.conflictIndex ?? 0) > 0) yield 'ConflictHint'
  yield* inEntries(message.entries ?? [])
}

/** Returns the index of the last entry, or undefined if the state does not show the log. */
const lastIndexIn = ({ lastLogIndex, logLength, logTail, log, snapshot }: ObservedState) => {
  const { from, entries } = logTail ?? {
    from: (snapshot?.lastIncludedIndex ?? 0) + 1,
    entries: log,
  }
  return lastLogIndex ?? logLength ?? (entries && from - 1 + entries.length)
}

const hasPendingWrite = (state: ObservedState): boolean =>
  (state.durableIndex ?? Infinity) < (lastIndexIn(state) ?? state.snapshot?.lastIncludedIndex ?? 0)

const entriesIn = ({ log, logTail }: ObservedState) => log ?? logTail?.entries ?? []

function* inState(state: ObservedState): Iterable<Evidence> {
  const { snapshot, transferTarget } = state
  const entries = entriesIn(state)
  yield* inEntries(entries)
  if ((snapshot?.lastIncludedIndex ?? 0) > 0) yield 'Compaction'
  if (state.role === 'PreCandidate') yield 'PreVote'
  if (hasPendingWrite(state)) yield 'AsynchronousStorage'
  if (state.heardFromLeader === true) yield optionsFor('LeaderContactLapsed')
  if ((transferTarget ?? null) !== null) yield 'LeadershipTransfer'
  if ((state.readRound ?? 0) > 0) yield 'ReadIndex'
  const latest = entries.findLast(({ configuration }) => configuration !== undefined)
  const differsFromLatest = (list: 'voters' | 'newVoters' | 'learners'): boolean => {
    const [inEffect, appended] = [state.configuration?.[list], latest?.configuration?.[list]]
    return inEffect !== undefined && appended !== undefined && !sameServers(inEffect, appended)
  }
  if ((['voters', 'newVoters', 'learners'] as const).some(differsFromLatest))
    yield 'ConfigurationAppliedLate'
}

function* inLine(line: TraceLine): Iterable<Evidence> {
  yield* namesOf(line).map(optionsFor)
  if (line.state !== undefined) yield* inState(line.state)
  if (line.message !== undefined) yield* inMessage(line.message)
  for (const message of line.sent ?? []) yield* inMessage(message)
}

/** Returns the inferred options in canonical order, adding prerequisites and resolving conflicts. */
const normalize = (evidence: ReadonlySet<Evidence>): readonly OptionName[] => {
  const all = new Set([...evidence].filter((each) => typeof each === 'string'))
  const choices = [...evidence].filter((each) => typeof each !== 'string')
  for (const either of choices.toSorted((a, b) => a.length - b.length))
    if (!either.some((name) => all.has(name))) for (const name of either.slice(-1)) all.add(name)
  if (all.has('LeaseRead')) all.add('ReadIndex').add('CheckQuorum')
  if (all.has('JointConsensus')) all.delete('SingleServerChanges')
  if (all.has('AsynchronousStorage')) all.delete('ConfigurationAppliedLate')
  return OPTIONS.filter((name) => all.has(name))
}

/** Returns the term of the last entry in a log, 0 if it is empty, or undefined if the state does not show it. */
const lastTermIn = (state: ObservedState): Term | undefined => {
  const { lastLogIndex, lastLogTerm, logLength, log } = state
  const isEmpty = (lastLogIndex ?? logLength ?? log?.length) === 0
  return lastLogTerm ?? (isEmpty ? 0 : entriesIn(state).at(-1)?.term)
}

/**
 * Detects a leader that is elected without a no-op, and appends one later in its term. That is not
 * LeaderNoOp, under which the election itself would be a deviation.
 */
const createLateNoOps = () => {
  /** Each server's term, and the highest term that it has shown in its log. */
  const servers = new Map<ServerId, { readonly term: Term; readonly logTerm: Term }>()
  const electedWithoutEntry = new Set<Term>()
  let isFound = false
  return {
    add: ({ server, action, state = {} }: TraceLine): void => {
      const before = servers.get(server) ?? { term: 0, logTerm: 0 }
      const { currentTerm: term = before.term, role } = state
      const shown = lastTermIn(state)
      const logTerm = Math.max(before.logTerm, shown ?? 0)
      servers.set(server, { term, logTerm })
      const own = entriesIn(state).filter((entry) => entry.term === term)
      const leadsWithoutEntry = role === 'Leader' && logTerm < term && shown !== undefined
      const requestsFirstEntry =
        action === 'ClientRequest' &&
        before.logTerm < term &&
        own[0]?.value === null &&
        own.length === 1
      if (leadsWithoutEntry || requestsFirstEntry) electedWithoutEntry.add(term)
      isFound ||= electedWithoutEntry.has(term) && own.some(({ value }) => value === null)
    },
    isFound: () => isFound,
  }
}

const acknowledges = ({ type, success }: ObservedMessage): boolean =>
  type === 'AppendEntriesResponse' && success === true

/**
 * Detects a follower that accepts entries, and acknowledges them only in a later step. A missing response
 * alone, like a lost write, is no evidence of asynchronous storage, because a common bug looks the same.
 */
const createLateAcknowledgments = () => {
  const waiting = new Set<ServerId>()
  let isFound = false
  return {
    add: (line: TraceLine): void => {
      const { server, message, sent } = line
      if (isFound || sent === undefined) return
      const names = namesOf(line)
      const isRequest =
        message?.type === 'AppendEntriesRequest' || names.includes('HandleAppendEntriesRequest')
      const end = (message?.prevLogIndex ?? 0) + (message?.entries?.length ?? 0)
      if (
        isRequest &&
        !sent.some(({ success, matchIndex = end }) => success === false || matchIndex >= end)
      )
        waiting.add(server)
      const isLocal = message === undefined && !names.some((name) => name.startsWith('Handle'))
      isFound = isLocal && waiting.has(server) && sent.some(acknowledges)
    },
    isFound: () => isFound,
  }
}

/**
 * Detects a server that loses entries after an acknowledgment without a matchIndex. A follower that never
 * persists its log would pass with asynchronous storage, because that response may have acknowledged nothing.
 */
const createUnclearLosses = () => {
  const lastIndexes = new Map<ServerId, number>()
  const unclear = new Set<ServerId>()
  let isFound = false
  return {
    add: ({ server, message, state = {}, sent = [] }: TraceLine): void => {
      const before = lastIndexes.get(server) ?? 0
      const after = lastIndexIn(state) ?? before
      isFound ||= after < before && message === undefined && unclear.has(server)
      lastIndexes.set(server, after)
      if (sent.some((m) => acknowledges(m) && m.matchIndex === undefined)) unclear.add(server)
    },
    isFound: () => isFound,
  }
}

export interface InferredOptions {
  readonly add: (line: TraceLine) => void
  readonly names: () => readonly OptionName[]
  /** Returns true if only a late acknowledgment shows AsynchronousStorage, so that no line speaks of writes. */
  readonly hidesWrites: () => boolean
}

/**
 * Returns a collector that infers options from the trace lines passed to it. It never infers
 * ConfigurationAppliedLate if `membership` is `on-append`, because a late configuration is then a bug.
 */
export const createInferredOptions = (membership?: TraceHeader['membership']): InferredOptions => {
  const inferred = new Set<Evidence>()
  const lateNoOps = createLateNoOps()
  const lateAcknowledgments = createLateAcknowledgments()
  const unclearLosses = createUnclearLosses()
  // The option excludes late configurations, for which a header or a state is stronger evidence.
  const showsLateWrites = (): boolean =>
    lateAcknowledgments.isFound() &&
    !unclearLosses.isFound() &&
    membership !== 'on-apply' &&
    !inferred.has('ConfigurationAppliedLate')
  return {
    add: (line) => {
      lateNoOps.add(line)
      lateAcknowledgments.add(line)
      unclearLosses.add(line)
      for (const option of inLine(line)) inferred.add(option)
    },
    hidesWrites: () => showsLateWrites() && !normalize(inferred).includes('AsynchronousStorage'),
    names: () =>
      normalize(showsLateWrites() ? new Set(inferred).add('AsynchronousStorage') : inferred)
        .filter((name) => name !== 'ConfigurationAppliedLate' || membership !== 'on-append')
        .filter((name) => name !== 'LeaderNoOp' || !lateNoOps.isFound()),
  }
}

/**
 * Returns the options with ConfigurationAppliedLate if the header declares `on-apply` membership. The
 * option is left out if the membership cannot change, and with AsynchronousStorage, which excludes it.
 */
export const withDeclaredMembership = (
  options: readonly OptionName[],
  { membership }: TraceHeader,
): readonly OptionName[] =>
  membership === 'on-apply' &&
  MEMBERSHIP_CHANGES.some((name) => options.includes(name)) &&
  !options.includes('AsynchronousStorage')
    ? OPTIONS.filter((name) => name === 'ConfigurationAppliedLate' || options.includes(name))
    : options

/** Returns true if a line changes the membership or shows a configuration entry. */
export const showsMembershipChange = (line: TraceLine): boolean =>
  [...inLine(line)].flat().some((name) => MEMBERSHIP_CHANGES.some((each) => each === name))
