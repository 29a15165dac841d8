/**
 * Compares the guards of the rules with those of the specification. A trace has only the steps that the
 * specification took, so a replay alone would pass a rule that lacks a condition, as in Figure 8.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { isNone } from 'fp-ts/lib/Option.js'
import { hasRule, instancesIn, instancesWith } from '../../mapping/Correspondence.ts'
import { type Label, type Rules, runRule } from '../../raft/Actions.ts'
import type { Constants } from '../../raft/Constants.ts'
import type { Message } from '../../raft/Message.ts'
import type { Server } from '../../raft/Server.ts'
import { configurationOf } from '../../raft/ServerConfiguration.ts'
import { attempt, explainDisabled } from '../../tla/Embedding.ts'
import type { CompiledSpec, State } from '../../tla/Tla.ts'
import { sentIn } from '../../trace/Observe.ts'
import { ONLY_CORE } from '../Comparison.ts'
import { faultOfThrown, firstFault } from '../Fault.ts'
import type { ConformMismatch } from '../Mismatch.ts'
import { sameStructure } from '../sameStructure.ts'
import { withLogContents } from '../ServerStates.ts'
import { singleServerModel } from '../singleServerModel.ts'

/** A fault that may concern another action than the one in the trace's line. */
export type ReplayMismatch = Omit<ConformMismatch, 'steps'>

export interface GuardChecks {
  /**
   * Returns whether the specification can take the action in the server's state, or a description
   * of the error if it cannot be evaluated there.
   */
  readonly isEnabled: (server: Server, action: Label) => E.Either<string, boolean>
  /** Returns true if the specification and the core both take the action, with the same result. */
  readonly agree: (server: Server, action: Label) => boolean
  /**
   * Returns a mismatch for the first action that only the core enables. Tries the actions that take
   * `message` or, if there is none, all other actions with a sample of their arguments.
   */
  readonly findExtraAction: (server: Server, message?: Message) => ReplayMismatch | undefined
}

/** Returns the checks for a specification that was compiled for the cluster of `constants`. */
export const makeGuardChecks = (
  machine: CompiledSpec,
  constants: Constants,
  rules: Rules | undefined,
): GuardChecks => {
  const { servers } = constants
  const { instanceOf, resultIn } = singleServerModel(machine)
  const instances = instancesIn({
    servers,
    commands: ['x'],
    voterSets: [servers, servers.slice(-2)],
    clientIds: [1],
    sequenceNums: [1],
    maxLog: 0,
  })

  const ownActions = (server: Server): readonly Label[] => {
    const { id: i, log, commitIndex } = server
    return [
      ...instances.filter((label) => 'i' in label && label.i === i),
      { action: 'ChangeConfiguration', i, newVoters: configurationOf(constants, server).voters },
      ...Array.from({ length: log.length + 2 - commitIndex }, (_, k) => commitIndex + k)
        .filter((N) => N > 0)
        .map((N) => ({ action: 'AdvanceCommitIndex', i, N }) as const),
    ]
  }

  /** Returns the specification's next state, or undefined if the action is disabled. */
  const successorOf = (server: Server, action: Label): E.Either<string, State | undefined> => {
    const { state, args } = instanceOf(server, action)
    return pipe(
      attempt(() => machine.action(action.action).run(args, state)[0]),
      E.mapLeft(
        ({ message }) => `the specification fails to evaluate ${action.action} (${message})`,
      ),
    )
  }

  const isEnabled = (server: Server, action: Label) =>
    pipe(
      successorOf(server, action),
      E.map((next) => next !== undefined),
    )

  const agree = (server: Server, action: Label): boolean => {
    const next = E.getOrElseW(() => undefined)(successorOf(server, action))
    const taken = runRule(constants, server, action, rules)
    if (next === undefined || isNone(taken)) return false
    const expected = resultIn(next, server.id)
    return (
      sameStructure(withLogContents(expected.server), withLogContents(taken.value.server)) &&
      sameStructure(expected.sent, sentIn(taken.value.effects))
    )
  }

  const check = (server: Server, action: Label): ReplayMismatch | undefined => {
    const taken = E.tryCatch(() => runRule(constants, server, action, rules), faultOfThrown)
    if (E.isLeft(taken)) return { ...taken.left, action }
    if (isNone(taken.right)) return undefined
    const enabled = isEnabled(server, action)
    if (E.isLeft(enabled)) return { what: enabled.left, action }
    if (enabled.right) return undefined
    const { state, args } = instanceOf(server, action)
    const why = explainDisabled(machine, action.action, args, state)?.conjunct
    return { what: ONLY_CORE, action, why }
  }

  const findExtraAction = (server: Server, message?: Message): ReplayMismatch | undefined => {
    const actions =
      message === undefined ? ownActions(server) : instancesWith(message).filter(hasRule)
    return firstFault(actions, (action) => check(server, action))
  }
  return { isEnabled, agree, findExtraAction }
}
