/**
 * Computes and checks the levels of expressions: 0 for constant, 1 for state, 2 for action and 3
 * for temporal (Specifying Systems, §17.2).
 */
import type { Span } from '../syntax/Span.ts'
import { reject } from './Context.ts'
import type { Argument, Expr, Level } from './Ir.ts'

const names = ['constant', 'state', 'action', 'temporal'] as const

export const levelName = (level: Level): string => names[level]

export const levelOf = (argument: Argument): Level => {
  switch (argument.kind) {
    case 'Lambda':
      return argument.body.level
    case 'DefinitionRef':
      return argument.definition.level
    case 'BuiltinRef':
    case 'BinderRef':
      return 0
    default:
      return argument.level
  }
}

const operatorKinds: ReadonlySet<string> = new Set([
  'Lambda',
  'DefinitionRef',
  'BuiltinRef',
  'BinderRef',
])

/** Returns true if an argument is an expression rather than an operator. */
export const isExpr = (argument: Argument): argument is Expr => !operatorKinds.has(argument.kind)

export const maxLevel = (levels: readonly Level[]): Level =>
  levels.reduce<Level>((max, level) => (level > max ? level : max), 0)

export const levelOfAll = (args: readonly Argument[]): Level => maxLevel(args.map(levelOf))

/**
 * Returns `expr` if its level is at most `max`, and otherwise throws a TlaError. For example, this
 * check rejects priming a primed variable.
 *
 * @param where the subject of the error message, such as "INVARIANT TypeOK"
 */
export const checkLevel = (expr: Expr, max: Level, where: string, span: Span = expr.span): Expr =>
  expr.level <= max
    ? expr
    : reject(
        'TLA110',
        `${where} has ${levelName(expr.level)} level, but the highest level allowed is ${levelName(max)}.`,
        span,
      )
