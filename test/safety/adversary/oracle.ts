/** Detects real damage from the true state of the servers. It never reads the trace. */
import type { TrueEntry, TrueServer } from './World.ts'

export type AdversaryDamage =
  | 'two leaders in a term'
  | 'committed entry lost'
  | 'committed entry replaced'
  | 'different entries applied'
  | 'stale read'

/** Returns a function to call after each step, with the reads that the step began and served. */
export const createOracle = () => {
  const leaders = new Map<number, string>()
  const committed: { readonly entry: TrueEntry; readonly term: number }[] = []
  const applied: TrueEntry[] = []
  /** For each read, the index of the last command that any server had applied when it began. */
  const mustSee = new Map<string, number>()
  return (
    server: TrueServer,
    begun: readonly string[],
    served: readonly string[],
  ): AdversaryDamage | undefined => {
    const { id, term, log } = server
    if (server.role === 'Leader') {
      if ((leaders.get(term) ?? id) !== id) return 'two leaders in a term'
      leaders.set(term, id)
      if (committed.some((known, k) => known.term < term && known.entry !== log[k]))
        return 'committed entry lost'
    }
    for (const [k, entry] of server.applied.entries())
      if ((applied[k] ??= entry) !== entry) return 'different entries applied'
    for (const [k, entry] of log.slice(0, server.commitIndex).entries())
      if ((committed[k] ??= { entry, term }).entry !== entry) return 'committed entry replaced'
    for (const read of begun)
      mustSee.set(read, applied.findLastIndex(({ value }) => typeof value === 'string') + 1)
    const stale = served.some((read) => server.applied.length < (mustSee.get(read) ?? 0))
    return stale ? 'stale read' : undefined
  }
}
