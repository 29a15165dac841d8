/**
 * Asynchronous log writes (dissertation §10.2.1). A server keeps running while its log is being
 * written, so a leader can write an entry in parallel with its followers. A crash loses the writes
 * in progress. A follower therefore acknowledges only durable entries, and a leader counts itself
 * toward a majority only for durable entries (see Storage.ts).
 */
import { none } from 'fp-ts/lib/Option.js'
import { type NoParameters, type Rule, taken } from './Rule.ts'

/**
 * Records that the oldest write in progress has reached stable storage. Writes complete in the
 * order in which they started. Returns `none` if no write is in progress.
 */
export const CompleteWrite: Rule<NoParameters> = (_constants, s) => {
  const [, ...stored] = s.stored
  return stored.length === 0 ? none : taken({ ...s, stored }, [])
}
