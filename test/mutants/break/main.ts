/**
 * Injects a bug into the specification and prints the counterexample that the model checker finds.
 * The bug is either a mutant from `test/mutants/Spec.ts` or the removal of one safety rule from
 * `spec/SafetyRules.tla`.
 */
import { spawnSync } from 'node:child_process'
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { parseArgs } from 'node:util'
import type { SpecMutant } from '../SpecMutant.ts'
import { showTable } from '../../../src/report/Table.ts'
import { specMutants } from '../Spec.ts'
import { type CounterexampleState, showRun } from './ShowCounterexample.ts'
import {
  SAFETY_RULE_MODELS,
  safetyRuleModels,
  withoutSafetyRule,
} from '../../oracles/SafetyRules.ts'
import { writeMutant } from '../../oracles/Variant.ts'
import { printLine } from '../../../scripts/running/CommandLine.ts'

const UNUSABLE = 2
const SPEC = 'spec'

const indented = (text: string): string =>
  text
    .trim()
    .split('\n')
    .map((line) => `    ${line.trim()}`)
    .join('\n')

const describe = ({ describe, module, passage, replacement }: SpecMutant): void => {
  printLine(`Bug: ${describe}.`)
  printLine(`${replacement.trim() === '' ? 'Removed from' : 'Replaced in'} spec/${module}:`)
  printLine(indented(passage))
  if (replacement.trim() === '') return
  printLine('Replacement:')
  printLine(indented(replacement))
}

/** The fields of the `explore --json` output that this command uses. */
interface ExploreOutput {
  readonly verdict: string
  readonly violation?: { readonly kind: string; readonly name?: string }
  readonly trace?: readonly CounterexampleState[]
}

const explore = (
  directory: string,
  model: string,
  root: string,
): { status: number | null; stdout: string } =>
  spawnSync(
    process.execPath,
    [
      'build/src/cli/bin.js',
      'explore',
      `${directory}/${model}.cfg`,
      '--spec',
      `${directory}/${root}.tla`,
      '--library',
      SPEC,
      '--json',
    ],
    { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] },
  )

const printResult = (json: string, shown: readonly string[] | undefined): void => {
  const { verdict, violation, trace = [] } = JSON.parse(json) as ExploreOutput
  if (violation === undefined) return printLine(`\nNo violation was found (verdict: ${verdict}).`)
  const { kind, name = '' } = violation
  printLine(`\n${name === '' ? `The model checker found a ${kind}` : `${name} is violated`}.`)
  printLine(
    `The shortest counterexample has ${trace.length} states. Only changed values are shown:\n`,
  )
  printLine(showRun(trace, shown).join('\n'))
}

const listMutants = (): void => {
  const columns = ['mutant', 'violates', 'bug'].map(
    (heading) => ({ heading, align: 'left' }) as const,
  )
  const rows = specMutants.flatMap(({ name, breaks, describe }) =>
    breaks === undefined ? [] : [[name, breaks.property, describe]],
  )
  printLine(showTable(columns, rows).join('\n'))
}

/**
 * Writes a faulty specification to a directory and prints a description of its bug. Returns the
 * names of the model and the root module.
 */
type Injection = (directory: string) => { readonly model: string; readonly root: string }

const injectMutant = (name: string): Injection | undefined => {
  const mutant = specMutants.find((one) => one.name === name)
  if (mutant?.breaks === undefined) return undefined
  const { breaks } = mutant
  return (directory) => {
    writeMutant(SPEC, directory, mutant, breaks)
    describe(mutant)
    return { model: breaks.model, root: 'MCSafety' }
  }
}

const removeSafetyRule = (name: string): Injection | undefined => {
  const found = Object.entries(safetyRuleModels()).find(([, { without }]) => name in without)
  const [model, disabled] = [found?.[0], found?.[1].without[name]]
  if (model === undefined || disabled === undefined) return undefined
  return (directory) => {
    const config = readFileSync(`${SAFETY_RULE_MODELS}/${model}.cfg`, 'utf8')
    writeFileSync(`${directory}/${model}.cfg`, withoutSafetyRule(config, name, disabled))
    copyFileSync(`${SAFETY_RULE_MODELS}/MCSafetyRules.tla`, `${directory}/MCSafetyRules.tla`)
    printLine(`All safety rules are enforced except ${name}.`)
    return { model, root: 'MCSafetyRules' }
  }
}

const noSuchMutant = (name: string): number => {
  printLine(`no mutant named ${name} violates a property; run "npm run demo -- break" for a list`)
  return UNUSABLE
}

/**
 * Regenerates the playground's counterexamples for the named mutants, or for all if none are named.
 */
const update = async (names: readonly string[]): Promise<number> => {
  const unknown = names.find((name) => injectMutant(name) === undefined)
  if (unknown !== undefined) return noSuchMutant(unknown)
  // Import lazily, because only this command needs the core and the model checker.
  const { COUNTEREXAMPLES, serializeCounterexample } = await import('./SerializeCounterexample.ts')
  for (const mutant of specMutants) {
    const { name, breaks } = mutant
    if (breaks === undefined || (names.length > 0 && !names.includes(name))) continue
    const file = `${COUNTEREXAMPLES}/${name}.ndjson`
    writeFileSync(file, await serializeCounterexample(mutant, breaks))
    printLine(`wrote ${file}`)
  }
  return 0
}

/**
 * Runs `npm run demo -- break`, which has three forms:
 * - With no arguments, lists the mutants and the property that each violates.
 * - `NAME [--show VAR,...]` prints the counterexample for a mutant or a removed safety rule.
 * - `--update [MUTANT...]` regenerates the playground's counterexamples.
 *
 * @returns The exit code: 1 if a property is violated, 2 for an unknown name, and 0 on success.
 */
export const main = (args: readonly string[]): number | Promise<number> => {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: { show: { type: 'string' }, update: { type: 'boolean' } },
    allowPositionals: true,
  })
  if (values.update === true) return update(positionals)
  const [name] = positionals
  if (name === undefined) {
    listMutants()
    return 0
  }
  const inject = injectMutant(name) ?? removeSafetyRule(name)
  if (inject === undefined) return noSuchMutant(name)
  const directory = mkdtempSync(join(tmpdir(), 'break-'))
  try {
    const { model, root } = inject(directory)
    const { status, stdout } = explore(directory, model, root)
    if (stdout !== '') printResult(stdout, values.show?.split(','))
    return status ?? UNUSABLE
  } finally {
    rmSync(directory, { recursive: true })
  }
}
