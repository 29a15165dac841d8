import type { ArgumentSyntax, ModuleSyntax, Name, Syntax, ModuleUnit } from '../syntax/Ast.ts'
import type { Span } from '../syntax/Span.ts'
import type { Argument, Expr, Level, OperatorDefinition } from './Ir.ts'
import type { Env, DefinitionItem, ModuleScope } from './Scope.ts'
import type { ConfigValue } from '../syntax/Config.ts'

/** An assignment `X = v` or a replacement `X <- Y` from the configuration file. */
export type ConstantSetting =
  | { readonly kind: 'Value'; readonly name: Name; readonly value: ConfigValue }
  | { readonly kind: 'Replacement'; readonly name: Name; readonly target: Name }

/** The assignments and replacements from the configuration file, indexed by name. */
export interface ConstantSettings {
  /** The settings for the root module and the modules that it extends. */
  readonly root: ReadonlyMap<string, ConstantSetting>
  /** The module-specific settings `X <- [M] Y` and `X = [M] v`, by module and then by name. */
  readonly modules: ReadonlyMap<string, ReadonlyMap<string, ConstantSetting>>
}

/**
 * The mutable state of one name resolution pass. It also holds the mutually recursive resolver
 * functions, which avoids import cycles.
 */
export interface ResolverContext {
  readonly findModule: (name: string) => ModuleSyntax | undefined
  readonly settings: ConstantSettings
  /** The settings that have matched a name in the specification. */
  readonly applied: Set<ConstantSetting>
  readonly variables: { readonly name: string; readonly span: Span }[]
  /** The variables of instantiated modules that are substituted by expressions. */
  readonly mapped: Name[]
  readonly constants: {
    readonly name: string
    readonly value: ConfigValue
    readonly span: Span
  }[]
  /** The definitions outside any LET, in declaration order. */
  readonly items: DefinitionItem[]
  readonly assumptions: { readonly body: Syntax; readonly env: Env }[]
  /** The levels of recursive definitions, as computed by earlier passes. */
  readonly levels: Map<ModuleUnit, Level>
  /** The recursive definitions whose level was higher than assumed, which requires another pass. */
  readonly raisedLevels: Set<ModuleUnit>
  /** The stack of modules being declared, outermost first. Used to detect dependency cycles. */
  readonly declaring: ModuleSyntax[]
  /** The stack of definitions being resolved, outermost first. Used to detect recursion. */
  readonly resolving: OperatorDefinition[]
  readonly root: () => ModuleScope
  readonly resolve: (syntax: Syntax, env: Env) => Expr
  readonly argument: (syntax: ArgumentSyntax, arity: number, env: Env) => Argument
  /** Resolves the body of a definition if it has not been resolved yet. */
  readonly force: (item: DefinitionItem) => void
}
