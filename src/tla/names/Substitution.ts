import type { ArgumentSyntax, Name, ModuleUnit } from '../syntax/Ast.ts'
import { bindAll, find } from './Scope.ts'
import type { ScopeEntry, Env, Instantiation } from './Scope.ts'
import { reject } from '../syntax/Diagnostic.ts'

type InstanceUnit = Extract<ModuleUnit, { kind: 'Instance' }>

export interface Substitution {
  readonly substitute: NonNullable<Instantiation['substitute']>
  /** Returns the names on the left of `<-` that the instantiated module does not declare. */
  readonly unused: () => readonly Name[]
}

/**
 * If the `e` in `WITH x <- e` simply names a constant, a variable or a name that the configuration
 * file replaces, returns its scope entry. Returns undefined for any other `e`, which must be
 * resolved at each use.
 */
const direct = (argument: ArgumentSyntax, env: Env): ScopeEntry | undefined => {
  if (argument.kind !== 'Reference' || argument.path.length + argument.args.length > 0)
    return undefined
  const entry = find(env, argument.name)
  return entry?.kind === 'Constant' || entry?.kind === 'Variable' || entry?.kind === 'Replaced'
    ? entry
    : undefined
}

/**
 * Builds the substitution for `INSTANCE M WITH a <- e`. A constant or variable `x` of M that WITH
 * does not mention gets the implicit substitution `x <- x`.
 */
export const substitution = (unit: InstanceUnit, env: Env, inLet: boolean): Substitution => {
  const { captured, parameters: enclosing } = env.scope.instantiation
  const depth = inLet ? env.parameters.length : captured.length + enclosing.length
  const given = new Map(unit.instance.substitutions.map(([name, value]) => [name.text, value]))
  const used = new Set<string>()
  /**
   * The outer variables that a variable of the instantiated module already aliases. If two of its
   * variables map to the same outer variable, ENABLED must still treat them as distinct, so only
   * the first becomes an alias.
   */
  const taken = new Set<ScopeEntry>()
  const outer: Extract<ScopeEntry, { kind: 'Substituted' }>['env'] = (parameters) => {
    const own = parameters.slice(depth, depth + unit.params.length)
    return bindAll({ ...env, parameters: parameters.slice(0, depth) }, own)
  }
  const implicit = (name: Name): ArgumentSyntax => {
    const { module } = unit.instance
    const isParameter = unit.params.some((p) => p.text === name.text)
    if (!isParameter && find(env, name.text) === undefined)
      reject(
        'TLA109',
        `Module ${module.text} declares \`${name.text}\`, which is not defined here. Add a substitution: \`INSTANCE ${module.text} WITH ${name.text} <- ...\`.`,
        module.span,
      )
    return { kind: 'Reference', path: [], name: name.text, args: [], span: module.span }
  }
  const substitute: Substitution['substitute'] = (name, arity) => {
    used.add(name.text)
    const argument = given.get(name.text) ?? implicit(name)
    const directEntry = unit.params.length > 0 ? undefined : direct(argument, env)
    if (directEntry === undefined || taken.has(directEntry))
      return { kind: 'Substituted', argument, arity, env: outer }
    if (directEntry.kind === 'Variable') taken.add(directEntry)
    return directEntry
  }
  const unused = (): readonly Name[] =>
    unit.instance.substitutions.map(([name]) => name).filter((name) => !used.has(name.text))
  return { substitute, unused }
}
