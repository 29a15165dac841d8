/** Builds the symbol table of a module. The bodies of definitions are resolved later. */
import type { ModuleSyntax, Name, Parameter, ModuleUnit } from '../syntax/Ast.ts'
import { bindersOf } from './Binding.ts'
import type { ResolverContext } from './Context.ts'
import { applyRootSetting, applyModuleSetting } from './ApplySettings.ts'
import type { OperatorDefinition } from './Ir.ts'
import { substitution } from './Substitution.ts'
import type {
  Env,
  ScopeEntry,
  InstanceEntry,
  Instantiation,
  DefinitionItem,
  ModuleScope,
  Slot,
} from './Scope.ts'
import { nativeOperator, standardModules } from './Standard.ts'
import type { StandardModule } from './Standard.ts'
import { plural, reject } from '../syntax/Diagnostic.ts'

export type DefinitionUnit = Extract<ModuleUnit, { kind: 'Operator' | 'FunctionDefinition' }>
type InstanceUnit = Extract<ModuleUnit, { kind: 'Instance' }>

/**
 * Returns true for the same definition, or for identical definitions in different modules. SANY,
 * the standard TLA+ parser, also accepts such duplicates.
 */
const isSameDefinition = (a: DefinitionItem, b: DefinitionItem): boolean => {
  const text = ({ unit }: DefinitionItem): string =>
    JSON.stringify(unit, (key, value: unknown) =>
      ['span', 'bullets', 'isList'].includes(key) ? undefined : value,
    )
  return a.unit === b.unit || (a.definition.module !== b.definition.module && text(a) === text(b))
}

/**
 * Returns true if two entries have the same meaning, as when a module is imported along two paths.
 */
const isSameEntry = (a: ScopeEntry, b: ScopeEntry): boolean =>
  a === b ||
  (a.kind === 'Builtin' && b.kind === 'Builtin' && a.operator === b.operator) ||
  (a.kind === 'Definition' && b.kind === 'Definition' && isSameDefinition(a.item, b.item)) ||
  (a.kind === 'Replaced' && b.kind === 'Replaced' && a.target === b.target) ||
  (a.kind === 'Constant' && b.kind === 'Constant' && a.index === b.index)

const add = (scope: ModuleScope, name: Name, slot: Slot): void => {
  const known = scope.slots.get(name.text)
  if (known === undefined || (known.overridable && !slot.overridable))
    scope.slots.set(name.text, slot)
  else if (!slot.overridable && !isSameEntry(known.entry, slot.entry))
    reject('TLA102', `\`${name.text}\` is defined twice in module ${scope.name}.`, name.span)
}

const newScope = (
  name: string,
  instantiation: Instantiation,
  outer: Env | undefined,
): ModuleScope => ({
  name,
  instantiation,
  slots: new Map(),
  overrides: new Map(),
  modules: new Map(),
  outer,
})

/** Returns the environment for the unit at position `order` in a module. */
const envAt = (scope: ModuleScope, order: number): Env => ({
  scope,
  order,
  locals: undefined,
  parameters: scope.instantiation.captured,
  at: undefined,
  letDefinitions: scope.instantiation.letDefinitions,
})

/** Creates a definition whose body is resolved on first use. */
export const createItem = (
  unit: DefinitionUnit,
  env: Env,
  instantiation: Instantiation | undefined,
  recursive: boolean,
  context: ResolverContext,
): DefinitionItem => {
  const prefix = (instantiation?.parameters ?? []).map(({ text, arity }) => ({ name: text, arity }))
  const own = unit.kind === 'Operator' ? bindersOf(unit.params, env) : []
  const definition: OperatorDefinition = {
    name: unit.name.text,
    params: [...prefix, ...own],
    body: {
      kind: 'Unsupported',
      what: 'a definition that has not been resolved yet',
      level: 0,
      span: unit.span,
    },
    recursive,
    level: context.levels.get(unit) ?? 0,
    module: env.scope.name,
    span: unit.span,
  }
  return {
    unit,
    definition,
    instantiation,
    env: { ...env, parameters: [...env.parameters, ...prefix] },
    letDefinitions: env.letDefinitions,
    state: 'unresolved',
    usedRecursively: false,
  }
}

