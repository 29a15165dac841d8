/** Resolves references to names and applications of operators. */
import { UNSUPPORTED_SUBEXPRESSION } from '../syntax/Ast.ts'
import type { ArgumentSyntax, Qualifier, Syntax } from '../syntax/Ast.ts'
import type { Span } from '../syntax/Span.ts'
import type { ResolverContext } from './Context.ts'
import type { Argument, Binder, OperatorDefinition, Expr, OperatorArgument } from './Ir.ts'
import { applicationLevel } from './ApplicationLevel.ts'
import { applyBuiltin } from './Builtins.ts'
import { levelOfAll, maxLevel } from './Levels.ts'
import { subexpressionAt } from './Subexpressions.ts'
import { find, implicitParameters } from './Scope.ts'
import type { ScopeEntry, Env, InstanceEntry, DefinitionItem } from './Scope.ts'
import { language, standardModules } from './Standard.ts'
import { plural, reject } from '../syntax/Diagnostic.ts'
import { isExpr } from '../compile/Walk.ts'

type Reference = Extract<Syntax, { kind: 'Reference' }>

/** The result of a name lookup. `explicit` holds the arguments of instance qualifiers (`I(x)!`). */
interface LookupResult {
  readonly entry: ScopeEntry
  readonly explicit: readonly Argument[]
}

/** Resolves the arguments of an application, given the arity of each parameter. */
type Arguments = (arities: readonly number[], operatorName: string) => readonly Argument[]

const argumentsOf =
  (context: ResolverContext, args: readonly ArgumentSyntax[], env: Env, span: Span): Arguments =>
  (arities, operatorName) => {
    if (arities.length !== args.length)
      reject(
        'TLA103',
        `\`${operatorName}\` takes ${plural(arities.length, 'argument')}, but ${String(args.length)} ${args.length === 1 ? 'was' : 'were'} given.`,
        span,
      )
    return args.map((a, i) => context.argument(a, arities[i] ?? 0, env))
  }

export const bindersAsArguments = (binders: readonly Binder[], span: Span): readonly Argument[] =>
  binders.map((binder) =>
    binder.arity === 0
      ? { kind: 'Local', binder, level: 0, span }
      : { kind: 'BinderRef', binder, span },
  )

const instanceAt = (entry: ScopeEntry | undefined, name: string, span: Span): InstanceEntry => {
  if (entry?.kind === 'Instance') return entry
  return reject(
    entry === undefined ? 'TLA101' : 'TLA105',
    entry === undefined
      ? `\`${name}\` is not defined here. Define \`${name} == INSTANCE Module\` before using \`${name}!\`.`
      : `\`${name}\` is not a module instance, so it cannot be followed by \`!\` and a name.`,
    span,
  )
}

const undefinedName = (name: string, span: Span): never =>
  reject('TLA101', `\`${name}\` is not defined here.${hint(name)}`, span)

/** Returns a hint to extend the standard module that defines `name`, or '' for an unknown name. */
const hint = (name: string): string => {
  const module = ['Naturals', 'Integers', 'Sequences', 'FiniteSets', 'TLC'].find((each) =>
    standardModules.get(each)?.operators.has(name),
  )
  return module === undefined ? '' : ` Add ${module} to EXTENDS to use it.`
}

const lookUp = (context: ResolverContext, reference: Reference, env: Env): LookupResult => {
  const { path, name, span } = reference
  const operator = language.operators.get(name)
  const [first, ...rest] = path
  if (first === undefined) {
    const entry = find(env, name) ?? (operator && { kind: 'Builtin', operator })
    return { entry: entry ?? undefinedName(name, span), explicit: [] }
  }
  let instance = instanceAt(find(env, first.text), first.text, first.span)
  const explicit: Argument[] = []
  const take = (args: readonly ArgumentSyntax[], operatorName: string, at: Span): void => {
    const arities = instance.params.map((p) => p.arity)
    explicit.push(...argumentsOf(context, args, env, at)(arities, operatorName))
  }
  const member = (text: string): ScopeEntry | undefined => {
    const slot = instance.scope.slots.get(text)
    return slot === undefined || slot.local ? undefined : slot.entry
  }
  take(first.args, first.text, first.span)
  for (const step of rest) {
    instance = instanceAt(member(step.text), step.text, step.span)
    take(step.args, step.text, step.span)
  }
  const entry = member(name) ?? (operator && { kind: 'Builtin', operator })
  if (entry !== undefined) return { entry, explicit }
  return reject(
    'TLA101',
    `\`${path.map((q) => q.text).join('!')}\` is an instance of module ${instance.scope.name}, which does not define \`${name}\`.`,
    span,
  )
}

/** Returns the root module's entry for `Y` in the configuration file's replacement `X <- Y`. */
const replacement = (
  context: ResolverContext,
  entry: Extract<ScopeEntry, { kind: 'Replaced' }>,
): ScopeEntry => {
  const found = context.root().slots.get(entry.target.text)?.entry
  if (found !== undefined) return found
  return reject(
    'CFG104',
    `\`${entry.target.text}\` is used as a replacement, but the specification does not define it.`,
    entry.target.span,
  )
}

