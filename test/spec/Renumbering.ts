/**
 * Checks that the liveness models, which renumber terms to stay finite, behave like Raft with
 * unbounded terms.
 */
import { readFileSync } from 'node:fs'
import { compileModelLazily } from '../../src/cli/spec/SpecFiles.ts'
import { makeValueIds } from '../../src/tla/Embedding.ts'
import type { CompiledSpec, State } from '../../src/tla/Tla.ts'
import { specIo } from '../cli/specIo.ts'

export const LIVENESS = 'spec/models/liveness'

/**
 * Compiles a liveness model with renumbering disabled. `edit` can change the source of MCTiming.tla
 * first.
 */
export const withoutRenumbering = async (
  model: string,
  edit = (text: string) => text,
): Promise<CompiledSpec> => {
  const [config, spec] = [`${LIVENESS}/${model}.cfg`, `${LIVENESS}/MCTiming.tla`]
  const { io } = specIo({
    [config]: `${readFileSync(config, 'utf8')}CONSTANT MustRenumber = FALSE`,
    [spec]: edit(readFileSync(spec, 'utf8')),
  })
  const machine = await compileModelLazily(io, { config, spec, libraries: ['spec'] })
  if (machine._tag === 'Left') throw new Error(machine.left.message)
  return machine.right
}

/**
 * Explores a model breadth-first twice in lockstep: once unchanged, and once with its terms
 * renumbered whenever IsRoundOver holds. Each pair of corresponding states must allow the same
 * steps and differ only in terms. Stops adding pairs once there are `maxPairs`.
 *
 * @returns the number of state pairs whose terms differed, or undefined if anything else differed
 */
export const compareWithRenumbered = (
  machine: CompiledSpec,
  maxPairs: number,
): number | undefined => {
  const names = machine.specification.variables.map(({ name }) => name)
  const { idOf } = makeValueIds()
  const keyOf = (state: State): string => state.map(idOf).join()
  const isRoundOver = machine.predicate('IsRoundOver')
  const renumbered = (state: State): State =>
    state
      .with(names.indexOf('currentTerm'), machine.evaluate('RenumberedTerms', [], state))
      .with(names.indexOf('log'), machine.evaluate('RenumberedLogs', [], state))
  const withoutTerms = (state: State): State => [
    machine.evaluate('IsRequestCommitted', [], state),
    ...state.filter((_, k) => !['currentTerm', 'log', 'messages'].includes(names[k] ?? '')),
  ]
  const stepsFrom = (state: State) => {
    const steps = { seen: '', to: [] as State[] }
    machine.successors(state, ({ name }, next) => {
      steps.seen += `${name} ${keyOf(isRoundOver(next) ? renumbered(next) : withoutTerms(next))};`
      steps.to.push(next)
    })
    return steps
  }
  const pairs = new Map<string, readonly [State, State]>()
  const add = (real: State, twin: State) => pairs.set(keyOf([...real, ...twin]), [real, twin])
  for (const state of machine.initialStates()) add(state, state)
  let different = 0
  for (const [real, twin] of pairs.values()) {
    const [ours, theirs] = [stepsFrom(real), stepsFrom(isRoundOver(twin) ? renumbered(twin) : twin)]
    if (ours.seen !== theirs.seen) return undefined
    if (keyOf(real) !== keyOf(twin)) different++
    if (pairs.size < maxPairs) ours.to.forEach((next, k) => add(next, theirs.to[k] as State))
  }
  return different
}
