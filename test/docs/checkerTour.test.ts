/** Checks the tour's references to `src/check`. `names.test.ts` checks its full paths, such as those of tests. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'

const tour = readFileSync('docs/internals/checker-tour.md', 'utf8')

test('the modules that the tour of the checker names exist', (t) => {
  for (const [, file = ''] of tour.matchAll(/`(?!src\/|test\/)([\w/]+\.ts)`/g))
    t.true(existsSync(join('src/check', file)), `src/check has no ${file}`)
})

test('each function is in the module that the tour of the checker gives for it', (t) => {
  for (const [, name = '', file = ''] of tour.matchAll(/`(\w+)`\sin\s`([\w/]+\.ts)`/g)) {
    const source = readFileSync(join('src/check', file), 'utf8')
    t.true(new RegExp(`const ${name}(:| =)`).test(source), `${file} does not define ${name}`)
  }
})
