/** Loads a specification from source text, producing the IR for the compiler. */
import { reaches } from '../compile/Walk.ts'
import type { Name } from '../syntax/Ast.ts'
import { parseConfig } from '../syntax/Config.ts'
import type { ModelConfig } from '../syntax/Config.ts'
import { TlaError, reject } from '../syntax/Diagnostic.ts'
import type { Diagnostic } from '../syntax/Diagnostic.ts'
import type { Grammar } from '../syntax/Grammar.ts'
import { expandTabs } from '../syntax/Source.ts'
import type { SourceText } from '../syntax/Span.ts'
import { replacedBy, resolveReference, rootEnv } from './Application.ts'
import { splitSpecification, splitProperty } from './BehaviorSpec.ts'
import type { BehaviorSpec, PropertyGroups } from './BehaviorSpec.ts'
import type { ResolverContext } from './Context.ts'
import { declareModule } from './Declare.ts'
import { force } from './Define.ts'
import type { OperatorDefinition, Expr, Level, NamedExpr, Specification } from './Ir.ts'
import { checkLevel } from './Levels.ts'
import { modulesOf } from './Modules.ts'
import type { Modules, ReadModule } from './Modules.ts'
import { resolveArgument, resolveExpression } from './Resolve.ts'
import type { Env, Instantiation, ModuleScope } from './Scope.ts'
import { checkSettings, settingsOf, unusedAssignmentNotices } from './Settings.ts'

/** The sources of a model: its TLA+ modules and its configuration file. */
export interface SpecificationText {
  /** The parser from `loadGrammar`. May be omitted if `read` supplies `syntax` for every module. */
  readonly grammar?: Grammar
  /** Looks up a module by name. The built-in modules are used only if this lookup finds nothing. */
  readonly read: ReadModule
  /** The name of the root module, without the `.tla` extension. */
  readonly root: string
  /** A configuration file in TLC's `.cfg` format. */
  readonly config: SourceText
  /** Transforms the parsed configuration before it is applied, to check a variant of the model. */
  readonly adjust?: (config: ModelConfig) => ModelConfig
}

/** The result of resolving the root module and all of its definitions. */
interface Resolved {
  readonly context: ResolverContext
  readonly env: Env
  readonly assumptions: readonly Expr[]
}

const newContext = (
  modules: Modules,
  name: string,
  config: ModelConfig,
  levels: ResolverContext['levels'],
): ResolverContext => {
  let root: ModuleScope | undefined
  const instantiation: Instantiation = {
    captured: [],
    parameters: [],
    scopes: new Map(),
    substitute: undefined,
    mapped: [],
    letDefinitions: undefined,
  }
  const context: ResolverContext = {
    findModule: modules.find,
    settings: settingsOf(config),
    applied: new Set(),
    variables: [],
    mapped: [],
    constants: [],
    items: [],
    assumptions: [],
    levels,
    raisedLevels: new Set(),
    declaring: [],
    resolving: [],
    root: () => {
      const module = modules.root(name)
      root ??= declareModule(module, module.name, instantiation, undefined, context)
      return root
    },
    resolve: (syntax, env) => resolveExpression(syntax, env, context),
    argument: (syntax, arity, env) => resolveArgument(syntax, arity, env, context),
    force: (item) => {
      force(item, context)
    },
  }
  return context
}

/**
 * Returns `expr` if it does not depend on a state, and otherwise throws a TlaError. TLCGet and
 * TLCSet are allowed even though they have state level.
 */
const checkStateless = (expr: Expr, where: string): Expr =>
  expr.level === 1 && !reaches(expr, ({ kind }) => kind === 'Variable')
    ? expr
    : checkLevel(expr, 0, where)

/**
 * Resolves the root module, repeating until the levels of recursive definitions reach a fixed
 * point. The loop terminates because levels only increase.
 */
