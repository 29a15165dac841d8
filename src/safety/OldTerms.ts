/**
 * Drops the parsed lines that the facts of old terms refer to, which would otherwise dominate memory use. The facts
 * and their locations remain. A violation that cites such a line cannot be replayed, so it lists more assumptions.
 */
import { entriesOf } from './ByServer.ts'
import type { Witness } from './Findings.ts'
import type { MonitorState, TermFacts } from './MonitorState.ts'

/** The number of terms whose lines are kept. */
const RECENT_TERMS = 100

const witnessesOf = (facts: TermFacts): readonly Witness[] => {
  const { leader, logLength, committed, learned, unconfirmedRead } = facts
  const { votes, claimedLogEnds, candidateLogEnds, acks } = facts
  const ofServers = [votes, claimedLogEnds, candidateLogEnds, acks].flatMap((map) =>
    Array.from(entriesOf<{ readonly at: Witness }>(map), ([, fact]) => fact),
  )
  return [leader, logLength, committed, learned, unconfirmedRead, ...ofServers].flatMap(
    (fact) => fact?.at ?? [],
  )
}

/** Returns a function to call after each line. */
export const createOldTermCleanup = ({ terms, servers, findings }: MonitorState): (() => void) => {
  // A map's iterator also visits the entries that are added later.
  const oldest = terms.values()
  let cleaned = 0
  return () => {
    for (; terms.size - cleaned > RECENT_TERMS; cleaned++) {
      const latestLines = Array.from(servers.values(), ({ at }) => at)
      const needed = new Set([...latestLines, ...[...findings.violations.values()].flat()])
      for (const at of witnessesOf(oldest.next().value as TermFacts))
        if (!needed.has(at)) at.content = undefined
    }
  }
}
