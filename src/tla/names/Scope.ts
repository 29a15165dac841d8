/**
 * Symbol tables and environments for name resolution. A module's scope maps each name to a slot,
 * which records the position of its declaration. Inside a definition, a linked list of local names
 * is searched first.
 *
 * All tables are Maps, because `constructor` and `__proto__` are valid TLA+ identifiers.
 */
import type { ArgumentSyntax, ModuleSyntax, Name, Parameter, ModuleUnit } from '../syntax/Ast.ts'
import type { Binder, OperatorDefinition } from './Ir.ts'
import type { StandardOperator } from './Standard.ts'

/**
 * A set of modules that share one substitution: either the root module or the module of an
 * INSTANCE, together with every module that it extends. Each module is declared once per
 * instantiation, even if it is extended along several paths.
 */
export interface Instantiation {
  /**
   * For an INSTANCE in a LET, the parameters of any enclosing `I(x) == INSTANCE M`. They are
   * already in scope, so they need not be passed.
   */
  readonly captured: readonly Binder[]
  /** The parameters from `I(x) == INSTANCE M`. Every definition takes them before its own. */
  readonly parameters: readonly Parameter[]
  readonly scopes: Map<string, ModuleScope>
  /**
   * Returns the substitute that the INSTANCE gives for a constant or variable. Undefined for the
   * root module, which has no INSTANCE.
   */
  readonly substitute: ((name: Name, arity: number) => ScopeEntry) | undefined
  /** The variables that this INSTANCE replaces with expressions, by their `Mapped` numbers. */
  readonly mapped: number[]
  /**
   * For an INSTANCE in a LET, the LET's list of definitions. The instance's definitions are added
   * to this list.
   */
  readonly letDefinitions: OperatorDefinition[] | undefined
}

export interface Slot {
  readonly entry: ScopeEntry
  /** The position of the declaration in its module. The name is visible only at later positions. */
  readonly order: number
  readonly local: boolean
  /** True if the specification may redefine this name without an error. */
  readonly overridable: boolean
  /** True for a constant or variable, which EXTENDS imports but INSTANCE does not. */
  readonly isDeclaration: boolean
}

export interface ModuleScope {
  readonly name: string
  readonly instantiation: Instantiation
  readonly slots: Map<string, Slot>
  /**
   * Replacements for imported names that the configuration file applies only inside this module.
   */
  readonly overrides: Map<string, ScopeEntry>
  /** The submodules defined inside this module. */
  readonly modules: Map<string, ModuleSyntax>
  /** For a submodule, the environment of the enclosing module. */
  readonly outer: Env | undefined
}

/** A definition together with the state of its resolution. */
export interface DefinitionItem {
  readonly unit: Extract<ModuleUnit, { kind: 'Operator' | 'FunctionDefinition' }>
  readonly definition: OperatorDefinition
  /** The instantiation that declares the operator, or undefined if a LET defines it. */
  readonly instantiation: Instantiation | undefined
  /**
   * The environment for the body. With RECURSIVE, the item is created at the declaration, so this
   * field is updated to the environment at the definition.
   */
  env: Env
  readonly letDefinitions: OperatorDefinition[] | undefined
  state: 'unresolved' | 'resolving' | 'resolved'
  /**
   * True if the definition was used while its body was being resolved, before its level was known.
   */
  usedRecursively: boolean
}

/** A named instance: `I == INSTANCE M` or `I(x) == INSTANCE M`. */
export interface InstanceEntry {
  readonly kind: 'Instance'
  readonly scope: ModuleScope
  readonly params: readonly Parameter[]
}

export type ScopeEntry =
  | { readonly kind: 'Builtin'; readonly operator: StandardOperator }
  | { readonly kind: 'Constant'; readonly index: number }
  | { readonly kind: 'Variable'; readonly index: number }
  | { readonly kind: 'Binder'; readonly binder: Binder }
  | { readonly kind: 'Definition'; readonly item: DefinitionItem }
  | InstanceEntry
  /** A name that the configuration file replaces with `target`, a name in the root module. */
  | { readonly kind: 'Replaced'; readonly target: Name }
  /** A constant or variable of an instantiated module, with the argument substituted for it. */
  | {
      readonly kind: 'Substituted'
      readonly argument: ArgumentSyntax
      readonly arity: number
      /**
       * The number that identifies the substituted variable in `Mapped` nodes. Absent for a
       * constant.
       */
      readonly variable?: number
      /**
       * Returns the environment in which to resolve `argument`: that of the INSTANCE statement.
       * `parameters` are the binders through which the current definition receives the `x` of `I(x)
       * == INSTANCE M`.
       */
      readonly env: (parameters: readonly Binder[]) => Env
    }
  /** A constant that the configuration file does not assign, which `checkSettings` rejects. */
  | { readonly kind: 'Unassigned'; readonly name: Name; readonly arity: number }

interface Local {
  readonly name: string
  readonly entry: ScopeEntry
  readonly next: Local | undefined
}

/** The names that are visible at one point in a module. */
export interface Env {
  readonly scope: ModuleScope
  readonly order: number
  readonly locals: Local | undefined
  /** The binders through which the definition being resolved receives its instance parameters. */
  readonly parameters: readonly Binder[]
  /** The binder for `@` inside an EXCEPT clause. */
  readonly at: Binder | undefined
  /** The list that collects the definitions of the LET being resolved. */
  readonly letDefinitions: OperatorDefinition[] | undefined
}

export const bind = (env: Env, name: string, entry: ScopeEntry): Env => ({
  ...env,
  locals: { name, entry, next: env.locals },
})

export const bindAll = (env: Env, binders: readonly Binder[]): Env =>
  binders.reduce((e, binder) => bind(e, binder.name, { kind: 'Binder', binder }), env)

const inModule = (env: Env, name: string): Slot | undefined => {
  const slot = env.scope.slots.get(name)
  if (slot !== undefined && slot.order < env.order) {
    const entry = env.scope.overrides.get(name)
    return entry === undefined ? slot : { ...slot, entry }
  }
  return env.scope.outer === undefined ? undefined : findSlot(env.scope.outer, name)
}

/**
 * Returns the slot for `name`, or undefined if the name is not visible. Searches the local names,
 * then the module, then any enclosing modules.
 */
export const findSlot = (env: Env, name: string): Slot | undefined => {
  for (let local = env.locals; local !== undefined; local = local.next)
    if (local.name === name)
      return { entry: local.entry, order: 0, local: true, overridable: false, isDeclaration: false }
  return inModule(env, name)
}

export const find = (env: Env, name: string): ScopeEntry | undefined => findSlot(env, name)?.entry

/**
 * Returns the instance parameters that the current definition passes implicitly to a definition in
 * `target`. The last `explicit` parameters are omitted, because a qualifier `I(x)!` supplies them.
 */
export const implicitParameters = (
  env: Env,
  target: Instantiation | undefined,
  explicit: number,
): readonly Binder[] =>
  target === undefined
    ? []
    : env.parameters.slice(
        target.captured.length,
        target.captured.length + target.parameters.length - explicit,
      )
