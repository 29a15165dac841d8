/** Resolves applications of built-in operators, checking and computing their levels. */
import type { Span } from '../syntax/Span.ts'
import type { Argument, Expr } from './Ir.ts'
import { checkLevel, levelOfAll, maxLevel } from './Levels.ts'
import type { Env } from './Scope.ts'
import type { StandardOperator } from './Standard.ts'
import { isExpr } from '../compile/Walk.ts'
import { reject } from '../syntax/Diagnostic.ts'

type Special = (args: readonly Expr[], span: Span, env: Env) => Expr

const first = (args: readonly Expr[], span: Span): Expr =>
  args[0] ?? reject('TLA103', 'Missing argument.', span)

const second = (args: readonly Expr[], span: Span): Expr =>
  args[1] ?? reject('TLA103', 'Missing second argument.', span)

const always: Special = (args, span) => {
  const body = first(args, span)
  if (body.level === 2 && body.kind !== 'BoxAction')
    reject('TLA111', '`[]` can be applied to an action only in the form `[][A]_v`.', span)
  return { kind: 'Always', body, level: 3, span }
}

const eventually: Special = (args, span) => {
  const body = first(args, span)
  if (body.level === 2 && body.kind !== 'AngleAction')
    reject('TLA111', '`<>` can be applied to an action only in the form `<><<A>>_v`.', span)
  return { kind: 'Eventually', body, level: 3, span }
}

const junction =
  (kind: 'And' | 'Or'): Special =>
  (items, span) => ({ kind, items, level: levelOfAll(items), span })

/** The operators that have their own node kind in the intermediate representation. */
const special: ReadonlyMap<string, Special> = new Map<string, Special>([
  [
    "'",
    (args, span) => ({
      kind: 'Prime',
      body: checkLevel(first(args, span), 1, "The operand of `'`"),
      level: 2,
      span,
    }),
  ],
  [
    'UNCHANGED',
    (args, span) => ({
      kind: 'Unchanged',
      body: checkLevel(first(args, span), 1, 'The operand of `UNCHANGED`'),
      level: 2,
      span,
    }),
  ],
  [
    'ENABLED',
    (args, span, env) => ({
      kind: 'Enabled',
      mapped: env.scope.instantiation.mapped,
      body: checkLevel(first(args, span), 2, 'The operand of `ENABLED`'),
      level: 1,
      span,
    }),
  ],
  ['[]', always],
  ['<>', eventually],
  [
    '~>',
    (args, span) => ({
      kind: 'LeadsTo',
      left: first(args, span),
      right: second(args, span),
      level: 3,
      span,
    }),
  ],
  ['/\\', junction('And')],
  ['\\/', junction('Or')],
  ['\\X', (items, span) => ({ kind: 'Product', items, level: levelOfAll(items), span })],
])

/**
 * Returns the expression that applies a built-in operator. The caller must already have checked the
 * number and arities of `args`.
 */
export const applyBuiltin = (
  operator: StandardOperator,
  args: readonly Argument[],
  span: Span,
  env: Env,
): Expr => {
  const node = special.get(operator.name)
  return node === undefined
    ? {
        kind: 'Builtin',
        operator: operator.name,
        args,
        level: maxLevel([operator.level, levelOfAll(args)]),
        span,
      }
    : node(args.filter(isExpr), span, env)
}
