/**
 * Finds the membership changes that the application has rejected. etcd logs no event for that, but a later
 * event of any server can show that it has passed the entry and kept its voters. Such an entry acts as a command.
 *
 * Only indexes relate the events of different servers, so the order of files and lines does not matter.
 */
import type { EtcdEvent } from './Event.ts'
import type { TraceLine } from '../RaftTrace.ts'

/** A membership change that a leader has appended. */
export interface AppendedChange {
  /** Holds the trace line that appends it. */
  readonly draft: { readonly line: TraceLine }
  readonly index: number
  readonly proposal: EtcdEvent
  /** The voters that it results in. */
  readonly voters: readonly string[]
  /** The last index at which the leader's log may have an earlier change. */
  readonly pendingIndex: number
}

/** The configuration of a server that has passed every membership change up to `index`. */
export interface AppliedConfiguration {
  readonly index: number
  readonly conf: EtcdEvent['conf']
}

/** The facts about membership changes in one etcd log. */
export interface EtcdChanges {
  /** True if some event shows joint consensus. */
  readonly isJoint: boolean
  readonly appended: readonly AppendedChange[]
  readonly applied: readonly AppliedConfiguration[]
}

export const sameServers = (a: readonly string[], b: readonly string[]): boolean =>
  a.toSorted().join() === b.toSorted().join()

/**
 * Returns the changes that were pending together. They stay changes even if a later leader overwrites them,
 * or the check would miss that a leader has appended one too early.
 */
const overlapping = (changes: readonly AppendedChange[]): readonly AppendedChange[] =>
  changes
    .filter(({ proposal, pendingIndex }) => proposal.state.commit < pendingIndex)
    .flatMap((early) => {
      const { commit, term } = early.proposal.state
      const pending = changes.filter(
        ({ index, proposal }) =>
          commit < index && index <= early.pendingIndex && proposal.state.term <= term,
      )
      return pending.length === 0 ? [] : [early, ...pending]
    })

type Rejection = 'whole' | 'partial'

/** Returns how much of a change was rejected, given the first configuration after its entry. */
const rejectionOf = (
  { proposal, voters }: AppendedChange,
  { conf: [incoming, outgoing] }: AppliedConfiguration,
): Rejection | undefined => {
  const [before] = proposal.conf
  if (sameServers(incoming, voters)) return undefined
  if (outgoing.length === 0 && sameServers(incoming, before)) return 'whole'
  const hasOldOrNewRole = (id: string): boolean =>
    [before, voters].some((servers) => servers.includes(id) === incoming.includes(id))
  return [...before, ...incoming].every(hasOldOrNewRole) ? 'partial' : undefined
}

/**
 * Returns the rejected changes. A leader's proposal shows its configuration, so no other change can take effect
 * between an entry and the first configuration after it. An overwritten change may count as rejected, which
 * is harmless, because it has no effect either.
 */
const findRejections = (logs: readonly EtcdChanges[]): ReadonlyMap<AppendedChange, Rejection> => {
  const changes = logs.flatMap(({ appended }) => appended).toSorted((a, b) => a.index - b.index)
  const applied = logs.flatMap((log) => log.applied).toSorted((a, b) => a.index - b.index)
  const kept = new Set(overlapping(changes))
  const rejections = new Map<AppendedChange, Rejection>()
  let next = 0
  for (const change of changes.filter((each) => !kept.has(each))) {
    while ((applied[next]?.index ?? Infinity) < change.index) next++
    const first = applied[next]
    const rejection = first && rejectionOf(change, first)
    if (rejection !== undefined) rejections.set(change, rejection)
  }
  return rejections
}

/**
 * Returns a replacement for each line that appends a change, given the facts of all logs of a run. A wholly
 * rejected change becomes a command.
 */
export const correctedLines = (logs: readonly EtcdChanges[]): ReadonlyMap<TraceLine, TraceLine> => {
  const rejections = findRejections(logs)
  // ChangeConf does not show whether one change goes through a joint configuration, and its leader may
  // never apply it.
  const isJoint = logs.some((log) => log.isJoint)
  const correct = (change: AppendedChange): TraceLine => {
    const { draft, index, proposal, voters } = change
    const { args: _args, ...withoutArgs } = draft.line
    const rejection = rejections.get(change)
    if (rejection === 'whole') return { ...withoutArgs, actions: ['ClientRequest'] }
    const rejectedChanges = [{ index, term: proposal.state.term, partly: true }]
    return {
      ...draft.line,
      ...(isJoint && { actions: ['ChangeConfiguration'], args: { newVoters: voters } }),
      ...(rejection === 'partial' && { rejectedChanges }),
    }
  }
  return new Map(logs.flatMap(({ appended }) => appended.map((it) => [it.draft.line, correct(it)])))
}
