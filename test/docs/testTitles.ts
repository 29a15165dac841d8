import { readFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'

/** The literal title of every test in the repository. */
export const testTitles: readonly string[] = readdirSync('test', {
  recursive: true,
  encoding: 'utf8',
})
  .filter((name) => name.endsWith('.test.ts'))
  .flatMap((name) => [
    ...readFileSync(join('test', name), 'utf8').matchAll(
      /\b(?:test|slowTest)(?:Prop|\.\w+)?\(\s*(['"])(.+?)\1,/g,
    ),
  ])
  .map(([, , title = '']) => title)
