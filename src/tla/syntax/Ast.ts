/**
 * The abstract syntax tree (AST) of a module, before name resolution. Operator synonyms are
 * normalized, chains of conjunctions and disjunctions are flattened, and parentheses, labels and
 * proofs are dropped. The AST does not depend on tree-sitter.
 */
import type { Span } from './Span.ts'

export interface Name {
  readonly text: string
  readonly span: Span
}

/** A parameter or a declared operator, such as `x` (arity 0), `F(_, _)` or `_ + _`. */
export interface Parameter extends Name {
  readonly arity: number
}

/** One group of bound variables: `x, y \in S` or `<<x, y>> \in S`. */
export interface BoundSyntax {
  readonly names: readonly Name[]
  readonly tuple: boolean
  readonly domain: Syntax
}

export interface LambdaSyntax {
  readonly kind: 'Lambda'
  readonly params: readonly Name[]
  readonly body: Syntax
  readonly span: Span
}

/** An argument that can only be an operator, such as `+` or `LAMBDA x : x`. */
export type OperatorSyntax =
  LambdaSyntax | { readonly kind: 'Symbol'; readonly name: string; readonly span: Span }

export type ArgumentSyntax = Syntax | OperatorSyntax

/** The qualifier `I!` or `I(x)!` before a name. */
export interface Qualifier extends Name {
  readonly args: readonly ArgumentSyntax[]
}

export interface ExceptSyntax {
  readonly path: readonly (
    | { readonly kind: 'Field'; readonly field: string }
    | { readonly kind: 'Index'; readonly args: readonly Syntax[]; readonly span: Span }
  )[]
  readonly value: Syntax
  readonly span: Span
}

export type FieldSyntax = readonly [Name, Syntax]

/** Describes the unsupported subexpression references in error messages. */
export const UNSUPPORTED_SUBEXPRESSION =
  'a subexpression reference other than `A!:` or an operand position such as `A!1`'

interface SyntaxBase {
  readonly span: Span
  /**
   * The number of enclosing single-item bulleted lists. The AST drops these lists, but a positional
   * reference such as `A!1` must still count them.
   */
  readonly bullets?: number
}

/** An expression. */
export type Syntax = SyntaxBase &
  (
    | { readonly kind: 'Number'; readonly value: number }
    | { readonly kind: 'String'; readonly value: string }
    | { readonly kind: 'Boolean'; readonly value: boolean }
    /**
     * A name or an operator application. For an infix application such as `a + b`, `name` is `+`.
     */
    | {
        readonly kind: 'Reference'
        readonly path: readonly Qualifier[]
        readonly name: string
        readonly args: readonly ArgumentSyntax[]
      }
    /** A subexpression reference. `positions` is [2, 1] for `A!2!1` and empty for `A!:`. */
    | {
        readonly kind: 'Part'
        readonly path: readonly Qualifier[]
        readonly positions: readonly number[]
      }
    | { readonly kind: 'At' }
    | {
        readonly kind: 'And' | 'Or' | 'Product'
        readonly items: readonly Syntax[]
        readonly isList?: true
      }
    | { readonly kind: 'FunctionApply'; readonly fn: Syntax; readonly args: readonly Syntax[] }
    | { readonly kind: 'Field'; readonly record: Syntax; readonly field: string }
    | {
        readonly kind: 'Exists' | 'Forall' | 'Function'
        readonly bounds: readonly BoundSyntax[]
        readonly body: Syntax
      }
    | { readonly kind: 'Choose' | 'SetFilter'; readonly bound: BoundSyntax; readonly body: Syntax }
    | { readonly kind: 'SetMap'; readonly bounds: readonly BoundSyntax[]; readonly body: Syntax }
    | { readonly kind: 'FunctionSet'; readonly domain: Syntax; readonly range: Syntax }
    | { readonly kind: 'Record' | 'RecordSet'; readonly fields: readonly FieldSyntax[] }
    | { readonly kind: 'Except'; readonly base: Syntax; readonly clauses: readonly ExceptSyntax[] }
    | { readonly kind: 'Tuple' | 'SetEnum'; readonly items: readonly Syntax[] }
    | {
        readonly kind: 'BoxAction' | 'AngleAction' | 'WeakFairness' | 'StrongFairness'
        readonly action: Syntax
        readonly subscript: Syntax
      }
    | {
        readonly kind: 'If'
        readonly test: Syntax
        readonly then: Syntax
        readonly otherwise: Syntax
      }
    | {
        readonly kind: 'Case'
        readonly arms: readonly { readonly guard: Syntax; readonly value: Syntax }[]
        readonly otherwise: Syntax | undefined
      }
    | { readonly kind: 'Let'; readonly units: readonly ModuleUnit[]; readonly body: Syntax }
    /**
     * A TLA+ construct that the model checker does not support. It causes an error only if used.
     */
    | { readonly kind: 'Unsupported'; readonly what: string }
  )

export interface InstanceSyntax {
  readonly module: Name
  readonly substitutions: readonly (readonly [Name, ArgumentSyntax])[]
}

/** A declaration, definition or other top-level element of a module, or a definition in a LET. */
export type ModuleUnit = { readonly span: Span } & (
  | { readonly kind: 'Variables'; readonly names: readonly Name[] }
  | { readonly kind: 'Constants'; readonly params: readonly Parameter[] }
  | { readonly kind: 'Recursive'; readonly params: readonly Parameter[] }
  | {
      readonly kind: 'Operator'
      readonly name: Name
      readonly params: readonly Parameter[]
      readonly body: Syntax
      readonly local: boolean
    }
  /** `f[x \in S] == e` */
  | {
      readonly kind: 'FunctionDefinition'
      readonly name: Name
      readonly bounds: readonly BoundSyntax[]
      readonly body: Syntax
      readonly local: boolean
    }
  /** `INSTANCE M`, `I == INSTANCE M` or `I(x) == INSTANCE M` */
  | {
      readonly kind: 'Instance'
      readonly name: Name | undefined
      readonly params: readonly Parameter[]
      readonly instance: InstanceSyntax
      readonly local: boolean
    }
  | { readonly kind: 'Assume'; readonly name: Name | undefined; readonly body: Syntax }
  /** A named theorem, which can be used as an operator. Unnamed theorems are dropped. */
  | { readonly kind: 'Theorem'; readonly name: Name; readonly body: Syntax }
  | { readonly kind: 'Module'; readonly module: ModuleSyntax }
)

export interface ModuleSyntax {
  readonly name: Name
  readonly file: string
  readonly extends: readonly Name[]
  readonly units: readonly ModuleUnit[]
}
