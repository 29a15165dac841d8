/**
 * Validates the starting states in the `initial` field of a trace header. A field may be omitted if
 * the checker can enumerate its possible values. Other omissions and impossible states are
 * rejected.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import type { Index, ServerId, Term } from '../raft/Scalars.ts'
import { isObject } from './Codec.ts'
import { show } from './explain.ts'
import { findImpossibility } from './ImpossibleValues.ts'
import type { ObservedConfiguration, ObservedEntry, ObservedState } from './Observed.ts'
import type { TraceHeader } from './RaftTrace.ts'
import { type RoleTag, roleVariables } from './Variables.ts'

/** The known part of a server's state at the start of a trace. */
export interface ServerStart {
  readonly currentTerm: Term
  readonly role: RoleTag
  readonly snapshot: {
    readonly lastIncludedIndex: Index
    readonly lastIncludedTerm: Term
    readonly configuration?: ObservedConfiguration
  }
  /** The log entries after the snapshot. */
  readonly log: readonly (ObservedEntry & { readonly term: Term })[]
  /** The last index on stable storage. Defaults to the end of the log. */
  readonly durableIndex: Index
  /** The server's entry in the header's `initial` field. */
  readonly declared: ObservedState
}

type Declaration = readonly [header: TraceHeader, id: ServerId, state: ObservedState]

/** Returns the names of omitted fields that the checker cannot infer. */
const missing = ([{ servers, options = [] }, id, state]: Declaration): readonly string[] => {
  if (state.currentTerm === undefined) return ['currentTerm']
  if (options.includes('AsynchronousStorage') && state.durableIndex === undefined)
    return ['durableIndex']
  if (state.role === undefined) return state.currentTerm === 0 ? [] : ['role']
  if (state.role === 'Candidate' || state.role === 'PreCandidate')
    return state.votesGranted === undefined ? ['votesGranted'] : []
  if (state.role !== 'Leader') return []
  const declared: Readonly<Record<string, unknown>> = { ...state }
  const peers = servers.filter((peer) => peer !== id)
  return Object.entries(roleVariables.Leader)
    .filter(([, { option }]) => option === undefined || options.includes(option))
    .filter(([name, { kind }]) => {
      const value = declared[name]
      return kind === 'perPeer'
        ? peers.some((peer) => !isObject(value) || value[peer] === undefined)
        : value === undefined
    })
    .map(([name]) => name)
}

/**
 * Limits a snapshot's last index, because the checker allocates a placeholder per compacted entry.
 */
export const MAX_SNAPSHOT_INDEX = 1_000_000

const snapshotOf = ({
  snapshot = {},
}: ObservedState): E.Either<string, ServerStart['snapshot']> => {
  const { lastIncludedIndex = 0, lastIncludedTerm, configuration } = snapshot
  if (lastIncludedIndex > 0 && lastIncludedTerm === undefined)
    return E.left(
      'is missing snapshot.lastIncludedTerm, which cannot be inferred; add it to the header',
    )
  if (lastIncludedIndex > MAX_SNAPSHOT_INDEX)
    return E.left(
      `has snapshot.lastIncludedIndex ${lastIncludedIndex}, expected at most ${MAX_SNAPSHOT_INDEX}; subtract a fixed offset from every index in the trace`,
    )
  return E.right({
    lastIncludedIndex,
    lastIncludedTerm: lastIncludedTerm ?? 0,
    ...(configuration !== undefined && { configuration }),
  })
}

const entriesOf = (state: ObservedState, covered: Index): readonly ObservedEntry[] | undefined => {
  if (state.log !== undefined) return state.log
  if (state.logTail !== undefined) {
    const { from, entries } = state.logTail
    const trailing = covered + 1 - from
    return 0 <= trailing && trailing <= entries.length ? entries.slice(trailing) : undefined
  }
  return (state.logLength ?? state.lastLogIndex ?? covered) === covered ? [] : undefined
}

const hasTerm = (entry: ObservedEntry): entry is ObservedEntry & { readonly term: Term } =>
  entry.term !== undefined

/** Returns an error message if commitIndex, lastApplied, or durableIndex is out of range. */
const checkIndexes = (state: ObservedState, covered: Index, last: Index): string | undefined => {
  const { commitIndex = last, lastApplied = covered, durableIndex = last } = state
  const within = (name: string, index: Index, min: Index, max: Index) =>
    index >= min && index <= max
      ? undefined
      : `has ${name} ${index}, expected a value from ${min} to ${max}; correct it in the header`
  return (
    within('commitIndex', commitIndex, covered, last) ??
    within('lastApplied', lastApplied, covered, commitIndex) ??
    within('durableIndex', durableIndex, covered, last)
  )
}

const start = (declared: Declaration): E.Either<string, ServerStart> => {
  const [{ options = [] }, , state] = declared
  for (const [name, value] of Object.entries(state)) {
    const { expected } = findImpossibility(name, value) ?? {}
    if (expected !== undefined)
      return E.left(`has ${name} ${show(value)}, expected ${expected}; correct it in the header`)
  }
  const [field] = missing(declared)
  if (field !== undefined)
    return E.left(`is missing ${field}, which cannot be inferred; add it to the header`)
  const snapshot = snapshotOf(state)
  if (E.isLeft(snapshot)) return snapshot
  const covered = snapshot.right.lastIncludedIndex
  if (covered > 0 && options.includes('ClientSessions'))
    return E.left(
      'has a snapshot, which is not supported with ClientSessions because the header cannot describe its sessions; start the trace before the first snapshot',
    )
  const log = entriesOf(state, covered)
  if (log?.every(hasTerm) !== true)
    return E.left(
      `is missing log terms, expected the term of every entry from index ${covered + 1}; add "log":[{"term":...},...]`,
    )
  const last = covered + log.length
  const wrong = checkIndexes(state, covered, last)
  if (wrong !== undefined) return E.left(wrong)
  const { currentTerm = 0, role = 'Follower', durableIndex = last } = state
  return E.right({
    currentTerm,
    role,
    snapshot: snapshot.right,
    log,
    durableIndex,
    declared: state,
  })
}

/**
 * Returns a server's starting state from the header, or undefined if the server starts in Raft's
 * initial state. Returns an error message if the declared state is incomplete or inconsistent.
 */
export const startOf = (
  header: TraceHeader,
  id: ServerId,
): E.Either<string, ServerStart | undefined> => {
  const state = header.initial?.[id]
  if (state === undefined) return E.right(undefined)
  return pipe(
    start([header, id, state]),
    E.mapLeft((reason) => `the initial state of ${show(id)} ${reason}`),
  )
}
