/**
 * Runs the built-in model checker on github.com/tlaplus/Examples and compares the results with
 * those recorded in that repository's manifests.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { nodeIo } from '../../src/cli/io/nodeIo.ts'
import { main as program } from '../../src/cli/program.ts'
import { printLine, reportError } from '../../scripts/running/CommandLine.ts'

const USAGE = `npm run verify -- examples EXAMPLES [--library DIR]... [--only REGEX] [--table FILE]

Check every exhaustive model in EXAMPLES that TLC finishes in under a minute. EXAMPLES is a clone of
tlaplus/Examples. Some models need --library with the "modules" directory of tlaplus/CommunityModules.
Exit code: 0 if no result contradicts its manifest and at most 10 models are unsupported or inconclusive.`

const MAX_UNCHECKED_MODELS = 10

interface Model {
  readonly path: string
  readonly runtime: string
  readonly mode: unknown
  readonly result: string
  readonly distinctStates?: number
  readonly totalStates?: number
}

interface Manifest {
  readonly modules: readonly { readonly path: string; readonly models: readonly Model[] }[]
}

/** The fields of the `explore --json` output that are compared. */
interface ExploreOutput {
  readonly verdict: string
  readonly violation?: { readonly kind: string }
  readonly problem?: { readonly message: string }
  readonly states?: { readonly generated: number; readonly distinct: number }
}

const modelsIn = (root: string) =>
  readdirSync(join(root, 'specifications'))
    .map((name) => join(root, 'specifications', name, 'manifest.json'))
    .filter((file) => existsSync(file))
    .flatMap((file) => (JSON.parse(readFileSync(file, 'utf8')) as Manifest).modules)
    .flatMap(({ path, models }) => models.map((model) => ({ ...model, spec: path })))
    .filter(({ mode, runtime }) => mode === 'exhaustive search' && runtime < '00:01:00')
    .sort((a, b) => a.runtime.localeCompare(b.runtime))

/**
 * Maps a verdict or violation kind to the manifests' result name, which follows TLC's exit codes.
 */
const RESULTS: Readonly<Record<string, string>> = {
  holds: 'success',
  invariant: 'safety failure',
  deadlock: 'deadlock failure',
  assumption: 'assumption failure',
  'action property': 'liveness failure',
  'temporal property': 'liveness failure',
}

/**
 * Compares a result with the manifest and returns the columns of its table row. Ignores the depth,
 * which varies between runs because the manifests were recorded with several TLC workers.
 */
const compare = (model: Model, { verdict, violation, problem, states }: ExploreOutput) => {
  if (verdict === 'inconclusive') return ['inconclusive', '', '', '', '']
  if (verdict === 'unusable' || !states) return ['refused', '', '', '', problem?.message ?? '']
  const { generated, distinct } = states
  const ours = [RESULTS[violation?.kind ?? verdict] ?? verdict, generated, distinct]
  const theirs = [model.result, model.totalStates ?? generated, model.distinctStates ?? distinct]
  return ours.join() === theirs.join()
    ? ['same', ...ours, model.totalStates === undefined ? 'the manifest has no counts' : '']
    : ['different', ...ours, `the manifest has ${theirs.join(', ')}`]
}

const io = nodeIo()

/** Runs `explore` in this process, because most models finish faster than a new process starts. */
const exploreModel = async (args: readonly string[]): Promise<ExploreOutput> => {
  const output = { stdout: '', stderr: '' }
  await program(['explore', ...args, '--json', '--max-states', '5000000'], {
    ...io,
    stdout: (lines) => Promise.resolve(void (output.stdout += lines.join(''))),
    stderr: (lines) => (output.stderr += lines.join(' ')),
  })
  return output.stdout === ''
    ? { verdict: 'unusable', problem: { message: output.stderr } }
    : (JSON.parse(output.stdout) as ExploreOutput)
}

const exploreAll = async (args: readonly string[]): Promise<number> => {
  const text = { type: 'string' } as const
  const { values, positionals } = parseArgs({
    args: [...args],
    options: { library: { ...text, multiple: true }, only: text, table: text },
    allowPositionals: true,
  })
  const [root] = positionals
  if (root === undefined) throw new Error(USAGE)
  const libraries = (values.library ?? []).flatMap((directory) => ['--library', directory])
  const rows = [['model', 'compared', 'verdict', 'generated', 'distinct', 'remark']]
  for (const model of modelsIn(root).filter(({ path }) => RegExp(values.only ?? '').test(path))) {
    const result = await exploreModel([
      join(root, model.path),
      '--spec',
      join(root, model.spec),
      ...libraries,
    ])
    const row = [model.path.replace('specifications/', ''), ...compare(model, result).map(String)]
    rows.push(row)
    printLine(row.join('  '))
  }
  if (values.table !== undefined)
    writeFileSync(values.table, rows.map((row) => `${row.join('\t')}\n`).join(''))
  const count = (wanted: string): number =>
    rows.filter(([, compared]) => compared === wanted).length
  printLine(
    ['same', 'different', 'refused', 'inconclusive']
      .map((word) => `${count(word)} ${word}`)
      .join(', '),
  )
  const hasEnoughResults =
    count('same') > 0 && count('refused') + count('inconclusive') <= MAX_UNCHECKED_MODELS
  return hasEnoughResults && count('different') === 0 ? 0 : 1
}

/** Runs the comparison and returns the exit code described in USAGE. */
export const main = (args: readonly string[]): Promise<number> =>
  exploreAll(args).catch(reportError)
