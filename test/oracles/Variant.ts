/** Writes mutated copies of the specification and its models for a model checker to read. */
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SpecMutant } from '../mutants/SpecMutant.ts'

/** Returns `text` with `passage` replaced. Throws unless the passage occurs exactly once. */
export const replaceOnce = (text: string, passage: string, replacement: string): string => {
  const [before, after, ...more] = text.split(passage)
  if (before === undefined || after === undefined || more.length > 0)
    throw new Error(
      `the passage occurs ${String(text.split(passage).length - 1)} times, but must occur exactly once: ${passage}`,
    )
  return before + replacement + after
}

/** Returns `config` with `property` as its only property. Throws if `config` does not check it. */
export const checkingOnly = (config: string, property: string): string => {
  const sections = /^(INVARIANTS|PROPERTIES)\n((?: {2}\w+\n)*)/gm
  const kept = config.replace(sections, (_, keyword: string, names: string) =>
    names.split('\n').includes(`  ${property}`) ? `${keyword}\n  ${property}\n` : '',
  )
  if (!kept.includes(`  ${property}\n`)) throw new Error(`the model does not check ${property}`)
  return kept
}

/** Writes the mutated specification to `directory`, with a model that checks only `property`. */
export const writeMutant = (
  spec: string,
  directory: string,
  { module, passage, replacement }: SpecMutant,
  { property, model }: { readonly property: string; readonly model: string },
): void => {
  mkdirSync(directory, { recursive: true })
  const models = join(spec, 'models')
  for (const source of [spec, models])
    for (const name of readdirSync(source))
      if (name.endsWith('.tla')) copyFileSync(join(source, name), join(directory, name))
  const text = readFileSync(join(spec, module), 'utf8')
  writeFileSync(join(directory, module), replaceOnce(text, passage, replacement))
  const config = readFileSync(join(models, 'safety', `${model}.cfg`), 'utf8')
  writeFileSync(join(directory, `${model}.cfg`), checkingOnly(config, property))
}
