import type { Name } from '../syntax/Ast.ts'
import type { ResolverContext, ConstantSetting } from './Context.ts'
import type { ScopeEntry, ModuleScope } from './Scope.ts'
import { reject } from '../syntax/Diagnostic.ts'

const arityOf = (entry: ScopeEntry): number => {
  switch (entry.kind) {
    case 'Definition':
      return entry.item.definition.params.length
    case 'Builtin':
      return entry.operator.params.length
    case 'Unassigned':
      return entry.arity
    default:
      return 0
  }
}

/**
 * Returns the entry that results from applying a setting from the configuration file to `entry`.
 */
const applySetting = (
  setting: ConstantSetting,
  name: Name,
  entry: ScopeEntry,
  context: ResolverContext,
): ScopeEntry => {
  if (entry.kind === 'Constant' || entry.kind === 'Replaced') return entry
  context.applied.add(setting)
  if (setting.kind === 'Replacement') return { kind: 'Replaced', target: setting.target }
  if (arityOf(entry) > 0)
    reject(
      'CFG105',
      `\`${name.text}\` takes arguments, so it cannot be assigned a value with \`=\`. Use \`${name.text} <- Operator\`.`,
      setting.name.span,
    )
  context.constants.push({ name: name.text, value: setting.value, span: name.span })
  return { kind: 'Constant', index: context.constants.length - 1 }
}

/**
 * Returns the entry for `name` after applying any `C = v` or `X <- Y` from the configuration file.
 * These settings apply to the constants and definitions of the root module and the modules that it
 * extends. As in TLC, they apply to built-in operators in every module.
 */
export const applyRootSetting = (
  scope: ModuleScope,
  name: Name,
  entry: ScopeEntry,
  context: ResolverContext,
): ScopeEntry => {
  const isRoot = scope.instantiation.substitute === undefined || entry.kind === 'Builtin'
  const setting = isRoot ? context.settings.root.get(name.text) : undefined
  return setting === undefined ? entry : applySetting(setting, name, entry, context)
}

/**
 * Applies a module-specific setting, `X <- [M] Y` or `X = [M] v`. Returns the entry that module M
 * uses for `X`, or undefined if there is no such setting.
 */
export const applyModuleSetting = (
  scope: ModuleScope,
  name: Name,
  entry: ScopeEntry,
  context: ResolverContext,
): ScopeEntry | undefined => {
  const setting = context.settings.modules.get(scope.name)?.get(name.text)
  return setting === undefined ? undefined : applySetting(setting, name, entry, context)
}
