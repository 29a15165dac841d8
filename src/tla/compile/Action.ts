/**
 * Compiles TLA+ actions to JavaScript in continuation-passing style. The code for a conjunct calls
 * its continuation once per way to satisfy the conjunct. Next-state values live in an array of
 * slots, which are assigned before the call and cleared after it.
 *
 * Branching must match TLC's exactly, because each branch counts as a generated state. Like TLC,
 * the compiler expands every disjunction, quantifier, and definition in conjunct position, whatever
 * its level. Once all variables are assigned, the remaining conjuncts are plain Boolean guards.
 */
import type { Argument, Binder, OperatorDefinition, Expr } from '../names/Ir.ts'
import { assignment, unchanged } from './Assignment.ts'
import { bindPattern, patterns } from './Bounds.ts'
import type { CodePlace } from './Context.ts'
import { functionConjunct } from './FunctionConjunct.ts'
import { boolean, value } from './Expression.ts'
import { isAlwaysFalse } from './isAlwaysFalse.ts'
import { argument, bindDefinitions, bodyPlace, lazy, levelIn, inScope, versionOf } from './Names.ts'
import type { Path } from './Path.ts'
import { bind, type Block, createBlock, type Lazy, lookup, type Ref, type Scope } from './Scope.ts'
import { widen, isComplete, join, maybeComplete } from './AssignmentStatus.ts'
import type { AssignmentStatus } from './AssignmentStatus.ts'
import { isExpr } from './Walk.ts'

/** Generates the statements that run after a conjunct is satisfied. */
export type Continuation = (status: AssignmentStatus) => string

/** Generates the code that reads and writes the slots of the next state. */
export interface Target {
  /** The JavaScript expression for the array of slots. */
  readonly slots: string
  /** A JavaScript condition that skips the remaining branches. If omitted, every branch runs. */
  readonly isDone?: string
  /** Returns code that assigns `variable` the value of `to`, or its current value if unchanged. */
  assign: (variable: number, to: Expr | 'unchanged', place: CodePlace) => string
  /** Returns code that sets a slot to `js`, a JavaScript expression for an interned value. */
  assignJs: (variable: number, js: string) => string
  clear: (variable: number) => string
  /** Returns code that reads an assigned slot. */
  read: (variable: number) => string
  /** Returns code that compares a slot with an expression or the variable's current value. */
  equals: (variable: number, to: Expr | 'unchanged', place: CodePlace) => string
  /** Returns code that records the name and arguments of the current branch's action. */
  label: (name: string, args: readonly Argument[], place: CodePlace) => string
}

/** The inputs for compiling one conjunct, including its continuation `then`. */
export interface Flow {
  readonly place: CodePlace
  readonly target: Target
  readonly status: AssignmentStatus
  readonly then: Continuation
  readonly path: Path | undefined
  /** True if TLC would reach this expression while splitting Next into subactions. */
  readonly isSplit: boolean
  /** The action's outermost block, which declares the functions for recursive operators. */
  readonly top: Block
  readonly recursions: Map<object, string>
}

/** Emits the continuation once, as a function, so that several branches do not duplicate it. */
export const shareContinuation = (flow: Flow, branches: (then: Continuation) => string): string => {
  const name = flow.place.context.fresh('k')
  let joined: AssignmentStatus | undefined
  const code = branches((status) => {
    joined = joined === undefined ? status : join(joined, status)
    return `${name}();`
  })
  if (joined === undefined) return `{${code}}`
  return `{const ${name}=()=>{${flow.then(joined)}};${code}}`
}

/** Wraps the code from `make` in a JavaScript block with its own declarations. */
export const block = (flow: Flow, make: (inner: Flow) => string): string => {
  const inner = createBlock()
  const code = make({ ...flow, place: { ...flow.place, block: inner } })
  const braced = `{${inner.declarations.join('')}${code}}`
  return flow.target.isDone === undefined ? braced : `{if(!${flow.target.isDone})${braced}}`
}

