/** The playground in Chromium, as somebody meets it who knows nothing of Raft. */
import { readFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import test from 'ava'
import { openBrowser } from './browser.mjs'
import { openPage, overflow, violations } from './site.mjs'

let browser

test.before(async () => {
  browser = await openBrowser()
})

test.after.always(() => browser?.close())

const logs = (page) => page.locator('.log').allInnerTexts()
const inWords = (texts) => texts.map((text) => text.replace(/\s+/g, ' ').trim())

/** What there is to do next, with what is said; each a picture, for whoever looks after how it looks. */
const firstMinute = [
  { does: 'Write', asks: 'Write a word into its log.', logs: ['', '', '', '', ''] },
  { does: 'Crash', asks: 'Now lose it.', logs: ['1 hello', '1 hello', '1 hello', '', ''] },
  { does: 'Time out', asks: 'Let its patience run out.' },
  { does: 'Time out', asks: 'Let s2 try.', logs: ['1 hello', '1 hello', '1 hello', '', ''] },
  { does: 'Strike it out', asks: 'because of one line', logs: Array(5).fill('1 hello') },
  { does: 'Crash', asks: 'Once more', logs: ['1 hello', '1 hello', '1 hello', '', ''] },
  { does: 'Time out', asks: 'Let s5 try again.' },
  { does: 'Write', asks: 'Write another word.', broken: ['Leader Completeness'] },
  {
    does: 'Restart',
    asks: 'One copy is left',
    broken: ['Leader Completeness', 'State Machine Safety'],
  },
  {
    does: 'Now play yourself',
    asks: 'You lost it.',
    logs: Array(5).fill('2 hello bye'),
    broken: ['Leader Completeness', 'State Machine Safety'],
  },
]

const WIDE = { viewport: { width: 1280, height: 800 } }
/** Whoever wants no motion sees at once what comes of each step. */
const NARROW = { viewport: { width: 390, height: 844 }, reducedMotion: 'reduce' }

for (const window of [WIDE, NARROW]) {
  const { width, height } = window.viewport
  test(`whoever tries to lose an entry loses it without one line, ${width} pixels wide`, async (t) => {
    const { page, trouble } = await openPage(browser, '/Playground', window)
    // What takes a minute to look at need not take a test as long.
    await page.clock.install()
    for (const [k, { does, asks, logs: expected, broken = [] }] of firstMinute.entries()) {
      const next = page.locator('.does', { hasText: does })
      while (!(await next.isVisible())) await page.clock.runFor(1000)
      t.true((await page.locator('header .says').innerText()).includes(asks), asks)
      if (expected) t.deepEqual(inWords(await logs(page)), expected)
      const lamps = await page.locator('.lamps .broken').allInnerTexts()
      t.deepEqual(
        lamps.map((text) => broken.find((name) => text.includes(name))),
        broken,
      )
      const { x, y, width: wide, height: high } = await next.boundingBox()
      t.true(x >= 0 && y >= 0 && x + wide <= width && y + high <= height, `${does} is in view`)
      await page.screenshot({ path: `build/Playground-${width}-${k}.png`, animations: 'disabled' })
      await next.click()
    }
    t.regex(page.url(), /#cluster\+s1\+s2\+s3\+s4\+s5;.*;strike\+UpToDate;crash\+s1;/)
    t.deepEqual(trouble, [])
  })
}

for (const window of [WIDE, NARROW]) {
  const { width } = window.viewport
  test(`the link to a scenario plays it, with the words of its author, ${width} pixels wide`, async (t) => {
    const { page, trouble } = await openPage(browser, '/Commitment', window)
    await page.locator('a[href$="#Commitment/Figure8e"]').first().click()
    const prose = page.locator('header.prose')
    await prose.filter({ hasText: '(a) s1 leads term 2' }).waitFor()
    t.deepEqual(inWords(await logs(page)), Array(5).fill('1 o'))
    await page.getByRole('button', { name: 'play', exact: true }).click()
    await prose.filter({ hasText: '(b) s1 crashes; s5 is elected for term 3' }).waitFor()
    t.deepEqual(inWords(await logs(page)), ['1 o 2 x', '1 o 2 x', '1 o', '1 o', '1 o'])
    t.is(await overflow(page), 0)
    await page.screenshot({ path: `build/Scenario-${width}.png`, fullPage: true })
    t.deepEqual(trouble, [])
  })
}

test('the link to a counterexample plays it up to the bug, whose conjunct is false', async (t) => {
  const { page, trouble } = await openPage(browser, '/Commitment', NARROW)
  await page.getByRole('link', { name: 'Play this run' }).click()
  await page.getByText('Here it makes a difference').waitFor()
  await page.getByRole('button', { name: 'one step on' }).click()
  t.regex(await page.locator('.story').innerText(), /bug: commitIndex = 1\s+in Raft: not enabled/)
  await page.getByRole('button', { name: 'AdvanceCommitIndex' }).click()
  t.regex(await page.locator('.fails').innerText(), /TermAt\(i, N\) = currentTerm\[i\]/)
  t.deepEqual(await violations(page), [])
  await page.screenshot({ path: 'build/Counterexample.png', fullPage: true })
  await page.locator('.chart rect').last().click()
  t.regex(await page.locator('.lamps .broken').innerText(), /Leader Completeness/)
  t.deepEqual(trouble, [])
})

test('who goes back and acts otherwise finds the run before behind them', async (t) => {
  const address = '#cluster+s1+s2+s3;timeout+s1;deliver'
  const { page } = await openPage(browser, `/Playground${address}`, { reducedMotion: 'reduce' })
  await page.locator('.role', { hasText: 'leader' }).waitFor()
  await page.getByRole('slider').press('Home')
  await page.getByRole('button', { name: 's3, follower' }).click()
  await page.getByRole('button', { name: 'Crash' }).click()
  await page.locator('.role', { hasText: 'down' }).waitFor()
  t.true(page.url().endsWith('#cluster+s1+s2+s3;crash+s3'))
  await page.goBack()
  await page.locator('.role', { hasText: 'leader' }).waitFor()
  t.true(page.url().endsWith(address))
})

test('who does what cannot be done is told the conjunct that is false', async (t) => {
  const address = '/Playground#cluster+s1+s2+s3;timeout+s1;deliver'
  const { page, trouble } = await openPage(browser, address, { reducedMotion: 'reduce' })
  await page.locator('.role', { hasText: 'leader' }).waitFor()
  await page.getByRole('button', { name: 's2, follower' }).press('Enter')
  await page.getByRole('button', { name: 'Write' }).click({ force: true })
  t.is(await page.getByRole('dialog').getByRole('alert').innerText(), 'Not now: it does not lead.')
  await page.getByRole('button', { name: 'ClientRequest' }).click()
  t.regex(await page.locator('.fails').innerText(), /role\[i\] = "Leader"\s+role\[i\]: "Follower"/)
  await page.keyboard.press('Escape')
  t.is(await page.getByRole('dialog').count(), 0)
  t.deepEqual(trouble, [])
})

test('the servers are there after less than 150 kB of script', async (t) => {
  const context = await openPage(browser, '/Playground')
  await context.page.locator('.head').first().waitFor()
  const scripts = await context.page.evaluate(() =>
    performance
      .getEntriesByType('resource')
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
