/** Checks that the text of every page fits the window, and loads nothing from other hosts. */
import { test } from './browser.mjs'
import { builtPages, openPage, overflow } from './site.mjs'

/** Returns, for each matching element, whether it scrolls sideways. */
const scrolling = (page, selector) =>
  page
    .locator(selector)
    .evaluateAll((all) => all.map(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth + 1))

test('at 1280 px, no table and at most a tenth of the code blocks scroll sideways', async (t) => {
  // The pages are rendered at build time, so their text has its final layout without scripts.
  const { page, errors } = await openPage(t, '/', { javaScriptEnabled: false })
  const blocks = []
  for (const path of builtPages()) {
    await page.goto(new URL(path, page.url()).href)
    await page.setViewportSize({ width: 1280, height: 800 })
    t.false((await scrolling(page, '.vp-doc table')).includes(true), `a table on ${path}`)
    blocks.push(...(await scrolling(page, '.vp-doc pre')))
    await page.setViewportSize({ width: 390, height: 844 })
    t.is(await overflow(page), 0, `${path} is wider than a phone`)
  }
  const wide = blocks.filter((scrolls) => scrolls).length
  t.log(`${wide} of ${blocks.length} code blocks scroll`)
  t.true(blocks.length > 0 && wide <= blocks.length / 10)
  t.deepEqual(errors, [])
})