/** Throws a TlaError if the arity of a definition differs from its RECURSIVE declaration. */
export const checkArity = (unit: DefinitionUnit, declaration: Parameter): void => {
  const takes = unit.kind === 'Operator' ? unit.params.length : 0
  if (takes !== declaration.arity)
    reject(
      'TLA103',
      `RECURSIVE declares \`${declaration.text}\` with ${plural(declaration.arity, 'parameter')}, but its definition has ${String(takes)}.`,
      unit.name.span,
    )
}

/** The context for declaring the unit at position `order` in a module. */
interface UnitContext {
  readonly scope: ModuleScope
  readonly order: number
  readonly recursiveItems: Map<ModuleUnit, DefinitionItem>
  readonly units: readonly ModuleUnit[]
  readonly context: ResolverContext
}

/** Adds a definition to the module's scope, after applying any setting for its name. */
const enter = (site: UnitContext, name: Name, entry: ScopeEntry, local: boolean): void => {
  const { scope, order, context } = site
  const found =
    applyModuleSetting(scope, name, entry, context) ?? applyRootSetting(scope, name, entry, context)
  add(scope, name, { entry: found, order, local, overridable: false, isDeclaration: false })
}

const declareParameter = (
  site: UnitContext,
  parameter: Name & { readonly arity: number },
  unit: ModuleUnit,
): void => {
  const { scope, order, context } = site
  const { substitute } = scope.instantiation
  const fresh = (): ScopeEntry => {
    if (unit.kind !== 'Variables')
      return { kind: 'Unassigned', name: parameter, arity: parameter.arity }
    context.variables.push({ name: parameter.text, span: parameter.span })
    return { kind: 'Variable', index: context.variables.length - 1 }
  }
  if (scope.slots.has(parameter.text))
    reject('TLA102', `\`${parameter.text}\` is declared twice.`, parameter.span)
  const numbered = (entry: ScopeEntry): ScopeEntry => {
    if (unit.kind !== 'Variables' || entry.kind !== 'Substituted') return entry
    const variable = context.mapped.push(parameter) - 1
    scope.instantiation.mapped.push(variable)
    return { ...entry, variable }
  }
  const entry =
    substitute === undefined ? fresh() : numbered(substitute(parameter, parameter.arity))
  const found =
    applyModuleSetting(scope, parameter, entry, context) ??
    applyRootSetting(scope, parameter, entry, context)
  add(scope, parameter, {
    entry: found,
    order,
    local: false,
    overridable: false,
    isDeclaration: true,
  })
}

const declareRecursive = (site: UnitContext, parameter: Parameter): void => {
  const { scope, order, context } = site
  const index = site.units.findIndex(
    (u) =>
      (u.kind === 'Operator' || u.kind === 'FunctionDefinition') && u.name.text === parameter.text,
  )
  const unit = site.units[index]
  if (unit?.kind !== 'Operator' && unit?.kind !== 'FunctionDefinition')
    return reject(
      'TLA108',
      `\`${parameter.text}\` is declared RECURSIVE but never defined.`,
      parameter.span,
    )
  checkArity(unit, parameter)
  const item = createItem(unit, envAt(scope, order), scope.instantiation, true, context)
  item.env = { ...item.env, order: index + 1 }
  site.recursiveItems.set(unit, item)
  enter(site, parameter, { kind: 'Definition', item }, unit.local)
}

/**
 * Declares an operator or function definition. If `eager` is true, its body is resolved even if it
 * is never used, so that any errors in it are reported.
 */
