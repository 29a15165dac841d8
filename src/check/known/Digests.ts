/**
 * What state machines hold, as far as a digest tells: after the same entries it is the same on all servers
 * (State Machine Safety). The specification need not know how the digest is made.
 */
import type { Place, TraceLine } from '../../trace/RaftTrace.ts'
import { inTurn, savedMaps, type Restore } from '../Restore.ts'
import type { Violation } from './Properties.ts'

/** How many indexes are remembered: the oldest are let go. */
const MOST = 100_000

export interface Digests {
  /** Remembers the digest of a line, or says which earlier one it contradicts. */
  readonly violated: (at: Place, line: TraceLine) => Violation | undefined
  /** How many digests were held against an earlier one. */
  readonly compared: () => number
  readonly save: () => Restore
}

export const createDigests = (): Digests => {
  const known = new Map<number, { readonly digest: string; readonly at: Place }>()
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
        if (known.size > MOST && oldest !== undefined) known.delete(oldest)
        return undefined
      }
      compared++
      if (earlier.digest === digest) return undefined
      return {
        property: 'StateMachineSafety',
        earlier: earlier.at,
        because: `with ${index} entries applied the state machine of ${at.server} has the digest ${JSON.stringify(digest)}, and that of ${earlier.at.server} had ${JSON.stringify(earlier.digest)}`,
      }
    },
    save: () => {
      const before = compared
      return inTurn(savedMaps(known), () => void (compared = before))
    },
  }
}
