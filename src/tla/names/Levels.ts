/**
 * Computes and checks the levels of expressions: 0 for constant, 1 for state, 2 for action and 3
 * for temporal (Specifying Systems, §17.2).
 */
import type { Argument, Expr, Level } from './Ir.ts'
import { reject } from '../syntax/Diagnostic.ts'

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

export const maxLevel = (levels: readonly Level[]): Level =>
  levels.reduce<Level>((max, level) => (level > max ? level : max), 0)

export const levelOfAll = (args: readonly Argument[]): Level => maxLevel(args.map(levelOf))

/**
 * Returns `expr` if its level is at most `max`, and otherwise throws a TlaError. For example, this
 * check rejects priming a primed variable.
 *
 * @param where the subject of the error message, such as "INVARIANT TypeOK"
 */
export const checkLevel = (expr: Expr, max: Level, where: string): Expr =>
  expr.level <= max
    ? expr
    : reject(
        'TLA110',
        `${where} has ${levelName(expr.level)} level, but the highest level allowed is ${levelName(max)}.`,
        expr.span,
      )
