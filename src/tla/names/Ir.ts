/**
 * The intermediate representation (IR) of a specification, which `names` produces for `compile`,
 * `explore` and `explain`. All names are bound and all levels are computed. INSTANCE substitutions
 * and the configuration file's replacements (`<-`) have already been applied.
 */
import type { Diagnostic } from '../syntax/Diagnostic.ts'
import type { Span } from '../syntax/Span.ts'
import type { ConfigValue } from '../syntax/Config.ts'

/** The level of an expression: constant, state, action or temporal (Specifying Systems, §17.2). */
export type Level = 0 | 1 | 2 | 3

/** A parameter or a quantified variable. Binders are compared by reference. */
export interface Binder {
  readonly name: string
  /** 0 for a value, or n > 0 for an operator parameter that takes n arguments. */
  readonly arity: number
}

/**
 * One group of bound variables: `x \in S`, `x, y \in S` or, if `tuple` is true, `<<x, y>> \in S`.
 */
export interface QuantifierBound {
  readonly binders: readonly Binder[]
  readonly tuple: boolean
  readonly domain: Expr
}

/** An operator defined in a module or in a LET. Definitions are compared by reference. */
export interface OperatorDefinition {
  readonly name: string
  readonly params: readonly Binder[]
  /** Assigned after the definition is created, so that a recursive body can refer to it. */
  body: Expr
  readonly recursive: boolean
  /** The level of the body, treating the parameters as constants. */
  level: Level
  readonly module: string
  readonly span: Span
}

export interface Lambda {
  readonly kind: 'Lambda'
  readonly params: readonly Binder[]
  readonly body: Expr
  readonly span: Span
}

/** An operator used as an argument: a definition, a built-in, a parameter or a LAMBDA. */
export type OperatorArgument =
  | Lambda
  | { readonly kind: 'DefinitionRef'; readonly definition: OperatorDefinition; readonly span: Span }
  | { readonly kind: 'BuiltinRef'; readonly operator: Builtin; readonly span: Span }
  | { readonly kind: 'BinderRef'; readonly binder: Binder; readonly span: Span }

export type Argument = Expr | OperatorArgument

export interface CaseArm {
  readonly guard: Expr
  readonly value: Expr
}

/**
 * One clause `![a].b = e` of an EXCEPT. In `value`, `@` is a `Local` that refers to the binder
 * `at`.
 */
export interface ExceptClause {
  readonly path: readonly ({ readonly field: string } | { readonly index: Expr })[]
  readonly at: Binder
  readonly value: Expr
  readonly span: Span
}

interface Node {
  readonly span: Span
  readonly level: Level
}

