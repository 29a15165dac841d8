/** Creates the binders for parameters and quantified variables. */
import type { BoundSyntax, Name, Parameter } from '../syntax/Ast.ts'
import type { ResolverContext } from './Context.ts'
import type { Binder, QuantifierBound } from './Ir.ts'
import { bindAll, findSlot } from './Scope.ts'
import type { Env } from './Scope.ts'
import { reject } from '../syntax/Diagnostic.ts'

/** Throws a TlaError if `name` is already in scope, because TLA+ does not allow shadowing. */
export const checkNotShadowing = (name: Name, env: Env): void => {
  const slot = findSlot(env, name.text)
  if (slot !== undefined && !slot.overridable)
    reject(
      'TLA102',
      `\`${name.text}\` is already defined. TLA+ does not allow shadowing, so choose another name.`,
      name.span,
    )
}

/** Creates the binder for a parameter. Throws a TlaError if its name is already in scope. */
export const binderOf = (parameter: Name & Partial<Parameter>, env: Env): Binder => {
  checkNotShadowing(parameter, env)
  return { name: parameter.text, arity: parameter.arity ?? 0 }
}

/** Creates a binder for each parameter. Throws a TlaError for a duplicate or shadowing name. */
export const bindersOf = (
  parameters: readonly (Name & Partial<Parameter>)[],
  env: Env,
): readonly Binder[] => {
  const seen = new Set<string>()
  return parameters.map((p) => {
    if (seen.has(p.text)) reject('TLA102', `Duplicate name \`${p.text}\`.`, p.span)
    seen.add(p.text)
    return binderOf(p, env)
  })
}

/**
 * Resolves the bounds of a quantifier and returns them with the environment for its body. None of
 * the bound names are in scope in any domain, so `y` cannot range over a set that depends on an
 * earlier `x`.
 */
export const bindBounds = (
  bounds: readonly BoundSyntax[],
  env: Env,
  context: ResolverContext,
): { readonly bounds: readonly QuantifierBound[]; readonly env: Env } => {
  const names = bindersOf(
    bounds.flatMap((b) => b.names),
    env,
  )
  let taken = 0
  const resolved = bounds.map(({ names: { length }, tuple, domain }): QuantifierBound => {
    const binders = names.slice(taken, taken + length)
    taken += length
    return { binders, tuple, domain: context.resolve(domain, env) }
  })
  return { bounds: resolved, env: bindAll(env, names) }
}
