/** Finds the steps of a run that write to stable storage, by comparing the states that a server reports. */
import { observedLastIndex } from '../../check/observed/Observation.ts'
import type { Index, ServerId } from '../../raft/Scalars.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import { sameObserved } from '../sameObserved.ts'
import { termAt } from '../search/InputClasses.ts'
import type { FuzzStage } from '../Stages.ts'
import { isClientStep } from '../Transcript.ts'

/** The kinds of step that write, and the stage that adds each. One step can be of several kinds. */
export const WRITE_KINDS = {
  'new-term': 'crashes',
  vote: 'crashes',
  append: 'crashes',
  truncation: 'crashes',
  'take-snapshot': 'compaction',
  /** Also over a log that ends before the snapshot. */
  'install-over-empty-log': 'compaction',
  'install-over-matching-log': 'compaction',
  'install-over-conflicting-log': 'compaction',
  configuration: 'membership',
} as const satisfies Record<string, FuzzStage>

export type WriteKind = keyof typeof WRITE_KINDS

export interface WritingStep {
  readonly header: TraceHeader
  /** The lines that lead to the step. */
  readonly prefix: readonly TraceLine[]
  readonly line: TraceLine
  /** The step's kinds, starting with the one that describes it best. */
  readonly kinds: readonly WriteKind[]
  /** The cases that the step tests: its first kind, paired with each of its circumstances. */
  readonly cases: readonly string[]
}

const lastIndex = (state: ObservedState): Index => observedLastIndex(state) ?? 0

const snapshotIndex = ({ snapshot }: ObservedState): Index => snapshot?.lastIncludedIndex ?? 0

/** Returns true if both states show the entry at `index`, with different terms. */
const conflictsAt = (index: Index, ...states: readonly ObservedState[]): boolean => {
  const terms = states.flatMap(
    (state) =>
      termAt(state, index) ?? (index === lastIndex(state) ? state.lastLogTerm : undefined) ?? [],
  )
  return new Set(terms).size > 1
}

/** Returns true if a server commits its own entries instead of installing a snapshot of them, as etcd does. */
export const commitsInsteadOfInstalling = ({ message, state = {} }: TraceLine): boolean =>
  message?.type === 'InstallSnapshotRequest' &&
  state.commitIndex === message.lastIncludedIndex &&
  snapshotIndex(state) < (message.lastIncludedIndex ?? 0)

const logWriteOf = (
  before: ObservedState,
  after: ObservedState,
  line: TraceLine,
): WriteKind | undefined => {
  if (commitsInsteadOfInstalling(line) && before.commitIndex !== after.commitIndex)
    return 'install-over-matching-log'
  const hasShrunk = lastIndex(after) < lastIndex(before)
  const covered = snapshotIndex(after)
  if (covered > snapshotIndex(before)) {
    if (line.message?.type !== 'InstallSnapshotRequest') return 'take-snapshot'
    if (lastIndex(before) < covered) return 'install-over-empty-log'
    const conflicts =
      termAt(before, covered) === undefined ? hasShrunk : conflictsAt(covered, before, after)
    return conflicts ? 'install-over-conflicting-log' : 'install-over-matching-log'
  }
  if (hasShrunk || conflictsAt(lastIndex(before), before, after)) return 'truncation'
  return lastIndex(after) > lastIndex(before) ? 'append' : undefined
}

/** Returns the servers in the latest stored configuration, which may not have taken effect yet. */
const storedMembers = (state: ObservedState, initialVoters: readonly ServerId[]) => {
  const inLog = (state.log ?? state.logTail?.entries)?.findLast((entry) => entry.configuration)
  const {
    voters = initialVoters,
    newVoters = [],
    learners = [],
  } = inLog?.configuration ?? state.configuration ?? state.snapshot?.configuration ?? {}
  return [voters, newVoters, learners].map((servers) => servers.toSorted())
}

