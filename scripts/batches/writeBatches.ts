/**
 * Groups the quick tests into batches by their entry of `test`. ava starts a process for each
 * file, and every process loads, compiles and optimizes the same modules again. The files of a batch
 * share one process (docs/adr/0005-test-runner.md).
 */
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { join, sep } from 'node:path'

const TESTS = join('build', 'test')
const RUNNER = new URL('runBatch.js', import.meta.url).href

/** The entries of `test` that share a batch, because they run mostly the same modules. */
const SHARED_BATCHES = Object.entries({
  traces: ['benchmarks', 'mapping', 'progress', 'report', 'safety', 'trace'],
  commands: ['cli', 'fuzz', 'modules'],
  models: ['conform', 'mutants', 'names', 'oracles', 'proof', 'spec', 'tla'],
  pages: ['docs', 'scripts', 'site'],
  core: ['host', 'long', 'raft', 'sim'],
})

/** Returns "core" for raft/Log.test.js, and "workflows" for workflows.test.js. */
const batchOf = (file: string): string => {
  const entry = file.replace(/[/.].*/, '')
  return SHARED_BATCHES.find(([, entries]) => entries.includes(entry))?.[0] ?? entry
}

/** Returns the text that imports `test/Sweep.ts` in a file, or undefined if the file is the same in both tiers. */
const sweepImportOf = (file: string): string | undefined =>
  /import [^'"]*['"][./]+\/Sweep\.js['"]/.exec(readFileSync(join(TESTS, file), 'utf8'))?.[0]

const hasOnlySlowTests = (file: string): boolean =>
  sweepImportOf(file)?.startsWith('import { slowTest } ') === true

/**
 * Writes one ava test file per batch, and returns the paths of those files. The batches of the slow
 * tier contain only the files that import `test/Sweep.ts`.
 */
export const writeBatches = (tier: 'quick' | 'slow'): readonly string[] => {
  const files = readdirSync(TESTS, { recursive: true, encoding: 'utf8' })
    .filter((file) => /(?<!\.slow)\.test\.js$/.test(file))
    .filter((file) => tier === 'quick' || sweepImportOf(file) !== undefined)
    .map((file) => file.replaceAll(sep, '/'))
    .sort()
  const directory = join('build', tier === 'quick' ? 'batches' : 'sweeps')
  mkdirSync(directory, { recursive: true })
  return [...new Set(files.map(batchOf))].map((name) => {
    const members = files.filter((file) => batchOf(file) === name)
    const onlySlow = tier === 'slow' ? members.filter(hasOnlySlowTests) : []
    const path = join(directory, `${name}.js`)
    const lines = [
      `import { runBatch } from ${JSON.stringify(RUNNER)}`,
      `await runBatch(new URL('../test/', import.meta.url), '${name}', ...${JSON.stringify([members, onlySlow])})`,
    ]
    writeFileSync(path, `${lines.join('\n')}\n`)
    return path
  })
}
