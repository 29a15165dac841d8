/** Recognizes a stall that etcd-io/raft shares with raft-rs and dragonboat. */
import type { RunResult } from '../../../src/fuzz/AdapterRun.ts'
import { isQuorum } from '../../../src/safety/Voters.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import { finalStatesOf } from '../runner/RunSteps.ts'

const termOf = ({ currentTerm = 0 }: ObservedState): number => currentTerm

const isVoterIn = ({ configuration }: ObservedState, id: string): boolean =>
  [configuration?.voters, configuration?.newVoters].flat().includes(id)

/**
 * Returns true if a cluster is stuck only because of voters that have a higher term than their leader and do
 * not know that they are voters. Such a server drops the leader's requests, and never campaigns.
 */
export const ignoresLeader = (run: RunResult): boolean => {
  const { header, failure } = run
  if (failure?.kind !== 'stuck') return false
  // With either option, a server responds to a leader from an earlier term, which then steps down.
  if (header.options?.some((name) => name === 'PreVote' || name === 'CheckQuorum')) return false
  const states = finalStatesOf(run)
  const [leader = {}] = [...states.values()]
    .filter(({ role }) => role === 'Leader')
    .toSorted((a, b) => termOf(b) - termOf(a))
  const { voters = [], newVoters = [], learners = [] } = leader.configuration ?? {}
  const down = failure.phases.at(-1)?.down ?? []
  const members = [...voters, ...newVoters, ...learners].filter((id) => !down.includes(id))
  const isSilent = (id: string): boolean => {
    const state = states.get(id) ?? {}
    return termOf(state) > termOf(leader) && !isVoterIn(state, id)
  }
  if (!members.some((id) => isVoterIn(leader, id) && isSilent(id))) return false
  const others = members.filter((id) => !isSilent(id))
  return failure.symptom === 'member-lags'
    ? others.every((id) => states.get(id)?.commitIndex === leader.commitIndex)
    : failure.symptom === 'no-commit' &&
        !isQuorum({ voters, newVoters }, (id) => others.includes(id))
}
