/** Checks that the site's search finds the right page for common questions. */
import { readFileSync } from 'node:fs'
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
