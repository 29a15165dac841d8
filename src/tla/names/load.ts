/** From texts to a specification that is ready to be compiled. */
import { reaches } from '../compile/Walk.ts'
import type { Name } from '../syntax/Ast.ts'
import { parseConfig } from '../syntax/Config.ts'
import type { Config } from '../syntax/Config.ts'
import { TlaError } from '../syntax/Diagnostic.ts'
import type { Diagnostic } from '../syntax/Diagnostic.ts'
import type { Grammar } from '../syntax/Grammar.ts'
import { expandTabs } from '../syntax/Source.ts'
import type { SourceText } from '../syntax/Span.ts'
import { replacedBy, resolveReference } from './Application.ts'
import { behaviourOf, propertiesOf } from './Behaviour.ts'
import type { Behaviour, Properties } from './Behaviour.ts'
import { refuse } from './Context.ts'
import type { Context } from './Context.ts'
import { declareModule } from './Declare.ts'
import { force } from './Define.ts'
import type { Definition, Expr, Level, NamedExpr, Specification } from './Ir.ts'
import { atMost } from './Levels.ts'
import { modulesOf } from './Modules.ts'
import type { Modules, ReadModule } from './Modules.ts'
import { resolveArgument, resolveExpression } from './Resolve.ts'
import type { Env, Instantiation, ModuleScope } from './Scope.ts'
import { checkSettings, settingsOf, unusedValues } from './Settings.ts'

/** What a specification is read from. */
export interface SpecificationText {
  /** Not needed where `read` gives the syntax of every module. */
  readonly grammar?: Grammar
  /** Finds a module by its name: first here, then among those that the engine brings along. */
  readonly read: ReadModule
  /** The name of the module to begin with. */
  readonly root: string
  /** A configuration file as TLC reads it. */
  readonly config: SourceText
  /** Changes what the configuration says, for a caller that needs a variant of the model. */
  readonly adjust?: (config: Config) => Config
}

/** The root module with every definition resolved, and what was met on the way. */
interface Resolved {
  readonly context: Context
  readonly env: Env
  readonly assumptions: readonly Expr[]
}

