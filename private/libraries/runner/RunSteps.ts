/** Presents the run of an adapter as steps, for the `condition` of a bug. The adapter must report `log`. */
import type { RunResult } from '../../../src/fuzz/AdapterRun.ts'
import { completesCrash, crashPointOf } from '../../../src/fuzz/Transcript.ts'
import type { ActionName } from '../../../src/raft/Actions.ts'
import type { Index, ServerId } from '../../../src/raft/Scalars.ts'
import type { ObservedMessage, ObservedState } from '../../../src/trace/Observed.ts'
import { namesOf } from '../../../src/trace/RaftTrace.ts'

/** One input to a server, with its effects. */
export interface RunStep {
  readonly server: ServerId
  readonly action: ActionName | undefined
  /** The received message, which is empty for other inputs. */
  readonly message: ObservedMessage
  readonly sent: readonly ObservedMessage[]
  /** The state after the server's previous step, which is empty before its first step. */
  readonly before: ObservedState
  /** The state after the step, and after the restart if it crashed. Equals `before` if there was no response. */
  readonly after: ObservedState
  readonly hasCrashed: boolean
}

/** Returns the steps of a run. A crash and the restart that follows it are one step. */
export const stepsOf = ({ lines }: Pick<RunResult, 'lines'>): readonly RunStep[] => {
  const states = new Map<ServerId, ObservedState>()
  return lines.flatMap((line, k) => {
    if (completesCrash(line)) return []
    const { server, message = {}, sent = [] } = line
    const next = lines[k + 1]
    const before = states.get(server) ?? {}
    const after = (next !== undefined && completesCrash(next) ? next : line).state ?? before
    states.set(server, after)
    const hasCrashed = crashPointOf(line) !== undefined
    return { server, action: namesOf(line)[0], message, sent, before, after, hasCrashed }
  })
}

/** Returns a condition that tests the step at which a run failed. It also gets that server's earlier steps. */
export const atLastStep =
  (test: (step: RunStep, earlier: readonly RunStep[]) => boolean) =>
  (run: Pick<RunResult, 'lines'>): boolean => {
    const own = stepsOf(run).filter(({ server }) => server === run.lines.at(-1)?.server)
    const last = own.at(-1)
    return last !== undefined && test(last, own.slice(0, -1))
  }

/** Returns the number of lines before the phase of the recovery in which the cluster got stuck. */
export const lastPhaseStartOf = ({ failure, lines }: RunResult): number =>
  failure?.kind === 'stuck' ? (failure.phases.at(-1)?.line ?? 2) - 2 : lines.length

/** Returns false if the server was down in the phase of the recovery in which the cluster got stuck. */
const isUp = ({ failure }: RunResult, server: ServerId): boolean =>
  failure?.kind !== 'stuck' || failure.phases.at(-1)?.down.includes(server) !== true

/** Returns the last state of each server that has taken a step and is not down. */
export const finalStatesOf = (run: RunResult): ReadonlyMap<ServerId, ObservedState> =>
  new Map(stepsOf(run).flatMap(({ server, after }) => (isUp(run, server) ? [[server, after]] : [])))

export const snapshotIndexOf = ({ snapshot }: ObservedState): Index =>
  snapshot?.lastIncludedIndex ?? 0

export const lastIndexOf = (state: ObservedState): Index =>
  snapshotIndexOf(state) + (state.log?.length ?? 0)

/** Returns the indexes of the membership changes in a log, in ascending order. */
export const changeIndexesOf = (state: ObservedState): readonly Index[] =>
  (state.log ?? []).flatMap((entry, k) =>
    entry.configuration === undefined ? [] : snapshotIndexOf(state) + 1 + k,
  )

/** Returns the followers that are not down, but have not acknowledged a leader's whole log. */
export const laggingFollowersOf = (leader: ObservedState, run: RunResult): readonly ServerId[] =>
  Object.entries(leader.matchIndex ?? {}).flatMap(([j, index]) =>
    index < lastIndexOf(leader) && isUp(run, j) ? j : [],
  )