const kindsOf = (
  before: ObservedState,
  after: ObservedState,
  line: TraceLine,
  initialVoters: readonly ServerId[],
): readonly WriteKind[] => {
  const isNewTerm = (after.currentTerm ?? 0) > (before.currentTerm ?? 0)
  const votes =
    typeof after.votedFor === 'string' && (isNewTerm || after.votedFor !== before.votedFor)
  const logWrite = logWriteOf(before, after, line)
  const reconfigures =
    logWrite !== undefined &&
    !sameObserved(storedMembers(before, initialVoters), storedMembers(after, initialVoters))
  return (
    [
      logWrite ?? false,
      votes && 'vote',
      isNewTerm && 'new-term',
      reconfigures && 'configuration',
    ] as const
  ).filter((kind) => kind !== false)
}

/**
 * Returns the circumstances that an implementation's storage code is likely to branch on. Each is worth
 * testing both ways: a new term can be the write that a step forgets, or trigger a full write that hides a
 * forgotten one.
 */
const circumstancesOf = (
  kinds: readonly WriteKind[],
  { message, state: after = {} }: TraceLine,
  before: ObservedState,
  cluster: readonly ObservedState[],
): Readonly<Record<string, unknown>> => {
  const common = { received: message?.type, newTerm: kinds.includes('new-term') }
  if (kinds[0] === 'vote' || kinds[0] === 'new-term') return common
  const covered = snapshotIndex(after)
  return {
    ...common,
    reconfigures: kinds.includes('configuration'),
    hadSnapshot: snapshotIndex(before) > 0,
    ...(covered > snapshotIndex(before)
      ? {
          hadCommittedEntries: (before.commitIndex ?? 0) > snapshotIndex(before),
          hadLaterEntries: lastIndex(before) > covered,
          keepsConfiguration: after.log?.some((entry) => entry.configuration),
          peerNeedsSnapshot: cluster.some((state) => lastIndex(state) < covered),
        }
      : {
          growth: Math.sign(lastIndex(after) - lastIndex(before)),
          repeatsEntries:
            message?.prevLogIndex !== undefined &&
            message.prevLogIndex < lastIndex(before) &&
            !conflictsAt(message.prevLogIndex + 1, before, after),
        }),
  }
}

/** Returns the writing steps of a run, up to its first crash within a step, or request that only arrives. */
export const writingSteps = (
  header: TraceHeader,
  lines: readonly TraceLine[],
): readonly WritingStep[] => {
  const voters = header.initialVoters ?? header.servers
  const states = new Map<ServerId, ObservedState>(voters.map((id) => [id, {}]))
  /** For each server with asynchronous storage, the latest step whose log write is in progress. */
  const pending = new Map<ServerId, Pick<WritingStep, 'kinds' | 'cases'>>()
  const steps: WritingStep[] = []
  for (const [k, line] of lines.entries()) {
    const { server, action, state: after } = line
    if (line.interrupted === true || after === undefined || isClientStep(line)) break
    const before = states.get(server) ?? {}
    states.set(server, after)
    if (action === 'Restart') {
      pending.delete(server)
      continue
    }
    const kinds = kindsOf(before, after, line, voters)
    const cases = Object.entries(circumstancesOf(kinds, line, before, [...states.values()])).map(
      (circumstance) => JSON.stringify([kinds[0], ...circumstance]),
    )
    const isWriting = (after.durableIndex ?? Infinity) < lastIndex(after)
    const place = { header, prefix: lines.slice(0, k), line }
    const started = pending.get(server)
    if (isWriting && (kinds[0] === 'append' || kinds[0] === 'truncation'))
      pending.set(server, { kinds, cases })
    else if (kinds.length > 0) steps.push({ ...place, kinds, cases })
    else if (action === 'CompleteWrite' && started !== undefined) {
      steps.push({ ...place, ...started })
      pending.delete(server)
    }
  }
  return steps
}
