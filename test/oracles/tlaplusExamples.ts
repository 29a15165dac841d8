/** The engine on the models of github.com/tlaplus/Examples, against what their manifests say. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { nodeIo } from '../../src/cli/io/nodeIo.ts'
import { main as program } from '../../src/cli/program.ts'
import { say, unusable } from '../../scripts/running/CommandLine.ts'

const USAGE = `npm run verify -- examples EXAMPLES [--library DIR]... [--only REGEX] [--table FILE]

EXAMPLES is a copy of tlaplus/Examples; the folder "modules" of tlaplus/CommunityModules is a
library that some need. Explores each model that is exhaustive and takes TLC under a minute.
Exit code 0 if none differs from its manifest and at most ten are refused or undecided.`

const MOST_UNANSWERED = 10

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

/** The part of `explore --json` that is compared. */
interface Answer {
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

/** In the words of the manifests, which follow TLC's exit codes. */
const RESULTS: Readonly<Record<string, string>> = {
  holds: 'success',
  invariant: 'safety failure',
  deadlock: 'deadlock failure',
  assumption: 'assumption failure',
  'action property': 'liveness failure',
  'temporal property': 'liveness failure',
}

/** Depths are not compared: those of the manifests are of several workers, and vary. */
const compare = (model: Model, { verdict, violation, problem, states }: Answer) => {
  if (verdict === 'undecided') return ['undecided', '', '', '', '']
  if (verdict === 'unusable' || !states) return ['refused', '', '', '', problem?.message ?? '']
  const { generated, distinct } = states
  const ours = [RESULTS[violation?.kind ?? verdict] ?? verdict, generated, distinct]
  const theirs = [model.result, model.totalStates ?? generated, model.distinctStates ?? distinct]
  return ours.join() === theirs.join()
    ? ['same', ...ours, model.totalStates === undefined ? 'the manifest has no counts' : '']
    : ['different', ...ours, `the manifest has ${theirs.join(', ')}`]
}

const io = nodeIo()

/** In this process: most models take less time than to start another. */
const explored = async (args: readonly string[]): Promise<Answer> => {
  const said = { stdout: '', stderr: '' }
  await program(['explore', ...args, '--json', '--max-states', '5000000'], {
    ...io,
    stdout: (lines) => Promise.resolve(void (said.stdout += lines.join(''))),
    stderr: (lines) => (said.stderr += lines.join(' ')),
  })
  return said.stdout === ''
    ? { verdict: 'unusable', problem: { message: said.stderr } }
    : (JSON.parse(said.stdout) as Answer)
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
  const libraries = (values.library ?? []).flatMap((folder) => ['--library', folder])
  const rows = [['model', 'compared', 'verdict', 'generated', 'distinct', 'remark']]
  for (const model of modelsIn(root).filter(({ path }) => RegExp(values.only ?? '').test(path))) {
    const answer = await explored([
      join(root, model.path),
      '--spec',
      join(root, model.spec),
      ...libraries,
    ])
    const row = [model.path.replace('specifications/', ''), ...compare(model, answer).map(String)]
    rows.push(row)
    say(row.join('  '))
  }
  if (values.table !== undefined)
    writeFileSync(values.table, rows.map((row) => `${row.join('\t')}\n`).join(''))
  const count = (wanted: string): number =>
    rows.filter(([, compared]) => compared === wanted).length
  say(
    ['same', 'different', 'refused', 'undecided']
      .map((word) => `${count(word)} ${word}`)
      .join(', '),
  )
  const isAnswered = count('same') > 0 && count('refused') + count('undecided') <= MOST_UNANSWERED
  return isAnswered && count('different') === 0 ? 0 : 1
}

/** @returns the exit code */
export const main = (args: readonly string[]): Promise<number> => exploreAll(args).catch(unusable)
