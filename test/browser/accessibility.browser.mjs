/**
 * Runs axe-core on a sample of pages, or on every page if `EVERY_PAGE=1`, as in the nightly job.
 */
import { readdirSync } from 'node:fs'
import test from 'ava'
import { openBrowser } from './browser.mjs'
import { openPage, violations } from './site.mjs'

let browser

test.before(async () => {
  browser = await openBrowser()
})

test.after.always(() => browser?.close())

const PAGES = readdirSync('docs/site/build').filter((file) => /^[A-Z].*\.html$/.test(file))

const SAMPLE = ['DropATrace', 'Playground', 'Terms', 'PreVote', 'Timing', 'Roles', 'Recorders']

for (const path of ['', ...(process.env.EVERY_PAGE ? PAGES : SAMPLE)])
  test.serial(`/${path} passes the accessibility checks in light and dark mode`, async (t) => {
    const { page } = await openPage(browser, `/${path}`, { colorScheme: 'light' })
    // The playground renders its heading only after its script has loaded.
    await page.locator('h1').first().waitFor({ state: 'attached' })
    t.deepEqual(await violations(page), [])
    await page.emulateMedia({ colorScheme: 'dark', reducedMotion: 'reduce' })
    await page.locator('html.dark').waitFor()
    t.deepEqual(await violations(page, { runOnly: ['color-contrast'] }), [])
    await page.context().close()
  })
