/** Browser tests for the exercises and the timing demo embedded in the documentation pages. */
import { readFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import { test } from './browser.mjs'
import { hasFocus, openPage, overflow, violations } from './site.mjs'

const WIDE = { viewport: { width: 1280, height: 800 } }
const NARROW = { viewport: { width: 390, height: 844 }, colorScheme: 'dark' }

/** Opens a page, scrolls to its exercise, and waits for the exercise to load. */
const openGoal = async (t, name, options) => {
  const opened = await openPage(t, `/${name}`, { reducedMotion: 'reduce', ...options })
  await opened.page.locator('.component.Goal').scrollIntoViewIfNeeded()
  const goal = opened.page.locator('.goal')
  await goal.locator('.node').first().waitFor()
  return { ...opened, goal }
}

/** Selects a server or a message, and clicks an item in its menu. */
const act = async (goal, target, item) => {
  await goal.getByRole('button', { name: target }).first().press('Enter')
  await goal.getByRole('dialog').getByRole('button', { name: item, exact: true }).click()
}

for (const window of [WIDE, NARROW]) {
  const { width } = window.viewport
  test(`a crash before a vote is persisted allows two leaders in one term (${width} px wide)`, async (t) => {
    const { page, errors, goal } = await openGoal(t, 'learn/crashes-and-partitions', window)
    for (const [target, item] of [
      ['s1, follower', 'Time out'],
      ['s1 → s2: RequestVote', 'Deliver, then crash'],
      ['s2 → s1: vote granted', 'Deliver'],
      ['s2, down', 'Restart'],
      ['s3, follower', 'Time out'],
      ['s3 → s2: RequestVote', 'Deliver'],
    ])
      await act(goal, target, item)
    t.is(await goal.locator('.reached').count(), 0)
    await act(goal, 's2 → s3: vote granted', 'Deliver')
    t.regex(await goal.locator('.reached').innerText(), /^✓ Two leaders in one term/)
    t.true(await hasFocus(goal))
    t.deepEqual(await violations(page, { within: '.goal' }), [])
    t.is(await overflow(page), 0, 'the page must not overflow horizontally')
    t.deepEqual(errors, [])
  })
}

test('a split vote is credited during playback, which then stops', async (t) => {
  const { errors, goal } = await openGoal(t, 'learn/leader-election')
  await act(goal, 's1, follower', 'Time out')
  await act(goal, 's4, follower', 'Time out')
  await act(goal, 's4 → s3: RequestVote', 'Deliver')
  await goal.getByRole('button', { name: 's3 → s4: vote granted' }).waitFor()
  t.is(await goal.locator('.reached').count(), 0)
  const play = goal.getByRole('button', { name: 'play', exact: true })
  await play.click()
  t.regex(await goal.locator('.reached').innerText(), /^✓ The vote was split/)
  t.true(await play.isVisible())
  t.is(await goal.locator('.message').count(), 6)
  await goal.getByRole('button', { name: 'Start over' }).click()
  t.is(await goal.locator('.reached, .message').count(), 0)
  t.deepEqual(errors, [])
})

test('a new command in the Figure 8 exercise gets an unused name', async (t) => {
  const { page, goal } = await openGoal(t, 'learn/committing-entries')
  await act(goal, 's1, leader', 'Write')
  t.regex(await goal.getByRole('link').getAttribute('href'), /client\+s1\+z;end$/)
  t.notRegex(await page.locator('main').innerText(), /localhost/)
})

test('the outcome of the Figure 7 exercise is in view together with the logs', async (t) => {
  const { page, goal } = await openGoal(t, 'learn/log-replication')
  await act(goal, 'L, leader', 'Write')
  // Skip the animation: let the cluster generate its next steps, and jump to the last of them.
  await page.waitForFunction(() => {
    const find = (selector) => globalThis.document.querySelector(`.goal ${selector}`)
    if (find('.reached') !== null) return true
    const slider = find('[type=range]')
    slider.value = slider.max
    if (find('[aria-label=play]') === null) slider.dispatchEvent(new globalThis.Event('input'))
    else find('[aria-label=play]').click()
    return false
  })
  for (const viewport of [WIDE.viewport, { width: 1000, height: 700 }, NARROW.viewport]) {
    await page.setViewportSize(viewport)
    await goal.evaluate((node) => node.scrollIntoView({ block: 'end' }))
    const isUncovered = await goal.locator('.reached').evaluate((node) => {
      const { x, y, width } = node.getBoundingClientRect()
      return globalThis.document.elementFromPoint(x + width / 2, y + 4) === node
    })
    t.true(isUncovered, `${viewport.width} px wide`)
  }
})

test('disabling a different rule in the Safety exercise shows the resulting violation', async (t) => {
  const { errors, goal } = await openGoal(t, 'learn/safety')
  await goal.getByRole('combobox').selectOption('LogMatches')
  await goal.getByRole('button', { name: 'Disable' }).click()
  await goal.locator('s', { hasText: 'the preceding entry has the same term' }).waitFor()
  await goal.getByRole('slider').press('End')
  t.is(await goal.locator('.reached').innerText(), '✓ Violated: Log Matching.')
  t.regex(await goal.locator('.legend').innerText(), /y is where x was committed/)
  await goal.getByRole('button', { name: 'Start over' }).click()
  t.regex(await goal.locator('.sentence').innerText(), /at least as up-to-date/)
  t.deepEqual(errors, [])
})

test('the Safety exercise says that its run continues after the first violation', async (t) => {
  const { goal } = await openGoal(t, 'learn/safety')
  const play = goal.getByRole('button', { name: 'play', exact: true })
  await play.click()
  await goal.getByText('Press ▶ to continue: s2 has x').waitFor()
  await play.click()
  await goal.locator('.reached').waitFor()
  t.regex(await goal.locator('.status').innerText(), /Leader Completeness\.\s+Press ▶ to continue/)
})

test('the joint consensus exercise explains its majorities, and a wrong change', async (t) => {
  const { page, goal } = await openGoal(t, 'practice/membership-changes', NARROW)
  await act(goal, 's2, follower', 'Replace with s4')
  t.regex(await goal.locator('.advice').innerText(), /Start over/)
  t.regex(
    (await goal.locator('.majorities').innerText()).replaceAll(/\s+/g, ' '),
    /^Entry 2 needs a majority of the old voters s1 s2 s3 ✕ and of the new voters s1 s3 s4 ✕ Bold/,
  )
  t.regex(await goal.locator('.legend').innerText(), /color[^]*joint[^]*config:/)
  t.deepEqual(await violations(page, { within: '.goal' }), [])
  t.is(await overflow(page), 0)
})

test('the link below an exercise opens the same run in the playground', async (t) => {
  const { page, errors, goal } = await openGoal(t, 'learn/terms')
  await act(goal, 's2, leader', 'Heartbeat')
  await act(goal, 's2 → s1: AppendEntries', 'Deliver')
  t.regex(await goal.locator('.reached').innerText(), /s1 saw a higher term/)
  await goal.getByRole('link').click()
  await page.locator('.properties').waitFor()
  t.regex(page.url(), /\/learn\/playground(\.html)?#step\+\d+;cluster\+s1\+s2\+s3;/)
  t.regex(await page.locator('.narration').innerText(), /s1 receives from s2: AppendEntries/)
  t.deepEqual(errors, [])
})

for (const window of [WIDE, NARROW]) {
  const { width } = window.viewport
  test(`election timeouts without randomization cause repeated split votes (${width} px wide)`, async (t) => {
    const { page, errors } = await openPage(t, '/learn/timeouts', window)
    await page.locator('.component.Timing').scrollIntoViewIfNeeded()
    const result = page.locator('.timing').getByRole('status')
    await result
      .filter({ hasText: /^Median time without a leader over 100 crashes: 1\d\d ms\.$/ })
      .waitFor()
    t.deepEqual(await violations(page, { within: '.timing' }), [])
    await page.getByRole('slider', { name: 'random addition' }).fill('0')
    await result.filter({ hasText: 'the vote is split repeatedly' }).waitFor()
    t.deepEqual(errors, [])
  })
}

const scriptsOf = (page) =>
  page.evaluate(() =>
    performance
      .getEntriesByType('resource')
      .map(({ name }) => new URL(name).pathname)
      .filter((path) => path.endsWith('.js')),
  )

test('an exercise loads less than 150 kB of script, and only after it scrolls into view', async (t) => {
  const { page } = await openPage(t, '/learn/terms', {
    viewport: { width: 1280, height: 300 },
  })
  await page.locator('.component.Goal').waitFor()
  await page.waitForLoadState('networkidle')
  const before = await scriptsOf(page)
  t.false(before.some((path) => /GoalView/.test(path)))
  await page.locator('.component.Goal').scrollIntoViewIfNeeded()
  await page.locator('.goal .node').first().waitFor()
  // Ignore the chunks of other pages, which VitePress prefetches for visible links.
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

test('a page without an exercise does not load the exercise script', async (t) => {
  const { page } = await openPage(t, '/reference/glossary')
  await page.waitForLoadState('networkidle')
  t.false((await scriptsOf(page)).some((path) => /Goal/.test(path)))
})
