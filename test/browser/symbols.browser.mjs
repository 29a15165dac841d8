/** Browser tests for the tooltips on TLA+ symbols. */
import { test } from './browser.mjs'
import { openPage } from './site.mjs'

test('a TLA+ symbol shows its meaning on hover and on keyboard focus', async (t) => {
  const { page, errors } = await openPage(t, '/learn/terms')
  const meaning = page.locator('.symbol-tooltip')
  await page.locator('.tla-symbol', { hasText: 'EXCEPT' }).first().hover()
  t.is(await meaning.innerText(), 'a copy of the function or record with the following changes')
  // Move the pointer away. Otherwise, closing a tooltip under the pointer would count as hovering
  // over EXCEPT again.
  await page.mouse.move(0, 0)
  await page.locator('.tla-symbol').first().focus()
  t.is(await meaning.innerText(), 'is defined as')
  await page.keyboard.press('ArrowRight')
  t.is(await meaning.innerText(), 'introduces local definitions for the expression after IN')
  await page.keyboard.press('Escape')
  await page.mouse.move(640, 10)
  t.is(await meaning.innerText(), '')
  await page.keyboard.press('ArrowLeft')
  t.is(await meaning.innerText(), 'is defined as')
  await page.locator(':focus').blur()
  t.is(await meaning.innerText(), '')
  t.deepEqual(errors, [])
})

test('a tooltip follows its symbol, and hides while the symbol is out of view', async (t) => {
  const { page } = await openPage(t, '/learn/terms')
  const tooltip = page.locator('.symbol-tooltip')
  const scrollBy = (pixels) =>
    page.evaluate(async (top) => {
      globalThis.scrollBy({ top })
      // The browser dispatches scroll events at the start of the next frame.
      await new Promise(globalThis.requestAnimationFrame)
    }, pixels)
  const symbol = page.locator('.tla-symbol', { hasText: 'EXCEPT' }).first()
  await symbol.focus()
  await scrollBy(100)
  t.true(await tooltip.isVisible())
  const { y, height } = await symbol.boundingBox()
  t.true(Math.abs((await tooltip.boundingBox()).y - (y + height)) < 10)
  await scrollBy(-1000)
  t.false(await tooltip.isVisible())
})
