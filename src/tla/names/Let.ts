/**
 * Resolves LET expressions. Each definition, which may be a named INSTANCE, is visible in the later
 * definitions and in the body.
 */
import type { Syntax, ModuleUnit } from '../syntax/Ast.ts'
import { checkNotShadowing } from './Binding.ts'
import type { ResolverContext } from './Context.ts'
import { checkArity, instantiate, createItem } from './Declare.ts'
import type { DefinitionUnit } from './Declare.ts'
import type { OperatorDefinition, Expr } from './Ir.ts'
import { levelOfAll } from './Levels.ts'
import { bind } from './Scope.ts'
import type { Env, DefinitionItem } from './Scope.ts'
import { reject } from '../syntax/Diagnostic.ts'

const isDefinition = (unit: ModuleUnit): unit is DefinitionUnit =>
  unit.kind === 'Operator' || unit.kind === 'FunctionDefinition'

/**
 * Binds the operators of a RECURSIVE declaration, so that they can be used before their
 * definitions.
 */
const declareRecursive = (
  unit: Extract<ModuleUnit, { kind: 'Recursive' }>,
  units: readonly ModuleUnit[],
  recursiveItems: Map<ModuleUnit, DefinitionItem>,
  env: Env,
  context: ResolverContext,
): Env =>
  unit.params.reduce((inner, param) => {
    const target = units.filter(isDefinition).find((u) => u.name.text === param.text)
    if (target === undefined)
      return reject(
        'TLA108',
        `\`${param.text}\` is declared RECURSIVE but never defined.`,
        param.span,
      )
    checkArity(target, param)
    checkNotShadowing(param, inner)
    const item = createItem(target, inner, undefined, true, context)
    recursiveItems.set(target, item)
    return bind(inner, param.text, { kind: 'Definition', item })
  }, env)

/** Resolves the definitions and the body of a LET. The result has the level of the body. */
export const resolveLet = (
  syntax: Extract<Syntax, { kind: 'Let' }>,
  env: Env,
  context: ResolverContext,
): Expr => {
  const definitions: OperatorDefinition[] = []
  const recursiveItems = new Map<ModuleUnit, DefinitionItem>()
  const items: DefinitionItem[] = []
  let inner: Env = { ...env, letDefinitions: definitions }
  for (const unit of syntax.units) {
    if (unit.kind === 'Recursive')
      inner = declareRecursive(unit, syntax.units, recursiveItems, inner, context)
    else if (unit.kind === 'Instance' && unit.name !== undefined) {
      checkNotShadowing(unit.name, inner)
      inner = bind(inner, unit.name.text, instantiate(unit, inner, true, context))
    } else if (isDefinition(unit)) {
      const known = recursiveItems.get(unit)
      if (known === undefined) checkNotShadowing(unit.name, inner)
      const item = known ?? createItem(unit, inner, undefined, false, context)
      if (known !== undefined) known.env = inner
      else inner = bind(inner, unit.name.text, { kind: 'Definition', item })
      items.push(item)
    }
  }
  for (const item of items) context.force(item)
  const body = context.resolve(syntax.body, { ...inner, letDefinitions: env.letDefinitions })
  const level = levelOfAll([body])
  return { kind: 'Let', definitions, body, level, span: syntax.span }
}
