/** Compiles references to names, operator calls, and their lazily evaluated arguments. */
import type {
  Argument,
  Binder,
  OperatorDefinition,
  Expr,
  Level,
  OperatorArgument,
} from '../names/Ir.ts'
import type { Value } from '../values/Value.ts'
import type { CodegenContext, CodePlace } from './Context.ts'
import { value } from './Expression.ts'
import { builtinFunction } from './Operators.ts'
import { arrowBody, bind, createBlock, lookup } from './Scope.ts'
import type { Lazy, LazyVersion, Ref, Scope } from './Scope.ts'
import { unsupported } from './Unsupported.ts'
import { isExpr } from './Walk.ts'

/**
 * Returns code that forces the variable `js` if it holds a thunk, and stores the value back in it.
 */
const forced = (js: string): string => `(typeof ${js}==='function'?${js}=${js}():${js})`

/**
 * Returns `place` with the name bindings of the captured `scope`. The current and next state arrays
 * remain those of `place`.
 */
export const inScope = (scope: Scope, place: CodePlace): CodePlace => ({
  ...place,
  scope: { ...place.scope, bindings: scope.bindings },
})

/** Returns true if the value of `lazy` can be cached, because it reads no slot that may change. */
const isStable = (lazy: Lazy, scope: Scope): boolean => {
  // ENABLED tries out its own next states, so a name defined outside it may have a different value
  // inside it and cannot be cached there.
  if (scope.mapped !== undefined && lazy.scope.next !== scope.next) return false
  switch (scope.mode) {
    case 'evaluate':
      return true
    case 'next':
      return lazy.level < 2 && scope.state !== scope.next
    case 'initial':
      return lazy.level === 0
  }
}

/** Returns the code that evaluates `lazy` in the states of `place`, compiling it on first use. */
export const versionOf = (lazy: Lazy, place: CodePlace): LazyVersion => {
  const { scope, context } = place
  const found = lazy.versions.get(scope.state + scope.next)
  if (found !== undefined) return found
  const evaluate = context.fresh('g')
  const block = createBlock()
  const body = value(lazy.expr, { ...inScope(lazy.scope, place), block })
  const arrow = `()=>${arrowBody(block, body)}`
  const { declarations } = lazy.block
  let created: LazyVersion
  if (!isStable(lazy, scope)) {
    declarations.push(`const ${evaluate}=${arrow};`)
    created = { force: `${evaluate}()`, cell: undefined, peek: `${evaluate}()` }
  } else {
    const cell = context.fresh('c')
    const force = context.fresh('g')
    const mayBranch = context.mayBranch(lazy.expr)
    // An action creates these closures on every call, so the usual definition gets only one.
    const isInlined = !mayBranch && block.declarations.length === 0
    declarations.push(
      `let ${cell};${isInlined ? '' : `const ${evaluate}=${arrow};`}`,
      `const ${force}=()=>${cell}===undefined?${cell}=${isInlined ? `(${body})` : `${evaluate}()`}:${cell};`,
    )
    const peek = mayBranch ? `(${cell}===undefined?${evaluate}():${cell})` : `${force}()`
    created = { force: `${force}()`, cell, peek }
  }
  lazy.versions.set(scope.state + scope.next, created)
  return created
}

/** Returns the level of `expr`, including the levels of the expressions bound to its free names. */
export const levelIn = (expr: Expr, place: CodePlace): Level => {
  let level = expr.level
  for (const binder of place.context.freeBinders(expr)) {
    const ref = lookup(place.scope, binder)
    if (ref?.kind === 'lazy') level = Math.max(level, ref.level) as Level
    if (ref?.kind === 'inline') {
      level = Math.max(level, levelIn(ref.expr, inScope(ref.scope, place))) as Level
    }
  }
  return level
}

/** Returns a lazy binding for `expr` that captures the scope and block of `place`. */
export const lazy = (
  expr: Expr,
  place: CodePlace,
  branching: Lazy['branching'] = 'once',
): Lazy => ({
  kind: 'lazy',
  expr,
  scope: place.scope,
  block: place.block,
  level: levelIn(expr, place),
  branching,
  versions: new Map(),
})

/**
 * Returns the JavaScript for a compile-time constant. Any value other than a number or Boolean is
 * passed by reference and protected from the interner's garbage collection.
 */
export const constant = (of: Value, context: CodegenContext): string => {
  if (typeof of === 'number') return of < 0 ? `(${String(of)})` : String(of)
  if (typeof of === 'boolean') return String(of)
  context.base.interner.pin(of)
  return context.embed(of)
}

const isValue = (ref: Ref | undefined): boolean => ref?.kind === 'value' || ref?.kind === 'constant'