const newContext = (
  modules: Modules,
  name: string,
  config: Config,
  levels: Context['levels'],
): Context => {
  let root: ModuleScope | undefined
  const instantiation: Instantiation = {
    captured: [],
    parameters: [],
    scopes: new Map(),
    substitute: undefined,
    mapped: [],
    sink: undefined,
  }
  const context: Context = {
    findModule: modules.find,
    settings: settingsOf(config),
    applied: new Set(),
    variables: [],
    mapped: [],
    constants: [],
    items: [],
    assumptions: [],
    levels,
    unsettled: new Set(),
    declaring: [],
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

/** Refuses what needs a state; TLCGet and TLCSet do not, in spite of their level. */
const stateless = (expr: Expr, where: string): Expr =>
  expr.level === 1 && !reaches(expr, ({ kind }) => kind === 'Variable')
    ? expr
    : atMost(expr, 0, where)

/** Levels of recursive definitions only rise from round to round, so the rounds come to an end. */
const resolveRoot = (modules: Modules, root: string, config: Config): Resolved => {
  const levels: Context['levels'] = new Map()
  for (;;) {
    const context = newContext(modules, root, config, levels)
    const scope = context.root()
    checkSettings(config, context)
    for (const item of context.items) context.force(item)
    const assumptions = context.assumptions.map(({ body, env }) =>
      stateless(context.resolve(body, env), 'ASSUME'),
    )
    const env: Env = {
      scope,
      order: Infinity,
      locals: undefined,
      parameters: [],
      at: undefined,
      sink: undefined,
    }
    if (context.unsettled.size === 0) return { context, env, assumptions }
  }
}

/** An operator without arguments that the configuration file names. */
const named = ({ context, env }: Resolved, name: Name, role: string, most: Level): Expr => {
  if (!env.scope.slots.has(name.text))
    refuse(
      'CFG101',
      `${role} ${name.text}: module ${env.scope.name} does not define it.`,
      name.span,
    )
  const expr = resolveReference(
    context,
    { kind: 'Reference', path: [], name: name.text, args: [], span: name.span },
    env,
  )
  return atMost(expr, most, `${role} ${name.text}`)
}

/** Of a module without variables: nothing but its assumptions is evaluated. */
const noBehaviour = ({ file }: Config): Behaviour => {
  const span = { file, line: 1, column: 1, endLine: 1, endColumn: 1 }
  const never: Expr = { kind: 'Or', items: [], level: 0, span }
  return { init: never, next: never, fairness: [] }
}

const behaviour = (resolved: Resolved, config: Config): Behaviour => {
  const { specification, init, next } = config
  if (specification !== undefined) {
    const other = init ?? next
    if (other !== undefined)
      refuse('CFG112', 'SPECIFICATION excludes INIT and NEXT: keep one of them.', other.span)
    return behaviourOf(named(resolved, specification, 'SPECIFICATION', 3), specification)
  }
  if (init === undefined && next === undefined && resolved.context.variables.length === 0)
    return noBehaviour(config)
  if (init === undefined || next === undefined)
    throw new TlaError({
      code: 'CFG112',
      message: `${config.file} names no behaviour: it needs SPECIFICATION, or INIT and NEXT.`,
    })
  return {
    init: named(resolved, init, 'INIT', 1),
    next: named(resolved, next, 'NEXT', 2),
    fairness: [],
  }
}

const properties = (
  resolved: Resolved,
  config: Config,
): Properties & Pick<Specification, 'leftOut'> => {
  const parts = config.properties.map((name) =>
    propertiesOf(named(resolved, name, 'PROPERTY', 3), name),
  )
  const invariants = config.invariants.map((name): NamedExpr => ({
    name: name.text,
    expr: named(resolved, name, 'INVARIANT', 1),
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

const definitionsOf = ({ context, env }: Resolved): ReadonlyMap<string, Definition> => {
  const definitions = new Map<string, Definition>()
  for (const [name, slot] of env.scope.slots) {
    const entry = replacedBy(context, slot.entry)
    const item = entry.kind === 'Definition' ? entry.item : undefined
    if (item?.state === 'done') definitions.set(name, item.definition)
  }
  return definitions
}

/** What may surprise about fairness and temporal properties. Refuses them under SYMMETRY. */
const temporalNotices = (
  { symmetry, constraints, actionConstraints }: Config,
  { fairness }: Behaviour,
  [first]: readonly NamedExpr[],
): readonly Diagnostic[] => {
  if (first === undefined) {
    const message = 'This fairness condition is not needed: only safety is checked.'
    return fairness.map(({ span }) => ({ code: 'TLA901', message, span }))
  }
  if (symmetry !== undefined)
    refuse(
      'CFG113',
      `PROPERTY ${first.name} cannot be checked under SYMMETRY: a cycle of states that only look alike need not be a behaviour. Remove one of the two.`,
      symmetry.span,
    )
  return [...constraints, ...actionConstraints].map(({ text, span }) => ({
    code: 'CFG903',
    message: `Temporal properties are checked only on behaviours that stay within ${text} for ever; where fairness leads out of it, they hold for lack of any.`,
    span,
  }))
}

const aliasNotices = ({ alias }: Config): readonly Diagnostic[] => {
  if (alias === undefined) return []
  const message = `ALIAS ${alias.text} is not applied: states are printed as they are.`
  return [{ code: 'CFG901', message, span: alias.span }]
}

/**
 * Reads the root module, everything it needs, and the configuration, and resolves every name.
 * Throws a TlaError that says where and why, if that cannot be done.
 */
export const loadSpecification = (text: SpecificationText): Specification => {
  const asWritten = parseConfig(text.config)
  const config = text.adjust?.(asWritten) ?? asWritten
  const modules = modulesOf(text.grammar, text.read)
  const resolved = resolveRoot(modules, text.root, config)
  const { context, env, assumptions } = resolved
  const all = (names: readonly Name[], role: string, most: Level): readonly NamedExpr[] =>
    names.map((name) => ({ name: name.text, expr: named(resolved, name, role, most) }))
  const { view, symmetry } = config
  const behaves = behaviour(resolved, config)
  const demanded = properties(resolved, config)
  return {
    module: env.scope.name,
    variables: context.variables,
    constants: context.constants,
    ...behaves,
    ...demanded,
    constraints: all(config.constraints, 'CONSTRAINT', 1),
    actionConstraints: all(config.actionConstraints, 'ACTION_CONSTRAINT', 2),
    view: view && named(resolved, view, 'VIEW', 1),
    symmetry: symmetry && named(resolved, symmetry, 'SYMMETRY', 0),
    assumptions,
    postconditions: all(config.postconditions, 'POSTCONDITION', 3).map(({ name, expr }) => ({
      name,
      expr: stateless(expr, `POSTCONDITION ${name}`),
    })),
    checkDeadlock: config.checkDeadlock,
    notices: [
      ...unusedValues(config, context),
      ...temporalNotices(config, behaves, demanded.temporalProperties),
      ...aliasNotices(config),
    ],
    definitions: definitionsOf(resolved),
    sources: new Map([...modules.sources, [config.file, expandTabs(text.config.text)]]),
  }
}