const mayBranchHere = (expr: Expr, place: CodePlace): boolean => {
  const { context } = place
  if (context.mayBranch(expr)) return true
  for (const binder of context.freeBinders(expr)) {
    const ref = lookup(place.scope, binder)
    if (ref?.kind === 'inline operator') return true
    if (ref?.kind === 'value' && ref.expander !== undefined) return true
    if ((ref?.kind === 'lazy' || ref?.kind === 'inline') && context.mayBranch(ref.expr)) return true
  }
  return false
}

/** Returns true if `expr` may assign a variable or branch, and so is more than a guard. */
const mustExpand = (expr: Expr, place: CodePlace): boolean =>
  levelIn(expr, place) >= (place.scope.mode === 'initial' ? 1 : 2) || mayBranchHere(expr, place)

/** Compiles `expr` as a Boolean test that runs the continuation at most once. */
export const guard = (expr: Expr, { place, then, status }: Flow): string =>
  isAlwaysFalse(expr, place.context) ? '' : `if(${boolean(expr, place)}){${then(status)}}`

/** Compiles a conjunct after the first. Once all variables are assigned, it is a plain guard. */
const laterConjunct = (expr: Expr, flow: Flow): string => {
  if (flow.path !== undefined) return conjunct(expr, flow)
  if (isComplete(flow.status)) return guard(expr, flow)
  if (!maybeComplete(flow.status) || !mayBranchHere(expr, flow.place)) return conjunct(expr, flow)
  return shareContinuation(flow, (then) => {
    const test = guard(expr, { ...flow, then })
    return `if(isFull(${flow.target.slots})){${test}}else{${conjunct(expr, { ...flow, then })}}`
  })
}

const conjunction = (items: readonly Expr[], flow: Flow): string => {
  const { path } = flow
  const from = (k: number, status: AssignmentStatus): string => {
    const item = items[k]
    if (item === undefined) return flow.then(status)
    const inner: Flow = {
      ...flow,
      status,
      then: (after) => from(k + 1, after),
      path: path?.kind === 'item' && path.index === k ? path.rest : undefined,
    }
    return k === 0 ? conjunct(item, inner) : laterConjunct(item, inner)
  }
  return from(0, flow.status)
}

const disjunction = (items: readonly Expr[], flow: Flow): string => {
  const { path } = flow
  if (path?.kind === 'item') {
    const chosen = items[path.index]
    return chosen === undefined ? '' : conjunct(chosen, { ...flow, path: path.rest })
  }
  return shareContinuation(flow, (then) =>
    items.map((item) => block(flow, (inner) => conjunct(item, { ...inner, then }))).join(''),
  )
}

/** Binds a quantifier's variables to the elements that `path` selects. */
const bindChosenElements = (
  bound: readonly { readonly binders: readonly Binder[] }[],
  path: Path & { kind: 'element' | 'given' },
  outer: Scope,
): Scope =>
  bound.reduce((scope, { binders: [binder] }, k) => {
    if (binder === undefined) return scope
    if (path.kind === 'given')
      return bind(scope, binder, { kind: 'value', js: path.names[k] ?? '' })
    const value = path.values[k]
    return value === undefined ? scope : bind(scope, binder, { kind: 'constant', value })
  }, outer)

const exists = (expr: Expr & { kind: 'Exists' | 'Forall' }, flow: Flow): string => {
  const { context } = flow.place
  const { path } = flow
  const bound = patterns(expr.bounds)
  if (path?.kind === 'element' || path?.kind === 'given') {
    const scope = bindChosenElements(bound, path, flow.place.scope)
    return conjunct(expr.body, { ...flow, place: { ...flow.place, scope }, path: path.rest })
  }
  const at = context.at(expr.span)
  const sets = bound.map(({ domain }) => [context.fresh('d'), value(domain, flow.place)] as const)
  const nest = (k: number, inner: Flow): string => {
    const pattern = bound[k]
    const set = sets[k]
    if (pattern === undefined || set === undefined) {
      return conjunct(expr.body, { ...inner, path: path?.kind === 'every' ? path.rest : undefined })
    }
    const { parameter, scope, declarations } = bindPattern(pattern, inner.place)
    const body = block({ ...inner, place: { ...inner.place, scope } }, (p) => nest(k + 1, p))
    return `for(const ${parameter} of ${set[0]}){${declarations}${body}}`
  }
  const domains = sets.map(([name, js]) => `const ${name}=elements(${js},${at});`).join('')
  return `{${domains}${nest(0, flow)}}`
}

