/** Checks that the playground does what the reader did, and shows it. */
import { test } from './browser.mjs'
import { HEALTHY, isInView, openPlayground, PHONE } from './playgroundPage.mjs'
import { overflow } from './site.mjs'
import { isInView as isUncovered } from './traces.mjs'

const send = async (page, text) => {
  await page.locator('.client input').pressSequentially(text)
  await page.keyboard.press('Enter')
}

test('the tour’s caption is true of a paused picture', async (t) => {
  const { page, press, runUntil, logs } = await openPlayground(t, '')
  await runUntil('.tour input')
  await press('Write')
  await press('pause')
  t.deepEqual((await logs()).flat(), ['hello'])
  t.notRegex(await page.locator('.caption').innerText(), /committed|Crash/)
  await page.getByRole('slider').press('End')
  t.regex(await page.locator('.caption').innerText(), /is committed\.\s+Now try to lose it/)
  await page.getByRole('slider').press('Home')
  t.regex(await page.locator('.caption').innerText(), /start as followers/)
})

test('the tour accepts a step from a menu, survives a reload, and can be resumed', async (t) => {
  const { page, errors, press, act, runUntil } = await openPlayground(t, '')
  await runUntil('.tour input')
  await page.locator('.tour input').fill('my word')
  await press('Write')
  await runUntil('.overlay .primary')
  await act('s1', 'Crash')
  await runUntil('.instruction:has-text("Make s5 time out")')
  await page.reload()
  await page.locator('.outcome', { hasText: 'never received “my word”' }).waitFor()
  await act('s4', 'Crash')
  t.regex(await page.getByRole('alert').innerText(), /You have left the tour/)
  await press('Return to the tour')
  await page.locator('.tour').waitFor()
  await act('s5', 'Time out')
  await runUntil('.instruction:has-text("Let s2 try")')
  t.deepEqual(errors, [])
})

for (const window of [{}, PHONE])
  test(`commands are sent as typed, and can be read (${window === PHONE ? 'phone' : 'desktop'})`, async (t) => {
    const { page, logs } = await openPlayground(t, HEALTHY, window)
    const commands = ['one', 'two', 'set x=1', 'onetwo', 'mammoth']
    for (const command of commands) await send(page, command)
    t.deepEqual((await logs())[0], commands)
    const clipped = () =>
      page
        .locator('.box span')
        .evaluateAll((all) =>
          all.filter((e) => e.scrollWidth > e.clientWidth || e.scrollHeight > e.clientHeight + 3),
        )
    t.is((await clipped()).length, 0)
    t.deepEqual(await page.locator('.client li b').allInnerTexts(), commands.toReversed())

    const input = page.locator('.client input')
    await input.fill('x'.repeat(41))
    t.regex(await input.evaluate((node) => node.validationMessage), /at most 40 .* has 41/)
    await input.fill('SET account:alice balance=100')
    await input.press('Enter')
    await page.getByRole('list', { name: 'log of s1' }).focus()
    t.is((await logs())[0].length, 6)
    t.is((await clipped()).length, 0)
    t.is(await overflow(page), 0)
  })

test('a crash during playback takes effect at the step on screen', async (t) => {
  const { page, press, act, step } = await openPlayground(t, '#Commitment/Figure8d@42')
  await press('play')
  await act('s3', 'Crash')
  t.is(await page.getByRole('button', { name: 's3, down' }).count(), 1)
  t.is(await step(), 43)
})

test('Pause and the menu of a message both stop the cluster at once', async (t) => {
  const { page, press, runUntil, step } = await openPlayground(t, HEALTHY)
  const expectStill = async () => {
    const before = await step()
    await page.clock.runFor(1500)
    t.is(await step(), before)
  }
  await press('Send')
  await press('pause')
  await expectStill()
  await press('play')
  await runUntil('.flight.response')
  await page.locator('.response .message').first().press('Enter')
  await expectStill()
  await press('Drop')
  t.true(page.url().includes('drop+first+s2+s1'))
})

test('a reader who follows the hints on a phone gets the minority’s entry overwritten', async (t) => {
  const { page, press, runUntil, logs } = await openPlayground(t, HEALTHY, PHONE)
  await press('Partition')
  await runUntil('.server:has(.Leader) ~ .server:has(.Leader)')
  t.regex(await page.locator('.prose').innerText(), /Send it a command/)
  // Like a thumb, scroll no further than to the form.
  await page.locator('.client form').evaluate((form) => form.scrollIntoView({ block: 'end' }))
  await send(page, 'old')
  for (const selector of [
    '.guidance',
    '.play',
    'button:text("Heal")',
    '.log >> nth=0',
    '.client li',
  ])
    t.true(await isUncovered(page.locator(selector)), selector)
  await runUntil('.server:nth-child(3) .box')
  await press('Heal')
  await runUntil('.server:nth-child(2):not(:has(.Leader))')
  t.regex(await page.locator('.prose').innerText(), /Send a command to s[345]/)
  await send(page, 'new')
  await runUntil('.prose:has-text("“new” has overwritten “old”")')
  t.deepEqual((await logs()).slice(0, 2), [['new'], ['new']])
})

test('a command for a crashed server is refused next to the form, which keeps it', async (t) => {
  const { page, act } = await openPlayground(t, HEALTHY)
  await act('s2', 'Crash')
  await page.getByRole('combobox', { name: 'Recipient' }).selectOption('s2')
  await send(page, 'one')
  t.regex(await page.locator('.client').innerText(), /Not sent: s2 is down/)
  t.is(await page.locator('.client input').inputValue(), 'one')
  t.regex(await page.locator('.narration').innerText(), /s2 crashes/)
})

test('basic Raft leads to a cluster with membership changes and snapshots', async (t) => {
  const { page, press, act } = await openPlayground(t, HEALTHY)
  await press('Open a cluster that has both')
  await page.locator('.options', { hasText: 'Reset returns to basic Raft' }).waitFor()
  await act('s2', 'Take a snapshot')
  t.is(await page.locator('.box.snapshot').count(), 1)
  await press('Reset')
  t.regex(await page.locator('.options').innerText(), /Open a cluster/)
})

test('a cluster that reaches its last step says so', async (t) => {
  const { page, press, runUntil } = await openPlayground(t, `${HEALTHY}${';show'.repeat(1482)}`)
  await page.getByRole('slider').press('End')
  await press('play')
  await runUntil('[aria-label=play]')
  t.regex(await page.locator('.prose').innerText(), /only 1500 steps/)
})

test('the client form and the safety properties are in view at 1280x800', async (t) => {
  for (const fragment of [HEALTHY, '#LogReplication/Figure7']) {
    const { page } = await openPlayground(t, fragment)
    for (const selector of ['.client form', '.properties'])
      t.true(await isInView(page.locator(selector)), selector)
  }
})

test('on a phone, the tour’s longest caption ends above the servers', async (t) => {
  const { page } = await openPlayground(t, '', {
    ...PHONE,
    isClockPaused: false,
    reducedMotion: 'reduce',
  })
  for (const name of ['Write', 'Crash', 'Time out', 'Time out'])
    await page.getByRole('button', { name }).press('Enter')
  const button = await page.getByRole('button', { name: 'Disable this rule' }).boundingBox()
  const server = await page.locator('.node').first().boundingBox()
  t.true(button.y + button.height < server.y)
})
