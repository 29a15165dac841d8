/** Whether the models of liveness, which count terms anew, stand for a Raft whose terms only rise. */
import { readFileSync } from 'node:fs'
import { loadMachine } from '../../src/cli/spec/SpecFiles.ts'
import { makeValueIds } from '../../src/tla/Embedding.ts'
import type { CompiledSpec, State } from '../../src/tla/Tla.ts'
import { specIo } from '../cli/specIo.ts'

export const LIVENESS = 'spec/models/liveness'

/** A model in which terms only rise; `edit` changes the text of its module. */
export const withRisingTerms = async (
  model: string,
  edit = (text: string) => text,
): Promise<CompiledSpec> => {
  const [config, spec] = [`${LIVENESS}/${model}.cfg`, `${LIVENESS}/MCTiming.tla`]
  const { io } = specIo({
    [config]: `${readFileSync(config, 'utf8')}CONSTANT MustRenumber = FALSE`,
    [spec]: edit(readFileSync(spec, 'utf8')),
  })
  const machine = await loadMachine(io, { config, spec, libraries: ['spec'] })
  if (machine._tag === 'Left') throw new Error(machine.left.message)
  return machine.right
}

/**
 * Runs the model beside a twin that is renumbered after each round, breadth first. The two must have
 * the same steps, and the same states but for their terms.
 *
 * @returns in how many of the first `most` pairs the terms differed; undefined if anything else did
 */
export const comparedWithRenumbered = (machine: CompiledSpec, most: number): number | undefined => {
  const names = machine.specification.variables.map(({ name }) => name)
  const { idOf } = makeValueIds()
  const keyOf = (state: State): string => state.map(idOf).join()
  const isRoundOver = machine.predicate('IsRoundOver')
  const renumbered = (state: State): State =>
    state
      .with(names.indexOf('currentTerm'), machine.evaluate('RenumberedTerms', [], state))
      .with(names.indexOf('log'), machine.evaluate('RenumberedLogs', [], state))
  const withoutTerms = (state: State): State => [
    machine.evaluate('IsServed', [], state),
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
    if (pairs.size < most) ours.to.forEach((next, k) => add(next, theirs.to[k] as State))
  }
  return different
}
