/** Opens pages in a locally installed Chromium, which the tests of one file share. */
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import ava from 'ava'
import { chromium } from 'playwright-core'

/** In order of preference. The headless shell is faster, because it draws no window around each page. */
const NAMES = [
  'chromium-headless-shell',
  'chromium',
  'chromium-browser',
  'google-chrome',
  'google-chrome-stable',
]

const onPath = () =>
  NAMES.flatMap((name) =>
    (process.env.PATH ?? '').split(delimiter).map((directory) => join(directory, name)),
  ).find((file) => existsSync(file))

const findBrowser = () => {
  const found = process.env.CHROMIUM ?? onPath()
  if (found === undefined)
    throw new Error(
      `no browser found on the PATH (tried ${NAMES.join(', ')}); install Chromium (Debian: apt-get install chromium-headless-shell) or set CHROMIUM to its executable`,
    )
  return found
}

/** Declares a test. Tests run one at a time, because concurrent pages starve one another of CPU. */
export const test = ava.serial

let browser

test.after.always(() => browser?.close())

/**
 * Opens a blank page in its own context, and closes it when the test ends. Rejects if Chromium is
 * not installed.
 *
 * @param options Playwright context options, such as the viewport and the color scheme
 */
export const newPage = async (t, options) => {
  browser ??= await chromium.launch({
    executablePath: findBrowser(),
    // The sandbox does not work as root, which is common in containers. Only local pages are
    // opened.
    args: ['--no-sandbox', '--disable-background-networking'],
  })
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, ...options })
  t.teardown(() => page.close())
  // Allow for a heavily loaded machine.
  page.setDefaultTimeout(180_000)
  return page
}
