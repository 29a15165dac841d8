/** A vector as it stands in its file: docs/Vectors.md. */
import { contradictionIn } from '../../src/raft/Combination.ts'
import type { Server } from '../../src/raft/Server.ts'
import { knownBugs, shownBy } from './Goals.ts'
import type { Chosen } from './Search.ts'
import {
  agrees,
  type Fields,
  type Input,
  inputShown,
  labelOf,
  type Outcome,
  outcomeExpected,
  outcomeShown,
  stateShown,
} from './Shown.ts'
import { specification } from './Specification.ts'
import {
  core,
  LEASES,
  placeAfter,
  type Setting,
  settingOf,
  type Situation,
  SLOW,
  stepOf,
  VECTOR_OPTIONS,
  type VectorOption,
} from './Step.ts'
import { freeIn } from './Words.ts'

export interface Vector {
  readonly id: string
  readonly why: string
  readonly section: string
  readonly level: 'must' | 'may'
  readonly free?: string
  readonly bugs: readonly string[]
  readonly options: readonly VectorOption[]
  readonly unless: readonly VectorOption[]
  readonly servers: readonly string[]
  readonly initialVoters: readonly string[]
  readonly server: string
  readonly before: Fields
  readonly input: Input
  readonly refused: boolean
  readonly expect: Outcome
  readonly run: readonly Input[]
  readonly runUnless: readonly VectorOption[]
}

/** The options with which something no longer holds, each added by itself. */
const spoiling = (
  { options, constants }: Setting,
  holds: (wider: Setting) => boolean,
): readonly VectorOption[] =>
  VECTOR_OPTIONS.filter((option) => {
    if (options.includes(option)) return false
    const wider = [...options, ...(option === 'LeaseRead' ? LEASES : [option])]
    try {
      return (
        contradictionIn(wider) !== undefined ||
        !holds(settingOf(wider, constants.servers, constants.initialVoters))
      )
    } catch {
      // A run that has gone another way brings messages that cannot be.
      return true
    }
  })

/** What the core does in a situation under more options, whose variables are as at the start: all is written. */
export const outcomeUnder = (wider: Setting, { before, input }: Situation): Outcome => {
  const isNew = wider.constants.options.AsynchronousStorage && before.stored.length === 0
  const server: Server = isNew ? { ...before, stored: [before.log] } : before
  return outcomeShown(wider, stepOf(core, wider, server, input))
}

/** The state and the outcome are computed by the specification, from the start. */
export const vectorOf = (chosen: Chosen): Vector => {
  const { id, why, setting, run, input } = chosen
  const { options, constants } = setting
  const { before } = placeAfter(specification, setting, chosen.before.id, run)
  const step = stepOf(specification, setting, before, input)
  const state = stateShown(setting, before)
  const expect = outcomeExpected(setting, before, step)
  const free = freeIn(chosen, step)
  // A wrong rule is written for the options of its bug, and may be wrong in more ways under others.
  const own = options
    .filter((option) => option !== SLOW)
    .toSorted()
    .join()
  const bugs = knownBugs.filter(
    ({ under, goals }) =>
      under.some((set) => set.toSorted().join() === own) && shownBy(chosen, step, goals).length > 0,
  )
  return {
    id,
    why,
    section: id.replace(/\/.*/, ''),
    ...(free === undefined ? { level: 'must' } : { level: 'may', free }),
    bugs: bugs.map(({ bug }) => bug),
    options,
    unless: spoiling(setting, (wider) => agrees(expect, outcomeUnder(wider, chosen))),
    servers: constants.servers,
    initialVoters: constants.initialVoters,
    server: before.id,
    before: state,
    input: inputShown(setting, input),
    refused: step.actions.length === 0,
    expect,
    run: run.map((label) => inputShown(setting, label)),
    runUnless: spoiling(setting, (wider) => {
      const place = placeAfter(core, wider, before.id, run)
      return (
        agrees(state, stateShown(wider, place.before)) &&
        agrees(expect, outcomeUnder(wider, { ...place, input }))
      )
    }),
  }
}

/** What was chosen of a vector; the server is where the core gets by its run. */
export const chosenOf = ({
  id,
  why,
  options,
  servers,
  initialVoters,
  server,
  run,
  input,
}: Vector): Chosen => ({
  ...placeAfter(
    core,
    settingOf(options, servers, initialVoters),
    server,
    run.map((one) => labelOf(server, one)),
  ),
  input: labelOf(server, input),
  id,
  why,
})

/** JSON with a line for each field, each part of the outcome, and each input of the run. */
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
