/**
 * Writing the log to stable storage. By default, a log change is a Persist effect, which the host
 * completes before it sends any later message.
 *
 * With AsynchronousStorage, a log change is a Write effect that completes later, and `stored`
 * tracks the writes in progress (dissertation §10.2.1).
 */
import { type Option, some } from 'fp-ts/lib/Option.js'
import { type Effect, type LogChange, persist } from './Effect.ts'
import { append, type Entry, type Log, commonPrefixLength } from './Log.ts'
import type { Step } from './Rule.ts'
import type { Index } from './Scalars.ts'
import type { Constants } from './Constants.ts'
import { type Server, updated } from './Server.ts'

/**
 * Returns the server with its log replaced. With AsynchronousStorage, also records the write as in
 * progress.
 */
export const withLog = ({ options }: Constants, s: Server, log: Log): Server =>
  updated(s, { log, stored: options.AsynchronousStorage ? [...s.stored, log] : s.stored })

/**
 * Returns the effect that writes a log change to stable storage. With AsynchronousStorage, the
 * effect only starts the write.
 */
export const writeLog = ({ options }: Constants, change: LogChange): Effect =>
  options.AsynchronousStorage ? { _tag: 'Write', change } : persist({ log: change })

/** Returns the server with `entry` appended to its log, and the effect that writes the entry. */
export const appendEntry = (constants: Constants, s: Server, entry: Entry): Option<Step> =>
  some({
    server: withLog(constants, s, append(s.log, entry)),
    effects: [writeLog(constants, { keep: s.log.length, append: [entry] })],
  })

/**
 * Returns the highest index through which `log` is durable. An entry is durable only if it is on
 * stable storage and every write in progress preserves it. Comparing lengths is not enough, because
 * an older write may put a different entry at the same index.
 */
export const durableUpTo = ({ stored }: Server, log: Log): Index =>
  Math.min(log.length, ...stored.map((written) => commonPrefixLength(written, log)))

/** Returns the highest index through which the server's current log is durable. */
export const durableIndex = (s: Server): Index => durableUpTo(s, s.log)

/** Returns true if the entries through `index`, which the server has, would survive a crash. */
export const isDurable = ({ options }: Constants, s: Server, index: Index): boolean =>
  !options.AsynchronousStorage || index <= durableIndex(s)

/**
 * Returns the matchIndex that a follower reports after it accepts entries through index `lastNew`.
 * With AsynchronousStorage, the result is capped at the follower's durable index.
 */
export const acknowledged = ({ options }: Constants, after: Server, lastNew: Index): Index =>
  options.AsynchronousStorage ? Math.min(lastNew, durableIndex(after)) : lastNew
