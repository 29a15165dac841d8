/**
 * Runs axe-core on a sample of pages, or on every page if `NIGHTLY=1`, as in the nightly job.
 */
import { test } from './browser.mjs'
import { builtPages, openPage, violations } from './site.mjs'

const SAMPLE = [
  '/',
  '/check/in-the-browser',
  '/check/instrument',
  '/learn/playground',
  '/learn/terms',
  '/learn/timeouts',
  '/practice/leadership-transfer',
  '/results/implementations',
]

for (const path of process.env.NIGHTLY === '1' ? builtPages() : SAMPLE)
  test(`${path} passes the accessibility checks in light and dark mode`, async (t) => {
    const { page } = await openPage(t, path, { colorScheme: 'light' })
    // The playground renders its heading only after its script has loaded.
    await page.locator('h1').first().waitFor({ state: 'attached' })
    t.deepEqual(await violations(page), [])
    await page.emulateMedia({ colorScheme: 'dark', reducedMotion: 'reduce' })
    await page.locator('html.dark').waitFor()
    t.deepEqual(await violations(page, { runOnly: ['color-contrast'] }), [])
  })
