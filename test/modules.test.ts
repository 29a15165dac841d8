import { readdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import test from 'ava'
import { PACKAGE_ROOT, runnableUrl } from '../src/cli/io/PackagePaths.ts'

const sources = new URL('src/', PACKAGE_ROOT)

/** The entry points, which start running when they are imported. */
const PROGRAMS = ['cli/bin.ts', 'cli/worker.ts']

const modules = readdirSync(fileURLToPath(sources), { recursive: true, encoding: 'utf8' })
  .map((name) => name.replaceAll('\\', '/'))
  .filter((name) => /(?<!\.d)\.ts$/.test(name) && !PROGRAMS.includes(name))
  .sort()

/** This test also makes modules that no other test imports appear in the coverage report. */
test('every module in src can be imported', async (t) => {
  t.true(modules.length > 0)
  for (const name of modules) await t.notThrowsAsync(import(runnableUrl(`src/${name}`).href), name)
})