/** Compiles `\A` as a conjunction with one conjunct per element of the domain. */
const forall = (expr: Expr & { kind: 'Exists' | 'Forall' }, flow: Flow): string => {
  const { context } = flow.place
  const at = context.at(expr.span)
  const bound = patterns(expr.bounds)
  const [all, step, index, choice] = ['d', 'k', 'j', 'x'].map((p) => context.fresh(p)) as [
    string,
    string,
    string,
    string,
  ]
  let { scope } = flow.place
  const bindings = bound.map((pattern, k) => {
    const one = bindPattern(pattern, { ...flow.place, scope })
    scope = one.scope
    return `const ${one.parameter}=${choice}[${String(k)}];${one.declarations}`
  })
  const status = widen(flow.status)
  const next: Continuation = () => `${step}(${index}+1);`
  const body = block({ ...flow, place: { ...flow.place, scope } }, (inner) => {
    const expanded = conjunct(expr.body, { ...inner, status, then: next, path: undefined })
    const tested = guard(expr.body, { ...inner, status, then: next })
    return `if(${index}>0&&isFull(${flow.target.slots})){${tested}}else{${expanded}}`
  })
  const domains = bound.map(({ domain }) => value(domain, flow.place)).join(',')
  return (
    `{const ${all}=[];combinations([${domains}],${at},(...x)=>{${all}.push(x)});` +
    `const ${step}=${index}=>{if(${index}===${all}.length){${flow.then(status)}return}` +
    `const ${choice}=${all}[${index}];${bindings.join('')}${body}};${step}(0);}`
  )
}

const caseOf = (expr: Expr & { kind: 'Case' }, flow: Flow): string =>
  shareContinuation(flow, (then) => {
    const arms = expr.arms.map((arm) => {
      const body = block(flow, (inner) => conjunct(arm.value, { ...inner, then }))
      return `if(${boolean(arm.guard, flow.place)})${body}else `
    })
    const { otherwise } = expr
    const last =
      otherwise === undefined
        ? `{noCase(${flow.place.context.at(expr.span)})}`
        : block(flow, (inner) => conjunct(otherwise, { ...inner, then }))
    return arms.join('') + last
  })

/**
 * Compiles a conjunct that names a LET definition or an argument. As in TLC, the named formula
 * branches only until its value is cached. After that, it is a plain Boolean test.
 */
const lazyConjunct = (ref: Lazy, expr: Expr, flow: Flow): string => {
  const { place } = flow
  if (ref.branching === 'never') return guard(expr, flow)
  const enter = (then: Continuation): string =>
    conjunct(ref.expr, { ...flow, place: inScope(ref.scope, place), then })
  const { cell } = versionOf(ref, place)
  if (cell === undefined || ref.branching === 'always') return enter(flow.then)
  return shareContinuation(flow, (then) => {
    const test = `if(bool(${cell},${place.context.at(expr.span)})){${then(flow.status)}}`
    return `if(${cell}!==undefined){${test}}else{${enter(then)}}`
  })
}

/** Binds an operator argument lazily (call by need). */
const argumentRef = (arg: Argument, place: CodePlace, isSplit: boolean): Ref => {
  if (!isExpr(arg)) return { kind: 'inline operator', operator: arg, scope: place.scope }
  if (arg.kind === 'Local') {
    const ref = lookup(place.scope, arg.binder)
    if (ref !== undefined) return ref
  }
  if (arg.kind === 'Variable') return { kind: 'inline', expr: arg, scope: place.scope }
  return lazy(arg, place, isSplit ? 'never' : 'once')
}