const define = (site: UnitContext, unit: DefinitionUnit, eager = true): void => {
  const { scope, order, context } = site
  const arity = unit.kind === 'Operator' ? unit.params.length : 0
  const operator = nativeOperator(scope.name, unit.name.text, arity)
  if (operator !== undefined) {
    enter(site, unit.name, { kind: 'Builtin', operator }, unit.local)
    return
  }
  const known = site.recursiveItems.get(unit)
  const item = known ?? createItem(unit, envAt(scope, order), scope.instantiation, false, context)
  if (eager && scope.instantiation.letDefinitions === undefined) context.items.push(item)
  if (known === undefined) enter(site, unit.name, { kind: 'Definition', item }, unit.local)
}

/**
 * Imports the non-local names of the module `from`. Constants and variables are imported only if
 * `declarations` is true, which is the case for EXTENDS but not for INSTANCE.
 */
const importAll = (
  site: UnitContext,
  from: ModuleScope,
  local: boolean,
  at: Name,
  declarations: boolean,
): void => {
  const { scope, order, context } = site
  for (const [text, slot] of from.slots) {
    if (slot.local || (slot.isDeclaration && !declarations)) continue
    // Spreading `at` and `slot` would take a third of the time that a specification needs to load.
    const name = { text, span: at.span }
    const entry = applyRootSetting(scope, name, slot.entry, context)
    const inside = applyModuleSetting(scope, name, slot.entry, context)
    if (inside !== undefined) scope.overrides.set(text, inside)
    const { overridable, isDeclaration } = slot
    add(scope, name, { entry, order, local, overridable, isDeclaration })
  }
}

const instance = (site: UnitContext, unit: InstanceUnit): void => {
  const entry = instantiate(unit, envAt(site.scope, site.order), false, site.context)
  if (unit.name === undefined) importAll(site, entry.scope, unit.local, unit.instance.module, false)
  else enter(site, unit.name, entry, unit.local)
}

/**
 * Declares `ASSUME P` or `ASSUME Name == P`, which also defines `Name`. As in TLC, the assumptions
 * of an instantiated module are not checked.
 */
const assume = (site: UnitContext, unit: Extract<ModuleUnit, { kind: 'Assume' }>): void => {
  const { name, body, span } = unit
  if (site.scope.instantiation.substitute === undefined)
    site.context.assumptions.push({ body, env: envAt(site.scope, site.order) })
  if (name !== undefined)
    define(site, { kind: 'Operator', name, params: [], body, local: false, span })
}

const declareUnit = (site: UnitContext, unit: ModuleUnit): void => {
  switch (unit.kind) {
    case 'Variables':
      for (const name of unit.names) declareParameter(site, { ...name, arity: 0 }, unit)
      break
    case 'Constants':
      for (const param of unit.params) declareParameter(site, param, unit)
      break
    case 'Recursive':
      for (const param of unit.params) declareRecursive(site, param)
      break
    case 'Operator':
    case 'FunctionDefinition':
      define(site, unit)
      break
    case 'Instance':
      instance(site, unit)
      break
    case 'Assume':
      assume(site, unit)
      break
    case 'Theorem':
      define(site, { ...unit, kind: 'Operator', params: [], local: false }, false)
      break
    case 'Module':
      site.scope.modules.set(unit.module.name.text, unit.module)
  }
}

const standardScope = (
  module: StandardModule,
  instantiation: Instantiation,
  context: ResolverContext,
): ModuleScope => {
  const scope = newScope(module.name, instantiation, undefined)
  const span = { file: `${module.name}.tla`, line: 1, column: 1, endLine: 1, endColumn: 1 }
  for (const text of module.extends)
    for (const [name, slot] of scopeOf({ text, span }, instantiation, undefined, context).slots)
      add(
        scope,
        { text: name, span },
        { ...slot, overridable: slot.overridable || module.overridable },
      )
  for (const operator of module.operators.values()) {
    const name = { text: operator.name, span }
    const entry = applyRootSetting(scope, name, { kind: 'Builtin', operator }, context)
    add(scope, name, {
      entry,
      order: 0,
      local: false,
      overridable: module.overridable,
      isDeclaration: false,
    })
  }
  return scope
}

