/** Recognizes a bug that etcd-io/raft shares with its port, raft-rs. */
import type { RunResult } from '../../../src/fuzz/AdapterRun.ts'

/** Matches a read that its leader did not confirm, whether or not the read was stale. */
export const UNCONFIRMED_READ =
  /^(ServeRead\.unconfirmed|BeginReadRound\.readIndex-lower|ReadFreshness)$/

/** Returns true if the leader of the last line's term had a sole voter other than itself. */
export const followsRemovedLeader = ({ lines }: RunResult): boolean =>
  lines.some(({ server, state: { role, currentTerm, configuration } = {} }) => {
    const { voters = [], newVoters = [] } = configuration ?? {}
    const isSole = voters.length === 1 && newVoters.length === 0
    const isLastTerm = currentTerm === lines.at(-1)?.state?.currentTerm
    return role === 'Leader' && isLastTerm && isSole && !voters.includes(server)
  })
