/**
 * Compares the guards of the rules with those of the specification. A trace has only the steps that the
 * specification took, so a replay alone would pass a rule that lacks a condition, as in Figure 8.
 */
import * as E from 'fp-ts/lib/Either.js'
import { isNone } from 'fp-ts/lib/Option.js'
import { instancesIn } from '../../mapping/Correspondence.ts'
import { type Label, type Rules, runRule } from '../../raft/Actions.ts'
import type { Constants } from '../../raft/Constants.ts'
import type { Server } from '../../raft/Server.ts'
import { attempt, explainDisabled } from '../../tla/Embedding.ts'
import type { CompiledSpec } from '../../tla/Tla.ts'
import { ONLY_CORE } from '../Comparison.ts'
import { faultOfThrown } from '../Fault.ts'
import type { ConformMismatch } from '../Mismatch.ts'
import { singleServerModel } from '../singleServerModel.ts'

/** A fault that may concern another action than the one in the trace's line. */
export type ReplayMismatch = Omit<ConformMismatch, 'steps'>

export interface GuardChecks {
  /** Returns true if the specification can take the action in the server's state. */
  readonly isEnabled: (server: Server, action: Label) => boolean
  /** Tries the actions without a message, and returns a mismatch for the first that only the core enables. */
  readonly findExtraAction: (server: Server) => ReplayMismatch | undefined
}

/** Returns the checks for a specification that was compiled for the cluster of `constants`. */
export const makeGuardChecks = (
  machine: CompiledSpec,
  constants: Constants,
  rules: Rules | undefined,
): GuardChecks => {
  const { servers } = constants
  const { instanceOf } = singleServerModel(machine)
  const instances = instancesIn({
    servers,
    commands: ['x'],
    voterSets: [servers, servers.slice(-2)],
    clientIds: [1],
    sequenceNums: [1],
    maxLog: 0,
  })

  const candidates = ({ id: i, log, commitIndex }: Server): readonly Label[] => [
    ...instances.filter((label) => 'i' in label && label.i === i),
    ...Array.from({ length: log.length + 2 - commitIndex }, (_, k) => commitIndex + k)
      .filter((N) => N > 0)
      .map((N) => ({ action: 'AdvanceCommitIndex', i, N }) as const),
  ]

  const isEnabled = (server: Server, action: Label): boolean => {
    const { state, args } = instanceOf(server, action)
    const successors = attempt(() => machine.action(action.action).run(args, state))
    return E.isRight(successors) && successors.right.length > 0
  }

  const check = (server: Server, action: Label): ReplayMismatch | undefined => {
    const taken = E.tryCatch(() => runRule(constants, server, action, rules), faultOfThrown)
    if (E.isLeft(taken)) return { ...taken.left, action }
    if (isNone(taken.right) || isEnabled(server, action)) return undefined
    const { state, args } = instanceOf(server, action)
    const why = explainDisabled(machine, action.action, args, state)?.conjunct
    return { what: ONLY_CORE, action, why }
  }

  const findExtraAction = (server: Server): ReplayMismatch | undefined => {
    for (const action of candidates(server)) {
      const mismatch = check(server, action)
      if (mismatch !== undefined) return mismatch
    }
    return undefined
  }
  return { isEnabled, findExtraAction }
}
