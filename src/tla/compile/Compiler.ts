/** The compiler's per-specification state, and helpers that compile a single expression. */
import type { Binder, OperatorDefinition, Expr, Specification } from '../names/Ir.ts'
import { TlaError } from '../syntax/Diagnostic.ts'
import { createInterner } from '../values/Interner.ts'
import type { Interner } from '../values/Interner.ts'
import type { Value } from '../values/Value.ts'
import { createBase } from './Base.ts'
import type { Base } from './Base.ts'
import { createLinker, plain } from './Context.ts'
import type { CodegenContext, Flavor, Linker, CodePlace } from './Context.ts'
import { boolean, value } from './Expression.ts'
import { createLibrary } from './Library.ts'
import type { State } from './CompiledSpec.ts'
import { definitionFunction } from './Names.ts'
import { arrowBody, bind, createBlock } from './Scope.ts'
import type { Mode, Scope } from './Scope.ts'
import type { ConfigValue } from '../syntax/Config.ts'

const configValue = (of: ConfigValue, interner: Interner): Value => {
  switch (of.kind) {
    case 'Number':
    case 'Boolean':
      return of.value
    case 'String':
      return interner.string(of.value)
    case 'ModelValue':
      return interner.modelValue(of.name)
    case 'Set':
      return interner.set(of.items.map((item) => configValue(item, interner)))
  }
}

const scopeOf = (mode: Mode): Scope => ({
  bindings: undefined,
  state: 's',
  next: mode === 'initial' ? 's' : 'n',
  mode,
})

/** Returns a top-level place with no bindings, where `s` is the state and `n` the next state. */
export const placeOf = (context: CodegenContext, mode: Mode): CodePlace => ({
  context,
  scope: scopeOf(mode),
  block: createBlock(),
})

export interface Compiler {
  readonly specification: Specification
  readonly base: Base
  readonly linker: Linker
  /** Returns a linker for another code flavor, with `library` added to the runtime library. */
  withFlavor: (flavor: Flavor, library: Readonly<Record<string, unknown>>) => Linker
}

export const createCompiler = (specification: Specification): Compiler => {
  const interner = createInterner()
  const base = createBase(interner)
  const constants = specification.constants.map((of) => configValue(of.value, interner))
  for (const constant of constants) interner.pin(constant)
  const variables = specification.variables.map((variable) => variable.name)
  const compileDefinition = (definition: OperatorDefinition, context: CodegenContext): string =>
    definitionFunction(definition, placeOf(context, 'evaluate'))
  const library = createLibrary(base, variables)
  const shared = { specification, base, constants, library, compileDefinition }
  return {
    specification,
    base,
    linker: createLinker(shared, plain),
    withFlavor: (flavor, more) =>
      createLinker({ ...shared, library: { ...library, ...more } }, flavor),
  }
}

/**
 * Binds `params` to fresh JavaScript identifiers. Returns the identifiers and a copy of `place`
 * whose scope includes them.
 */
export const bindParameters = (
  params: readonly Binder[],
  place: CodePlace,
): { readonly names: readonly string[]; readonly place: CodePlace } => {
  const names = params.map(() => place.context.fresh('p'))
  let { scope } = place
  params.forEach((param, k) => {
    scope = bind(scope, param, { kind: 'value', js: names[k] as string })
  })
  return { names, place: { ...place, scope } }
}

/** A compiled expression. It takes the current state, the next state, and any arguments. */
export type Evaluator = (state: State, next: State, ...args: readonly Value[]) => Value

/**
 * Compiles `expr` into a function with one argument per entry of `params`. If `kind` is 'boolean',
 * the function throws a TlaError unless the result is TRUE or FALSE.
 */
export const evaluator = (
  compiler: Compiler,
  expr: Expr,
  params: readonly Binder[] = [],
  kind: 'value' | 'boolean' = 'value',
): Evaluator =>
  compiler.linker.link((context) => {
    const { names, place } = bindParameters(params, placeOf(context, 'evaluate'))
    const js = kind === 'boolean' ? boolean(expr, place) : value(expr, place)
    return `(${['s', 'n', ...names].join(',')})=>${arrowBody(place.block, js)}`
  }) as Evaluator

const unknownName = (name: string, module: string): never => {
  throw new TlaError({ code: 'TLA402', message: `module ${module} defines no operator ${name}` })
}

/** Returns the named definition of the root module. Throws a TlaError if there is none. */
export const definitionOf = (specification: Specification, name: string): OperatorDefinition =>
  specification.definitions.get(name) ?? unknownName(name, specification.module)
