/** The task in the page of a section, in Chromium. */
import { readFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import test from 'ava'
import { openBrowser } from './browser.mjs'
import { openPage, overflow } from './site.mjs'

let browser

test.before(async () => {
  browser = await openBrowser()
})

test.after.always(() => browser?.close())

const WIDE = { viewport: { width: 1280, height: 800 } }
const NARROW = { viewport: { width: 390, height: 844 }, colorScheme: 'dark' }

/** Whoever scrolls to the task has it. */
const openGoal = async (name, options) => {
  const opened = await openPage(browser, `/${name}`, { reducedMotion: 'reduce', ...options })
  await opened.page.locator('#play-it').evaluate((heading) => heading.scrollIntoView())
  const goal = opened.page.locator('.goal')
  await goal.locator('.head').first().waitFor()
  return { ...opened, goal }
}

/** Clicks a server or a message, and then what can be done to it. */
const act = async (goal, thing, choice) => {
  await goal.getByRole('button', { name: thing }).first().press('Enter')
  await goal.getByRole('dialog').getByRole('button', { name: choice, exact: true }).click()
}

const violations = async (page, part = '.goal') => {
  await page.addScriptTag({ path: 'docs/site/node_modules/axe-core/axe.min.js' })
  return page.evaluate(async (where) => {
    const found = await globalThis.axe.run(where)
    return found.violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`))
  }, part)
}

for (const window of [WIDE, NARROW]) {
  const { width } = window.viewport
  test(`a crash at the wrong moment gives a term two leaders, ${width} pixels wide`, async (t) => {
    const { page, trouble, goal } = await openGoal('Restart', window)
    for (const [thing, choice] of [
      ['s1, follower', 'Time out'],
      ['s1 → s2: RequestVote', 'Deliver, and crash'],
      ['s2 → s1: vote granted', 'Deliver'],
      ['s2, down', 'Restart'],
      ['s3, follower', 'Time out'],
      ['s3 → s2: RequestVote', 'Deliver'],
    ])
      await act(goal, thing, choice)
    t.is(await goal.locator('.reached').count(), 0)
    await act(goal, 's2 → s3: vote granted', 'Deliver')
    t.regex(await goal.locator('.reached').innerText(), /^✓ One term, two leaders/)
    t.deepEqual(await violations(page), [])
    t.is(await overflow(page), 0, 'nothing is cut off at the side')
    await page.screenshot({ path: `build/Goal-${width}.png` })
    t.deepEqual(trouble, [])
  })
}

test('whoever strikes out another line sees what it was for', async (t) => {
  const { trouble, goal } = await openGoal('Safety')
  await goal.getByRole('combobox').selectOption('LogMatches')
  await goal.locator('s', { hasText: 'the same term in both logs' }).waitFor()
  await goal.getByRole('slider').press('End')
  t.is(await goal.locator('.reached').innerText(), '✓ Broken: Log Matching.')
  t.deepEqual(trouble, [])
})

test('what was played goes on in the playground', async (t) => {
  const { page, trouble, goal } = await openGoal('Terms')
  await act(goal, 's2, leader', 'Heartbeat')
  await act(goal, 's2 → s1: AppendEntries', 'Deliver')
  t.regex(await goal.locator('.reached').innerText(), /Whoever meets a later term takes it/)
  await goal.getByRole('link').click()
  await page.locator('.lamps').waitFor()
  t.regex(page.url(), /Playground(\.html)?#cluster\+s1\+s2\+s3;.*deliver\+first\+s2\+s1/)
  t.deepEqual(trouble, [])
})

for (const window of [WIDE, NARROW]) {
  const { width } = window.viewport
  test(`whoever drags the timeouts together has split votes, ${width} pixels wide`, async (t) => {
    const { page, trouble } = await openPage(browser, '/Timing', window)
    await page.locator('#play-it').evaluate((heading) => heading.scrollIntoView())
    const result = page.locator('.timing').getByRole('status')
    await result.filter({ hasText: /^Of 100 crashes half are over within 1\d\d ms\.$/ }).waitFor()
    t.deepEqual(await violations(page, '.timing'), [])
    await page.screenshot({ path: `build/Timing-${width}.png` })
    await page.getByRole('slider', { name: 'longer' }).fill('0')
    await result.filter({ hasText: 'the votes are split again and again' }).waitFor()
    t.deepEqual(trouble, [])
  })
}

const scriptsOf = (page) =>
  page.evaluate(() =>
    performance
      .getEntriesByType('resource')
      .map(({ name }) => new URL(name).pathname)
      .filter((path) => path.endsWith('.js')),
  )

test('the script of a task comes when somebody scrolls there, and is light', async (t) => {
  const { page } = await openPage(browser, '/Terms', { viewport: { width: 1280, height: 300 } })
  await page.locator('#play-it').waitFor()
  await page.waitForLoadState('networkidle')
  const before = await scriptsOf(page)
  t.false(before.some((path) => /GoalView/.test(path)))
  await page.locator('#play-it').evaluate((heading) => heading.scrollIntoView())
  await page.locator('.goal .head').first().waitFor()
  // The pages to which links in view lead are loaded as well.
  const added = (await scriptsOf(page)).filter(
    (path) => !before.includes(path) && !/\.md\./.test(path),
  )
  t.true(added.some((path) => /GoalView/.test(path)))
  const size = added.reduce(
    (sum, path) => sum + gzipSync(readFileSync(`docs/site/build${path}`)).length,
    0,
  )
  t.log(`${Math.round(size / 1000)} kB`)
  t.true(size < 150_000, `${size} bytes`)
})

test('a page without a task loads nothing of it', async (t) => {
  const { page } = await openPage(browser, '/Glossary')
  await page.waitForLoadState('networkidle')
  t.false((await scriptsOf(page)).some((path) => /Goal/.test(path)))
})