const resolveRoot = (modules: Modules, root: string, config: ModelConfig): Resolved => {
  const levels: ResolverContext['levels'] = new Map()
  for (;;) {
    const context = newContext(modules, root, config, levels)
    const env = rootEnv(context)
    checkSettings(config, context)
    for (const item of context.items) context.force(item)
    const assumptions = context.assumptions.map(({ body, env }) =>
      checkStateless(context.resolve(body, env), 'ASSUME'),
    )
    if (context.raisedLevels.size === 0) return { context, env, assumptions }
  }
}

/**
 * Resolves an operator that the configuration file names after the keyword `role`. Throws a
 * TlaError if the operator is undefined, takes arguments, or has a level above `max`.
 */
const resolveConfigName = (
  { context, env }: Resolved,
  name: Name,
  role: string,
  max: Level,
): Expr => {
  if (!env.scope.slots.has(name.text))
    reject('CFG101', `${role} ${name.text} is not defined in module ${env.scope.name}.`, name.span)
  const expr = resolveReference(
    context,
    { kind: 'Reference', path: [], name: name.text, args: [], span: name.span },
    env,
  )
  return checkLevel(expr, max, `${role} ${name.text}`)
}

/**
 * Returns a behavior specification with no states, for a module that has no variables. Such a model
 * is used only to evaluate constant formulas such as assumptions.
 */
const emptyBehavior = ({ file }: ModelConfig): BehaviorSpec => {
  const span = { file, line: 1, column: 1, endLine: 1, endColumn: 1 }
  const never: Expr = { kind: 'Or', items: [], level: 0, span }
  return { init: never, next: never, fairness: [] }
}

const resolveBehavior = (resolved: Resolved, config: ModelConfig): BehaviorSpec => {
  const { specification, init, next } = config
  if (specification !== undefined) {
    const other = init ?? next
    if (other !== undefined)
      reject(
        'CFG112',
        'SPECIFICATION cannot be combined with INIT or NEXT. Use either SPECIFICATION or INIT and NEXT.',
        other.span,
      )
    return splitSpecification(
      resolveConfigName(resolved, specification, 'SPECIFICATION', 3),
      specification,
    )
  }
  if (init === undefined && next === undefined && resolved.context.variables.length === 0)
    return emptyBehavior(config)
  if (init === undefined || next === undefined)
    throw new TlaError({
      code: 'CFG112',
      message: `${config.file} does not specify a behavior. Add either SPECIFICATION or both INIT and NEXT.`,
    })
  return {
    init: resolveConfigName(resolved, init, 'INIT', 1),
    next: resolveConfigName(resolved, next, 'NEXT', 2),
    fairness: [],
  }
}

const resolveProperties = (
  resolved: Resolved,
  config: ModelConfig,
): PropertyGroups & Pick<Specification, 'leftOut'> => {
  const parts = config.properties.map((name) =>
    splitProperty(resolveConfigName(resolved, name, 'PROPERTY', 3), name),
  )
  const invariants = config.invariants.map((name): NamedExpr => ({
    name: name.text,
    expr: resolveConfigName(resolved, name, 'INVARIANT', 1),
  }))
  const temporal = parts.flatMap((p) => p.temporalProperties)
  return {
    invariants: [...invariants, ...parts.flatMap((p) => p.invariants)],
    actionProperties: parts.flatMap((p) => p.actionProperties),
    initialPredicates: parts.flatMap((p) => p.initialPredicates),
    temporalProperties: config.isSafetyOnly ? [] : temporal,
    leftOut: config.isSafetyOnly ? [...new Set(temporal.map(({ name }) => name))] : [],
  }
}

const definitionsOf = ({ context, env }: Resolved): ReadonlyMap<string, OperatorDefinition> => {
  const definitions = new Map<string, OperatorDefinition>()
  for (const [name, slot] of env.scope.slots) {
    const entry = replacedBy(context, slot.entry)
    const item = entry.kind === 'Definition' ? entry.item : undefined
    if (item?.state === 'resolved') definitions.set(name, item.definition)
  }
  return definitions
}

/**
 * Returns warnings about unused fairness conditions and about constraints that can make a temporal
 * property hold vacuously. Throws a TlaError if a temporal property is combined with SYMMETRY.
 */
