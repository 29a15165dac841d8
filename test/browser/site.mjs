/** Serves the output of `npm run site` to the browser, and blocks requests to all other hosts. */
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { newPage } from './browser.mjs'

export const BUILT = 'docs/site/build'
const HOST = 'http://site.test'

/**
 * Resolves a URL to a built file as a static web server would. Returns undefined if there is none.
 */
const fileOf = (url) => {
  const path = join(BUILT, decodeURIComponent(new URL(url).pathname))
  return [path, `${path}.html`, join(path, 'index.html')].find(
    (file) => /\.\w+$/.test(file) && existsSync(file),
  )
}

const ONE_DAY_MS = 24 * 60 * 60 * 1000

/**
 * Opens a page of the site, and waits until it is interactive. Returns the page and a live list of
 * its errors, which include uncaught exceptions, missing files, and requests to other hosts.
 *
 * @param options Playwright context options, such as the viewport and the color scheme. With
 *   `isClockPaused`, time passes on the page only when the test advances `page.clock`.
 */
export const openPage = async (t, path, { isClockPaused = false, ...options } = {}) => {
  const page = await newPage(t, options)
  const errors = []
  await page.context().route('**', (route) => {
    const url = route.request().url()
    const file = url.startsWith(`${HOST}/`) ? fileOf(url) : undefined
    if (file !== undefined) return route.fulfill({ path: file })
    errors.push(`request for a missing or external resource: ${url}`)
    return route.abort()
  })
  if (isClockPaused) {
    // The clock runs until it is paused, and cannot go back. Pausing at its start fails on a busy machine.
    await page.clock.install({ time: 0 })
    await page.clock.pauseAt(ONE_DAY_MS)
  }
  page.on('pageerror', (error) => errors.push(String(error)))
  await page.goto(`${HOST}${path}`)
  // The prerendered page ignores input until Vue has mounted, which can follow the load event.
  if (options.javaScriptEnabled !== false)
    await page.waitForFunction(() => '__vue_app__' in globalThis.document.querySelector('#app'))
  return { page, errors }
}

/**
 * Returns the accessibility violations that axe-core finds on a page.
 *
 * @param options axe-core run options, and a selector `within` to check only part of the page
 */
export const violations = async (page, options = {}) => {
  await page.addScriptTag({ path: 'docs/site/node_modules/axe-core/axe.min.js' })
  return page.evaluate(async ({ within = 'html', ...rules }) => {
    // Text has too little contrast while it fades in.
    for (const animation of globalThis.document.getAnimations())
      if (Number.isFinite(animation.effect.getComputedTiming().endTime)) animation.finish()
    const found = await globalThis.axe.run(within, rules)
    return found.violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`))
  }, options)
}

/** Returns the number of pixels by which a page is wider than its viewport. */
export const overflow = (page) =>
  page.locator('html').evaluate(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)

/** Returns true if the keyboard focus is on an element or inside it. */
export const hasFocus = (locator) => locator.evaluate((node) => node.matches(':focus-within'))

/** Returns the path of every built page, such as `/learn/terms.html`. */
export const builtPages = () =>
  readdirSync(BUILT, { recursive: true })
    .filter((file) => file.endsWith('.html') && file !== '404.html')
    .map((file) => `/${file}`)
