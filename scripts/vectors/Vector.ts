/** Builds and serializes test vectors. */
import { findOptionConflict } from '../../src/raft/OptionConflicts.ts'
import type { Server } from '../../src/raft/Server.ts'
import { capabilitiesOf } from './Capabilities.ts'
import { knownBugs, goalsCoveredBy } from './Goals.ts'
import { settingOfVector, type Vector } from './Published.ts'
import type { SelectedCase } from './Search.ts'
import {
  agrees,
  serializeInput,
  labelOf,
  type VectorOutcome,
  expectedOutcome,
  serializeOutcome,
  serializeState,
} from './Serialize.ts'
import { specification } from './Specification.ts'
import {
  core,
  correctStep,
  stateAfter,
  type Setting,
  settingOf,
  type VectorCase,
  SLOW_APPLY,
  stepOf,
  VECTOR_OPTIONS,
  type VectorOption,
  withRequired,
} from './Step.ts'
import { openChoiceIn } from './OpenChoices.ts'

/**
 * Tries adding each disabled option to the setting, one at a time. Returns those that cannot be
 * combined with the setting's options or for which `holds` returns false.
 */
const incompatibleOptions = (
  { options, constants }: Setting,
  holds: (wider: Setting) => boolean,
): readonly VectorOption[] =>
  VECTOR_OPTIONS.filter((option) => {
    if (options.includes(option)) return false
    const wider = [...options, ...withRequired(option)]
    try {
      return (
        findOptionConflict(wider) !== undefined ||
        !holds(settingOf(wider, constants.servers, constants.initialVoters))
      )
    } catch {
      // With this option, the vector's inputs cannot be replayed: one of their messages is
      // impossible.
      return true
    }
  })

/**
 * Returns the core's outcome for a test case with additional options enabled. The variables of
 * those options have their initial values, and the entire log is durable.
 */
export const outcomeUnder = (wider: Setting, { before, input }: VectorCase): VectorOutcome => {
  const isNew = wider.constants.options.AsynchronousStorage && before.stored.length === 0
  const server: Server = isNew ? { ...before, stored: [before.log] } : before
  return serializeOutcome(wider, stepOf(core, wider, server, input))
}

/**
 * Returns the vector for a test case. The specification computes its state and outcome, except for
 * the reset of the election timer, which comes from the core.
 */
export const vectorOf = (chosen: SelectedCase): Vector => {
  const { id, why, setting, run, input } = chosen
  const { options, constants } = setting
  const { before } = stateAfter(specification, setting, chosen.before.id, run)
  const { electionTimerReset } = correctStep(chosen)
  const step = { ...stepOf(specification, setting, before, input), electionTimerReset }
  const state = serializeState(setting, before)
  const expect = expectedOutcome({ ...chosen, before }, step)
  const free = openChoiceIn(chosen, step)
  // List a known bug only if the vector's options are exactly a set that the bug is defined for.
  // With other options, the buggy code may fail the vector for unrelated reasons.
  const own = options
    .filter((option) => option !== SLOW_APPLY)
    .toSorted()
    .join()
  const bugs = knownBugs.filter(
    ({ under, goals }) =>
      under.some((set) => set.toSorted().join() === own) &&
      goalsCoveredBy(chosen, step, goals).length > 0,
  )
  return {
    id,
    why,
    section: id.replace(/\/.*/, ''),
    ...(free === undefined ? { level: 'must' } : { level: 'may', free }),
    bugs: bugs.map(({ bug }) => bug),
    options: [...options, ...capabilitiesOf(chosen)],
    unless: incompatibleOptions(setting, (wider) => agrees(expect, outcomeUnder(wider, chosen))),
    servers: constants.servers,
    initialVoters: constants.initialVoters,
    server: before.id,
    before: state,
    input: serializeInput(setting, input),
    refused: step.actions.length === 0,
    expect,
    run: run.map((label) => serializeInput(setting, label)),
    runUnless: incompatibleOptions(setting, (wider) => {
      const place = stateAfter(core, wider, before.id, run)
      return (
        agrees(state, serializeState(wider, place.before)) &&
        agrees(expect, outcomeUnder(wider, { ...place, input }))
      )
    }),
  }
}

/**
 * Converts a vector back to a test case, replaying its run on the core to reconstruct the state.
 */
export const caseOf = (vector: Vector): SelectedCase => {
  const { id, why, server } = vector
  const run = vector.run.map((input) => labelOf(server, input))
  const state = stateAfter(core, settingOfVector(vector), server, run)
  return { ...state, input: labelOf(server, vector.input), id, why }
}

/**
 * Returns the vectors as JSON, with one line per field, per outcome field and per input of a run.
 */
export const textOf = (vectors: readonly Vector[]): string => {
  const spread = (value: object, depth: number): string => {
    const isList = Array.isArray(value)
    const lines = Object.entries(value).map(([key, part]: [string, object]) => {
      const isSpread =
        depth === 0 || (['expect', 'run'].includes(key) && Object.keys(part).length > 0)
      return `${' '.repeat(depth + 1)}${isList ? '' : `"${key}": `}${isSpread ? spread(part, depth + 1) : JSON.stringify(part)}`
    })
    return `${isList ? '[' : '{'}\n${lines.join(',\n')}\n${' '.repeat(depth)}${isList ? ']' : '}'}`
  }
  return `${spread(vectors, 0)}\n`
}