const temporalNotices = (
  { symmetry, constraints, actionConstraints }: ModelConfig,
  { fairness }: BehaviorSpec,
  [first]: readonly NamedExpr[],
): readonly Diagnostic[] => {
  if (first === undefined) {
    const message =
      'This fairness condition has no effect because only safety properties are checked.'
    return fairness.map(({ span }) => ({ code: 'TLA901', message, span }))
  }
  if (symmetry !== undefined)
    reject(
      'CFG113',
      `PROPERTY ${first.name} cannot be checked with SYMMETRY, because a cycle of symmetric states may not be a real behavior. Remove either the property or SYMMETRY.`,
      symmetry.span,
    )
  return [...constraints, ...actionConstraints].map(({ text, span }) => ({
    code: 'CFG903',
    message: `Temporal properties are checked only on behaviors that always satisfy the constraint ${text}. If fairness forces every behavior to violate the constraint, the properties hold vacuously.`,
    span,
  }))
}

/**
 * Returns a warning if the subscript of `[][Next]_v` omits variables. The formula then allows steps
 * that change those variables arbitrarily, but the search takes only steps of Next.
 */
const subscriptNotices = (
  subscript: Expr | undefined,
  { variables }: ResolverContext,
): readonly Diagnostic[] => {
  if (subscript === undefined) return []
  const omitted = variables.filter(
    (_, index) => !reaches(subscript, (node) => node.kind === 'Variable' && node.index === index),
  )
  if (omitted.length === 0) return []
  const names = omitted.map(({ name }) => `\`${name}\``).join(', ')
  const message = `The subscript of \`[][Next]_v\` omits ${names}, so the specification allows steps that are not explored. Add every variable to the subscript.`
  return [{ code: 'TLA902', message, span: subscript.span }]
}

const aliasNotices = ({ alias }: ModelConfig): readonly Diagnostic[] => {
  if (alias === undefined) return []
  const message = `ALIAS ${alias.text} is ignored. States are printed with their original variables.`
  return [{ code: 'CFG901', message, span: alias.span }]
}

/**
 * Parses the configuration file, the root module and its dependencies, and resolves every name.
 * Returns the IR of the specification. Throws a TlaError for the first problem found.
 */
export const loadSpecification = (text: SpecificationText): Specification => {
  const asWritten = parseConfig(text.config)
  const config = text.adjust?.(asWritten) ?? asWritten
  const modules = modulesOf(text.grammar, text.read)
  const resolved = resolveRoot(modules, text.root, config)
  const { context, env, assumptions } = resolved
  const all = (names: readonly Name[], role: string, max: Level): readonly NamedExpr[] =>
    names.map((name) => ({ name: name.text, expr: resolveConfigName(resolved, name, role, max) }))
  const { view, symmetry } = config
  const { subscript, ...behavior } = resolveBehavior(resolved, config)
  const groups = resolveProperties(resolved, config)
  return {
    module: env.scope.name,
    variables: context.variables,
    constants: context.constants,
    ...behavior,
    ...groups,
    constraints: all(config.constraints, 'CONSTRAINT', 1),
    actionConstraints: all(config.actionConstraints, 'ACTION_CONSTRAINT', 2),
    view: view && resolveConfigName(resolved, view, 'VIEW', 1),
    symmetry: symmetry && resolveConfigName(resolved, symmetry, 'SYMMETRY', 0),
    assumptions,
    postconditions: all(config.postconditions, 'POSTCONDITION', 3).map(({ name, expr }) => ({
      name,
      expr: checkStateless(expr, `POSTCONDITION ${name}`),
    })),
    checkDeadlock: config.checkDeadlock,
    notices: [
      ...unusedAssignmentNotices(config, context),
      ...subscriptNotices(subscript, context),
      ...temporalNotices(config, behavior, groups.temporalProperties),
      ...aliasNotices(config),
    ],
    definitions: definitionsOf(resolved),
    sources: new Map([...modules.sources, [config.file, expandTabs(text.config.text)]]),
  }
}
