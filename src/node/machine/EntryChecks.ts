/** Checks a cluster's first entries as they are applied, so that an application's tests reveal its mistakes. */
import type { Rules } from '../../raft/Actions.ts'
import { ApplyEntry } from '../../raft/Commitment.ts'
import type { EncodedMachine } from '../../raft/EncodedMachine.ts'
import type { Index } from '../../raft/Scalars.ts'
import type { Server } from '../../raft/Server.ts'
import { tryOnCopy } from './findMistake.ts'
import { findNonJson, isObject } from './JsonValues.ts'
import {
  applyError,
  CHEAP_STEPS,
  type CheckedMachine,
  findMergeMistake,
  findResponseMistake,
  IMMEDIATE_STEPS,
} from './MachineCheck.ts'
import { runAtOnce } from './Steps.ts'

/** The entries of a new cluster that are checked as they are applied. Later checks wait for a snapshot. */
export const FIRST_ENTRIES = 1000
const MAX_COPIED_VALUES = 50_000

type Apply = EncodedMachine['apply']

/** The state of the checks of a cluster's first entries. */
interface EntryChecker extends CheckedMachine {
  /** The next entry to check. It doubles with each check of a large state, so there are at most ten of those. */
  nextIndex: Index
  readonly reported: Set<string>
}

/** Returns an `apply` that warns of the mistakes that its result reveals. */
const withWarnings =
  (checker: EntryChecker, index: Index, apply: Apply): Apply =>
  (state, command) => {
    const { reported, warn } = checker
    const result = apply(state, command)
    const after = runAtOnce(findNonJson({ state: result.state }), IMMEDIATE_STEPS)
    if (after.steps > CHEAP_STEPS) checker.nextIndex = 2 * index
    let mistake = after.found ?? findResponseMistake(result.response)
    if (after.steps <= IMMEDIATE_STEPS)
      mistake ??= runAtOnce(findMergeMistake(checker, result.state)).found
    if (mistake !== undefined && !reported.has(mistake)) {
      reported.add(mistake)
      warn(`after entry ${index}, ${mistake}`)
    }
    return result
  }

/**
 * Returns an `apply` that first tries its command on a copy of the state. A trial misses a write to a part that the
 * machine has cached under a key such as a version, because the call on the frozen state fills that cache.
 */
const withCopyFirst =
  ({ machine }: CheckedMachine, apply: Apply): Apply =>
  (state, command) => {
    if (isObject(state)) tryOnCopy({ apply: machine.apply, state, command }, MAX_COPIED_VALUES)
    return apply(state, command)
  }

/**
 * Returns rules whose ApplyEntry checks the first entries, and names its entry in an exception.
 *
 * @param checkedAt returns an `apply` that checks its command, if the server's next command needs that
 */
export const withEntryChecks = (
  checked: CheckedMachine,
  checkedAt: (server: Server) => Apply | undefined,
  rules: Rules | undefined,
): Rules => {
  const checker: EntryChecker = { ...checked, nextIndex: 0, reported: new Set() }
  const applyEntry = rules?.ApplyEntry ?? ApplyEntry
  return {
    ...rules,
    ApplyEntry: (constants, server, label) => {
      const index = server.lastApplied + 1
      const isFirst = index <= FIRST_ENTRIES && index >= checker.nextIndex
      const { machine } = constants
      const checking = checkedAt(server)
      const apply = isFirst
        ? withWarnings(checker, index, checking ? withCopyFirst(checker, checking) : machine.apply)
        : (checking ?? machine.apply)
      try {
        const used =
          apply === machine.apply ? constants : { ...constants, machine: { ...machine, apply } }
        return applyEntry(used, server, label)
      } catch (cause) {
        throw applyError(index, cause)
      }
    },
  }
}
