/** Compiles Init, a subaction of Next, or a named action into a function that generates states. */
import type { Binder, Expr } from '../names/Ir.ts'
import { conjunct } from './Action.ts'
import type { Target } from './Action.ts'
import { bindParameters, placeOf } from './Compiler.ts'
import type { Compiler } from './Compiler.ts'
import type { Linker, CodePlace } from './Context.ts'
import type { Emit, State } from './CompiledSpec.ts'
import type { Path } from './Path.ts'
import { allUnassigned } from './AssignmentStatus.ts'
import type { AssignmentStatus } from './AssignmentStatus.ts'
import { complete, plainTarget } from './Target.ts'
import type { Value } from '../values/Value.ts'

/** An action to compile, together with the code to generate around it. */
export interface ActionPlan {
  readonly expr: Expr
  readonly params: readonly Binder[]
  readonly path: Path | undefined
  readonly target: Target
  /** The JavaScript parameters that come before the action's own parameters. */
  readonly before: readonly string[]
  /** Statements that run before the action. */
  readonly preamble: string
  /** Returns the statements that run at the end of each successful branch. */
  leaf: (status: AssignmentStatus, place: CodePlace) => string
}

/**
 * Compiles `plan` to a function. Its parameters are `plan.before`, then the action's parameters,
 * then any quantifier elements that the path leaves to the caller.
 */
export const compileAction = (linker: Linker, plan: ActionPlan, variables: number): unknown =>
  linker.link((context) => {
    const { names, place } = bindParameters(plan.params, placeOf(context, 'next'))
    const given = plan.path === undefined ? [] : givenNames(plan.path)
    const code = conjunct(plan.expr, {
      place,
      target: plan.target,
      status: allUnassigned(variables),
      then: (status) => plan.leaf(status, place),
      path: plan.path,
      isSplit: plan.path !== undefined,
      top: place.block,
      recursions: new Map(),
    })
    const parameters = [...plan.before, ...names, ...given].join(',')
    return `(${parameters})=>{${plan.preamble}${place.block.declarations.join('')}${code}}`
  })

const givenNames = (path: Path): readonly string[] => {
  if (path.kind === 'here') return []
  return path.kind === 'given' ? [...path.names, ...givenNames(path.rest)] : givenNames(path.rest)
}

/** Returns an array literal of empty slots. A literal is faster than `fill` and has no holes. */
const unassigned = (variables: number): string => `[${'undefined,'.repeat(variables)}]`

export type ActionRunner = (state: State, emit: Emit, ...args: readonly Value[]) => void

/**
 * Compiles an action, restricted to `path` if one is given. The resulting function calls `emit`
 * once per branch with a label and a copy of the next state.
 */
export const runner = (
  compiler: Compiler,
  expr: Expr,
  path: Path | undefined,
  params: readonly Binder[],
): ActionRunner => {
  const variables = compiler.specification.variables.length
  const plan: ActionPlan = {
    expr,
    params,
    path,
    target: plainTarget('n'),
    before: ['s', 'emit'],
    preamble: `const n=${unassigned(variables)};let label;`,
    leaf: (status, place) => `${complete('n', status, expr, place)}emit(label,n.slice());`,
  }
  return compileAction(compiler.linker, plan, variables) as ActionRunner
}

/** Compiles Init into a function that returns one state per branch, including duplicates. */
export const initialStates = (compiler: Compiler): (() => State[]) => {
  const { init, variables } = compiler.specification
  const run = compiler.linker.link((context) => {
    const place = placeOf(context, 'initial')
    const code = conjunct(init, {
      place,
      target: plainTarget('s'),
      status: allUnassigned(variables.length),
      then: (status) => `${complete('s', status, init, place)}emit(s.slice());`,
      path: undefined,
      isSplit: false,
      top: place.block,
      recursions: new Map(),
    })
    const slots = `const s=${unassigned(variables.length)};`
    return `(emit)=>{${slots}${place.block.declarations.join('')}${code}}`
  }) as (emit: (state: State) => void) => void
  return () => {
    const states: State[] = []
    run((state) => states.push(state))
    return states
  }
}
