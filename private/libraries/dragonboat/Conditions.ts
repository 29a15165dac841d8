/** Recognizes the causes of dragonboat's known bugs in a failed run. */
import type { RunResult } from '../../../src/fuzz/AdapterRun.ts'
import { crashPointOf } from '../../../src/fuzz/Transcript.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import { finalStatesOf, lastPhaseStartOf } from '../runner/RunSteps.ts'

const isSoleVoter = (server: string, { configuration }: ObservedState): boolean =>
  configuration?.voters?.join() === server

/** Returns true if a sole voter sent a commit index, and lost it by crashing in the same step. */
export const sentUnsavedCommit = ({ lines }: RunResult): boolean =>
  lines.some((line, k) => {
    const { server, sent = [] } = line
    if (crashPointOf(line) === undefined) return false
    const after = lines.slice(k).find((each) => each.server === server && each.state)?.state ?? {}
    const { commitIndex = Infinity } = after
    return (
      isSoleVoter(server, after) && sent.some(({ leaderCommit = 0 }) => leaderCommit > commitIndex)
    )
  })

/**
 * Returns true if the recovery has no leader, and requests the vote of a former observer that does not
 * know of its promotion and never responds.
 */
export const needsObserverVote = (run: RunResult): boolean => {
  const { lines } = run
  const states = finalStatesOf(run)
  const sent = lines.slice(lastPhaseStartOf(run)).flatMap((line) => line.sent ?? [])
  const isSilentObserver = (id = ''): boolean =>
    lines.some(({ state }) => state?.configuration?.learners?.includes(id)) &&
    states.get(id)?.configuration?.voters?.includes(id) !== true &&
    !sent.some((m) => m.source === id && m.voteGranted !== undefined)
  return (
    [...states.values()].every(({ role }) => role !== 'Leader') &&
    sent.some((m) => 'type' in m && m.type === 'RequestVoteRequest' && isSilentObserver(m.dest))
  )
}

/** Returns true if a sole voter has had a read in its term, and its last step sent its observers nothing. */
export const sendsNoHeartbeats = ({ lines }: RunResult): boolean => {
  const last = lines.at(-1)
  if (last?.state === undefined) return false
  const { server, state, sent } = last
  return (
    isSoleVoter(server, state) &&
    (state.configuration?.learners?.length ?? 0) > 0 &&
    sent?.length === 0 &&
    lines.some((line) => line.reads && line.state?.currentTerm === state.currentTerm)
  )
}
