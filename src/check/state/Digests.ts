/**
 * Checks State Machine Safety (Figure 3) by comparing logged state machine digests. All servers
 * must report the same digest at the same lastApplied. Digests are opaque strings.
 */
import type { LineLocation, TraceLine } from '../../trace/RaftTrace.ts'
import { restoreAll, saveMaps, type Restore } from '../Restore.ts'
import type { PropertyViolation } from './Properties.ts'

/** The maximum number of stored digests. The oldest digest is evicted first. */
const MAX_DIGESTS = 100_000

export interface Digests {
  /** Records a line's digest. Returns a violation if an earlier digest at that index differs. */
  readonly violated: (at: LineLocation, line: TraceLine) => PropertyViolation | undefined
  /** Returns the number of digests that were compared with an earlier digest. */
  readonly compared: () => number
  readonly save: () => Restore
}

export const createDigests = (): Digests => {
  const known = new Map<number, { readonly digest: string; readonly at: LineLocation }>()
  let compared = 0
  return {
    compared: () => compared,
    violated: (at, { digest, state }) => {
      const index = state?.lastApplied
      if (digest === undefined || index === undefined) return undefined
      const earlier = known.get(index)
      if (earlier === undefined) {
        known.set(index, { digest, at })
        const [oldest] = known.keys()
        if (known.size > MAX_DIGESTS && oldest !== undefined) known.delete(oldest)
        return undefined
      }
      compared++
      if (earlier.digest === digest) return undefined
      return {
        property: 'StateMachineSafety',
        earlier: earlier.at,
        because: `${at.server} has state machine digest ${JSON.stringify(digest)} at lastApplied = ${index}, but ${earlier.at.server} had digest ${JSON.stringify(earlier.digest)} at the same index`,
      }
    },
    save: () => {
      const before = compared
      return restoreAll(saveMaps(known), () => void (compared = before))
    },
  }
}