/** Returns the JavaScript for the value of a bound name. */
export const local = (binder: Binder, expr: Expr, place: CodePlace): string => {
  const ref = lookup(place.scope, binder)
  switch (ref?.kind) {
    case 'value':
      return ref.js
    case 'constant':
      return constant(ref.value, place.context)
    case 'parameter':
      return forced(ref.js)
    case 'lazy':
      return versionOf(ref, place).force
    case 'inline':
      return value(ref.expr, inScope(ref.scope, place))
    default:
      return unsupported(`the name ${binder.name} is not bound in this scope`, expr.span)
  }
}

/** Returns true if evaluating `arg` is cheap and cannot fail, so that it needs no thunk. */
const isTrivial = (arg: Expr, scope: Scope): boolean => {
  switch (arg.kind) {
    case 'Number':
    case 'String':
    case 'Boolean':
    case 'Constant':
      return true
    case 'Variable':
      return scope.mode === 'evaluate' || (scope.mode === 'next' && scope.state !== scope.next)
    case 'Local':
      return isValue(lookup(scope, arg.binder))
    default:
      return false
  }
}

/** Compiles an argument to a thunk, or to a plain value if the argument is trivial. */
const thunk = (arg: Expr, place: CodePlace): string => {
  if (isTrivial(arg, place.scope)) return value(arg, place)
  if (arg.kind === 'Local') {
    const ref = lookup(place.scope, arg.binder)
    if (ref?.kind === 'parameter') return ref.js
  }
  const block = createBlock()
  const js = value(arg, { ...place, block })
  return `thunk(()=>${arrowBody(block, js)})`
}

/**
 * Compiles an argument. It is evaluated before the call if `strict` is set, and lazily otherwise.
 */
export const argument = (arg: Argument | undefined, strict: boolean, place: CodePlace): string => {
  if (arg === undefined) return 'undefined'
  if (!isExpr(arg)) return operator(arg, place)
  return strict ? value(arg, place) : thunk(arg, place)
}

const parameterNames = (params: readonly Binder[], place: CodePlace): readonly string[] =>
  params.map(() => place.context.fresh('p'))

const lambda = (params: readonly Binder[], body: Expr, place: CodePlace): string => {
  const names = parameterNames(params, place)
  const block = createBlock()
  let { scope } = place
  params.forEach((param, k) => {
    const js = names[k] as string
    scope = bind(scope, param, { kind: param.arity > 0 ? 'operator' : 'parameter', js })
  })
  const js = value(body, { ...place, scope, block })
  return `(${names.join(',')})=>${arrowBody(block, js)}`
}

/** Compiles an operator argument to a JavaScript function that accepts values or thunks. */
export const operator = (arg: OperatorArgument, place: CodePlace): string => {
  switch (arg.kind) {
    case 'Lambda':
      return `(${lambda(arg.params, arg.body, place)})`
    case 'BinderRef': {
      const ref = lookup(place.scope, arg.binder)
      if (ref?.kind === 'operator') return ref.js
      if (ref?.kind === 'inline operator') {
        return operator(ref.operator, inScope(ref.scope, place))
      }
      return unsupported(`the operator ${arg.binder.name} is not defined in this scope`, arg.span)
    }
    case 'BuiltinRef':
      return builtinFunction(arg.operator, arg.span, place)
    case 'DefinitionRef': {
      const { definition } = arg
      const names = parameterNames(definition.params, place)
      const call = compileCall(
        definition,
        names,
        (k, strict) => {
          const name = names[k] as string
          return strict ? forced(name) : name
        },
        place,
      )
      return `((${names.join(',')})=>${call})`
    }
  }
}

const localOperator = (ref: Ref & { kind: 'local operator' }, place: CodePlace): string => {
  const states = place.scope.state + place.scope.next
  const found = ref.versions.get(states)
  if (found !== undefined) return found
  const name = place.context.fresh('h')
  ref.versions.set(states, name)
  const { params, body } = ref.definition
  const js = lambda(params, body, inScope(ref.scope, place))
  ref.block.declarations.push(`const ${name}=${js};`)
  return name
}

/** Returns a call to the JavaScript function that is compiled from `definition`. */
const compileCall = (
  definition: OperatorDefinition,
  args: readonly unknown[],
  argumentOf: (index: number, strict: boolean) => string,
  place: CodePlace,
): string => {
  const ref = lookup(place.scope, definition)
  if (ref?.kind === 'local operator') {
    return `${localOperator(ref, place)}(${args.map((_, k) => argumentOf(k, false)).join(',')})`
  }
  const { strictness, flavor } = place.context
  flavor.checkCall(definition, place)
  const passed = args.map((_, k) => {
    const param = definition.params[k]
    return argumentOf(k, param !== undefined && strictness.strict(definition, param))
  })
  const { state, next } = place.scope
  return `${place.context.definition(definition)}(${[state, next, ...passed].join(',')})`
}

