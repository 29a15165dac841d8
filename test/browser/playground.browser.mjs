/** Browser tests for the playground. */
import { readFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import { test } from './browser.mjs'
import { isInView } from './playgroundPage.mjs'
import { hasFocus, openPage, overflow, violations } from './site.mjs'

const PAGE = '/learn/playground'

const HEALTHY = ';cluster+s1+s2+s3+s4+s5;quietly+timeout+s1;quietly+deliver;end'

const logs = (page) => page.locator('.log').allInnerTexts()
/** Selects by text, because the panel shows the previous action until the next one is evaluated. */
const falseCondition = (page, hasText) => page.locator('.deciding > .fails', { hasText })
const normalize = (texts) => texts.map((text) => text.replace(/\s+/g, ' ').trim())

/**
 * For each step of the tour: the button to click, and the expected caption, logs, and violations.
 */
const TOUR_STEPS = [
  { button: 'Write', caption: 'Write a word to the log.', logs: ['', '', '', '', ''] },
  {
    button: 'Crash',
    caption: 'Now try to lose it.',
    logs: ['1 hello', '1 hello', '1 hello', '', ''],
  },
  { button: 'Time out', caption: 'Make s5 time out.' },
  { button: 'Time out', caption: 'Let s2 try.', logs: ['1 hello', '1 hello', '1 hello', '', ''] },
  { button: 'Disable this rule', caption: 'because of one rule', logs: Array(5).fill('1 hello') },
  {
    button: 'Crash',
    caption: 'Crash the leader again',
    logs: ['1 hello', '1 hello', '1 hello', '', ''],
  },
  { button: 'Time out', caption: 'Let s5 try again.' },
  { button: 'Write', caption: 'Write another word.', violated: ['Leader Completeness'] },
  {
    button: 'Restart',
    caption: 'The last copy is on s1',
    violated: ['Leader Completeness', 'State Machine Safety'],
  },
  {
    button: 'Explore on your own',
    caption: 'You lost it.',
    logs: Array(5).fill('2 hello bye'),
    violated: ['Leader Completeness', 'State Machine Safety'],
  },
]

const WIDE = { viewport: { width: 1280, height: 800 } }
/** A phone-sized window. It also enables reduced motion, to test the page without animations. */
const NARROW = { viewport: { width: 390, height: 720 }, reducedMotion: 'reduce' }

for (const window of [WIDE, NARROW]) {
  const { width, height } = window.viewport
  test(`the tour loses a committed entry only after a safety rule is disabled (${width} px wide)`, async (t) => {
    const { page, errors } = await openPage(t, PAGE, { ...window, isClockPaused: true })
    for (const { button, caption, logs: expected, violated = [] } of TOUR_STEPS) {
      const next = page.locator('.primary', { hasText: button })
      while (!(await next.isVisible())) await page.clock.runFor(1000)
      t.true((await page.locator('header .caption').innerText()).includes(caption), caption)
      if (expected) t.deepEqual(normalize(await logs(page)), expected)
      t.true(await hasFocus(page.locator('.caption, .overlay').filter({ has: next })), button)
      const failing = await page.locator('.properties .violated').allInnerTexts()
      t.deepEqual(
        failing.map((text) => violated.find((name) => text.includes(name))),
        violated,
      )
      const { x, y, width: buttonWidth, height: buttonHeight } = await next.boundingBox()
      t.true(
        x >= 0 && y >= 0 && x + buttonWidth <= width && y + buttonHeight <= height,
        `the ${button} button must be inside the viewport`,
      )
      for (const selector of ['.time', '.properties'])
        t.true(await isInView(page.locator(selector)), `${selector} at ${button}`)
      // The keyboard needs one key press per step.
      await (window === WIDE ? page.keyboard.press('Enter') : next.click())
    }
    // Free play starts with a healthy cluster and all rules enabled.
    await page.getByRole('combobox', { name: 'Disable a safety rule' }).waitFor()
    t.deepEqual(normalize(await logs(page)), Array(5).fill(''))
    t.is(await page.locator('.violated').count(), 0)
    t.true(page.url().endsWith(HEALTHY))
    t.true(await hasFocus(page.locator('.playground')))
    t.deepEqual(errors, [])
  })
}

for (const window of [WIDE, NARROW]) {
  const { width } = window.viewport
  test(`a link to a scenario plays the scenario and shows its comments (${width} px wide)`, async (t) => {
    const { page, errors } = await openPage(t, '/learn/committing-entries', window)
    await page.locator('a[href$="#Commitment/Figure8e"]').first().click()
    const prose = page.locator('.prose')
    await prose.filter({ hasText: '(a) s1 becomes the leader of term 2' }).waitFor()
    t.deepEqual(normalize(await logs(page)), Array(5).fill('1 o'))
    await page.getByRole('button', { name: 'play', exact: true }).click()
    await prose.filter({ hasText: '(b) s1 crashes. s5 wins term 3' }).waitFor()
    t.deepEqual(normalize(await logs(page)), ['1 o 2 x', '1 o 2 x', '1 o', '1 o', '1 o'])
    t.is(await overflow(page), 0)
    t.deepEqual(errors, [])
  })
}

test('a link to a counterexample pauses at the bug and shows the false conjunct', async (t) => {
  const { page, errors } = await openPage(t, '/learn/committing-entries', NARROW)
  await page.locator('a[href$="#break/CommitsEarlierTerm"]').first().click()
  await page.getByText('The bug takes effect in step').waitFor()
  await page.getByRole('button', { name: 'next step' }).click()
  t.regex(
    await page.locator('.narration').innerText(),
    /bug: commitIndex = 1\s+in Raft: not enabled/,
  )
  await page.getByRole('button', { name: 'AdvanceCommitIndex', exact: true }).click()
  await falseCondition(page, 'TermAt(i, N) = currentTerm[i]').waitFor()
  t.deepEqual(await violations(page), [])
  await page.getByRole('slider').press('End')
  t.regex(await page.locator('.properties .violated').innerText(), /Leader Completeness/)
  const violation = page.locator('.violation')
  t.is(await violation.innerText(), 'Violated: Leader Completeness.')
  t.true(await isInView(violation))
  await page.getByRole('button', { name: 'play', exact: true }).click()
  await page.locator('.notice', { hasText: 'The bug is off' }).waitFor()
  t.deepEqual(errors, [])
})

test('a command to a partitioned leader waits, and fails after the partition heals', async (t) => {
  const { page, errors } = await openPage(
    t,
    `${PAGE}#cluster+s1+s2+s3;quietly+timeout+s1;quietly+deliver`,
    { ...NARROW, isClockPaused: true },
  )
  const press = (name) => page.getByRole('button', { name, exact: true }).press('Enter')
  const runUntil = async (selector) => {
    while ((await page.locator(selector).count()) === 0) await page.clock.fastForward(100)
  }
  await page.locator('.free').waitFor()
  await runUntil('.node.Leader')
  await press('Partition')
  await runUntil('.sides .boundary')
  await press('Send')
  await runUntil('.server:has(.Leader) ~ .server:has(.Leader)')
  await press('Send')
  await runUntil('.client .is-committed')
  const results = async () =>
    normalize(await page.locator('.client li').allInnerTexts()).toReversed()
  t.regex(
    (await results()).join(),
    /^… x to s1 waiting for a response,✓ y to s[23] committed at index 1$/,
  )
  await press('Heal')
  await runUntil('.client .is-failed, .client .is-unknown')
  // The result depends on which leader's heartbeat is the first to cross the healed network.
  t.regex(
    (await results())[0],
    /^(✕ x to s1 failed: another entry took index 1|\? x to s1 outcome unknown: s1 lost leadership)$/,
  )
  t.is(await overflow(page), 0)

  await press('Reset')
  t.deepEqual(await results(), [])
  t.true(page.url().endsWith(HEALTHY))
  await page
    .getByRole('combobox', { name: 'Scenarios' })
    .selectOption({ label: 'Voting twice in one term' })
  await press('Open')
  await runUntil('.prose:has-text("The bug")')
  t.deepEqual(errors, [])
})

test('the Back button restores the original run after the user rewinds and forks it', async (t) => {
  const address = '#cluster+s1+s2+s3;timeout+s1;deliver'
  const { page } = await openPage(t, `${PAGE}${address}`, { reducedMotion: 'reduce' })
  await page.locator('.role', { hasText: 'leader' }).waitFor()
  await page.getByRole('slider').press('Home')
  await page.getByRole('button', { name: 's3, follower' }).click()
  await page.getByRole('button', { name: 'Crash', exact: true }).click()
  await page.locator('.role', { hasText: 'down' }).waitFor()
  t.true(page.url().endsWith('#step+1;cluster+s1+s2+s3;crash+s3;end'))
  await page.goBack()
  await page.locator('.role', { hasText: 'down' }).waitFor({ state: 'detached' })
  await page.getByRole('slider').press('End')
  await page.locator('.role', { hasText: 'leader' }).waitFor()
  t.true(page.url().includes(address.slice(1)))
})

test('a rejected command shows the reason and the false conjunct', async (t) => {
  const address = `${PAGE}#cluster+s1+s2+s3;timeout+s1;deliver`
  const { page, errors } = await openPage(t, address, { reducedMotion: 'reduce' })
  await page.locator('.role', { hasText: 'leader' }).waitFor()
  await page.getByRole('button', { name: 's2, follower' }).press('Enter')
  await page.getByRole('button', { name: 'Write' }).click({ force: true })
  t.is(
    await page.getByRole('dialog').getByRole('alert').innerText(),
    'Not available: s2 is not the leader.',
  )
  await page.getByRole('button', { name: 'ClientRequest' }).click()
  t.regex(
    await falseCondition(page, 'role[i] = "Leader"').innerText(),
    /role\[i\] = "Leader"\s+"Follower" = "Leader"/,
  )
  await page.keyboard.press('Escape')
  t.is(await page.getByRole('dialog').count(), 0)
  t.deepEqual(errors, [])
})

test('the playground draws its servers after loading less than 150 kB of script', async (t) => {
  const context = await openPage(t, PAGE)
  await context.page.locator('.node').first().waitFor()
  const scripts = await context.page.evaluate(() =>
    performance
      .getEntriesByType('resource')
      // The site prefetches linked pages whenever it is idle, and the playground does not wait for them.
      .filter(({ initiatorType }) => initiatorType !== 'link')
      .map(({ name }) => new URL(name).pathname)
      .filter((path) => path.endsWith('.js')),
  )
  const size = scripts.reduce(
    (sum, path) => sum + gzipSync(readFileSync(`docs/site/build${path}`)).length,
    0,
  )
  t.log(`${Math.round(size / 1000)} kB`)
  t.true(scripts.length > 0 && size < 150_000, `${size} bytes`)
})

for (const window of [WIDE, NARROW])
  test(`configurations and the legend are not clipped (${window.viewport.width} px wide)`, async (t) => {
    for (const step of [
      'JointConsensus/Figure11@24:AppendNewConfiguration',
      'SingleServerChanges/ChangeAfterOwnCommit@50:RemoveServer',
    ]) {
      const { page } = await openPage(t, `${PAGE}#${step}`, window)
      await page.locator('.box.members').first().waitFor()
      await page.locator('.legend .swatch', { hasText: '(s4)' }).waitFor()
      // Glyphs extend up to 3 px beyond their line, and a hidden line would add 10 px.
      const clipped = await page
        .locator('.box span, .legend .swatch')
        .evaluateAll((all) =>
          all
            .filter((e) => e.scrollWidth > e.clientWidth || e.scrollHeight > e.clientHeight + 3)
            .map((e) => e.textContent),
        )
      t.deepEqual(clipped, [], step)
    }
  })

test('a scenario opens on its first action, below the collapsed instructions', async (t) => {
  const { page } = await openPage(t, `${PAGE}#JointConsensus/Figure11`, NARROW)
  await page.getByRole('button', { name: 'play', exact: true }).waitFor()
  await page.locator('.prose', { hasText: 'Step 16: So far, C-old' }).waitFor()
  t.regex(await page.locator('.narration').innerText(), /^Next: step 16\s+s3 is asked to change/)
  t.regex(await page.locator('.legend').innerText(), /election timer/)
  const instructions = page.getByText('A response has a dashed arrow')
  t.false(await instructions.isVisible())
  await page.getByText('How to use').click()
  t.true(await instructions.isVisible())
  t.is(await overflow(page), 0)
})

test('a comment is labeled with its steps, and stays until the next comment', async (t) => {
  const { page } = await openPage(t, `${PAGE}#JointConsensus/Figure11@21`)
  t.regex(await page.locator('.prose').innerText(), /^During steps 17–21: All three new voters/)
})

test('the focus stays in the playground when its control is disabled or removed', async (t) => {
  const { page } = await openPage(t, `${PAGE}#cluster+s1+s2;timeout+s1`, NARROW)
  await page.locator('.free .message').waitFor()
  const previous = page.getByRole('button', { name: 'previous step' })
  await previous.press('Enter')
  t.true(await previous.isDisabled())
  t.true(await hasFocus(previous))
  const picker = page.getByRole('combobox', { name: 'Disable a safety rule' })
  await picker.press('ArrowDown')
  await picker.press('ArrowDown')
  await page.keyboard.press('Tab')
  await page.keyboard.press('Enter')
  await picker.waitFor({ state: 'detached' })
  t.regex(await page.locator('.sentence').innerText(), /at least as up-to-date/)
  t.true(await hasFocus(page.locator('.panel', { has: page.locator('.properties') })))
})
