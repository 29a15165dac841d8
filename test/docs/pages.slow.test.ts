import { readFileSync } from 'node:fs'
import test from 'ava'
import { rights } from 'fp-ts/lib/ReadonlyArray.js'
import { narrowTla } from '../../scripts/pages/Narrow.ts'
import { commandsNotRun, expandPage, shownRegions } from '../../scripts/pages/Page.ts'
import { actionOf, COLUMNS, optionSetsOf, pairsIn } from '../../scripts/pages/Pair.ts'
import { extractRegion } from '../../scripts/pages/Region.ts'
import { readGrammar } from '../../src/cli/spec/Grammar.ts'
import { ACTIONS } from '../../src/trace/RaftTrace.ts'
import { pages, loadSources } from '../../scripts/pages.ts'
import { stepsOfBoth, syntaxOf } from './Excerpts.ts'

const sources = await loadSources(pages())

for (const page of pages())
  test(`the generated blocks in ${page} are up to date (npm run generate -- pages)`, (t) => {
    const text = readFileSync(page, 'utf8')
    const expanded = expandPage(text, sources)
    t.deepEqual(expanded.problems, [])
    t.is(expanded.text, text)
  })

test('every command in the README is run by CI', (t) => {
  const readme = readFileSync('README.md', 'utf8')
  const stages = readFileSync('.ci/run', 'utf8').match(/^stage_\w+\(\).*/gm) ?? []
  t.deepEqual(
    commandsNotRun(readme).filter((command) => !stages.some((stage) => stage.includes(command))),
    [],
  )
})

test('the documentation shows every action in both TLA+ and TypeScript', (t) => {
  const shown = pages().flatMap((page) => shownRegions(readFileSync(page, 'utf8')))
  const shownIn = (ending: string): ReadonlySet<string> =>
    new Set(shown.filter(({ file }) => file.endsWith(ending)).map(({ name }) => name))
  const [actions, code] = [shownIn('.tla'), shownIn('.ts')]
  const notShown = ACTIONS.filter((name) => !actions.has(name) || !code.has(name))
  t.true(ACTIONS.length > 0)
  t.deepEqual(notShown, [])
})

const pairs = pages().flatMap((page) => pairsIn(readFileSync(page, 'utf8')))

test('breaking the lines of TLA+ definitions preserves their syntax trees', async (t) => {
  const grammar = await readGrammar()
  for (const pair of pairs)
    for (const options of optionSetsOf(pair)) {
      const module = sources.version(options)?.tla ?? ''
      const names = pair.rows.flatMap(({ tla }) => tla)
      for (const text of rights(names.map((name) => extractRegion('Raft.tla', module, name))))
        t.deepEqual(syntaxOf(grammar, narrowTla(text, COLUMNS)), syntaxOf(grammar, text))
    }
})

for (const pair of pairs) {
  const [name, options] = [actionOf(pair), pair.options]
  if (name === undefined || options.length === 0) continue
  test(`the lesson's version of ${name} agrees with the full core in its scenario`, (t) => {
    const steps = stepsOfBoth(sources.version(options)?.ts ?? '', options, pair.scenario ?? '')
    // The full core also has the fields of the other options.
    for (const { action, specialized, full } of steps)
      if (action === name) t.like(full, specialized)
  })
}
