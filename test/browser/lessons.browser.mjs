/** Checks the layout of the blocks that show TLA+ next to TypeScript, and of the sidebar. */
import { readFileSync } from 'node:fs'
import { test } from './browser.mjs'
import { builtPages, openPage, overflow } from './site.mjs'

/** Measures the cells of each block, by column. Runs in the browser. */
const measure = (blocks) =>
  blocks.map((block) =>
    [...block.querySelectorAll('.pair-column')].map(({ children }) =>
      [...children].map((cell) => {
        const { top, left, right } = cell.getBoundingClientRect()
        const { scrollWidth, clientWidth } = cell.querySelector('pre') ?? cell
        const { fontSize } = globalThis.getComputedStyle(cell.querySelector('code') ?? cell)
        const isClipped = scrollWidth > clientWidth || right > block.getBoundingClientRect().right
        return { top, left, right, isClipped, fontSize: parseFloat(fontSize) }
      }),
    ),
  )

/** Returns the number of languages in each block of a page, according to its Markdown. */
const languagesIn = (path) =>
  (
    readFileSync(`docs${path.replace('.html', '.md')}`, 'utf8').match(
      /<!-- pair[^]*?\/pair -->/g,
    ) ?? []
  ).map((block) => new Set(block.match(/(?<=```(?:diff )?)(?:tla|ts)$/gm)).size)

test('blocks have aligned, unclipped columns from 1100 px, and stack on a phone', async (t) => {
  const { page } = await openPage(t, '/', { javaScriptEnabled: false })
  for (const path of builtPages().filter((one) => /^\/(learn|practice|reference)\//.test(one))) {
    const languages = languagesIn(path)
    if (languages.length === 0) continue
    await page.goto(new URL(path, page.url()).href)
    for (const width of [390, 1100, 1280, 1440, 1920]) {
      await page.setViewportSize({ width, height: 900 })
      const blocks = await page.locator('.pair').evaluateAll(measure)
      const where = `${path} at ${width} px`
      t.is(await overflow(page), 0, where)
      t.deepEqual(
        blocks.map(({ length }) => length),
        languages,
        where,
      )
      for (const [tla, ts = []] of blocks)
        ts.forEach(({ top, left }, row) => {
          const isBeside = top === tla[row].top && left >= tla[row].right
          t.true(width >= 1100 ? isBeside : top > tla.at(-1).top, where)
        })
      if (width >= 1100)
        t.deepEqual(
          blocks.flat(2).filter(({ isClipped, fontSize }) => isClipped || fontSize < 12),
          [],
          where,
        )
    }
  }
})

test('the sidebar is at least 272 px wide, and its labels fit', async (t) => {
  for (const path of ['/check/quick-start', '/learn/leader-election']) {
    const { page } = await openPage(t, path, { javaScriptEnabled: false })
    for (const width of [1280, 1440, 1799, 1800, 1920, 2560]) {
      await page.setViewportSize({ width, height: 900 })
      const sidebar = await page.locator('.VPSidebar').boundingBox()
      const ends = await page
        .locator('.VPSidebar .text')
        .evaluateAll((all) => all.map((label) => label.getBoundingClientRect().right))
      t.true(
        sidebar.width >= 272 && ends.length > 0 && Math.max(...ends) <= sidebar.width,
        `${path} at ${width} px`,
      )
    }
  }
})

test('at 1100 px, the sidebar of a lesson opens from the menu', async (t) => {
  const { page } = await openPage(t, '/learn/terms', {
    viewport: { width: 1100, height: 800 },
  })
  t.false(await page.locator('.VPSidebar').isVisible())
  await page.locator('.VPLocalNav .menu').click()
  await page.locator('.VPSidebar').getByText('Log replication').click()
  await page.waitForURL(/log-replication/)
})

test('the link of a block opens the playground at its step and its action', async (t) => {
  const { page, errors } = await openPage(t, '/learn/leader-election')
  await page.getByRole('link', { name: 'See HandleRequestVoteRequest in a run' }).click()
  await page.locator('.rule', { hasText: 'HandleRequestVoteRequest' }).first().waitFor()
  t.regex(await page.locator('.narration').innerText(), /denies its vote/)
  t.deepEqual(errors, [])
})

test('a lesson links to each example that it mentions, or else gives its path', async (t) => {
  const { page } = await openPage(t, '/learn/raft-as-a-reducer', { javaScriptEnabled: false })
  const html = await page.locator('main').innerHTML()
  const markdown = readFileSync('docs/learn/raft-as-a-reducer.md', 'utf8')
  const links = [...markdown.matchAll(/\[[\w ]+\]\(\.\.\/\.\.\/(examples\/[^)#]+)/g)]
  t.true(links.length > 0)
  for (const [, path] of links)
    t.true(html.includes(`<code>${path}</code>`) || html.includes(`/${path}"`), path)
})