const checkNoCycle = (context: ResolverContext, module: ModuleSyntax, name: Name): void => {
  if (!context.declaring.includes(module)) return
  const chain = [...context.declaring, module].map((m) => m.name.text).join(' -> ')
  reject('TLA113', `Circular module dependency: ${chain}.`, name.span)
}

const moduleNotFound = (name: Name): never =>
  reject(
    'TLA114',
    `Cannot find module \`${name.text}\`: there is no file ${name.text}.tla and no built-in module with that name.`,
    name.span,
  )

/**
 * Returns the scope of the named module within an instantiation, declaring the module on first use.
 */
const scopeOf = (
  name: Name,
  instantiation: Instantiation,
  useEnv: Env | undefined,
  context: ResolverContext,
): ModuleScope => {
  const known = instantiation.scopes.get(name.text)
  if (known !== undefined) return known
  const inner = innerModule(useEnv, name.text)
  const parsed = inner?.module ?? context.findModule(name.text)
  const scope =
    parsed === undefined
      ? standardScope(
          standardModules.get(name.text) ?? moduleNotFound(name),
          instantiation,
          context,
        )
      : declareModule(parsed, name, instantiation, inner?.env, context)
  instantiation.scopes.set(name.text, scope)
  return scope
}

/**
 * Looks up a submodule of the current module or of an enclosing module. Returns undefined if none
 * has this name.
 */
const innerModule = (
  env: Env | undefined,
  name: string,
): { readonly module: ModuleSyntax; readonly env: Env } | undefined => {
  for (let at = env; at !== undefined; at = at.scope.outer) {
    const module = at.scope.modules.get(name)
    if (module !== undefined) return { module, env: { ...at, locals: undefined } }
  }
  return undefined
}

/** Declares the imports and units of a module in order, and returns its scope. */
export const declareModule = (
  module: ModuleSyntax,
  name: Name,
  instantiation: Instantiation,
  outer: Env | undefined,
  context: ResolverContext,
): ModuleScope => {
  checkNoCycle(context, module, name)
  context.declaring.push(module)
  const scope = newScope(module.name.text, instantiation, outer)
  const recursiveItems = new Map<ModuleUnit, DefinitionItem>()
  const siteAt = (order: number): UnitContext => ({
    scope,
    order,
    recursiveItems,
    units: module.units,
    context,
  })
  for (const extended of module.extends)
    importAll(siteAt(0), scopeOf(extended, instantiation, outer, context), false, extended, true)
  module.units.forEach((unit, i) => {
    declareUnit(siteAt(i + 1), unit)
  })
  context.declaring.pop()
  return scope
}

/**
 * Declares the module named by an INSTANCE, substituting for its constants and variables. Throws a
 * TlaError if WITH names a constant or variable that the module does not declare.
 */
export const instantiate = (
  unit: InstanceUnit,
  env: Env,
  inLet: boolean,
  context: ResolverContext,
): InstanceEntry => {
  const enclosing = env.scope.instantiation
  const { substitute, unused } = substitution(unit, env, inLet)
  const instantiation: Instantiation = {
    captured: inLet ? env.parameters : enclosing.captured,
    parameters: inLet ? unit.params : [...enclosing.parameters, ...unit.params],
    scopes: new Map(),
    substitute,
    mapped: [],
    letDefinitions: env.letDefinitions,
  }
  const scope = scopeOf(unit.instance.module, instantiation, env, context)
  const [undeclared] = unused()
  if (undeclared !== undefined)
    reject(
      'TLA109',
      `Module ${scope.name} does not declare a constant or variable \`${undeclared.text}\`.`,
      undeclared.span,
    )
  return { kind: 'Instance', scope, params: unit.params }
}
