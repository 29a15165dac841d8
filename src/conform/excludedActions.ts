/**
 * A model excludes an action by overriding it in its configuration, as in `AppendEntries <-
 * Never3`.
 */
import type { ModelConfig } from '../tla/Embedding.ts'
import { boundNames } from '../mapping/Correspondence.ts'

const names: ReadonlySet<string> = new Set(boundNames)

/** Returns the names of the actions that a model's configuration overrides and thereby excludes. */
export const excludedActions = (config: ModelConfig): readonly string[] =>
  config.replacements.map(({ name }) => name.text).filter((name) => names.has(name))

/**
 * Returns the model's configuration without its action overrides. The breadth-first search skips
 * excluded actions, but the core's `step` function can still take them, and replaying them requires
 * their original definitions.
 */
export const withoutReplacedActions = (config: ModelConfig): ModelConfig => ({
  ...config,
  replacements: config.replacements.filter(({ name }) => !names.has(name.text)),
})