const apply = (expr: Expr & { kind: 'Apply' }, flow: Flow): string => {
  const { definition, args } = expr
  const ref = lookup(flow.place.scope, definition)
  if (ref?.kind === 'lazy') return lazyConjunct(ref, expr, flow)
  // TLC evaluates constant definitions before the search starts, so they never branch.
  const isConstant = ref === undefined && definition.params.length + definition.level === 0
  if (isConstant && flow.path === undefined) return guard(expr, flow)
  if (definition.recursive) return recursiveCall(expr, ref, flow)
  return block(flow, (inner) => {
    let { scope } = inner.place
    definition.params.forEach((param, k) => {
      const arg = args[k]
      if (arg !== undefined) scope = bind(scope, param, argumentRef(arg, inner.place, flow.isSplit))
    })
    const place = bodyPlace(definition, scope, inner.place)
    return conjunct(definition.body, { ...inner, place, path: restOf(flow.path) })
  })
}

/** Calls a recursive operator, which cannot be inlined, with the continuation as an argument. */
const recursiveCall = (
  expr: Expr & { kind: 'Apply' },
  ref: Ref | undefined,
  flow: Flow,
): string => {
  const { definition, args } = expr
  const { place, recursions } = flow
  const key = ref?.kind === 'local operator' ? ref.block : definition
  let name = recursions.get(key)
  if (name === undefined) {
    name = place.context.fresh('a')
    recursions.set(key, name)
    const home = ref?.kind === 'local operator' ? ref.block : flow.top
    home.declarations.push(`const ${name}=${recursiveFunction(definition, flow)};`)
  }
  const passed = args.map((arg) => argument(arg, false, place))
  return `${name}(${[...passed, `()=>{${flow.then(widen(flow.status))}}`].join(',')});`
}

const recursiveFunction = (definition: OperatorDefinition, flow: Flow): string => {
  const names = definition.params.map(() => flow.place.context.fresh('p'))
  const then = flow.place.context.fresh('k')
  const code = block(flow, (inner) => {
    let { scope } = inner.place
    definition.params.forEach((param, k) => {
      const kind = param.arity > 0 ? 'operator' : 'parameter'
      scope = bind(scope, param, { kind, js: names[k] as string })
    })
    const place = bodyPlace(definition, scope, inner.place)
    const status = 'm'.repeat(flow.status.length)
    return conjunct(definition.body, {
      ...inner,
      place,
      status,
      then: () => `${then}();`,
      path: undefined,
    })
  })
  return `(${[...names, then].join(',')})=>${code}`
}

const restOf = (path: Path | undefined): Path | undefined =>
  path?.kind === 'inside' ? path.rest : undefined

const local = (expr: Expr & { kind: 'Local' | 'ApplyLocal' }, flow: Flow): string => {
  const ref = lookup(flow.place.scope, expr.binder)
  if (expr.kind === 'Local') {
    if (ref?.kind === 'lazy') return lazyConjunct(ref, expr, flow)
    if (ref?.kind !== 'inline') return guard(expr, flow)
    return conjunct(ref.expr, { ...flow, place: inScope(ref.scope, flow.place) })
  }
  if (ref?.kind !== 'inline operator') return guard(expr, flow)
  return applyOperator(expr, ref, flow)
}

const applyOperator = (
  expr: Expr & { kind: 'ApplyLocal' },
  ref: Ref & { kind: 'inline operator' },
  flow: Flow,
): string => {
  const { operator } = ref
  const { args } = expr
  const closurePlace = inScope(ref.scope, flow.place)
  if (operator.kind === 'BinderRef') {
    const deeper = lookup(closurePlace.scope, operator.binder)
    return deeper?.kind === 'inline operator'
      ? applyOperator(expr, deeper, flow)
      : guard(expr, flow)
  }
  if (operator.kind === 'BuiltinRef') return guard(expr, flow)
  const params = operator.kind === 'Lambda' ? operator.params : operator.definition.params
  return block(flow, (inner) => {
    let scope: Scope = closurePlace.scope
    params.forEach((param, k) => {
      const arg = args[k]
      if (arg !== undefined) scope = bind(scope, param, argumentRef(arg, inner.place, false))
    })
    if (operator.kind === 'Lambda') {
      return conjunct(operator.body, { ...inner, place: { ...inner.place, scope } })
    }
    const place = bodyPlace(operator.definition, scope, { ...inner.place, scope })
    return conjunct(operator.definition.body, { ...inner, place, path: undefined })
  })
}

