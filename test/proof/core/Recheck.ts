/** Checks that each mutant of the core breaks the lemma that it should. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { isLeft } from 'fp-ts/lib/Either.js'
import { translateCore } from '../../../scripts/proof/core/Translation.ts'
import { type Lake, PROOF_DIRECTORY } from '../../../scripts/proof/Lean.ts'
import { printLine } from '../../../scripts/running/CommandLine.ts'
import { withTemporaryDirectory } from '../../../scripts/running/Process.ts'
import { compile, type RecheckResult, pathOf } from '../Recheck.ts'
import {
  CORE_EXEMPTIONS,
  type CoreEdit,
  type CoreProofMutant,
  editedSource,
  HARMLESS_EDIT,
} from './Mutants.ts'

const [RULES, STEP] = ['Generated.Core', 'Generated.Step']

/**
 * Compiles the edited core and the given modules in a copy of the built proof. The modules assume
 * the original lemmas of their imports, which saves rebuilding them.
 */
const recheck = (edit: CoreEdit, modules: readonly string[], lake: Lake): Promise<RecheckResult> =>
  withTemporaryDirectory(async (project): Promise<RecheckResult> => {
    const core = translateCore(editedSource(edit))
    if (isLeft(core)) return { result: 'error', detail: core.left }
    cpSync(PROOF_DIRECTORY, project, { recursive: true })
    const changesRules = readFileSync(pathOf(project, RULES), 'utf8') !== core.right.text
    writeFileSync(pathOf(project, RULES), core.right.text)
    writeFileSync(pathOf(project, STEP), core.right.stepText)
    for (const module of [changesRules ? RULES : STEP, ...modules]) {
      const outcome = await compile(lake, project, module)
      if (outcome.result !== 'proved') return outcome
    }
    return { result: 'proved' }
  })

const report = (name: string, outcome: RecheckResult, isExpected: boolean): void => {
  const detail = outcome.result === 'proved' ? '' : `: ${outcome.detail}`
  printLine(`${isExpected ? 'ok    ' : 'FAILED'} ${name}: ${outcome.result}${detail}`)
}

/**
 * Prints one line per mutant. Returns true if the first error for each one is in its lemma, and the
 * same modules still compile after a harmless edit. The Lake project must have both translations.
 */
export const coreProofRejects = async (
  mutants: readonly CoreProofMutant[],
  lake: Lake,
): Promise<boolean> => {
  const modules = [...new Set(mutants.map(({ breaks: [module] }) => module))]
  const built = await lake(PROOF_DIRECTORY, ['build', ...modules.map((module) => `+${module}`)])
  if (built.status !== 0) throw new Error(`The unchanged proof fails:\n${built.output}`)
  const control = await recheck(HARMLESS_EDIT, modules, lake)
  report(HARMLESS_EDIT.name, control, control.result === 'proved')
  if (control.result !== 'proved') return false

  for (const [name, reason] of CORE_EXEMPTIONS) printLine(`exempt ${name}: ${reason}`)
  let failed = 0
  for (const mutant of mutants) {
    const [module, lemma] = mutant.breaks
    const outcome = await recheck(mutant, [module], lake)
    const isExpected = outcome.result === 'rejected' && outcome.detail.includes(`theorem ${lemma}:`)
    report(mutant.name, outcome, isExpected)
    if (isExpected) continue
    printLine(`       expected the first error in ${lemma}`)
    failed++
  }
  printLine(`${mutants.length - failed} passed, ${failed} failed, ${CORE_EXEMPTIONS.size} exempt`)
  return failed === 0
}
