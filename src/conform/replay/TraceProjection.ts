/**
 * Converts the core's state to TLA+ values for trace replay, where servers and commands are
 * strings. The log is updated incrementally from storage effects, so the cost of a step depends on
 * the number of appended entries rather than the length of the log.
 */
import { emptyLog, toEntries } from '../../raft/Log.ts'
import { type Effect, logChangeOf } from '../../raft/Effect.ts'
import type { Message } from '../../raft/Message.ts'
import type { Constants, Server } from '../../raft/Server.ts'
import { configurationOf } from '../../raft/ServerConfiguration.ts'
import { durableIndex } from '../../raft/Storage.ts'
import {
  createInterner,
  type FunctionValue,
  prefix,
  type SequenceValue,
} from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import { namesInTraces } from '../../mapping/Atoms.ts'
import type { Observable } from '../../check/observed/Observation.ts'
import { viewOfValues } from '../../check/observed/ServerView.ts'
import { kindProjection, messageProjection } from '../../mapping/KindProjection.ts'
import { serverProjection } from '../../mapping/Projection.ts'
import { elementsOf } from '../../mapping/readValue.ts'

export interface TraceProjection {
  readonly alphaMessage: (message: Message) => FunctionValue
  /**
   * Returns the server's state for comparison with a trace line. `log` must come from `logAfter`.
   */
  readonly observable: (server: Server, log: SequenceValue) => Observable
  /**
   * Returns the log, as a TLA+ sequence, after applying a step's effects to `log`.
   *
   * @param after the server's state after the step
   * @param restarted true if the server restarted, in which case it may have recovered a different
   *   log
   */
  readonly logAfter: (
    log: SequenceValue,
    effects: readonly Effect[],
    after: Server,
    restarted: boolean,
  ) => SequenceValue
  readonly emptyLog: SequenceValue
}

export const traceProjection = (constants: Constants): TraceProjection => {
  const interner = createInterner()
  const names = namesInTraces(interner)
  const kinds = kindProjection(names, interner)
  const { configuration, entries } = kinds
  const { alphaServer } = serverProjection(constants, kinds, interner)
  const { alpha: alphaMessage } = messageProjection(names, kinds, interner)
  const appended = (log: SequenceValue, entries: Value): SequenceValue => {
    let grown = log
    for (const entry of elementsOf(entries)) grown = interner.append(grown, entry)
    return grown
  }
  /**
   * Approximates the variable `stored` (the log on disk and the writes in progress) by the durable
   * prefix of the log alone, because a trace records only durableIndex.
   */
  const storedOf = (server: Server, log: SequenceValue): SequenceValue => {
    const durable = durableIndex(server) - server.snapshot.lastIncludedIndex
    return interner.sequence(server.stored.length === 0 ? [] : [prefix(log, durable)])
  }
  return {
    alphaMessage: (message) => alphaMessage(message) as FunctionValue,
    observable: (server, log) => ({
      view: {
        ...viewOfValues(alphaServer({ ...server, log: emptyLog, stored: [] })),
        log,
        stored: storedOf(server, log),
      },
      configuration: () => configuration.alpha(configurationOf(constants, server)),
    }),
    logAfter: (log, effects, { log: logOfCore, snapshot, stored }, restarted) => {
      const takesSnapshot = effects.some(
        (effect) => effect._tag === 'Persist' && effect.change.snapshot !== undefined,
      )
      // Rebuild the log after compaction or recovery. Sequences share prefixes, so entries cannot
      // be removed from the front incrementally.
      if (takesSnapshot || (restarted && stored.length > 0))
        return entries.alpha(toEntries(logOfCore)) as SequenceValue
      return effects
        .flatMap((effect) => logChangeOf(effect) ?? [])
        .reduce(
          (at, { keep, append }) =>
            appended(prefix(at, keep - snapshot.lastIncludedIndex), entries.alpha(append)),
          log,
        )
    },
    emptyLog: interner.empty,
  }
}