const builtin = (expr: Expr & { kind: 'Builtin' }, flow: Flow): string => {
  if (expr.operator === '=>') {
    const [left, right] = expr.args.filter(isExpr)
    if (left === undefined || right === undefined) return guard(expr, flow)
    return shareContinuation(flow, (then) => {
      const body = block(flow, (inner) => conjunct(right, { ...inner, then }))
      return `if(${boolean(left, flow.place)})${body}else{${then(flow.status)}}`
    })
  }
  return assignment(expr, flow) ?? guard(expr, flow)
}

/** Returns true if TLC keeps splitting Next into subactions inside `expr`. */
const isSplittable = (expr: Expr): boolean => {
  switch (expr.kind) {
    case 'Or':
    case 'Let':
      return true
    case 'Exists':
      return expr.bounds.every(({ domain }) => domain.level === 0)
    case 'Apply':
      return expr.args.every((arg) => isExpr(arg) && arg.level === 0)
    default:
      return false
  }
}

/** Returns statements that run the continuation `then` once per way to satisfy `expr`. */
export const conjunct = (expr: Expr, outer: Flow): string => {
  const flow = outer.isSplit && !isSplittable(expr) ? { ...outer, isSplit: false } : outer
  const { path } = flow
  if (path?.kind === 'here') {
    const args = expr.kind === 'Apply' ? expr.args : []
    const label = flow.target.label(path.name, args, flow.place)
    return `${label}${conjunct(expr, { ...flow, path: undefined })}`
  }
  if (path === undefined && !mustExpand(expr, flow.place)) return guard(expr, flow)
  switch (expr.kind) {
    case 'And':
      return conjunction(expr.items, flow)
    case 'Or':
      return disjunction(expr.items, flow)
    case 'Exists':
      return exists(expr, flow)
    case 'Forall':
      return forall(expr, flow)
    case 'If':
      return shareContinuation(flow, (then) => {
        const arms = [expr.then, expr.otherwise].map((arm) =>
          block(flow, (inner) => conjunct(arm, { ...inner, then })),
        )
        return `if(${boolean(expr.test, flow.place)})${arms.join('else')}`
      })
    case 'Case':
      return caseOf(expr, flow)
    case 'Let':
      return block(flow, (inner) => {
        const branching = flow.isSplit ? 'always' : 'once'
        const scope = bindDefinitions(expr.definitions, inner.place, branching)
        const place: CodePlace = { ...inner.place, scope }
        return conjunct(expr.body, { ...inner, place, path: restOf(path) })
      })
    case 'Apply':
      return apply(expr, flow)
    case 'Local':
    case 'ApplyLocal':
      return local(expr, flow)
    case 'FunctionApply':
      return functionConjunct(expr, flow)
    case 'Builtin':
      return builtin(expr, flow)
    case 'Mapped':
      return conjunct(expr.body, flow)
    case 'Unchanged':
      return unchanged(expr.body, flow)
    case 'BoxAction':
    case 'AngleAction':
      return subscripted(expr, flow)
    default:
      return guard(expr, flow)
  }
}

const subscripted = (expr: Expr & { kind: 'BoxAction' | 'AngleAction' }, flow: Flow): string => {
  if (expr.kind === 'AngleAction') {
    const changed = (status: AssignmentStatus): string =>
      `if(!${boolean({ ...expr, kind: 'Unchanged', body: expr.subscript }, flow.place)}){${flow.then(status)}}`
    return conjunct(expr.action, { ...flow, then: changed })
  }
  return shareContinuation(flow, (then) => {
    const step = block(flow, (inner) => conjunct(expr.action, { ...inner, then }))
    return step + block(flow, (inner) => unchanged(expr.subscript, { ...inner, then }))
  })
}
