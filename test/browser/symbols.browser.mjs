/** Browser tests for the tooltips on TLA+ symbols. */
import test from 'ava'
import { openBrowser } from './browser.mjs'
import { openPage } from './site.mjs'

let browser

test.before(async () => {
  browser = await openBrowser()
})

test.after.always(() => browser?.close())

test('a TLA+ symbol shows its meaning on hover and on keyboard focus', async (t) => {
  const { page, errors } = await openPage(browser, '/learn/terms')
  const meaning = page.locator('.symbol-tooltip')
  // The tooltips respond only after Vue has mounted the prerendered page.
  await page.waitForFunction(() => '__vue_app__' in globalThis.document.querySelector('#app'))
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
  t.is(await meaning.innerText(), '')
  t.deepEqual(errors, [])
})
