/**
 * Divides inputs into classes. A class records each comparison that the
 * specification's action for that input makes, so two inputs of one class have the same outcome.
 * The search prefers inputs whose class it has seen least.
 */
import { isJoint, isVoter, membersOf } from '../../raft/Configuration.ts'
import type { Index, ServerId, Term } from '../../raft/Scalars.ts'
import type { AdapterEnvelope, AdapterInput } from '../../trace/Adapter.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import { reportedState, type ScheduleView } from '../Schedule.ts'

/** How often the search has tried each class of input, keyed by the result of `inputClassOf`. */
export type InputClassCounts = Map<string, number>

type Feature = string | number | boolean | undefined

const compare = (a: number | undefined, b: number | undefined): Feature =>
  a === undefined || b === undefined ? undefined : Math.sign(a - b)

/** Returns the term of the entry at `index`, or undefined if the state does not show it. */
export const termAt = (
  { log, logTail, snapshot }: ObservedState,
  index: Index,
): Term | undefined => {
  const { lastIncludedIndex = 0, lastIncludedTerm = 0 } = snapshot ?? {}
  if (index === lastIncludedIndex) return lastIncludedTerm
  return (log?.[index - lastIncludedIndex - 1] ?? logTail?.entries[index - logTail.from])?.term
}

const voteOf = ({ votedFor }: ObservedState, candidate: ServerId | undefined): Feature =>
  typeof votedFor === 'string' ? votedFor === candidate : undefined

const appendFeatures = (state: ObservedState, last: Index, m: AdapterEnvelope['message']) => {
  const { prevLogIndex = 0, entries = [] } = m
  const lastNew = prevLogIndex + entries.length
  const conflictAt = entries.findIndex(
    ({ term }, k) => (termAt(state, prevLogIndex + 1 + k) ?? term) !== term,
  )
  const matches = compare(termAt(state, prevLogIndex), m.prevLogTerm)
  const position = [
    compare(prevLogIndex, last),
    compare(prevLogIndex, state.snapshot?.lastIncludedIndex),
  ]
  return matches === 1 || matches === -1 || prevLogIndex > last
    ? [...position, matches, entries.length > 0]
    : [
        ...position,
        Math.min(entries.length, 2),
        Math.min(conflictAt, 1),
        compare(lastNew, last),
        compare(m.leaderCommit, state.commitIndex),
        compare(m.leaderCommit, lastNew) === 1,
        compare(lastNew, state.commitIndex) === -1,
      ]
}

const messageFeatures = (view: ScheduleView, m: AdapterEnvelope['message']): readonly Feature[] => {
  const state = reportedState(view, m.dest)
  const { role, currentTerm, end, heardFromLeader } = view.statusOf(m.dest)
  const { source = '', lastIncludedIndex } = m
  const acknowledged = m.matchIndex ?? lastIncludedIndex
  if (m.type === undefined) return []
  switch (m.type) {
    case 'RequestVoteRequest':
    case 'PreVoteRequest':
      return [
        voteOf(state, source),
        heardFromLeader,
        m.leadershipTransfer,
        compare(m.lastLogTerm, end[0]),
        compare(m.lastLogIndex, end[1]),
        state.snapshot?.lastIncludedIndex === end[1],
      ]
    case 'RequestVoteResponse':
    case 'PreVoteResponse':
      return [m.voteGranted, state.votesGranted?.includes(source), state.votesGranted?.length]
    case 'AppendEntriesRequest':
      return (m.term ?? currentTerm) < currentTerm
        ? []
        : [...appendFeatures(state, end[1], m), role === 'Candidate' && state.votesGranted?.length]
    case 'InstallSnapshotRequest':
      return [
        m.done,
        m.offset === 0,
        compare(lastIncludedIndex, state.commitIndex),
        compare(lastIncludedIndex, end[1]),
        compare(termAt(state, lastIncludedIndex ?? 0), m.lastIncludedTerm) === 0,
      ]
    case 'AppendEntriesResponse':
    case 'InstallSnapshotResponse':
      return role !== 'Leader'
        ? []
        : [
            m.success ?? m.done,
            compare(acknowledged, state.matchIndex?.[source]),
            compare(acknowledged, state.commitIndex),
            compare(acknowledged, end[1]),
            termAt(state, acknowledged ?? 0) === currentTerm,
            compare(m.readRound, state.readRound),
            compare(state.nextIndex?.[source], (state.matchIndex?.[source] ?? 0) + 1),
          ]
    case 'TimeoutNowRequest':
      return []
  }
}

/** Returns the class that the input would have if its server got it now. */
export const inputClassOf = (view: ScheduleView, input: AdapterInput): string => {
  const { server, action, received, crash } = input
  const { role, currentTerm, end, configuration } = view.statusOf(server)
  const common = [action, role, isJoint(configuration), isVoter(configuration, server), crash]
  if (received !== undefined) {
    const { term, source = '' } = received.message
    const isFromMember = membersOf(configuration).includes(source)
    const features = messageFeatures(view, received.message)
    return [...common, compare(term, currentTerm), isFromMember, ...features].join()
  }
  const state = reportedState(view, server)
  return [
    ...common,
    voteOf(state, server),
    end[0] === currentTerm,
    compare(state.commitIndex, end[1]),
    compare(state.snapshot?.lastIncludedIndex, 0),
    compare(state.durableIndex, end[1]),
    input.isForbidden,
    configuration.voters.length === 1,
    typeof state.transferTarget === 'string',
  ].join()
}
