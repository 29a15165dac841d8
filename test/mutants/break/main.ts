/**
 * Breaks the specification on purpose and shows what the engine finds: each mutant of
 * `test/mutants/spec.ts` takes out or replaces one passage that a property rests on, and so does
 * every promise of `spec/Promises.tla` that is not kept.
 */
import { spawnSync } from 'node:child_process'
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { parseArgs } from 'node:util'
import type { SpecMutant } from '../SpecMutant.ts'
import { showTable } from '../../../src/report/Table.ts'
import { specMutants } from '../spec.ts'
import { type RunState, showRun } from './ShortRun.ts'
import { PROMISES, promisesModels, withoutPromise } from '../../oracles/Promises.ts'
import { writeMutant } from '../../oracles/Variant.ts'
import { say } from '../../../scripts/running/CommandLine.ts'

const UNUSABLE = 2
const SPEC = 'spec'

const indented = (text: string): string =>
  text
    .trim()
    .split('\n')
    .map((line) => `    ${line.trim()}`)
    .join('\n')

const describe = ({ describe, module, passage, replacement }: SpecMutant): void => {
  say(`The bug: ${describe}.`)
  say(`spec/${module} ${replacement.trim() === '' ? 'without' : 'with, in place of'}`)
  say(indented(passage))
  if (replacement.trim() === '') return
  say('this:')
  say(indented(replacement))
}

/** What `explore --json` says of a violation. */
interface Explored {
  readonly verdict: string
  readonly violation?: { readonly kind: string; readonly name?: string }
  readonly trace?: readonly RunState[]
}

const explore = (
  folder: string,
  model: string,
  root: string,
): { status: number | null; stdout: string } =>
  spawnSync(
    process.execPath,
    [
      'build/src/cli/bin.js',
      'explore',
      `${folder}/${model}.cfg`,
      '--spec',
      `${folder}/${root}.tla`,
      '--library',
      SPEC,
      '--json',
    ],
    { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] },
  )

const tell = (answer: string, shown: readonly string[] | undefined): void => {
  const { verdict, violation, trace = [] } = JSON.parse(answer) as Explored
  if (violation === undefined) return say(`\nNothing was found: ${verdict}.`)
  const { kind, name = '' } = violation
  say(`\n${name === '' ? `There is a ${kind}` : `${name} is violated`}.`)
  say(`The shortest run to it has ${trace.length} states. What changes in them:\n`)
  say(showRun(trace, shown).join('\n'))
}

const listMutants = (): void => {
  const columns = ['mutant', 'breaks', 'which is'].map(
    (heading) => ({ heading, align: 'left' }) as const,
  )
  const rows = specMutants.flatMap(({ name, breaks, describe }) =>
    breaks === undefined ? [] : [[name, breaks.property, describe]],
  )
  say(showTable(columns, rows).join('\n'))
}

/** Writes what is to be explored into a folder, and says what it is: the model and its root module. */
type Broken = (folder: string) => { readonly model: string; readonly root: string }

const brokenByMutant = (name: string): Broken | undefined => {
  const mutant = specMutants.find((one) => one.name === name)
  if (mutant?.breaks === undefined) return undefined
  const { breaks } = mutant
  return (folder) => {
    writeMutant(SPEC, folder, mutant, breaks)
    describe(mutant)
    return { model: breaks.model, root: 'MCSafety' }
  }
}

const withoutOnePromise = (name: string): Broken | undefined => {
  const found = Object.entries(promisesModels()).find(([, { without }]) => name in without)
  const [model, unkept] = [found?.[0], found?.[1].without[name]]
  if (model === undefined || unkept === undefined) return undefined
  return (folder) => {
    const config = readFileSync(`${PROMISES}/${model}.cfg`, 'utf8')
    writeFileSync(`${folder}/${model}.cfg`, withoutPromise(config, name, unkept))
    copyFileSync(`${PROMISES}/MCPromises.tla`, `${folder}/MCPromises.tla`)
    say(`Every promise is kept but ${name}.`)
    return { model, root: 'MCPromises' }
  }
}

const noSuchMutant = (name: string): number => {
  say(`no mutant ${name} that breaks a property: npm run demo -- break lists them`)
  return UNUSABLE
}

/** @param names of mutants; none for all */
const update = async (names: readonly string[]): Promise<number> => {
  const unknown = names.find((name) => brokenByMutant(name) === undefined)
  if (unknown !== undefined) return noSuchMutant(unknown)
  // It brings the core and the engine along, which nothing else here needs.
  const { COUNTEREXAMPLES, playable } = await import('./Playable.ts')
  for (const mutant of specMutants) {
    const { name, breaks } = mutant
    if (breaks === undefined || (names.length > 0 && !names.includes(name))) continue
    const file = `${COUNTEREXAMPLES}/${name}.ndjson`
    writeFileSync(file, await playable(mutant, breaks))
    say(`${file}: written`)
  }
  return 0
}

/**
 * @param args the name of a mutant or of a promise, and `--show VARIABLES` (with commas between them)
 *   to be told of these alone; none: lists the mutants and the property that each breaks;
 *   `--update [MUTANT...]` writes their runs down for the playground
 * @returns the exit code of `explore`: 1 where the property is violated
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
  const broken = brokenByMutant(name) ?? withoutOnePromise(name)
  if (broken === undefined) return noSuchMutant(name)
  const folder = mkdtempSync(join(tmpdir(), 'break-'))
  try {
    const { model, root } = broken(folder)
    const { status, stdout } = explore(folder, model, root)
    if (stdout !== '') tell(stdout, values.show?.split(','))
    return status ?? UNUSABLE
  } finally {
    rmSync(folder, { recursive: true })
  }
}
