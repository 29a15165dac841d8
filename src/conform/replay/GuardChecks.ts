/**
 * Finds actions that only the core enables. A trace has only the steps that the specification took, so a
 * replay alone would pass a rule that lacks a condition, such as the one that prevents Figure 8.
 */
import * as E from 'fp-ts/lib/Either.js'
import { isNone } from 'fp-ts/lib/Option.js'
import { instancesIn } from '../../mapping/Correspondence.ts'
import { type Label, type Rules, runRule } from '../../raft/Actions.ts'
import type { Constants } from '../../raft/Constants.ts'
import type { Server } from '../../raft/Server.ts'
import { explainDisabled } from '../../tla/Embedding.ts'
import type { CompiledSpec } from '../../tla/Tla.ts'
import { ONLY_CORE } from '../Comparison.ts'
import { faultOfThrown } from '../Fault.ts'
import type { ConformMismatch } from '../Mismatch.ts'
import { singleServerModel } from '../singleServerModel.ts'

/** A fault that may concern another action than the one in the trace's line. */
export type ReplayMismatch = Omit<ConformMismatch, 'steps'>

/**
 * Returns a function that tries the actions without a message in a server's state, and returns a mismatch
 * for the first one that the core enables and the specification does not.
 */
export const makeExtraActionFinder = (
  machine: CompiledSpec,
  constants: Constants,
  rules: Rules | undefined,
): ((server: Server) => ReplayMismatch | undefined) => {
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
    ...Array.from({ length: log.length + 2 - commitIndex }, (_, k): Label => {
      return { action: 'AdvanceCommitIndex', i, N: Math.max(1, commitIndex + k) }
    }),
  ]

  const check = (server: Server, action: Label): ReplayMismatch | undefined => {
    const taken = E.tryCatch(() => runRule(constants, server, action, rules), faultOfThrown)
    if (E.isLeft(taken)) return { ...taken.left, action }
    if (isNone(taken.right)) return undefined
    const { state, args } = instanceOf(server, action)
    if (machine.action(action.action).run(args, state).length > 0) return undefined
    const why = explainDisabled(machine, action.action, args, state)?.conjunct
    return { what: ONLY_CORE, action, why }
  }

  return (server) => {
    for (const action of candidates(server)) {
      const mismatch = check(server, action)
      if (mismatch !== undefined) return mismatch
    }
    return undefined
  }
}