/**
 * Returns the entry that the configuration file substitutes for `entry`, or `entry` itself if it is
 * not replaced.
 */
export const replacedBy = (context: ResolverContext, entry: ScopeEntry): ScopeEntry =>
  entry.kind === 'Replaced' ? replacement(context, entry) : entry

/** Returns the environment at the end of the root module. */
export const rootEnv = (context: ResolverContext): Env => ({
  scope: context.root(),
  order: Infinity,
  locals: undefined,
  parameters: [],
  at: undefined,
  letDefinitions: undefined,
})

/** Returns the definition of an item, first resolving its body if necessary. */
export const definitionOf = (
  context: ResolverContext,
  item: DefinitionItem,
): OperatorDefinition => {
  context.force(item)
  return item.definition
}

const applyItem = (
  context: ResolverContext,
  item: DefinitionItem,
  explicit: readonly Argument[],
  args: Arguments,
  env: Env,
  span: Span,
): Expr => {
  const definition = definitionOf(context, item)
  const shared = implicitParameters(env, item.instantiation, explicit.length)
  const own = definition.params.slice(shared.length + explicit.length).map((p) => p.arity)
  const all = [...bindersAsArguments(shared, span), ...explicit, ...args(own, definition.name)]
  const level = applicationLevel(definition, all)
  return { kind: 'Apply', definition, args: all, level, span }
}

/**
 * Applies a LAMBDA that was substituted for an operator, treating it as an anonymous definition.
 */
const applyLambda = (
  lambda: Extract<OperatorArgument, { kind: 'Lambda' }>,
  args: Arguments,
  env: Env,
  span: Span,
): Expr => {
  const { params, body } = lambda
  const definition: OperatorDefinition = {
    name: 'LAMBDA',
    params,
    body,
    recursive: false,
    level: body.level,
    module: env.scope.name,
    span: lambda.span,
  }
  const all = args(
    params.map((p) => p.arity),
    'LAMBDA',
  )
  const level = applicationLevel(definition, all)
  return { kind: 'Apply', definition, args: all, level, span }
}

const applyArgument = (
  context: ResolverContext,
  operator: ArgumentSyntax,
  arity: number,
  args: Arguments,
  env: Env,
  span: Span,
): Expr => {
  if (operator.kind === 'Lambda') {
    const lambda = context.argument(operator, arity, env)
    return lambda.kind === 'Lambda'
      ? applyLambda(lambda, args, env, span)
      : reject('TLA104', 'Expected an operator.', operator.span)
  }
  const reference = asReference(operator)
  const { entry, explicit } = lookUp(context, reference, env)
  return applyEntry(context, entry, explicit, args, env, span, reference.name)
}

const asReference = (operator: ArgumentSyntax): Reference => {
  if (operator.kind === 'Symbol')
    return { kind: 'Reference', path: [], name: operator.name, args: [], span: operator.span }
  if (operator.kind === 'Reference' && operator.args.length === 0) return operator
  return reject(
    'TLA104',
    'Expected an operator: either a name without arguments or a LAMBDA.',
    operator.span,
  )
}

const applyEntry = (
  context: ResolverContext,
  entry: ScopeEntry,
  explicit: readonly Argument[],
  args: Arguments,
  env: Env,
  span: Span,
  name: string,
): Expr => {
  switch (entry.kind) {
    case 'Builtin':
      return applyBuiltin(entry.operator, args(entry.operator.params, name), span, env)
    case 'Definition':
      return applyItem(context, entry.item, explicit, args, env, span)
    case 'Constant':
      args([], name)
      return { kind: 'Constant', index: entry.index, level: 0, span }
    case 'Variable':
      args([], name)
      return { kind: 'Variable', index: entry.index, level: 1, span }
    case 'Binder':
      return applyBinder(entry.binder, args, span)
    case 'Replaced': {
      const target = replacement(context, entry)
      return applyEntry(context, target, [], args, rootEnv(context), span, entry.target.text)
    }
    case 'Substituted': {
      const outer = entry.env(env.parameters)
      if (entry.arity > 0)
        return applyArgument(context, entry.argument, entry.arity, args, outer, span)
      args([], name)
      const value = context.argument(entry.argument, 0, outer)
      if (!isExpr(value))
        return reject(
          'TLA104',
          `\`${name}\` is not an operator, so an operator cannot be substituted for it.`,
          value.span,
        )
      const { variable } = entry
      const level = maxLevel([1, value.level])
      return variable === undefined ? value : { kind: 'Mapped', variable, body: value, level, span }
    }
    case 'Unassigned':
      return reject('TLA106', `The constant \`${name}\` has no value.`, span)
    case 'Instance':
      return reject(
        'TLA105',
        `\`${name}\` is a module instance, not a value. Select one of its definitions, as in \`${name}!Operator\`.`,
        span,
      )
  }
}

const applyBinder = (binder: Binder, args: Arguments, span: Span): Expr => {
  const all = args(Array<number>(binder.arity).fill(0), binder.name)
  return binder.arity === 0
    ? { kind: 'Local', binder, level: 0, span }
    : { kind: 'ApplyLocal', binder, args: all, level: levelOfAll(all), span }
}

