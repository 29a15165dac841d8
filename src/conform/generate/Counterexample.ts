/**
 * Exports a counterexample from the model checker as a raft-trace or in the Informal Trace Format
 * (ITF).
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { serverVariables } from '../../mapping/Projection.ts'
import { attempt, labelOf } from '../../tla/Embedding.ts'
import type { Exploration, Loop, CompiledSpec, State } from '../../tla/Tla.ts'
import { headerText, lineText } from '../../trace/write.ts'
import { itfText } from './Itf.ts'
import { raftSteps, type LabeledState } from './RaftSteps.ts'
import { traceOfRun, type RunTrace, type SpecRun } from './RunTrace.ts'

const labeled = (machine: CompiledSpec, states: readonly State[]): readonly LabeledState[] =>
  states.map((state, k) => {
    const before = states[k - 1]
    return { label: before && labelOf(machine, before, state), state }
  })

const loopOf = ({ outcome: { ending } }: Exploration): Loop | undefined =>
  ending._tag === 'Violated' && 'loop' in ending.violation ? ending.violation.loop : undefined

/**
 * Converts a counterexample to an ITF trace. For a lasso (an infinite run that ends in a cycle),
 * `loop` is the index of the state where the cycle begins.
 */
export const itfOfCounterexample = (machine: CompiledSpec, found: Exploration): string =>
  itfText(machine.specification, labeled(machine, found.states), loopOf(found)?.to)

const specRunOf = ([first, ...rest]: readonly LabeledState[]): E.Either<string, SpecRun> => {
  if (first === undefined) return E.left('the counterexample has no states')
  return pipe(
    rest,
    E.traverseArrayWithIndex((k, { label, state }) =>
      label
        ? E.right({ label, state })
        : E.left(`no action leads to state ${k + 2} of the counterexample`),
    ),
    E.map((steps) => ({ initial: first.state, steps })),
  )
}

const raftTraceOf = (
  machine: CompiledSpec,
  states: readonly State[],
): E.Either<string, RunTrace> => {
  const { specification } = machine
  const declared = specification.variables.map(({ name }) => name)
  const absent = ['messages', ...serverVariables].filter((name) => !declared.includes(name))
  if (absent.length > 0)
    return E.left(
      `the model is missing ${absent.join(', ')}, expected all variables of spec/Raft.tla`,
    )
  return pipe(
    raftSteps(machine, labeled(machine, states)),
    E.flatMap(specRunOf),
    E.flatMap((run) => traceOfRun(specification, run)),
  )
}

/**
 * Converts a lasso to a raft-trace that goes through the cycle once. A note in the header gives the
 * line where the cycle begins.
 */
const raftTraceOfLasso = (
  machine: CompiledSpec,
  states: readonly State[],
  { to, step }: Loop,
): E.Either<string, RunTrace> =>
  pipe(
    E.Do,
    E.bind('stem', () => raftTraceOf(machine, states.slice(0, to + 1))),
    E.bind('full', () =>
      raftTraceOf(machine, step ? [...states, ...states.slice(to, to + 1)] : states),
    ),
    E.map(({ stem, full: { header, lines } }) => {
      const before = stem.lines.length
      const note =
        before < lines.length
          ? `the actions from line ${before + 2} onward repeat forever`
          : 'no server takes a step after the last line'
      return { header: { ...header, note }, lines }
    }),
  )

/**
 * Returns the counterexample as the text of a raft-trace, or an error message if it is not a run of
 * `spec/Raft.tla`.
 */
export const raftTraceOfCounterexample = (
  machine: CompiledSpec,
  found: Exploration,
): E.Either<string, string> => {
  const loop = loopOf(found)
  return pipe(
    attempt(() =>
      loop ? raftTraceOfLasso(machine, found.states, loop) : raftTraceOf(machine, found.states),
    ),
    E.mapLeft(({ message }) => message),
    E.flatten,
    E.map(({ header, lines }) => [headerText(header), ...lines.map(lineText), ''].join('\n')),
  )
}
