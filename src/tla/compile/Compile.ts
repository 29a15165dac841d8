/** Compiles a resolved specification into a `CompiledSpec`. */
import type { OperatorDefinition, Expr, NamedExpr, Specification } from '../names/Ir.ts'
import type { Value } from '../values/Value.ts'
import type { Base } from './Base.ts'
import { createCompiler, definitionOf, evaluator } from './Compiler.ts'
import type { Compiler } from './Compiler.ts'
import { value } from './Expression.ts'
import type { Action, Instance, CompiledSpec, State } from './CompiledSpec.ts'
import { initialStates, runner } from './Runner.ts'
import { arrowBody, createBlock } from './Scope.ts'
import { splitNext } from './Split.ts'
import type { Subaction } from './Split.ts'
import { memoize } from './memoize.ts'

/** Returns the subactions of Next, evaluating constant quantifier domains at compile time. */
export const splitSubactions = (compiler: Compiler): readonly Subaction[] =>
  splitNext(compiler.specification, compiler.linker.context, (expr, place) => {
    const evaluate = compiler.linker.link((context) => {
      const block = createBlock()
      const js = value(expr, { context, scope: { ...place.scope, mode: 'evaluate' }, block })
      return `()=>${arrowBody(block, js)}`
    }) as () => Value
    return compiler.base.elements(evaluate(), -1)
  })

/** Wraps `run` so that a JavaScript stack overflow is reported as a TLA+ evaluation error. */
const catchingOverflow = <A extends readonly unknown[], R>(
  base: Base,
  run: (...args: A) => R,
): ((...args: A) => R) => {
  return (...args) => {
    try {
      return run(...args)
    } catch (error) {
      throw base.locate(error, -1)
    }
  }
}

const createAction = (compiler: Compiler, name: string): Action => {
  const definition = definitionOf(compiler.specification, name)
  const run = catchingOverflow(
    compiler.base,
    runner(compiler, definition.body, undefined, definition.params),
  )
  return {
    run: (args, state) => {
      const states: State[] = []
      run(state, (_, next) => states.push(next), ...args)
      return states
    },
  }
}

const createInstances = (compiler: Compiler): readonly Instance[] =>
  splitSubactions(compiler).map((part) => {
    let run: Instance['successors'] | undefined
    const prepare = () =>
      (run ??= catchingOverflow(
        compiler.base,
        runner(compiler, compiler.specification.next, part.path, []),
      ))
    return { name: part.name, successors: (state, emit) => prepare()(state, emit), prepare }
  })

const compilers = new WeakMap<CompiledSpec, Compiler>()

/** Returns the compiler that built `compiled`, for callers that compile further expressions. */
export const compilerOf = (compiled: CompiledSpec): Compiler => {
  const compiler = compilers.get(compiled)
  if (compiler === undefined)
    throw new Error('the specification was not compiled by compileSpecification')
  return compiler
}

/**
 * Records the state that is about to be expanded and its level, for `TLCGet("level")`. Pass
 * undefined and level 0 before checking the initial states.
 */
export const setCurrentState = (
  compiled: CompiledSpec,
  from: State | undefined,
  level: number,
): void => {
  const { registers } = compilerOf(compiled).base
  registers.from = from
  registers.level = level
}

/**
 * Returns the executable form of `specification`. Init is compiled immediately, which can throw a
 * TlaError. Everything else is compiled on first use.
 */
export const compileSpecification = (specification: Specification): CompiledSpec => {
  const compiler = createCompiler(specification)
  const { base } = compiler
  const known: { instances?: readonly Instance[] } = {}
  const instances = (): readonly Instance[] => (known.instances ??= createInstances(compiler))
  const expression = memoize((expr: Expr) => catchingOverflow(base, evaluator(compiler, expr)))
  const definition = memoize((of: OperatorDefinition) =>
    catchingOverflow(base, evaluator(compiler, of.body, of.params)),
  )
  const test = memoize((expr: Expr) =>
    catchingOverflow(base, evaluator(compiler, expr, [], 'boolean')),
  )
  const none: State = []
  const formula = (of: string | NamedExpr): Expr =>
    typeof of === 'string' ? definitionOf(specification, of).body : of.expr
  const compiled: CompiledSpec = {
    specification,
    interner: base.interner,
    initialStates: catchingOverflow(base, initialStates(compiler)),
    get instances() {
      return instances()
    },
    successors: (state, emit) => {
      for (const instance of instances()) instance.successors(state, emit)
    },
    action: memoize((name: string) => createAction(compiler, name)),
    predicate: (of) => {
      const holds = test(formula(of))
      return (state) => holds(state, none) as boolean
    },
    actionPredicate: (of) => {
      const holds = test(formula(of))
      return (state, next) => holds(state, next) as boolean
    },
    evaluate: (of, args, state = none, next = none) => {
      const run =
        typeof of === 'string' ? definition(definitionOf(specification, of)) : expression(of)
      return base.normal(run(state, next, ...args), -1)
    },
  }
  compilers.set(compiled, compiler)
  return compiled
}
