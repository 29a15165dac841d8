/**
 * Collects the CONSTANTS section of a configuration file and checks it against the specification.
 */
import type { ModelConfig, ConfigValue } from '../syntax/Config.ts'
import type { Name } from '../syntax/Ast.ts'
import type { Diagnostic } from '../syntax/Diagnostic.ts'
import type { ResolverContext, ConstantSetting, ConstantSettings } from './Context.ts'
import type { ScopeEntry, ModuleScope } from './Scope.ts'
import { reject } from '../syntax/Diagnostic.ts'

const enter = (settings: Map<string, ConstantSetting>, setting: ConstantSetting): void => {
  const { name } = setting
  if (settings.has(name.text))
    reject('CFG102', `\`${name.text}\` is assigned or replaced more than once.`, name.span)
  settings.set(name.text, setting)
}

/**
 * Indexes the assignments and replacements by module and name. Throws a TlaError for a duplicate.
 */
export const settingsOf = (config: ModelConfig): ConstantSettings => {
  const root = new Map<string, ConstantSetting>()
  const modules = new Map<string, Map<string, ConstantSetting>>()
  const settingsFor = (module: Name | undefined): Map<string, ConstantSetting> => {
    if (module === undefined) return root
    const known = modules.get(module.text) ?? new Map<string, ConstantSetting>()
    modules.set(module.text, known)
    return known
  }
  for (const { name, module, value } of config.assignments)
    enter(settingsFor(module), { kind: 'Value', name, value })
  for (const { name, module, target } of config.replacements)
    enter(settingsFor(module), { kind: 'Replacement', name, target })
  return { root, modules }
}

const modelValues = (value: ConfigValue): readonly string[] => {
  if (value.kind === 'ModelValue') return [value.name]
  return value.kind === 'Set' ? value.items.flatMap(modelValues) : []
}

interface UnmatchedSetting {
  readonly kind: ConstantSetting['kind']
  readonly name: Name
  readonly message: string
}

/** Returns the settings that did not match any name in the specification. */
const unmatchedSettings = ({
  settings,
  applied,
  root,
}: ResolverContext): readonly UnmatchedSetting[] =>
  [[root().name, settings.root] as const, ...settings.modules].flatMap(([module, inModule]) =>
    [...inModule.values()]
      .filter((setting) => !applied.has(setting))
      .map(({ kind, name }) => {
        const verb = kind === 'Value' ? 'assigned a value' : 'replaced'
        const message = `\`${name.text}\` is ${verb}, but module ${module} neither declares nor defines it.`
        return { kind, name, message }
      }),
  )

/**
 * Returns a warning for each assignment to a name that the specification does not declare. TLC
 * accepts these assignments, although they are usually mistakes. Names that are used as model
 * values are exempt, because existing files combine `s1 = 1` with `Server = {s1, s2}`.
 */
export const unusedAssignmentNotices = (
  config: ModelConfig,
  context: ResolverContext,
): readonly Diagnostic[] => {
  const used = new Set(config.assignments.flatMap(({ value }) => modelValues(value)))
  return unmatchedSettings(context)
    .filter(({ kind, name }) => kind === 'Value' && !used.has(name.text))
    .map(({ name, message }) => ({ code: 'CFG902', message, span: name.span }))
}

const checkComplete = (config: ModelConfig, root: ModuleScope): void => {
  for (const { entry } of root.slots.values())
    if (entry.kind === 'Unassigned')
      reject(
        'TLA106',
        `The constant \`${entry.name.text}\` has no value. Add \`${entry.name.text} = ...\` or \`${entry.name.text} <- ...\` under CONSTANTS in ${config.file}.`,
        entry.name.span,
      )
}

/** Follows a chain of replacements and throws a TlaError if it returns to an earlier name. */
const checkReplacementCycle = (
  root: ModuleScope,
  visited: readonly string[],
  at: ScopeEntry | undefined,
): void => {
  if (at?.kind !== 'Replaced') return
  const { text, span } = at.target
  const chain = [...visited, text]
  if (visited.includes(text))
    reject(
      'CFG106',
      `Circular replacement \`${chain.join(' <- ')}\`. The chain must end in a definition that is not replaced.`,
      span,
    )
  checkReplacementCycle(root, chain, root.slots.get(text)?.entry)
}

/**
 * Throws a TlaError if the configuration file replaces an unknown name, has a cycle of
 * replacements, or leaves a constant without a value.
 */
export const checkSettings = (config: ModelConfig, context: ResolverContext): void => {
  for (const { kind, name, message } of unmatchedSettings(context))
    if (kind === 'Replacement') reject('CFG103', message, name.span)
  const root = context.root()
  for (const [name, { entry }] of root.slots) checkReplacementCycle(root, [name], entry)
  checkComplete(config, root)
}