export type Expr = Node &
  (
    | { readonly kind: 'Number'; readonly value: number }
    | { readonly kind: 'String'; readonly value: string }
    | { readonly kind: 'Boolean'; readonly value: boolean }
    /** A constant, as an index into `Specification.constants`. */
    | { readonly kind: 'Constant'; readonly index: number }
    /** A variable, as an index into `Specification.variables`. */
    | { readonly kind: 'Variable'; readonly index: number }
    | { readonly kind: 'Local'; readonly binder: Binder }
    /** An application of a defined operator to zero or more arguments. */
    | {
        readonly kind: 'Apply'
        readonly definition: OperatorDefinition
        readonly args: readonly Argument[]
      }
    /** An application of an operator parameter. */
    | { readonly kind: 'ApplyLocal'; readonly binder: Binder; readonly args: readonly Argument[] }
    | { readonly kind: 'Builtin'; readonly operator: Builtin; readonly args: readonly Argument[] }
    /** `f[a]` or `f[a, b]`, which means `f[<<a, b>>]`. */
    | { readonly kind: 'FunctionApply'; readonly fn: Expr; readonly args: readonly Expr[] }
    /** `r.field` */
    | { readonly kind: 'Field'; readonly record: Expr; readonly field: string }
    /** `[x \in S, y \in T |-> e]`, or the body of a definition `f[x \in S] == e`. */
    | {
        readonly kind: 'Function'
        readonly bounds: readonly QuantifierBound[]
        readonly body: Expr
        /** The binder for the function itself, present only if its definition is recursive. */
        readonly self?: Binder
      }
    | { readonly kind: 'FunctionSet'; readonly domain: Expr; readonly range: Expr }
    | { readonly kind: 'Record'; readonly fields: readonly (readonly [string, Expr])[] }
    | { readonly kind: 'RecordSet'; readonly fields: readonly (readonly [string, Expr])[] }
    | { readonly kind: 'Except'; readonly base: Expr; readonly clauses: readonly ExceptClause[] }
    | { readonly kind: 'Tuple'; readonly items: readonly Expr[] }
    | { readonly kind: 'SetEnum'; readonly items: readonly Expr[] }
    /** `{x \in S : p}` */
    | { readonly kind: 'SetFilter'; readonly bound: QuantifierBound; readonly body: Expr }
    /** `{e : x \in S, y \in T}` */
    | { readonly kind: 'SetMap'; readonly bounds: readonly QuantifierBound[]; readonly body: Expr }
    /** `S \X T \X U`, with one item per factor. */
    | { readonly kind: 'Product'; readonly items: readonly Expr[] }
    | {
        readonly kind: 'Exists' | 'Forall'
        readonly bounds: readonly QuantifierBound[]
        readonly body: Expr
      }
    | { readonly kind: 'Choose'; readonly bound: QuantifierBound; readonly body: Expr }
    | { readonly kind: 'If'; readonly test: Expr; readonly then: Expr; readonly otherwise: Expr }
    | {
        readonly kind: 'Case'
        readonly arms: readonly CaseArm[]
        readonly otherwise: Expr | undefined
      }
    | {
        readonly kind: 'Let'
        readonly definitions: readonly OperatorDefinition[]
        readonly body: Expr
      }
    /** A conjunction or disjunction, from either a bulleted list or a chain of infix operators. */
    | { readonly kind: 'And' | 'Or'; readonly items: readonly Expr[] }
    | { readonly kind: 'Prime'; readonly body: Expr }
    | { readonly kind: 'Unchanged'; readonly body: Expr }
    /** `[A]_v` or `<<A>>_v`. */
    | {
        readonly kind: 'BoxAction' | 'AngleAction'
        readonly action: Expr
        readonly subscript: Expr
      }
    /**
     * The expression substituted for a variable of an instantiated module. These variables are
     * numbered from 0, separately from the variables of the root module.
     */
    | { readonly kind: 'Mapped'; readonly variable: number; readonly body: Expr }
    /**
     * `ENABLED body`. `mapped` lists the variables of the enclosing module that an INSTANCE
     * replaces with expressions (see `Mapped`).
     */
    | { readonly kind: 'Enabled'; readonly body: Expr; readonly mapped: readonly number[] }
    | { readonly kind: 'Always' | 'Eventually'; readonly body: Expr }
    | { readonly kind: 'LeadsTo'; readonly left: Expr; readonly right: Expr }
    | {
        readonly kind: 'WeakFairness' | 'StrongFairness'
        readonly subscript: Expr
        readonly action: Expr
        /**
         * The variables of the enclosing module that an INSTANCE replaces with expressions. The
         * implicit ENABLED in WF and SF needs them.
         */
        readonly mapped: readonly number[]
      }
    /**
     * A TLA+ construct that the model checker does not support, described by `what`. It causes an
     * error only if it is used.
     */
    | { readonly kind: 'Unsupported'; readonly what: string }
  )

/**
 * The name of an operator that the model checker implements natively, from either the language or a
 * standard module. Synonyms are normalized to one spelling: `/=` becomes `#`, `\leq` and `=<`
 * become `<=`, `\union` becomes `\cup`, and so on.
 */
export type Builtin = string

export interface NamedExpr {
  readonly name: string
  readonly expr: Expr
}

/**
 * A specification with all names resolved and its configuration file applied, ready to be compiled.
 */
export interface Specification {
  /** The name of the root module. */
  readonly module: string
  readonly variables: readonly { readonly name: string; readonly span: Span }[]
  readonly constants: readonly {
    readonly name: string
    readonly value: ConfigValue
    readonly span: Span
  }[]
  readonly init: Expr
  readonly next: Expr
  /** The INVARIANT formulas, followed by the P of each PROPERTY conjunct of the form `[]P`. */
  readonly invariants: readonly NamedExpr[]
  /** The PROPERTY conjuncts of the form `[][A]_v`. Each `expr` is the action `[A]_v`. */
  readonly actionProperties: readonly NamedExpr[]
  /**
   * The PROPERTY conjuncts that are state predicates, which must hold in every initial state. A
   * conjunct `[]P` with a state predicate P goes in `invariants`.
   */
  readonly initialPredicates: readonly NamedExpr[]
  /** The remaining PROPERTY conjuncts, which are checked on infinite behaviors. */
  readonly temporalProperties: readonly NamedExpr[]
  /** The names of the properties whose temporal conjuncts were skipped at the caller's request. */
  readonly leftOut: readonly string[]
  readonly constraints: readonly NamedExpr[]
  readonly actionConstraints: readonly NamedExpr[]
  readonly view: Expr | undefined
  readonly symmetry: Expr | undefined
  readonly assumptions: readonly Expr[]
  /** Formulas that are checked after a search finishes without a violation. */
  readonly postconditions: readonly NamedExpr[]
  readonly checkDeadlock: boolean
  /** The liveness conjuncts of SPECIFICATION, such as WF and SF, which temporal checks assume. */
  readonly fairness: readonly Expr[]
  /**
   * Warnings that do not prevent model checking, such as one about an unused fairness condition.
   */
  readonly notices: readonly Diagnostic[]
  /** The definitions visible in the root module, by name, with replacements applied. */
  readonly definitions: ReadonlyMap<string, OperatorDefinition>
  /** The source text of each module and of the configuration file, by file name. */
  readonly sources: ReadonlyMap<string, string>
}
