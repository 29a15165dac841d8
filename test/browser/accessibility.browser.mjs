/** The rules of axe-core, on one page of each kind; with `EVERY_PAGE=1`, as each night, on all. */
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
  test.serial(`everybody can read /${path}, in light and in dark`, async (t) => {
    const { page } = await openPage(browser, `/${path}`, { colorScheme: 'light' })
    // The playground is drawn once its script is there.
    await page.locator('h1').first().waitFor({ state: 'attached' })
    t.deepEqual(await violations(page), [])
    await page.emulateMedia({ colorScheme: 'dark', reducedMotion: 'reduce' })
    await page.locator('html.dark').waitFor()
    t.deepEqual(await violations(page, { runOnly: ['color-contrast'] }), [])
    await page.context().close()
  })
