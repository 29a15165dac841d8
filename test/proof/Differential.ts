/**
 * Tests the translator, which is trusted code: on real and corrupted steps, each translated formula
 * must have the value that the model checker computes for the original.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Lake, PROOF_DIRECTORY } from '../../scripts/proof/Lean.ts'
import type { ModuleSource } from '../../scripts/proof/Translation.ts'
import { printLine } from '../../scripts/running/CommandLine.ts'
import { withTemporaryDirectory } from '../../scripts/running/Process.ts'
import { show, type Value } from '../../src/tla/Tla.ts'
import { inputOf, programOf } from './Program.ts'
import { type Sample, samplesOf } from './Samples.ts'
import { formulasOf, moduleNameOf, sourceOf, type Subject, subjects } from './Subjects.ts'

const showStep = ({ model, step: [before, after] }: Sample): string =>
  model.specification.variables
    .map(({ name }, k) => {
      const next = before[k] === after[k] ? '' : `\n  ${name}' = ${show(after[k] as Value)}`
      return `  ${name} = ${show(before[k] as Value)}${next}`
    })
    .join('\n')

/** Returns a message for each formula that the samples do not test or on which Lean disagrees. */
const problemsIn = (
  formulas: readonly string[],
  samples: readonly Sample[],
  lines: readonly string[],
) =>
  formulas.flatMap((formula, k) => {
    const wrong = samples.filter(
      ({ answers }, n) => answers[k] !== '?' && answers[k] !== lines[n]?.[k],
    )
    const [first] = wrong
    if (first !== undefined)
      return `${formula}: the translation disagrees with the model checker on ${wrong.length} of ${samples.length} steps. The model checker answers ${first.answers[k]} for this ${first.description}:\n${showStep(first)}`
    return ['T', 'F']
      .filter((letter) => !samples.some(({ answers }) => answers[k] === letter))
      .map(
        (letter) =>
          `${formula}: no step gives the value ${letter}. Extend the models in test/proof/Subjects.ts.`,
      )
  })

const compare = async (
  original: ModuleSource,
  subject: Subject,
  lake: Lake,
  directory: string,
): Promise<boolean> => {
  const root = moduleNameOf(subject)
  const source = sourceOf(original, subject)
  const samples = samplesOf(source, subject)
  const [program, input] = [join(directory, `${root}.lean`), join(directory, `${root}.ndjson`)]
  writeFileSync(program, programOf(source, subject, (samples[0] as Sample).model.specification))
  writeFileSync(input, samples.map(inputOf).join('\n'))
  const { status, output } = await lake(PROOF_DIRECTORY, ['env', 'lean', '--run', program, input])
  const lines = output.trimEnd().split('\n')
  const formulas = formulasOf(subject)
  const problems =
    status === 0 && lines.length === samples.length
      ? problemsIn(formulas, samples, lines)
      : [
          `Lean could not evaluate the translation:\n${lines.filter((line) => !/^[TF]+$/.test(line)).join('\n')}`,
        ]
  for (const problem of problems) printLine(problem)
  const corrupted = samples.filter(({ description }) => description.startsWith('corrupted')).length
  const compared = samples.reduce((sum, { answers }) => sum + answers.replaceAll('?', '').length, 0)
  printLine(
    `${subject.signature.root}.tla: ${problems.length === 0 ? 'ok' : 'FAILED'}, ${compared} values of ${formulas.length} formulas on ${samples.length - corrupted} steps and ${corrupted} corrupted steps`,
  )
  return problems.length === 0
}

/** Prints each disagreement. Returns true if there is none, and each formula was both true and false. */
export const translationAgrees = (source: ModuleSource, lake: Lake): Promise<boolean> =>
  withTemporaryDirectory(async (directory) => {
    const results: boolean[] = []
    for (const subject of subjects()) results.push(await compare(source, subject, lake, directory))
    return results.every(Boolean)
  })
