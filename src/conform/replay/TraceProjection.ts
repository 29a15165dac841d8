/**
 * From the core to values of the specification where servers and commands are what a trace calls
 * them. The log is followed through what is persisted, entry by entry, so that a step costs what it
 * appends, however long the log is.
 */
import { emptyLog, toEntries } from '../../raft/Log.ts'
import { durableIndex } from '../../raft/AsynchronousStorage.ts'
import { type Effect, logChangeOf } from '../../raft/Effect.ts'
import type { Message } from '../../raft/Message.ts'
import type { Constants, Server } from '../../raft/Server.ts'
import { configurationOf } from '../../raft/ServerConfiguration.ts'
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
  /** `log` is the server's log as a value, as `logAfter` made it. */
  readonly observable: (server: Server, log: SequenceValue) => Observable
  /**
   * @param after the server that the effects lead to from one whose log it is
   * @param restarted from its disk, where other entries may be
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
  /** What is stored is shown as the part of the log that it has in common with it. */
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
      // A snapshot takes entries from the beginning, and a value knows its beginning only.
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
