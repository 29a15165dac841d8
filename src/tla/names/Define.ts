/** Resolves the body of each definition once, on demand. */
import { bindBounds } from './Binding.ts'
import type { ResolverContext } from './Context.ts'
import type { Binder, QuantifierBound, Expr } from './Ir.ts'
import { levelOfAll } from './Levels.ts'
import { mentions } from './Mentions.ts'
import { bind, bindAll } from './Scope.ts'
import type { Env, DefinitionItem } from './Scope.ts'
import { reject } from '../syntax/Diagnostic.ts'

/** Resolves a function definition `f[x \in S] == e`, where `e` may refer to `f`. */
const functionBody = (
  unit: Extract<DefinitionItem['unit'], { kind: 'FunctionDefinition' }>,
  env: Env,
  context: ResolverContext,
): Expr => {
  const self: Binder = { name: unit.name.text, arity: 0 }
  const { bounds, env: inner } = bindBounds(unit.bounds, env, context)
  const body = context.resolve(unit.body, bind(inner, self.name, { kind: 'Binder', binder: self }))
  const level = levelOfAll([...bounds.map((b: QuantifierBound) => b.domain), body])
  const common = { kind: 'Function', bounds, body, level, span: unit.span } as const
  return mentions(body, self) ? { ...common, self } : common
}

const bodyOf = (item: DefinitionItem, context: ResolverContext): Expr => {
  const { unit, env, definition } = item
  if (unit.kind === 'FunctionDefinition') return functionBody(unit, env, context)
  const own = definition.params.slice(definition.params.length - unit.params.length)
  return context.resolve(unit.body, bindAll(env, own))
}

/**
 * Resolves the body of a definition if it has not been resolved yet.
 *
 * A recursive definition is used before its level is known. If the level turns out to be higher
 * than assumed, the definition is added to `context.raisedLevels`, and the caller must run another
 * pass.
 */
export const force = (item: DefinitionItem, context: ResolverContext): void => {
  const { definition, unit } = item
  if (item.state === 'resolved') return
  if (item.state === 'resolving') {
    // Only an operator that is used before its definition needs RECURSIVE: one per cycle.
    const cycle = context.resolving.slice(context.resolving.indexOf(definition))
    if (!cycle.some(({ recursive }) => recursive))
      reject(
        'TLA112',
        `\`${definition.name}\` depends on itself. In a replacement \`X <- Y\` in the configuration file, Y must not use X.`,
        unit.name.span,
      )
    item.usedRecursively = true
    return
  }
  item.state = 'resolving'
  context.resolving.push(definition)
  const body = bodyOf(item, context)
  context.resolving.pop()
  definition.body = body
  if (item.usedRecursively && body.level > definition.level) {
    context.levels.set(unit, body.level)
    context.raisedLevels.add(unit)
  }
  definition.level = body.level > definition.level ? body.level : definition.level
  item.state = 'resolved'
  item.letDefinitions?.push(definition)
}
