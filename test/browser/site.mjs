/** Opens pages of the site, as `npm run site` has built it, in a browser that no other host answers. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'

const BUILT = 'docs/site/build'
const HOST = 'http://site.test'

/** As a web server finds the file of an address. */
const fileOf = (url) => {
  const path = join(BUILT, decodeURIComponent(new URL(url).pathname))
  return [path, `${path}.html`, join(path, 'index.html')].find(
    (file) => /\.\w+$/.test(file) && existsSync(file),
  )
}

/**
 * @param options of the window: its size, light or dark
 * @returns the page, and what went wrong in it: errors, missing files, requests to others
 */
export const openPage = async (browser, path, options = {}) => {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, ...options })
  const trouble = []
  await context.route('**', (route) => {
    const url = route.request().url()
    const file = url.startsWith(`${HOST}/`) ? fileOf(url) : undefined
    if (file !== undefined) return route.fulfill({ path: file })
    trouble.push(`no answer to ${url}`)
    return route.abort()
  })
  const page = await context.newPage()
  // A busy machine takes its time.
  page.setDefaultTimeout(120_000)
  page.on('pageerror', (error) => trouble.push(String(error)))
  await page.goto(`${HOST}${path}`)
  return { page, trouble }
}

/**
 * What of a page not everybody can read or use, by the rules of axe-core.
 *
 * @param rules which; all if it is not said
 */
export const violations = async (page, rules = {}) => {
  await page.addScriptTag({ path: 'docs/site/node_modules/axe-core/axe.min.js' })
  return page.evaluate(async (options) => {
    const found = await globalThis.axe.run(globalThis.document, options)
    return found.violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`))
  }, rules)
}

/** By how many pixels a page is wider than its window. */
export const overflow = (page) =>
  page.locator('html').evaluate(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)
