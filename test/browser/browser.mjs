/** Finds and launches a locally installed Chromium. */
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { chromium } from 'playwright-core'

const NAMES = ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable']

const onPath = () =>
  (process.env.PATH ?? '')
    .split(delimiter)
    .flatMap((directory) => NAMES.map((name) => join(directory, name)))
    .find((file) => existsSync(file))

const findBrowser = () => {
  const found = process.env.CHROMIUM ?? onPath()
  if (found === undefined)
    throw new Error(
      `no browser found on the PATH (tried ${NAMES.join(', ')}); install Chromium (Debian: apt-get install chromium) or set CHROMIUM to its executable`,
    )
  return found
}

/** Launches a browser, which the caller must close. Rejects if Chromium is not installed. */
export const openBrowser = async () =>
  chromium.launch({
    executablePath: findBrowser(),
    // The sandbox does not work as root, which is common in containers. Only local pages are
    // opened.
    args: ['--no-sandbox', '--disable-background-networking'],
  })
