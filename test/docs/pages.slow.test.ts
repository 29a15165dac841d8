import { readFileSync } from 'node:fs'
import test from 'ava'
import {
  commandsBelow,
  commandsNotRun,
  expandPage,
  shownRegions,
} from '../../scripts/pages/Page.ts'
import { ACTIONS } from '../../src/trace/RaftTrace.ts'
import { pages, repository } from '../../scripts/pages.ts'

const sources = await repository(pages())

for (const page of pages())
  test(`${page} shows the present sources and the present answers (npm run docs)`, (t) => {
    const text = readFileSync(page, 'utf8')
    const expanded = expandPage(text, sources)
    t.deepEqual(expanded.problems, [])
    t.is(expanded.text, text)
  })

/** Commands that cannot run inside the tests: `.ci/run` runs them as they stand. */
const stagesOfCi = (): readonly string[] => {
  const script = readFileSync('.ci/run', 'utf8')
  return [...script.matchAll(/^\s*(?:(?:stage|beside) \S+|tests) ((?:npm|npx) .*)$/gm)].map(
    ([, command = '']) => command.trim(),
  )
}

test('the stages of .ci/run are found', (t) => {
  t.true(stagesOfCi().includes('npm cit'))
  t.true(stagesOfCi().includes('npm run check'))
})

test('every command of the README is run, by a mark, by .ci/run or by newUser.slow.test.ts', (t) => {
  const readme = pages().includes('README.md') ? readFileSync('README.md', 'utf8') : ''
  const elsewhere = new Set([...stagesOfCi(), ...commandsBelow(readme, '## Check your own Raft')])
  t.deepEqual(
    commandsNotRun(readme).filter((command) => !elsewhere.has(command)),
    [],
  )
})

test('every rule stands on a page, beside the action of its name', (t) => {
  const shown = pages().flatMap((page) => shownRegions(readFileSync(page, 'utf8')))
  const shownIn = (ending: string): ReadonlySet<string> =>
    new Set(shown.filter(({ file }) => file.endsWith(ending)).map(({ name }) => name))
  const [actions, code] = [shownIn('.tla'), shownIn('.ts')]
  // Both sides of each, or the page compares nothing.
  const notShown = ACTIONS.filter((name) => !actions.has(name) || !code.has(name))
  t.true(ACTIONS.length > 0)
  t.deepEqual(notShown, [])
})
