/**
 * Groups the quick tests into batches, one per entry of `test`. ava starts a worker thread for each
 * file, and every thread loads, compiles and optimizes the same modules again. The files of a batch
 * share one thread (docs/adr/0005-test-runner.md).
 */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join, sep } from 'node:path'

const TESTS = join('build', 'test')
const BATCHES = join('build', 'batches')
const RUNNER = new URL('runBatch.js', import.meta.url).href

/** Returns "check" for check/search/Path.test.js, and "names" for names.test.js. */
const batchOf = (file: string): string => file.replace(/[/.].*/, '')

/** Writes one ava test file per batch, and returns the paths of those files. */
export const writeBatches = (): readonly string[] => {
  const files = readdirSync(TESTS, { recursive: true, encoding: 'utf8' })
    .filter((file) => /(?<!\.slow)\.test\.js$/.test(file))
    .map((file) => file.replaceAll(sep, '/'))
    .sort()
  mkdirSync(BATCHES, { recursive: true })
  return [...new Set(files.map(batchOf))].map((name) => {
    const members = files.filter((file) => batchOf(file) === name)
    const path = join(BATCHES, `${name}.js`)
    const lines = [
      `import { runBatch } from ${JSON.stringify(RUNNER)}`,
      `await runBatch(new URL('../test/', import.meta.url), ${JSON.stringify(members)})`,
    ]
    writeFileSync(path, `${lines.join('\n')}\n`)
    return path
  })
}
