import { readdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import test from 'ava'

const sources = new URL('../src/', import.meta.url)

/** The entry points, which start running when they are imported. */
const PROGRAMS = ['cli/bin.js', 'cli/worker.js']

const modules = readdirSync(fileURLToPath(sources), { recursive: true, encoding: 'utf8' })
  .map((name) => name.replaceAll('\\', '/'))
  .filter((name) => name.endsWith('.js') && !PROGRAMS.includes(name))
  .sort()

/** This test also makes modules that no other test imports appear in the coverage report. */
test('every module in src can be imported', async (t) => {
  t.true(modules.length > 0)
  for (const name of modules) await t.notThrowsAsync(import(new URL(name, sources).href), name)
})