const unsupportedSubexpression = (span: Span): Expr => ({
  kind: 'Unsupported',
  what: UNSUPPORTED_SUBEXPRESSION,
  level: 0,
  span,
})

/** Returns true for a reference to a labeled subexpression of a definition, such as `A!Label`. */
const isLabelReference = ({ path }: Reference, env: Env): boolean => {
  const [first] = path
  return first !== undefined && find(env, first.text)?.kind === 'Definition'
}

/**
 * Resolves a name or an operator application. Throws a TlaError if the name is undefined or the
 * arguments do not match its parameters.
 */
export const resolveReference = (
  context: ResolverContext,
  reference: Reference,
  env: Env,
): Expr => {
  if (isLabelReference(reference, env)) return unsupportedSubexpression(reference.span)
  const { entry, explicit } = lookUp(context, reference, env)
  const args = argumentsOf(context, reference.args, env, reference.span)
  return applyEntry(context, entry, explicit, args, env, reference.span, reference.name)
}

/**
 * Resolves a positional subexpression reference such as `A(x)!2`. The result applies a new
 * definition that has the parameters of A and the selected subexpression as its body.
 */
export const resolveSubexpression = (
  { path, positions, span }: Extract<Syntax, { kind: 'Part' }>,
  env: Env,
  context: ResolverContext,
): Expr => {
  const { text: name, args } = path.at(-1) as Qualifier
  const reference: Reference = { kind: 'Reference', path: path.slice(0, -1), name, args, span }
  if (isLabelReference(reference, env)) return unsupportedSubexpression(span)
  const { entry, explicit } = lookUp(context, reference, env)
  if (entry.kind !== 'Definition' || entry.item.unit.kind !== 'Operator')
    return unsupportedSubexpression(span)
  const { unit, definition } = entry.item
  const body = subexpressionAt(unit.body, positions)
  if (body === undefined) return unsupportedSubexpression(span)
  const item: DefinitionItem = {
    ...entry.item,
    unit: { ...unit, body },
    definition: { ...definition, name: [name, ...positions].join('!'), recursive: false, level: 0 },
    state: 'unresolved',
    usedRecursively: false,
  }
  return applyItem(context, item, explicit, argumentsOf(context, args, env, span), env, span)
}

const wrongArity = (name: string, arity: number, takes: number, span: Span): never =>
  reject(
    'TLA103',
    `Expected an operator that takes ${plural(arity, 'argument')}, but \`${name}\` takes ${String(takes)}.`,
    span,
  )

const definitionRef = (
  context: ResolverContext,
  found: LookupResult,
  item: DefinitionItem,
  arity: number,
  env: Env,
  span: Span,
): OperatorArgument => {
  const definition = definitionOf(context, item)
  const shared = implicitParameters(env, item.instantiation, found.explicit.length)
  const before = shared.length + found.explicit.length
  const takes = definition.params.length - before
  if (takes !== arity) wrongArity(definition.name, arity, takes, span)
  if (before === 0) return { kind: 'DefinitionRef', definition, span }
  const params = definition.params.slice(before).map((p): Binder => ({ ...p }))
  const prefix = [...bindersAsArguments(shared, span), ...found.explicit]
  const args = [...prefix, ...bindersAsArguments(params, span)]
  const level = applicationLevel(definition, args)
  return { kind: 'Lambda', params, body: { kind: 'Apply', definition, args, level, span }, span }
}

const operatorFrom = (
  context: ResolverContext,
  found: LookupResult,
  name: string,
  arity: number,
  env: Env,
  span: Span,
): OperatorArgument => {
  const { entry } = found
  switch (entry.kind) {
    case 'Builtin': {
      const { params } = entry.operator
      if (params.length !== arity) wrongArity(name, arity, params.length, span)
      return { kind: 'BuiltinRef', operator: entry.operator.name, span }
    }
    case 'Definition':
      return definitionRef(context, found, entry.item, arity, env, span)
    case 'Binder':
      if (entry.binder.arity !== arity) wrongArity(name, arity, entry.binder.arity, span)
      return { kind: 'BinderRef', binder: entry.binder, span }
    case 'Replaced': {
      const target = { entry: replacement(context, entry), explicit: [] }
      return operatorFrom(context, target, entry.target.text, arity, rootEnv(context), span)
    }
    case 'Substituted': {
      if (entry.arity !== arity) wrongArity(name, arity, entry.arity, span)
      return resolveOperator(context, entry.argument, arity, entry.env(env.parameters))
    }
    default:
      return wrongArity(name, arity, 0, span)
  }
}

/** Resolves an argument that must be an operator with `arity` parameters. */
export const resolveOperator = (
  context: ResolverContext,
  operator: ArgumentSyntax,
  arity: number,
  env: Env,
): OperatorArgument => {
  if (operator.kind === 'Lambda') {
    const lambda = context.argument(operator, arity, env)
    if (lambda.kind === 'Lambda') return lambda
  }
  const reference = asReference(operator)
  const found = lookUp(context, reference, env)
  return operatorFrom(context, found, reference.name, arity, env, reference.span)
}
