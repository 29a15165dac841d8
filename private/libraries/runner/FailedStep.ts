/** Helps to write the `condition` of a bug, for adapters that report whole logs. */
import type { RunResult } from '../../../src/fuzz/AdapterRun.ts'
import type { ObservedEntry, ObservedMessage, ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { lastPhaseStartOf } from './RunSteps.ts'

export interface ServerStep {
  readonly line: TraceLine
  /** The server's last reported state before the step. It is empty before the first step. */
  readonly before: ObservedState
  /** The state after the step. It is empty if a crash cut the step short. */
  readonly after: ObservedState
}

/** Returns the steps of a run, in order. */
export const stepsOf = ({ lines }: RunResult): readonly ServerStep[] => {
  const states = new Map<string, ObservedState>()
  return lines.map((line) => {
    const before = states.get(line.server) ?? {}
    states.set(line.server, line.state ?? before)
    return { line, before, after: line.state ?? {} }
  })
}

/** Returns a condition that tests the step at which a run failed. */
export const inFailedStep =
  (holds: (step: ServerStep, run: RunResult) => boolean) =>
  (run: RunResult): boolean =>
    stepsOf(run)
      .slice(-1)
      .some((step) => holds(step, run))

/** Returns the message that a line receives if it has the given type. */
export const receivedAs = (
  { message = {} }: TraceLine,
  type: string,
): ObservedMessage | undefined => ('type' in message && message.type === type ? message : undefined)

export const sendsTimeoutNow = (lines: readonly TraceLine[]): boolean =>
  (lines.at(-1)?.sent ?? []).some((m) => 'type' in m && m.type === 'TimeoutNowRequest')

/** Returns the entries after a server's snapshot, with their indexes. */
export const indexedLog = ({
  log = [],
  snapshot,
}: ObservedState): readonly (ObservedEntry & { readonly index: number })[] =>
  log.map((entry, k) => ({ ...entry, index: (snapshot?.lastIncludedIndex ?? 0) + k + 1 }))

/** Returns the last configuration entry after a server's snapshot, if there is one. */
export const lastChangeOf = (state: ObservedState) =>
  indexedLog(state).findLast(({ configuration }) => configuration !== undefined)

/** Returns the voters of the latest configuration in a server's log or snapshot. */
export const votersIn = (state: ObservedState, { header }: RunResult): readonly string[] =>
  (lastChangeOf(state) ?? state.snapshot)?.configuration?.voters ??
  header.initialVoters ??
  header.servers

/** Returns the steps that deny a vote or a pre-vote in the last phase of the recovery, if no server leads. */
export const denialsWithoutLeader = (run: RunResult): readonly ServerStep[] =>
  run.failure?.kind === 'stuck' && run.failure.symptom === 'no-leader'
    ? stepsOf(run)
        .slice(lastPhaseStartOf(run))
        .filter(({ line }) => line.sent?.some(({ voteGranted }) => voteGranted === false))
    : []

/** Returns true if no leader is elected, and a candidate needs a server that regards itself as no voter. */
export const waitsForNonVoter = (run: RunResult): boolean =>
  denialsWithoutLeader(run).some(({ line, after }) => !votersIn(after, run).includes(line.server))

/** Returns true if the failing server was a leader that had appended its own removal. */
export const leaderIsLeaving = inFailedStep(
  ({ line, before, after }, run) =>
    before.role === 'Leader' &&
    [before, after].some((state) => state.log && !votersIn(state, run).includes(line.server)),
)

export const removesLastVoter = inFailedStep(
  ({ line, after }) => line.action === 'RemoveServer' && after.configuration?.voters?.length === 0,
)