/** Returns a scope in which each parameter is replaced inline by its argument (call by name). */
export const inlineArguments = (
  params: readonly Binder[],
  args: readonly Argument[],
  place: CodePlace,
): Scope => {
  let { scope } = place
  params.forEach((param, k) => {
    const arg = args[k]
    if (arg === undefined) return
    const ref: Ref = isExpr(arg)
      ? { kind: 'inline', expr: arg, scope: place.scope }
      : { kind: 'inline operator', operator: arg, scope: place.scope }
    scope = bind(scope, param, ref)
  })
  return scope
}

/**
 * Returns the `CodePlace` in which to compile the inlined body of `definition`. `bindings` supplies
 * its parameters.
 */
export const bodyPlace = (
  definition: OperatorDefinition,
  bindings: Scope,
  place: CodePlace,
): CodePlace => {
  const ref = lookup(place.scope, definition)
  if (ref?.kind !== 'local operator') return { ...place, scope: bindings }
  // Start from the scope in which the LET defined the operator, then add the parameters.
  let { scope } = inScope(ref.scope, place)
  for (const param of definition.params) {
    const bound = lookup(bindings, param)
    if (bound !== undefined) scope = bind(scope, param, bound)
  }
  return { ...place, scope }
}

/**
 * Returns true if the definition is used inside ENABLED and may read a primed variable that has no
 * value yet. It must then be inlined, because only inlined code checks for a missing value.
 */
const readsUnassignedSlots = (
  { level, recursive }: OperatorDefinition,
  { mapped, state, next }: Scope,
): boolean => mapped !== undefined && !recursive && level > (state === next ? 0 : 1)

/** Compiles an application of a defined operator, as a function call unless it must be inlined. */
export const apply = (expr: Expr & { kind: 'Apply' }, place: CodePlace): string => {
  const { definition, args } = expr
  const ref = lookup(place.scope, definition)
  if (ref?.kind === 'lazy') return versionOf(ref, place).force
  if (ref?.kind === 'value') return ref.js
  if (ref?.kind === 'inline') return value(ref.expr, inScope(ref.scope, place))
  if (
    place.context.strictness.primesParameter(definition) ||
    readsUnassignedSlots(definition, place.scope)
  ) {
    if (definition.recursive) {
      return unsupported(
        `the recursive operator ${definition.name} primes one of its parameters`,
        expr.span,
      )
    }
    const scope = inlineArguments(definition.params, args, place)
    return value(definition.body, bodyPlace(definition, scope, place))
  }
  return compileCall(definition, args, (k, strict) => argument(args[k], strict, place), place)
}

/** Compiles an application of an operator parameter. */
export const applyLocal = (expr: Expr & { kind: 'ApplyLocal' }, place: CodePlace): string => {
  const ref = lookup(place.scope, expr.binder)
  if (ref?.kind === 'operator') {
    return `${ref.js}(${expr.args.map((arg) => argument(arg, false, place)).join(',')})`
  }
  if (ref?.kind !== 'inline operator') {
    return unsupported(`the operator ${expr.binder.name} is not defined in this scope`, expr.span)
  }
  const args = expr.args.map((arg) => argument(arg, false, place)).join(',')
  return `${operator(ref.operator, inScope(ref.scope, place))}(${args})`
}

/** Returns the scope extended with a LET's definitions. Each is compiled only when first used. */
export const bindDefinitions = (
  definitions: readonly OperatorDefinition[],
  place: CodePlace,
  branching: Lazy['branching'] = 'once',
): Scope => {
  let { scope } = place
  for (const definition of definitions) {
    const here: CodePlace = { ...place, scope }
    if (definition.params.length === 0) {
      scope = bind(scope, definition, lazy(definition.body, here, branching))
      continue
    }
    scope = bind(scope, definition, {
      kind: 'local operator',
      definition,
      // The operator sees the whole LET, so that it can call itself and the later operators.
      get scope() {
        return scope
      },
      block: place.block,
      versions: new Map(),
    })
  }
  return scope
}

/** Compiles a definition to an arrow function `(state, next, ...params)`. */
export const definitionFunction = (definition: OperatorDefinition, place: CodePlace): string => {
  const { strictness } = place.context
  const names = parameterNames(definition.params, place)
  const block = createBlock()
  let { scope } = place
  definition.params.forEach((param, k) => {
    const js = names[k] as string
    const strict = strictness.strict(definition, param)
    const kind = param.arity > 0 ? 'operator' : strict ? 'value' : 'parameter'
    scope = bind(scope, param, { kind, js })
  })
  const isConstant = definition.params.length === 0 && definition.level === 0
  const inner: CodePlace = { ...place, scope, block }
  const js = value(definition.body, inner)
  if (isConstant) return `(s,n)=>${place.context.once(`(()=>${arrowBody(block, js)})()`)}`
  return `(s,n${names.map((name) => `,${name}`).join('')})=>${arrowBody(block, js)}`
}
