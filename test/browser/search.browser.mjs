/** Checks that the site's search finds the right page for common questions. */
import { readFileSync } from 'node:fs'
import { SAFE_DEVIATIONS } from '../../build/src/check/principles/Deviations.js'
import { SAFETY_RULE_NAMES } from '../../build/src/safety/Rules.js'
import { SITUATIONS } from '../../build/src/safety/situations/Situations.js'
import { test } from './browser.mjs'
import { openPage } from './site.mjs'

/** The pages that answer each query. Most queries paraphrase questions from public forums. */
const QUERIES = Object.entries(JSON.parse(readFileSync('test/browser/searchQueries.json', 'utf8')))

/** Returns the pages of a query's first three results, such as `learn/terms`. */
const topPages = async (page, query) => {
  const input = page.locator('.VPLocalSearchBox input')
  const results = page.locator('.VPLocalSearchBox .result')
  await input.fill('')
  await results.first().waitFor({ state: 'detached' })
  await input.fill(query)
  await results.first().waitFor()
  const links = await results.evaluateAll((all) => all.map(({ pathname }) => pathname))
  return links.slice(0, 3).map((link) => link.replace(/^\/|\.html$/g, ''))
}

test('nine out of ten common questions find their page in the first three results', async (t) => {
  const { page, errors } = await openPage(t, '/')
  await page.getByRole('button', { name: 'Search' }).click()
  const missed = []
  for (const [query, answers] of QUERIES) {
    const found = await topPages(page, query)
    if (!found.some((path) => answers.includes(path))) missed.push(`${query}: ${found.join(', ')}`)
  }
  t.log(`${missed.length} of ${QUERIES.length} queries missed`, ...missed)
  t.true(missed.length <= QUERIES.length / 10)
  for (const query of ['how to back up a cluster', 'backup', 'restore from a backup'])
    t.is((await topPages(page, query))[0], 'embed/operations', query)
  t.deepEqual(errors, [])
})

test('a question about a node finds the pages about a server', async (t) => {
  const { page } = await openPage(t, '/')
  await page.getByRole('button', { name: 'Search' }).click()
  const found = await topPages(page, 'How do I remove a node from the cluster?')
  t.deepEqual(found, await topPages(page, 'How do I remove a server from the cluster?'))
  t.regex(found.join(), /practice\/(membership|single-server)-changes/)
})

test('the search box accepts a question of 200 characters', async (t) => {
  const { page } = await openPage(t, '/')
  await page.getByRole('button', { name: 'Search' }).click()
  const question = 'Why does a leader commit only entries from its own term? '
    .repeat(4)
    .slice(0, 200)
  await topPages(page, question)
  t.is(await page.locator('.VPLocalSearchBox input').inputValue(), question)
})

/** Opens the search box, and returns a function that gives the path of a query's first result. */
const firstResults = async (t) => {
  const { page } = await openPage(t, '/')
  await page.getByRole('button', { name: 'Search' }).click()
  await topPages(page, 'raft')
  // From here on, skip the delay between a keystroke and its search.
  await page.clock.install()
  const find = async (query) => {
    await page.locator('.VPLocalSearchBox input').fill(query)
    await page.clock.fastForward(1000)
    return page.evaluate(() =>
      globalThis.document.querySelector('.VPLocalSearchBox .result')?.getAttribute('href'),
    )
  }
  return { page, find }
}

const CATALOGS = {
  'safety-rules': SAFETY_RULE_NAMES,
  deviations: Object.keys(SAFE_DEVIATIONS),
  situations: SITUATIONS,
}

test('every safety rule, deviation and situation finds its definition first', async (t) => {
  const { find } = await firstResults(t)
  for (const [catalog, names] of Object.entries(CATALOGS))
    for (const name of names)
      for (const query of [name, `what does ${name} mean`])
        t.is(await find(query), `/reference/${catalog}.html#name-${name}`, query)
})

test('a name is found as a report prints it, and its result leads to the definition', async (t) => {
  const { page, find } = await firstResults(t)
  for (const [query, name] of Object.entries({
    'HandleAppendEntriesRequest.acknowledged-beyond-request': 'acknowledged-beyond-request',
    'AppendEntriesRequest.never-sent': 'never-sent',
    'AdvanceCommitIndex.disabled-by-currentTerm': 'disabled-by-VARIABLE',
    'HandleAppendEntriesRequest.commitIndex-higher': 'FIELD-DIRECTION',
    'Restart.log-shorter': 'FIELD-DIRECTION',
    'run.ndjson:25: safety: violates commitownterm': 'CommitOwnTerm',
  }))
    t.is((await find(query))?.split('#name-')[1], name, query)
  await page.keyboard.press('Enter')
  await page.waitForFunction(() => {
    const row = globalThis.document.querySelector('tr#name-CommitOwnTerm')
    const { top = -1 } = row?.getBoundingClientRect() ?? {}
    return top > 0 && top < 400 && row.textContent.includes('from an earlier term')
  })
})

test('other spellings of a term find its page first', async (t) => {
  const { find } = await firstResults(t)
  t.regex(await find('continuous integration'), /^\/check\/ci\.html/)
  t.regex(await find('noop'), /no-?op/)
  t.regex(await find('gzip'), /^\/(check\/(ci|in-the-browser)|reference\/trace-format)\.html/)
})
