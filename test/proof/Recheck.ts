/** Checks the specification's proof after a small change, and compiles as little as possible. */
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { writeTranslation } from '../../scripts/Proof.ts'
import { type Lake, PROOF_DIRECTORY } from '../../scripts/proof/Lean.ts'
import { RAFT } from '../../scripts/proof/Signatures.ts'
import type { ModuleSource } from '../../scripts/proof/Translation.ts'

/** The modules that conclude the proof. They import neither the witnesses nor the core. */
const CONCLUSIONS = ['Raft.Safety', 'Raft.Reads', 'Raft.Sessions', 'Principles.Reads']

const TRANSLATION = ['Generated.Raft', 'Generated.Principles']
const DEFINITIONS_PER_PART = 10
const DEFINITION = /^noncomputable def ([\w.]+).* :=\n(?: .*\n)+/gm
const CONJUNCT = /^noncomputable def (\w+)\.(\S+) .*\n/gm

export const pathOf = (project: string, module: string): string =>
  `${join(project, ...module.split('.'))}.lean`
const compiledPathOf = (project: string, module: string): string =>
  `${join(project, '.lake', 'build', 'lib', 'lean', ...module.split('.'))}.olean`
const textOf = (project: string, module: string): string =>
  existsSync(pathOf(project, module)) ? readFileSync(pathOf(project, module), 'utf8') : ''
const isGenerated = (module: string): boolean => module.startsWith('Generated.')

/** Returns the given modules and all that they import, each after its imports. */
const withImports = (
  project: string,
  modules: readonly string[],
  found = new Set<string>(),
): readonly string[] => {
  for (const module of modules) {
    if (found.has(module) || !existsSync(pathOf(project, module))) continue
    withImports(project, textOf(project, module).match(/(?<=^import )\S+/gm) ?? [], found)
    found.add(module)
  }
  return [...found]
}

/**
 * Splits the translation into chains of small modules, so that a change affects few of them. Each
 * definition is followed by those of its named conjuncts that the proof uses.
 */
const splitTranslation = (project: string): void => {
  const used = new Set(
    withImports(project, CONCLUSIONS)
      .filter((module) => !isGenerated(module))
      .flatMap((module) => textOf(project, module).match(/(?<=\.)[\w']+/g) ?? []),
  )
  for (const module of TRANSLATION) {
    const [text, named] = [textOf(project, module), textOf(project, `${module}Conjuncts`)]
    const conjuncts = [...named.matchAll(CONJUNCT)].filter(([, , name = '']) => used.has(name))
    const definitions = [...text.matchAll(DEFINITION)].map(([definition, name]) =>
      [definition, ...conjuncts.flatMap(([line, owner]) => (owner === name ? line : []))].join(''),
    )
    const header = named.replace(CONJUNCT, '')
    const parts = [text.slice(0, text.indexOf('/--'))]
    const lastPart = (): string => `${module}Part${parts.length - 1}`
    for (let k = 0; k < definitions.length; k += DEFINITIONS_PER_PART)
      parts.push(
        header.replace(module, lastPart()) +
          definitions.slice(k, k + DEFINITIONS_PER_PART).join(''),
      )
    for (const [k, part] of parts.entries())
      writeFileSync(pathOf(project, `${module}Part${k}`), part)
    for (const whole of [module, `${module}Conjuncts`])
      writeFileSync(pathOf(project, whole), `import ${lastPart()}\n`)
  }
}

/**
 * Returns the modules to compile. Those that mention a changed definition come first, and assume the
 * original lemmas of the others, so an unsafe change fails early. Then all affected modules follow.
 */
const buildOrder = (original: string, project: string): readonly string[] => {
  const modules = withImports(project, CONCLUSIONS)
  const changed = modules.filter((module) => textOf(project, module) !== textOf(original, module))
  const before = changed.map((module) => textOf(original, module)).join('')
  const names = changed
    .flatMap((module) => [...textOf(project, module).matchAll(DEFINITION)])
    .filter(([definition]) => !before.includes(definition))
    .map(([, name = '']) => new RegExp(`(?<!")\\b${name}\\b`))
  const affected = modules.filter((module) =>
    withImports(project, [module]).some((each) => changed.includes(each)),
  )
  const isSuspect = (module: string): boolean =>
    changed.includes(module) || names.some((name) => name.test(textOf(project, module)))
  return [...affected.filter(isSuspect), ...affected]
}

/** Returns the first error in a module, with its line and the enclosing declaration. */
const locate = (project: string, module: string, output: string): string | undefined => {
  const [, line, message] = /^\S+\.lean:(\d+):\d+: error\S*: (.*)/m.exec(output) ?? []
  if (line === undefined) return undefined
  const before = textOf(project, module).split('\n').slice(0, Number(line)).join('\n')
  const declaration = before.match(/(?<=^(?:\S+ )*)(?:theorem|def|structure) \S+/gm)?.at(-1)
  return declaration && `${pathOf('.', module)}:${line}, ${declaration}: ${message}`
}

export type RecheckResult =
  { readonly result: 'proved' } | { readonly result: 'rejected' | 'error'; readonly detail: string }

/** Compiles one module against its imports as they were last compiled. */
export const compile = async (
  lake: Lake,
  project: string,
  module: string,
): Promise<RecheckResult> => {
  const files = [pathOf('.', module), '-o', compiledPathOf('.', module)]
  const { status, output } = await lake(project, ['env', 'lean', ...files])
  if (status === 0) return { result: 'proved' }
  const location = isGenerated(module) ? undefined : locate(project, module, output)
  return location === undefined
    ? { result: 'error', detail: output }
    : { result: 'rejected', detail: location }
}

/**
 * Builds a copy of the proof in an empty directory. Returns a function that checks the proof for a
 * changed specification. Its result is 'rejected' only if a declaration of the proof itself fails.
 */
export const makeRechecker = async (
  directory: string,
  lake: Lake,
): Promise<(changed: ModuleSource) => Promise<RecheckResult>> => {
  const [original, project] = [join(directory, 'original'), join(directory, 'changed')]
  cpSync(PROOF_DIRECTORY, original, { recursive: true })
  // A definition that a change leaves unused must stay, or its lemmas would fail for that reason.
  const definitions = TRANSLATION.flatMap((module) => [
    ...textOf(original, module).matchAll(DEFINITION),
  ])
    .map(([, name = '']) => name.replace('Default.', ''))
    .filter((name) => name !== 'Assumptions')
  splitTranslation(original)
  const built = await lake(original, ['build', ...CONCLUSIONS.map((module) => `+${module}`)])
  if (built.status !== 0) throw new Error(`The unchanged proof fails:\n${built.output}`)
  cpSync(original, project, { recursive: true })

  return async (changed) => {
    const problem = writeTranslation(changed, project, [{ ...RAFT, definitions }])
    if (problem !== undefined) return { result: 'error', detail: problem }
    splitTranslation(project)
    for (const module of withImports(original, CONCLUSIONS))
      cpSync(compiledPathOf(original, module), compiledPathOf(project, module))
    for (const module of buildOrder(original, project)) {
      const outcome = await compile(lake, project, module)
      if (outcome.result !== 'proved') return outcome
    }
    return { result: 'proved' }
  }
}
