/** Serves the output of `npm run site` to the browser, and blocks requests to all other hosts. */
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'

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

/**
 * Opens a page of the site in a new browser context. Returns the page and a live list of its
 * errors, which include uncaught exceptions, missing files, and requests to other hosts.
 *
 * @param options Playwright context options, such as the viewport and the color scheme
 */
export const openPage = async (browser, path, options = {}) => {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, ...options })
  const errors = []
  await context.route('**', (route) => {
    const url = route.request().url()
    const file = url.startsWith(`${HOST}/`) ? fileOf(url) : undefined
    if (file !== undefined) return route.fulfill({ path: file })
    errors.push(`request for a missing or external resource: ${url}`)
    return route.abort()
  })
  const page = await context.newPage()
  // Allow for a heavily loaded machine.
  page.setDefaultTimeout(120_000)
  page.on('pageerror', (error) => errors.push(String(error)))
  await page.goto(`${HOST}${path}`)
  return { page, errors }
}

/**
 * Returns the accessibility violations that axe-core finds on a page.
 *
 * @param rules axe-core run options; all default rules run if omitted
 */
export const violations = async (page, rules = {}) => {
  await page.addScriptTag({ path: 'docs/site/node_modules/axe-core/axe.min.js' })
  return page.evaluate(async (options) => {
    const found = await globalThis.axe.run(globalThis.document, options)
    return found.violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`))
  }, rules)
}

/** Returns the number of pixels by which a page is wider than its viewport. */
export const overflow = (page) =>
  page.locator('html').evaluate(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)

/** Returns the path of every built page, such as `/learn/terms.html`. */
export const builtPages = () =>
  readdirSync(BUILT, { recursive: true })
    .filter((file) => file.endsWith('.html') && file !== '404.html')
    .map((file) => `/${file}`)
