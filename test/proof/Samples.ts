/** Collects real and corrupted steps from seeded random runs, with the model checker's answers. */
import { isRight } from 'fp-ts/lib/Either.js'
import type { ModuleSource } from '../../scripts/proof/Translation.ts'
import { newRng, type Rng } from '../../src/sim/Rng.ts'
import {
  attempt,
  compileSpecification,
  type Expr,
  loadSpecification,
} from '../../src/tla/Embedding.ts'
import type { CompiledSpec, State } from '../../src/tla/Tla.ts'
import { corruptStep, type StatePair } from './Corrupt.ts'
import { formulasOf, moduleNameOf, type Subject } from './Subjects.ts'
import type { ScriptedBehavior } from './Witness.ts'

export interface Sample {
  readonly model: CompiledSpec
  readonly step: StatePair
  readonly description: string
  /** One letter per formula: `T`, `F`, or `?` if the model checker cannot evaluate the formula. */
  readonly answers: string
}

/** An action, or a value of a formula, is rare until it has occurred this many times. */
const QUOTA = 5
const CORRUPTIONS_PER_STEP = 2
/** A round has one run of each model. Rounds continue until each formula was both true and false. */
const [MIN_ROUNDS, MAX_ROUNDS] = [2, 30]
/** The number of successors that a run tries before it gives up on an action. */
const ATTEMPTS = 6
/** The probability of taking a step that is not allowed, so that invariants can become false. */
const VIOLATION_RATE = 0.04

/** Compiles a formula. A temporal formula is evaluated on the behavior that has only the one step. */
const evaluator = (
  model: CompiledSpec,
  name: string,
  expr: Expr,
): ((step: StatePair) => boolean) => {
  if (expr.kind === 'Always') return evaluator(model, name, expr.body)
  if (expr.kind === 'And' && expr.level === 3) {
    const conjuncts = expr.items.map((item) => evaluator(model, name, item))
    return (step) => conjuncts.every((conjunct) => conjunct(step))
  }
  const holds = model.actionPredicate({ name, expr })
  return (step) => holds(...step)
}

/** Returns a function for each formula, which gives its letter in `Sample.answers`. */
const answerers = (
  model: CompiledSpec,
  subject: Subject,
): readonly ((step: StatePair) => string)[] =>
  formulasOf(subject).map((name) => {
    const holds = evaluator(model, name, model.specification.definitions.get(name)?.body as Expr)
    return (step) => {
      const answer = attempt(() => (holds(step) ? 'T' : 'F'))
      return isRight(answer) ? answer.right : '?'
    }
  })

/** Returns a random enabled action and its successors, according to the weights. */
const propose = (model: CompiledSpec, actions: Subject['actions'], state: State, rng: Rng) => {
  const queue = actions
    .map(({ name, weight }) => ({
      name,
      delay: -Math.log((rng.below(2 ** 20) + 1) / 2 ** 20) / weight,
    }))
    .sort((a, b) => a.delay - b.delay)
  for (const { name } of queue) {
    const successors = model.action(name).run([], state)
    if (successors.length > 0) return { name, successors }
  }
  throw new Error('no action is enabled')
}

/**
 * Calls `visit` with each step that a run proposes, whether or not the run may take it. The run
 * prefers the actions that are still rare.
 */
const walk = (
  model: CompiledSpec,
  subject: Subject,
  rng: Rng,
  visit: (action: string, step: StatePair) => void,
  isRare: (action: string) => boolean,
) => {
  const isAllowed = model.actionPredicate(subject.next)
  let state = model.initialStates()[0] as State
  for (let steps = 0; steps < subject.stepsPerRun; steps++) {
    const actions = subject.actions.map((action) =>
      isRare(action.name) ? { ...action, weight: 100 } : action,
    )
    const { name, successors } = propose(model, actions, state, rng)
    for (let attempts = 0; attempts < ATTEMPTS; attempts++) {
      const next = rng.oneOf(successors) as State
      visit(name, [state, next])
      if (!isAllowed(state, next) && !rng.happens(VIOLATION_RATE)) continue
      state = next
      break
    }
  }
}

/** Returns the steps of a witness. Throws if one of them is not enabled. */
export const stepsOf = (
  model: CompiledSpec,
  { name, steps }: ScriptedBehavior,
): readonly StatePair[] => {
  let state = model.initialStates()[0] as State
  return steps.map((formula, k) => {
    const [before, [after]] = [state, model.action(`${name}Step${k}`).run([], state)]
    if (after === undefined)
      throw new Error(`step ${k + 1} of the witness ${name} is not enabled: ${formula}`)
    state = after
    return [before, after]
  })
}

export const compileModel = (
  source: ModuleSource,
  subject: Subject,
  constants: string,
): CompiledSpec => {
  const root = moduleNameOf(subject)
  const text = `INIT ${subject.init} NEXT ${subject.next} ${constants}`
  return compileSpecification(
    loadSpecification({ ...source, root, config: { file: `${root}.cfg`, text } }),
  )
}

/**
 * Returns the samples of all models of a subject. Lean evaluates slowly, so only some steps are kept:
 *
 * - the 1st, 8th, 64th and so on of each kind, with corrupted copies. Steps are of the same kind if
 *   they have the same model and action, and change the same variables.
 * - every step of the witness, with corrupted copies.
 * - any real or corrupted step on which a formula has a value that is still rare.
 */
export const samplesOf = (source: ModuleSource, subject: Subject): readonly Sample[] => {
  const counts = new Map<string, number>()
  const count = (key: string): number => {
    counts.set(key, (counts.get(key) ?? 0) + 1)
    return counts.get(key) ?? 0
  }
  const isRare = (key: string): boolean => (counts.get(key) ?? 0) < QUOTA

  const samples: Sample[] = []
  const visitor = (constants: string, seed: number) => {
    const [model, rng] = [compileModel(source, subject, constants), newRng(seed)]
    const formulas = answerers(model, subject)
    const offer = (description: string, step: StatePair, isWanted: boolean): void => {
      const hasRareAnswer = () =>
        formulas.some((answer, k) =>
          ['T', 'F'].some((letter) => isRare(`${k} ${letter}`) && answer(step) === letter),
        )
      if (!isWanted && !hasRareAnswer()) return
      const answers = formulas.map((answer) => answer(step))
      for (const [k, letter] of answers.entries()) count(`${k} ${letter}`)
      samples.push({ model, step, description, answers: answers.join('') })
    }
    const visit = (action: string, step: StatePair): void => {
      const unchanged = step[0].map((value, k) => value === step[1][k])
      const isWanted = Math.log2(count(`${seed} ${action} ${unchanged.join()}`)) % 3 === 0
      count(action)
      offer(action, step, isWanted)
      for (let copies = 0; copies < CORRUPTIONS_PER_STEP; copies++)
        offer(`corrupted ${action}`, corruptStep(step, model.interner, rng), isWanted)
    }
    return { model, rng, visit }
  }
  const { models, witnesses = [] } = subject
  for (const [n, witness] of witnesses.entries()) {
    const { model, visit } = visitor(witness.constants, models.length + n)
    for (const [k, step] of stepsOf(model, witness).entries())
      visit(`${witness.name}Step${k}`, step)
  }
  const walkers = models.map(visitor)
  const isComplete = (): boolean =>
    formulasOf(subject).every((_, k) => counts.has(`${k} T`) && counts.has(`${k} F`))
  for (let round = 0; round < MIN_ROUNDS || (round < MAX_ROUNDS && !isComplete()); round++)
    for (const { model, rng, visit } of walkers) walk(model, subject, rng, visit, isRare)
  return samples
}
