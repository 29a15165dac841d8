/**
 * Shows that the proof is not vacuous: it must fail for each mutant of the specification that
 * violates a proved property, and it must still succeed after a harmless change.
 */
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { writeTranslation } from '../../scripts/proof.ts'
import { type Lake, PROOF_DIRECTORY } from '../../scripts/proof/Lean.ts'
import { RAFT } from '../../scripts/proof/Signatures.ts'
import type { ModuleSource } from '../../scripts/proof/Translation.ts'
import { printLine } from '../../scripts/running/CommandLine.ts'
import { withTemporaryDirectory } from '../../scripts/running/Process.ts'
import { specMutants } from '../mutants/spec.ts'
import type { SpecMutant } from '../mutants/SpecMutant.ts'
import { guardMutants } from './Guards.ts'

export interface ProofMutant extends Pick<
  SpecMutant,
  'name' | 'module' | 'passage' | 'replacement'
> {
  /** True if the proof must still succeed. */
  readonly isHarmless?: boolean
}

const HARMLESS: ProofMutant = {
  name: 'SwappedConjuncts',
  module: 'Commitment.tla',
  passage: '/\\ N <= LastIndex(i)\n  /\\ TermAt(i, N) = currentTerm[i]',
  replacement: '/\\ TermAt(i, N) = currentTerm[i]\n  /\\ N <= LastIndex(i)',
  isHarmless: true,
}

export const proofMutants = (source: ModuleSource): readonly ProofMutant[] => [
  HARMLESS,
  ...specMutants.filter(
    ({ breaks }) => breaks !== undefined && RAFT.definitions.includes(breaks.property),
  ),
  ...guardMutants(source),
]

/** Returns the modules with a mutant's change. Throws unless the passage occurs exactly once. */
export const mutated = (
  source: ModuleSource,
  { name, module, passage, replacement }: ProofMutant,
): ModuleSource => {
  const original = source.read(basename(module, '.tla'))
  const parts = original?.text.split(passage) ?? []
  if (parts.length !== 2)
    throw new Error(`${name}: the passage must occur exactly once in ${module}`)
  const changed = { file: module, text: parts.join(replacement) }
  return { ...source, read: (each) => (`${each}.tla` === module ? changed : source.read(each)) }
}

const pathOf = (project: string, module: string): string =>
  `${join(project, ...module.split('.'))}.lean`
const textOf = (project: string, module: string): string =>
  readFileSync(pathOf(project, module), 'utf8')
const isChanged = (project: string, module: string): boolean =>
  textOf(project, module) !== textOf(PROOF_DIRECTORY, module)
const isGenerated = (module: string): boolean => module.startsWith('Generated.')

/** Returns the given modules and all that they import, each after its imports. */
const withImports = (modules: readonly string[], found = new Set<string>()): readonly string[] => {
  for (const module of modules) {
    if (found.has(module) || !existsSync(pathOf(PROOF_DIRECTORY, module))) continue
    withImports(textOf(PROOF_DIRECTORY, module).match(/(?<=^import )\S+/gm) ?? [], found)
    found.add(module)
  }
  return [...found]
}

/** Removes the names of conjuncts that the proof does not use, which take long to compile. */
const dropUnusedConjuncts = (project: string, proof: readonly string[]): void => {
  const used = new Set(
    proof.flatMap((module) => textOf(project, module).match(/(?<=\.)[\w']+/g) ?? []),
  )
  // The file for Raft stays as it is unless it must be rebuilt anyway.
  const changed = isChanged(project, 'Generated.Raft') ? ['Raft', 'Principles'] : ['Principles']
  for (const module of changed.map((name) => `Generated.${name}Conjuncts`)) {
    const text = textOf(project, module).replace(
      /^noncomputable def \w+\.(\S+) .*\n/gm,
      (line, name: string) => (used.has(name) ? line : ''),
    )
    writeFileSync(pathOf(project, module), text)
  }
}

/** Returns the modules to rebuild, starting with those that mention a changed definition. */
const buildOrder = (project: string, modules: readonly string[]): readonly string[] => {
  const changed = modules.filter((module) => isChanged(project, module))
  const names = changed.flatMap((module) => {
    const original = textOf(PROOF_DIRECTORY, module)
    return [...textOf(project, module).matchAll(/^noncomputable def (\w+) [^]*?\n$/gm)]
      .filter(([definition]) => !original.includes(definition))
      .map(([, name = '']) => new RegExp(`\\b${name}\\b`))
  })
  const isAffected = (module: string): boolean =>
    withImports([module]).some((each) => changed.includes(each))
  const suspects = modules.filter((module) =>
    names.some((name) => name.test(textOf(project, module))),
  )
  return withImports([...suspects, ...modules]).filter(isAffected)
}

/** Returns the first error in a module, with its line and the enclosing declaration. */
const locate = (project: string, module: string, output: string): string | undefined => {
  const file = pathOf('.', module)
  const [first] = [...output.matchAll(/^error: (\S+\.lean):(\d+):\d+: (.*)/gm)]
    .filter(([, name]) => name === file)
    .map(([, , line, message = '']) => ({ line: Number(line), message }))
    .sort((a, b) => a.line - b.line)
  if (first === undefined) return undefined
  const before = textOf(project, module).split('\n').slice(0, first.line).join('\n')
  const declaration = before.match(/(?<=^(?:\S+ )*)(?:theorem|def|structure) \S+/gm)?.at(-1)
  return `${file}:${first.line}, ${declaration ?? 'header'}: ${first.message}`
}

type Outcome =
  { readonly result: 'proved' } | { readonly result: 'rejected' | 'error'; readonly detail: string }

/** Builds one module at a time, in order to stop at the first failure. */
const check = async (source: ModuleSource, project: string, lake: Lake): Promise<Outcome> => {
  const problem = writeTranslation(source, project)
  if (problem !== undefined) return { result: 'error', detail: problem }
  const modules = withImports(['Theorems'])
  dropUnusedConjuncts(
    project,
    modules.filter((module) => !isGenerated(module)),
  )
  for (const module of buildOrder(project, modules)) {
    const { status, output } = await lake(project, ['build', `+${module}`])
    if (status === 0) continue
    const location = isGenerated(module) ? undefined : locate(project, module, output)
    return location === undefined
      ? { result: 'error', detail: output }
      : { result: 'rejected', detail: location }
  }
  return { result: 'proved' }
}

/**
 * Checks the proof for each mutant, in a copy of the Lake project, which must already be built.
 * Prints one line per mutant, and returns true if each one has the expected result.
 */
export const proofRejects = (
  source: ModuleSource,
  mutants: readonly ProofMutant[],
  lake: Lake,
): Promise<boolean> =>
  withTemporaryDirectory(async (project) => {
    cpSync(PROOF_DIRECTORY, project, { recursive: true })
    let failed = 0
    for (const mutant of mutants) {
      const outcome = await check(mutated(source, mutant), project, lake)
      const isExpected = outcome.result === (mutant.isHarmless === true ? 'proved' : 'rejected')
      if (!isExpected) failed++
      const detail = outcome.result === 'proved' ? '' : `: ${outcome.detail}`
      printLine(`${isExpected ? 'ok    ' : 'FAILED'} ${mutant.name}: ${outcome.result}${detail}`)
    }
    printLine(`${mutants.length - failed} passed, ${failed} failed`)
    return failed === 0
  })
